//! Chooses the replies for an offline copy. They have limits of their own, so that a busy thread displaces neither the room's
//! messages nor the corrections of a pinned runbook.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use chat_protocol::register::MessageKey;
use chat_protocol::requests::PIN;
use chat_protocol::requests::offline_copy::{
    CopiedThreads, NEWEST_MAX, PIN_REPLIES_MAX, REPLIES_MAX,
};
use chat_protocol::server::Message;
use chat_protocol::{MessageId, RoomKey, Ts};

use crate::store::{Broadcasts, Reader, StoreError};

/// Returns the room's newest own messages with the newest replies among them, and from when on it has all of the former.
pub(super) fn newest(
    reader: &Reader,
    rooms: &[RoomKey],
    broadcasts: &Broadcasts,
) -> Result<(Vec<Message>, Ts), StoreError> {
    let mut own = Vec::new();
    let mut replies = Vec::new();
    let broadcasts = Vec::from_iter(rooms.iter().filter_map(|room| broadcasts.get(room)));
    let is_broadcast = |id: &MessageId| {
        broadcasts
            .iter()
            .any(|keys| keys.contains(&MessageKey::of(id)))
    };
    for room in rooms {
        let own_max = own.len() + NEWEST_MAX;
        let replies_max = replies.len() + REPLIES_MAX;
        reader.scan_backward(room, Ts(0)..Ts(i64::MAX), |message| {
            if message.reply_to.is_none()
                || (!broadcasts.is_empty() && is_broadcast(&message.id()?))
            {
                own.push(reader.whole_message(message)?);
            } else if replies.len() < replies_max {
                replies.push(reader.whole_message(message)?);
            }
            Ok(if own.len() > own_max {
                ControlFlow::Break(())
            } else {
                ControlFlow::Continue(())
            })
        })?;
    }
    for messages in [&mut own, &mut replies] {
        messages.sort_by_key(|message| Reverse((message.ts, message.origin.clone(), message.seq)));
    }
    let from = own
        .get(NEWEST_MAX)
        .map_or(Ts(0), |left| left.ts.just_after());
    let newest_replies = replies.into_iter().take(REPLIES_MAX);
    own.extend(newest_replies);
    own.retain(|message| message.ts >= from);
    Ok((own, from))
}

/// Adds the first message of each reply's thread, and the newest replies in the threads of the pins.
pub(super) fn add_context(
    reader: &Reader,
    rooms: &[RoomKey],
    messages: &mut Vec<Message>,
) -> Result<(), StoreError> {
    let mut wanted = BTreeSet::new();
    let mut pinned = BTreeMap::new();
    let mut replies = Vec::new();
    for message in messages.iter() {
        let is_pinned = message.reactions.contains_key(PIN);
        if (is_pinned || message.reply_to.is_some())
            && let Some(thread) = reader.thread(rooms, &message.id)?
        {
            wanted.insert(thread.id.clone());
            pinned.extend(is_pinned.then(|| (thread.id.clone(), thread)));
        }
    }
    for thread in pinned.values() {
        replies.extend(reader.newest_replies(thread, REPLIES_MAX)?);
    }
    replies.sort_by(|one, other| other.cmp(one));
    replies.truncate(PIN_REPLIES_MAX);
    wanted.extend(replies.into_iter().map(|(_, id)| id));
    for message in messages.iter() {
        wanted.remove(&message.id);
    }
    messages.extend(read_all(reader, wanted.into_iter())?);
    Ok(())
}

/// Returns `None` if no message is in a thread.
pub(super) fn describe(
    reader: &Reader,
    rooms: &[RoomKey],
    messages: &[Message],
) -> Result<Option<CopiedThreads>, StoreError> {
    let parents = BTreeMap::from_iter(
        messages
            .iter()
            .map(|message| (message.id.clone(), message.reply_to.as_ref())),
    );
    let mut threads = CopiedThreads::default();
    for (id, thread) in reader.threads(rooms, &Vec::from_iter(parents.keys().cloned()))? {
        threads
            .replies
            .insert(thread.id.to_string(), thread.replies);
        let Some(parent) = parents[&id].filter(|_| id != thread.id) else {
            continue;
        };
        if *parent != thread.id {
            threads.roots.insert(id.to_string(), thread.id);
        }
        if reader.is_broadcast(rooms, &id)? {
            threads.broadcasts.push(id);
        }
    }
    Ok(Some(threads).filter(|threads| !threads.replies.is_empty()))
}

fn read_all(
    reader: &Reader,
    ids: impl Iterator<Item = MessageId>,
) -> Result<Vec<Message>, StoreError> {
    ids.filter_map(|id| reader.message(&id).transpose())
        .collect()
}
