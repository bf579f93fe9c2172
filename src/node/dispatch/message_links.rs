//! The request `locate`, by which a client follows or makes a link to a message.

use chat_protocol::message_link::link_to;
use chat_protocol::requests::ExtensionBody;
use chat_protocol::server::Message;
use chat_protocol::{ErrorCode, MessageId, Refusal, RoomKey};

use super::{RequestContext, RequestError};

pub(super) async fn locate(
    context: &RequestContext,
    id: MessageId,
) -> Result<ExtensionBody, RequestError> {
    let (room, message) = readable_message(context, &id).await?;
    if message.deleted {
        return Err(no_such_message().into());
    }
    Ok(ExtensionBody::Located {
        room: context.room_label(&room),
        url: context
            .shared
            .public_url()
            .map(|page| link_to(Some(&page), &id)),
        id,
    })
}

/// Returns a message, which may be deleted, and its room. The refusal is the same for a message that does not exist and
/// for one that the user may not read.
pub(super) async fn readable_message(
    context: &RequestContext,
    id: &MessageId,
) -> Result<(RoomKey, Message), RequestError> {
    let (shared, asked) = (&context.shared, id.clone());
    let message = shared
        .store
        .read(move |reader| reader.message(&asked))
        .await?;
    let found = message.and_then(|it| Some((RoomKey::try_from(it.room.clone()).ok()?, it)));
    let found = found.filter(|(room, _)| shared.may_see(room, &context.user.uid));
    Ok(found.ok_or_else(no_such_message)?)
}

fn no_such_message() -> Refusal {
    Refusal::new(
        ErrorCode::NoSuchMessage,
        "this message was deleted, or is in a room that you cannot see",
    )
}
