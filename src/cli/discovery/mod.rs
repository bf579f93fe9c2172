//! Finds the nodes to connect to, and remembers their keys and who the user is there.
//!
//! No token may be sent to an address that has stopped proving its identity.

pub(super) mod address_prompt;
pub(super) mod chats;
pub(super) mod identity;
pub(super) mod known_nodes;
pub(super) mod local_nodes;
mod migration;
pub(super) mod node_choice;
pub(super) mod node_keys;
pub(crate) mod sign_out;
pub(crate) mod stopped_node;
pub(crate) mod target;
