//! Exchanges account facts with the peers. A fact is a replicated record, such as a new rank or a user's removal. The
//! module [`fact_sync`] decides which facts to request and to send.

use chat_common::lock::lock;
use chat_protocol::VersionVector;
use chat_protocol::time::SteadyTime;

use super::{Driver, encode};
use crate::cluster::common::fact_sync;
use crate::cluster::common::soft_sync::beat;
use crate::cluster::replication::LinkId;

impl Driver {
    /// Requests the account facts that a peer has and this node lacks. Holds back the peer's events until these facts
    /// have arrived.
    pub(in crate::cluster::mesh) fn handle_held_facts(
        &mut self,
        now: SteadyTime,
        link: LinkId,
        theirs: &VersionVector,
    ) {
        lock(&self.nodes).set_facts(link, theirs);
        let held = self.node.facts_held();
        self.origin_renewal.check_facts(&held, theirs);
        if let Some(peer) = self.peers.get_mut(&link) {
            peer.fact_gate.announce(now, &held, theirs);
        }
        if let Some(frame) = fact_sync::request_missing(self.node.facts_at_hand(), theirs) {
            self.send(link, &frame);
        }
    }

    /// Tells the peers which account facts this node has, if the set has changed. The driver calls this before it sends
    /// events, because facts decide who may see an event.
    pub(super) fn announce_new_facts(&mut self) {
        let revision = self.node.facts_revision();
        if std::mem::replace(&mut self.announced_facts, revision) != revision {
            for peer in self.peers.values_mut() {
                peer.knows_our_facts = false;
            }
        }
        if self.peers.values().all(|peer| peer.knows_our_facts) {
            return;
        }
        if let Some(beat) = encode(&beat(&self.node)) {
            let peers = self.peers.values_mut();
            for peer in peers.filter(|peer| !peer.knows_our_facts) {
                peer.knows_our_facts = peer.out.send_encoded(beat.clone());
            }
        }
    }

    /// Returns whether all linked nodes have the account facts of this node. This node waits for that before it shuts
    /// down: a peer that lacks facts holds back this node's last events, and drops them if the link ends.
    pub(super) fn peers_have_facts(&self) -> bool {
        let held = self.node.facts_held();
        held.is_empty() || lock(&self.nodes).peers_have_facts(&held)
    }

    /// Handles the peer frames that were held back because this node lacked account facts. A frame is released when
    /// these facts have arrived, or after a timeout.
    pub(super) fn release_held_back_frames(&mut self, now: SteadyTime) {
        if !self.peers.values().any(|peer| peer.fact_gate.is_closed()) {
            return;
        }
        let held = self.node.facts_held();
        let mut released = Vec::new();
        for (link, peer) in &mut self.peers {
            let frames = peer.fact_gate.release(now, &held).into_iter();
            released.extend(frames.map(|frame| (*link, frame)));
        }
        for (link, frame) in released {
            self.process_frame(now, link, frame);
        }
    }

    /// Ends the links that were open before the chat required a newer version. Call it before anything is sent.
    pub(super) fn end_outdated_links(&mut self) {
        let gate = self.node.version_gate();
        if std::mem::replace(&mut self.checked_format, gate.format()) != gate.format() {
            let required = gate.required();
            let old = lock(&self.nodes).links_older_than(required);
            old.into_iter().for_each(|link| self.links.end(link));
        }
    }
}
