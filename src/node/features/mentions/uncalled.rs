//! The request `uncalled`, for a script that does not stay long enough to be told by the frame of that name.

use chat_protocol::{answer, request};

use super::named_people::uncalled_words;
use crate::handler::{RequestContext, RequestError, readable_message};

pub(super) async fn words(
    context: &RequestContext,
    request::Uncalled { id }: request::Uncalled,
) -> Result<answer::Uncalled, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let (room, message) = readable_message(context, &id).await?;
    let own_text = message.text.filter(|_| id.uid() == *uid);
    let mut words = uncalled_words(
        shared,
        &own_text.unwrap_or_default(),
        &room,
        message.ts,
        uid,
    );
    // The reasons tell who is in the chat, which an app that only sends may not learn.
    if shared.accounts.read(|accounts| accounts.is_app(uid)) {
        for word in &mut words {
            let problem = if word.word.contains(' ') {
                "is a full name, but a mention ends at the space: use the user name"
            } else {
                "notified nobody"
            };
            word.likely = None;
            word.text = format!("@{} {problem}", word.word);
        }
    }
    let room = context.room_label(&room);
    Ok(answer::Uncalled { room, id, words })
}
