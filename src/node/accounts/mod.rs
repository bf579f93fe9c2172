//! Accounts, ranks and private rooms as the facts decide them, and the checks of tokens and passwords.

pub mod account_store;
pub mod admin;
pub(super) mod daily_limits;
pub mod facts;
pub(super) mod failed_sign_ins;
pub(super) mod first_passwords;
pub(super) mod passwords;
pub(super) mod sign_in_pauses;
pub mod tokens;
