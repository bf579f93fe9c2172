//! Stores the history of another chat, with its original times.
//!
//! The events of a log must be in the order of their times, so old messages cannot go into the node's own log. Each
//! import writes a new log instead, which the other nodes fetch like any other.

use std::collections::HashSet;
use std::sync::Arc;

use crate::node::dispatch::random_uid;
use crate::node::shared::Shared;
use crate::node::store::{Reader, StoreError};
use crate::protocol::control::{ImportCounts, ImportedEvent};
use crate::protocol::limits::SINCE_ORIGINS_MAX;
use crate::protocol::{Body, ErrorCode, Event, Nonce, Origin, Refusal, Seq, Ts, Uid};

/// No import begins once the chat has this many logs, because a version vector holds only twice as many.
const ORIGINS_MAX: usize = SINCE_ORIGINS_MAX / 2;

/// The state of one import, which lasts as long as its connection to the control socket.
#[derive(Default)]
pub struct ImportState {
    /// The import's log; `None` until the first new event, so that a repeated import adds no log.
    origin: Option<Origin>,
    last_seq: Seq,
    /// The time of the last stored event. It can be a few microseconds after the original time, because no two events
    /// of a log have the same time.
    last_ts: Ts,
    /// The original time of the last event that has arrived.
    arrived_ts: Ts,
}

impl ImportState {
    /// Stores the events that the chat does not have yet. With `dry_run`, only counts them.
    ///
    /// # Errors
    /// `bad_frame`, if the events are not in the order of their times; `unavailable`.
    pub async fn store(
        &mut self,
        shared: &Shared,
        events: Vec<ImportedEvent>,
        dry_run: bool,
    ) -> Result<ImportCounts, Refusal> {
        shared.check_facts_possible()?;
        for event in &events {
            if event.ts < self.arrived_ts || event.body.is_tombstone() || event.body.is_erased() {
                return Err(Refusal::field(
                    "events",
                    "are out of order, or one is empty",
                ));
            }
            self.arrived_ts = event.ts;
        }
        let (new, counts) = select_new(shared, events).await?;
        if dry_run || new.is_empty() {
            return Ok(counts);
        }
        let origin = self.origin(shared)?;
        let events: Vec<Arc<Event>> = new
            .into_iter()
            .map(|event| self.place(&origin, event))
            .collect();
        let count = events.len();
        if shared.store.ingest(events).await?.stored != count {
            return Err(Refusal::new(
                ErrorCode::Internal,
                "the store has skipped events; import again",
            ));
        }
        Ok(counts)
    }

    fn origin(&mut self, shared: &Shared) -> Result<Origin, Refusal> {
        if let Some(origin) = &self.origin {
            return Ok(origin.clone());
        }
        if shared.since_entries() >= ORIGINS_MAX {
            let message = format!("this chat has {ORIGINS_MAX} logs, and each import adds one");
            return Err(Refusal::new(ErrorCode::Unavailable, message));
        }
        Ok(self
            .origin
            .insert(Origin::of_import(&random_uid()?))
            .clone())
    }

    /// Gives the event the next position in the import's log.
    fn place(&mut self, origin: &Origin, event: ImportedEvent) -> Arc<Event> {
        self.last_seq += 1;
        self.last_ts = event.ts.max(Ts(self.last_ts.0 + 1));
        Arc::new(Event {
            origin: origin.clone(),
            seq: self.last_seq,
            ts: self.last_ts,
            room: event.room,
            uid: event.uid,
            name: event.name,
            nonce: event.nonce,
            body: event.body,
        })
    }
}

/// Returns the events that are neither stored already, nor expired, nor dated in the future.
async fn select_new(
    shared: &Shared,
    events: Vec<ImportedEvent>,
) -> Result<(Vec<ImportedEvent>, ImportCounts), Refusal> {
    let (now, cutoffs) = (shared.now(), shared.retention_cutoffs());
    let has_expired = move |event: &ImportedEvent| {
        let mut limits = cutoffs.iter().filter(|(_, cutoff)| event.ts < *cutoff);
        !matches!(event.body, Body::Topic { .. })
            && limits.any(|(room, _)| room.as_ref().is_none_or(|room| *room == event.room))
    };
    let selected = shared.store.read(move |reader| {
        let (mut new, mut counts, mut seen) = (Vec::new(), ImportCounts::default(), HashSet::new());
        for event in events {
            let is_message = matches!(event.body, Body::Message { .. });
            let count = usize::from(is_message);
            if event.ts > now {
                counts.future += count;
            } else if has_expired(&event) || is_orphan(reader, &event, &seen)? {
                counts.expired += count;
            } else if reader.contains(&event.uid, &event.nonce, &event.body)?
                || !seen.insert((event.uid.clone(), event.nonce.clone(), is_message))
            {
                counts.known += count;
            } else {
                counts.new += count;
                new.push(event);
            }
        }
        Ok((new, counts))
    });
    Ok(selected.await?)
}

/// Returns whether the event changes a message that is neither stored nor among the `selected` events, for example
/// because the message has expired. An edit would otherwise bring the expired text along.
fn is_orphan(
    reader: &Reader,
    event: &ImportedEvent,
    selected: &HashSet<(Uid, Nonce, bool)>,
) -> Result<bool, StoreError> {
    let (Body::Edit { id, .. } | Body::Delete { id } | Body::React { id, .. }) = &event.body else {
        return Ok(false);
    };
    Ok(!selected.contains(&(id.uid(), id.nonce(), true)) && reader.message(id)?.is_none())
}
