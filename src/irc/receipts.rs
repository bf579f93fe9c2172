//! Remembers which messages each IRC client has confirmed with `PONG`, so that it does not get them again when it
//! reconnects. Receiving a message does not mark it as read. The nodes get a copy of the newest receipts, for
//! a client that comes back at another bridge.

use std::collections::HashMap;
use std::sync::Mutex;

use chat_common::lock::lock;
use chat_protocol::limits::RECEIPTS_BYTES_MAX;
use chat_protocol::requests::RoomReceipts;
use chat_protocol::{ClientFrame, Uid, VersionVector, request};

/// Maximum clients with receipts, as many as a bridge has sessions. The one that has been silent longest is evicted.
const CLIENTS_MAX: usize = 10_000;

/// Maximum rooms and conversations with a receipt for one client. Beyond that, the oldest receipt is evicted.
const ROOMS_MAX: usize = 400;

/// Identifies an IRC client of a user across its connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ClientKey([u8; 16]);

/// A room's name, and the events of it that a client has got.
pub type Receipt = (Box<str>, VersionVector);

#[derive(Debug, Default)]
pub struct Receipts(Mutex<Table>);

#[derive(Debug, Default)]
struct Table {
    /// Each client has the value of `confirmations` at its last one.
    clients: HashMap<ClientKey, (u64, Vec<Receipt>)>,
    confirmations: u64,
}

impl ClientKey {
    /// `client` tells the user's clients apart: a token, or a description of a client that has only the password.
    pub fn new(uid: &Uid, client: &str) -> ClientKey {
        let hash = blake3::hash(format!("{uid} {client}").as_bytes());
        ClientKey(hash.as_bytes().first_chunk().copied().unwrap_or_default())
    }

    /// Returns the request that saves this client's receipts at the nodes or, without any, asks for them.
    pub fn request(self, rooms: Option<RoomReceipts>) -> request::Receipts {
        let client = format!("{:032x}", u128::from_be_bytes(self.0));
        request::Receipts { client, rooms }
    }
}

impl Receipts {
    /// Returns as many of the newest receipts as a node takes.
    pub fn newest(&self, client: ClientKey) -> RoomReceipts {
        let empty = ClientFrame::from(client.request(None));
        let mut left = RECEIPTS_BYTES_MAX - empty.encode(None).len();
        let fits = |receipt: &Receipt| {
            let rest = left.checked_sub(serde_json::json!(receipt).to_string().len());
            rest.map(|rest| left = rest).is_some()
        };
        let newest = self.all(client).into_iter().rev().take_while(fits);
        newest.map(|(room, got)| (room.into(), got)).collect()
    }

    pub fn get(&self, client: ClientKey, room: &str) -> VersionVector {
        let table = lock(&self.0);
        let receipts = table.clients.get(&client).into_iter();
        let mut receipts = receipts.flat_map(|(_, receipts)| receipts);
        let found = receipts.find(|(name, _)| **name == *room);
        found.map(|(_, got)| got.clone()).unwrap_or_default()
    }

    pub fn all(&self, client: ClientKey) -> Vec<Receipt> {
        let table = lock(&self.0);
        let found = table.clients.get(&client);
        found
            .map(|(_, receipts)| receipts.clone())
            .unwrap_or_default()
    }

    pub fn confirm(&self, client: ClientKey, new: Vec<Receipt>) {
        let table = &mut *lock(&self.0);
        if table.clients.len() >= CLIENTS_MAX && !table.clients.contains_key(&client) {
            let oldest = table.clients.iter().min_by_key(|(_, (last, _))| *last);
            if let Some(oldest) = oldest.map(|(key, _)| *key) {
                table.clients.remove(&oldest);
            }
        }
        table.confirmations += 1;
        let (last, receipts) = table.clients.entry(client).or_default();
        *last = table.confirmations;
        for (room, got) in new {
            let known = receipts.iter().position(|(name, _)| *name == room);
            let mut merged = known.map(|at| receipts.remove(at).1).unwrap_or_default();
            merged.take_answer(&got);
            if receipts.len() == ROOMS_MAX {
                receipts.remove(0);
            }
            receipts.push((room, merged));
        }
        receipts.shrink_to_fit();
    }
}
