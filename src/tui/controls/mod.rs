//! Turns the user's keys into calls of the handlers and commands below: in the composer, on a selected message, in
//! a panel and in the switcher.

pub(super) mod actions;
pub(super) mod back;
pub(super) mod completion;
pub(super) mod help;
pub(super) mod message_actions;
pub(super) mod panel;
pub(super) mod removing;
pub mod selection;
pub(super) mod settling;
pub(super) mod submit;
pub mod switcher;
mod switcher_list;
pub(super) mod typing;
