//! The work that a node does with one neighbour only. The linked nodes form a ring, in the order of their logs' names.
//! If each node did this work with all others, it would grow with the square of their number.
//!
//! A node broadcasts the soft rows that its own users change. It also requests all changed rows from the next node in
//! the ring, so a missed row travels around the ring. And it sends hashes of its logs to the next node, which compares
//! them with its own.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use chat_common::lock::lock;
use chat_protocol::peer::{PeerFrame, Piece};
use chat_protocol::soft::{SoftPage, SoftRow};
use chat_protocol::time::SteadyTime;

use super::{Delivery, NatsDriver, STORE_JOBS_MAX};
use crate::cluster::common::soft_sync::{BEAT_INTERVAL, SOFT_ROWS_MAX, beat};
use crate::cluster::common::store_requests::store_soft_page;
use crate::cluster::replication::LinkId;
use crate::cluster::replication::limits::PIECE_EVENTS;

/// A node has recent revisions only of its usual neighbour. So before it fetches many rows from another one, it waits this
/// long for the usual one: after its own start, and after that neighbour has left. Broadcasts bring new rows meanwhile.
pub(super) const SETTLES_AFTER_START: Duration = Duration::from_secs(3);
const SETTLES_AFTER_LOSS: Duration = Duration::from_secs(120);
const MANY_ROWS: u64 = 5_000;

impl NatsDriver {
    pub(super) fn await_neighbour(&mut self, lost: LinkId) {
        if self.is_next_in_ring(lost) && !self.may_stand_in(lost) {
            self.awaited_neighbour = Some(self.peers[&lost].name.clone());
            self.ring_settles_at = self.now() + SETTLES_AFTER_LOSS;
        }
    }

    fn may_stand_in(&self, id: LinkId) -> bool {
        self.now() < self.ring_settles_at
            && self.awaited_neighbour.as_ref() != Some(&self.peers[&id].name)
    }

    pub(super) fn is_next_in_ring(&self, id: LinkId) -> bool {
        self.ring().first() == Some(&id)
    }

    /// Returns the linked nodes in the order of the ring, beginning after this one.
    fn ring(&self) -> Vec<LinkId> {
        let own = &self.announced_origin;
        let mut ring: Vec<_> = self.peers.iter().collect();
        ring.sort_unstable_by_key(|(_, peer)| (peer.origin < *own, &peer.origin));
        ring.into_iter().map(|(id, _)| *id).collect()
    }

    pub(super) fn queue_soft_rows(&mut self, rows: Vec<SoftRow>) {
        for row in rows {
            self.soft_rows.push(row);
            if self.soft_rows.len() == SOFT_ROWS_MAX {
                self.broadcast_soft_rows();
            }
        }
    }

    /// Broadcasts the queued rows: at once if the node has reported a change, and otherwise in batches. Only read markers
    /// come without a report.
    pub(super) fn send_soft_rows(&mut self, now: SteadyTime) {
        let is_reported = self.soft_changed.swap(false, Ordering::AcqRel);
        if is_reported {
            self.soft_rows_due = now;
        }
        if now >= self.soft_rows_due && !self.soft_rows.is_empty() {
            self.broadcast_soft_rows();
            // The rows of a report may still be among the inputs.
            if self.inputs.is_empty() {
                self.soft_rows_due = now + BEAT_INTERVAL;
            }
        }
        if is_reported {
            self.announce_soft_revision();
        }
    }

    pub(super) fn broadcast_soft_rows(&mut self) {
        if !self.soft_rows.is_empty() {
            let rows = std::mem::take(&mut self.soft_rows);
            let page = SoftPage {
                rows,
                ..SoftPage::default()
            };
            self.parts.outbox.broadcast(&[PeerFrame::Soft(page)]);
        }
    }

    /// Tells the previous node in the ring that this one has new soft rows, so that it need not wait for a heartbeat.
    fn announce_soft_revision(&self) {
        if let Some(previous) = self.ring().last() {
            self.parts.outbox.send(*previous, &[beat(&self.parts.node)]);
        }
    }

    /// Requests a peer's new soft rows, if the peer is the next node in the ring.
    pub(super) fn handle_soft_revision(&self, id: LinkId, rev: u64) {
        let origin = &self.peers[&id].origin;
        if self.is_next_in_ring(id) {
            let former = self.parts.node.former_origins(origin);
            lock(&self.soft_progress).continue_after_reboot(self.now(), origin, rev, former);
        }
        let is_far =
            || rev > lock(&self.soft_progress).stored_rev(&self.peers[&id].origin) + MANY_ROWS;
        if self.is_next_in_ring(id)
            && !(self.may_stand_in(id) && is_far())
            && let Some(since) =
                lock(&self.soft_progress).next_request(self.now(), &self.peers[&id].origin, rev)
        {
            self.parts.outbox.send(id, &[PeerFrame::SoftAsk { since }]);
        }
        let stored = lock(&self.soft_progress).stored_rev(origin);
        self.parts.node.soft_rows_stored(origin, stored);
    }

    /// Stores broadcast rows, or a requested page. After a page, requests the next one.
    pub(super) fn store_soft_rows(&self, id: LinkId, delivery: Delivery, page: SoftPage) {
        // While the disk hangs, broadcast rows must not use up the jobs that answer other nodes.
        if delivery == Delivery::Broadcast
            && self.store_jobs.available_permits() < STORE_JOBS_MAX / 2
        {
            return;
        }
        let origin = self.peers[&id].origin.clone();
        let progress = Arc::clone(&self.soft_progress);
        let started = self.started;
        self.spawn_job(move |parts| async move {
            if delivery == Delivery::Broadcast {
                if let Err(error) = parts.node.take_soft(page.rows).await {
                    tracing::warn!(%error, "cannot store soft rows of a peer; they come again around the ring");
                }
            } else if let Some(frame) =
                store_soft_page(&parts.node, &progress, started.into_std(), &origin, page).await
            {
                parts.outbox.send(id, &[frame]);
            }
        });
    }

    /// Sends the hash of the next piece of a log to the next node, if one is due.
    pub(super) fn send_next_piece(&mut self) {
        if let Some((origin, after, up_to)) =
            self.scrub.next_piece(self.now(), &self.announced_events)
            && let Some(&next) = self.ring().first()
        {
            self.spawn_job(move |parts| async move {
                if let Ok(hash) = parts.node.hash(&origin, after, up_to).await {
                    parts.outbox.send(
                        next,
                        &[PeerFrame::Piece(Piece {
                            origin,
                            after,
                            up_to,
                            hash,
                        })],
                    );
                }
            });
        }
    }

    /// Raises an alarm if this node's copy of a piece differs from a peer's.
    pub(super) fn compare_piece(&self, id: LinkId, piece: Piece) {
        let is_held = self.parts.node.last_seq(&piece.origin) >= piece.up_to;
        if !is_held || !(1..=PIECE_EVENTS).contains(&piece.up_to.saturating_sub(piece.after)) {
            return;
        }
        let peer = self.peers[&id].name.clone();
        self.spawn_job(move |parts| async move {
            let hash = parts
                .node
                .hash(&piece.origin, piece.after, piece.up_to)
                .await;
            if hash.is_ok_and(|hash| piece.differs_from(&hash)) {
                lock(&parts.nodes).report_diverged_piece(&peer, &piece);
            }
        });
    }
}
