//! The request `unread_messages`, with which a script catches up without joining a room or marking it as read.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::requests::UnreadMessage;
use chat_protocol::{RoomKey, answer, request};

use super::counter::{Counter, Listed};
use super::counts::with_counter;
use crate::features::mentions::MessageFilter;
use crate::handler::{RequestContext, RequestError, existing_room};
use crate::store::{Page, StoreError};

/// The unread messages of each room, the newest first.
type ByRoom = BTreeMap<RoomKey, Vec<Listed>>;

pub(super) async fn messages(
    context: &RequestContext,
    asked: request::UnreadMessages,
) -> Result<answer::UnreadMessages, RequestError> {
    let filter = MessageFilter::of(context).with(None, None)?;
    let room = existing_room(context, asked.room).await?;
    let only_public = asked.only_public == Some(true);
    let skip = asked.skip.unwrap_or(0) as usize;
    let read = move |counter: &Counter<'_>| {
        let (by_room, incomplete) = list(counter, room, only_public)?;
        Ok((page(counter, &by_room, skip)?, by_room, incomplete))
    };
    let ((found, by_room, incomplete), _) = with_counter(context, filter, read).await?;
    let mut entries = Vec::new();
    let mut rooms = BTreeMap::new();
    for (room, mut entry) in found {
        // Somebody may have taken the user out of a private room meanwhile.
        if context.check_still_visible(&room).is_ok() {
            context.view(&room).apply_to(&mut entry.message);
            rooms.insert(entry.message.room.clone(), by_room[&room].len() as u32);
            entries.push(entry);
        }
    }
    let all = by_room.values().flatten();
    Ok(answer::UnreadMessages {
        entries,
        rooms,
        incomplete: incomplete
            .iter()
            .map(|room| context.room_label(room))
            .collect(),
        count: all.clone().count() as u32,
        mentions: all.filter(|listed| listed.is_mention).count() as u32,
    })
}

/// A muted room has only its mentions, unless it is the `named` one. Also returns the rooms that have more than the counter takes.
fn list(
    counter: &Counter<'_>,
    named: Option<RoomKey>,
    only_public: bool,
) -> Result<(ByRoom, Vec<RoomKey>), StoreError> {
    let shared = counter.shared;
    let muted = shared.notifications().muted_rooms(counter.uid);
    let mut rooms = match &named {
        Some(room) => vec![room.clone()],
        None => counter.rooms_to_count()?,
    };
    let is_public =
        |room: &RoomKey| matches!(room, RoomKey::Room(name) if !shared.access().is_private(name));
    rooms.retain(|room| !only_public || is_public(room));
    let mut by_room = ByRoom::new();
    let mut incomplete = Vec::new();
    for room in rooms {
        let counted = counter.list(room.clone())?;
        let mut unread = counted.listed.unwrap_or_default();
        if named.is_none() && muted.contains(&room) {
            unread.retain(|listed| listed.is_mention);
        } else if counted.is_incomplete {
            incomplete.push(room.clone());
        }
        by_room.insert(room, unread);
    }
    for (room, reply) in counter.held_replies()? {
        if let Some(unread) = by_room.get_mut(&room)
            && unread.iter().all(|listed| listed.id != reply.id)
        {
            unread.push(Listed {
                id: reply.id,
                ts: reply.ts,
                is_mention: true,
            });
        }
    }
    for unread in by_room.values_mut() {
        unread.sort_by_key(|listed| Reverse(listed.ts));
    }
    Ok((by_room, incomplete))
}

/// The rooms take turns, so that a busy one does not hide the others from a reader who stops early.
fn page(
    counter: &Counter<'_>,
    by_room: &ByRoom,
    skip: usize,
) -> Result<Vec<(RoomKey, UnreadMessage)>, StoreError> {
    let mut ordered = Vec::new();
    for (room, unread) in by_room {
        ordered.extend(
            unread
                .iter()
                .enumerate()
                .map(|(age, listed)| (age, room, listed)),
        );
    }
    ordered.sort_by_key(|(age, _, listed)| (!listed.is_mention, *age, Reverse(listed.ts)));
    let wanted = ordered.get(skip..).unwrap_or_default();
    let read = wanted.iter().map(|(_, _, listed)| {
        let message = counter.reader.message(&listed.id)?;
        message.ok_or(StoreError::NoSuchMessage)
    });
    let mut entries = Vec::new();
    for (message, (_, room, listed)) in Page::fill(read, HISTORY_MAX)?
        .messages
        .into_iter()
        .zip(wanted)
    {
        let thread = counter.thread(room, &message.id)?;
        let entry = UnreadMessage {
            thread: thread
                .map(|own| own.thread.id.clone())
                .filter(|first| *first != message.id),
            mention: listed.is_mention,
            message,
        };
        entries.push(((*room).clone(), entry));
    }
    Ok(entries)
}
