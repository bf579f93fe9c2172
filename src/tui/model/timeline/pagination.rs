//! Inserts pages of the history, together with the live messages and updates that arrived while a page was loading.

use std::collections::HashSet;

use chat_protocol::server::Message;

use super::live_buffer::LiveChange;
use super::{HistoryEdge, InsertResult, Item, ItemPosition, Timeline, position_of};

impl Timeline {
    /// Records that the page before the loaded messages was requested.
    pub fn set_older_requested(&mut self) {
        self.older = HistoryEdge::Requested;
        self.older_requested = self.outside.cursor();
    }

    /// Records that the page after the loaded messages was requested.
    pub fn set_newer_requested(&mut self) {
        self.newer = HistoryEdge::Requested;
        self.newer_requested = self.outside.cursor();
    }

    /// Inserts the page before the loaded messages. `more` tells whether the node has older ones.
    pub fn insert_older(&mut self, page: Vec<Message>, more: bool) {
        self.older = HistoryEdge::More;
        if let Some(lives) = self.outside.since(self.older_requested) {
            self.older = HistoryEdge::from_has_more(more);
            self.insert_page(page, lives);
        }
    }

    /// Inserts the newest page, which the client requested when no messages were loaded. Messages may have arrived live
    /// in the meantime. If such a message is older than the page, removes it, because there may be a gap between it and
    /// the page.
    pub fn insert_newest(&mut self, page: Vec<Message>, more: bool) {
        let begin = page.first().map(position_of);
        self.insert_older(page, more);
        while let (Some(begin), HistoryEdge::More) = (&begin, self.older)
            && let Some(place) = self.oldest_position().filter(|oldest| oldest < begin)
            && let Some(Item::Post(post)) = self.items.remove(&place)
        {
            self.positions.remove(&post.message.id);
        }
    }

    /// Inserts the page after the loaded messages.
    pub fn insert_newer(&mut self, page: Vec<Message>, more: bool) {
        self.newer = HistoryEdge::More;
        if let Some(lives) = self.outside.since(self.newer_requested) {
            self.newer = HistoryEdge::from_has_more(more);
            self.insert_page(page, lives);
        }
    }

    /// Returns the live buffer's current cursor. The client calls this when it requests a page that will replace the
    /// loaded messages, and later passes the cursor to [`replace_window`](Timeline::replace_window).
    pub fn live_cursor(&self) -> u64 {
        self.outside.cursor()
    }

    /// Replaces the loaded messages with a page. `mark` is the cursor that [`live_cursor`](Timeline::live_cursor)
    /// returned when the client requested the page. Returns false if the live buffer has overflowed since then. The
    /// client must then request the page again.
    pub fn replace_window(&mut self, page: Vec<Message>, more: bool, mark: u64) -> bool {
        let Some(lives) = self.outside.since(mark) else {
            return false;
        };
        self.reset(HistoryEdge::from_has_more(more), HistoryEdge::More);
        self.insert_page(page, lives);
        true
    }

    /// Inserts a page, and applies `meanwhile`, the changes that have arrived since the request.
    fn insert_page(&mut self, page: Vec<Message>, meanwhile: Vec<LiveChange>) {
        let mut taken = HashSet::new();
        let mut take = |timeline: &mut Timeline, message: Message| {
            let id = message.id.clone();
            if timeline.insert(message) == InsertResult::New {
                taken.insert(id);
            }
        };
        for message in page {
            take(self, message);
        }
        let mut updates = Vec::new();
        for live in meanwhile {
            match live {
                LiveChange::Message(message) if self.is_in_window(&position_of(&message)) => {
                    take(self, *message);
                }
                LiveChange::Message(_) => {}
                LiveChange::Update(update) => updates.push(update),
            }
        }
        for update in updates {
            if taken.contains(&update.id) {
                self.update(&update);
            }
        }
    }

    /// Returns whether a message at this position can be inserted without leaving a gap between it and the loaded
    /// messages.
    fn is_in_window(&self, place: &ItemPosition) -> bool {
        let from = self.older == HistoryEdge::End
            || self
                .oldest_position()
                .is_some_and(|oldest| *place >= oldest);
        let to = self.newer == HistoryEdge::End
            || self.newest_position().is_some_and(|newest| place <= newest);
        from && to
    }
}
