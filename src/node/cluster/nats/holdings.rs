//! Records which events the other nodes have on their disks. From this the node counts the `copies` of an
//! acknowledgement, and chooses whom to ask for missing events.
//!
//! All nodes store each batch, but only a few confirm it at once; the others tell in their next heartbeat. A node that has
//! let one acknowledgement wait in vain is *slow*: no acknowledgement waits for it until it has caught up.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::Mutex;
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::{Origin, Seq, VersionVector};
use tokio::sync::Notify;

use crate::cluster::replication::LinkId;
use crate::replicator::COPIES_WAIT_MAX;

pub struct Holdings {
    copies_wanted: u32,
    wait_max: Duration,
    peers: Mutex<BTreeMap<LinkId, PeerDisk>>,
    changed: Notify,
}

struct PeerDisk {
    /// The log that the peer writes.
    origin: Origin,
    events: VersionVector,
    facts: VersionVector,
    /// The event for which an acknowledgement has waited in vain. The peer is slow until it has this event.
    overdue: Option<(Origin, Seq)>,
}

impl Holdings {
    pub fn new(copies_wanted: u32, extra_wait: Duration) -> Holdings {
        Holdings {
            copies_wanted,
            wait_max: COPIES_WAIT_MAX + extra_wait,
            peers: Mutex::default(),
            changed: Notify::new(),
        }
    }

    /// Returns how many nodes are known to have this event, this one included.
    fn copies(&self, origin: &Origin, seq: Seq) -> u32 {
        1 + self.peers_with(origin, seq).len() as u32
    }

    /// Waits until enough nodes have an event, or until no further one can be expected; [`COPIES_WAIT_MAX`] at most.
    /// Returns the number of copies. `is_asked` says that the event has just been published with a request to confirm it.
    pub async fn wait_for_copies(&self, origin: &Origin, seq: Seq, is_asked: bool) -> u32 {
        let waiting = async {
            loop {
                let mut changed = pin!(self.changed.notified());
                changed.as_mut().enable();
                if !self.expects_copy(origin, seq) {
                    return;
                }
                changed.await;
            }
        };
        if tokio::time::timeout(self.wait_max, waiting).await.is_err() && is_asked {
            for peer in lock(&self.peers)
                .values_mut()
                .filter(|peer| !peer.events.covers(origin, seq))
            {
                peer.overdue = Some((origin.clone(), seq));
            }
            self.changed.notify_waiters();
        }
        self.copies(origin, seq)
    }

    /// Returns whether the event has too few copies, and will probably get another one soon.
    pub fn expects_copy(&self, origin: &Origin, seq: Seq) -> bool {
        let will_confirm =
            |peer: &PeerDisk| peer.overdue.is_none() && !peer.events.covers(origin, seq);
        self.copies(origin, seq) < self.copies_wanted
            && lock(&self.peers).values().any(will_confirm)
    }

    /// Returns whether there are linked nodes, and all of them are slow.
    pub fn are_all_slow(&self) -> bool {
        let peers = lock(&self.peers);
        !peers.is_empty() && peers.values().all(|peer| peer.overdue.is_some())
    }

    /// Returns the nodes that are to confirm the next batch of the node `own`. They are one more than necessary, so that
    /// one of them may fail. Each node takes those with the next higher ids, so that all share the work; slow ones last.
    pub fn confirmers(&self, own: LinkId) -> Vec<u64> {
        if self.copies_wanted == 1 {
            return Vec::new();
        }
        let peers = lock(&self.peers);
        let in_turn = |is_slow| {
            peers
                .range(own..)
                .chain(peers.range(..own))
                .filter(move |(_, peer)| peer.overdue.is_some() == is_slow)
        };
        in_turn(false)
            .chain(in_turn(true))
            .take(self.copies_wanted as usize)
            .map(|(id, _)| id.0)
            .collect()
    }

    pub fn add_peer(&self, id: LinkId, origin: Origin) {
        let peer = PeerDisk {
            origin,
            events: VersionVector::new(),
            facts: VersionVector::new(),
            overdue: None,
        };
        lock(&self.peers).insert(id, peer);
    }

    pub fn remove_peer(&self, id: LinkId) {
        lock(&self.peers).remove(&id);
        self.changed.notify_waiters();
    }

