//! Sends a history to a node, in batches.

use std::collections::{BTreeSet, HashSet};
use std::io::{IsTerminal, Write};
use std::time::{Duration, Instant};

use chat_protocol::control::{
    ImportCounts, ImportReport, ImportedEvent, REQUEST_BYTES_MAX, answer, request,
};
use chat_protocol::fact::ImportedPerson;
use chat_protocol::requests::Either;
use chat_protocol::{Body, RoomKey};

use super::history::ImportedHistory;
use crate::file_upload::incomplete;
use crate::host::{ImportError, Node, failure};

/// The node stores a batch in one transaction if nobody else writes, and large transactions write the same pages less often.
/// The bytes leave room for the rest of the request.
const EVENT_BATCH: BatchLimit = BatchLimit {
    items: 16 * 1024,
    bytes: REQUEST_BYTES_MAX - 1024,
};

/// The first batch has this many events, and so have all batches for a slow node.
const EVENTS_MIN: usize = 1024;

/// A batch should take the node no longer than this, because it gives up a request after a minute.
const BATCH_TIME: Duration = Duration::from_secs(10);

/// The node turns a batch into one fact, which has to fit into a frame between nodes.
const PEOPLE_BATCH: BatchLimit = BatchLimit {
    items: 100,
    bytes: 128 * 1024,
};

/// The node may read the store for each room.
const LIST_BATCH: BatchLimit = BatchLimit {
    items: 500,
    bytes: REQUEST_BYTES_MAX / 2,
};

/// An upper bound for the JSON bytes of a member in a list.
const MEMBER_BYTES: usize = 32;

/// An upper bound for the JSON bytes of a room's listing without its members and other rooms.
const LISTING_BYTES: usize = 2048;

/// An upper bound for the JSON bytes of a person without rooms, and of each room.
const NAME_BYTES: usize = 512;

/// The counts of the items that the node has stored, or would store in a dry run.
#[derive(Default)]
pub(super) struct UploadCounts {
    pub people: ImportCounts,
    pub messages: ImportCounts,
    pub reactions: usize,
    pub edits: usize,
    pub rooms: BTreeSet<RoomKey>,
    /// The id by which `--undo` names this run; `None` if it has stored no event.
    pub run: Option<String>,
    pub report: ImportReport,
}

#[derive(Clone, Copy)]
struct BatchLimit {
    items: usize,
    bytes: usize,
}

/// Collects items up to a limit. An item that exceeds it alone is a batch by itself.
struct Batch<T> {
    limit: BatchLimit,
    items: Vec<T>,
    bytes: usize,
}

/// A line on standard error, if that is a terminal. It is erased on drop.
pub(super) struct ProgressLine;

pub(super) async fn send(
    history: &ImportedHistory,
    node: &mut impl Node,
    dry_run: bool,
) -> Result<UploadCounts, ImportError> {
    match send_batches(node, history, dry_run).await {
        Err(error) if !dry_run => Err(incomplete(error)),
        result => result,
    }
}

async fn send_batches(
    node: &mut impl Node,
    history: &ImportedHistory,
    dry_run: bool,
) -> Result<UploadCounts, ImportError> {
    let mut counts = UploadCounts::default();
    let steps = history.events().map_err(failure)?;
    let mut batch = Batch::new(PEOPLE_BATCH);
    let as_request = |people| request::ImportPeople { people, dry_run };
    for person in &history.people {
        if let Some(full) = batch.push(person.clone(), person_bytes(person)) {
            counts.people.add(node.control(as_request(full)).await?);
        }
    }
    counts
        .people
        .add(node.control(as_request(batch.items)).await?);
    send_lists(node, history, dry_run).await?;
    settle(node, false, dry_run).await?;

    let mut batch = Batch::new(BatchLimit {
        items: EVENTS_MIN,
        ..EVENT_BATCH
    });
    let total = steps.len();
    let progress = ProgressLine;
    let as_request = |events| request::ImportEvents { events, dry_run };
    let activity = if dry_run { "checking" } else { "importing" };
    for (done, events) in steps.enumerate() {
        for event in events.map_err(failure)? {
            counts.note(&event);
            let bytes = event_bytes(&event)?;
            if let Some(full) = batch.push(event, bytes) {
                let sent = full.len();
                let began = Instant::now();
                counts.messages.add(node.control(as_request(full)).await?);
                batch.limit.items = next_batch_events(sent, began.elapsed());
                progress.show(&format!("{activity}: {}%", done * 100 / total));
            }
        }
    }
    counts
        .messages
        .add(node.control(as_request(batch.items)).await?);
    counts.report = settle(node, true, dry_run).await?;
    // All is stored by now, so a node that cannot name the run is no failure.
    if let Ok(answer::CurrentRun { run }) = node.control(request::CurrentRun {}).await {
        counts.run = run;
    }
    Ok(counts)
}

