//! Handlers for reading: scrolling, jumping, selecting, and what is unread.

pub mod attention;
pub(super) mod first_unread;
pub(super) mod folding;
pub(super) mod jump;
pub(super) mod navigation;
pub(super) mod on_screen;
pub(super) mod pagination;
pub(super) mod read_marker;
pub(super) mod reader;
pub(super) mod refresh;
pub(super) mod replies;
pub(crate) mod selection;
mod skipped;
pub(super) mod unread;
pub(super) mod visibility;
