//! Refetches the loaded messages after the client has switched to another node.
//!
//! The previous node may have applied reactions and edits in another order, or may have missed some that the new node
//! has. The new node does not send these changes by itself, because the client's version vector (`since`) says that the
//! client already has them. So the client requests the messages again. The refresh is silent: it counts nothing as
//! unread and keeps the scroll position.

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::request;
use chat_protocol::server::{History, MessageUpdate};
use chat_protocol::{HistoryRange, Origin, Ts};

use crate::model::room::{Membership, Refresh, TuiRoom};
use crate::model::state::{RoomRequest, State};
use crate::model::timeline::HistoryEdge;
use crate::model::unread::Opening;

/// Handles a further session. At the same node, the refresh waits for [`origin_named`].
pub(crate) fn session_resumed(state: &mut State, is_another_node: bool) {
    let counting = &mut state.counting;
    counting.former_origin = counting.origin.take().filter(|_| !is_another_node);
    let is_interrupted = |room: &TuiRoom| matches!(room.again, Refresh::Asked { .. });
    if counting.former_origin.is_none() || state.rooms.iter().any(is_interrupted) {
        mark_stale(state);
    }
}

/// Notes the log that the node writes. While that stays the same, the node has lost no event.
pub(crate) fn origin_named(state: &mut State, origin: Option<Origin>) {
    let former = state.counting.former_origin.take();
    if former.is_some() && former != origin {
        mark_stale(state);
    }
    state.counting.origin = origin;
}

/// Makes the client request the loaded messages of all rooms again. They came from the previous node, whose edits and
/// reactions may differ from those of the current node.
fn mark_stale(state: &mut State) {
    for room in &mut state.rooms {
        room.again = Refresh::Due(None);
    }
}

/// Requests the next page of the refresh, which refetches the shown room's loaded messages. The pages go from the
/// newest messages to the oldest.
pub fn request_page(state: &mut State) {
    let online = state.is_online();
    let Some(room) = state.room_mut() else {
        return;
    };
    let (Refresh::Due(before), Some(reference)) = (&room.again, room.to_room_ref()) else {
        return;
    };
    let is_in = room.is_direct() || room.membership == Membership::Joined;
    if !online || !is_in || !room.caught_up {
        return;
    }
    let end = room.timeline.newest_ts().map_or(Ts(0), Ts::just_after);
    let before = before.map_or(end, |before| before.min(end));
    let limit = messages_before(room, before).min(HISTORY_MAX);
    if limit == 0 {
        room.again = Refresh::NotNeeded;
        return;
    }
    room.again = Refresh::Asked {
        before,
        changed: Default::default(),
    };
    let name = room.name.clone();
    let request = request::History {
        room: reference,
        range: HistoryRange::Before(before),
        limit: Some(limit),
    };
    let _ = state
        .ask_in_background(request)
        .for_room(name, RoomRequest::Refresh);
}

/// Records that a message has changed while a refresh request is in flight, because the response may hold a stale copy
/// of that message.
pub fn message_changed(room: &mut TuiRoom, update: &MessageUpdate) {
    if let Refresh::Asked { changed, .. } = &mut room.again {
        changed.insert(update.id.clone());
    }
}

/// Replaces loaded messages with those in `page`, which the client has requested because they may have changed.
pub fn apply_page(room: &mut TuiRoom, page: History) {
    let Refresh::Asked { before, changed } = std::mem::take(&mut room.again) else {
        return;
    };
    let oldest = page.messages.first().map(|message| message.ts);
    for message in page.messages {
        if !changed.contains(&message.id) {
            room.timeline.refresh(message);
        }
    }
    // Next, request the messages before this page. Stop if there are none, or if this page made no progress: it is
    // empty, or no older than the previous page.
    room.again = match oldest {
        Some(oldest) if page.more && oldest < before => Refresh::Due(Some(oldest)),
        Some(_) | None => Refresh::NotNeeded,
    };
}

/// Abandons the refresh, because the node has refused a page request. The messages stay as they are.
pub fn page_refused(room: &mut TuiRoom) {
    room.again = Refresh::NotNeeded;
}

fn messages_before(room: &TuiRoom, before: Ts) -> usize {
    let messages = room.timeline.messages_newest_first();
    messages.filter(|message| message.ts < before).count()
}

/// Drops the loaded messages of a room, because some are missing among them. They load again when the room is shown.
pub(crate) fn reload(state: &mut State, at: usize) {
    let room = &mut state.rooms[at];
    room.timeline.reset(HistoryEdge::More, HistoryEdge::End);
    room.scroll_to_newest();
    room.details.mark_stale();
    room.count.opening = Opening::Due;
    room.details.copied_until = None;
    let name = room.name.clone();
    state.drop_page_requests(&name);
}
