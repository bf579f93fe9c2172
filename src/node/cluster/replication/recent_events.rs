//! Keeps the most recent events in memory, so that the node can push them to peers without reading its store.
//!
//! The buffer also lets the node resume pushing after a pause, which occurs when a peer has too many unconfirmed
//! events. Without the buffer, the peer would have to pull the skipped events, and it would notice the gap only from
//! the next version vector, up to two seconds later. Until then, clients would get acknowledgements for messages that
//! only one node has stored.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use chat_protocol::peer::event_bytes_max;
use chat_protocol::{Body, Event, Origin, Seq};

use super::limits::RECENT_BYTES_MAX;

/// The recent events of each log, without gaps. Beyond `RECENT_BYTES_MAX`, the events that were added first are
/// removed.
#[derive(Debug, Default)]
pub struct RecentEvents {
    logs: BTreeMap<Origin, VecDeque<Arc<Event>>>,
    /// The eviction order: one entry for each event in memory, oldest first. An entry is the name of the event's log.
    order: VecDeque<Origin>,
    bytes: usize,
}

impl RecentEvents {
    /// Adds an event that the store has committed or is about to commit. Adding the same event again does nothing.
    pub fn push(&mut self, event: &Arc<Event>) {
        let log = self.logs.entry(event.origin.clone()).or_default();
        if log.back().is_some_and(|last| last.seq >= event.seq) {
            return;
        }
        if log.back().is_some_and(|last| last.seq + 1 != event.seq) {
            // The events just before this one were never added, for example because a queue was full. Remove all older
            // events of the log, because `get` needs a log without gaps.
            self.bytes -= log.drain(..).map(|e| event_bytes_max(&e)).sum::<usize>();
            shorten(&mut self.order, &event.origin, 0);
        }
        log.push_back(event.clone());
        self.order.push_back(event.origin.clone());
        self.bytes += event_bytes_max(event);
        while self.bytes > RECENT_BYTES_MAX {
            self.forget_oldest();
        }
    }

    /// Returns the event with the sequence number `seq` in the log `origin`, if it is still in memory.
    pub fn get(&self, origin: &Origin, seq: Seq) -> Option<&Arc<Event>> {
        let log = self.logs.get(origin)?;
        let index = seq.checked_sub(log.front()?.seq)?;
        log.get(usize::try_from(index).ok()?)
    }

    /// Returns the names of the logs that have events in memory.
    pub fn origins(&self) -> impl Iterator<Item = &Origin> {
        self.logs.keys()
    }

    /// Removes the events of the log `origin` whose sequence numbers are greater than `seq`.
    pub fn forget_after(&mut self, origin: &Origin, seq: Seq) {
        let Some(log) = self.logs.get_mut(origin) else {
            return;
        };
        while let Some(last) = log.pop_back_if(|event| event.seq > seq) {
            self.bytes -= event_bytes_max(&last);
        }
        shorten(&mut self.order, origin, log.len());
        if log.is_empty() {
            self.logs.remove(origin);
        }
    }

    /// Returns whether an edit or a deletion may have made the text of an event in memory obsolete.
    pub fn may_have_erased_texts(&self) -> bool {
        let mut events = self.logs.values().flatten();
        events.any(|event| matches!(event.body, Body::Edit { .. } | Body::Delete { .. }))
    }

    /// Removes the events of each log up to the sequence number that `last` returns for it.
    pub fn forget_until(&mut self, last: impl Fn(&Origin) -> Seq) {
        for (origin, log) in &mut self.logs {
            let last = last(origin);
            while let Some(first) = log.pop_front_if(|event| event.seq <= last) {
                self.bytes -= event_bytes_max(&first);
            }
            shorten(&mut self.order, origin, log.len());
        }
        self.logs.retain(|_, log| !log.is_empty());
    }

    fn forget_oldest(&mut self) {
        let Some(origin) = self.order.pop_front() else {
            return;
        };
        let Some(log) = self.logs.get_mut(&origin) else {
            return;
        };
        if let Some(event) = log.pop_front() {
            self.bytes -= event_bytes_max(&event);
        }
        if log.is_empty() {
            self.logs.remove(&origin);
        }
    }

    #[cfg(test)]
    pub fn bytes(&self) -> usize {
        self.bytes
    }
}

/// Removes the entries of the log `origin` from `order`, except the first `kept`.
fn shorten(order: &mut VecDeque<Origin>, origin: &Origin, kept: usize) {
    let mut found = 0;
    order.retain(|other| {
        found += usize::from(other == origin);
        other != origin || found <= kept
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::replication::test_cluster::event;

    #[test]
    fn removed_events_leave_nothing_in_memory() {
        let mut recent = RecentEvents::default();
        let [one, other] = ["n1-a", "n2-b"].map(|origin| Origin::parse(origin).unwrap());
        for round in 0..100 {
            // Each round skips 90 sequence numbers in the log `one`, so that this log gets a gap.
            for seq in 1..=10 {
                recent.push(&event(&one, round * 100 + seq));
                recent.push(&event(&other, round * 10 + seq));
            }
            recent.forget_after(&other, round * 10 + 5);
        }
        let events: usize = recent.logs.values().map(VecDeque::len).sum();
        assert_eq!((recent.order.len(), events), (15, 15));
    }
}
