//! The requests `locate`, `linked_message` and `message_at`, by which a client follows, previews or makes a link to a message.

use chat_protocol::message_link::link_to;
use chat_protocol::server::Message;
use chat_protocol::{ErrorCode, MessageId, Refusal, RoomKey, answer, request};

use super::{RequestContext, RequestError};

pub(super) async fn locate(
    context: &RequestContext,
    request::Locate { id }: request::Locate,
) -> Result<answer::Located, RequestError> {
    location(context, id, false).await
}

async fn location(
    context: &RequestContext,
    id: MessageId,
    finds_deleted: bool,
) -> Result<answer::Located, RequestError> {
    let (room, message) = readable_message(context, &id).await?;
    if message.deleted && !finds_deleted {
        return Err(no_such_message().into());
    }
    Ok(answer::Located {
        room: context.room_label(&room),
        url: context
            .shared
            .public_url()
            .map(|url| link_to(Some(&url), &id)),
        id,
    })
}

pub(super) async fn read(
    context: &RequestContext,
    request::LinkedMessage { id }: request::LinkedMessage,
) -> Result<answer::LinkedMessage, RequestError> {
    let (room, mut message) = readable_message(context, &id).await?;
    if message.deleted {
        return Err(no_such_message().into());
    }
    context.view(&room).apply_to(&mut message);
    Ok(answer::LinkedMessage {
        message: Box::new(message),
    })
}

/// Two nodes may give the same time to two messages. The user's own one is meant then, if there is one.
pub(super) async fn message_at(
    context: &RequestContext,
    request::MessageAt { room, ts, deleted }: request::MessageAt,
) -> Result<answer::Located, RequestError> {
    let finds_deleted = deleted == Some(true);
    let rooms = context.stored_rooms(&context.authorize_room(&room)?);
    let store = &context.shared.store;
    let held = context.shared.store.held();
    let ids = store
        .read(move |reader| reader.messages_at(&rooms, ts, &held))
        .await?;
    let own = ids.iter().find(|id| id.uid() == context.user.uid);
    let other = ids.first().filter(|_| !context.user.rights.only_sends());
    location(
        context,
        own.or(other).ok_or_else(no_such_message)?.clone(),
        finds_deleted,
    )
    .await
}

/// Returns a message, which may be deleted, and its room. The refusal is the same for a message that does not exist and
/// for one that the user may not read.
pub(crate) async fn readable_message(
    context: &RequestContext,
    id: &MessageId,
) -> Result<(RoomKey, Message), RequestError> {
    let shared = &context.shared;
    let asked = id.clone();
    let message = shared
        .store
        .read(move |reader| reader.message(&asked))
        .await?;
    visible_message(context, message)
}

/// Returns the message with its room, if the user may see that.
pub(crate) fn visible_message(
    context: &RequestContext,
    message: Option<Message>,
) -> Result<(RoomKey, Message), RequestError> {
    let shared = &context.shared;
    let found =
        message.and_then(|message| Some((RoomKey::try_from(message.room.clone()).ok()?, message)));
    let found = found.filter(|(room, _)| shared.access().may_see(room, &context.user.uid));
    Ok(found.ok_or_else(no_such_message)?)
}

fn no_such_message() -> Refusal {
    Refusal::new(
        ErrorCode::NoSuchMessage,
        "this message was deleted, or is in a room that you cannot see",
    )
}
