//! The requests that send, list and acknowledge urgent messages, and those with which monitoring tools page people.

pub(crate) mod acknowledging;
pub(crate) mod button;
pub(crate) mod deferring;
pub(crate) mod listing;
pub(crate) mod messages;
pub(crate) mod monitoring;
pub(crate) mod previous_release;
