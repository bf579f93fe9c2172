//! Requests of the commands that read and ask. Unlike [`Ask::ask`], they end in time if no node answers, and wait out a
//! rate limit.

use std::time::Duration;

use chat_protocol::message_link::message_of;
use chat_protocol::requests::TypedRequest;
use chat_protocol::server::Message;
use chat_protocol::{MessageId, Refusal, RoomRef, request};
use tokio::time::{sleep, timeout};

use super::asking::{Ask, Asked};
use super::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::reading::is_public;

/// This includes a failover to another node.
pub(crate) const ANSWER_TIMEOUT: Duration = Duration::from_secs(30);

/// Reads a message's id or its link. An id may be percent-encoded, as transcripts print it.
pub(crate) fn parse_message(typed: &str) -> Result<MessageId, String> {
    let typed = typed.trim().trim_matches(['[', ']', '<', '>']);
    let id = message_of(typed).or_else(|| message_of(&format!("#message={typed}")));
    id.ok_or_else(|| {
        "this is neither a message's id nor its link, which has #message= in it".to_owned()
    })
}

/// Returns the node's answer, or the refusal that a retry would not change.
pub(crate) async fn ask_patiently<R: TypedRequest + Clone>(
    script: &mut ScriptClient,
    request: R,
) -> Asked<R::Answer> {
    loop {
        match script.ask(request.clone()).await? {
            Err(refusal) if refusal.code.is_passing() => {
                sleep(Duration::from_millis(refusal.retry_after_ms.unwrap_or(500))).await
            }
            answer => return Ok(answer),
        }
    }
}

pub(crate) async fn ask_in_time<R: TypedRequest + Clone>(
    script: &mut ScriptClient,
    request: R,
) -> Asked<R::Answer> {
    let answer = timeout(ANSWER_TIMEOUT, ask_patiently(script, request)).await;
    answer.map_err(|_| failure("no node answers any more"))?
}

/// Like [`ask_in_time`], for requests that leave together.
pub(crate) async fn ask_each_in_time<R: TypedRequest + Clone>(
    script: &mut ScriptClient,
    requests: Vec<R>,
) -> Result<Vec<Result<R::Answer, Refusal>>, ExitError> {
    let answers = timeout(ANSWER_TIMEOUT, script.ask_each(requests.clone())).await;
    let mut answers = answers.map_err(|_| failure("no node answers any more"))??;
    for (answer, request) in answers.iter_mut().zip(requests) {
        if matches!(answer, Err(refusal) if refusal.code.is_passing()) {
            *answer = ask_in_time(script, request).await?;
        }
    }
    Ok(answers)
}

pub(crate) async fn fetch<R: TypedRequest + Clone>(
    script: &mut ScriptClient,
    request: R,
) -> Result<R::Answer, ExitError> {
    ask_in_time(script, request).await?.map_err(explain)
}

pub(crate) fn explain(refusal: Refusal) -> ExitError {
    failure(refusal.message.trim_start_matches("field \"query\": "))
}

/// Returns a message with its room.
pub(crate) async fn find_message(
    script: &mut ScriptClient,
    id: &MessageId,
) -> Result<(RoomRef, Message), ExitError> {
    let message = fetch(script, request::LinkedMessage { id: id.clone() })
        .await?
        .message;
    let room = RoomRef::parse(&message.room).map_err(explain)?;
    script.rooms.existing.insert(room.clone());
    Ok((room, *message))
}

/// Lets the session read and write in a room, also after a failover. That creates no room, and no membership.
pub(crate) async fn enter(script: &mut ScriptClient, room: &RoomRef) -> Result<(), ExitError> {
    if room.is_direct() {
        return Ok(());
    }
    let exists = timeout(ANSWER_TIMEOUT, script.room_exists(room)).await;
    if !exists.map_err(|_| failure("no node answers any more"))?? {
        // An agent must not learn the names of private rooms.
        let similar = script
            .similar_room(room)
            .await
            .filter(|name| is_public(name));
        let meant = similar.map_or(String::new(), |name| format!("; did you mean {name}?"));
        return Err(failure(format!("there is no room {room}{meant}")));
    }
    script.join_once(room)
}
