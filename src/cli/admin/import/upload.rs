//! Sends a history to a node, in batches.

use std::collections::HashSet;
use std::io::{IsTerminal, Write};
use std::path::PathBuf;

use super::history::{ImportedHistory, message_id};
use crate::cli::admin::control_client::ControlClient;
use crate::cli::process::exit_error::{ExitError, failure};
use crate::protocol::control::{
    ControlAnswer, ControlRequest, ImportCounts, ImportedEvent, REQUEST_BYTES_MAX,
};
use crate::protocol::fact::ImportedPerson;
use crate::protocol::{Body, MessageId};

/// The node stores a batch in one transaction, during which new messages wait.
const EVENT_BATCH: BatchLimit = BatchLimit {
    items: 1000,
    bytes: REQUEST_BYTES_MAX / 2,
};

/// The node turns a batch into one fact, which has to fit into a frame between nodes.
const PEOPLE_BATCH: BatchLimit = BatchLimit {
    items: 100,
    bytes: 128 * 1024,
};

/// An upper bound for the JSON bytes of an event without its text.
const EVENT_BYTES: usize = 2048;

/// An upper bound for the JSON bytes of a person without rooms, and of each room.
const NAME_BYTES: usize = 512;

/// JSON writes a control character, which is one byte, as `\u0001`.
const ESCAPED_BYTES: usize = 6;

/// The numbers of people and messages that the node has stored, or would store in a dry run.
#[derive(Default)]
pub(super) struct UploadCounts {
    pub people: ImportCounts,
    pub messages: ImportCounts,
}

#[derive(Clone, Copy)]
struct BatchLimit {
    items: usize,
    bytes: usize,
}

/// A line on standard error, if that is a terminal. It is erased on drop.
struct ProgressLine {
    total: usize,
    done: usize,
}

pub(super) async fn send(
    history: &ImportedHistory,
    data: Option<&PathBuf>,
    dry_run: bool,
) -> Result<UploadCounts, ExitError> {
    let mut node = ControlClient::connect(data).await?;
    match send_batches(&mut node, history, dry_run).await {
        Err(ExitError::Failed(why)) if !dry_run => Err(failure(format!(
            "{why}; the import is incomplete, and the same command continues it"
        ))),
        result => result,
    }
}

/// Returns the messages of the history that the chat has already.
pub(super) async fn known_messages(
    history: &ImportedHistory,
    data: Option<&PathBuf>,
) -> Result<HashSet<MessageId>, ExitError> {
    let mut known = HashSet::new();
    let mut progress = ProgressLine::new(history.events.len());
    for batch in batches(&history.events, EVENT_BATCH, event_bytes) {
        let is_message = |event: &&ImportedEvent| matches!(event.body, Body::Message { .. });
        let messages: Vec<ImportedEvent> = batch.iter().filter(is_message).cloned().collect();
        known.extend(known_in_batch(&messages, data).await?);
        progress.advance("comparing", batch.len());
    }
    Ok(known)
}

async fn send_batches(
    node: &mut ControlClient,
    history: &ImportedHistory,
    dry_run: bool,
) -> Result<UploadCounts, ExitError> {
    let mut counts = UploadCounts::default();
    for batch in batches(&history.people, PEOPLE_BATCH, person_bytes) {
        let people = batch.to_vec();
        let request = ControlRequest::ImportPeople { people, dry_run };
        counts.people.add(ask(node, &request).await?);
    }
    let mut progress = ProgressLine::new(history.events.len());
    for batch in batches(&history.events, EVENT_BATCH, event_bytes) {
        counts
            .messages
            .add(send_events(node, batch, dry_run).await?);
        progress.advance(if dry_run { "checking" } else { "importing" }, batch.len());
    }
    Ok(counts)
}

/// The node answers with counts only, so a partly known batch takes one more request for each message. These go over a
/// new connection, because times must not go back on one connection.
async fn known_in_batch(
    messages: &[ImportedEvent],
    data: Option<&PathBuf>,
) -> Result<Vec<MessageId>, ExitError> {
    let mut node = ControlClient::connect(data).await?;
    match send_events(&mut node, messages, true).await?.known {
        0 => return Ok(Vec::new()),
        all if all == messages.len() => {
            return Ok(messages.iter().filter_map(message_id).collect());
        }
        _ => node = ControlClient::connect(data).await?,
    }
    let mut known = Vec::new();
    for message in messages {
        if send_events(&mut node, std::slice::from_ref(message), true)
            .await?
            .known
            > 0
        {
            known.extend(message_id(message));
        }
    }
    Ok(known)
}

async fn send_events(
    node: &mut ControlClient,
    events: &[ImportedEvent],
    dry_run: bool,
) -> Result<ImportCounts, ExitError> {
    let events = events.to_vec();
    ask(node, &ControlRequest::ImportEvents { events, dry_run }).await
}

async fn ask(
    node: &mut ControlClient,
    request: &ControlRequest,
) -> Result<ImportCounts, ExitError> {
    match node.ask(request).await? {
        ControlAnswer::Imported(counts) => Ok(counts),
        _ => Err(failure(
            "the node has another version: restart it with this one",
        )),
    }
}

/// Splits `items` into batches within the limit. An item that exceeds it alone is a batch by itself.
fn batches<T>(items: &[T], limit: BatchLimit, bytes: fn(&T) -> usize) -> Vec<&[T]> {
    let (mut batches, mut rest) = (Vec::new(), items);
    while !rest.is_empty() {
        let mut total = 0;
        let fitting = rest.iter().take(limit.items).take_while(|item| {
            total += bytes(item);
            total <= limit.bytes
        });
        let (batch, later) = rest.split_at(fitting.count().max(1));
        batches.push(batch);
        rest = later;
    }
    batches
}

fn event_bytes(event: &ImportedEvent) -> usize {
    let text = match &event.body {
        Body::Message { text, .. } | Body::Edit { text, .. } => text.as_str(),
        Body::Topic { topic } => topic,
        Body::Delete { .. } | Body::React { .. } => "",
    };
    EVENT_BYTES + text.len() * ESCAPED_BYTES
}

fn person_bytes(person: &ImportedPerson) -> usize {
    NAME_BYTES * (1 + person.rooms.len())
}

impl ProgressLine {
    fn new(total: usize) -> ProgressLine {
        ProgressLine { total, done: 0 }
    }

    fn advance(&mut self, activity: &str, events: usize) {
        self.done += events;
        ProgressLine::show(&format!("{activity}: {}%", self.done * 100 / self.total));
    }

    fn show(line: &str) {
        let mut stderr = std::io::stderr();
        if stderr.is_terminal() {
            let _ = write!(stderr, "\r\x1b[K{line}");
        }
    }
}

impl Drop for ProgressLine {
    fn drop(&mut self) {
        ProgressLine::show("");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_batch_ends_at_either_limit() {
        let limit = BatchLimit {
            items: 3,
            bytes: 10,
        };
        let split = batches(&[1, 1, 1, 1, 9, 1, 11], limit, |bytes: &usize| *bytes);
        assert_eq!(split, [&[1, 1, 1][..], &[1, 9], &[1], &[11]]);
    }
}
