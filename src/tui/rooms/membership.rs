//! Joining, leaving and closing rooms, and opening conversations.

use chat_client::Command;
use chat_protocol::server::UserInfo;
use chat_protocol::{RoomRef, UserName};

use crate::conversation::{self, OtherUser};
use crate::model::room::{JoinPlan, Membership, TuiRoom};
use crate::model::state::State;
use crate::reading::{navigation, read_marker};

/// The number of messages to load with a joined room: more than a screenful, but quick to load.
const JOIN_MESSAGES: usize = 100;

/// At the start of the client, opens these rooms and conversations, and shows one of them.
pub fn open_initial(state: &mut State, rooms: &[RoomRef], shown: Option<&RoomRef>) {
    for reference in rooms {
        let at = state.open(&reference.to_string());
        if !reference.is_direct() {
            state.rooms[at].join_plan = JoinPlan::Soon;
        }
    }
    if let Some(shown) = shown {
        let name = shown.to_string();
        state.active = match shown {
            // Fall back to the first room if the user has left the saved room in the meantime.
            RoomRef::Room(_) | RoomRef::Private(_) => state.index_of(&name).unwrap_or(0),
            RoomRef::Direct(_) | RoomRef::DirectUid(_) => state.open(&name),
        };
    }
    if let Some(room) = state.rooms.get_mut(state.active) {
        room.count.is_marked = state.device.marked_unread.as_ref() == Some(&room.name);
    }
    open_drafted_conversations(state);
    join_shown(state);
    open_outbox_rooms(state);
    state.number_rooms();
}

/// Joins the shown room, unless the client has done so.
pub(super) fn join_shown(state: &mut State) {
    let Some(shown) = state.rooms.get_mut(state.active) else {
        return;
    };
    shown.note_activity(state.now);
    let plan = shown.join_plan;
    if let Some(name) = shown.to_room_ref().filter(|_| plan != JoinPlan::Done) {
        shown.wants_membership |= plan == JoinPlan::WhenShown;
        join(state, state.active, &name);
    }
    if plan == JoinPlan::WhenShown {
        state.save_rooms();
    }
}

/// Shows a room at the user's wish, and joins it if the client is not in it yet.
pub fn enter(state: &mut State, room: &RoomRef) {
    let name = room.to_string();
    let known = state.index_of(&name);
    let at = state.open(&name);
    navigation::show_room(state, at);
    let refused = state.rooms[at].membership == Membership::Refused;
    if known.is_none() || refused {
        state.rooms[at].wants_membership = true;
        join(state, at, room);
        state.save_rooms();
    }
}

/// Requests to join the rooms that the node has refused, because the user has signed in as somebody else.
pub fn retry_refused(state: &mut State) {
    for at in 0..state.rooms.len() {
        let room = &state.rooms[at];
        if room.membership == Membership::Refused
            && let Ok(name) = RoomRef::parse(&room.name)
        {
            join(state, at, &name);
        }
    }
}

/// Requests to join the room at index `at`, and to get its newest messages.
pub fn join(state: &mut State, at: usize, name: &RoomRef) {
    join_with(state, at, name, JOIN_MESSAGES);
}

pub(super) fn join_with(state: &mut State, at: usize, name: &RoomRef, messages: usize) {
    let room = &mut state.rooms[at];
    room.membership = Membership::Joining;
    room.join_plan = JoinPlan::Done;
    room.fresh = true;
    state.tell_client([Command::Join {
        room: name.clone(),
        limit: Some(messages),
    }]);
}

/// Returns an error if closing the room would lose text in the composer, or a message or change that no node has
/// acknowledged.
pub fn check_closable(state: &State, at: usize) -> Result<(), String> {
    let left = &state.rooms[at];
    let mut panes = state
        .thread_panes()
        .filter(|pane| pane.room.name == left.name);
    if !left.composer.is_idle()
        || panes.any(|pane| !pane.room.composer.is_idle())
        || state.has_attached_in(at)
    {
        let title = left.title();
        return Err(format!(
            "your draft in {title} would be lost: send or clear it first"
        ));
    }
    let here = state
        .outbox
        .entries
        .iter()
        .filter(|own| own.room == left.name);
    let (failed, waiting): (Vec<_>, Vec<_>) = here.partition(|own| own.failed.is_some());
    let messages = waiting.iter().filter(|own| own.is_message()).count();
    let lost = match messages {
        0 if !waiting.is_empty() => "a change here is not sent yet, and would be lost".to_owned(),
        0 if !failed.is_empty() => {
            "failed messages here would be lost: /resend or /discard them first".to_owned()
        }
        0 => return Ok(()),
        1 => "a message here is not sent yet, and would be lost".to_owned(),
        n => format!("{n} messages here are not sent yet, and would be lost"),
    };
    Err(lost)
}

