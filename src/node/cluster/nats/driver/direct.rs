//! Carries the private frames between nodes, each in a direct packet of its own.

use std::sync::Arc;

use bytes::Bytes;
use chat_protocol::peer::Incarnation;

use super::NatsDriver;
use crate::cluster::nats::parts::EngineParts;
use crate::cluster::replication::LinkId;
use crate::replicator::direct_frames::{DirectFrame, DirectLink};
use crate::support::peer_channel::PeerChannel;

struct DirectPackets {
    parts: Arc<EngineParts>,
    to: LinkId,
}

impl PeerChannel for DirectPackets {
    fn send_frame(&self, frame: Bytes) {
        self.parts.outbox.send_encoded(self.to, &frame);
    }
}

impl NatsDriver {
    pub(super) fn register_direct_link(&self, to: LinkId) -> DirectLink {
        let parts = Arc::clone(&self.parts);
        let frames = self.parts.node.direct_frames();
        frames.register(Incarnation(to.0), DirectPackets { parts, to })
    }

    /// Returns whether the packet is such a frame. Only a linked node's packet counts, because any other may be a
    /// recording.
    pub(super) fn take_direct_frame(&self, id: LinkId, packet: &Bytes) -> bool {
        let without_length = packet.slice(size_of::<u32>().min(packet.len())..);
        let Some(frame) = DirectFrame::decode(&without_length) else {
            return false;
        };
        if self.peers.contains_key(&id) {
            self.parts
                .node
                .direct_frames()
                .receive(Incarnation(id.0), frame);
        }
        true
    }
}
