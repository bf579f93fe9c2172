//! The requests `mark_unread`, `mark_read`, `read_up_to` and `read_message`.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use chat_protocol::register::{MessageKey, Register};
use chat_protocol::requests::Membership;
use chat_protocol::{RoomKey, ServerFrame, Uid, answer, request};

use super::counter::{Counter, NEVER};
use super::counts::with_counter;
use super::read_marker::{marker_rows, show_read, store_marker};
use crate::features::mentions::MessageFilter;
use crate::handler::{RequestContext, RequestError, existing_room, readable_message};
use crate::shared::Shared;
use crate::shared::watchers::CountChange;
use crate::store::{Reader, SoftRow, StoreError};

/// A reply gets a mark in its thread too, because reading the room ends the room's mark without showing the reply.
pub(super) async fn mark_unread(
    context: &RequestContext,
    request::MarkUnread { room, id }: request::MarkUnread,
) -> Result<answer::Done, RequestError> {
    let room = context.authorize_room(&room)?;
    let shared = &context.shared;
    let uid = &context.user.uid;
    let rooms = context.stored_rooms(&room);
    let key = room.clone();
    let find_rows = move |counter: &Counter<'_>| {
        let reader = counter.reader;
        let message = reader
            .message_in(&rooms, &id)?
            .filter(|message| !message.deleted);
        let from = message.ok_or(StoreError::NoSuchMessage)?.ts;
        let mut rows = counter.mark_reply(&key, &id, from)?;
        let register = Register::unread_marks(counter.uid, key);
        rows.extend(register.marked_rows(&reader.register(&register)?, Some(from)));
        Ok(rows)
    };
    let (rows, _) = with_counter(context, MessageFilter::of(context), find_rows).await?;
    show_marks(shared, &shared.store_rows(rows).await?);
    shared.show_unread_changed(uid, Some(&room));
    Ok(answer::Done {})
}

/// Returns the rows that end "mark as unread" in a room; none if the user has no such mark there.
pub(super) fn clear_mark(
    reader: &Reader,
    uid: &Uid,
    room: &RoomKey,
) -> Result<Vec<SoftRow>, StoreError> {
    let register = Register::unread_marks(uid, room.clone());
    let marks = reader.register(&register)?;
    let rows = marks
        .marked
        .from
        .map(|_| register.marked_rows(&marks, None));
    Ok(rows.into_iter().flatten().collect())
}

pub(super) async fn mark_read(
    context: &RequestContext,
    request::MarkRead { room }: request::MarkRead,
) -> Result<answer::Done, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let room = existing_room(context, room).await?;
    let only = room.clone();
    let ((rows, read), held) = with_counter(context, MessageFilter::of(context), move |counter| {
        let counted = match only.clone() {
            Some(room) => vec![counter.count(room)?],
            None => counter.count_all()?,
        };
        let uid = counter.uid;
        let mut rows = counter.release_replies(only.as_ref())?;
        let mut read = Vec::new();
        for counted in counted.into_iter().filter(|counted| counted.count > 0) {
            let room = counted.room;
            rows.extend(clear_mark(counter.reader, uid, &room)?);
            // A read marker would make the user a member.
            if counted.membership == Membership::Member {
                rows.extend(marker_rows(
                    counter.reader,
                    uid,
                    &room,
                    &counter.logs.held,
                    counter.logs,
                )?);
                read.push(room);
            } else {
                rows.push(
                    Register::unread_marks(uid, room).dismissed_row(counted.last.just_after()),
                );
            }
        }
        Ok((rows, read))
    })
    .await?;
    show_marks(shared, &shared.store_rows(rows).await?);
    let since = shared.retirement().shorten(&held);
    for room in read
        .iter()
        .filter(|room| shared.access().may_see(room, uid))
    {
        show_read(shared, uid, room, since.clone(), None);
    }
    shared.show_unread_changed(uid, room.as_ref());
    Ok(answer::Done {})
}

pub(super) async fn read_up_to(
    context: &RequestContext,
    request::ReadUpTo { room, id, folded }: request::ReadUpTo,
) -> Result<answer::Done, RequestError> {
    let is_folded = folded == Some(true);
    let shared = &context.shared;
    let uid = &context.user.uid;
    let room = context.authorize_room(&room)?;
    let rooms = context.stored_rooms(&room);
    let key = room.clone();
    let find_rows = move |counter: &Counter<'_>| {
        let reader = counter.reader;
        let uid = counter.uid;
        let logs = counter.logs;
        let last = reader
            .message_in(&rooms, &id)?
            .ok_or(StoreError::NoSuchMessage)?
            .ts;
        let state = counter.read_state(&key, key.clone())?;
        let marker = reader.marker_up_to(&key, &state.unread, last, logs)?;
        let mut rows = marker_rows(reader, uid, &key, &marker, logs)?;
        if is_folded {
            rows.extend(counter.hold_replies(&state, last)?);
        }
        if state.is_marked(last) {
            let mut next = None;
            reader.scan_forward(&key, last.just_after()..NEVER, |message| {
                next = Some(message.ts);
                Ok(ControlFlow::Break(()))
            })?;
            rows.extend(Register::unread_marks(uid, key.clone()).marked_rows(&state.marks, next));
        }
        Ok((rows, marker, is_folded && !state.is_marked(last)))
    };
    let ((rows, marker, keeps_threads), _) =
        with_counter(context, MessageFilter::of(context), find_rows).await?;
    let changed = store_marker(
        context,
        &room,
        rows,
        shared.retirement().shorten(&marker),
        keeps_threads,
    )
    .await?;
    if !changed.is_empty() && keeps_threads {
        shared.show_count_change(uid, Some(&room), CountChange::Read);
    } else if !changed.is_empty() {
        show_marks(shared, &changed);
        shared.show_unread_changed(uid, Some(&room));
    }
    Ok(answer::Done {})
}

pub(super) async fn read_message(
    context: &RequestContext,
    request::ReadMessage { id }: request::ReadMessage,
) -> Result<answer::Done, RequestError> {
    let (room, message) = readable_message(context, &id).await?;
    let find_row = move |counter: &Counter<'_>| {
        let state = counter.read_state(&room, room.clone())?;
        let is_held = counter
            .thread(&room, &id)?
            .is_some_and(|own| own.marks.holds(message.ts));
        let is_unread =
            is_held || state.is_new(message.ts, &message.origin, message.seq, counter.logs);
        Ok(is_unread.then(|| {
            Register::read_alone(counter.uid, room, &MessageKey::of(&id)).alone_row(message.ts)
        }))
    };
    if let (Some(row), _) = with_counter(context, MessageFilter::of(context), find_row).await? {
        show_marks(
            &context.shared,
            &context.shared.store_rows(vec![row]).await?,
        );
    }
    Ok(answer::Done {})
}

/// Tells users which of these newly stored rows change their threads, their counts or their saved messages.
pub(crate) fn show_marks(shared: &Shared, rows: &[SoftRow]) {
    for (uid, room) in BTreeSet::from_iter(rows.iter().filter_map(Register::thread_change_in)) {
        shared.watchers.note_reading(&uid);
        shared.tell_watchers([&uid], ServerFrame::ThreadsChanged { state: None });
        shared.show_unread_changed(&uid, Some(room));
    }
    let savers = BTreeSet::from_iter(rows.iter().filter_map(Register::saved_change_in));
    if !savers.is_empty() {
        shared.tell_watchers(&savers, ServerFrame::SavedChanged {});
    }
}
