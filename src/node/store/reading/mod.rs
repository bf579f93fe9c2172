//! Queries on a snapshot of the log: pages of history, and what a client has missed.

pub(super) mod attachments;
pub(super) mod background;
mod by_time;
pub(super) mod current_message;
mod despite_damage;
pub(super) mod dump;
mod last_messages;
pub(super) mod message_scan;
pub(super) mod missed_events;
pub(super) mod missed_messages;
pub(super) mod pagination;
mod pins;
mod reaction_changes;
pub(super) mod reader;
pub(super) mod reader_pool;
mod reader_threads;
pub(super) mod room_index;
mod room_logs;
pub(super) mod slow_reader_replay;
