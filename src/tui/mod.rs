//! The terminal client. In reading order: [`state`] holds all data of the client, [`event`] lists the inputs,
//! [`update`] handles an input and changes the state, [`view`] draws the state, and [`runtime`] connects these modules
//! to the terminal and the network.
//!
//! Parts of `update`: `actions` handles keys, and `mouse` handles the mouse. `client_events` passes the frames from the
//! node (the chat server) on to `incoming` (messages), `user_activity` (what other users do) and `responses` (responses
//! to requests). `reader` changes a room's scroll position and the target of a jump.
//!
//! Invariants: only [`runtime`] reads the clock, keys or sockets. [`view`] does not change the state. Text of other
//! users reaches the screen only through [`sanitize`]. All keys are in one table ([`keys`]), and all slash commands in
//! another ([`commands`]). The help and the [`switcher`], a search for rooms, people and commands, are built from these
//! two tables.

mod actions;
mod aligned_backend;
pub mod attention;
mod changes;
mod client_events;
pub mod commands;
mod completion;
pub mod composer;
mod conversation;
mod drafts;
mod emoji;
mod escape_sequences;
pub mod event;
mod first_unread;
mod flash;
mod former_user;
mod fuzzy;
mod ignored;
mod incoming;
mod input_history;
mod jump;
mod keyboard;
pub mod keymap;
pub mod keys;
pub mod layout;
pub(crate) mod markup;
mod membership;
mod message_actions;
pub mod monitor;
mod mouse;
mod navigation;
mod outbox;
mod password_prompt;
pub(crate) mod picker;
mod private_rooms;
pub mod reaction_picker;
mod read_marker;
mod reader;
mod refresh;
mod responses;
mod retention;
pub mod room;
mod room_members;
pub mod runtime;
pub mod sanitize;
mod scrolling;
pub mod search;
mod search_highlight;
pub mod selection;
mod sending;
pub mod state;
mod state_files;

pub mod switcher;
pub mod terminal;
#[cfg(test)]
mod test_support;
mod text_renderer;
pub mod theme;
pub mod timeline;
mod timeline_view;
mod unknown_user;
mod unread;
mod unseen_mentions;
pub mod update;
mod user_activity;
pub mod view;
mod viewport;
mod wrap;

#[cfg(test)]
mod tests;

pub use crate::deprecated_aliases::tui::root::*;
pub use runtime::{Config, KeptFiles, run};
pub(crate) use runtime::{StartOptions, run_with};
pub use terminal::TerminalError;
