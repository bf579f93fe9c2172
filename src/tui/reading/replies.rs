//! Folds the shown room's replies into their threads.
//!
//! A thread with unread replies or a new mention gets one pointer line, in the place of its last reply. Without a mention,
//! it needs none if its first message is new too, or stands right above.

use std::collections::HashMap;

use chat_protocol::MessageId;
use chat_protocol::health::ALARMS_APP_UID;
use chat_protocol::requests::{NamedUser, ThreadSummary, URGENT_SIGN};
use chat_protocol::server::Message;

use crate::layout;
use crate::model::room::TuiRoom;
use crate::model::state::State;
use crate::model::timeline::folded::{FoldInputs, FoldedReplies, ThreadPointer};
use crate::model::timeline::{HistoryEdge, position_of};

/// A summary names this many people, as the node's does.
const PEOPLE_MAX: usize = 5;

/// Folds again if anything has changed. The client calls this after each event, and before it scrolls to a new page.
pub(crate) fn fold(state: &mut State) {
    note_read_threads(state);
    let Some(room) = state.rooms.get(state.active) else {
        return;
    };
    let beside = state
        .thread
        .as_ref()
        .filter(|_| layout::has_thread_column(state.window.size));
    let open_thread = beside.map(|pane| &pane.root);
    let unread = state
        .attention
        .unread_threads
        .iter()
        .filter(|thread| thread.room == room.name);
    let inputs = FoldInputs {
        unread_threads: unread
            .map(|thread| (thread.id.clone(), thread.unread))
            .collect(),
        open_thread: open_thread.cloned(),
        is_on: state.folds_replies_in(room),
        first_unread: room.first_unread.clone(),
        urgent_messages: state.attention.urgent.len(),
        groups: state.attention.groups.len(),
    };
    if room.timeline.folded.inputs.as_ref() == Some(&inputs) {
        return;
    }
    let threads = if inputs.is_on {
        by_thread(room, room.timeline.messages_newest_first())
    } else {
        HashMap::new()
    };
    let mut folded = FoldedReplies {
        inputs: Some(inputs),
        has_dropped: room.timeline.folded.has_dropped,
        ..FoldedReplies::default()
    };
    let mut summaries = Vec::new();
    for (root, mut replies) in threads {
        summaries.extend(missing_summary(room, root, &replies));
        replies.retain(|reply| !is_always_shown(state, reply));
        folded
            .hidden
            .extend(replies.iter().map(|reply| reply.id.clone()));
        replies.retain(|reply| {
            !reply.deleted && !state.filters.ignored.hides(&reply.uid, &reply.from)
        });
        if open_thread != Some(root)
            && let Some((last, pointer)) = replies.last().zip(pointer(state, room, root, &replies))
        {
            folded.hidden.remove(&last.id);
            folded.pointers.insert(last.id.clone(), pointer);
        }
    }
    let room = &mut state.rooms[state.active];
    room.timeline.folded = folded;
    room.details.threads.summaries.extend(
        summaries
            .into_iter()
            .map(|summary| (summary.id.clone(), summary)),
    );
    if room.timeline.newer == HistoryEdge::End
        && room
            .top_item()
            .is_some_and(|top| room.timeline.from(top).next().is_none())
    {
        room.scroll_to_newest();
    }
}

/// A thread that is no longer unread may have been read on another device. Its mentions then need no pointer either.
fn note_read_threads(state: &mut State) {
    let Some(room) = state.rooms.get_mut(state.active) else {
        return;
    };
    for (last, pointer) in &room.timeline.folded.pointers {
        if pointer.new_replies > 0
            && state
                .attention
                .unread_threads
                .iter()
                .all(|thread| thread.id != pointer.root)
            && let Some(last) = room.timeline.position(last)
        {
            room.details
                .threads
                .seen
                .insert(pointer.root.clone(), last.ts);
        }
    }
}

