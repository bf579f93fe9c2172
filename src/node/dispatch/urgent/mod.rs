//! The requests that send, list and acknowledge urgent messages, and those with which monitoring tools page people.

pub(super) mod acknowledging;
pub(super) mod button;
pub(super) mod messages;
pub(super) mod monitoring;
