//! Handles the frames of linked nodes. Work that needs the store runs in separate tasks, which answer by themselves.

use std::sync::Arc;

use chat_common::lock::lock;
use chat_protocol::limits::PEER_ORIGINS_MAX;
use chat_protocol::peer::PeerFrame;
use chat_protocol::stats::NodeFigures;
use chat_protocol::{Origin, Seq, Ts, VersionVector};
use tokio::sync::mpsc;

use super::{Delivery, NatsDriver};
use crate::cluster::common::fact_sync::{self, FACTS_READ, facts_frame};
use crate::cluster::common::soft_sync::announcement;
use crate::cluster::common::soft_sync::beat;
use crate::cluster::common::store_requests::answer;
use crate::cluster::nats::intake::PULL_EVENTS_MAX;
use crate::cluster::nats::parts::EngineParts;
use crate::cluster::replication::LinkId;
use crate::cluster::replication::limits::{BATCH_BYTES_MAX, SEQ_END};
use crate::replicator::{PeerLink, Typist};

impl NatsDriver {
    /// Handles a frame at once, or holds it back until this node has the sender's facts. `is_heartbeat` says that the
    /// frame came in a heartbeat or a greeting.
    pub(super) fn handle_frame(
        &mut self,
        id: LinkId,
        delivery: Delivery,
        is_heartbeat: bool,
        frame: PeerFrame,
    ) {
        let news = announcement(&frame, || self.is_next_in_ring(id));
        let Some(peer) = self.peers.get_mut(&id) else {
            return;
        };
        if let Some(news) = news {
            self.parts
                .node
                .announced(PeerLink::Nats(peer.origin.clone()), &peer.name, news);
        }
        match peer.fact_gate.pass(frame) {
            Some(PeerFrame::Beat {
                presence,
                soft,
                facts,
                public_url,
            }) => {
                let url = public_url.and_then(|url| url.parse().ok());
                lock(&self.parts.nodes).set_public_url(id, url);
                self.handle_held_facts(id, facts);
                self.handle_soft_revision(id, soft);
                // Other beats can overtake presence changes, which would then seem lost.
                if is_heartbeat {
                    self.handle_presence_place(id, presence);
                }
            }
            Some(PeerFrame::Soft(page)) => self.store_soft_rows(id, delivery, page),
            Some(frame) => self.process_frame(id, frame),
            None => {}
        }
    }

    /// Handles the frames that have waited for facts which this node now has.
    pub(super) fn release_held_back_frames(&mut self) {
        let now = self.now();
        let mut released = Vec::new();
        for (id, peer) in self
            .peers
            .iter_mut()
            .filter(|(_, peer)| peer.fact_gate.is_closed())
        {
            let frames = peer.fact_gate.release(now, &self.parts.node.facts_held());
            released.extend(frames.into_iter().map(|frame| (*id, frame)));
        }
        for (id, frame) in released {
            self.process_frame(id, frame);
        }
    }

    fn process_frame(&mut self, id: LinkId, frame: PeerFrame) {
        let EngineParts { node, outbox, .. } = &*self.parts;
        match frame {
            PeerFrame::Ping { sent } => outbox.send(
                id,
                &[PeerFrame::Pong {
                    sent,
                    time: node.clock().own(),
                }],
            ),
            PeerFrame::Pong { sent, time } => self.handle_pong(id, sent, time),
            PeerFrame::Leaving {} => self.handle_leaving(id),
            PeerFrame::Vector { held, .. } | PeerFrame::Stored { held } => {
                self.handle_held_events(id, held)
            }
            PeerFrame::Pull {
                origin,
                after,
                limit,
            } => self.send_range(id, origin, after, limit as usize),
            PeerFrame::Range {
                origin,
                after,
                events,
                ..
            } => self.intake.pulled(&origin, after, events),
            PeerFrame::Piece(piece) => self.compare_piece(id, piece),
            // A job could be dropped, and the peer needs the facts to decide who may see an event.
            PeerFrame::FactsAsk { held } if !node.lacks_unloaded_facts(&held, FACTS_READ) => {
                if let Some(frame) = facts_frame(node.facts_missing_from(&held, FACTS_READ)) {
                    outbox.send(id, &[frame]);
                }
            }
            PeerFrame::Facts { .. }
            | PeerFrame::FactsAsk { .. }
            | PeerFrame::SoftAsk { .. }
            | PeerFrame::StatsAsk { .. } => self.spawn_job(move |parts| async move {
                if let Some(frame) = answer(&parts.node, frame).await {
                    parts.outbox.send(id, &[frame]);
                }
            }),
            PeerFrame::PresenceAsk {} => self.send_presence_snapshot(id),
            PeerFrame::PresenceAll(part) => self.handle_presence_snapshot(id, part),
            PeerFrame::Presence(changes) => self.handle_presence_changes(id, changes),
            PeerFrame::Typing {
                room,
                uid,
                name,
                on,
            } => node.show_typing(&Typist {
                room,
                uid,
                name,
                on,
            }),
            PeerFrame::StatsAnswer { id, figures } => {
                self.figure_requests.handle_response(id, *figures)
            }
            // `handle_packet` and `handle_frame` take the first three, and only the mesh sends the others.
            PeerFrame::Hello(_)
            | PeerFrame::Beat { .. }
            | PeerFrame::Soft(_)
            | PeerFrame::Known { .. }
            | PeerFrame::Push { .. } => {}
        }
    }

