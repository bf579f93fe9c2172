//! The request `locate`, by which a client follows or makes a link to a message.

use chat_protocol::message_link::link_to;
use chat_protocol::requests::ExtensionBody;
use chat_protocol::{ErrorCode, MessageId, Refusal, RoomKey};

use super::{RequestContext, RequestError};

/// The refusal is the same for a message that does not exist and for one that the user may not read.
pub(super) async fn locate(
    context: &RequestContext,
    id: MessageId,
) -> Result<ExtensionBody, RequestError> {
    let (shared, asked) = (&context.shared, id.clone());
    let message = shared
        .store
        .read(move |reader| reader.message(&asked))
        .await?;
    let message = message.filter(|message| !message.deleted);
    let room = message.and_then(|message| RoomKey::try_from(message.room).ok());
    let Some(room) = room.filter(|room| shared.may_see(room, &context.user.uid)) else {
        let message = "this message was deleted, or is in a room that you cannot see";
        return Err(Refusal::new(ErrorCode::NoSuchMessage, message).into());
    };
    Ok(ExtensionBody::Located {
        room: context.room_label(&room),
        url: shared.public_url().map(|page| link_to(Some(&page), &id)),
        id,
    })
}
