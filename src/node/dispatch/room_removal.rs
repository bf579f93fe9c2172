//! `remove_room`: removes a room that nobody needs.

use super::RequestContext;
use super::rooms::leave_room;
use super::writes::new_nonce;
use crate::node::rooms::ChannelKey;
use crate::node::session::{Answer, Effect, Handling};
use crate::node::store::{NewEvent, Reader, StoreError};
use crate::protocol::soft::SoftRow;
use crate::protocol::{Body, ErrorCode, Refusal, RoomKey, RoomName, RoomRef};

/// Removes the room from the room list, if nobody else is in it and it has no messages.
pub(super) fn remove(context: RequestContext, room: RoomRef) -> Handling {
    let message = match context.shared.find_room(&room, &context.user.uid) {
        Ok(RoomKey::Room(name)) if !context.shared.is_private(&name) => {
            let uid = &context.user.uid;
            if let Err(refusal) = context.shared.check_not_muted(uid, Some(&name)) {
                return context.refuse(refusal);
            }
            return Handling::Alone(Box::pin(remove_room(context, name)));
        }
        Ok(RoomKey::Room(_)) => "a private room cannot be removed: leave it for good",
        Ok(RoomKey::Direct(..)) => "a direct conversation cannot be removed",
        Err(refusal) => return context.refuse(refusal),
    };
    context.refuse(Refusal::new(ErrorCode::BadRoom, message))
}

async fn remove_room(context: RequestContext, name: RoomName) -> Answer {
    if let Some(other) = other_user_in(&context, &name) {
        let message = format!("{other} is in {name}: a room is removed when nobody else is in it");
        return context.refusal_response(Refusal::new(ErrorCode::Forbidden, message));
    }
    let key = RoomKey::Room(name.clone());
    let asked = key.clone();
    let read = move |reader: &Reader| {
        let topic = reader.topic(&asked)?;
        Ok((
            reader.room_exists(&asked)?,
            reader.has_message(&asked)?,
            reader.removals(&asked)?,
            topic.is_some_and(|topic| !topic.topic.is_empty()),
        ))
    };
    let (exists, has_message, removals, has_topic) = match context.shared.store.read(read).await {
        Ok(read) => read,
        Err(error) => return context.store_failure(error),
    };
    if !exists && !context.user.is_in(&name) {
        let message = format!("there is no room {name}");
        return context.refusal_response(Refusal::new(ErrorCode::NoSuchRoom, message));
    }
    if has_message {
        let message = format!("there are messages in {name}: only an empty room can be removed");
        return context.refusal_response(Refusal::new(ErrorCode::Forbidden, message));
    }
    // A room that is created again under this name must start without a topic.
    if has_topic && let Err(error) = clear_topic(&context, key).await {
        return context.store_failure(error);
    }
    // `removals` grows by one when the room is removed, and by one when it is created again. So it is odd while the
    // room is removed, and `| 1` makes it odd. If nodes disagree about this counter, the highest value wins.
    let removed = SoftRow::removals(name.clone(), removals | 1);
    if let Err(error) = context.shared.store_rows(vec![removed]).await {
        return context.store_failure(error);
    }
    leave_room(&context.shared, &context.user, &name);
    let answer = context.ok_frame();
    Answer::frame(answer).and(Effect::Leave(ChannelKey::Room(name)))
}

/// Returns the name of another user who is in the room on any node, if there is one.
fn other_user_in(context: &RequestContext, room: &RoomName) -> Option<String> {
    let users = context.shared.people().presence.users(room, 2);
    let other = users.into_iter().find(|user| user.uid != context.user.uid);
    other.map(|user| user.name)
}

async fn clear_topic(context: &RequestContext, room: RoomKey) -> Result<(), StoreError> {
    let uid = context.user.uid.clone();
    let Some(name) = context.shared.people().name(&uid).cloned() else {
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
