//! The actions and lists by which administrators manage rotations and heartbeats.

pub(crate) mod expectations;
pub(super) mod fields;
pub(crate) mod heartbeat_list;
pub(crate) mod page_actions;
pub(crate) mod page_list;
pub(crate) mod pausing;
pub(crate) mod rotations;
pub(crate) mod shifts;
