//! The requests `threads` and `thread`.

use std::collections::BTreeSet;

use chat_protocol::limits::{HISTORY_MAX, THREAD_REPLIES_COUNTED};
use chat_protocol::requests::{NamedUser, ThreadSummary};
use chat_protocol::{MessageId, Refusal, RoomRef, Ts, answer};

use super::{RequestContext, RequestError};
use crate::store::{HeldLogs, Reader, StoreError, ThreadMessage};

/// A summary names this many of the people who have replied.
const PEOPLE_NAMED: usize = 5;

pub(super) async fn summaries(
    context: &RequestContext,
    room: &RoomRef,
    ids: Vec<MessageId>,
) -> Result<answer::Threads, RequestError> {
    let room = context.authorize_room(room)?;
    if ids.len() > HISTORY_MAX {
        return Err(Refusal::field("ids", format!("has more than {HISTORY_MAX} messages")).into());
    }
    let rooms = context.stored_rooms(&room);
    let read = move |reader: &Reader| {
        let roots = reader.thread_roots(&rooms, &ids)?;
        let mut threads = Vec::new();
        for root in roots.values().collect::<BTreeSet<_>>() {
            let replies = reader.thread_replies(&rooms, root, THREAD_REPLIES_COUNTED as usize)?;
            threads.extend(summary(root, &replies));
        }
        Ok((roots, threads))
    };
    let (roots, mut threads) = context.shared.store.read(read).await?;
    context.check_still_visible(&room)?;
    let people = context.shared.people();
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
    })
}

fn summary(root: &MessageId, replies: &[ThreadMessage]) -> Option<ThreadSummary> {
    let mut people: Vec<NamedUser> = Vec::new();
    for reply in replies {
        let uid = reply.id.uid();
        if people.len() < PEOPLE_NAMED && people.iter().all(|user| user.uid != uid) {
            let name = reply.from.clone();
            people.push(NamedUser { name, uid });
        }
    }
    Some(ThreadSummary {
        id: root.clone(),
        replies: replies.len().min(THREAD_REPLIES_COUNTED as usize) as u32,
        people,
        last: replies.last()?.ts,
    })
}

pub(super) async fn page(
    context: &RequestContext,
    room: &RoomRef,
    id: MessageId,
    after: Option<Ts>,
) -> Result<answer::Thread, RequestError> {
    let room = context.authorize_room(room)?;
    let rooms = context.stored_rooms(&room);
    let read = move |reader: &Reader, _: &HeldLogs| {
        let root = reader
            .thread_roots(&rooms, std::slice::from_ref(&id))?
            .remove(&id);
        let root = root.ok_or(StoreError::NoSuchMessage)?;
        Ok((reader.thread_page(&rooms, &root, after)?, root))
    };
    let (page, id) = context
        .read_current(&room, read, |(page, _)| &mut page.messages)
        .await?;
    let view = context.view(&room);
    Ok(answer::Thread {
        messages: view.messages(page.messages),
        room: view.label,
        id,
        more: page.more,
    })
}
