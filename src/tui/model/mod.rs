//! The client's data, its inputs and its effects. Nothing here uses a handler.

pub(crate) mod device_settings;
pub(crate) mod directory;
pub(crate) mod draft;
pub mod event;
pub(crate) mod factor_prompt;
pub(crate) mod files;
pub(crate) mod former_user;
pub(crate) mod held_back;
pub(crate) mod ignored;
pub(crate) mod message_list;
pub(crate) mod monitor;
pub(crate) mod outcome;
pub(crate) mod panel;
pub(crate) mod password_prompt;
pub(crate) mod picker;
pub(crate) mod quiet;
pub(crate) mod reaction_picker;
pub mod room;
pub(crate) mod room_details;
pub(crate) mod search;
pub(crate) mod selection;
pub mod state;
pub(crate) mod switcher;
pub mod timeline;
pub(crate) mod unread;
pub(crate) mod unsent;