async fn send_lists(
    node: &mut impl Node,
    history: &ImportedHistory,
    dry_run: bool,
) -> Result<(), ImportError> {
    let mut batch = Batch::new(LIST_BATCH);
    for listing in &history.listings {
        let members = listing.members.as_ref().map_or(0, BTreeSet::len);
        let bytes = LISTING_BYTES + members * MEMBER_BYTES + listing.other_rooms.len() * NAME_BYTES;
        if let Some(rooms) = batch.push(listing.clone(), bytes) {
            node.control(request::ImportRooms { rooms, dry_run })
                .await?;
        }
    }
    let rooms = batch.items;
    node.control(request::ImportRooms { rooms, dry_run })
        .await?;
    let recorded: HashSet<_> = history.people.iter().map(|person| &person.uid).collect();
    let profiles = history
        .profiles
        .iter()
        .filter(|profile| recorded.contains(&profile.uid));
    for profiles in Vec::from_iter(profiles.cloned())
        .chunks(LIST_BATCH.items)
        .map(<[_]>::to_vec)
    {
        node.control(request::ImportProfiles { profiles, dry_run })
            .await?;
    }
    Ok(())
}

async fn settle(
    node: &mut impl Node,
    has_messages: bool,
    dry_run: bool,
) -> Result<ImportReport, ImportError> {
    let progress = ProgressLine;
    loop {
        match node
            .control(request::SettleImport {
                has_messages,
                dry_run,
            })
            .await?
        {
            Either::First(answer::Unfinished {}) => progress.show("giving people their rooms"),
            Either::Second(report) => return Ok(report),
        }
    }
}

impl UploadCounts {
    fn note(&mut self, event: &ImportedEvent) {
        self.reactions += usize::from(matches!(event.body, Body::React { .. }));
        self.edits += usize::from(matches!(event.body, Body::Edit { .. }));
        self.rooms.insert(event.room.clone());
    }
}

impl<T> Batch<T> {
    fn new(limit: BatchLimit) -> Batch<T> {
        Batch {
            limit,
            items: Vec::new(),
            bytes: 0,
        }
    }

    /// Returns the earlier items, if this one does not fit to them.
    fn push(&mut self, item: T, bytes: usize) -> Option<Vec<T>> {
        let fits = self.items.len() < self.limit.items && self.bytes + bytes <= self.limit.bytes;
        let mut full = None;
        if !fits && !self.items.is_empty() {
            full = Some(std::mem::take(&mut self.items));
            self.bytes = 0;
        }
        self.items.push(item);
        self.bytes += bytes;
        full
    }
}

/// Returns the bytes of the event in a request, with its comma.
fn event_bytes(event: &ImportedEvent) -> Result<usize, ImportError> {
    Ok(serde_json::to_vec(event).map_err(failure)?.len() + 1)
}

/// Returns how many events the node stores within [`BATCH_TIME`], at the speed of the last batch.
fn next_batch_events(sent: usize, took: Duration) -> usize {
    let events = sent as f64 * BATCH_TIME.div_duration_f64(took);
    (events as usize).clamp(EVENTS_MIN, EVENT_BATCH.items)
}

fn person_bytes(person: &ImportedPerson) -> usize {
    NAME_BYTES * (1 + person.rooms.len())
}

impl ProgressLine {
    pub(super) fn show(&self, line: &str) {
        let mut stderr = std::io::stderr();
        if stderr.is_terminal() {
            let _ = write!(stderr, "\r\x1b[K{line}");
        }
    }
}

impl Drop for ProgressLine {
    fn drop(&mut self) {
        self.show("");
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
        let mut batch = Batch::new(limit);
        let sizes = [1, 1, 1, 1, 9, 1, 11].into_iter();
        let mut split: Vec<_> = sizes.filter_map(|size| batch.push(size, size)).collect();
        split.push(batch.items);
        assert_eq!(split, [&[1, 1, 1][..], &[1, 9], &[1], &[11]]);
    }

    #[test]
    fn batches_are_large_unless_the_node_is_slow() {
        let after = |sent, seconds| next_batch_events(sent, Duration::from_secs(seconds));
        assert_eq!(after(1_024, 0), 16_384);
        assert_eq!(after(16_384, 2), 16_384);
        assert_eq!(after(16_384, 40), 4_096);
        assert_eq!(after(1_024, 30), 1_024);
    }
}
