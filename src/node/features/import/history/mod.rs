//! Stores the history of another chat, with its original times.
//!
//! The events of a log must be in the order of their times, so old messages cannot go into the node's own log. Each
//! import writes a new log instead, which the other nodes fetch like any other.

mod broadcasts;
mod ids;
mod select;
pub(super) mod undo;
mod vanished;

use std::sync::Arc;

use chat_protocol::control::{ImportCounts, ImportReport, ImportedEvent};
use chat_protocol::fact::{Author, Change};
use chat_protocol::files::{FileKey, FileMessage};
use chat_protocol::limits::SINCE_ORIGINS_MAX;
use chat_protocol::{ErrorCode, Event, MessageId, Origin, Refusal, RoomKey, Seq, Ts};
use jiff::tz::TimeZone;

use self::ids::ImportIds;
use self::select::{Selected, Selection};
use super::people::run::ImportedLists;
use crate::features::retention;
use crate::handler::random_uid;
use crate::shared::Shared;

/// No import begins once the chat has this many logs, because a version vector holds only twice as many.
const ORIGINS_MAX: usize = SINCE_ORIGINS_MAX / 2;

/// The state of one import, which lasts as long as its connection to the control socket.
#[derive(Default)]
pub struct ImportState {
    log: ImportLog,
    /// Moved messages have a log of their own, so that an undo of the new history does not take them along.
    moves: ImportLog,
    /// The original time of the last event that has arrived.
    arrived_ts: Ts,
    vanished: vanished::VanishedMessages,
    pub(crate) lists: ImportedLists,
}

#[derive(Default)]
struct ImportLog {
    /// The log begins with the first new event, so a repeated import adds none.
    origin: Option<Origin>,
    last_seq: Seq,
    /// The time of the last stored event. It can be a few microseconds after the original time, because no two events
    /// of a log have the same time.
    last_ts: Ts,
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
        for event in &events {
            if event.ts < self.arrived_ts || event.body.is_tombstone() || event.body.is_erased() {
                return Err(Refusal::field(
                    "events",
                    "are out of order, or one is empty",
                ));
            }
            self.arrived_ts = event.ts;
        }
        let broadcasts = events.iter().filter(|event| event.is_broadcast);
        let broadcasts = Vec::from_iter(
            broadcasts.map(|event| chat_protocol::MessageId::new(&event.uid, &event.nonce)),
        );
        let selection = Selection {
            ids: ImportIds {
                undone: retention::undone_imports(shared),
            },
            now: shared.now(),
            cutoffs: retention::retention_cutoffs(shared),
            sets_pins: !self.lists.is_outdated,
            moves: self.lists.moves.clone(),
            former_names: Arc::clone(&self.lists.former_names),
        };
        let selected = shared
            .store
            .read(move |reader| selection.select(reader, events))
            .await?;
        self.report(shared, &selected);
        self.vanished.note_found(&selected.known);
        if !dry_run {
            if self.moves.origin.is_none() {
                self.moves.origin = Some(undo::new_log_of_moves()?);
            }
            self.moves.append(shared, selected.moved).await?;
            self.log.append(shared, selected.events).await?;
            broadcasts::mark(shared, broadcasts).await?;
        }
        Ok(selected.counts)
    }

    /// Answers `SettleImport`. Returns `None` while there is more to do.
    pub(crate) async fn settle(
        &mut self,
        shared: &Shared,
        has_messages: bool,
        dry_run: bool,
    ) -> Result<Option<ImportReport>, Refusal> {
        if has_messages && !dry_run {
            shared.store.finish_steps().await;
        }
        if has_messages
            && !self
                .vanished
                .report(shared, &mut self.lists, self.log.begun())
                .await?
        {
            return Ok(None);
        }
        if !self.lists.settle(shared, has_messages, dry_run).await? {
            return Ok(None);
        }
        if let Some(log) = self.log.begun().filter(|_| has_messages) {
            let finished = Change::ImportFinished { log: log.clone() };
            shared.decide(Author::Machine, "", vec![finished]).await?;
        }
        Ok(Some(self.lists.report.clone()))
    }

    /// Returns the name of the import's log.
    pub(crate) fn log(&mut self) -> Result<Origin, Refusal> {
        self.log.origin()
    }

    /// Returns the id by which the operator names this import; `None` until it has stored an event.
    pub(crate) fn run(&self) -> Option<String> {
        self.log.begun()?.import_id().map(str::to_owned)
    }

    fn report(&mut self, shared: &Shared, selected: &Selected) {
        let report = &mut self.lists.report;
        report.pins += selected.pins;
        report.completed += selected.completed;
        report.overruled += selected.overruled;
        for (room, author, ts) in &selected.unpinned {
            let place = match room {
                RoomKey::Room(room) if !shared.access().is_private(room) => {
                    shared.access().open_name(room).to_string()
                }
                _ => "private".to_owned(),
            };
            let time = ts.format(&TimeZone::UTC, "%Y-%m-%d %H:%M UTC");
            report.removals.push(format!(
                "the pin of what {author} wrote in {place} on {time}"
            ));
        }
    }
}

