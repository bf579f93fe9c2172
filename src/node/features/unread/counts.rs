//! The request `unread`, and the counts that other features need.

use std::sync::Arc;

use chat_protocol::register::{MessageKey, Register};
use chat_protocol::requests::RoomUnread;
use chat_protocol::server::Message;
use chat_protocol::{RoomKey, Uid, VersionVector, answer, request};

use super::counter::{Cache, Counter};
use crate::features::mentions::MessageFilter;
use crate::features::rooms;
use crate::handler::pagination::{self, Page};
use crate::handler::{RequestContext, RequestError, existing_room};
use crate::shared::Shared;
use crate::store::{Reader, StoreError};

/// Answers `unread`.
pub(super) async fn counts(
    context: &RequestContext,
    request::Unread {
        room,
        after,
        words,
        ignore,
        folded,
    }: request::Unread,
) -> Result<answer::Unread, RequestError> {
    let mut filter = MessageFilter::of(context).with(words, ignore)?;
    filter.folds_replies = folded == Some(true);
    let shared = &context.shared;
    let uid = &context.user.uid;
    let room = existing_room(context, room).await?;
    // The user watches before the count begins, so that no change falls between the two.
    shared.watchers.add(uid);
    let (counted, held) = with_counter(context, filter, move |counter| match room {
        Some(room) => Ok(vec![counter.count(room)?]),
        None => counter.count_all(),
    })
    .await?;
    let mut rooms = Vec::new();
    // Somebody may have taken the user out of a private room meanwhile.
    for counted in counted
        .into_iter()
        .filter(|counted| shared.access().may_see(&counted.room, uid))
    {
        let has_mentions = counted.mentions > 0 || counted.has_folded;
        // A session in the room must not end the notices for one outside.
        if let RoomKey::Room(name) = &counted.room
            && (!has_mentions || !context.user.is_in(name))
        {
            shared.watchers.set_mentioned_in(uid, name, has_mentions);
        }
        rooms.push(RoomUnread {
            room: context.room_label(&counted.room),
            people: rooms::conversation_people(shared, &counted.room, uid),
            membership: counted.membership,
            count: counted.count,
            mentions: counted.mentions,
            in_threads: folded.map(|_| counted.in_threads.min(counted.mentions)),
            has_folded: counted.has_folded.then_some(true),
            first: counted.first,
            last: counted.last,
        });
    }
    let Page { items, next } = pagination::page(rooms, after, |room| &room.room);
    Ok(answer::Unread {
        rooms: items,
        since: shared.retirement().shorten(&held),
        origin: Some(shared.store.origin()),
        next,
    })
}

/// Counts the unread mentions and direct messages of a user who need not be online, for the icon of their app.
pub(crate) fn count_mentions(
    shared: &Shared,
    reader: &Reader,
    uid: &Uid,
) -> Result<u32, StoreError> {
    let counter = Counter {
        reader,
        shared,
        uid,
        joined: &[],
        filter: &MessageFilter::of_user(shared, uid),
        logs: &shared.held_logs(Arc::new(shared.store.held())),
        cache: Cache::default(),
    };
    let in_rooms: u32 = counter
        .count_all()?
        .iter()
        .map(|counted| counted.mentions)
        .sum();
    Ok(in_rooms + counter.held_replies()?.len() as u32)
}

/// Returns whether the user has read the message in its thread, or alone.
pub(crate) fn is_read_individually(
    reader: &Reader,
    uid: &Uid,
    room: &RoomKey,
    message: &Message,
) -> Result<bool, StoreError> {
    if reader
        .register(&Register::read_alone(
            uid,
            room.clone(),
            &MessageKey::of(&message.id),
        ))?
        .0
    {
        return Ok(true);
    }
    let Some(thread) = reader
        .thread(std::slice::from_ref(room), &message.id)?
        .filter(|_| message.reply_to.is_some())
    else {
        return Ok(false);
    };
    Ok(reader
        .register(&Register::thread(
            uid,
            room.clone(),
            &MessageKey::of(&thread.id),
        ))?
        .read
        >= message.ts)
}

/// Runs `work` on a snapshot of the log, and returns its result with the events that it has counted.
pub(crate) async fn with_counter<T: Send + 'static>(
    context: &RequestContext,
    filter: MessageFilter,
    work: impl FnOnce(&Counter<'_>) -> Result<T, StoreError> + Send + 'static,
) -> Result<(T, Arc<VersionVector>), StoreError> {
    let permit = context.shared.unread().counting.take().await;
    let held = Arc::new(context.shared.store.held());
    let logs = context.shared.held_logs(Arc::clone(&held));
    let own = context.clone();
    let read = context.shared.store.read(move |reader| {
        // The read goes on even if the client leaves.
        let _permit = permit;
        work(&Counter {
            reader,
            shared: &own.shared,
            uid: &own.user.uid,
            joined: &own.user.rooms(),
            filter: &filter,
            logs: &logs,
            cache: Cache::default(),
        })
    });
    Ok((read.await?, held))
}
