//! Sends the messages of a text, and waits until a node has stored each.

use chat_client::ClientEvent;
use chat_markup::signed_mentions;
use chat_protocol::{
    ClientFrame, ErrorCode, MessageId, Nonce, RoomRef, ServerFrame, Text, request,
};
use tokio::time::timeout;

use super::paging::{check_all_paged, make_urgent, names_that_page_nobody};
use super::{PROGRAM, SEND_TIMEOUT, UNCALLED_TIMEOUT, nothing_to_send, recipient};
use crate::cli::connection::requests::{ask_in_time, enter, find_message};
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure, print_notice};

/// The messages of one text.
#[derive(Default)]
pub(crate) struct Outgoing {
    pub texts: Vec<Text>,
    /// The nonce of a last message with files.
    pub last_nonce: Option<Nonce>,
    pub reply_to: Option<MessageId>,
    /// Only the first text can be urgent.
    pub is_urgent: bool,
}

/// Sends the texts one after the other, and returns the id of the first.
pub(crate) async fn deliver(
    script: &mut ScriptClient,
    room: &RoomRef,
    mut outgoing: Outgoing,
    warn: &mut dyn FnMut(String),
) -> Result<MessageId, ExitError> {
    script.warn_of_unfit_server();
    let mut is_new = false;
    if let Some(id) = &outgoing.reply_to {
        enter(script, room).await?;
        check_is_in_room(script, room, id).await?;
    } else if !room.is_direct() {
        let asked = timeout(SEND_TIMEOUT, script.room_exists(room)).await;
        let lost = || failure("no node answers any more; nothing was sent");
        is_new = !asked.map_err(|_| lost())??;
        script.join_once(room)?;
    }
    let sender = script.session().await?.1.user;
    let unpaged = names_that_page_nobody(&outgoing.texts, &sender);
    let count = outgoing.texts.len();
    let mut first = None;
    let mut mentioning = Vec::new();
    for (number, text) in (1..).zip(outgoing.texts) {
        let has_mentions = !signed_mentions(text.as_str()).is_empty();
        let nonce = outgoing.last_nonce.take_if(|_| number == count);
        let id = store(script, room, text, nonce, outgoing.reply_to.as_ref()).await?;
        if has_mentions {
            mentioning.push(id.clone());
        }
        first = first.or(Some(id));
    }
    let first = first.ok_or_else(nothing_to_send)?;
    if is_new {
        script.report_new_room(room).await;
        let name = room.to_string();
        let asked = timeout(UNCALLED_TIMEOUT, recipient::other_meanings(script, &name)).await;
        for meaning in asked.into_iter().flatten().flatten() {
            warn(format!("everybody can read that room; write {meaning}"));
        }
    }
    if !outgoing.is_urgent {
        report_uncalled(script, mentioning, warn).await;
        return Ok(first);
    }
    let paged = make_urgent(script, first.clone()).await;
    // A direct page is for the whole conversation, whomever its text names.
    if paged.is_err() || room.is_direct() {
        report_uncalled(script, mentioning, warn).await;
    }
    paged?;
    let reasons = if room.is_direct() {
        Vec::new()
    } else {
        unpaged
    };
    check_all_paged(script, room, &first, reasons).await?;
    Ok(first)
}

/// A node takes a reply to any id, because that message may still be on its way. An app that only sends cannot check.
async fn check_is_in_room(
    script: &mut ScriptClient,
    room: &RoomRef,
    id: &MessageId,
) -> Result<(), ExitError> {
    let asked = request::Thread {
        room: room.clone(),
        id: id.clone(),
        after: None,
    };
    if !ask_in_time(script, asked)
        .await?
        .is_err_and(|refusal| refusal.code == ErrorCode::NoSuchMessage)
    {
        return Ok(());
    }
    let (other, _) = find_message(script, id).await?;
    Err(failure(format!(
        "not sent: that message is in {other}, and a reply goes to the same room"
    )))
}

