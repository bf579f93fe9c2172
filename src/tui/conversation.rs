//! Direct conversations: who the other user is, and which label the conversation has.
//!
//! The label is the conversation's name in the protocol: `@bob` while the other user is named bob, and `@=` followed by
//! that user's id after somebody else has taken the name. As soon as the other user's id is known, the conversation
//! belongs to that id: messages in it go to that user and to nobody else, even if another user takes the name.
//!
//! Invariant: no two conversations share a label or a user.

use chat_protocol::server::{Message, MessageUpdate, UserInfo};
use chat_protocol::{Nonce, Uid};

use crate::model::room::{TuiRoom, partner_key};
use crate::model::state::State;
use crate::model::state::requests::ListPurpose;
use crate::model::unsent;
use crate::text::sanitize::sanitize_text;

/// The other user of a conversation, as a frame from the node describes them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OtherUser {
    pub uid: Uid,
    /// The user's name at the time of the frame, if the frame has it.
    pub name: Option<String>,
}

/// Returns the author of a message, or `None` if the signed-in user wrote it.
pub fn author(state: &State, message: &Message) -> Option<OtherUser> {
    (!state.is_me(&message.uid)).then(|| OtherUser {
        uid: message.uid.clone(),
        name: Some(message.from.clone()),
    })
}

/// Returns the author of the newest message that the signed-in user did not write.
pub fn any_author(state: &State, messages: &[Message]) -> Option<OtherUser> {
    let mut newest_first = messages.iter().rev();
    newest_first.find_map(|message| author(state, message))
}

/// Returns the index of the open room or conversation for a `label` from the node. `other` is the other user of the
/// conversation, if the node has named one.
pub fn resolve(state: &mut State, label: &str, other: Option<&OtherUser>) -> Option<usize> {
    if !label.starts_with('@') {
        return state.index_of(label);
    }
    let labelled = uid_of(label);
    let at = match labelled.as_ref().or(other.map(|other| &other.uid)) {
        Some(uid) => find_by_uid(state, uid).or_else(|| {
            let at = find_by_label(state, label)?;
            state.rooms[at].with.is_none().then_some(at)
        })?,
        None => find_by_label(state, label)?,
    };
    apply_identity(state, at, label, other)
}

/// Applies the label and the other user from a node's response to the conversation at index `at`. Returns the
/// conversation's index, which changes if two entries for the same conversation are merged. Returns `None` if the
/// conversation is already bound to a different user id.
pub fn apply_identity(
    state: &mut State,
    at: usize,
    label: &str,
    other: Option<&OtherUser>,
) -> Option<usize> {
    if !state.rooms.get(at)?.is_direct() || !label.starts_with('@') {
        return Some(at);
    }
    let labelled = uid_of(label);
    let uid = labelled.as_ref().or(other.map(|other| &other.uid));
    let mut at = at;
    match (uid, &state.rooms[at].with) {
        (Some(uid), Some(with)) if uid != with => return None,
        (Some(uid), None) => match find_by_uid(state, uid) {
            Some(known) => at = merge(state, at, known),
            None => {
                state.rooms[at].with = Some(uid.clone());
                update_outbox(state, at);
                state.restore_drafts(at);
            }
        },
        (Some(_), Some(_)) | (None, _) => {}
    }
    if let Some(name) = other.and_then(|other| other.name.clone()) {
        state.rooms[at].called = Some(name);
    }
    Some(set_label(state, at, label))
}

/// Opens the conversation for a `label` from the node, unless it is open. If an older conversation with a different
/// person still has this label, the older conversation is relabelled `@=uid`, with that person's id.
pub fn open(state: &mut State, label: &str, other: Option<&OtherUser>) -> usize {
    if let Some(at) = resolve(state, label, other) {
        return at;
    }
    let before = find_by_label(state, label);
    if let Some(before) = before {
        release_name(state, before);
    }
    let at = state.open(label);
    let room = &mut state.rooms[at];
    room.with = uid_of(label).or_else(|| other.map(|other| other.uid.clone()));
    room.called = other.and_then(|other| other.name.clone());
    state.restore_drafts(at);
    if before.is_some() {
        add_different_user_note(state, at);
    }
    at
}

