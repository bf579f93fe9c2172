//! Keeps the summaries of the shown room's threads current.

use std::collections::{BTreeMap, HashSet};

use chat_protocol::requests::ThreadSummary;
use chat_protocol::server::Message;
use chat_protocol::{MessageId, request};

use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::model::timeline::WINDOW_ITEMS_MAX;

/// The number of messages in one request, which then stays well below the longest line that a node accepts.
const ASKED_MAX: usize = 100;

/// Notes messages whose threads may have changed. For a room that is not shown, the client asks later.
pub fn mark_due(state: &mut State, at: usize, ids: impl IntoIterator<Item = MessageId>) {
    let is_shown = at == state.active && state.counting.has_answer;
    let threads = &mut state.rooms[at].details.threads;
    threads.due.extend(ids);
    if !threads.due.is_empty() && (!is_shown || threads.due.len() > WINDOW_ITEMS_MAX) {
        threads.due.clear();
        threads.is_current = false;
    }
}

pub fn message_arrived(state: &mut State, at: usize, message: &Message) {
    if message.reply_to.is_some() {
        if at == state.active && state.is_named_in(message, true) {
            state.rooms[at]
                .details
                .threads
                .live_mentions
                .insert(message.id.clone());
        }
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

/// Notes that a reply was also sent to its room.
pub fn broadcast(state: &mut State, room: &str, id: MessageId) {
    if let Some(room) = state.find(room) {
        room.details.threads.broadcasts.insert(id);
        room.timeline.folded.inputs = None;
    }
}

/// Requests the summaries that are due in the shown room. The client calls this after each event.
pub fn request(state: &mut State) {
    let can_ask = state.has_node() && state.counting.has_answer && !state.is_asking(Topic::Threads);
    let room = state.rooms.get_mut(state.active);
    let Some(room) = room.filter(|room| can_ask && room.is_entered()) else {
        return;
    };
    let timeline = &room.timeline;
    let threads = &mut room.details.threads;
    if !std::mem::replace(&mut threads.is_current, true) {
        threads.due = timeline
            .messages_newest_first()
            .map(|message| message.id.clone())
            .collect();
        threads.due.reverse();
    }
    // The user sees the replies of the open thread, so its summary can wait until the thread is closed.
    if let Some(pane) = &state.thread
        && threads
            .due
            .iter()
            .all(|id| *id != pane.root && pane.room.timeline.post(id).is_some())
    {
        return;
    }
    let ids = threads
        .due
        .split_off(threads.due.len().saturating_sub(ASKED_MAX));
    if let Some(reference) = room.to_room_ref().filter(|_| !ids.is_empty()) {
        let name = room.name.clone();
        let asked = ids.clone();
        let room = reference;
        let _ = state
            .ask_in_background(request::Threads { room, ids })
            .about(Topic::Threads)
            .quietly()
            .then(move |state, answer| {
                for id in answer.broadcasts.into_iter().flatten() {
                    broadcast(state, &name, id);
                }
                apply(state, &name, &asked, answer.threads, answer.roots);
            });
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
    let timeline = &room.timeline;
    let threads = &mut room.details.threads;
    for id in ids {
        threads.summaries.remove(id);
        if timeline
            .message(id)
            .is_some_and(|message| message.reply_to.is_some())
        {
            threads.roots.insert(id.clone(), id.clone());
        }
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
    threads.roots.retain(|id, _| timeline.post(id).is_some());
    threads
        .live_mentions
        .retain(|id| timeline.post(id).is_some());
    threads.broadcasts.retain(|id| timeline.post(id).is_some());
    let with_replies: HashSet<&MessageId> = threads.roots.values().collect();
    threads.summaries.retain(|id, summary| {
        summary.replies > 0 && (timeline.post(id).is_some() || with_replies.contains(id))
    });
    room.timeline.folded.inputs = None;
}
