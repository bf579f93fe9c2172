//! Reads a page of a room's messages, with their threads and the people who have reacted.

use std::collections::BTreeMap;

use chat_protocol::control::{ExportedMessage, ExportedPage, MessageRef};
use chat_protocol::limits::HISTORY_MAX;
use chat_protocol::server::Message;
use chat_protocol::{RoomKey, Ts, Uid};

use super::whole_chat::{person, present_account};
use crate::shared::Shared;
use crate::store::{Reader, StoreError, Thread};

/// A thread's first message lists about this many replies at most. Each reply names its thread too.
const LISTED_REPLIES_MAX: usize = 10_000;

/// The names under which people have written or reacted.
type Names = BTreeMap<Uid, String>;

pub(super) async fn page(
    shared: &Shared,
    rooms: Vec<RoomKey>,
    after: Ts,
) -> Result<ExportedPage, StoreError> {
    let read = move |reader: &Reader| {
        let page = reader.after(&rooms, after, HISTORY_MAX, &reader.held()?)?;
        let next = page
            .messages
            .last()
            .map(|message| message.ts)
            .filter(|_| page.more);
        let mut messages = Vec::new();
        let mut names = Names::new();
        for message in page.messages {
            messages.extend(complete(reader, &rooms, message, &mut names)?);
        }
        Ok((messages, names, next))
    };
    let (mut messages, names, next) = shared.store.read(read).await?;
    for message in &mut messages {
        let references = std::iter::once(&mut message.own)
            .chain(&mut message.root)
            .chain(&mut message.replies);
        for uid in references
            .map(|reference| &mut reference.author)
            .chain(message.reactions.values_mut().flatten())
        {
            *uid = present_account(shared, uid);
        }
    }
    let people = names
        .iter()
        .map(|(uid, name)| person(shared, &present_account(shared, uid), Some(name)))
        .collect();
    Ok(ExportedPage {
        messages,
        people,
        next,
    })
}

fn complete(
    reader: &Reader,
    rooms: &[RoomKey],
    message: Message,
    names: &mut Names,
) -> Result<Option<ExportedMessage>, StoreError> {
    let mut root = None;
    let mut replies = Vec::new();
    match reader.thread(rooms, &message.id)? {
        Some(thread) if thread.id != message.id => {
            root = reader.message(&thread.id)?.as_ref().map(reference)
        }
        Some(thread) if thread.replies > 0 => replies = replies_of(reader, &thread)?,
        _ => {}
    }
    if message.deleted && replies.is_empty() {
        return Ok(None);
    }
    // The answer to a deleted reply stays in its thread.
    let answered = message
        .reply_to
        .as_ref()
        .map(|id| reader.message(id))
        .transpose()?
        .flatten();
    let reply_to = root.as_ref().map(|root| {
        answered
            .filter(|answered| !answered.deleted)
            .map_or(root.id.clone(), |answered| answered.id)
    });
    let mut reactions = BTreeMap::<String, Vec<Uid>>::new();
    for emoji in message.reactions.keys() {
        for (uid, name) in reader.reacted_by(&message.id, emoji)? {
            names.insert(uid.clone(), name.to_string());
            reactions.entry(emoji.clone()).or_default().push(uid);
        }
    }
    names.insert(message.uid.clone(), message.from.clone());
    Ok(Some(ExportedMessage {
        own: reference(&message),
        text: message.text.filter(|_| !message.deleted),
        edited: message.edited.filter(|_| !message.deleted),
        is_broadcast: root.is_some() && reader.is_broadcast(rooms, &message.id)?,
        root,
        reply_to,
        replies,
        reactions,
    }))
}

fn replies_of(reader: &Reader, thread: &Thread) -> Result<Vec<MessageRef>, StoreError> {
    let mut replies = Vec::new();
    let mut after = None;
    loop {
        let page = reader.thread_page(thread, after)?;
        replies.extend(
            page.messages
                .iter()
                .filter(|message| !message.deleted && message.id != thread.id)
                .map(reference),
        );
        after = page.messages.last().map(|message| message.ts);
        if !page.more || after.is_none() || replies.len() >= LISTED_REPLIES_MAX {
            return Ok(replies);
        }
    }
}

fn reference(message: &Message) -> MessageRef {
    MessageRef {
        id: message.id.clone(),
        author: message.uid.clone(),
        ts: message.ts,
    }
}
