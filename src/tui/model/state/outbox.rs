//! The user's messages and changes on their way to a node.

use super::Nonces;
use crate::model::event::OutboxEntry;

#[derive(Clone, Debug)]
pub(crate) struct Outbox {
    /// This user's messages and changes that no node has acknowledged, oldest first.
    pub entries: Vec<OutboxEntry>,
    /// Whether to save the outbox again, because the client has learned a recipient's user id or new name.
    pub needs_saving: bool,
    pub nonces: Nonces,
}

impl Outbox {
    pub(crate) fn new(seed: u64) -> Outbox {
        Outbox {
            entries: Vec::new(),
            needs_saving: false,
            nonces: Nonces::new(seed),
        }
    }
}