/// Warns that `name` has passed to a different person. Call this after finding an earlier conversation with the name's
/// previous owner. The warning appears only if the user has just opened a conversation by typing this name, and the new
/// owner has not written in it yet.
pub fn warn_if_name_reused(state: &mut State, name: &str) {
    let Some(at) = find_by_label(state, &format!("@{name}")) else {
        return;
    };
    let room = &state.rooms[at];
    let theirs = |message: &Message| {
        state
            .me
            .as_ref()
            .is_some_and(|me| !me.is_author_of(message))
    };
    let is_new = !room.timeline.messages_newest_first().any(theirs);
    if std::mem::take(&mut state.rooms[at].is_begun) && is_new {
        add_different_user_note(state, at);
    }
}

fn add_different_user_note(state: &mut State, at: usize) {
    let now = state.now;
    let room = &mut state.rooms[at];
    let text = format!("this is a different {} than before", room.title());
    room.timeline.add_note(now, text, true);
}

/// Opens the conversation with a user whose current name is known.
pub fn open_with(state: &mut State, user: &UserInfo) -> usize {
    let other = OtherUser {
        uid: user.uid.clone(),
        name: Some(user.name.clone()),
    };
    open(state, &format!("@{}", user.name), Some(&other))
}

/// Returns the index of the conversation with this label. If there is none, also accepts a look-alike label, such as
/// `@Bob` for `@bob`.
pub fn find_by_label(state: &State, label: &str) -> Option<usize> {
    let known = state.rooms.iter().position(|room| room.name == label);
    known.or_else(|| {
        let key = partner_key(label)?;
        state.rooms.iter().position(|room| room.is_named(&key))
    })
}

/// Returns the index of the room of the unacknowledged outbox entry with this nonce, if there is such an entry.
pub fn room_awaiting(state: &State, nonce: &Nonce) -> Option<usize> {
    state.index_of(&unsent::find(state, nonce)?.room)
}

/// Returns the room of the message that an update changes.
pub fn room_of_update(state: &mut State, update: &MessageUpdate) -> Option<usize> {
    if !update.room.starts_with('@') {
        return state.index_of(&update.room);
    }
    let holds = |room: &TuiRoom| room.is_direct() && room.timeline.message(&update.id).is_some();
    if let Some(at) = state.rooms.iter().position(holds) {
        return Some(at);
    }
    let uid = update.id.uid();
    let other = (!state.is_me(&uid)).then_some(OtherUser { uid, name: None });
    resolve(state, &update.room, other.as_ref())
}

/// Updates a conversation after its other user has changed their name.
pub fn user_renamed(state: &mut State, uid: &Uid, to: &str) {
    if let Some(at) = find_by_uid(state, uid) {
        state.rooms[at].called = Some(to.to_owned());
        set_label(state, at, &format!("@{to}"));
    }
}

fn uid_of(label: &str) -> Option<Uid> {
    let uid = label.strip_prefix("@=")?;
    Uid::parse(uid).ok()
}

fn find_by_uid(state: &State, uid: &Uid) -> Option<usize> {
    let theirs = |room: &TuiRoom| room.with.as_ref() == Some(uid);
    state.rooms.iter().position(theirs)
}

/// Gives the conversation this label, and returns its index. The index can change, because a conversation that already
/// has the label is merged into this one.
fn set_label(state: &mut State, at: usize, label: &str) -> usize {
    if state.rooms[at].name == label {
        return at;
    }
    let mut at = at;
    if let Some(other) = find_by_label(state, label).filter(|other| *other != at) {
        if state.rooms[other].with.is_some() {
            release_name(state, other);
        } else {
            at = merge(state, other, at);
        }
    }
    if label.starts_with("@=") && !state.rooms[at].name.starts_with("@=") {
        add_former_name_note(state, at);
        // Another user has the old name now, and may have sent messages while this client was offline. The room list
        // shows whether they did, so request it.
        state.room_list.is_stale = true;
    }
    rename(state, at, label);
    at
}

