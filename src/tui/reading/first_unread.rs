//! Opens a room at its first unread message. The timeline shows a line with the word "new" above this message.

use chat_protocol::MessageId;
use chat_protocol::server::{History, Message};

use super::replies;
use super::{paging, reader, visibility};
use crate::model::event::Effect;
use crate::model::room::{ScrollPosition, TuiRoom};
use crate::model::state::{Destination, State};
use crate::model::timeline::{HistoryEdge, ItemPosition, WINDOW_ITEMS_MAX};
use crate::model::unread::{CountSource, Opening};

/// Goes to the first unread message when the user begins to look at a room, as soon as its count and messages have
/// arrived. The client calls this after each event.
pub fn open_room(state: &mut State) -> Vec<Effect> {
    let at = state.active;
    let is_looking = visibility::is_looking(state, at);
    let is_beside_thread = visibility::is_beside_thread(state, at);
    let is_online = state.is_online();
    let is_seeking = state.destination.is_some();
    let awaits_count = is_online && state.counting.source != CountSource::RoomList;
    let Some(room) = state.rooms.get_mut(at) else {
        return Vec::new();
    };
    // Beside a thread, the user follows new messages. Those that were unread before wait until the thread is closed.
    if is_beside_thread && room.unread == 0 && room.count.is_known {
        room.count.opening = Opening::Done;
        return Vec::new();
    }
    if !is_looking {
        room.count.opening = Opening::Due;
        // An old click must not keep the room from opening at the messages that have come since.
        if room.unread > 0 && !room.count.has_jumped && room.position == ScrollPosition::Newest {
            reader::forget_found(room);
        }
        // The window may be visible without having the focus.
        if let Some(place) = room
            .count
            .oldest()
            .and_then(|first| room.timeline.position(&first.id))
        {
            room.first_unread = Some(place.clone());
        }
        return Vec::new();
    }
    let is_ready = room.is_entered() && room.caught_up && !room.is_loading();
    // Until the page of a jump arrives, the view is at the newest message, which would read the whole room.
    let awaits_jump = room.unread > 0 && matches!(state.destination, Some(Destination::Message(_)));
    let waits = awaits_jump || (awaits_count && !room.count.is_known) || (is_online && !is_ready);
    let is_at_mark =
        room.found.is_some() && (room.count.has_jumped || room.unread_not_loaded() == 0);
    let has_moved = room.position != ScrollPosition::Newest || is_at_mark;
    let stays = has_moved || is_seeking || room.jump_after_join.is_some() || room.count.is_marked;
    let is_loading = room.timeline.older == HistoryEdge::Requested;
    match room.count.opening {
        Opening::Loading(_) if stays => room.count.opening = Opening::Done,
        Opening::Due if !waits => match locate(state, &state.rooms[at]) {
            None if is_loading && !stays && state.rooms[at].unread > 0 => {}
            Some(place) if !stays && may_begin_earlier(state, &place) => {
                let request = (!is_loading).then(|| paging::request_page(state, at, true));
                return request.flatten().into_iter().collect();
            }
            place => return open_at(state, place, stays),
        },
        Opening::Due | Opening::Loading(_) | Opening::Done => draw_line(state),
    }
    Vec::new()
}

/// Returns whether older pages may have unread messages, because only the read marker has led to `place`.
fn may_begin_earlier(state: &State, place: &ItemPosition) -> bool {
    let room = &state.rooms[state.active];
    let timeline = &room.timeline;
    state.is_online()
        && room.count.oldest().is_none()
        && !room.read.is_empty()
        && timeline.older != HistoryEdge::End
        && timeline.len() < WINDOW_ITEMS_MAX / 2
        && timeline.oldest_position().as_ref() == Some(place)
}

/// Scrolls to `place` unless the view `stays`. Without a place, requests the page with the first unread message.
fn open_at(state: &mut State, place: Option<ItemPosition>, stays: bool) -> Vec<Effect> {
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
            Vec::new()
        }
        (None, Some(first)) if !stays && room.timeline.older != HistoryEdge::End => {
            let request = paging::request_around(state, at, &first.id);
            if request.is_some() {
                state.rooms[at].count.opening = Opening::Loading(first.id);
            }
            request.into_iter().collect()
        }
        (None, _) => Vec::new(),
    }
}

/// Puts the line above the first unread message, if the room has none yet.
fn draw_line(state: &mut State) {
    let room = &state.rooms[state.active];
    if room.first_unread.is_none() && room.unread > 0 && room.count.opening == Opening::Done {
        let place = locate(state, room);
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
fn locate(state: &State, room: &TuiRoom) -> Option<ItemPosition> {
    if let Some(first) = room.count.oldest() {
        return room.timeline.position(&first.id).cloned();
    }
    // A node of version 0.2.0 has only a read marker and a number.
    let has_news = room.unread > 0 || !room.count.is_known;
    if state.counting.source != CountSource::RoomList || !has_news {
        return None;
    }
    let is_unread = |message: &&Message| {
        let is_read = room.has_read(message);
        !is_read && can_be_unread(state, message)
    };
    let most = if room.read.is_empty() {
        room.unread as usize
    } else {
        usize::MAX
    };
    let unread = room.timeline.messages_newest_first().filter(is_unread);
    room.timeline
        .position(&unread.take(most).last()?.id)
        .cloned()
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

fn can_be_unread(state: &State, message: &Message) -> bool {
    !message.deleted
        && !state.is_me(&message.uid)
        && !state.ignored.hides(&message.uid, &message.from)
}
