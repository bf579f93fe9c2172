//! `remove_room`: removes a room that nobody needs.

use chat_protocol::register::Register;
use chat_protocol::{Body, ErrorCode, Refusal, RoomKey, RoomName, answer, request};

use super::joining::leave_room;
use super::landing::landing_rooms;
use crate::handler::{Reply, RequestContext, RequestError, new_nonce};
use crate::hub::ChannelKey;
use crate::session::Effect;
use crate::store::{NewEvent, Reader, StoreError};

/// Removes the room from the room list, if nobody else is in it and it has no messages.
pub(super) async fn remove(
    context: &RequestContext,
    request::RemoveRoom { room }: request::RemoveRoom,
) -> Result<Reply<answer::Ok>, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let message = match shared.access().find_room(&room, uid)? {
        RoomKey::Room(name) if !shared.access().is_private(&name) => {
            shared
                .access()
                .check_may_write(uid, &RoomKey::Room(name.clone()))?;
            return remove_room(context, name).await;
        }
        RoomKey::Room(_) => "a private room cannot be removed: leave it for good",
        RoomKey::Direct(..) => "a direct conversation cannot be removed",
    };
    Err(Refusal::new(ErrorCode::BadRoom, message).into())
}

async fn remove_room(
    context: &RequestContext,
    name: RoomName,
) -> Result<Reply<answer::Ok>, RequestError> {
    let label = context.shared.access().open_name(&name);
    if landing_rooms(&context.shared).contains(&name) {
        let message = format!(
            "new members join {label} automatically: an administrator has to change that first"
        );
        return Err(Refusal::new(ErrorCode::Forbidden, message).into());
    }
    let now = context.shared.now();
    if context
        .shared
        .accounts
        .read(|accounts| accounts.is_shared_with_externals(&name, now))
    {
        let message = format!(
            "{label} has external members or an invitation for them, and they could read a new room of that name: an \
             administrator has to remove them from the room first"
        );
        return Err(Refusal::new(ErrorCode::Forbidden, message).into());
    }
    if let Some(other) = other_user_in(context, &name) {
        let message =
            format!("{other} is in {label}: a room can be removed only when nobody else is in it");
        return Err(Refusal::new(ErrorCode::Forbidden, message).into());
    }
    let key = RoomKey::Room(name.clone());
    let asked = key.clone();
    let read = move |reader: &Reader| {
        let topic = reader.topic(&asked)?;
        Ok((
            reader.room_exists(&asked)?,
            reader.has_message(&asked)?,
            reader.room_removed(&asked)?,
            topic.is_some_and(|topic| !topic.topic.is_empty()),
        ))
    };
    let (exists, has_message, removed, has_topic) = context.shared.store.read(read).await?;
    if !exists && !context.user.is_in(&name) {
        let message = format!("there is no room {label}");
        return Err(Refusal::new(ErrorCode::NoSuchRoom, message).into());
    }
    if has_message {
        let message = format!(
            "there are messages in {label}: only an empty room can be removed, but an administrator can archive it"
        );
        return Err(Refusal::new(ErrorCode::Forbidden, message).into());
    }
    // A room that is created again under this name must start without a topic.
    if has_topic {
        clear_topic(context, key.clone()).await?;
    }
    let removed = Register::room_removed(key).row(removed.turned(true));
    context.shared.store_rows(vec![removed]).await?;
    let left = leave_room(&context.shared, &context.user, &name);
    let channel = left.unwrap_or(ChannelKey::Room(name));
    Ok(context
        .reply(answer::Ok::default())
        .and(Effect::Leave(channel)))
}

/// Returns the name of another user who is in the room on any node, if there is one.
fn other_user_in(context: &RequestContext, room: &RoomName) -> Option<String> {
    let users = context.shared.lock_people().presence.users(room, 2);
    let other = users.into_iter().find(|user| user.uid != context.user.uid);
    other.map(|user| user.name)
}

async fn clear_topic(context: &RequestContext, room: RoomKey) -> Result<(), StoreError> {
    let uid = context.user.uid.clone();
    let Some(name) = context.shared.lock_people().name(&uid).cloned() else {
        return Ok(());
    };
    let topic = String::new();
    let event = NewEvent {
        room,
        uid,
        name,
        nonce: new_nonce(),
        body: Body::Topic { topic },
        after: None,
    };
    context.shared.store.submit(event).await.map(drop)
}
