//! Opens a room at its first unread message. The timeline shows a line with the word "new" above this message.

use chat_protocol::MessageId;
use chat_protocol::server::{History, Message};

use super::replies;
use super::{pagination, reader, visibility};
use crate::model::room::{ScrollPosition, TuiRoom};
use crate::model::state::{Destination, State};
use crate::model::timeline::{HistoryEdge, ItemPosition};
use crate::model::unread::Opening;

/// Goes to the first unread message when the user begins to look at a room, as soon as its count and messages have
/// arrived. The client calls this after each event.
pub fn open_room(state: &mut State) {
    let at = state.active;
    let is_looking = visibility::is_looking(state, at);
    let is_beside_thread = visibility::is_beside_thread(state, at);
    let is_online = state.is_online();
    let is_seeking = state.destination.is_some();
    let Some(room) = state.rooms.get_mut(at) else {
        return;
    };
    // Beside a thread, the user follows new messages. Those that were unread before wait until the thread is closed.
    if is_beside_thread && room.unread == 0 && room.count.is_known {
        room.count.opening = Opening::Done;
        return;
    }
    if !is_looking {
        room.count.opening = Opening::Due;
        // An old click must not keep the room from opening at the messages that have come since.
        if room.unread > 0 && !room.count.has_jumped && room.position == ScrollPosition::Newest {
            reader::forget_found(room);
        }
        // The window may be visible without having the focus.
        if let Some(place) = locate(room) {
            room.first_unread = Some(place);
        }
        return;
    }
    let is_ready = room.is_entered() && room.caught_up && !room.is_loading();
    // Until the page of a jump arrives, the view is at the newest message, which would read the whole room.
    let awaits_jump = room.unread > 0 && matches!(state.destination, Some(Destination::Message(_)));
    let waits = awaits_jump || (is_online && !(is_ready && room.count.is_known));
    let is_at_mark =
        room.found.is_some() && (room.count.has_jumped || room.unread_not_loaded() == 0);
    let has_moved = room.position != ScrollPosition::Newest || is_at_mark;
    let stays = has_moved || is_seeking || room.jump_after_join.is_some() || room.count.is_marked;
    let is_loading = room.timeline.older == HistoryEdge::Requested;
    match room.count.opening {
        Opening::Loading(_) if stays => room.count.opening = Opening::Done,
        Opening::Due if !waits => match locate(&state.rooms[at]) {
            None if is_loading && !stays && state.rooms[at].unread > 0 => {}
            place => open_at(state, place, stays),
        },
        Opening::Due | Opening::Loading(_) | Opening::Done => draw_line(state),
    }
}

/// Scrolls to `place` unless the view `stays`. Without a place, requests the page with the first unread message.
fn open_at(state: &mut State, place: Option<ItemPosition>, stays: bool) {
    let at = state.active;
    let is_online = state.is_online();
    let room = &mut state.rooms[at];
    room.count.opening = Opening::Done;
    room.count.is_known |= is_online;
    match (place, room.count.oldest()) {
        (Some(place), _) => {
            room.first_unread = Some(place.clone());
            replies::fold(state);
            if !stays {
                reader::scroll_to(state, &place);
            }
        }
        (None, Some(first)) if !stays && room.timeline.older != HistoryEdge::End => {
            if pagination::request_around(state, at, &first.id) {
                state.rooms[at].count.opening = Opening::Loading(first.id);
            }
        }
        (None, _) => {}
    }
}

/// Puts the line above the first unread message, if the room has none yet.
fn draw_line(state: &mut State) {
    let room = &state.rooms[state.active];
    if room.first_unread.is_none() && room.unread > 0 && room.count.opening == Opening::Done {
        let place = locate(room);
        state.rooms[state.active].first_unread = place;
    }
}

/// Shows the page that ends with the first unread message. Returns the page if the room does not wait for it.
pub fn take_page(
    state: &mut State,
    at: usize,
    id: &MessageId,
    mark: u64,
    page: History,
) -> Option<History> {
    let room = &mut state.rooms[at];
    if room.count.opening != Opening::Loading(id.clone()) {
        return Some(page);
    }
    let has_message = page.messages.iter().any(|message| message.id == *id);
    room.count.opening = if has_message {
        Opening::Due
    } else {
        Opening::Done
    };
    if has_message
        && room.timeline.replace_window(page.messages, page.more, mark)
        && let Some(place) = room.timeline.position(id).cloned()
    {
        reader::put_at_top(room, &place);
        let name = room.name.clone();
        state.drop_page_requests(&name);
    }
    None
}

/// Returns the position of the first unread message, if it is loaded.
fn locate(room: &TuiRoom) -> Option<ItemPosition> {
    room.timeline.position(&room.count.oldest()?.id).cloned()
}

/// Returns how many unread messages of a room come after the position `last`.
pub fn count_after(state: &State, room: &TuiRoom, last: &ItemPosition) -> u32 {
    let Some(first) = room.first_unread.as_ref().filter(|_| room.unread > 0) else {
        return room.unread;
    };
    let from = room.count.oldest().map_or(first.ts, |oldest| oldest.ts);
    let loaded = room
        .timeline
        .messages_newest_first()
        .filter(|message| message.ts >= from && can_be_unread(state, message))
        .filter(|message| state.thread.is_some() || !state.is_left_to_thread(room, message, true));
    let (after, others): (Vec<_>, Vec<_>) = loaded.partition(|message| message.ts > last.ts);
    match room.timeline.newer {
        HistoryEdge::End => after.len() as u32,
        HistoryEdge::More | HistoryEdge::Requested => {
            room.unread.saturating_sub(others.len() as u32)
        }
    }
}

pub(super) fn can_be_unread(state: &State, message: &Message) -> bool {
    !message.deleted
        && !state.is_me(&message.uid)
        && !state.filters.ignored.hides(&message.uid, &message.from)
}
