//! Decides which events to push to other nodes, which to request from them, and when to acknowledge writes. This module
//! uses no sockets, clocks or store: the caller passes in the time and everything that happens, and carries out the
//! [`Effect`]s that the functions return.
//!
//! Each node writes the events of its own clients to its own log, and copies the logs of the other nodes. The name of a
//! log is its *origin*, and `seq` numbers its events. A version vector contains, for each log, the `seq` of the last
//! event that a node has. Nodes exchange their version vectors when a link opens, and then every two seconds.
//!
//! A node pushes a new event to every peer that has all earlier events of the log. A peer that lacks earlier events
//! requests (pulls) them. A node also forwards the events of other nodes, so that two nodes without a link between them
//! get each other's events through a third.
//!
//! Invariants: The events of each log reach the store in the order of `seq`, without gaps. All queues are bounded: the
//! node drops events that do not fit, and pulls them later. Lost, duplicated or reordered frames can delay events, but
//! the node loses none.

mod ack_decisions;
mod inbox;
pub mod limits;
mod peer;
mod peer_frames;
mod pulls;
mod recent_events;
pub(super) mod scrub;

#[cfg(test)]
mod test_cluster;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

pub use ack_decisions::Acknowledged;
use ack_decisions::CopyTracker;
use chat_protocol::peer::{PeerFrame, Piece, event_bytes_max};
use chat_protocol::time::SteadyTime;
use chat_protocol::{Event, Origin, Seq, VersionVector};
use inbox::Inbox;
use limits::{BATCH_BYTES_MAX, BATCH_EVENTS_MAX, PIECE_EVERY, VECTOR_EVERY};
use peer::Peer;
use pulls::{PullSource, Pulls};
use recent_events::RecentEvents;
use scrub::Scrub;

use crate::support::injected_faults::{InjectedFault, is_injected};

/// Identifies one link to another node. A new link to the same node gets another id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LinkId(pub u64);

/// An action that the replication core ([`Replication`]) requests from its caller.
#[derive(Clone, Debug, PartialEq)]
pub enum Effect {
    /// Send `frame`, or drop it if the link's queue is full.
    Send { to: LinkId, frame: PeerFrame },
    /// Store these events in this order, and then report the result through `Replication::committed`, `gap` or
    /// `refused`.
    Ingest(Vec<Arc<Event>>),
    /// Read from the store up to `limit` events of the log `origin`, starting after sequence number `after`, and pass
    /// them to `Replication::served`. The replication core then sends them to the peer behind the link `to`.
    Read {
        to: LinkId,
        origin: Origin,
        after: Seq,
        limit: usize,
    },
    /// Hash the events of the log `origin` with the sequence numbers from `after + 1` to `up_to`, and pass the hash to
    /// `Replication::hashed`. With `of: Some(link)`, the core compares this hash with the hash from that link's peer.
    /// With `of: None`, the core sends the hash to all peers.
    Hash {
        origin: Origin,
        after: Seq,
        up_to: Seq,
        of: Option<LinkId>,
    },
    /// Report an error: this node and the peer behind `link` have different events in `piece`, a section of a log.
    Diverged { link: LinkId, piece: Piece },
    /// Acknowledge the writes of this node's clients, up to the event that [`Acknowledged`] names.
    Acknowledge(Acknowledged),
    /// Start a new log for this node's writes. A peer has more of this node's own log than this node has, which means
    /// that this node's store was restored to an earlier state. In the old log, new events would reuse the sequence
    /// numbers of the lost events.
    OwnLogIsBehind { held: Seq, peer_holds: Seq },
}

#[derive(Debug)]
pub struct Replication {
    /// The name of the log to which this node writes its events.
    origin: Origin,
    held: VersionVector,
    /// The highest `seq` of this node's own log that a peer can have received. It can be ahead of `held`, because
    /// events are pushed before their commit. If a peer reports a higher `seq`, this node has lost events.
    handed_out: Seq,
    peers: BTreeMap<LinkId, Peer>,
    recent: RecentEvents,
    inbox: Inbox,
    pulls: Pulls,
    copies: CopyTracker,
    scrub: Scrub,
}

impl Replication {
    /// Creates a node's replication state. `origin` names the node's own log, and `held` is its store's version vector.
    /// `copies` is the number of nodes that should have an event before this node acknowledges the event.
    pub fn new(origin: Origin, held: VersionVector, copies: u32) -> Replication {
        let mut inbox = Inbox::default();
        for (of, seq) in held.iter() {
            inbox.committed(SteadyTime::START, of, seq);
        }
        Replication {
            handed_out: held.get(&origin),
            origin,
            held,
            peers: BTreeMap::new(),
            recent: RecentEvents::default(),
            inbox,
            pulls: Pulls::default(),
            copies: CopyTracker::new(copies),
            scrub: Scrub::new(PIECE_EVERY),
        }
    }

