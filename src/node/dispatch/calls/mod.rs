//! The requests that call people beyond a mention of their name: groups and urgent messages.

pub(super) mod groups;
pub(super) mod urgent;
