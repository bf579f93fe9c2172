//! The requests `mark_unread` and `mark_read`.

use chat_protocol::register::Register;
use chat_protocol::requests::{ExtensionBody, Membership};
use chat_protocol::{MessageId, RoomKey, RoomRef, Ts, Uid};

use super::{MessageFilter, existing_room, with_counter};
use crate::dispatch::reads::marker_rows;
use crate::dispatch::{RequestContext, RequestError};
use crate::store::{Reader, SoftRow, StoreError};

pub(in crate::dispatch) async fn mark_unread(
    context: &RequestContext,
    room: &RoomRef,
    id: MessageId,
) -> Result<ExtensionBody, RequestError> {
    let room = context.authorize_room(room)?;
    let (shared, uid) = (&context.shared, &context.user.uid);
    let (rooms, register) = (
        context.stored_rooms(&room),
        Register::unread_marks(uid, room.clone()),
    );
    let read = move |reader: &Reader| {
        let message = reader
            .message_in(&rooms, &id)?
            .filter(|message| !message.deleted);
        let from = message.ok_or(StoreError::NoSuchMessage)?.ts;
        Ok(register.marked_rows(&reader.register(&register)?, Some(from)))
    };
    let rows = shared.store.read(read).await?;
    shared.store_rows(rows.into()).await?;
    shared.show_unread_changed(uid, Some(&room));
    Ok(ExtensionBody::Done {})
}

/// Returns the rows that end "mark as unread" in a room; none if the user has no such mark there.
pub(in crate::dispatch) fn clear_mark(
    reader: &Reader,
    uid: &Uid,
    room: &RoomKey,
) -> Result<Vec<SoftRow>, StoreError> {
    let register = Register::unread_marks(uid, room.clone());
    let marks = reader.register(&register)?;
    let rows = marks.marked.map(|_| register.marked_rows(&marks, None));
    Ok(rows.into_iter().flatten().collect())
}

pub(in crate::dispatch) async fn mark_read(
    context: &RequestContext,
    room: Option<RoomRef>,
) -> Result<ExtensionBody, RequestError> {
    let (shared, uid) = (&context.shared, &context.user.uid);
    let room = existing_room(context, room).await?;
    let only = room.clone();
    let ((rows, read), held) = with_counter(context, MessageFilter::of(context), move |counter| {
        let counted = match only {
            Some(room) => vec![counter.count(room)?],
            None => counter.count_all()?,
        };
        let (uid, mut rows, mut read) = (counter.uid, Vec::new(), Vec::new());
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
                rows.push(Register::unread_marks(uid, room).dismissed_row(Ts(counted.last.0 + 1)));
            }
        }
        Ok((rows, read))
    })
    .await?;
    shared.store_rows(rows).await?;
    let since = shared.retirement().shorten(&held);
    for room in read.iter().filter(|room| shared.may_see(room, uid)) {
        shared.show_read(uid, room, since.clone(), None);
    }
    shared.show_unread_changed(uid, room.as_ref());
    Ok(ExtensionBody::Done {})
}
