//! The handlers of the operator's requests about outgoing webhooks.

use chat_protocol::Refusal;
use chat_protocol::control::{answer, request};

use super::requests;
use crate::handler::OperatorSession;

pub(crate) async fn forward(
    session: &mut OperatorSession,
    request::Forward {
        name,
        room,
        url,
        word,
        allow,
    }: request::Forward,
) -> Result<answer::Forwarding, Refusal> {
    let secret = requests::create(&session.shared, name, room, url, word, allow).await?;
    Ok(answer::Forwarding { secret })
}

pub(crate) async fn end_forward(
    session: &mut OperatorSession,
    request::EndForward { name }: request::EndForward,
) -> Result<answer::Done, Refusal> {
    requests::end(&session.shared, name).await?;
    Ok(answer::Done {})
}

pub(crate) async fn forwards(
    session: &mut OperatorSession,
    _: request::Forwards,
) -> Result<answer::Forwards, Refusal> {
    let forwards = requests::list(&session.shared);
    Ok(answer::Forwards { forwards })
}
