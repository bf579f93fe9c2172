//! Accounts, ranks and private rooms as the facts decide them, and the checks of tokens and passwords.

pub mod account_store;
pub mod admin;
pub(super) mod daily_limits;
pub mod facts;
pub mod tokens;

use std::sync::LazyLock;

use chat_protocol::Uid;

/// The app that sends alarms and reminders. No other user has this id, because theirs have 12 characters or more.
pub(crate) static ALARMS_APP: LazyLock<Uid> = LazyLock::new(|| {
    Uid::parse(chat_protocol::health::ALARMS_APP_UID).expect("a constant of the right form")
});
