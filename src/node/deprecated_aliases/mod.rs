//! Former names of public items. Programs that were written with them still compile; new code uses the current names.
//!
//! Each module in these files holds the former names of one public module, which imports them with a glob.

pub mod delivery;
pub mod gossip;
pub mod node;
mod node_methods;
mod room_access;

pub mod shared_type_names;
pub mod signatures;
