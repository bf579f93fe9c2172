//! Handles the answers and failures of the requests that belong to an open room.

use chat_client::Command;
use chat_protocol::server::ErrorFrame;
use chat_protocol::{ErrorCode, RoomRef, ServerFrame};

use super::{incoming, retention, user_activity};
use crate::commands::people;
use crate::model::state::asking::CONNECTION_LOST;
use crate::model::state::{RoomRequest, State};
use crate::model::timeline::HistoryEdge;
use crate::model::unread::Opening;
use crate::reading::{reader, refresh};
use crate::rooms::{membership, unknown_user};

/// `frame` is `None` if the answer was lost with the connection.
pub(super) fn handle(
    state: &mut State,
    room: &str,
    about: RoomRequest,
    frame: Option<ServerFrame>,
) {
    let Some(frame) = frame else {
        lost(state, room, &about);
        return;
    };
    match (frame, about) {
        (ServerFrame::Error(error), about) => room_request_failed(state, room, &about, error),
        (ServerFrame::History(page), about) => {
            incoming::history_page(state, page, Some((room, about)))
        }
        (ServerFrame::UserListUpdate(list), about) => {
            user_activity::user_list(state, list, (about == RoomRequest::Who).then_some(room))
        }
        (ServerFrame::Results(found), RoomRequest::Whois(name)) => {
            people::show_whois(state, room, &name, found.messages.first())
        }
        (answer, RoomRequest::Retention { .. }) => {
            retention::handle_frame(state, &answer, Some(room))
        }
        (ServerFrame::Ok(_), RoomRequest::Removing) => room_removed(state, room),
        _ => {}
    }
}

/// Lets the client repeat its own requests, and tells a user who waits for the answer.
fn lost(state: &mut State, room: &str, about: &RoomRequest) {
    match (about, state.find(room)) {
        (RoomRequest::Older | RoomRequest::Newest, Some(room)) => {
            room.timeline.older = HistoryEdge::More
        }
        (RoomRequest::Newer, Some(room)) => room.timeline.newer = HistoryEdge::More,
        (RoomRequest::Read, Some(room)) => room.read_lost = true,
        (RoomRequest::Around { id, .. }, _) => {
            reader::stop_seeking_message(state, id);
            state.flash_news("the connection was lost before the message came")
        }
        (
            RoomRequest::Who
            | RoomRequest::Whois(_)
            | RoomRequest::AddMember
            | RoomRequest::Removing
            | RoomRequest::Retention { .. },
            _,
        ) => state.flash_news(CONNECTION_LOST),
        (RoomRequest::Refresh | RoomRequest::Leaving | RoomRequest::Members, _) | (_, None) => {}
    }
}

fn room_removed(state: &mut State, room: &str) {
    state.room_list.names.retain(|known| known != room);
    let (at, name) = match (state.index_of(room), RoomRef::parse(room)) {
        (Some(at), Ok(name)) => (at, name),
        _ => {
            state.show_flash(format!("#{room} is removed"));
            return;
        }
    };
    if membership::check_closable(state, at).is_err() {
        state.show_flash(format!(
            "#{room} is created again: you have unsent text there"
        ));
        membership::join(state, at, &name);
        return;
    }
    membership::close(state, at, None);
    state.save_outbox();
    state.save_rooms();
    // Without `Command::Leave`, the network client would rejoin the room on the next connection, which would recreate
    // it.
    state.tell_client([Command::Leave { room: name }]);
    state.show_flash(format!("#{room} is removed"));
}

/// Handles an error response to a request about a room.
fn room_request_failed(state: &mut State, name: &str, about: &RoomRequest, error: ErrorFrame) {
    if matches!(about, RoomRequest::Older | RoomRequest::Newest)
        && error.code == ErrorCode::NoSuchUser
        && unknown_user::close_conversation(state, name)
    {
        return;
    }
    let now = state.now;
    let room = state.find(name);
    match (about, room) {
        (RoomRequest::Older | RoomRequest::Newest, Some(room)) => {
            room.timeline.older = if is_final(error.code) {
                HistoryEdge::End
            } else {
                // Leave the state at `Requested`, which blocks further requests until the next connection. An immediate
                // retry could fail with the same error in an endless loop.
                HistoryEdge::Requested
            };
            room.timeline.add_note(now, error.message, true);
        }
        (RoomRequest::Read, Some(room)) => room.read_lost = error.code.is_passing(),
        (RoomRequest::Refresh, Some(room)) => refresh::page_refused(room),
        (
            RoomRequest::Older | RoomRequest::Newest | RoomRequest::Read | RoomRequest::Refresh,
            None,
        )
        | (RoomRequest::Leaving | RoomRequest::Members, _) => {}
        (RoomRequest::Newer, room) => {
            if let Some(room) = room {
                room.timeline.newer = HistoryEdge::Requested;
            }
            state.flash_news(error.message);
        }
        (RoomRequest::Retention { .. }, _) => state.flash_news(error.message),
        (RoomRequest::AddMember, _) => state.add_note(name, error.message),
        (RoomRequest::Around { id, .. }, room) => {
            if let Some(room) =
                room.filter(|room| matches!(room.count.opening, Opening::Loading(_)))
            {
                // The unread messages were not shown, so they stay unread.
                room.count.is_marked = true;
                room.count.opening = Opening::Done;
            }
            reader::stop_seeking_message(state, id);
            state.flash_news(error.message);
        }
        (RoomRequest::Who | RoomRequest::Whois(_) | RoomRequest::Removing, _) => {
            state.flash_news(error.message);
        }
    }
}

/// Returns whether the same request would fail again.
fn is_final(code: ErrorCode) -> bool {
    matches!(
        code,
        ErrorCode::NoSuchRoom
            | ErrorCode::NoSuchUser
            | ErrorCode::NotInRoom
            | ErrorCode::Forbidden
            | ErrorCode::BadRoom
    )
}
