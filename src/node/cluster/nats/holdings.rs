//! Records which events the stream and the other nodes have on their disks. From this the node counts the `copies` of
//! an acknowledgement, and chooses whom to ask for missing events.
//!
//! The stream counts as one copy. With the default of two copies, an acknowledgement therefore waits for the stream
//! alone. With more, some nodes confirm each batch too. A disk that has let one acknowledgement wait in vain is *slow*:
//! no acknowledgement waits for it until it has caught up. The stream is also slow while it is down or being refilled.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::Mutex;

use tokio::sync::Notify;

use crate::node::cluster::replication::LinkId;
use crate::node::lock::lock;
use crate::node::replicator::COPIES_WAIT_MAX;
use crate::protocol::{Origin, Seq, VersionVector};

pub struct Holdings {
    copies_wanted: u32,
    disks: Mutex<OtherDisks>,
    changed: Notify,
}

struct OtherDisks {
    /// This node's log, and up to which event the stream has acknowledged it.
    stream: (Origin, Seq),
    is_stream_slow: bool,
    peers: BTreeMap<LinkId, PeerDisk>,
}

struct PeerDisk {
    /// The log that the peer writes.
    origin: Origin,
    events: VersionVector,
    facts: VersionVector,
    /// The event for which an acknowledgement has waited in vain. The peer is slow until it has this event.
    overdue: Option<(Origin, Seq)>,
}

/// An event whose copies are counted.
pub struct CountedEvent {
    pub origin: Origin,
    pub seq: Seq,
    /// True if the event is so old that the stream may have forgotten it.
    pub is_old: bool,
}

impl Holdings {
    /// `origin` is the log that this node writes.
    pub fn new(copies_wanted: u32, origin: Origin) -> Holdings {
        Holdings {
            copies_wanted,
            disks: Mutex::new(OtherDisks {
                stream: (origin, 0),
                is_stream_slow: false,
                peers: BTreeMap::new(),
            }),
            changed: Notify::new(),
        }
    }

    /// Waits until enough disks have the event, or until no further copy can be expected; [`COPIES_WAIT_MAX`] at most.
    /// Returns the number of copies. `is_own` says that the event is in the log which this node writes now.
    pub async fn wait_for_copies(&self, event: &CountedEvent, is_own: bool) -> u32 {
        let waiting = async {
            loop {
                let mut changed = pin!(self.changed.notified());
                changed.as_mut().enable();
                if !is_own || !lock(&self.disks).expects_copy(event, self.copies_wanted) {
                    return;
                }
                changed.await;
            }
        };
        if tokio::time::timeout(COPIES_WAIT_MAX, waiting)
            .await
            .is_err()
        {
            self.change(|disks| disks.mark_slow(event, self.copies_wanted));
        }
        lock(&self.disks).copies(event).min(self.copies_wanted)
    }

    /// Records up to which event the stream has this node's log.
    pub fn set_stream(&self, origin: &Origin, seq: Seq) {
        self.change(|disks| disks.stream = (origin.clone(), seq));
    }

    pub fn set_stream_slow(&self, is_slow: bool) {
        if self.is_stream_slow() != is_slow {
            self.change(|disks| disks.is_stream_slow = is_slow);
        }
    }

    pub fn is_stream_slow(&self) -> bool {
        lock(&self.disks).is_stream_slow
    }

    /// Returns whether the stream works, and has not yet acknowledged this node's events up to `seq`.
    pub fn is_stream_behind(&self, seq: Seq) -> bool {
        let disks = lock(&self.disks);
        !disks.is_stream_slow && disks.stream.1 < seq
    }

    /// Returns whether this node writes the log `origin` now.
    pub fn is_own_log(&self, origin: &Origin) -> bool {
        lock(&self.disks).stream.0 == *origin
    }

    pub fn add_peer(&self, id: LinkId, origin: Origin) {
        let peer = PeerDisk {
            origin,
            events: VersionVector::new(),
            facts: VersionVector::new(),
            overdue: None,
        };
        lock(&self.disks).peers.insert(id, peer);
    }

