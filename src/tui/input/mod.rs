//! Key bindings, and the fields and lists in which the user types and chooses.

pub mod composer;
pub(super) mod input_history;
pub(super) mod key;
pub mod keymap;
pub mod keys;
