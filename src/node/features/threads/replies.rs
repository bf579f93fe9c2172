//! The requests `threads`, `thread` and `broadcast_reply`.

use std::collections::BTreeMap;
use std::sync::Arc;

use chat_protocol::limits::{HISTORY_MAX, THREAD_REPLIES_COUNTED};
use chat_protocol::register::Register;
use chat_protocol::requests::{NamedUser, ThreadSummary};
use chat_protocol::soft::SoftRow;
use chat_protocol::{ErrorCode, MessageId, Refusal, RoomKey, ServerFrame, answer, request};

use crate::handler::{RequestContext, RequestError, readable_message};
use crate::shared::Shared;
use crate::store::{HeldLogs, Reader, StoreError, Thread};

/// A summary names this many of the people who have replied.
const PEOPLE_NAMED: usize = 5;

pub(super) async fn summaries(
    context: &RequestContext,
    request::Threads { room, ids }: request::Threads,
) -> Result<answer::Threads, RequestError> {
    let room = context.authorize_room(&room)?;
    if ids.len() > HISTORY_MAX {
        return Err(Refusal::field("ids", format!("has more than {HISTORY_MAX} messages")).into());
    }
    let rooms = context.stored_rooms(&room);
    let read = move |reader: &Reader| {
        let mut roots = Vec::new();
        let mut threads = BTreeMap::new();
        let mut broadcasts = Vec::new();
        for (id, thread) in reader.threads(&rooms, &ids)? {
            if id != thread.id && reader.is_broadcast(&rooms, &id)? {
                broadcasts.push(id.clone());
            }
            roots.push((id, thread.id.clone()));
            if thread.replies > 0 && !threads.contains_key(&thread.id) {
                threads.insert(thread.id.clone(), summary(reader, thread)?);
            }
        }
        Ok((roots, Vec::from_iter(threads.into_values()), broadcasts))
    };
    let (roots, mut threads, broadcasts) = context.shared.store.read(read).await?;
    context.check_still_visible(&room)?;
    let people = context.shared.lock_people();
    for thread in &mut threads {
        for mut user in std::mem::take(&mut thread.people) {
            user.uid = people.names.holder(&user.uid).clone();
            if let Some(name) = people.name(&user.uid) {
                user.name = name.to_string();
            }
            if thread.people.iter().all(|other| other.uid != user.uid) {
                thread.people.push(user);
            }
        }
    }
    drop(people);
    let replies = roots.into_iter().filter(|(id, root)| id != root);
    Ok(answer::Threads {
        room: context.room_label(&room),
        threads,
        roots: replies.map(|(id, root)| (id.into(), root)).collect(),
        broadcasts: Some(broadcasts).filter(|broadcasts| !broadcasts.is_empty()),
    })
}

fn summary(reader: &Reader, thread: Thread) -> Result<ThreadSummary, StoreError> {
    let first = reader.first_replies(&thread, PEOPLE_NAMED)?.into_iter();
    let people = first.map(|reply| NamedUser {
        uid: reply.id.uid(),
        name: reply.from,
    });
    Ok(ThreadSummary {
        id: thread.id,
        replies: thread.replies.min(THREAD_REPLIES_COUNTED),
        people: people.collect(),
        last: thread.last,
    })
}

pub(super) async fn page(
    context: &RequestContext,
    request::Thread { room, id, after }: request::Thread,
) -> Result<answer::Thread, RequestError> {
    let room = context.authorize_room(&room)?;
    let rooms = context.stored_rooms(&room);
    let read = move |reader: &Reader, _: &HeldLogs| {
        let thread = reader
            .thread(&rooms, &id)?
            .ok_or(StoreError::NoSuchMessage)?;
        Ok((reader.thread_page(&thread, after)?, thread.id))
    };
    let (page, id) = context
        .read_current(&room, read, |(page, _)| &mut page.messages)
        .await?;
    let shared = Arc::clone(&context.shared);
    let ids = Vec::from_iter(page.messages.iter().map(|message| message.id.clone()));
    let read = move |reader: &Reader| reader.or_empty(shared.paging().timeline(reader, &ids));
    let timeline = context.shared.store.read(read).await?;
    let view = context.view(&room);
    Ok(answer::Thread {
        timeline: Some(timeline).filter(|timeline| !timeline.is_empty()),
        messages: view.messages(page.messages),
        room: view.label,
        id,
        more: page.more,
    })
}

pub(super) async fn broadcast(
    context: &RequestContext,
    request::BroadcastReply { id }: request::BroadcastReply,
) -> Result<answer::Done, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let forbidden = || {
        Refusal::new(
            ErrorCode::Forbidden,
            "only your own reply can also be sent to the room",
        )
    };
    let (room, reply) = readable_message(context, &id).await?;
    if id.uid() != *uid || reply.reply_to.is_none() || reply.deleted {
        return Err(forbidden().into());
    }
    shared.access().check_may_write(uid, &room)?;
    let row = Register::broadcast(room, &id).broadcast_row(reply.ts);
    show_broadcasts(shared, &shared.store_rows(vec![row]).await?).await;
    Ok(answer::Done {})
}

/// Announces the replies that these newly stored rows also send to their rooms, as far as they have arrived.
pub(crate) async fn show_broadcasts(shared: &Shared, rows: &[SoftRow]) {
    for (room, at, key) in rows.iter().filter_map(Register::broadcast_in) {
        let searched = room.clone();
        if let Ok(Some(id)) = shared
            .store
            .read(move |reader| reader.message_with_key(&searched, at, &key))
            .await
        {
            show_broadcast(shared, &room, &id);
        }
    }
}

pub(crate) fn show_broadcast(shared: &Shared, room: &RoomKey, reply: &MessageId) {
    for uid in &shared.watchers.all() {
        if shared.has_session_in(uid, room) && shared.access().may_see(room, uid) {
            let room = shared.access().room_label(room, uid);
            let id = reply.clone();
            shared.tell_watchers([uid], ServerFrame::ReplyBroadcast { room, id });
        }
    }
}
