//! The user's messages and changes on their way to a node.

use std::collections::HashSet;

use chat_protocol::Nonce;

use super::Nonces;
use crate::model::event::OutboxEntry;

#[derive(Clone, Debug)]
pub(crate) struct Outbox {
    /// This user's messages and changes that no node has acknowledged, oldest first.
    pub entries: Vec<OutboxEntry>,
    /// The messages that wait until an earlier one of their room has uploaded its files.
    pub queued: HashSet<Nonce>,
    /// The notes about dropped entries, each with its room, until that room has loaded its newest messages.
    pub unwritten_notes: Vec<(String, String)>,
    /// Whether to save the outbox again, because the client has learned a recipient's user id or new name.
    pub needs_saving: bool,
    pub nonces: Nonces,
}

impl Outbox {
    pub(crate) fn new(seed: u64) -> Outbox {
        Outbox {
            entries: Vec::new(),
            queued: HashSet::new(),
            unwritten_notes: Vec::new(),
            needs_saving: false,
            nonces: Nonces::new(seed),
        }
    }
}
