//! Handlers for the panels and prompts over the chat.

pub(super) mod answers;
pub(crate) mod card;
pub(crate) mod factor_prompt;
pub(super) mod former_user;
pub(super) mod key_question;
pub(super) mod message_list;
pub(super) mod password_prompt;
pub mod reaction_picker;
pub mod search;
pub(crate) mod switcher;
pub(crate) mod thread_list;
