//! Finds the message that a request names, if the user may read it.

use chat_protocol::server::Message;
use chat_protocol::{ErrorCode, MessageId, Refusal, RoomKey};

use super::context::{RequestContext, RequestError};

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

pub(crate) fn no_such_message() -> Refusal {
    Refusal::new(
        ErrorCode::NoSuchMessage,
        "this message was deleted, or is in a room that you cannot see",
    )
}
