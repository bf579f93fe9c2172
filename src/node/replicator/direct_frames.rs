//! Where a built-in engine registers its links for the private frames between nodes, and passes in those that arrive.

use std::sync::Arc;

use bytes::Bytes;
use chat_protocol::files::peer::FileFrame;
use chat_protocol::health::NodeFrame;
use chat_protocol::peer::Incarnation;

use crate::features::files::{FilePeers, PeerRegistration};
use crate::health::{PeerReports, ReportLink};
use crate::support::peer_channel::PeerChannel;

#[derive(Clone)]
pub(crate) struct DirectFrames {
    pub(super) files: Arc<FilePeers>,
    pub(super) reports: Arc<PeerReports>,
}

pub(crate) enum DirectFrame {
    File(FileFrame),
    Node(NodeFrame),
}

/// Dropping it removes the link.
pub(crate) struct DirectLink {
    _files: PeerRegistration,
    _reports: ReportLink,
}

impl DirectFrames {
    pub(crate) fn register(
        &self,
        peer: Incarnation,
        channel: impl PeerChannel + 'static,
    ) -> DirectLink {
        let channel: Arc<dyn PeerChannel> = Arc::new(channel);
        DirectLink {
            _files: self.files.register(peer, Arc::clone(&channel)),
            _reports: self.reports.register(peer, channel),
        }
    }

    /// Does not block.
    pub(crate) fn receive(&self, from: Incarnation, frame: DirectFrame) {
        match frame {
            DirectFrame::File(frame) => self.files.receive(from, frame),
            DirectFrame::Node(frame) => self.reports.receive(from, frame),
        }
    }
}

impl DirectFrame {
    /// Parses a frame without its length field. Returns `None` for all other frames.
    pub(crate) fn decode(frame: &Bytes) -> Option<DirectFrame> {
        let node = NodeFrame::decode(frame).map(DirectFrame::Node);
        node.or_else(|| FileFrame::decode(frame).map(DirectFrame::File))
    }
}
