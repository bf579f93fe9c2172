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

pub mod commands;
pub(crate) mod dialogs;
pub(crate) mod input;
pub(crate) mod model;
pub mod monitor;
pub(crate) mod reading;
pub(crate) mod rooms;
pub(crate) mod rows;
pub mod runtime;
pub(crate) mod text;
pub(crate) mod tty;
pub(crate) mod writing;

#[cfg(test)]
mod test_support;
pub mod update;
pub mod view;

#[cfg(test)]
mod tests;

pub use self::dialogs::{reaction_picker, search, switcher};
pub use self::input::{composer, keymap, keys};
pub use self::model::{event, layout, room, state, timeline};
pub use self::reading::{attention, selection};
pub use self::text::{sanitize, theme};
pub use self::tty::terminal;
pub use crate::deprecated_aliases::tui::root::*;
pub use runtime::{Config, KeptFiles, run};
pub(crate) use runtime::{StartOptions, run_with};
pub use tty::terminal::TerminalError;