    pub fn remove_peer(&self, id: LinkId) {
        self.change(|disks| drop(disks.peers.remove(&id)));
    }

    /// Records that a peer has these events, in addition to those that it has announced before.
    pub fn add_events(&self, id: LinkId, events: &VersionVector) {
        self.change(|disks| {
            if let Some(peer) = disks.peers.get_mut(&id) {
                peer.events.merge(events);
                peer.overdue
                    .take_if(|(origin, seq)| peer.events.covers(origin, *seq));
            }
        });
    }

    /// Records that a peer has these facts. Returns all facts that it has announced, because announcements can overtake
    /// each other.
    pub fn add_facts(&self, id: LinkId, mut facts: VersionVector) -> VersionVector {
        if let Some(peer) = lock(&self.disks).peers.get_mut(&id) {
            facts.merge(&peer.facts);
            peer.facts.clone_from(&facts);
        }
        facts
    }

    /// Returns one of the linked nodes and the events that it has announced. Each `turn` gives the next node.
    pub fn events_of_peer(&self, turn: usize) -> Option<(LinkId, VersionVector)> {
        let disks = lock(&self.disks);
        let (id, peer) = disks
            .peers
            .iter()
            .nth(turn.checked_rem(disks.peers.len())?)?;
        Some((*id, peer.events.clone()))
    }

    /// Returns the logs that the linked nodes write.
    pub fn peer_origins(&self) -> Vec<Origin> {
        let disks = lock(&self.disks);
        disks
            .peers
            .values()
            .map(|peer| peer.origin.clone())
            .collect()
    }

    /// Returns the linked node that writes this log.
    pub fn writer_of(&self, origin: &Origin) -> Option<LinkId> {
        let disks = lock(&self.disks);
        let writer = disks.peers.iter().find(|(_, peer)| peer.origin == *origin);
        writer.map(|(id, _)| *id)
    }

    /// Returns the linked nodes that have this event.
    pub fn peers_with(&self, origin: &Origin, seq: Seq) -> Vec<LinkId> {
        let disks = lock(&self.disks);
        let peers = disks
            .peers
            .iter()
            .filter(|(_, peer)| peer.events.covers(origin, seq));
        peers.map(|(id, _)| *id).collect()
    }

    pub fn has_peer_with_facts(&self, facts: &VersionVector) -> bool {
        lock(&self.disks)
            .peers
            .values()
            .any(|peer| peer.facts.includes(facts))
    }

    /// Returns how many of the events in `held` a peer has not announced.
    pub fn lag(&self, id: LinkId, held: &VersionVector) -> Option<u64> {
        let disks = lock(&self.disks);
        let events = &disks.peers.get(&id)?.events;
        Some(
            held.iter()
                .map(|(origin, seq)| seq.saturating_sub(events.get(origin)))
                .sum(),
        )
    }

    /// Returns the nodes that are to confirm the next batch of the node `own`: those with the next higher ids, so that
    /// all nodes share this work. There are none if the stream is the only further copy that is wanted.
    pub fn confirmers(&self, own: LinkId) -> Vec<u64> {
        if !needs_peers(self.copies_wanted) {
            return Vec::new();
        }
        let disks = lock(&self.disks);
        let peers = disks.peers.range(own..).chain(disks.peers.range(..own));
        let prompt = peers.filter(|(_, peer)| peer.overdue.is_none());
        prompt
            .take(self.copies_wanted as usize - 1)
            .map(|(id, _)| id.0)
            .collect()
    }

    fn change(&self, change: impl FnOnce(&mut OtherDisks)) {
        change(&mut lock(&self.disks));
        self.changed.notify_waiters();
    }
}

/// Returns whether this node's disk and the stream are fewer than the wanted copies.
fn needs_peers(copies_wanted: u32) -> bool {
    copies_wanted > 2
}

