//! Handlers for writing: drafts, completion, sending, editing and deleting.

pub(super) mod changes;
pub(super) mod completion;
pub(super) mod drafts;
pub(super) mod message_actions;
pub(super) mod outbox;
pub(super) mod sending;