    /// Sets the interval at which the node compares the next section of its logs with the copies on its peers.
    #[must_use]
    pub fn comparing_every(mut self, every: Duration) -> Replication {
        self.scrub = Scrub::new(every);
        self
    }

    /// Sets how long an acknowledgement waits for the peers' disks.
    pub(crate) fn set_copies_wait(&mut self, wait: Duration) {
        self.copies.wait = wait;
    }

    pub(crate) fn copies_wait(&self) -> Duration {
        self.copies.wait
    }

    /// Returns the name of the log to which this node writes its events.
    pub fn origin(&self) -> &Origin {
        &self.origin
    }

    pub fn has_peers(&self) -> bool {
        !self.peers.is_empty()
    }

    /// Returns how many nodes, including this one, are known to have the event. The boolean is true if more nodes are
    /// expected to confirm the event soon, so that waiting is worthwhile.
    pub fn copies(&self, origin: &Origin, seq: Seq) -> (u32, bool) {
        self.copies.count(&self.peers, origin, seq)
    }

    /// Returns the number of events that the peer behind `link` has not confirmed; `None` until the peer has said which
    /// events it has.
    pub fn lag(&self, link: LinkId) -> Option<u64> {
        let held = self.peers.get(&link)?.held.as_ref()?;
        let behind = |(origin, seq): (&Origin, Seq)| seq.saturating_sub(held.get(origin));
        Some(self.held.iter().map(behind).sum())
    }

    /// Adds a link to the node that writes its events to the log `origin`.
    pub fn link_up(&mut self, now: SteadyTime, link: LinkId, origin: Origin) -> Vec<Effect> {
        if self.recent.may_have_erased_texts() {
            // The new peer pulls from the store instead, where these texts are erased.
            let held = &self.held;
            let peers = &self.peers;
            self.recent.forget_until(|origin| {
                let confirmed = peers.values().map(|peer| peer.held_seq(origin));
                confirmed.fold(held.get(origin), Seq::min)
            });
        }
        self.peers.insert(link, Peer::new(now, origin));
        self.broadcast_vectors(now)
    }

    pub fn link_down(&mut self, now: SteadyTime, link: LinkId) -> Vec<Effect> {
        if self.peers.remove(&link).is_none() {
            return Vec::new();
        }
        self.pulls.link_lost(link);
        self.scrub.link_lost(link);
        let mut effects = self.broadcast_vectors(now);
        effects.extend(self.pull(now));
        effects.extend(self.acknowledge(now));
        effects
    }

    /// Pushes this node's events that the store is about to commit, so that the peers can store them at the same time.
    pub fn written(&mut self, now: SteadyTime, events: &[Arc<Event>]) -> Vec<Effect> {
        for event in events.iter().filter(|event| event.origin == self.origin) {
            self.handed_out = self.handed_out.max(event.seq);
            self.recent.push(event);
        }
        self.push_new(now)
    }

    /// Records that the store now writes this node's events to the new log `origin`. For example, the store starts a
    /// new log if the old log was restored to an earlier state, or if a commit failed after its events were pushed to
    /// peers. From now on, this node pulls missing events of the old log from peers, as for any other node's log.
    pub fn begin_origin(&mut self, now: SteadyTime, origin: Origin) -> Vec<Effect> {
        let old = std::mem::replace(&mut self.origin, origin);
        self.recent.forget_after(&old, self.held.get(&old));
        self.handed_out = self.held.get(&self.origin);
        self.pull(now)
    }

    /// Handles events that the store has committed, both this node's own and those of other nodes. The events of each
    /// log are in order.
    pub fn committed(&mut self, now: SteadyTime, events: &[Arc<Event>]) -> Vec<Effect> {
        let before = self.held.get(&self.origin);
        let mut advanced = BTreeSet::new();
        for event in events {
            self.held.advance(&event.origin, event.seq);
            self.recent.push(event);
            self.inbox.committed(now, &event.origin, event.seq);
            advanced.insert(&event.origin);
        }
        let mut effects = Vec::new();
        for (link, peer) in &mut self.peers {
            let owed = advanced
                .iter()
                .copied()
                .filter(|o| peer.confirmations_due.contains_key(*o));
            effects.extend(confirm_stored(*link, peer, &self.held, owed.collect()));
        }
        effects.extend(self.push_new(now));
        effects.extend(self.pull(now));
        effects.extend(self.own_committed(now, before));
        effects
    }

    /// Handles events that the store could not accept; the node requests them again after a pause.
    pub fn refused(&mut self, now: SteadyTime, events: &[Arc<Event>]) {
        self.inbox.pause(now);
        for event in events {
            self.inbox.refused(&event.origin);
        }
    }

