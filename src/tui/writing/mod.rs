//! Handlers for writing: drafts, the outbox, sending, editing and deleting.

pub(super) mod changes;
pub(super) mod drafts;
pub(super) mod outbox;
pub(super) mod sending;