    /// Runs work for a peer in a separate task. Drops the work if too much of it runs; the peer then asks again.
    pub(super) fn spawn_job<F: Future<Output = ()> + Send + 'static>(
        &self,
        job: impl FnOnce(Arc<EngineParts>) -> F,
    ) {
        if let Ok(permit) = Arc::clone(&self.store_jobs).try_acquire_owned() {
            let job = job(Arc::clone(&self.parts));
            self.parts.spawn(async move {
                job.await;
                drop(permit);
            });
        }
    }

    fn handle_pong(&mut self, id: LinkId, sent: u64, theirs: Ts) {
        let now = self.now();
        let is_recent = self.is_recent(sent);
        if let Some(peer) = self.peers.get_mut(&id).filter(|_| is_recent) {
            peer.pong_at = now;
            peer.pings.measure(
                sent,
                now.since_start().as_micros() as u64,
                theirs,
                self.parts.node.clock(),
            );
        }
    }

    fn handle_leaving(&mut self, id: LinkId) {
        if let Some(peer) = self.peers.get(&id) {
            lock(&self.parts.nodes).mark_leaving(&peer.origin);
        }
        self.link_down(id, "the node stops");
    }

    pub(super) fn handle_held_events(&self, id: LinkId, held: VersionVector) {
        let Ok(held) = held.check_up_to(PEER_ORIGINS_MAX) else {
            return;
        };
        let EngineParts {
            node,
            holdings,
            origin_renewal,
            ..
        } = &*self.parts;
        holdings.add_events(id, &held);
        // A mesh beside this engine sends events before their commit, so peers can be ahead. It makes this check itself.
        if node.config().peer.is_none() {
            origin_renewal.check_log(&self.announced_origin, held.get(&self.announced_origin));
        }
        for (origin, seq) in held.iter() {
            self.intake.want(origin, seq);
        }
    }

    fn send_range(&self, id: LinkId, origin: Origin, after: Seq, limit: usize) {
        self.spawn_job(move |parts| async move {
            let node = &parts.node;
            let limit = limit.clamp(1, PULL_EVENTS_MAX);
            let read = node.events_after(&origin, after.min(SEQ_END), limit, BATCH_BYTES_MAX);
            let events = read.await.unwrap_or_else(|error| {
                tracing::warn!(%error, "cannot read the database for a peer");
                Vec::new()
            });
            let held = node.last_seq(&origin);
            // The beat names the facts that the peer needs for these events.
            parts.outbox.send(
                id,
                &[
                    beat(node),
                    PeerFrame::Range {
                        origin,
                        after,
                        events,
                        held,
                    },
                ],
            );
        });
    }

    /// Requests the facts that a peer has and this node lacks. Holds back the peer's frames until they have arrived.
    fn handle_held_facts(&mut self, id: LinkId, announced: VersionVector) {
        let now = self.now();
        let held = self.parts.node.facts_held();
        let theirs = self.parts.holdings.add_facts(id, announced);
        lock(&self.parts.nodes).set_facts(id, &theirs);
        self.parts.origin_renewal.check_facts(&held, &theirs);
        if let Some(peer) = self.peers.get_mut(&id) {
            peer.fact_gate.announce(now, &held, &theirs);
        }
        if let Some(frame) = fact_sync::request_missing(self.parts.node.facts_at_hand(), &theirs) {
            self.parts.outbox.send(id, &[frame]);
        }
    }

    pub(super) fn request_figures(
        &mut self,
        node: Option<&str>,
        reply: &mpsc::Sender<NodeFigures>,
    ) {
        let now = self.now();
        for (id, peer) in &self.peers {
            if node.is_none_or(|node| node == peer.name)
                && let Some(request) = self.figure_requests.open(now, reply)
            {
                self.parts
                    .outbox
                    .send(*id, &[PeerFrame::StatsAsk { id: request }]);
            }
        }
    }
}
