//! The request `read`, which moves the read marker, and the notice to the user's other devices.

use std::sync::Arc;

use chat_protocol::{RoomKey, ServerFrame, Uid, VersionVector, answer, request};

use super::marks;
use crate::features::rooms;
use crate::handler::{RequestContext, RequestError};
use crate::hub::{ChannelKey, Except};
use crate::online::presence::SessionId;
use crate::shared::Shared;
use crate::store::{HeldLogs, Reader, SoftRow, StoreError};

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
        Ok((marker, marks::clear_mark(reader, &uid, &key)?))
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
        show_read(shared, &user.uid, room, since, Some(user.session));
        // A closed conversation that has opened for a new message stays open after that is read.
        if let RoomKey::Room(name) = room
            && name.is_of_conversation()
        {
            rooms::make_member(shared, &user.uid, name, Some(user.session)).await?;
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

/// Tells the user's sessions on this node that a read marker has moved. Skips the session that moved it.
pub fn show_read(
    shared: &Shared,
    uid: &Uid,
    room: &RoomKey,
    since: VersionVector,
    except: Option<SessionId>,
) {
    let room = shared.access().room_label(room, uid);
    let frame = ServerFrame::Read(chat_protocol::server::ReadMoved { room, since });
    let key = ChannelKey::Personal(uid.clone());
    shared.hub.say(&key, &frame, except.map(Except::Session));
}
