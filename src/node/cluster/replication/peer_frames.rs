//! Handles the replication frames from peers: version vectors, pushed events and their confirmations, requests for
//! missing events and their answers, and the hashes with which nodes compare their logs.

use std::collections::BTreeSet;
use std::sync::Arc;

use chat_protocol::limits::PEER_ORIGINS_MAX;
use chat_protocol::peer::{PeerFrame, Piece};
use chat_protocol::time::SteadyTime;
use chat_protocol::{Event, Origin, Seq, VersionVector};

use super::limits::{BATCH_EVENTS_MAX, READS_MAX, SEQ_END};
use super::{Effect, LinkId, Replication, confirm_stored, ingest_effect, send_all};
use crate::support::injected_faults::{InjectedFault, is_injected};

impl Replication {
    /// Handles a frame from `link`, and ignores frames that do not concern events.
    pub fn receive(&mut self, now: SteadyTime, link: LinkId, frame: PeerFrame) -> Vec<Effect> {
        if !self.peers.contains_key(&link) {
            return Vec::new();
        }
        match frame {
            PeerFrame::Vector { held, linked } => self.handle_vector(now, link, held, linked),
            PeerFrame::Push { events } => self.handle_push(now, link, events),
            PeerFrame::Stored { held } => self.handle_stored(now, link, held),
            PeerFrame::Pull {
                origin,
                after,
                limit,
            } => self.handle_pull(link, origin, after, limit),
            PeerFrame::Range {
                origin,
                after,
                events,
                held,
            } => self.handle_range(now, link, &origin, after, events, held),
            PeerFrame::Piece(piece) => self.handle_piece(link, piece),
            PeerFrame::Hello(_)
            | PeerFrame::Known { .. }
            | PeerFrame::Leaving {}
            | PeerFrame::Beat { .. }
            | PeerFrame::FactsAsk { .. }
            | PeerFrame::Facts { .. }
            | PeerFrame::PresenceAsk {}
            | PeerFrame::PresenceAll(_)
            | PeerFrame::Presence(_)
            | PeerFrame::SoftAsk { .. }
            | PeerFrame::Soft(_)
            | PeerFrame::Typing { .. }
            | PeerFrame::StatsAsk { .. }
            | PeerFrame::StatsAnswer { .. }
            | PeerFrame::Ping { .. }
            | PeerFrame::Pong { .. } => Vec::new(),
        }
    }

    /// Handles a peer's hash of a piece of a log. If this node has all events of the piece, it hashes its own copy, and
    /// then compares the two hashes.
    fn handle_piece(&mut self, link: LinkId, piece: Piece) -> Vec<Effect> {
        if !self.scrub.begin_compare(link, &piece, &self.held) {
            return Vec::new();
        }
        let Piece {
            origin,
            after,
            up_to,
            ..
        } = piece;
        let of = Some(link);
        vec![Effect::Hash {
            origin,
            after,
            up_to,
            of,
        }]
    }

    fn handle_vector(
        &mut self,
        now: SteadyTime,
        link: LinkId,
        held: VersionVector,
        linked: Vec<Origin>,
    ) -> Vec<Effect> {
        let (Ok(held), Some(peer)) = (
            held.check_up_to(PEER_ORIGINS_MAX),
            self.peers.get_mut(&link),
        ) else {
            return Vec::new();
        };
        let mut effects = Vec::new();
        let own = self.handed_out;
        let theirs = held.get(&self.origin);
        if theirs > own {
            effects.push(Effect::OwnLogIsBehind {
                held: own,
                peer_holds: theirs,
            });
        }
        peer.linked_origins = linked.into_iter().collect();
        peer.held.get_or_insert_default();
        peer.confirm(&held);
        effects.extend(send_all(
            link,
            peer.next_pushes(now, &self.origin, &self.recent),
        ));
        effects.extend(self.pull(now));
        effects.extend(self.acknowledge(now));
        effects
    }