impl ImportLog {
    fn origin(&mut self) -> Result<Origin, Refusal> {
        Ok(match &mut self.origin {
            Some(origin) => origin.clone(),
            none => none.insert(Origin::of_import(&random_uid()?)).clone(),
        })
    }

    /// Returns the log's name once it has an event.
    fn begun(&self) -> Option<&Origin> {
        self.origin.as_ref().filter(|_| self.last_seq > 0)
    }

    async fn append(&mut self, shared: &Shared, events: Vec<ImportedEvent>) -> Result<(), Refusal> {
        if events.is_empty() {
            return Ok(());
        }
        let origin = self.origin()?;
        let count = events.len();
        self.check(shared, &origin)?;
        let events = Vec::from_iter(events.into_iter().map(|event| self.place(&origin, event)));
        if shared.store.ingest_in_steps(events).await? != count {
            return Err(Refusal::new(
                ErrorCode::Internal,
                "the store has skipped events; import again",
            ));
        }
        Ok(())
    }

    fn check(&self, shared: &Shared, log: &Origin) -> Result<(), Refusal> {
        let message = if self.last_seq == 0 && shared.since_entries() >= ORIGINS_MAX {
            format!("this chat has {ORIGINS_MAX} logs, and each import adds one")
        } else if retention::undone_imports(shared).contains(log) {
            "somebody has undone this run".to_owned()
        } else {
            return Ok(());
        };
        Err(Refusal::new(ErrorCode::Unavailable, message))
    }

    /// Gives the event the next position in the import's log.
    fn place(&mut self, origin: &Origin, event: ImportedEvent) -> Arc<Event> {
        self.last_seq += 1;
        self.last_ts = event.ts.max(self.last_ts.just_after());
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
pub(super) async fn find(
    shared: &Shared,
    messages: Vec<MessageId>,
) -> Result<Vec<Option<RoomKey>>, Refusal> {
    let ids = ImportIds {
        undone: retention::undone_imports(shared),
    };
    let found = shared.store.read(move |reader| {
        let room = |id| Ok(ids.find_message(reader, id)?.map(|(_, room)| room));
        messages.iter().map(room).collect()
    });
    Ok(found.await?)
}

/// Returns the key under which this chat has a file of another chat's message.
pub(super) async fn stored_key(shared: &Shared, key: FileKey) -> Result<FileKey, Refusal> {
    let undone = retention::undone_imports(shared);
    let source = key.message.id().clone();
    if undone.is_empty() {
        return Ok(key);
    }
    let found = shared
        .store
        .read(move |reader| ImportIds { undone }.find_message(reader, &source));
    let message = found
        .await?
        .and_then(|(id, _)| FileMessage::parse(id.as_str()));
    Ok(message.map_or(key.clone(), |message| message.key(key.file)))
}
