//! The requests `pins` and `unpin`. A pin is the reaction [`PIN`], so clients without these requests show and set pins too.

use chat_protocol::fact::Change;
use chat_protocol::requests::PIN;
use chat_protocol::{Body, ErrorCode, Refusal, RoomKey, RoomName, Uid, answer, request};

use crate::features::people::deletion_author;
use crate::handler::{RequestContext, RequestError, new_nonce};
use crate::store::{HeldLogs, NewEvent, Reader, StoreError};

pub(super) async fn page(
    context: &RequestContext,
    request::Pins { room, before }: request::Pins,
) -> Result<answer::Pins, RequestError> {
    let room = context.authorize_room(&room)?;
    let rooms = context.stored_rooms(&room);
    let read = move |reader: &Reader, _: &HeldLogs| reader.pins(&rooms, before);
    let page = context
        .read_current(&room, read, |page| &mut page.messages)
        .await?;
    let view = context.view(&room);
    Ok(answer::Pins {
        messages: view.messages(page.messages),
        room: view.label,
        more: page.more,
    })
}

/// Removes all pins of a message, each in the name of the user who has set it, because every node takes a reaction only
/// from its author.
pub(super) async fn unpin(
    context: &RequestContext,
    request::Unpin { room, id }: request::Unpin,
) -> Result<answer::Done, RequestError> {
    let shared = &context.shared;
    let room = context.authorize_room(&room)?;
    let name = match &room {
        RoomKey::Room(name) => Some(name),
        RoomKey::Direct(..) => None,
    };
    shared.access().check_may_write(&context.user.uid, &room)?;
    let rooms = context.stored_rooms(&room);
    let asked = id.clone();
    let read = move |reader: &Reader| {
        let message = reader
            .message_in(&rooms, &asked)?
            .filter(|message| !message.deleted);
        let message = message.ok_or(StoreError::NoSuchMessage)?;
        let stored = rooms
            .into_iter()
            .find(|room| room.to_string() == message.room);
        Ok((
            stored.ok_or(StoreError::NoSuchMessage)?,
            reader.reacted_by(&asked, PIN)?,
        ))
    };
    let (stored, users) = shared.store.read(read).await?;
    // The people of a conversation are equals, so each of them may.
    if let Some(name) = name.filter(|name| !name.is_of_conversation()) {
        let own = shared
            .accounts
            .read(|accounts| accounts.with_claimed(&context.user.uid));
        let others = users.iter().map(|(uid, _)| uid);
        record_moderation(context, name, others.filter(|uid| !own.contains(uid))).await?;
    }
    let events = users.into_iter().map(|(uid, name)| NewEvent {
        room: stored.clone(),
        uid,
        name,
        nonce: new_nonce(),
        body: Body::React {
            id: id.clone(),
            emoji: PIN.to_owned(),
            on: false,
        },
        after: None,
    });
    for receipt in shared.store.submit_all(events.collect()).await? {
        shared.copies(&receipt?).await;
    }
    Ok(answer::Done {})
}

/// Checks that the user may remove the pins of these others, and writes that into the audit log.
async fn record_moderation(
    context: &RequestContext,
    room: &RoomName,
    others: impl Iterator<Item = &Uid>,
) -> Result<(), Refusal> {
    let shared = &context.shared;
    let key = RoomKey::Room(room.clone());
    let mut author = None;
    let mut changes = Vec::new();
    for uid in others {
        let Some(by) = deletion_author(shared, &context.user.uid, &key, uid) else {
            let name = shared.named_user(uid).name;
            let message =
                format!("{name} has pinned this message: only {name} or a moderator can unpin it");
            return Err(Refusal::new(ErrorCode::Forbidden, message));
        };
        let uid = uid.clone();
        let room = room.clone();
        changes.push(Change::Unpinned { uid, room });
        author = Some(by);
    }
    match author {
        Some(by) => shared.decide(by, "", changes).await.map(drop),
        None => Ok(()),
    }
}
