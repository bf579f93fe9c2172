//! Handles what nodes report about private rooms: the user was added to one, or has lost access to a room.

use chat_client::Command;
use chat_protocol::account_text::manager_text;
use chat_protocol::accounts::UserRef;
use chat_protocol::{ClientFrame, RoomRef};

use super::{membership, room_states};
use crate::conversation;
use crate::model::room::{JoinPlan, room_title};
use crate::model::state::{Overlay, RoomRequest, State};
use crate::model::unsent;
use crate::reading::navigation;
use crate::text::sanitize::sanitize_text;

/// Enters the private room that the user has just created with `/create`, and shows it. Adds the people whose names the
/// user has typed after the room's name.
pub fn created(state: &mut State, room: &str, people: Vec<UserRef>) {
    let Ok(room) = RoomRef::parse(room) else {
        return;
    };
    membership::enter(state, &room);
    for user in people {
        let request = ClientFrame::Member {
            room: room.clone(),
            user,
            on: true,
            manager: false,
        };
        let sent = state
            .ask_node(request)
            .for_room(room.to_string(), RoomRequest::AddMember);
        state.flash_if_failed(sent);
    }
}

/// Opens a room to which somebody has added the user, but keeps showing the current room. If `is_manager` is true, the
/// user was already in the room and has been made a manager; the function then only shows a notice.
pub fn invited(state: &mut State, room: &str, by: &str, is_manager: bool) {
    let Ok(reference) = RoomRef::parse(room) else {
        return;
    };
    let by = sanitize_text(by, false);
    if is_manager {
        state.flash_news(manager_text(room, &by));
        return;
    }
    let text = format!("{by} has added you to {room}");
    state.flash_news(text.clone());
    open_behind(state, &reference);
    // The flash disappears after a few seconds, so also add its text to the room as a note.
    state.add_note(room, text);
}

/// Opens a room that the user has joined on another device, but keeps showing the current room. `room` may also be a
/// direct conversation that has moved to this account from the user's guest account on another device.
pub fn joined_elsewhere(state: &mut State, room: &str) {
    if let Some(name) = room.strip_prefix('@') {
        if !state.filters.ignored.contains(name) {
            conversation::open(state, room, None);
        }
        return;
    }
    let is_joined = state
        .find(room)
        .is_some_and(|room| room.join_plan != JoinPlan::WhenShown);
    match RoomRef::parse(room) {
        _ if is_joined => {}
        // The answer to `unread` opens the room, and says whether it is a conversation.
        Ok(RoomRef::Private(_)) => {
            state.counting.stale_rooms.insert(room.to_owned());
        }
        Ok(reference) => open_behind(state, &reference),
        Err(_) => {}
    }
}

/// Opens and joins a room in the background, without switching to it.
pub fn open_behind(state: &mut State, room: &RoomRef) {
    let at = state.open(&room.to_string());
    membership::join(state, at, room);
    state.save_rooms();
}

/// Closes all private rooms and drops their messages, because an administrator has removed the user from the chat.
pub fn forget_all(state: &mut State) {
    let names = state.rooms.iter().map(|room| room.name.clone());
    let private: Vec<String> = names.filter(|name| name.starts_with('&')).collect();
    for name in private {
        expelled(state, &name, None);
    }
}

/// Closes a room that the user may not see any more, and drops its loaded messages. If a public room has become private
/// and the user is one of its members, the parameter `now` holds the room's new name. The client then opens the room
/// under that name and keeps the user's draft.
pub fn expelled(state: &mut State, room: &str, now: Option<&str>) {
    if let Some(now) = now.filter(|now| now.starts_with('&') == room.starts_with('&')) {
        room_states::renamed(state, room, now);
        return;
    }
    state.threads_may_have_fallen(Some(room));
    let Some(at) = state.index_of(room) else {
        return;
    };
    let was_shown = at == state.active;
    if let Some(now) = now {
        // Closing the room would drop its unsent messages. If the node refuses them, the user can send them again.
        for own in state
            .outbox
            .entries
            .iter_mut()
            .filter(|own| own.room == room)
        {
            now.clone_into(&mut own.room);
        }
    }
    let kept = keep_unsent_words(state, at, now.is_none());
    let left = membership::close(state, at, None);
    // Without `Command::Leave`, the network client would join the room again on the next connection.
    state.tell_client(left.to_room_ref().map(|room| Command::Leave { room }));
    let title = room_title(room);
    match now.and_then(|now| RoomRef::parse(now).ok()) {
        None if was_shown && !state.has_dialog() && !state.monitor.open => {
            let now = state.room().map_or(String::new(), |room| {
                format!(" This is {} now.", room.title())
            });
            let text = format!("you are not in {title} any more.{kept}{now}");
            let typed = false;
            state.overlay = Overlay::LostRoom { text, typed };
        }
        None => {
            let text = format!("you are not in {title} any more");
            if let Some(shown) = state.rooms.get(state.active).filter(|_| !kept.is_empty()) {
                let note = (shown.name.clone(), format!("{text}.{kept}"));
                state.outbox.unwritten_notes.push(note);
            }
            state.flash_news(text);
        }
        Some(now) => {
            open_behind(state, &now);
            if let Some(at) = state.index_of(&now.to_string()) {
                if state.rooms[at].composer.is_idle() {
                    state.rooms[at].composer = left.composer;
                }
                if was_shown {
                    navigation::show_room(state, at);
                }
            }
            state.flash_news(format!("{title} is private now: {now}"));
        }
    }
    state.save_outbox();
    state.save_rooms();
}

/// Puts the user's words that would be lost with a room into the input history, and returns the sentences that say so.
fn keep_unsent_words(state: &mut State, at: usize, loses_draft: bool) -> String {
    let room = &state.rooms[at];
    let waiting = unsent::messages_in_view(state, &room.name, None);
    let mut texts = Vec::from_iter(waiting.map(|own| own.text().to_owned()));
    let not_sent = match texts.len() {
        0 => String::new(),
        1 => " 1 message was not sent.".to_owned(),
        count => format!(" {count} messages were not sent."),
    };
    let panes = state
        .thread_panes()
        .filter(|pane| pane.room.name == room.name);
    texts.extend(panes.map(|pane| pane.room.composer.text()));
    texts.extend(loses_draft.then(|| room.composer.text()));
    texts.retain(|text| !text.trim().is_empty());
    if texts.is_empty() {
        return not_sent;
    }
    for text in texts {
        state.input.sent_lines.push(text);
    }
    format!("{not_sent} To see what you were writing there, press Up in an empty line.")
}
