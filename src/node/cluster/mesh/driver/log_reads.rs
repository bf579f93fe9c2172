//! Reads logs from the store for peers: events that a peer has requested, and sections of logs that nodes compare by
//! their hashes.

use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::peer::Piece;
use chat_protocol::{Origin, Seq};

use super::Driver;
use crate::cluster::mesh::input::MeshInput;
use crate::cluster::replication::LinkId;
use crate::cluster::replication::limits::BATCH_BYTES_MAX;

impl Driver {
    /// Reads the events that a peer requested, in a separate task.
    pub(super) fn read_range(&self, link: LinkId, origin: Origin, after: Seq, limit: usize) {
        let node = self.node.clone();
        let inputs = self.inputs.clone();
        self.tasks.spawn_boxed(async move {
            let read = node.events_after(&origin, after, limit, BATCH_BYTES_MAX);
            let events = read.await.unwrap_or_else(|error| {
                tracing::warn!(%error, "cannot read the database for a peer");
                Vec::new()
            });
            let served = MeshInput::RangeRead {
                link,
                origin,
                after,
                events,
            };
            inputs.send(served).await;
        });
    }

    /// Hashes a section of a log in a separate task, to compare it with the copies on other nodes.
    pub(super) fn hash_piece(
        &self,
        (origin, after, up_to): (Origin, Seq, Seq),
        of: Option<LinkId>,
    ) {
        let node = self.node.clone();
        let inputs = self.inputs.clone();
        self.tasks.spawn_boxed(async move {
            let hash = node.hash(&origin, after, up_to).await;
            let hash = hash
                .inspect_err(
                    |error| tracing::warn!(%error, "cannot read the database to compare it"),
                )
                .ok();
            let piece = (origin, after, up_to);
            inputs.send(MeshInput::Hashed { piece, of, hash }).await;
        });
    }

    pub(super) fn report_diverged(&self, link: LinkId, piece: &Piece) {
        if let Some(peer) = self.peers.get(&link) {
            lock(&self.nodes).report_diverged_piece(&peer.node, piece);
        }
    }
}
