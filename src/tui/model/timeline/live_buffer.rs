//! Buffers the messages and updates that a node pushes live, because a page of history that arrives later may lack
//! them.
//!
//! A node reads a page at some moment between the request and the response. A live message that arrives while the
//! request is pending may be missing from the page, and cannot be shown before the page has loaded. So the timeline
//! keeps the message in this buffer, and inserts it after the page.

use std::collections::VecDeque;

use chat_protocol::server::{Message, MessageUpdate};

/// Maximum number of live messages and updates to keep. If more arrive while a page loads, the client requests the page
/// again.
pub const LIVE_BUFFER_MAX: usize = 300;

/// A message, or an update of one, that the node has pushed live and not as part of a page.
#[derive(Clone, Debug)]
pub enum LiveChange {
    Message(Box<Message>),
    Update(Box<MessageUpdate>),
}

/// The latest messages and updates that the node has pushed live. The timeline adds them to pages that arrive later and
/// lack them.
#[derive(Clone, Debug, Default)]
pub struct LiveBuffer {
    recent: VecDeque<LiveChange>,
    /// The number of all changes that were ever added, including those that `recent` no longer holds.
    total: u64,
}

impl LiveBuffer {
    /// Returns a cursor at the current end of the buffer. Pass it to [`since`](LiveBuffer::since) to get the changes
    /// added later.
    pub fn cursor(&self) -> u64 {
        self.total
    }

    pub fn push(&mut self, live: LiveChange) {
        if self.recent.len() == LIVE_BUFFER_MAX {
            self.recent.pop_front();
        }
        self.recent.push_back(live);
        self.total += 1;
    }

    /// Returns the changes since the cursor `mark`, or `None` if the buffer no longer holds all of them.
    pub fn since(&self, mark: u64) -> Option<Vec<LiveChange>> {
        let wanted = usize::try_from(self.total.checked_sub(mark)?).ok()?;
        let before = self.recent.len().checked_sub(wanted)?;
        Some(self.recent.range(before..).cloned().collect())
    }
}
