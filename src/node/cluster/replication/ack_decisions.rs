//! Decides when the node may acknowledge a client's write, and counts how many nodes have stored the event by then.
//!
//! A node sends a new event to its peers while its own disk is still writing, so all disks write at the same time.
//! After its own commit, the node waits until enough peers have confirmed the event, for `COPIES_WAIT` at most. It
//! waits for a peer only if it has sent the event to that peer and the peer has confirmed earlier events in time. So a
//! node without peers acknowledges at once, and a peer that hangs delays one acknowledgement, not all of them.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use chat_protocol::time::SteadyTime;
use chat_protocol::{Origin, Seq};

use super::LinkId;
use super::limits::COPIES_WAIT;
use super::peer::Peer;
use crate::support::injected_faults::{InjectedFault, is_injected};

/// Decides when enough nodes have an event of this node, so that the node may acknowledge the event to the client.
#[derive(Debug)]
pub struct CopyTracker {
    /// The number of nodes, including this one, that should have an event before this node acknowledges it.
    wanted: usize,
    /// How long an acknowledgement waits for them.
    pub(super) wait: Duration,
    /// One entry for each committed transaction that is not acknowledged yet, in order. It names the last event of the
    /// transaction.
    waiting: VecDeque<PendingAck>,
}

#[derive(Debug)]
struct PendingAck {
    origin: Origin,
    up_to: Seq,
    until: SteadyTime,
}

/// Allows this node to acknowledge the events of its log `origin` up to sequence number `up_to`. The field `copies` is
/// the number of nodes, including this one, that have these events on disk.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Acknowledged {
    pub origin: Origin,
    pub up_to: Seq,
    pub copies: u32,
}

/// The number of nodes that have stored an event, and the links to the peers that are expected to confirm it soon.
struct CopyStatus {
    confirmed: usize,
    expected: Vec<LinkId>,
}

impl CopyTracker {
    /// Creates a tracker that waits until `wanted` nodes, including this one, have an event.
    pub fn new(wanted: u32) -> CopyTracker {
        CopyTracker {
            wanted: wanted as usize,
            wait: COPIES_WAIT,
            waiting: VecDeque::new(),
        }
    }

    /// Records that this node has committed the events of its own log `origin` up to sequence number `up_to`.
    pub fn committed(&mut self, now: SteadyTime, origin: &Origin, up_to: Seq) {
        self.waiting.push_back(PendingAck {
            origin: origin.clone(),
            up_to,
            until: now + self.wait,
        });
    }

    /// Returns the events that the node may acknowledge. A peer that has not confirmed an event in time is marked
    /// `overdue`. Later acknowledgements do not wait for that peer until it has confirmed the overdue event.
    pub fn take_acknowledged(
        &mut self,
        now: SteadyTime,
        peers: &mut BTreeMap<LinkId, Peer>,
    ) -> Vec<Acknowledged> {
        let mut acknowledged = Vec::new();
        while let Some(PendingAck {
            origin,
            up_to,
            until,
        }) = self.waiting.front()
        {
            let standing = copy_status(peers, origin, *up_to);
            let wanted = self
                .wanted
                .min(standing.confirmed + standing.expected.len());
            if standing.confirmed < wanted && now < *until {
                break;
            }
            if standing.confirmed < wanted {
                for link in standing.expected {
                    if let Some(peer) = peers.get_mut(&link) {
                        peer.overdue = Some((origin.clone(), *up_to));
                    }
                }
            }
            acknowledged.push(Acknowledged {
                origin: origin.clone(),
                up_to: *up_to,
                copies: u32::try_from(standing.confirmed).unwrap_or(u32::MAX),
            });
            self.waiting.pop_front();
        }
        acknowledged
    }

    /// Returns how many nodes, including this one, are known to have the event. The boolean is true if waiting is
    /// worthwhile: the count is below `wanted`, and more nodes are expected to confirm the event soon.
    pub fn count(&self, peers: &BTreeMap<LinkId, Peer>, origin: &Origin, seq: Seq) -> (u32, bool) {
        let standing = copy_status(peers, origin, seq);
        let more = standing.confirmed < self.wanted && !standing.expected.is_empty();
        (u32::try_from(standing.confirmed).unwrap_or(u32::MAX), more)
    }
}

