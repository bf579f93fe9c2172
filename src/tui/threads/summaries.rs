//! Keeps the summaries of the shown room's threads current, and folds replies out of the room.

use std::collections::{BTreeMap, HashSet};

use chat_protocol::requests::ThreadSummary;
use chat_protocol::server::Message;
use chat_protocol::{MessageId, request};

use crate::model::selection::MessageTarget;
use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::model::timeline::WINDOW_ITEMS_MAX;
use crate::reading::reader;

/// The number of messages in one request, which then stays well below the longest line that a node accepts.
const ASKED_MAX: usize = 100;

/// Maximum number of replies to fold. They stay loaded, and must leave enough of the window for messages that are shown.
const FOLDED_MAX: usize = WINDOW_ITEMS_MAX * 2 / 5;

/// Notes messages whose threads may have changed. For a room that is not shown, the client asks later.
pub fn mark_due(state: &mut State, at: usize, ids: impl IntoIterator<Item = MessageId>) {
    let is_shown = at == state.active && state.has_current_node();
    let threads = &mut state.rooms[at].details.threads;
    threads.due.extend(ids);
    if !threads.due.is_empty() && (!is_shown || threads.due.len() > WINDOW_ITEMS_MAX) {
        threads.due.clear();
        threads.is_current = false;
    }
}

pub fn message_arrived(state: &mut State, at: usize, message: &Message) {
    if message.reply_to.is_some() {
        mark_due(state, at, [message.id.clone()]);
    }
}

pub fn message_deleted(state: &mut State, at: usize, id: &MessageId) {
    let room = &mut state.rooms[at];
    let threads = &mut room.details.threads;
    match threads.roots.get(id).cloned() {
        Some(root) => mark_due(state, at, [root]),
        // A message that is not loaded may be a reply in any thread.
        None => {
            threads.is_current &= room
                .timeline
                .post(id)
                .is_some_and(|post| post.message.reply_to.is_none())
        }
    }
}

/// Requests the summaries that are due in the shown room. The client calls this after each event.
pub fn request(state: &mut State) {
    let can_ask = state.is_online() && state.has_current_node() && !state.is_asking(Topic::Threads);
    let room = state.rooms.get_mut(state.active);
    let Some(room) = room.filter(|room| can_ask && room.is_entered()) else {
        return;
    };
    let (timeline, threads) = (&room.timeline, &mut room.details.threads);
    if !std::mem::replace(&mut threads.is_current, true) {
        threads.due = timeline
            .messages_newest_first()
            .map(|message| message.id.clone())
            .collect();
        threads.due.reverse();
    }
    let ids = threads
        .due
        .split_off(threads.due.len().saturating_sub(ASKED_MAX));
    if let Some(reference) = room.to_room_ref().filter(|_| !ids.is_empty()) {
        let (name, asked, room) = (room.name.clone(), ids.clone(), reference);
        let _ = state
            .ask_node(request::Threads { room, ids })
            .about(Topic::Threads)
            .quietly()
            .then(move |state, it| apply(state, &name, &asked, it.threads, it.roots));
    }
}

/// Applies the node's answer for the messages `ids`.
fn apply(
    state: &mut State,
    room: &str,
    ids: &[MessageId],
    summaries: Vec<ThreadSummary>,
    roots: BTreeMap<String, MessageId>,
) {
    let Some(room) = state.find(room) else { return };
    let (timeline, threads) = (&room.timeline, &mut room.details.threads);
    for id in ids {
        threads.summaries.remove(id);
    }
    threads.summaries.extend(
        summaries
            .into_iter()
            .map(|summary| (summary.id.clone(), summary)),
    );
    threads.roots.extend(
        roots
            .into_iter()
            .filter_map(|(id, root)| Some((MessageId::parse(&id).ok()?, root))),
    );
    threads
        .summaries
        .retain(|id, summary| summary.replies > 0 && timeline.post(id).is_some());
    threads.roots.retain(|id, _| timeline.post(id).is_some());
    if state.device.folds_replies {
        fold(state);
    }
}

/// Folds or unfolds the shown room's replies, as the setting says. A reply stays in the room if it calls the user, or if
/// the first message, which leads to it, is not there.
pub fn fold(state: &mut State) {
    let Some(room) = state.rooms.get(state.active) else {
        return;
    };
    let selected = state.selection.as_ref().map(|selection| &selection.target);
    let is_folded = |message: &&Message| {
        let root = room.details.threads.roots.get(&message.id);
        state.device.folds_replies
            && root
                .and_then(|root| room.timeline.post(root))
                .is_some_and(|root| !root.ignored)
            && room.found.as_ref() != Some(&message.id)
            && !matches!(selected, Some(MessageTarget::Post(id)) if *id == message.id)
            && !state.is_addressed_by(message, true)
    };
    let folded = room
        .timeline
        .messages_newest_first()
        .filter(is_folded)
        .take(FOLDED_MAX);
    let folded: HashSet<MessageId> = folded.map(|message| message.id.clone()).collect();
    let found = room.found.clone();
    state.rooms[state.active].timeline.fold_replies(folded);
    if state.selection.is_none() && found.is_none() {
        reader::snap_to_newest(state);
    }
}
