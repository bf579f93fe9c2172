//! Tracks which events a peer has, and which events this node has pushed to the peer but the peer has not confirmed.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use chat_protocol::peer::{PeerFrame, event_bytes_max};
use chat_protocol::time::SteadyTime;
use chat_protocol::{Event, Origin, Seq, VersionVector};

use super::limits::{
    BATCH_BYTES_MAX, BATCH_EVENTS_MAX, IN_FLIGHT_BYTES_MAX, IN_FLIGHT_EVENTS_MAX, PUSH_TIMEOUT,
};
use super::recent_events::RecentEvents;

#[derive(Debug)]
pub struct Peer {
    /// The name of the log to which the peer writes its events.
    pub origin: Origin,
    /// The events that the peer has confirmed. It is `None` until the peer sends its first version vector, which names
    /// the events that the peer has. Before that, this node pushes nothing.
    pub held: Option<VersionVector>,
    /// The highest `seq` that the peer has pushed from its own log. This node may request events up to this `seq`, even
    /// if the peer has not committed them yet.
    pub pushed: Seq,
    /// The logs of the nodes to which the peer has a link. The peer gets new events of these logs directly from those
    /// nodes, so this node does not forward them.
    pub linked_origins: BTreeSet<Origin>,
    /// For each log, the last event that the peer has pushed and this node has not stored yet. This node confirms it to
    /// the peer after the commit.
    pub confirmations_due: BTreeMap<Origin, Seq>,
    /// The number of requests from this peer for which the store is still reading events.
    pub reads: usize,
    /// An event that the peer did not confirm in time. Until the peer confirms it, this node's acknowledgements do not
    /// wait for this peer.
    pub overdue: Option<(Origin, Seq)>,
    /// The time at which this node next sends its version vector to the peer.
    pub vector_due: SteadyTime,
    /// The last event of each log that this node has sent to the peer.
    sent: BTreeMap<Origin, Seq>,
    in_flight: VecDeque<UnconfirmedPush>,
    in_flight_bytes: usize,
}

#[derive(Debug)]
struct UnconfirmedPush {
    origin: Origin,
    seq: Seq,
    bytes: usize,
    sent_at: SteadyTime,
}

impl Peer {
    pub fn new(now: SteadyTime, origin: Origin) -> Peer {
        Peer {
            origin,
            held: None,
            pushed: 0,
            linked_origins: BTreeSet::new(),
            confirmations_due: BTreeMap::new(),
            reads: 0,
            overdue: None,
            vector_due: now,
            sent: BTreeMap::new(),
            in_flight: VecDeque::new(),
            in_flight_bytes: 0,
        }
    }

    /// Returns the last event of the log `origin` that the peer has confirmed.
    pub fn held_seq(&self, origin: &Origin) -> Seq {
        self.held.as_ref().map_or(0, |held| held.get(origin))
    }

    /// Returns the last event of the log `origin` that this node may request from the peer.
    pub fn offered_seq(&self, origin: &Origin) -> Seq {
        let pushed = if *origin == self.origin {
            self.pushed
        } else {
            0
        };
        self.held_seq(origin).max(pushed)
    }

    /// Records that the peer has the events in `held`, in addition to those that it had before.
    pub fn confirm(&mut self, held: &VersionVector) {
        let Some(known) = &mut self.held else {
            return;
        };
        known.merge(held);
        self.overdue
            .take_if(|(origin, seq)| known.covers(origin, *seq));
        let bytes = &mut self.in_flight_bytes;
        self.in_flight.retain(|push| {
            let waits = !known.covers(&push.origin, push.seq);
            if !waits {
                *bytes -= push.bytes;
            }
            waits
        });
    }

    /// Returns the last event of the log `origin` that this node has sent to the peer, as a push or in answer to a
    /// pull.
    pub fn sent_seq(&self, origin: &Origin) -> Seq {
        self.sent.get(origin).copied().unwrap_or(0)
    }