/// Saves the outbox and requests the room list, if a handler has asked for that. The client
/// calls this after each event.
pub fn follow_up(state: &mut State) {
    if std::mem::take(&mut state.outbox.needs_saving) {
        state.save_outbox();
    }
    if state.is_online() && std::mem::take(&mut state.room_list.is_stale) {
        state.ask_rooms(ListPurpose::Refresh);
    }
}

fn update_outbox(state: &mut State, at: usize) {
    let room = &state.rooms[at];
    for own in state
        .outbox
        .entries
        .iter_mut()
        .filter(|own| own.room == room.name)
    {
        own.with.clone_from(&room.with);
        state.outbox.needs_saving = true;
    }
}

/// Relabels the conversation from `@name` to `@=uid`, because the name now belongs to a different person.
fn release_name(state: &mut State, at: usize) {
    if let Some(uid) = state.rooms[at].with.clone() {
        add_former_name_note(state, at);
        rename(state, at, &format!("@={uid}"));
    }
}

fn add_former_name_note(state: &mut State, at: usize) {
    let now = state.now;
    let room = &mut state.rooms[at];
    let name = room.name.trim_start_matches('@').to_owned();
    let text = format!(
        "{} is not their name any more; your messages here still reach only them",
        sanitize_text(&name, false)
    );
    room.timeline.add_note(now, text, true);
    room.called.get_or_insert(name);
}

pub(crate) fn rename(state: &mut State, at: usize, label: &str) {
    let old = std::mem::replace(&mut state.rooms[at].name, label.to_owned());
    state.retain_room_requests(|room, _| {
        if *room == old {
            label.clone_into(room);
        }
        true
    });
    for own in state
        .outbox
        .entries
        .iter_mut()
        .filter(|own| own.room == old)
    {
        label.clone_into(&mut own.room);
    }
    for files in state
        .files
        .unsent
        .iter_mut()
        .filter(|files| files.place.room == old)
    {
        label.clone_into(&mut files.place.room);
    }
    for pane in state
        .thread_panes_mut()
        .filter(|pane| pane.room.name == old)
    {
        label.clone_into(&mut pane.room.name);
    }
    state.move_room_number(&old, label);
    for visit in state
        .personal
        .visits
        .iter_mut()
        .filter(|visit| visit.room == old)
    {
        label.clone_into(&mut visit.room);
    }
    let ways_back = state.rooms.iter_mut().map(|room| &mut room.way_back);
    for way in ways_back.chain([&mut state.shown_before]) {
        if way.as_ref() == Some(&old) {
            *way = Some(label.to_owned());
        }
    }
    update_outbox(state, at);
}

/// Merges two entries for the same conversation: moves the content of `from` into `into`. Returns the index of the
/// merged entry.
fn merge(state: &mut State, from: usize, into: usize) -> usize {
    let name = state.rooms[into].name.clone();
    let old = state.rooms[from].name.clone();
    // Drop the pending history requests of `from`: their pages would not be contiguous with the messages loaded in
    // `into`.
    state.retain_room_requests(|room, _| *room != old);
    rename(state, from, &name);
    let gone = state.rooms.remove(from);
    let at = if from < into { into - 1 } else { into };
    let shown = state.active;
    state.active = match shown {
        _ if shown == from => at,
        _ if shown > from => shown - 1,
        _ => shown,
    };
    if shown == from {
        state.selection = None;
    }
    let room = &mut state.rooms[at];
    room.unread += gone.unread;
    room.count.unread += gone.count.unread;
    room.count.live.extend(gone.count.live);
    room.count.is_stale = true;
    room.held.merge(&gone.held);
    let said: Vec<Message> = gone.timeline.messages_newest_first().cloned().collect();
    for message in said {
        room.timeline.insert_live(message);
    }
    if room.composer.is_idle() {
        room.composer = gone.composer;
        room.draft = gone.draft;
    } else if let Some(written) = gone.composer.snapshot() {
        room.composer.restore(written);
    }
    room.way_back = room.way_back.take().or(gone.way_back);
    at
}
