//! Carries the frames about files, each in a direct packet of its own.

use std::sync::Arc;

use bytes::Bytes;
use chat_protocol::files::peer::FileFrame;
use chat_protocol::peer::Incarnation;

use super::NatsDriver;
use crate::cluster::nats::parts::EngineParts;
use crate::cluster::replication::LinkId;
use crate::files::{FileChannel, PeerRegistration};

struct DirectPackets {
    parts: Arc<EngineParts>,
    to: LinkId,
}

impl FileChannel for DirectPackets {
    fn send_file_frame(&self, frame: Bytes) {
        self.parts.outbox.send_encoded(self.to, &frame);
    }
}

impl NatsDriver {
    pub(super) fn register_for_files(&self, to: LinkId) -> PeerRegistration {
        let parts = Arc::clone(&self.parts);
        let peers = self.parts.node.file_peers();
        peers.register(Incarnation(to.0), DirectPackets { parts, to })
    }

    /// Returns whether the packet is about a file. Only a linked node's packet counts, because any other may be a
    /// recording.
    pub(super) fn take_file_packet(&self, id: LinkId, packet: &Bytes) -> bool {
        let without_length = packet.slice(size_of::<u32>().min(packet.len())..);
        let Some(frame) = FileFrame::decode(&without_length) else {
            return false;
        };
        if self.peers.contains_key(&id) {
            let peers = self.parts.node.file_peers();
            peers.receive(Incarnation(id.0), frame);
        }
        true
    }
}