    /// Handles a gap in the log `origin`: the store skipped events because earlier ones are missing. Requests the
    /// missing ones from a peer.
    pub fn gap(&mut self, now: SteadyTime, origin: &Origin) -> Vec<Effect> {
        self.inbox.refused(origin);
        self.pull(now)
    }

    /// Handles commits that the caller has not passed to `committed`, for example because its queue was full. `held`
    /// names the last event of each log that the store has now.
    pub fn caught_up(&mut self, now: SteadyTime, held: &VersionVector) -> Vec<Effect> {
        for (origin, seq) in held.iter() {
            self.inbox.committed(now, origin, seq);
        }
        let before = self.held.get(&self.origin);
        self.held.merge(held);
        let mut effects = self.pull(now);
        effects.extend(self.own_committed(now, before));
        effects
    }

    /// Sends the events that the caller has read for `Effect::Read` to the peer that requested them.
    pub fn served(
        &mut self,
        now: SteadyTime,
        link: LinkId,
        origin: Origin,
        after: Seq,
        mut events: Vec<Arc<Event>>,
    ) -> Vec<Effect> {
        let Some(peer) = self.peers.get_mut(&link) else {
            return Vec::new();
        };
        peer.reads = peer.reads.saturating_sub(1);
        let mut bytes = 0;
        events.retain(|event| {
            bytes += event_bytes_max(event);
            bytes <= BATCH_BYTES_MAX
        });
        let last = events.last().map_or(after, |event| event.seq);
        peer.mark_sent(&origin, last);
        if origin == self.origin {
            // Raise `handed_out`, even if `committed` has not been called for these events yet. Otherwise the peer's
            // next version vector would exceed `handed_out`, and this node would conclude that it has lost events of
            // its own log.
            self.handed_out = self.handed_out.max(last);
        }
        let held = self.held.get(&origin).max(last);
        let frame = PeerFrame::Range {
            origin,
            after,
            events,
            held,
        };
        let mut effects = vec![Effect::Send { to: link, frame }];
        effects.extend(send_all(
            link,
            peer.next_pushes(now, &self.origin, &self.recent),
        ));
        effects
    }

    /// Advances the time; the caller does this several times a second.
    pub fn tick(&mut self, now: SteadyTime) -> Vec<Effect> {
        self.inbox.tick(now);
        self.pulls.expire(now);
        let mut effects = Vec::new();
        for peer in self.peers.values_mut() {
            peer.expire_pushes(now);
        }
        effects.extend(self.push_new(now));
        let due: Vec<LinkId> = (self.peers.iter())
            .filter(|(_, peer)| now >= peer.vector_due)
            .map(|(link, _)| *link)
            .collect();
        effects.extend(self.send_vectors(now, &due));
        effects.extend(self.pull(now));
        effects.extend(self.acknowledge(now));
        if self.has_peers()
            && let Some((origin, after, up_to)) = self.scrub.next_piece(now, &self.held)
        {
            let of = None;
            effects.push(Effect::Hash {
                origin,
                after,
                up_to,
                of,
            });
        }
        effects
    }

    /// Handles the hash that the caller has calculated for `Effect::Hash`: compares it with a peer's hash, or sends it
    /// to all peers. `hash` is `None` if the store could not read the events.
    pub fn hashed(
        &mut self,
        (origin, after, up_to): (Origin, Seq, Seq),
        of: Option<LinkId>,
        hash: Option<String>,
    ) -> Vec<Effect> {
        if let Some(link) = of {
            let diverged = self.scrub.finish_compare(link, hash.as_deref());
            let effect = diverged.map(|piece| Effect::Diverged { link, piece });
            return effect.into_iter().collect();
        }
        let Some(hash) = hash else { return Vec::new() };
        let piece = Piece {
            origin,
            after,
            up_to,
            hash,
        };
        let send = |link: &LinkId| Effect::Send {
            to: *link,
            frame: PeerFrame::Piece(piece.clone()),
        };
        self.peers.keys().map(send).collect()
    }

    /// Pushes recent events to each peer that has all earlier ones.
    fn push_new(&mut self, now: SteadyTime) -> Vec<Effect> {
        let mut effects = Vec::new();
        for (link, peer) in &mut self.peers {
            effects.extend(send_all(
                *link,
                peer.next_pushes(now, &self.origin, &self.recent),
            ));
        }
        effects
    }

    /// Call this after each commit. Returns the clients' writes that the node may now acknowledge. `before` is the
    /// highest sequence number in this node's own log before the commit.
    fn own_committed(&mut self, now: SteadyTime, before: Seq) -> Vec<Effect> {
        let held = self.held.get(&self.origin);
        self.handed_out = self.handed_out.max(held);
        if held > before {
            self.copies.committed(now, &self.origin, held);
        }
        self.acknowledge(now)
    }

