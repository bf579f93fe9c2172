//! The spellings of version 0.4.0 that the tree replaces, such as `chat ban` and `chat invite`. The help hides them.
//!
//! Each is translated into the request whose handler the tree's action calls too, so both follow the same rules. They do
//! not send `admin_change`: scripts read the released answer, and a node of 0.4.0 may still be running after an upgrade.

pub(in crate::cli) mod imports;
pub(in crate::cli) mod operator;
pub(in crate::cli) mod people;
pub(in crate::cli) mod rooms;
pub(in crate::cli) mod team;
