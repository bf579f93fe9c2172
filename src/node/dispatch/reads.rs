//! The requests `history` and `read`. `read` moves the read marker.

use std::sync::Arc;

use super::published_changes::PublishedChanges;
use super::{RequestContext, RequestError};
use crate::node::session::{Answer, Handling};
use crate::node::shared::Shared;
use crate::node::store::{HeldLogs, Page, Reader, SoftRow, StoreError};
use crate::protocol::limits::{HISTORY_DEFAULT, HISTORY_MAX};
use crate::protocol::server::{History, MessageUpdate, OtherSide};
use crate::protocol::{HistoryRange, RoomKey, RoomRef, ServerFrame, Uid, VersionVector};

pub(super) fn history(
    context: &RequestContext,
    room: RoomRef,
    range: HistoryRange,
    limit: Option<usize>,
) -> Result<Handling, RequestError> {
    let room = context.authorize_room(&room)?;
    let limit = limit.unwrap_or(HISTORY_DEFAULT).clamp(1, HISTORY_MAX);
    let range = match range {
        HistoryRange::Since(since) => {
            HistoryRange::Since(context.shared.retirement().expand(since))
        }
        range => range,
    };
    Ok(context.run_alone(move |context| async move {
        if let HistoryRange::Since(since) = &range {
            context.shared.reach(since).await;
        }
        let RangeRead {
            page,
            updates,
            since,
        } = read_current(&context, &room, &range, limit).await?;
        context.check_still_visible(&room)?;
        let view = context.view(&room);
        let with = room.other_side(&context.user.uid).map(|uid| OtherSide {
            uid: uid.clone(),
            here: context.shared.people().presence.is_here(uid),
        });
        Ok(Answer::frame(ServerFrame::History(History {
            with,
            messages: view.messages(page.messages),
            updates: view.updates(updates),
            room: view.label,
            re: context.re,
            more: page.more,
            since,
        })))
    }))
}

/// Reads a page of messages from the store, and applies the edits, deletions and reactions that were published during
/// the read. So the page is current when this function returns.
async fn read_current(
    context: &RequestContext,
    room: &RoomKey,
    range: &HistoryRange,
    limit: usize,
) -> Result<RangeRead, StoreError> {
    let (shared, rooms) = (&context.shared, context.stored_rooms(room));
    loop {
        let changes = PublishedChanges::record(shared, &context.user.uid, [room]);
        // The page covers all events that the store has on disk now. So it includes all acknowledged messages of this
        // session.
        let held = Arc::new(shared.store.held());
        let (asked, wanted, logs) = (
            rooms.clone(),
            range.clone(),
            shared.held_logs(Arc::clone(&held)),
        );
        let read = move |reader: &Reader| read_range(reader, &asked, &wanted, limit, &logs);
        let mut read = shared.store.read(read).await?;
        if changes.apply_to(&mut read.page.messages, &held) {
            return Ok(read);
        }
    }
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

/// Moves the user's read marker, and notifies the user's other sessions.
pub(super) fn move_read_marker(
    context: &RequestContext,
    room: RoomRef,
    since: VersionVector,
) -> Result<Handling, RequestError> {
    let room = context.authorize_room(&room)?;
    Ok(context.run_alone(|context| async move {
        let (shared, user) = (&context.shared, &context.user);
        let changed = store_marker(shared, &user.uid, &room, &since).await?;
        if !changed.is_empty() {
            shared.show_read(&user.uid, &room, since, Some(user.session));
        }
        Ok(Answer::frame(context.ok_frame()))
    }))
}

/// Stores the marker that a client has sent, and returns the rows that have changed.
async fn store_marker(
    shared: &Shared,
    uid: &Uid,
    room: &RoomKey,
    sent: &VersionVector,
) -> Result<Vec<SoftRow>, StoreError> {
    let logs = shared.held_logs(Arc::new(shared.store.held()));
    // The marker leaves out logs of which this node has no events, because a faulty client could have made up their names.
    // Each would add a row to the marker on all nodes.
    let marker = if logs.are_few() {
        sent.restricted_to(&logs.held)
    } else {
        let (uid, room, sent) = (uid.clone(), room.clone(), sent.clone());
        shared
            .store
            .read(move |reader| reader.marker_to_store(&uid, &room, &sent, &logs))
            .await?
    };
    let rows = marker.iter().map(|(origin, seq)| SoftRow::Read {
        uid: uid.clone(),
        room: room.clone(),
        origin: origin.clone(),
        seq,
    });
    shared.store_rows(rows.collect()).await
}
