//! Puts the events of pages between the messages that follow them.

use chat_protocol::Ts;
use chat_protocol::requests::PageEvent;

/// The events of the printed pages that are not printed yet, the oldest first.
#[derive(Default)]
pub(crate) struct PendingEvents(Vec<PageEvent>);

impl PendingEvents {
    /// Call this after printing the page, so that no event stands above it, whatever the nodes' clocks say.
    pub(crate) fn add(&mut self, timeline: &[PageEvent]) {
        self.0.extend_from_slice(timeline);
        self.0.sort_by_key(|event| event.at);
    }

    pub(crate) fn take_before(&mut self, time: Ts) -> Vec<PageEvent> {
        let count = self.0.partition_point(|event| event.at < time);
        self.0.drain(..count).collect()
    }

    pub(crate) fn take_all(&mut self) -> Vec<PageEvent> {
        std::mem::take(&mut self.0)
    }
}