    fn handle_push(
        &mut self,
        now: SteadyTime,
        link: LinkId,
        events: Vec<Arc<Event>>,
    ) -> Vec<Effect> {
        let Some(peer) = self.peers.get_mut(&link) else {
            return Vec::new();
        };
        let mut ingest = Vec::new();
        let mut known = BTreeSet::new();
        for event in &events {
            if event.seq >= SEQ_END || event.origin == self.origin {
                continue;
            }
            if event.origin == peer.origin {
                // The peer pushes its own events before they are on its disk. So do not add them to `peer.held`, which
                // covers only stored events.
                peer.pushed = peer.pushed.max(event.seq);
            } else if let Some(peer_held) = &mut peer.held {
                peer_held.advance(&event.origin, event.seq);
            }
            if self.held.covers(&event.origin, event.seq) {
                known.insert(&event.origin);
            } else {
                peer.owe_confirmation(&event.origin, event.seq);
                self.inbox.accept(now, event.clone(), &mut ingest);
            }
        }
        let mut effects = Vec::from_iter(confirm_stored(link, peer, &self.held, known));
        if is_injected(InjectedFault::AcksBeforeCommit) {
            effects.push(confirm_unstored(link, &events));
        }
        effects.extend(ingest_effect(ingest));
        effects.extend(self.pull(now));
        effects
    }

    fn handle_stored(&mut self, now: SteadyTime, link: LinkId, held: VersionVector) -> Vec<Effect> {
        let (Ok(held), Some(peer)) = (
            held.check_up_to(PEER_ORIGINS_MAX),
            self.peers.get_mut(&link),
        ) else {
            return Vec::new();
        };
        peer.confirm(&held);
        let pushes = send_all(link, peer.next_pushes(now, &self.origin, &self.recent));
        let mut effects: Vec<Effect> = pushes.collect();
        effects.extend(self.acknowledge(now));
        effects
    }

    fn handle_pull(&mut self, link: LinkId, origin: Origin, after: Seq, limit: u32) -> Vec<Effect> {
        match self.peers.get_mut(&link) {
            Some(peer) if peer.reads < READS_MAX && after < SEQ_END => {
                peer.reads += 1;
                let limit = (limit as usize).clamp(1, BATCH_EVENTS_MAX);
                vec![Effect::Read {
                    to: link,
                    origin,
                    after,
                    limit,
                }]
            }
            Some(_) | None => Vec::new(),
        }
    }

    fn handle_range(
        &mut self,
        now: SteadyTime,
        link: LinkId,
        origin: &Origin,
        after: Seq,
        events: Vec<Arc<Event>>,
        held: Seq,
    ) -> Vec<Effect> {
        let in_order = |(place, event): (Seq, &Arc<Event>)| {
            event.origin == *origin && event.seq == place && place < SEQ_END
        };
        let sound = *origin != self.origin
            && after < SEQ_END
            && held < SEQ_END
            && (after + 1..).zip(&events).all(in_order);
        let useful = sound && !events.is_empty();
        self.pulls.handle_response(now, link, origin, after, useful);
        if !sound {
            return Vec::new();
        }
        if let Some(known) = self
            .peers
            .get_mut(&link)
            .and_then(|peer| peer.held.as_mut())
        {
            known.advance(origin, held);
        }
        let mut ingest = Vec::new();
        for event in events {
            self.inbox.accept(now, event, &mut ingest);
        }
        let mut effects = ingest_effect(ingest);
        effects.extend(self.pull(now));
        effects
    }
}

/// Deliberately confirms events that this node has not stored. Only the simulation injects this bug, to test that its
/// checks detect it.
fn confirm_unstored(link: LinkId, events: &[Arc<Event>]) -> Effect {
    let position = |event: &Arc<Event>| (event.origin.clone(), event.seq);
    let held = events.iter().map(position).collect();
    let frame = PeerFrame::Stored { held };
    Effect::Send { to: link, frame }
}
