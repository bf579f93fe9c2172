//! Passes peers' events to the store, each log in order and without gaps. If an event arrives before an earlier one of
//! the same log, the node drops the event that came too early, and later requests both events from a peer.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use chat_protocol::peer::event_bytes_max;
use chat_protocol::time::SteadyTime;
use chat_protocol::{Event, Origin, Seq};

use super::limits::{HANDED_BYTES_MAX, HANDED_TIMEOUT, REFUSED_PAUSE, REFUSED_PAUSE_MAX};
use crate::support::injected_faults::{InjectedFault, is_injected};

#[derive(Debug, Default)]
pub struct Inbox {
    origins: BTreeMap<Origin, OriginLog>,
    handed_bytes: usize,
    /// After the store has refused events, the node requests none from its peers until this time.
    paused_until: SteadyTime,
    /// The number of times that the store has refused events since its last commit.
    refusals: u32,
}

/// The state of one log on this node: the last committed event, and the later events that wait to be committed.
#[derive(Debug, Default)]
struct OriginLog {
    /// The last committed event of the log.
    stored: Seq,
    /// The sizes in bytes of the events after `stored` that the store has received but not committed.
    pending_sizes: VecDeque<usize>,
    /// When the store last received or committed an event of this log. After `HANDED_TIMEOUT` without progress, the
    /// node requests the uncommitted events from its peers again.
    last_progress: SteadyTime,
}

impl OriginLog {
    fn next_seq(&self) -> Seq {
        self.stored + self.pending_sizes.len() as Seq + 1
    }
}

impl Inbox {
    /// Returns the highest sequence number in the log `origin` that is committed or waits to be committed.
    pub fn last_seq(&self, origin: &Origin) -> Seq {
        self.origins.get(origin).map_or(0, |log| log.next_seq() - 1)
    }

    /// Returns whether the node may request more events from peers.
    pub fn is_open(&self, now: SteadyTime) -> bool {
        self.handed_bytes < HANDED_BYTES_MAX / 2 && now >= self.paused_until
    }

    /// Adds a peer's event to `ingest`, the list of events to store, if the event is the next in its log. Drops the
    /// event if more than `HANDED_BYTES_MAX` bytes of events would then wait for the store.
    pub fn accept(&mut self, now: SteadyTime, event: Arc<Event>, ingest: &mut Vec<Arc<Event>>) {
        let bytes = event_bytes_max(&event);
        let log = self.origins.entry(event.origin.clone()).or_default();
        let is_next = event.seq == log.next_seq()
            || (event.seq > log.next_seq() && is_injected(InjectedFault::StoresAcrossGaps));
        if is_next && self.handed_bytes + bytes <= HANDED_BYTES_MAX {
            log.pending_sizes.push_back(bytes);
            log.last_progress = now;
            self.handed_bytes += bytes;
            ingest.push(event);
        }
    }

    /// Records that the store has committed the events of the log `origin` up to sequence number `seq`.
    pub fn committed(&mut self, now: SteadyTime, origin: &Origin, seq: Seq) {
        self.refusals = 0;
        let log = self.origins.entry(origin.clone()).or_default();
        let places = usize::try_from(seq.saturating_sub(log.stored)).unwrap_or(usize::MAX);
        let done = log
            .pending_sizes
            .drain(..places.min(log.pending_sizes.len()));
        self.handed_bytes -= done.sum::<usize>();
        log.stored = log.stored.max(seq);
        log.last_progress = now;
    }

    /// Stops requests for events for a while, because the store cannot accept any.
    pub fn pause(&mut self, now: SteadyTime) {
        let doubled = REFUSED_PAUSE * 2_u32.saturating_pow(self.refusals);
        self.paused_until = now + doubled.min(REFUSED_PAUSE_MAX);
        self.refusals = (self.refusals + 1).min(10);
    }

    /// Drops the pending events of the log `origin`, which the store did not accept, so that the node requests them
    /// again.
    pub fn refused(&mut self, origin: &Origin) {
        if let Some(log) = self.origins.get_mut(origin) {
            self.handed_bytes -= log.pending_sizes.drain(..).sum::<usize>();
        }
    }

    /// Forgets the uncommitted events of each log that has made no progress for `HANDED_TIMEOUT`, so that the node
    /// requests these events again.
    pub fn tick(&mut self, now: SteadyTime) {
        for log in self.origins.values_mut() {
            if now >= log.last_progress + HANDED_TIMEOUT {
                self.handed_bytes -= log.pending_sizes.drain(..).sum::<usize>();
            }
        }
    }

    #[cfg(test)]
    pub fn bytes(&self) -> usize {
        self.handed_bytes
    }
}
