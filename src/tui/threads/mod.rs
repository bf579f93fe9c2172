//! Threads: the number of replies below a first message, the pane that shows one thread, and following.

pub(super) mod following;
pub(super) mod next_unread;
pub(super) mod page_timeline;
pub(super) mod pane;
pub(super) mod summaries;
