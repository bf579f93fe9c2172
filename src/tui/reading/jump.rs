//! Jumping to any message of a room. If the message is not loaded, the client requests a page that ends with it, and
//! this page replaces the loaded messages.

use super::reader;
use super::selection;
use super::{first_unread, navigation, unseen_mentions};
use crate::protocol::limits::HISTORY_MAX;
use crate::protocol::server::History;
use crate::protocol::{ClientFrame, HistoryRange, MessageId};
use crate::tui::conversation;
use crate::tui::model::event::Effect;
use crate::tui::model::room::room_title;
use crate::tui::model::selection::MessageTarget;
use crate::tui::model::state::{Destination, RoomRequest, State};
use crate::tui::rows::viewport::AHEAD_ITEMS;

/// Shows the message with this id.
pub fn to(state: &mut State, room: &str, id: &MessageId) -> Vec<Effect> {
    let direct = room.starts_with('@');
    let found = match direct {
        true => Some(conversation::open(state, room, None)),
        false => state.index_of(room),
    };
    let Some(at) = found else {
        state.show_flash(format!("you are not in {} any more", room_title(room)));
        return Vec::new();
    };
    let mut effects = navigation::show_room(state, at);
    if show_if_loaded(state, at, id) {
        return effects;
    }
    match request_page(state, at, id) {
        Some(asks) => effects.push(asks),
        None => state.show_flash("there is no connection to fetch this message over"),
    }
    effects
}

/// Requests the page of history that ends with this message.
fn request_page(state: &mut State, at: usize, id: &MessageId) -> Option<Effect> {
    let room = &state.rooms[at];
    let reference = room.to_room_ref().filter(|_| state.is_online())?;
    let about = RoomRequest::Around {
        id: id.clone(),
        mark: room.timeline.live_cursor(),
    };
    let about = about.in_room(&room.name);
    let frame = ClientFrame::History {
        room: reference,
        range: HistoryRange::UpTo(id.clone()),
        limit: Some(HISTORY_MAX.min(AHEAD_ITEMS * 3)),
    };
    reader::seek(state, Destination::Message(id.clone()));
    Some(state.send_request(about, frame))
}

/// Applies the page of history that ends with the message. The page may lack live messages and updates that have
/// arrived since the request, so the timeline replays them on top of the page. `mark` tells the timeline when the
/// request was sent.
pub fn apply_page(
    state: &mut State,
    at: usize,
    id: &MessageId,
    mark: u64,
    page: History,
) -> Vec<Effect> {
    // Ignore the page if the user has gone to another room or message since the request.
    if !reader::is_seeking(state, at, &Destination::Message(id.clone())) {
        return Vec::new();
    }
    reader::stop_seeking(state);
    let room = &mut state.rooms[at];
    if room.timeline.position(id).is_none() {
        if !page.messages.iter().any(|message| message.id == *id) {
            state.mentions.retain(|mention| mention.id != *id);
            state.flash_news("this node is too old to go to a message");
            return Vec::new();
        }
        let name = room.name.clone();
        if !room.timeline.replace_window(page.messages, page.more, mark) {
            return request_page(state, at, id).into_iter().collect();
        }
        state.rooms[at].unread_back = 0;
        state.drop_page_requests(&name);
    }
    show_if_loaded(state, at, id);
    Vec::new()
}

/// Scrolls to the message in the shown room, which has the index `at`. Returns false if the message is not loaded.
fn show_if_loaded(state: &mut State, at: usize, id: &MessageId) -> bool {
    let Some(place) = state.rooms[at].timeline.position(id).cloned() else {
        return false;
    };
    state.rooms[at].timeline.reveal(id);
    // If a message is selected, move the selection to the target of the jump.
    if state.selection.is_some() {
        selection::choose(state, MessageTarget::Post(id.clone()));
    }
    reader::show_found(state, id, &place);
    true
}

/// Scrolls to the first unread message. If older messages that are not loaded may be unread too, loads them page by
/// page until the first unread message appears or the user navigates away.
pub fn to_first_unread(state: &mut State) -> Vec<Effect> {
    let Some(place) = state.room().and_then(|room| room.first_unread.clone()) else {
        return go_to_mention(state);
    };
    let at = state.active;
    let before = state.rooms[at].position.clone();
    reader::scroll_to(state, &place);
    let room = &state.rooms[at];
    if room.position == before && unseen_mentions::in_room(state, &room.name).next().is_some() {
        // The first unread message is on the screen already, so go on to a mention that the user has not seen.
        return go_to_mention(state);
    }
    if first_unread::may_begin_before(room, state.me.as_ref(), &place) {
        reader::put_at_top(&mut state.rooms[at], &place);
        reader::seek(state, Destination::FirstUnread);
    }
    Vec::new()
}

/// Jumps to the oldest mention in this room that the user has not seen. There may be one even if the user has read the
/// newest messages, because a mention counts as seen only once it has been on the screen.
fn go_to_mention(state: &mut State) -> Vec<Effect> {
    let room = state.room().map(|room| room.name.clone());
    let room = room.unwrap_or_default();
    let mention = unseen_mentions::in_room(state, &room).next();
    match mention.map(|mention| mention.id.clone()) {
        Some(id) => to(state, &room, &id),
        None => {
            state.show_flash("nothing is unread here");
            Vec::new()
        }
    }
}
