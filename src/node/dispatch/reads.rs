//! The requests `history` and `read`. `read` moves the read marker.

use std::sync::Arc;

use chat_protocol::limits::{HISTORY_DEFAULT, HISTORY_MAX};
use chat_protocol::server::{History, Message, MessageUpdate, OtherSide};
use chat_protocol::{HistoryRange, RoomKey, Uid, VersionVector, answer, request};

use super::published_changes::PublishedChanges;
use super::rooms::own_rooms;
use super::{RequestContext, RequestError, unread};
use crate::shared::Shared;
use crate::store::{HeldLogs, Page, Reader, SoftRow, StoreError};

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
        context.shared.reach(since).await;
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
        here: context.shared.people().presence.is_here(uid),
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

impl RequestContext {
    /// Reads messages of a room from the store, and applies the edits, deletions and reactions that were published during
    /// the read. So they are current when this function returns. `messages` finds them in the result of `read`.
    pub(super) async fn read_current<T: Send + 'static>(
        &self,
        room: &RoomKey,
        read: impl FnOnce(&Reader, &HeldLogs) -> Result<T, StoreError> + Clone + Send + 'static,
        messages: impl Fn(&mut T) -> &mut Vec<Message>,
    ) -> Result<T, RequestError> {
        let shared = &self.shared;
        loop {
            let changes = PublishedChanges::record(shared, &self.user, [room]);
            // The page covers all events that the store has on disk now. So it includes all acknowledged messages of this
            // session.
            let held = Arc::new(shared.store.held());
            let read = read.clone();
            let logs = shared.held_logs(Arc::clone(&held));
            let mut found = shared.store.read(move |reader| read(reader, &logs)).await?;
            if changes.apply_to(messages(&mut found), &held) {
                self.check_still_visible(room)?;
                return Ok(found);
            }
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
pub(super) async fn move_read_marker(
    context: &RequestContext,
    request::Read { room, since }: request::Read,
) -> Result<answer::Ok, RequestError> {
    let room = context.authorize_room(&room)?;
    let shared = &context.shared;
    let user = &context.user;
    let logs = shared.held_logs(Arc::new(shared.store.held()));
    let uid = user.uid.clone();
    let key = room.clone();
    let sent = since.clone();
    let read = move |reader: &Reader| {
        let marker = marker_rows(reader, &uid, &key, &sent, &logs)?;
        Ok((marker, unread::clear_mark(reader, &uid, &key)?))
    };
    let (marker, cleared) = shared.store.read(read).await?;
    let was_marked = !cleared.is_empty();
    store_marker(context, &room, [marker, cleared].concat(), since, false).await?;
    if was_marked {
        shared.show_unread_changed(&user.uid, Some(&room));
    }
    Ok(answer::Ok::default())
}

/// Stores the rows of a read marker, and shows `since` to the user's other sessions. Returns the rows that were news.
/// `keeps_threads` says that all unread replies stay unread in their threads.
pub(super) async fn store_marker(
    context: &RequestContext,
    room: &RoomKey,
    rows: Vec<SoftRow>,
    since: VersionVector,
    keeps_threads: bool,
) -> Result<Vec<SoftRow>, RequestError> {
    let shared = &context.shared;
    let user = &context.user;
    let changed = store_reading(shared, rows).await?;
    if !changed.is_empty() {
        if !keeps_threads {
            shared.watchers.note_reading(&user.uid);
        }
        shared.show_read(&user.uid, room, since, Some(user.session));
        // A closed conversation that has opened for a new message stays open after that is read.
        if let RoomKey::Room(name) = room
            && name.is_of_conversation()
        {
            own_rooms::make_member(shared, &user.uid, name, Some(user.session)).await?;
        }
    }
    Ok(changed)
}

/// Stores how far a user has read. A power cut may lose the last second of it. Returns the rows that were news.
pub(super) async fn store_reading(
    shared: &Shared,
    rows: Vec<SoftRow>,
) -> Result<Vec<SoftRow>, StoreError> {
    let changed = shared.store.merge_read_markers(rows).await?;
    if !changed.is_empty() {
        // Without `soft_changed`, the engine sends the markers of many readers together.
        shared.replicator().soft_written(&changed);
    }
    Ok(changed)
}

/// Returns the rows to store for the marker that a client has sent.
pub(super) fn marker_rows(
    reader: &Reader,
    uid: &Uid,
    room: &RoomKey,
    sent: &VersionVector,
    logs: &HeldLogs,
) -> Result<Vec<SoftRow>, StoreError> {
    let sent = &logs.retirement.expand_marker(sent.clone());
    // The marker leaves out logs of which this node has no events, because a faulty client could have made up their names.
    // Each would add a row to the marker on all nodes.
    let marker = if logs.are_few() {
        sent.restricted_to(&logs.held)
    } else {
        reader.marker_to_store(uid, room, sent, logs)?
    };
    let rows = marker.iter().map(|(origin, seq)| SoftRow::Read {
        uid: uid.clone(),
        room: room.clone(),
        origin: origin.clone(),
        seq,
    });
    Ok(rows.collect())
}
