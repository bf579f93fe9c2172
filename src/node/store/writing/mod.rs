//! The writer's thread: it gives events their positions, applies them to the tables, and commits them.

pub mod clock;
pub(super) mod commit;
pub(super) mod deferred_sync;
pub(super) mod disk_watch;
pub(super) mod expiry;
pub(super) mod large_steps;
pub(super) mod log;
pub(super) mod merge;
pub(super) mod registers;
mod topic_removal;
mod undo_import;
pub(super) mod writer;
