//! The requests `save` and `saved`: the messages that a user keeps for later.

use std::sync::Arc;
use std::time::Duration;

use chat_protocol::register::{MarkKind, MessageKey, Register};
use chat_protocol::requests::SavedMessage;
use chat_protocol::time::days;
use chat_protocol::{ErrorCode, Refusal, RoomKey, Ts, Uid, answer, request};

use crate::features::unread;
use crate::handler::{RequestContext, RequestError, readable_message};
use crate::shared::Shared;
use crate::store::{Reader, StoreError};

const SAVED_MAX: usize = 1_000;
const REMINDER_AHEAD_MAX: Duration = days(5 * 366);

/// So many messages of the greatest size fit into a frame.
const PAGE_MESSAGES: usize = 20;

pub(super) async fn save(
    context: &RequestContext,
    request::Save { id, on, remind_at }: request::Save,
) -> Result<answer::Done, RequestError> {
    let on = on != Some(false);
    let shared = Arc::clone(&context.shared);
    let uid = context.user.uid.clone();
    let now = shared.now();
    if remind_at.is_some_and(|at| !(now..=now + REMINDER_AHEAD_MAX).contains(&at)) {
        return Err(Refusal::new(
            ErrorCode::BadFrame,
            "a reminder must be in the next five years",
        )
        .into());
    }
    if remind_at.is_some() {
        crate::handler::check_member(context, "reminders")?;
    }
    let (room, message) = readable_message(context, &id).await?;
    let read = move |reader: &Reader| {
        let register = Register::saved(&uid, room, &MessageKey::of(&id));
        let before = reader.register(&register)?.choice;
        let is_full = on && !before.is_on() && is_full(&shared, reader, &uid)?;
        let choice = before.turned(shared.now(), on);
        Ok((!is_full).then(|| register.choice_rows(message.ts, choice, remind_at.filter(|_| on))))
    };
    let shared = &context.shared;
    let full = || {
        Refusal::new(
            ErrorCode::Forbidden,
            format!("you have {SAVED_MAX} saved messages, which is the limit"),
        )
    };
    let rows = shared.store.read(read).await?.ok_or_else(full)?;
    unread::show_marks(shared, &shared.store_rows(rows).await?);
    Ok(answer::Done {})
}

/// Messages that are gone do not count, because the user cannot remove them.
fn is_full(shared: &Shared, reader: &Reader, uid: &Uid) -> Result<bool, StoreError> {
    Ok(reader.saved_count(uid)? >= SAVED_MAX
        && entries(shared, reader, uid, None, SAVED_MAX)?.len() == SAVED_MAX)
}

pub(super) async fn page(
    context: &RequestContext,
    request::Saved { before }: request::Saved,
) -> Result<answer::Saved, RequestError> {
    let shared = Arc::clone(&context.shared);
    let uid = context.user.uid.clone();
    shared.watchers.add(&uid);
    let read = move |reader: &Reader| entries(&shared, reader, &uid, before, PAGE_MESSAGES + 1);
    let mut found = context.shared.store.read(read).await?;
    let has_more = found.len() > PAGE_MESSAGES;
    found.truncate(PAGE_MESSAGES);
    let next = found
        .last()
        .filter(|_| has_more)
        .map(|(_, entry)| entry.saved_at);
    found.retain(|(room, _)| context.check_still_visible(room).is_ok());
    let entries = found.into_iter().map(|(room, mut entry)| {
        context.view(&room).apply_to(&mut entry.message);
        entry
    });
    Ok(answer::Saved {
        entries: entries.collect(),
        next,
    })
}

/// Returns the last `limit` saved messages that still exist, and that the user may read.
fn entries(
    shared: &Shared,
    reader: &Reader,
    uid: &Uid,
    before: Option<Ts>,
    limit: usize,
) -> Result<Vec<(RoomKey, SavedMessage)>, StoreError> {
    let mut found = Vec::new();
    reader.visit_marks(
        MarkKind::Saved,
        uid,
        before.unwrap_or(Ts(i64::MAX)),
        |room, key| {
            if !shared.access().may_see(&room, uid) {
                return Ok(true);
            }
            let entry = saved_entry(reader, uid, &room, &key)?;
            found.extend(entry.map(|entry| (room, entry)));
            Ok(found.len() < limit)
        },
    )?;
    Ok(found)
}

/// Returns `None` if the message is deleted, or has not reached this node.
pub(crate) fn saved_entry(
    reader: &Reader,
    uid: &Uid,
    room: &RoomKey,
    key: &MessageKey,
) -> Result<Option<SavedMessage>, StoreError> {
    let marks = reader.register(&Register::saved(uid, room.clone(), key))?;
    let id = reader.message_with_key(room, marks.at, key)?;
    let message = id.map(|id| reader.message(&id)).transpose()?.flatten();
    let entry = message
        .filter(|message| !message.deleted)
        .map(|message| SavedMessage {
            message,
            saved_at: marks.choice.changed_at(),
            remind_at: marks.remind_at,
        });
    Ok(entry)
}
