//! The SQLite tables of events and facts, and the conversion of their rows.

pub(super) mod event_rows;
pub(super) mod fact_rows;
pub(super) mod index_cursor;
pub(super) mod interner;
pub(super) mod mention_index;
pub(super) mod message_id_index;
pub(super) mod removed_messages;
pub(super) mod schema;
