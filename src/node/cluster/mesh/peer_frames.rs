//! Handles the frames from peers. Frames about events go to the replication core. This module processes all other
//! frames, for example those about presence, statistics and soft rows.

use std::sync::Arc;

use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::peer::PeerFrame;
use chat_protocol::presence::{PresenceChanges, PresencePlace, PresenceSnapshot};
use chat_protocol::time::SteadyTime;
use chat_protocol::{Event, Origin};

use super::driver::{Driver, LinkedPeer};
use super::input::MeshInput;
use crate::cluster::common::fact_sync::{FACTS_READ, facts_frame};
use crate::cluster::common::soft_sync::announcement;
use crate::cluster::common::store_requests::{answer, store_soft_page};
use crate::cluster::replication::LinkId;
use crate::replicator::{PeerLink, Typist};

impl Driver {
    pub(super) fn handle_frame(&mut self, now: SteadyTime, link: LinkId, frame: PeerFrame) {
        let Some(peer) = self.peers.get_mut(&link) else {
            return;
        };
        if let Some(news) = announcement(&frame, || true) {
            self.node
                .announced(PeerLink::Mesh(peer.origin.clone()), &peer.node, news);
        }
        if let Some(frame) = peer.fact_gate.pass(frame) {
            self.process_frame(now, link, frame);
        }
    }

    /// Processes a frame that [`handle_frame`](Driver::handle_frame) has let through. By now, this node has the account
    /// facts that the frame depends on, or the wait for them has timed out.
    pub(super) fn process_frame(&mut self, now: SteadyTime, link: LinkId, frame: PeerFrame) {
        let Some(origin) = self.peers.get(&link).map(|peer| peer.origin.clone()) else {
            return;
        };
        match frame {
            PeerFrame::Vector { .. }
            | PeerFrame::Push { .. }
            | PeerFrame::Stored { .. }
            | PeerFrame::Pull { .. }
            | PeerFrame::Range { .. }
            | PeerFrame::Piece(_) => self.handle_event_frame(now, link, frame),
            PeerFrame::Known { addresses } => self.links.learn(&addresses),
            PeerFrame::Leaving {} => lock(&self.nodes).mark_leaving(&origin),
            PeerFrame::Beat {
                presence,
                soft,
                facts,
                public_url,
            } => {
                let url = public_url.and_then(|url| url.parse().ok());
                lock(&self.nodes).set_public_url(link, url);
                self.handle_held_facts(now, link, &facts);
                self.handle_beat(now, link, &origin, presence, soft);
            }
            PeerFrame::FactsAsk { held } if !self.node.lacks_unloaded_facts(&held, FACTS_READ) => {
                if let Some(frame) = facts_frame(self.node.facts_missing_from(&held, FACTS_READ)) {
                    self.send(link, &frame);
                }
            }
            PeerFrame::Facts { .. }
            | PeerFrame::FactsAsk { .. }
            | PeerFrame::SoftAsk { .. }
            | PeerFrame::StatsAsk { .. } => {
                let node = self.node.clone();
                self.spawn_job(link, async move { answer(&node, frame).await });
            }
            PeerFrame::PresenceAsk {} => self.send_presence_snapshot(link),
            PeerFrame::PresenceAll(part) => self.handle_presence_snapshot(link, part),
            PeerFrame::Presence(changes) => self.handle_presence_changes(link, &origin, changes),
            PeerFrame::Soft(page) => {
                let node = self.node.clone();
                let started = self.started;
                let progress = Arc::clone(&self.soft_progress);
                self.spawn_job(link, async move {
                    store_soft_page(&node, &progress, started, &origin, page).await
                });
            }
            PeerFrame::Typing {
                room,
                uid,
                name,
                on,
            } => self.node.show_typing(&Typist {
                room,
                uid,
                name,
                on,
            }),
            PeerFrame::StatsAnswer { id, figures } => {
                self.figure_requests.handle_response(id, *figures)
            }
            PeerFrame::Hello(_) | PeerFrame::Ping { .. } | PeerFrame::Pong { .. } => {}
        }
    }

    fn handle_event_frame(&mut self, now: SteadyTime, link: LinkId, frame: PeerFrame) {
        if let PeerFrame::Range { events, .. } = &frame {
            self.count_merged(events);
        }
        let is_vector = matches!(frame, PeerFrame::Vector { .. });
        let effects = self.core.receive(now, link, frame);
        if is_vector && let Some(lag) = self.core.lag(link) {
            lock(&self.nodes).set_lag(link, lag);
        }
        self.apply_effects(now, effects);
    }

    /// Counts, for the statistics, the events that this node had missed and now gets from a peer. Events that the store
    /// already has do not count.
    fn count_merged(&self, events: &[Arc<Event>]) {
        let held = self.node.held();
        let missed = events.iter().filter(|e| !held.covers(&e.origin, e.seq));
        self.node.note_merged(missed.count() as u64);
    }

    fn handle_beat(
        &mut self,
        now: SteadyTime,
        link: LinkId,
        origin: &Origin,
        place: PresencePlace,
        soft: u64,
    ) {
        // The `fact_gate` may be holding back this peer's presence changes until the peer's account facts arrive. The
        // held-back changes are not lost, so this node need not request them again.
        let is_waiting = |peer: &LinkedPeer| peer.fact_gate.holds_presence();
        let is_waiting = self.peers.get(&link).is_some_and(is_waiting);
        if self.node.heard(origin, (!is_waiting).then_some(place)) {
            self.send(link, &PeerFrame::PresenceAsk {});
        }
        let former = self.node.former_origins(origin);
        lock(&self.soft_progress).continue_after_reboot(now, origin, soft, former);
        if let Some(since) = lock(&self.soft_progress).next_request(now, origin, soft) {
            self.send(link, &PeerFrame::SoftAsk { since });
        }
        let stored = lock(&self.soft_progress).stored_rev(origin);
        self.node.soft_rows_stored(origin, stored);
    }

    fn send_presence_snapshot(&self, link: LinkId) {
        for part in self.node.everybody_here() {
            self.send(link, &PeerFrame::PresenceAll(part));
        }
    }

    fn handle_presence_snapshot(&mut self, link: LinkId, part: PresenceSnapshot) {
        if let Some(peer) = self.peers.get_mut(&link)
            && let Some(snapshot) = peer.snapshot_parts.add(part)
        {
            self.node.everybody_there(&peer.origin, snapshot);
        }
    }

    fn handle_presence_changes(&self, link: LinkId, origin: &Origin, changes: PresenceChanges) {
        if self.node.came_and_went(origin, changes) {
            self.send(link, &PeerFrame::PresenceAsk {});
        }
    }

    /// Runs work for a peer in a separate task. The driver then sends the peer the resulting frame, if there is one.
    fn spawn_job(
        &self,
        link: LinkId,
        job: impl Future<Output = Option<PeerFrame>> + Send + 'static,
    ) {
        let inputs = self.inputs.clone();
        self.tasks.spawn_boxed(async move {
            let frame = job.await;
            inputs.send(MeshInput::JobDone { link, frame }).await;
        });
    }
}
