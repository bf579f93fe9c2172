//! The request `history`.

use chat_protocol::limits::{HISTORY_DEFAULT, HISTORY_MAX};
use chat_protocol::server::{History, MessageUpdate, OtherSide};
use chat_protocol::{HistoryRange, RoomKey, VersionVector, answer, request};

use crate::handler::{RequestContext, RequestError};
use crate::shared::catching_up;
use crate::store::{HeldLogs, Page, Reader, StoreError};

pub(super) async fn history(
    context: &RequestContext,
    request::History { room, range, limit }: request::History,
) -> Result<answer::History, RequestError> {
    let room = context.authorize_room(&room)?;
    let limit = limit.unwrap_or(HISTORY_DEFAULT).clamp(1, HISTORY_MAX);
    let range = match range {
        HistoryRange::Since(since) => {
            HistoryRange::Since(context.shared.retirement().expand(since))
        }
        range => range,
    };
    if let HistoryRange::Since(since) = &range {
        catching_up::reach(&context.shared, since).await;
    }
    let rooms = context.stored_rooms(&room);
    let read =
        move |reader: &Reader, logs: &HeldLogs| read_range(reader, &rooms, &range, limit, logs);
    let RangeRead {
        page,
        updates,
        since,
    } = context
        .read_current(&room, read, |read| &mut read.page.messages)
        .await?;
    let view = context.view(&room);
    let with = room.other_side(&context.user.uid).map(|uid| OtherSide {
        uid: uid.clone(),
        here: context.shared.lock_people().presence.is_here(uid),
    });
    Ok(History {
        with,
        messages: view.messages(page.messages),
        updates: view.updates(updates),
        room: view.label,

        more: page.more,
        since,
    })
}

struct RangeRead {
    page: Page,
    /// Edits and deletions whose target message this node has not received yet. The client may have that message from
    /// another node. This field and `since` are filled only for [`HistoryRange::Since`], with which a client requests
    /// what it has missed.
    updates: Vec<MessageUpdate>,
    since: Option<VersionVector>,
}

fn read_range(
    reader: &Reader,
    rooms: &[RoomKey],
    range: &HistoryRange,
    limit: usize,
    logs: &HeldLogs,
) -> Result<RangeRead, StoreError> {
    let held = &*logs.held;
    let page = match range {
        HistoryRange::Newest => reader.newest(rooms, limit, held)?,
        HistoryRange::Before(ts) => reader.before(rooms, *ts, limit, held)?,
        HistoryRange::After(ts) => reader.after(rooms, *ts, limit, held)?,
        HistoryRange::UpTo(id) => reader.up_to(rooms, id, limit, held)?,
        HistoryRange::Since(since) => {
            let missed = reader.since_for_client(rooms, since, limit, logs)?;
            return Ok(RangeRead {
                page: Page {
                    messages: missed.messages,
                    more: missed.more,
                },
                updates: missed.updates,
                since: Some(missed.since),
            });
        }
    };
    Ok(RangeRead {
        page,
        updates: Vec::new(),
        since: None,
    })
}