    /// Returns whether this node has sent the event to the peer, or will send it as soon as the peer confirms earlier
    /// events.
    pub fn is_sent(&self, origin: &Origin, seq: Seq) -> bool {
        let on_its_way = |push: &UnconfirmedPush| push.origin == *origin;
        self.sent_seq(origin) >= seq || self.in_flight.iter().any(on_its_way)
    }

    /// Records that this node must confirm the peer's pushed events up to `seq` as soon as they are stored.
    pub fn owe_confirmation(&mut self, origin: &Origin, seq: Seq) {
        let due = self.confirmations_due.entry(origin.clone()).or_default();
        *due = (*due).max(seq);
    }

    /// Returns false if the peer has missed the deadline to confirm an event, and still has not confirmed that event.
    pub fn is_prompt(&self) -> bool {
        self.overdue.is_none()
    }

    /// Records that this node has answered a request of the peer with events of `origin` up to `seq`.
    pub fn mark_sent(&mut self, origin: &Origin, seq: Seq) {
        let sent = self.sent.entry(origin.clone()).or_default();
        *sent = (*sent).max(seq);
    }

    /// Returns `Push` frames with the recent events that the peer lacks, up to the limit of unconfirmed events. If the
    /// next event that the peer needs is no longer in `recent`, the peer has to pull it. Events of this node's log,
    /// `own`, go to every peer. Events of a third node's log go only to peers that have no link to that third node.
    pub fn next_pushes(
        &mut self,
        now: SteadyTime,
        own: &Origin,
        recent: &RecentEvents,
    ) -> Vec<PeerFrame> {
        let mut batch = PushBatch::default();
        if self.held.is_some() {
            for origin in recent.origins() {
                if origin == own
                    || (*origin != self.origin && !self.linked_origins.contains(origin))
                {
                    self.push_origin(now, origin, recent, &mut batch);
                }
            }
        }
        batch.finish()
    }

    fn push_origin(
        &mut self,
        now: SteadyTime,
        origin: &Origin,
        recent: &RecentEvents,
        batch: &mut PushBatch,
    ) {
        let sent = self.sent_seq(origin);
        let mut last = sent.max(self.held_seq(origin));
        while let Some(event) = recent.get(origin, last + 1) {
            let bytes = event_bytes_max(event);
            if self.in_flight.len() >= IN_FLIGHT_EVENTS_MAX
                || self.in_flight_bytes + bytes > IN_FLIGHT_BYTES_MAX
            {
                break;
            }
            last = event.seq;
            self.in_flight_bytes += bytes;
            self.in_flight.push_back(UnconfirmedPush {
                origin: origin.clone(),
                seq: last,
                bytes,
                sent_at: now,
            });
            batch.add(event.clone(), bytes);
        }
        if last > sent {
            self.sent.insert(origin.clone(), last);
        }
    }

    /// If a push was not confirmed in time, treats all unconfirmed events as lost, so that they are sent again.
    pub fn expire_pushes(&mut self, now: SteadyTime) {
        let timed_out = |push: &UnconfirmedPush| now >= push.sent_at + PUSH_TIMEOUT;
        if self.in_flight.front().is_some_and(timed_out) {
            self.in_flight.clear();
            self.in_flight_bytes = 0;
            self.sent.clear();
        }
    }

    #[cfg(test)]
    pub fn in_flight(&self) -> (usize, usize) {
        (self.in_flight.len(), self.in_flight_bytes)
    }
}

/// Puts events into `Push` frames, and begins a new frame when one is full.
#[derive(Default)]
struct PushBatch {
    frames: Vec<PeerFrame>,
    events: Vec<Arc<Event>>,
    bytes: usize,
}

impl PushBatch {
    fn add(&mut self, event: Arc<Event>, bytes: usize) {
        if self.events.len() >= BATCH_EVENTS_MAX || self.bytes + bytes > BATCH_BYTES_MAX {
            self.close();
        }
        self.bytes += bytes;
        self.events.push(event);
    }

    fn close(&mut self) {
        if !self.events.is_empty() {
            let events = std::mem::take(&mut self.events);
            self.frames.push(PeerFrame::Push { events });
            self.bytes = 0;
        }
    }

    fn finish(mut self) -> Vec<PeerFrame> {
        self.close();
        self.frames
    }
}