fn copy_status(peers: &BTreeMap<LinkId, Peer>, origin: &Origin, seq: Seq) -> CopyStatus {
    // Count nodes, not links, because there may briefly be two links to one node.
    let mut have = BTreeSet::new();
    let mut hopeful = BTreeMap::new();
    for (link, peer) in peers {
        let sent = peer.is_sent(origin, seq);
        if peer.held_seq(origin) >= seq || (sent && is_injected(InjectedFault::CountsUnackedCopies))
        {
            have.insert(&peer.origin);
        } else if sent && peer.is_prompt() {
            hopeful.insert(&peer.origin, *link);
        }
    }
    hopeful.retain(|origin, _| !have.contains(origin));
    CopyStatus {
        confirmed: 1 + have.len(),
        expected: hopeful.into_values().collect(),
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::VersionVector;
    use chat_protocol::peer::PeerFrame;

    use super::*;
    use crate::cluster::replication::test_cluster::event;
    use crate::cluster::replication::{Effect, Replication};

    fn origin(n: usize) -> Origin {
        Origin::parse(&format!("n{n}-0000")).unwrap()
    }

    /// Returns peers to which node 0 has sent the first ten events of its log.
    fn peers(count: usize) -> BTreeMap<LinkId, Peer> {
        let peer = |n| {
            let mut peer = Peer::new(SteadyTime::START, origin(n));
            peer.held = Some(VersionVector::new());
            peer.mark_sent(&origin(0), 10);
            (LinkId(n as u64), peer)
        };
        (1..=count).map(peer).collect()
    }

    fn confirm(peers: &mut BTreeMap<LinkId, Peer>, n: u64, seq: Seq) {
        let held = [(origin(0), seq)].into_iter().collect();
        peers.get_mut(&LinkId(n)).unwrap().confirm(&held);
    }

    fn acknowledged(up_to: Seq, copies: u32) -> Vec<Acknowledged> {
        let origin = origin(0);
        vec![Acknowledged {
            origin,
            up_to,
            copies,
        }]
    }

    #[test]
    fn a_node_without_peers_acknowledges_an_event_at_once() {
        let mut copies = CopyTracker::new(2);
        copies.committed(SteadyTime::START, &origin(0), 5);
        assert_eq!(
            copies.take_acknowledged(SteadyTime::START, &mut BTreeMap::new()),
            acknowledged(5, 1)
        );
    }

    #[test]
    fn the_first_peer_to_confirm_is_enough_for_two_copies() {
        let mut copies = CopyTracker::new(2);
        let mut peers = peers(2);
        copies.committed(SteadyTime::START, &origin(0), 5);
        assert_eq!(copies.take_acknowledged(SteadyTime::START, &mut peers), []);
        confirm(&mut peers, 2, 4);
        assert_eq!(copies.take_acknowledged(SteadyTime::START, &mut peers), []);
        confirm(&mut peers, 2, 5);
        assert_eq!(
            copies.take_acknowledged(SteadyTime::START, &mut peers),
            acknowledged(5, 2)
        );
    }

    #[test]
    fn an_acknowledgement_does_not_wait_for_peers_that_were_sent_nothing() {
        let mut copies = CopyTracker::new(2);
        let mut peers = peers(1);
        copies.committed(SteadyTime::START, &origin(0), 11);
        assert_eq!(
            copies.take_acknowledged(SteadyTime::START, &mut peers),
            acknowledged(11, 1)
        );
    }

    #[test]
    fn an_acknowledgement_waits_until_the_peer_has_confirmed_the_whole_burst() {
        let mut core = Replication::new(origin(0), VersionVector::new(), 2);
        core.link_up(SteadyTime::START, LinkId(1), origin(1));
        let says = |held| PeerFrame::Vector {
            held,
            linked: vec![],
        };
        core.receive(SteadyTime::START, LinkId(1), says(VersionVector::new()));
        let burst: Vec<_> = (1..=3000).map(|seq| event(&origin(0), seq)).collect();
        let acknowledged = |effects: Vec<Effect>| -> Vec<Effect> {
            let word = |effect: &Effect| matches!(effect, Effect::Acknowledge(_));
            effects.into_iter().filter(word).collect()
        };
        let effects = core.committed(SteadyTime::START, &burst);
        assert_eq!(acknowledged(effects), [], "two thirds are not even sent");
        for seq in [1024, 2048] {
            let held = [(origin(0), seq)].into_iter().collect();
            let effects = core.receive(SteadyTime::START, LinkId(1), PeerFrame::Stored { held });
            assert_eq!(acknowledged(effects), [], "confirmed to {seq}");
        }
        let held = [(origin(0), 3000)].into_iter().collect();
        let effects = core.receive(SteadyTime::START, LinkId(1), PeerFrame::Stored { held });
        let word = Acknowledged {
            origin: origin(0),
            up_to: 3000,
            copies: 2,
        };
        assert_eq!(acknowledged(effects), [Effect::Acknowledge(word)]);
    }

    #[test]
    fn a_silent_peer_delays_only_one_acknowledgement_until_it_answers_again() {
        let mut copies = CopyTracker::new(2);
        let mut peers = peers(1);
        copies.committed(SteadyTime::START, &origin(0), 5);
        let just_before = SteadyTime::START + COPIES_WAIT - Duration::from_millis(1);
        assert_eq!(copies.take_acknowledged(just_before, &mut peers), []);
        assert_eq!(
            copies.take_acknowledged(SteadyTime::START + COPIES_WAIT, &mut peers),
            acknowledged(5, 1)
        );
        copies.committed(SteadyTime::START + COPIES_WAIT, &origin(0), 6);
        assert_eq!(
            copies.take_acknowledged(SteadyTime::START + COPIES_WAIT, &mut peers),
            acknowledged(6, 1),
            "it is not waited for a second time"
        );
        confirm(&mut peers, 1, 6);
        copies.committed(SteadyTime::START + COPIES_WAIT, &origin(0), 7);
        assert_eq!(
            copies.take_acknowledged(SteadyTime::START + COPIES_WAIT, &mut peers),
            []
        );
        confirm(&mut peers, 1, 7);
        assert_eq!(
            copies.take_acknowledged(SteadyTime::START + COPIES_WAIT, &mut peers),
            acknowledged(7, 2)
        );
    }

    #[test]
    fn an_acknowledgement_does_not_wait_for_a_disconnected_peer() {
        let mut copies = CopyTracker::new(3);
        let mut peers = peers(2);
        copies.committed(SteadyTime::START, &origin(0), 5);
        confirm(&mut peers, 1, 5);
        assert_eq!(copies.take_acknowledged(SteadyTime::START, &mut peers), []);
        peers.remove(&LinkId(2));
        assert_eq!(
            copies.take_acknowledged(SteadyTime::START, &mut peers),
            acknowledged(5, 2)
        );
    }
}