/// Sends one message to a room that the client has joined, and waits until a node has stored it.
pub(crate) async fn store(
    script: &mut ScriptClient,
    room: &RoomRef,
    text: Text,
    nonce: Option<Nonce>,
    reply_to: Option<&MessageId>,
) -> Result<MessageId, ExitError> {
    let send = ClientFrame::Send {
        room: room.clone(),
        text,
        nonce,
        reply_to: reply_to.cloned(),
        after: None,
    };
    let nonce = script.client.write(send).map_err(failure)?;
    let mut course = SendProgress::default();
    let stored = wait_until_stored(script, room, &nonce, &mut course);
    let in_time = timeout(SEND_TIMEOUT, stored).await;
    in_time.map_err(|_| timeout_error(&course))?
}

/// Writes an edit or a reaction, and waits without a time limit until a node has stored it.
pub(crate) async fn store_change(
    script: &mut ScriptClient,
    change: ClientFrame,
) -> Result<(), ExitError> {
    let written = script.client.write(change).map_err(failure)?;
    loop {
        match script.next_event().await? {
            ClientEvent::Done { nonce, .. } if nonce == written => return Ok(()),
            ClientEvent::Failed { nonce, error } if nonce == written => {
                return Err(failure(error.message));
            }
            _ => {}
        }
    }
}

/// The messages are stored, so a node that is too slow for this question is no failure.
pub(crate) async fn report_uncalled(
    script: &mut ScriptClient,
    ids: Vec<MessageId>,
    warn: &mut dyn FnMut(String),
) {
    let requests = ids.into_iter().map(|id| request::Uncalled { id }).collect();
    if let Ok(Ok(answers)) = timeout(UNCALLED_TIMEOUT, script.ask_each(requests)).await {
        for uncalled in answers.into_iter().flatten() {
            uncalled.words.into_iter().for_each(|word| warn(word.text));
        }
    }
}

/// The errors so far. The program reports them if the time runs out.
#[derive(Debug, Default)]
struct SendProgress {
    /// Why a node refused a message, in the node's words.
    last_error: Option<String>,
    /// Why the connection was lost.
    disconnect_reason: Option<String>,
}

async fn wait_until_stored(
    script: &mut ScriptClient,
    room: &RoomRef,
    nonce: &Nonce,
    course: &mut SendProgress,
) -> Result<MessageId, ExitError> {
    loop {
        match script.next_event().await? {
            ClientEvent::Sent(sent) if sent.nonce == *nonce => return Ok(sent.id),
            ClientEvent::PutOff { error, .. } => course.last_error = Some(error.message),
            ClientEvent::Frame(response) => report_successor(&response.frame),
            ClientEvent::Offline { reason, .. } => course.disconnect_reason = Some(reason),
            ClientEvent::Online { .. } => course.disconnect_reason = None,
            ClientEvent::Failed {
                nonce: failed_nonce,
                error,
            } if failed_nonce == *nonce => {
                if error.code == ErrorCode::NoSuchUser {
                    return Err(recipient::unknown_user(script, room).await);
                }
                return Err(failure(format!("not sent: {}", error.message)));
            }
            _ => {}
        }
    }
}

/// Prints the recipient's new name if the message was addressed to a guest who has since moved to another account. The
/// recipient still gets the message.
fn report_successor(frame: &ServerFrame) {
    if let ServerFrame::Successor { .. } = frame {
        for line in frame.lines(|_| String::new()) {
            print_notice(PROGRAM, &line);
        }
    }
}

/// Returns the error for a message that was not acknowledged in time. If a node has refused the message, the error
/// quotes that refusal, which is more informative than a connection error.
fn timeout_error(course: &SendProgress) -> ExitError {
    let reason = course
        .last_error
        .as_ref()
        .or(course.disconnect_reason.as_ref());
    let reason = reason.map_or_else(String::new, |reason| format!(" ({reason})"));
    failure(format!(
        "no node has acknowledged the message within {} s{reason}; it may have been stored",
        SEND_TIMEOUT.as_secs()
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn when_chat_send_times_out_the_error_gives_the_last_known_reason() {
        let full = || Some("the disk is full".to_owned());
        let reset = || Some("connection reset".to_owned());
        for (refused, lost, why) in [
            (None, None, "within 30 s; it may"),
            (None, reset(), "within 30 s (connection reset); it may"),
            (full(), reset(), "within 30 s (the disk is full); it may"),
        ] {
            let course = SendProgress {
                last_error: refused,
                disconnect_reason: lost,
            };
            let ExitError::Failed(line) = timeout_error(&course) else {
                panic!("it has failed");
            };
            assert!(line.contains(why), "{line}");
        }
    }
}
