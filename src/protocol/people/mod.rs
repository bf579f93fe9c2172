//! Accounts, their passwords and settings, and the audit log.

pub mod account_text;
pub mod accounts;
pub mod audit;
pub mod erasure;
pub mod notify;
pub mod password;
pub mod ticket_code;