    /// Records that a peer has these events, in addition to those that it has announced before.
    pub fn add_events(&self, id: LinkId, events: &VersionVector) {
        if let Some(peer) = lock(&self.peers).get_mut(&id) {
            peer.events.merge(events);
            peer.overdue
                .take_if(|(origin, seq)| peer.events.covers(origin, *seq));
        }
        self.changed.notify_waiters();
    }

    /// Records that a peer has these facts. Returns all facts that it has announced, because announcements can overtake
    /// each other.
    pub fn add_facts(&self, id: LinkId, mut facts: VersionVector) -> VersionVector {
        if let Some(peer) = lock(&self.peers).get_mut(&id) {
            facts.merge(&peer.facts);
            peer.facts.clone_from(&facts);
        }
        facts
    }

    /// Returns one of the linked nodes and the events that it has announced. Each `turn` gives the next node.
    pub fn events_of_peer(&self, turn: usize) -> Option<(LinkId, VersionVector)> {
        let peers = lock(&self.peers);
        let (id, peer) = peers.iter().nth(turn.checked_rem(peers.len())?)?;
        Some((*id, peer.events.clone()))
    }

    /// Returns the linked node that writes this log.
    pub fn writer_of(&self, origin: &Origin) -> Option<LinkId> {
        let peers = lock(&self.peers);
        peers
            .iter()
            .find(|(_, peer)| peer.origin == *origin)
            .map(|(id, _)| *id)
    }

    /// Returns the linked nodes that have this event.
    pub fn peers_with(&self, origin: &Origin, seq: Seq) -> Vec<LinkId> {
        let peers = lock(&self.peers);
        let having = peers
            .iter()
            .filter(|(_, peer)| peer.events.covers(origin, seq));
        having.map(|(id, _)| *id).collect()
    }

    /// Returns how many of the events in `held` a peer has not announced.
    pub fn lag(&self, id: LinkId, held: &VersionVector) -> Option<u64> {
        let peers = lock(&self.peers);
        let events = &peers.get(&id)?.events;
        Some(
            held.iter()
                .map(|(origin, seq)| seq.saturating_sub(events.get(origin)))
                .sum(),
        )
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    fn own() -> Origin {
        Origin::parse("n1-a").unwrap()
    }

    fn with_peers(copies_wanted: u32, ids: &[u64]) -> Holdings {
        let holdings = Holdings::new(copies_wanted, Duration::ZERO);
        for id in ids {
            holdings.add_peer(LinkId(*id), Origin::parse(&format!("p{id}")).unwrap());
        }
        holdings
    }

    fn confirm(holdings: &Holdings, id: u64, seq: Seq) {
        holdings.add_events(LinkId(id), &[(own(), seq)].into_iter().collect());
    }

    /// Returns the event's copies, or `None` if its acknowledgement would wait.
    fn at_once(holdings: &Holdings, seq: Seq) -> Option<u32> {
        holdings.wait_for_copies(&own(), seq, true).now_or_never()
    }

    #[tokio::test]
    async fn two_nodes_are_asked_for_the_second_copy_and_one_answer_is_enough() {
        let holdings = with_peers(2, &[2, 7, 9]);
        assert_eq!(holdings.confirmers(LinkId(8)), [9, 2]);
        assert_eq!(at_once(&holdings, 1), None);
        confirm(&holdings, 2, 1);
        assert_eq!(at_once(&holdings, 1), Some(2));
    }

    #[tokio::test]
    async fn only_one_acknowledgement_waits_for_silent_nodes() {
        let holdings = with_peers(2, &[2, 3]);
        assert_eq!(holdings.wait_for_copies(&own(), 1, true).await, 1);
        assert_eq!(at_once(&holdings, 2), Some(1));
        assert!(holdings.are_all_slow());
    }

    #[tokio::test]
    async fn a_slow_node_is_asked_first_and_waited_for_when_it_has_caught_up() {
        let holdings = with_peers(2, &[2, 7, 9]);
        holdings.wait_for_copies(&own(), 1, true).await;
        confirm(&holdings, 7, 1);
        assert_eq!(holdings.confirmers(LinkId(8)), [7, 9]);
        assert_eq!(at_once(&holdings, 2), None);
    }
}
