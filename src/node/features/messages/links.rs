//! The requests `locate`, `linked_message` and `message_at`, by which a client follows, previews or makes a link to a message.

use chat_protocol::message_link::link_to;
use chat_protocol::{MessageId, answer, request};

use crate::handler::{RequestContext, RequestError, no_such_message, readable_message};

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
