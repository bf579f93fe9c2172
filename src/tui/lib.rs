//! The terminal client. In reading order: [`state`] holds all data of the client, [`event`] lists the inputs,
//! [`update`] handles an input and changes the state, [`view`] draws the state, and [`runtime`] connects these modules
//! to the terminal and the network.
//!
//! The modules form layers, and each uses only those before it:
//!
//! | layer | owns |
//! |---|---|
//! | `text`, [`layout`], `input` | text for the screen, the screen's regions, key bindings and text fields |
//! | `model` | the state, the events, the effects and the data of each feature |
//! | `tty`, `rows` | the terminal device; a timeline as rows of the screen |
//! | `conversation` | which user a direct conversation belongs to |
//! | `reading`, `rooms`, `threads`, `writing`, `files`, `people`, `notifications`, `unread`, `urgent`, `personal`, `dialogs`, `offline` | the handlers, by topic |
//! | [`commands`] | the slash commands |
//! | [`view`] | drawing |
//! | [`monitor`] | the handlers of the monitoring pane |
//! | `controls` | which handler or command a key calls |
//! | [`update`] | which handler an event goes to, and the frames from the node |
//! | [`runtime`] | the clock, the keyboard, the network and the files |
//!
//! Invariants: only [`runtime`] reads the clock, keys or sockets. [`view`] does not change the state. Text of other
//! users reaches the screen only through [`sanitize`]. All keys are in one list (`input::bindings`, which extends
//! [`keys`]), and all slash commands in a table ([`commands`]). The help and the [`switcher`], a search for rooms,
//! people and commands, are built from these two.

mod admin;
pub mod commands;
pub(crate) mod controls;
mod conversation;
pub(crate) mod dialogs;
mod files;
pub mod input;
pub mod layout;
pub(crate) mod model;
pub mod monitor;
mod notifications;
mod offline;
mod people;
mod personal;
pub mod reading;
pub(crate) mod rooms;
pub(crate) mod rows;
pub mod runtime;
pub mod text;
mod threads;
pub mod tty;
mod unread;
mod urgent;
pub(crate) mod writing;

#[cfg(test)]
mod test_support;
pub mod update;
pub mod view;

#[cfg(test)]
mod tests;

pub use self::controls::{selection, switcher};
pub use self::dialogs::{reaction_picker, search};
pub use self::input::{composer, keymap, keys};
pub use self::model::monitor::cluster::ClusterExt;
pub use self::model::{event, room, state, timeline};
pub use self::reading::attention;
pub use self::text::{sanitize, theme};
pub use self::tty::terminal;
pub use runtime::{Config, KeptFiles, StartOptions, run, run_with};
pub use tty::terminal::TerminalError;
