//! The client's data, its inputs and its effects.

pub mod event;
pub(super) mod ignored;
pub mod layout;
pub mod room;
pub mod state;
pub mod timeline;
