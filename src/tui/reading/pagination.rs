//! Requests pages of history as the user scrolls.

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::request;
use chat_protocol::{HistoryRange, MessageId};

use crate::model::room::ScrollPosition;
use crate::model::state::{RoomRequest, State};
use crate::model::timeline::HistoryEdge;
use crate::rows::screen::timeline_view;
use crate::rows::viewport::AHEAD_ITEMS;

/// Drops the loaded messages if the user has jumped to the end of the room and the newest message is not loaded. The
/// newest page then replaces them. Call this only while connected: offline, the user would have nothing left to read.
fn drop_window(state: &mut State) {
    let Some(room) = state.room_mut() else { return };
    let has_newest = room.timeline.newer == HistoryEdge::End;
    if room.position != ScrollPosition::Newest || has_newest || !room.is_entered() {
        return;
    }
    let name = room.name.clone();

    room.timeline.reset(HistoryEdge::More, HistoryEdge::End);
    state.drop_page_requests(&name);
}

/// Requests the next page of history if the user is near the oldest or the newest loaded message.
pub fn prefetch(state: &mut State) {
    if !state.has_node() {
        return;
    }
    drop_window(state);
    let Some(sheet) = timeline_view(state) else {
        return;
    };
    let older = sheet.wants_older();
    let newer = sheet.wants_newer();
    if older || newer {
        request_page(state, older);
    }
}

/// Requests the page before or after the loaded messages of the shown room, or the newest page if no messages are loaded.
fn request_page(state: &mut State, older: bool) {
    let room = state.rooms.get_mut(state.active);
    let Some(room) = room.filter(|room| room.is_entered()) else {
        return;
    };
    let Some(reference) = room.to_room_ref() else {
        return;
    };
    let oldest = room.timeline.oldest_ts();
    let newest = room.timeline.newest_ts();
    let (about, range) = match (older, oldest, newest) {
        (true, Some(oldest), _) => (RoomRequest::Older, HistoryRange::Before(oldest)),
        (false, _, Some(newest)) => (RoomRequest::Newer, HistoryRange::After(newest)),
        (true, None, _) | (false, _, None) => (RoomRequest::Newest, HistoryRange::Newest),
    };
    let name = room.name.clone();
    if older {
        room.timeline.set_older_requested();
    } else {
        room.timeline.set_newer_requested();
    }
    let request = request::History {
        room: reference,
        range,
        limit: Some(HISTORY_MAX.min(AHEAD_ITEMS * 3)),
    };
    let _ = state.ask_node(request).for_room(name, about);
}

/// Requests the page of history that ends with this message. Returns false without a connection.
pub fn request_around(state: &mut State, at: usize, id: &MessageId) -> bool {
    let room = &state.rooms[at];
    let Some(reference) = room.to_room_ref() else {
        return false;
    };
    let about = RoomRequest::Around {
        id: id.clone(),
        mark: room.timeline.live_cursor(),
    };
    let name = room.name.clone();
    let request = request::History {
        room: reference,
        range: HistoryRange::UpTo(id.clone()),
        limit: Some(HISTORY_MAX.min(AHEAD_ITEMS * 3)),
    };
    state.ask_node(request).for_room(name, about).is_ok()
}
