//! The terminal itself: its modes, its keyboard and its escape sequences.

pub(super) mod aligned_backend;
pub(super) mod escape_sequences;
pub(super) mod focus;
pub mod graphics;
pub(super) mod hyperlinks;
pub(super) mod keyboard;
pub(super) mod pictures;
pub(super) mod pipe;
pub mod terminal;