/// Shows the conversation with this user.
pub fn open_conversation(state: &mut State, name: &UserName) {
    let listed = state
        .directory
        .find(name.as_str())
        .filter(|person| !person.guest);
    let listed = listed.map(|person| UserInfo {
        name: person.name.clone(),
        uid: person.uid.clone(),
        away: false,
    });
    let user = state.user_called(name).cloned().or(listed);
    let open = state.rooms.len();
    // If the client knows the other user, use the name as spelled there, so that `bob` and `Bob` lead
    // to the same conversation.
    show_conversation(state, |state| match user {
        Some(user) => conversation::open_with(state, &user),
        None => {
            let label = format!("@{name}");
            conversation::find_by_label(state, &label).unwrap_or_else(|| state.open(&label))
        }
    });
    if let Some(begun) = state.rooms.get_mut(open) {
        // The name may have belonged to another user before. The room list reveals an earlier conversation with such a
        // previous owner, so request the list in order to show a warning.
        begun.is_begun = true;
        state.room_list.is_stale = true;
    }
}

/// Removes the room from the list. If it was the shown room, shows the room named in `back` instead, or else a
/// neighbour in the list.
pub fn close(state: &mut State, at: usize, back: Option<&str>) -> TuiRoom {
    read_marker::before_closing(state, at);
    if at == state.active {
        state.close_thread();
    }
    let room = state.rooms.remove(at);
    state
        .device
        .room_numbers
        .retain(|_, name| *name != room.name);
    state
        .drafts
        .threads
        .retain(|pane| pane.room.name != room.name);
    state.drop_room_requests(&room.name);
    state.outbox.entries.retain(|own| own.room != room.name);
    state
        .files
        .unsent
        .retain(|files| files.words.is_some() || !files.place.is_in(&room));
    if room.is_direct()
        && let Some(newest) = room.timeline.newest_ts()
    {
        state
            .room_list
            .closed_conversations
            .insert(room.name.clone(), newest);
    }
    match at.cmp(&state.active) {
        std::cmp::Ordering::Less => state.active -= 1,
        std::cmp::Ordering::Equal => {
            let back = back.and_then(|back| state.index_of(back));
            state.active = back.unwrap_or_else(|| next_active(&state.rooms, at));
            state.selection = None;
            navigation::show_room(state, state.active);
        }
        std::cmp::Ordering::Greater => {}
    }
    room
}

/// Returns the room to show after closing the room at index `gone`: the next room, or else the previous one. Chooses a
/// direct conversation only if no room is left: the user has not asked to see a conversation, and showing it would mark
/// it as read.
fn next_active(rooms: &[TuiRoom], gone: usize) -> usize {
    let is_room =
        |at: &usize| !rooms[*at].is_conversation() && rooms[*at].join_plan != JoinPlan::WhenShown;
    let next = (gone..rooms.len()).find(is_room);
    let before = || (0..gone).rev().find(is_room);
    let last = rooms.len().saturating_sub(1);
    next.or_else(before).unwrap_or(gone.min(last))
}

/// Calls `opened` to find or create a conversation, and shows that conversation. For a new conversation, remembers the
/// previously shown room, to which the client returns if the node reports that the other user does not exist.
pub fn show_conversation(state: &mut State, opened: impl FnOnce(&mut State) -> usize) {
    let count = state.rooms.len();
    let from = state.room().map(|room| room.name.clone());
    let at = opened(state);
    if state.rooms.len() > count {
        state.rooms[at].way_back = from;
    }
    navigation::show_room(state, at);
}

/// Opens the direct conversations that have saved drafts, so that the user finds the drafts again.
pub fn open_drafted_conversations(state: &mut State) {
    let drafts = state.drafts.unopened.iter();
    let direct = drafts.filter(|draft| draft.room.starts_with('@'));
    let direct: Vec<_> = direct
        .map(|draft| (draft.room.clone(), draft.with.clone()))
        .collect();
    for (room, with) in direct {
        let other = with.map(|uid| OtherUser { uid, name: None });
        conversation::open(state, &room, other.as_ref());
    }
}

/// Opens the rooms that have unsent messages or changes from an earlier run.
pub fn open_outbox_rooms(state: &mut State) {
    for mut own in std::mem::take(&mut state.outbox.entries) {
        let is_open = state.index_of(&own.room).is_some();
        let at = match own.with.take() {
            Some(uid) => {
                let other = OtherUser { uid, name: None };
                conversation::open(state, &own.room, Some(&other))
            }
            None => state.open(&own.room),
        };
        let room = &mut state.rooms[at];
        own.room = room.name.clone();
        own.with = room.with.clone();
        if !(is_open && room.join_plan == JoinPlan::Done)
            && let Ok(name) = RoomRef::parse(&own.room)
            && !name.is_direct()
        {
            join(state, at, &name);
        }
        state.outbox.entries.push(own);
    }
}
