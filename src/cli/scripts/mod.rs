//! The commands that are clients of a node: `chat send`, `get`, `tail`, `status` and `export`; and the functions that
//! `chat unread`, `thread`, `search` and `ask` share with `chat mcp`.

pub(super) mod export;
mod export_as_operator;
pub(super) mod export_format;
pub(super) mod export_markdown;
pub(super) mod files;
pub(super) mod message_format;
pub(super) mod questions;
pub(super) mod reading;
mod recipient;
pub(super) mod requests;
pub(super) mod script_client;
pub(super) mod send;
pub(crate) mod send_warnings;
pub(super) mod status;
pub(super) mod status_wait;
pub(super) mod stdin;
pub(super) mod tail;
pub(super) mod tail_dedup;
