//! Exchanges who is online. A node broadcasts each change once, and sends its whole list to a node that has missed one.

use std::time::Duration;

use chat_protocol::peer::PeerFrame;
use chat_protocol::presence::{PresenceChanges, PresencePlace, PresenceSnapshot};
use chat_protocol::time::SteadyTime;

use super::NatsDriver;
use crate::cluster::common::snapshot_parts::SnapshotParts;
use crate::cluster::common::soft_sync::beat;
use crate::cluster::replication::LinkId;

/// Time after which an unanswered request for a peer's list of users counts as lost.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);

/// Maximum batches of changes that wait for a peer's list of users.
const WAITING_MAX: usize = 4096;

#[derive(Default)]
pub struct PeerPresence {
    /// When this node requested the peer's list, if it has not arrived yet.
    requested_at: Option<SteadyTime>,
    parts: SnapshotParts,
    /// The changes that have arrived since the request. Broadcasts can overtake the list, so these may be newer than it.
    waiting: Vec<PresenceChanges>,
}

impl NatsDriver {
    /// Handles the number of a peer's last presence change, and requests its list if this node has missed a change.
    pub(super) fn handle_presence_place(&mut self, id: LinkId, place: PresencePlace) {
        let now = self.now();
        let Some(peer) = self.peers.get_mut(&id) else {
            return;
        };
        let presence = &mut peer.presence;
        if presence
            .requested_at
            .take_if(|at| now > *at + REQUEST_TIMEOUT)
            .is_some()
        {
            presence.waiting.clear();
        }
        let is_waiting = presence.requested_at.is_some() || peer.fact_gate.holds_presence();
        if self
            .parts
            .node
            .heard(&peer.origin, (!is_waiting).then_some(place))
        {
            presence.requested_at = Some(now);
            self.parts.outbox.send(id, &[PeerFrame::PresenceAsk {}]);
        }
    }

    pub(super) fn handle_presence_changes(&mut self, id: LinkId, changes: PresenceChanges) {
        let now = self.now();
        let Some(peer) = self.peers.get_mut(&id) else {
            return;
        };
        if peer.presence.requested_at.is_some() {
            if peer.presence.waiting.len() < WAITING_MAX {
                peer.presence.waiting.push(changes);
            }
        } else if self.parts.node.came_and_went(&peer.origin, changes) {
            peer.presence.requested_at = Some(now);
            self.parts.outbox.send(id, &[PeerFrame::PresenceAsk {}]);
        }
    }

    pub(super) fn handle_presence_snapshot(&mut self, id: LinkId, part: PresenceSnapshot) {
        if let Some(peer) = self.peers.get_mut(&id)
            && let Some(snapshot) = peer.presence.parts.add(part)
        {
            self.parts.node.everybody_there(&peer.origin, snapshot);
            for changes in std::mem::take(&mut peer.presence).waiting {
                self.handle_presence_changes(id, changes);
            }
        }
    }

    /// Sends all parts of this node's list in one packet, so that none is lost alone.
    pub(super) fn send_presence_snapshot(&self, id: LinkId) {
        self.spawn_job(move |parts| async move {
            let snapshot = parts
                .node
                .everybody_here()
                .into_iter()
                .map(PeerFrame::PresenceAll);
            // The beat names the facts that the peer needs for this list.
            let frames: Vec<PeerFrame> = [beat(&parts.node)].into_iter().chain(snapshot).collect();
            parts.outbox.send(id, &frames);
        });
    }
}
