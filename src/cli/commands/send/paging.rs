//! `--page`: makes a stored message a page, and checks that it reaches everybody whom it names.

use std::collections::BTreeSet;

use chat_markup::{fold_name, signed_mentions};
use chat_protocol::{ErrorCode, MessageId, RoomRef, Text, request};
use tokio::time::timeout;

use super::SEND_TIMEOUT;
use crate::cli::connection::asking::{Ask, refused};
use crate::cli::connection::requests::{ask_in_time, fetch};
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure};

pub(super) async fn make_urgent(script: &mut ScriptClient, id: MessageId) -> Result<(), ExitError> {
    let asking = script.ask(request::Urgent {
        id,
        on: None,
        continued: None,
    });
    let why = match timeout(SEND_TIMEOUT, asking).await {
        Ok(Ok(Err(error))) => error.message,
        Ok(answer) => return answer.map(drop),
        Err(_) => "no node answers any more".to_owned(),
    };
    Err(failure(format!("sent, but not as urgent: {why}")))
}

/// Returns a sentence for each name that a page would leave out wherever it is sent.
pub(super) fn names_that_page_nobody(texts: &[Text], sender: &str) -> Vec<String> {
    let mut mentions = texts.iter().map(|text| signed_mentions(text.as_str()));
    let paged = mentions.next().unwrap_or_default();
    let mut reasons = Vec::new();
    if paged
        .iter()
        .flatten()
        .any(|name| *name == fold_name(sender))
    {
        reasons.push(format!("@{sender} is the sender"));
    }
    let late = mentions
        .flatten()
        .filter(|readings| !paged.contains(readings));
    for name in BTreeSet::from_iter(late.filter_map(|mut readings| readings.pop())) {
        reasons.push(format!(
            "@{name} is not in the first message of this long text"
        ));
    }
    reasons
}

/// Fails if the page has left out somebody whom it names. `reasons` has those that the sender knows itself.
pub(super) async fn check_all_paged(
    script: &mut ScriptClient,
    room: &RoomRef,
    id: &MessageId,
    mut reasons: Vec<String>,
) -> Result<(), ExitError> {
    let found = reasons_of_node(script, room, id).await;
    reasons.extend(found.map_err(|_| {
        failure("sent as a page, but no node has confirmed that it reaches everybody whom it names")
    })?);
    if reasons.is_empty() {
        return Ok(());
    }
    Err(failure(format!(
        "sent as a page, but not to everybody: {}",
        reasons.join("; ")
    )))
}

/// Returns a sentence for each person or group that the page does not reach.
async fn reasons_of_node(
    script: &mut ScriptClient,
    room: &RoomRef,
    id: &MessageId,
) -> Result<Vec<String>, ExitError> {
    let mut uncalled = Vec::new();
    if !room.is_direct() {
        uncalled = fetch(script, request::Uncalled { id: id.clone() })
            .await?
            .words;
    }
    let answer = ask_in_time(script, request::Unreached { id: id.clone() }).await?;
    let mut unreached = match answer {
        // A node of 0.7.0 does not know this request.
        Err(refusal) if refusal.code == ErrorCode::UnknownType => Vec::new(),
        answer => answer.map_err(refused)?.names,
    };
    unreached.retain(|name| uncalled.iter().all(|word| fold_name(&word.word) != *name));
    let unreached = unreached.iter().map(|name| {
        format!("nothing rings for @{name}, who is offline without a notification device, or has silenced pages")
    });
    Ok(uncalled
        .into_iter()
        .map(|word| word.text)
        .chain(unreached)
        .collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_leaves_out_its_sender_and_the_names_after_its_first_message() {
        let unpaged = |texts: &[&str]| {
            let texts = Vec::from_iter(texts.iter().map(|text| Text::parse(text).unwrap()));
            names_that_page_nobody(&texts, "Ann").join("; ")
        };
        assert_eq!(unpaged(&["@bo db2 is down", "@bo see above"]), "");
        assert_eq!(unpaged(&["@ann @bo db2 is down"]), "@Ann is the sender");
        assert!(unpaged(&["@bo db2 is down", "cc @cy"]).starts_with("@cy is not in the first"));
    }
}