    fn acknowledge(&mut self, now: SteadyTime) -> Vec<Effect> {
        let acknowledged = self.copies.take_acknowledged(now, &mut self.peers);
        acknowledged.into_iter().map(Effect::Acknowledge).collect()
    }

    fn broadcast_vectors(&mut self, now: SteadyTime) -> Vec<Effect> {
        let all: Vec<LinkId> = self.peers.keys().copied().collect();
        self.send_vectors(now, &all)
    }

    fn send_vectors(&mut self, now: SteadyTime, links: &[LinkId]) -> Vec<Effect> {
        let linked: Vec<Origin> = self.peers.values().map(|p| p.origin.clone()).collect();
        let mut effects = Vec::new();
        for link in links {
            if let Some(peer) = self.peers.get_mut(link) {
                peer.vector_due = now + VECTOR_EVERY;
                let held = self.held.clone();
                let linked = linked.clone();
                let frame = PeerFrame::Vector { held, linked };
                effects.push(Effect::Send { to: *link, frame });
            }
        }
        effects
    }

    /// Requests events that peers have and this node lacks. Old logs with a backlog come one after the other, so that the
    /// store gets long runs of one log. The logs that peers are writing do not wait for them.
    fn pull(&mut self, now: SteadyTime) -> Vec<Effect> {
        if !self.inbox.is_open(now) || is_injected(InjectedFault::NeverPulls) {
            return Vec::new();
        }
        let mut effects = Vec::new();
        let missing = self.missing_origins();
        let is_linked = |origin: &Origin| self.peers.values().any(|peer| peer.origin == *origin);
        let has_backlog = |origin: &Origin| {
            let far = self.inbox.last_seq(origin) + BATCH_EVENTS_MAX as Seq;
            let is_far = self
                .peers
                .values()
                .any(|peer| peer.offered_seq(origin) > far);
            is_far && !is_linked(origin)
        };
        let mut pulls_backlog =
            (missing.iter()).any(|origin| self.pulls.is_pending(origin) && has_backlog(origin));
        for origin in missing {
            let after = self.inbox.last_seq(&origin);
            let is_backlog = has_backlog(&origin);
            if is_backlog && pulls_backlog {
                continue;
            }
            let candidates: Vec<PullSource> = (self.peers.iter())
                .filter(|(_, peer)| peer.offered_seq(&origin) > after)
                .map(|(link, peer)| PullSource {
                    link: *link,
                    is_origin_node: peer.origin == origin,
                })
                .collect();
            let chosen = self
                .pulls
                .choose(now, &origin, after, &candidates, is_linked(&origin));
            if let Some(to) = chosen {
                pulls_backlog |= is_backlog;
                let limit = BATCH_EVENTS_MAX as u32;
                let frame = PeerFrame::Pull {
                    origin,
                    after,
                    limit,
                };
                effects.push(Effect::Send { to, frame });
            }
        }
        effects
    }

    /// Returns the logs in which a peer has events that this node has neither committed nor queued for its store.
    fn missing_origins(&self) -> BTreeSet<Origin> {
        let mut wanted = BTreeSet::new();
        for peer in self.peers.values() {
            let held = peer.held.iter().flat_map(VersionVector::iter);
            for (origin, seq) in held.chain([(&peer.origin, peer.pushed)]) {
                if *origin != self.origin && seq > self.inbox.last_seq(origin) {
                    wanted.insert(origin.clone());
                }
            }
        }
        wanted
    }
}

/// Confirms events that `peer` has pushed. For each log in `origins`, the frame tells the peer the last event that this
/// node has stored.
fn confirm_stored(
    link: LinkId,
    peer: &mut Peer,
    held: &VersionVector,
    origins: BTreeSet<&Origin>,
) -> Option<Effect> {
    if origins.is_empty() {
        return None;
    }
    peer.confirmations_due
        .retain(|origin, seq| !held.covers(origin, *seq));
    let place = |origin: &Origin| (origin.clone(), held.get(origin));
    let frame = PeerFrame::Stored {
        held: origins.into_iter().map(place).collect(),
    };
    Some(Effect::Send { to: link, frame })
}

fn send_all(to: LinkId, frames: Vec<PeerFrame>) -> impl Iterator<Item = Effect> {
    frames
        .into_iter()
        .map(move |frame| Effect::Send { to, frame })
}

fn ingest_effect(events: Vec<Arc<Event>>) -> Vec<Effect> {
    if events.is_empty() {
        Vec::new()
    } else {
        vec![Effect::Ingest(events)]
    }
}
