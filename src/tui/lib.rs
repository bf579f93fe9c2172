//! The terminal client. In reading order: [`model::state`] holds all data of the client, [`model::event`] lists the inputs,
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
//! users reaches the screen only through [`text::sanitize`]. All keys are in one list ([`input::keys`]), and all
//! slash commands in a table ([`chat_protocol::slash_commands`]). The help and the switcher, a search for rooms, people
//! and commands, are built from these two.

mod admin;
mod commands;
mod controls;
mod conversation;
mod dialogs;
mod files;
mod input;
mod layout;
mod model;
mod monitor;
mod notifications;
mod offline;
mod people;
mod personal;
mod reading;
mod rooms;
mod rows;
mod runtime;
mod text;
mod threads;
mod tty;
mod unread;
mod update;
mod urgent;
mod view;
mod writing;

#[cfg(test)]
mod test_support;
#[cfg(test)]
mod tests;

pub use self::input::keymap::{Keymap, Rebinding};
pub use self::model::monitor::NOT_ADMIN_TEXT;
pub use self::model::monitor::cluster::Cluster;
pub use self::model::monitor::json::to_json_line;
pub use self::model::monitor::report::text_report;
pub use self::model::quiet::Quiet;
pub use self::monitor::UPDATE_INTERVAL_MS;
pub use self::runtime::{
    AccountFiles, Config, Confinement, Ending, KeepChat, KeptFiles, KeyEvent, KeyNotice, LocalZone,
    OFFLINE_FOLDER, prune_offline_copies, run,
};
pub use self::text::sanitize::Emoji;
pub use self::text::theme::Ground;
pub use self::tty::graphics::ImageSetting;
pub use self::tty::terminal::{TerminalError, is_here};
