//! Handlers for writing: drafts, the outbox, sending, editing, deleting and pinning.

pub(super) mod changes;
pub(super) mod drafts;
pub(crate) mod editor;
pub(super) mod held_edits;
pub(super) mod outbox;
pub(super) mod pins;
pub(super) mod sending;