/// Groups the replies among `messages` by their thread's first message, the oldest first. Until the node has named that
/// message, the oldest known ancestor stands for it.
pub(crate) fn by_thread<'a>(
    room: &'a TuiRoom,
    messages: impl Iterator<Item = &'a Message>,
) -> HashMap<&'a MessageId, Vec<&'a Message>> {
    let mut replies = Vec::from_iter(messages.filter(|message| message.reply_to.is_some()));
    replies.sort_by_key(|reply| reply.ts);
    let mut roots = HashMap::new();
    let mut threads = HashMap::<_, Vec<_>>::new();
    for reply in replies {
        let by_parent = reply
            .reply_to
            .as_ref()
            .map(|parent| roots.get(parent).copied().unwrap_or(parent));
        if let Some(root) = room
            .details
            .threads
            .roots
            .get(&reply.id)
            .or(by_parent)
            .filter(|root| **root != reply.id)
        {
            roots.insert(&reply.id, root);
            threads.entry(root).or_default().push(reply);
        }
    }
    threads
}

/// Returns the first message of the thread to which a message belongs, as far as the client knows.
pub(crate) fn root_of(room: &TuiRoom, id: &MessageId) -> MessageId {
    let mut threads = by_thread(room, room.timeline.messages_newest_first()).into_iter();
    let found = threads.find(|(_, replies)| replies.iter().any(|reply| reply.id == *id));
    found.map_or(id, |(root, _)| root).clone()
}

fn is_always_shown(state: &State, reply: &Message) -> bool {
    reply.uid.as_str() == ALARMS_APP_UID
        || state.is_broadcast(&reply.id)
        || reply.reactions.contains_key(URGENT_SIGN)
        || state.urgent_message(&reply.id).is_some()
}

fn pointer(
    state: &State,
    room: &TuiRoom,
    root: &MessageId,
    replies: &[&Message],
) -> Option<ThreadPointer> {
    let is_unread = |message: &Message| {
        room.first_unread
            .as_ref()
            .is_some_and(|line| position_of(message) >= *line)
    };
    let unread = state.unread_thread(root);
    let threads = &room.details.threads;
    let first_unread =
        unread.and_then(|thread| room.timeline.position(thread.first_unread.as_ref()?));
    let from = replies.iter().position(|reply| match first_unread {
        Some(first) => reply.ts >= first.ts,
        None => {
            (is_unread(reply) || threads.live_mentions.contains(&reply.id))
                && threads.seen.get(root) < Some(&reply.ts)
        }
    });
    let new = Vec::from_iter(
        replies[from.unwrap_or(replies.len())..]
            .iter()
            .filter(|reply| !state.is_me(&reply.uid)),
    );
    let mentions = new.iter().filter(|reply| state.is_named_in(reply, true));
    let mentions = Vec::from_iter(mentions.map(|reply| reply.id.clone()));
    let first = room.timeline.post(root).filter(|post| !post.ignored);
    let last = replies.last()?.ts;
    let is_apart = |first: &Message| {
        room.timeline
            .messages_newest_first()
            .any(|message| message.reply_to.is_none() && first.ts < message.ts && message.ts < last)
    };
    let is_needed = !mentions.is_empty()
        || first.is_none_or(|first| {
            !is_unread(&first.message) && unread.is_some() && is_apart(&first.message)
        });
    is_needed.then(|| ThreadPointer {
        root: root.clone(),
        new_replies: unread.map_or(0, |thread| thread.unread),
        first_new: new.first().map(|reply| reply.id.clone()),
        mentions,
    })
}

/// Summarizes the loaded replies if the node has not counted them yet, for example in an outage.
fn missing_summary(
    room: &TuiRoom,
    root: &MessageId,
    replies: &[&Message],
) -> Option<ThreadSummary> {
    let replies = Vec::from_iter(replies.iter().filter(|reply| !reply.deleted));
    let count = replies.len() as u32;
    let last = replies.last()?.ts;
    if room
        .details
        .threads
        .summaries
        .get(root)
        .is_some_and(|known| known.replies >= count)
    {
        return None;
    }
    Some(ThreadSummary {
        id: root.clone(),
        replies: count,
        people: authors(replies.into_iter().copied()),
        last,
    })
}

/// Returns the people whom the summary of these replies names.
pub(crate) fn authors<'a>(replies: impl Iterator<Item = &'a Message>) -> Vec<NamedUser> {
    let mut people: Vec<NamedUser> = Vec::new();
    for reply in replies {
        if people.len() < PEOPLE_MAX && people.iter().all(|person| person.uid != reply.uid) {
            people.push(NamedUser {
                name: reply.from.clone(),
                uid: reply.uid.clone(),
            });
        }
    }
    people
}
