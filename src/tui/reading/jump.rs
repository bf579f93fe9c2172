//! Jumping to any message of a room. If the message is not loaded, the client requests a page that ends with it, and
//! this page replaces the loaded messages.

use chat_protocol::MessageId;
use chat_protocol::server::History;

use super::reader;
use super::replies;
use super::selection;
use super::{first_unread, navigation, on_screen, pagination};
use crate::conversation;
use crate::model::room::room_title;
use crate::model::selection::MessageTarget;
use crate::model::state::{Destination, State};

/// Shows the message with this id.
pub fn to(state: &mut State, room: &str, id: &MessageId) {
    navigation::remember_place(state);
    resume(state, room, id);
}

/// Like [`to`], for a jump that has waited for its room, and so is no further step for going back.
pub fn resume(state: &mut State, room: &str, id: &MessageId) {
    let direct = room.starts_with('@');
    let found = if direct {
        Some(conversation::open(state, room, None))
    } else {
        state.index_of(room)
    };
    let Some(at) = found else {
        state.show_flash(format!("you are not in {} any more", room_title(room)));
        return;
    };
    navigation::show_room(state, at);
    if !show_if_loaded(state, at, id) {
        request_page(state, at, id);
    }
}

/// Requests the page of history that ends with this message, and waits for it.
fn request_page(state: &mut State, at: usize, id: &MessageId) {
    if pagination::request_around(state, at, id) {
        reader::seek(state, Destination::Message(id.clone()));
    } else {
        state.show_flash("cannot load this message without a connection");
    }
}

/// Applies the page of history that ends with the message. The page may lack live messages and updates that have
/// arrived since the request, so the timeline replays them on top of the page. `mark` tells the timeline when the
/// request was sent.
pub fn apply_page(state: &mut State, at: usize, id: &MessageId, mark: u64, page: History) {
    let Some(page) = first_unread::take_page(state, at, id, mark, page) else {
        return;
    };
    // Ignore the page if the user has gone to another room or message since the request.
    if !reader::is_seeking(state, at, &Destination::Message(id.clone())) {
        return;
    }
    reader::stop_seeking(state);
    let room = &mut state.rooms[at];
    if room.timeline.position(id).is_none() {
        if !page.messages.iter().any(|message| message.id == *id) {
            state.flash_news("the node has not sent this message");
            return;
        }
        let name = room.name.clone();
        if !room.timeline.replace_window(page.messages, page.more, mark) {
            return request_page(state, at, id);
        }

        state.drop_page_requests(&name);
    }
    show_if_loaded(state, at, id);
}

/// Scrolls to the message in the shown room, which has the index `at`. Returns false if the message is not loaded.
fn show_if_loaded(state: &mut State, at: usize, id: &MessageId) -> bool {
    let Some(place) = state.rooms[at].timeline.position(id).cloned() else {
        return false;
    };
    state.close_thread();
    state.rooms[at].timeline.reveal(id);
    replies::fold(state);
    if state.rooms[at].timeline.is_folded(id) {
        state.rooms[at].details.threads.opens_after_join = Some(id.clone());
        state.selection = None;
    }
    // If a message is selected, move the selection to the target of the jump.
    if state.selection.is_some() {
        selection::choose(state, MessageTarget::Post(id.clone()));
    }
    reader::show_found(state, id, &place);
    on_screen::jumped(state, at, id);
    true
}

/// Scrolls to the first unread message of the open thread or else of the room, or to the one that was so when the user
/// opened the room.
pub fn to_first_unread(state: &mut State) {
    navigation::remember_place(state);
    if let Some(place) = state.first_unread_reply().cloned() {
        reader::scroll_to(state, &place);
        return;
    }
    state.close_thread();
    if state.skipped_unread() > 0 && navigation::reopen_at_unread(state) {
        return;
    }
    let Some(room) = state.room() else {
        return;
    };
    match (room.first_unread.clone(), room.count.oldest()) {
        (Some(place), _)
            if room
                .timeline
                .oldest_ts()
                .is_some_and(|oldest| oldest <= place.ts) =>
        {
            reader::scroll_to(state, &place)
        }
        (_, Some(first)) => resume(state, &room.name.clone(), &first.id),
        (Some(place), None) => reader::scroll_to(state, &place),
        (None, None) => state.show_flash("nothing is unread here"),
    }
}
