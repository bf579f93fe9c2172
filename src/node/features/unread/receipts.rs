//! The request `receipts`: which messages a member's IRC clients have received, so that a client that comes back at
//! another bridge does not get them again. Every linked node has a copy, in memory only: without one, unread messages are
//! shown once more.

use std::collections::VecDeque;

use chat_common::lock::lock;
use chat_protocol::health::NodeFrame;
use chat_protocol::limits::RECEIPTS_BYTES_MAX;
use chat_protocol::requests::{Either, RoomReceipts};
use chat_protocol::{ErrorCode, Refusal, Uid, answer, request};

use crate::handler::RequestContext;

/// Maximum clients of one member. The one that has been silent longest is forgotten.
const CLIENTS_MAX: usize = 8;

/// Maximum clients of all members.
const ALL_CLIENTS_MAX: usize = 4096;

/// The newest first.
#[derive(Default)]
pub(crate) struct Receipts(VecDeque<ClientReceipts>);

struct ClientReceipts {
    uid: Uid,
    client: String,
    rooms: RoomReceipts,
}

impl Receipts {
    pub(crate) fn get(&self, uid: &Uid, client: &str) -> RoomReceipts {
        let found = self
            .0
            .iter()
            .find(|receipt| receipt.uid == *uid && receipt.client == client);
        found
            .map(|receipt| receipt.rooms.clone())
            .unwrap_or_default()
    }

    pub(crate) fn replace(&mut self, uid: Uid, client: String, rooms: RoomReceipts) {
        let mut others = 0;
        self.0.retain(|receipt| {
            others += usize::from(receipt.uid == uid && receipt.client != client);
            receipt.uid != uid || (receipt.client != client && others < CLIENTS_MAX)
        });
        self.0.push_front(ClientReceipts { uid, client, rooms });
        self.0.truncate(ALL_CLIENTS_MAX);
    }
}

pub(super) async fn save_or_show(
    context: &RequestContext,
    request::Receipts { client, rooms }: request::Receipts,
) -> Result<Either<answer::Receipts, answer::Done>, Refusal> {
    let shared = &context.shared;
    let uid = context.user.uid.clone();
    if shared.accounts.read(|accounts| accounts.is_guest(&uid)) {
        return Err(Refusal::new(
            ErrorCode::Forbidden,
            "only members have receipts",
        ));
    }
    let Some(rooms) = rooms else {
        let rooms = lock(&shared.unread().receipts).get(&uid, &client);
        return Ok(Either::First(answer::Receipts { rooms }));
    };
    if client.len() + serde_json::json!(rooms).to_string().len() > RECEIPTS_BYTES_MAX {
        return Err(Refusal::field("rooms", "is too long"));
    }
    lock(&shared.unread().receipts).replace(uid.clone(), client.clone(), rooms.clone());
    shared
        .health
        .peers
        .send_to_all(&NodeFrame::Receipts { uid, client, rooms });
    Ok(Either::Second(answer::Done {}))
}