impl OtherDisks {
    fn stream_has(&self, event: &CountedEvent) -> bool {
        let (origin, seq) = &self.stream;
        !event.is_old && *origin == event.origin && *seq >= event.seq
    }

    fn copies(&self, event: &CountedEvent) -> u32 {
        let peers = self
            .peers
            .values()
            .filter(|peer| peer.events.covers(&event.origin, event.seq));
        1 + u32::from(self.stream_has(event)) + peers.count() as u32
    }

    /// Returns whether the event has too few copies, and will probably get another one soon.
    fn expects_copy(&self, event: &CountedEvent, wanted: u32) -> bool {
        let from_stream = !self.is_stream_slow && !event.is_old && !self.stream_has(event);
        let will_confirm = |peer: &PeerDisk| {
            peer.overdue.is_none() && !peer.events.covers(&event.origin, event.seq)
        };
        self.copies(event) < wanted
            && (from_stream || (needs_peers(wanted) && self.peers.values().any(will_confirm)))
    }

    fn mark_slow(&mut self, event: &CountedEvent, wanted: u32) {
        self.is_stream_slow |= !event.is_old && !self.stream_has(event);
        for peer in self.peers.values_mut().filter(|_| needs_peers(wanted)) {
            if !peer.events.covers(&event.origin, event.seq) {
                peer.overdue = Some((event.origin.clone(), event.seq));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    fn own() -> Origin {
        Origin::parse("n1-a").unwrap()
    }

    fn event(seq: Seq) -> CountedEvent {
        CountedEvent {
            origin: own(),
            seq,
            is_old: false,
        }
    }

    fn with_peers(copies_wanted: u32, ids: &[u64]) -> Holdings {
        let holdings = Holdings::new(copies_wanted, own());
        for id in ids {
            holdings.add_peer(LinkId(*id), Origin::parse(&format!("p{id}")).unwrap());
        }
        holdings
    }

    /// Returns the event's copies, or `None` if its acknowledgement would wait.
    fn at_once(holdings: &Holdings, event: &CountedEvent) -> Option<u32> {
        holdings.wait_for_copies(event, true).now_or_never()
    }

    #[tokio::test]
    async fn the_stream_is_the_second_copy() {
        let holdings = with_peers(2, &[2, 3]);
        assert_eq!(at_once(&holdings, &event(1)), None);
        holdings.set_stream(&own(), 1);
        assert_eq!(at_once(&holdings, &event(1)), Some(2));
        assert!(holdings.confirmers(LinkId(1)).is_empty());
    }

    #[tokio::test]
    async fn the_stream_is_no_copy_of_an_event_that_it_may_have_forgotten() {
        let holdings = with_peers(2, &[]);
        holdings.set_stream(&own(), 1);
        let old = CountedEvent {
            is_old: true,
            ..event(1)
        };
        assert_eq!(at_once(&holdings, &old), Some(1));
    }

    #[tokio::test]
    async fn only_one_acknowledgement_waits_for_a_silent_stream() {
        let holdings = with_peers(2, &[2]);
        assert_eq!(holdings.wait_for_copies(&event(1), true).await, 1);
        assert_eq!(at_once(&holdings, &event(2)), Some(1));
    }

    #[tokio::test]
    async fn a_slow_node_confirms_again_when_it_has_caught_up() {
        let holdings = with_peers(3, &[2, 7, 9]);
        assert_eq!(holdings.confirmers(LinkId(8)), [9, 2]);
        holdings.set_stream(&own(), 2);
        assert_eq!(holdings.wait_for_copies(&event(1), true).await, 2);
        assert_eq!(at_once(&holdings, &event(2)), Some(2));
        holdings.add_events(LinkId(7), &[(own(), 1)].into_iter().collect());
        assert_eq!(holdings.confirmers(LinkId(8)), [7]);
        assert_eq!(at_once(&holdings, &event(1)), Some(3));
        assert_eq!(at_once(&holdings, &event(2)), None);
    }
}
