//! The data that the node keeps for the user on all devices: preferences, saved messages and the profile picture.

pub(super) mod picture;
pub(super) mod preferences;
pub(super) mod saved;
