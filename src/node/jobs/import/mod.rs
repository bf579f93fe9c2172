//! Stores the history of another chat, with its original times.
//!
//! The events of a log must be in the order of their times, so old messages cannot go into the node's own log. Each
//! import writes a new log instead, which the other nodes fetch like any other.

mod ids;
pub(crate) mod undo;

use std::collections::HashSet;
use std::sync::Arc;

use chat_protocol::control::{ImportCounts, ImportedEvent};
use chat_protocol::limits::SINCE_ORIGINS_MAX;
use chat_protocol::{
    Body, BodyErasure, ErrorCode, Event, MessageId, Origin, OriginExt, Refusal, RoomKey, Seq,
    Tombstone, Ts,
};

use self::ids::ImportIds;
use crate::dispatch::random_uid;
use crate::shared::Shared;
use crate::store::{Reader, StoreError};

/// No import begins once the chat has this many logs, because a version vector holds only twice as many.
const ORIGINS_MAX: usize = SINCE_ORIGINS_MAX / 2;

/// The state of one import, which lasts as long as its connection to the control socket.
#[derive(Default)]
pub struct ImportState {
    /// The name of the import's log. The log begins with the first new event, so a repeated import adds none.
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
        let origin = self.log()?;
        self.check_log(shared, &origin)?;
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

    /// Returns the name of the import's log.
    pub(crate) fn log(&mut self) -> Result<Origin, Refusal> {
        Ok(match &mut self.origin {
            Some(origin) => origin.clone(),
            none => none.insert(Origin::of_import(&random_uid()?)).clone(),
        })
    }

    /// Returns the id by which the operator names this import; `None` until it has stored an event.
    pub(crate) fn run(&self) -> Option<String> {
        let log = self.origin.as_ref().filter(|_| self.last_seq > 0)?;
        log.import_id().map(str::to_owned)
    }

    fn check_log(&self, shared: &Shared, log: &Origin) -> Result<(), Refusal> {
        let message = if self.last_seq == 0 && shared.since_entries() >= ORIGINS_MAX {
            format!("this chat has {ORIGINS_MAX} logs, and each import adds one")
        } else if shared.undone_imports().contains(log) {
            "somebody has undone this run".to_owned()
        } else {
            return Ok(());
        };
        Err(Refusal::new(ErrorCode::Unavailable, message))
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

/// Returns the room of each of these messages of another chat; `None` if this chat lacks it.
pub(crate) async fn find(
    shared: &Shared,
    messages: Vec<MessageId>,
) -> Result<Vec<Option<RoomKey>>, Refusal> {
    let ids = ImportIds {
        undone: shared.undone_imports(),
    };
    let found = shared.store.read(move |reader| {
        let room = |id| Ok(ids.find_message(reader, id)?.map(|(_, room)| room));
        messages.iter().map(room).collect()
    });
    Ok(found.await?)
}

/// Returns the events that are neither stored already, nor expired, nor dated in the future, with their ids in this chat.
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
    let ids = ImportIds {
        undone: shared.undone_imports(),
    };
    let selected = shared.store.read(move |reader| {
        let (mut new, mut counts, mut seen) = (Vec::new(), ImportCounts::default(), HashSet::new());
        for mut event in events {
            let is_message = matches!(event.body, Body::Message { .. });
            let count = usize::from(is_message);
            let id = MessageId::new(&event.uid, &event.nonce);
            if event.ts > now {
                counts.future += count;
            } else if has_expired(&event) || !link_target(reader, &ids, &mut event.body, &seen)? {
                counts.expired += count;
            } else if is_known(reader, &ids, &event)? || !seen.insert((id, is_message)) {
                counts.known += count;
            } else {
                counts.new += count;
                event.nonce = ids.new_nonce(&event.nonce);
                new.push(event);
            }
        }
        Ok((new, counts))
    });
    Ok(selected.await?)
}

/// Replaces the id of the message that the event answers or changes by its id in this chat. Returns false if the event
/// changes a message that is neither stored nor among the `selected` events, for example because the message has expired.
/// An edit would otherwise bring the expired text along.
fn link_target(
    reader: &Reader,
    ids: &ImportIds,
    body: &mut Body,
    selected: &HashSet<(MessageId, bool)>,
) -> Result<bool, StoreError> {
    let (target, is_reply) = match body {
        Body::Message {
            reply_to: Some(id), ..
        } => (id, true),
        Body::Edit { id, .. } | Body::Delete { id } | Body::React { id, .. } => (id, false),
        Body::Message { reply_to: None, .. } | Body::Topic { .. } => return Ok(true),
    };
    *target = match ids.find_message(reader, target)? {
        Some((stored, _)) => stored,
        None if is_reply || selected.contains(&(target.clone(), true)) => ids.new_id(target),
        None => return Ok(false),
    };
    Ok(true)
}

/// A room's current topic counts as known too, because the author of an imported topic is only a stand-in.
fn is_known(reader: &Reader, ids: &ImportIds, event: &ImportedEvent) -> Result<bool, StoreError> {
    let source = (&event.uid, &event.nonce);
    match &event.body {
        Body::Message { .. } => {
            let id = MessageId::new(&event.uid, &event.nonce);
            Ok(ids.find_message(reader, &id)?.is_some())
        }
        Body::Edit { id, .. } | Body::Delete { id } | Body::React { id, .. } => {
            ids.has_update(reader, source, Some(id))
        }
        Body::Topic { topic } => {
            let is_current = reader.topic(&event.room)?.is_some_and(|current| {
                current.topic == *topic && !ids.undone.contains(&current.place.origin)
            });
            Ok(is_current || ids.has_update(reader, source, None)?)
        }
    }
}
