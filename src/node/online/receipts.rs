//! Which messages a member's IRC clients have received, so that a client that comes back at another bridge does not get
//! them again. Every linked node has a copy, in memory only: without one, unread messages are shown once more.

use std::collections::{HashMap, VecDeque};

use chat_protocol::Uid;
use chat_protocol::requests::RoomReceipts;

/// Maximum clients of one member. The one that has been silent longest is forgotten.
const CLIENTS_MAX: usize = 8;

#[derive(Default)]
pub(crate) struct Receipts(HashMap<Uid, VecDeque<(String, RoomReceipts)>>);

impl Receipts {
    pub(crate) fn get(&self, uid: &Uid, client: &str) -> RoomReceipts {
        let mut clients = self.0.get(uid).into_iter().flatten();
        let found = clients.find(|(known, _)| known == client);
        found.map(|(_, rooms)| rooms.clone()).unwrap_or_default()
    }

    pub(crate) fn replace(&mut self, uid: Uid, client: String, rooms: RoomReceipts) {
        let clients = self.0.entry(uid).or_default();
        clients.retain(|(known, _)| *known != client);
        clients.push_front((client, rooms));
        clients.truncate(CLIENTS_MAX);
    }
}
