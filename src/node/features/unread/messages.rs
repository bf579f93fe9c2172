//! The request `unread_messages`, with which a script catches up without joining a room or marking it as read.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use chat_common::lock::lock;
use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::requests::UnreadMessage;
use chat_protocol::{RoomKey, answer, request};

use super::counter::{Counter, Listed};
use super::counts::with_counter;
use super::open_lists::NextPage;
use crate::features::mentions::MessageFilter;
use crate::handler::{RequestContext, RequestError, existing_room};
use crate::store::{Page, StoreError};

/// The unread messages of each room, the newest first.
type ByRoom = BTreeMap<RoomKey, Vec<Listed>>;

/// All of a user's unread messages at one moment.
#[derive(Default)]
pub(super) struct UnreadList {
    /// In the order of the pages.
    messages: Vec<(RoomKey, Listed)>,
    counts: BTreeMap<RoomKey, u32>,
    mentions: u32,
    /// The rooms that have more than the counter takes.
    incomplete: Vec<RoomKey>,
}

pub(super) async fn messages(
    context: &RequestContext,
    asked: request::UnreadMessages,
) -> Result<answer::UnreadMessages, RequestError> {
    let shared = &context.shared;
    let filter = MessageFilter::of(context).with(None, None)?;
    let wanted = NextPage {
        session: context.user.session,
        room: existing_room(context, asked.room).await?,
        only_public: asked.only_public == Some(true),
        skip: asked.skip.unwrap_or(0) as usize,
    };
    let open = lock(&shared.unread().open_lists).take(&wanted, shared.steady());
    let asked = wanted.clone();
    let read = move |counter: &Counter<'_>| read_page(counter, &asked, open);
    let ((found, list), _) = with_counter(context, filter, read).await?;
    let mut entries = Vec::new();
    let mut rooms = BTreeMap::new();
    for (room, mut entry) in found {
        // Somebody may have taken the user out of a private room meanwhile.
        if context.check_still_visible(&room).is_ok() {
            context.view(&room).apply_to(&mut entry.message);
            rooms.insert(entry.message.room.clone(), list.counts[&room]);
            entries.push(entry);
        }
    }
    let passed = wanted.skip + entries.len();
    let incomplete = list.incomplete.iter();
    let answer = answer::UnreadMessages {
        entries,
        rooms,
        incomplete: incomplete.map(|room| context.room_label(room)).collect(),
        count: list.messages.len() as u32,
        mentions: list.mentions,
    };
    // Most clients stop after the first page, so only a later page keeps its list.
    if wanted.skip > 0 && passed < list.messages.len() {
        let next = NextPage {
            skip: passed,
            ..wanted
        };
        lock(&shared.unread().open_lists).keep(next, list, shared.steady());
    }
    Ok(answer)
}

/// Continues the `open` list if that still holds, and otherwise lists anew. Returns the page with its list.
fn read_page(
    counter: &Counter<'_>,
    wanted: &NextPage,
    open: Option<UnreadList>,
) -> Result<(Vec<(RoomKey, UnreadMessage)>, UnreadList), StoreError> {
    let may_list = |room: &RoomKey| {
        counter.shared.access().may_see(room, counter.uid)
            && (!wanted.only_public || is_public(counter, room))
    };
    if let Some(list) = open.filter(|list| list.counts.keys().all(may_list)) {
        match page(counter, &list, wanted.skip) {
            Ok(found) if found.iter().all(|(_, entry)| !entry.message.deleted) => {
                return Ok((found, list));
            }
            // A message has been deleted, or has expired.
            Ok(_) | Err(StoreError::NoSuchMessage) => {}
            Err(error) => return Err(error),
        }
    }
    let (by_room, incomplete) = list(counter, wanted.room.clone(), wanted.only_public)?;
    let list = in_order(by_room, incomplete);
    Ok((page(counter, &list, wanted.skip)?, list))
}

fn is_public(counter: &Counter<'_>, room: &RoomKey) -> bool {
    matches!(room, RoomKey::Room(name) if !counter.shared.access().is_private(name))
}

/// A muted room has only its mentions, unless it is the `named` one. Also returns the rooms that have more than the counter takes.
fn list(
    counter: &Counter<'_>,
    named: Option<RoomKey>,
    only_public: bool,
) -> Result<(ByRoom, Vec<RoomKey>), StoreError> {
    let muted = counter.shared.notifications().muted_rooms(counter.uid);
    let mut rooms = match &named {
        Some(room) => vec![room.clone()],
        None => counter.rooms_to_count()?,
    };
    rooms.retain(|room| !only_public || is_public(counter, room));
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
fn in_order(by_room: ByRoom, incomplete: Vec<RoomKey>) -> UnreadList {
    let mut list = UnreadList {
        incomplete,
        ..UnreadList::default()
    };
    let mut ordered = Vec::new();
    for (room, unread) in by_room {
        list.counts.insert(room.clone(), unread.len() as u32);
        for (age, listed) in unread.into_iter().enumerate() {
            list.mentions += u32::from(listed.is_mention);
            ordered.push((age, room.clone(), listed));
        }
    }
    ordered.sort_by_key(|(age, _, listed)| (!listed.is_mention, *age, Reverse(listed.ts)));
    let messages = ordered.into_iter().map(|(_, room, listed)| (room, listed));
    list.messages = messages.collect();
    list
}

fn page(
    counter: &Counter<'_>,
    list: &UnreadList,
    skip: usize,
) -> Result<Vec<(RoomKey, UnreadMessage)>, StoreError> {
    let wanted = list.messages.get(skip..).unwrap_or_default();
    let read = wanted.iter().map(|(_, listed)| {
        let message = counter.reader.message(&listed.id)?;
        message.ok_or(StoreError::NoSuchMessage)
    });
    let mut entries = Vec::new();
    for (message, (room, listed)) in Page::fill(read, HISTORY_MAX)?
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
        entries.push((room.clone(), entry));
    }
    Ok(entries)
}
