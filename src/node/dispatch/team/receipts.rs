//! `receipts`: saves or returns what one of a member's clients has received.

use chat_common::lock::lock;
use chat_protocol::health::NodeFrame;
use chat_protocol::limits::RECEIPTS_BYTES_MAX;
use chat_protocol::requests::Either;
use chat_protocol::{ErrorCode, Refusal, answer, request};

use crate::dispatch::RequestContext;

pub(in crate::dispatch) async fn save_or_show(
    context: &RequestContext,
    request::Receipts { client, rooms }: request::Receipts,
) -> Result<Either<answer::Receipts, answer::Done>, Refusal> {
    let shared = &context.shared;
    let uid = context.user.uid.clone();
    if shared.accounts.look(|accounts| accounts.is_guest(&uid)) {
        return Err(Refusal::new(
            ErrorCode::Forbidden,
            "only members have receipts",
        ));
    }
    let Some(rooms) = rooms else {
        let rooms = lock(&shared.receipts).get(&uid, &client);
        return Ok(Either::First(answer::Receipts { rooms }));
    };
    if client.len() + serde_json::json!(rooms).to_string().len() > RECEIPTS_BYTES_MAX {
        return Err(Refusal::field("rooms", "is too long"));
    }
    lock(&shared.receipts).replace(uid.clone(), client.clone(), rooms.clone());
    shared
        .health
        .peers
        .send_to_all(&NodeFrame::Receipts { uid, client, rooms });
    Ok(Either::Second(answer::Done {}))
}
