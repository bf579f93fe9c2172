//! The terminal itself: its modes, its keyboard and its escape sequences.

pub(super) mod aligned_backend;
pub(super) mod escape_sequences;
pub(super) mod keyboard;
pub mod terminal;
