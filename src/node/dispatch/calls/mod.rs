//! The requests that call people beyond a mention of their name: groups and urgent messages. And the mentions that call nobody.

pub(super) mod acknowledging;
pub(super) mod groups;
pub(super) mod monitoring;
pub(super) mod uncalled;
pub(super) mod urgent;
