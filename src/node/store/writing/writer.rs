//! The only thread that writes to the log. It batches the queued requests into one transaction. After the commit, it
//! passes the events in order to the task that publishes them to users, and then answers the requests.

use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Instant;

use chat_common::crashes::CrashGuard;
use chat_common::lock::lock;
use chat_protocol::fact::Fact;
use chat_protocol::health::OriginHistory;
use chat_protocol::soft::SoftRow;
use chat_protocol::{Event, Origin, RoomKey, Ts, VersionVector};
use tokio::sync::{Notify, mpsc, oneshot, watch};

use super::commit::{BeforeCommit, Committed, Ingested, NewEvent, WriteReceipt};
use super::deferred_sync::Unsynced;
use super::disk_watch::DiskWatch;
use super::expiry::Expired;
use super::large_steps::StoredStep;
use super::log::{Appended, Log};
use crate::store::day_index::DayIndex;
use crate::store::disk::data_folder::FolderLock;
use crate::store::disk::wal::Checkpointer;
use crate::store::erasing::{self, Findings, UncleanPages, WalStep, WipeStep};
use crate::store::error::StoreError;
use crate::store::retirement::{INDEXED_FROM_LOGS, SharedDayIndex};
use crate::store::soft::peer_revisions;
use crate::store::stats::Counters;
use crate::store::tables::schema;

/// Capacity of the writer's request queue. The writer usually works through a full queue in less than 100 ms.
pub(crate) const QUEUE_MAX: usize = 8 * 1024;

/// The writer adds no further request to a transaction that has this many events. A transaction can be larger,
/// because only the module `large_steps` splits a request.
pub(super) const BATCH_EVENTS_MAX: usize = 1024;

/// Maximum number of committed transactions that are queued for the task that publishes their events to users. If this
/// queue is full, the writer blocks.
pub(crate) const COMMITS_WAITING_MAX: usize = 64;

pub(super) type ReplySender<T> = oneshot::Sender<Result<T, StoreError>>;

/// Receives the result of a request. The writer's thread calls this function, so the function must not block.
pub(super) type ReplyCallback<T> = Box<dyn FnOnce(Result<T, StoreError>) + Send>;

pub(crate) enum WriteRequest {
    Submit(NewEvent, Instant, ReplySender<WriteReceipt>),
    SubmitAll(
        Vec<NewEvent>,
        Instant,
        ReplySender<Vec<Result<WriteReceipt, StoreError>>>,
    ),
    Ingest(Vec<Arc<Event>>, Instant, ReplyCallback<Ingested>),
    /// Stores the first of these events, or all of them.
    IngestStep(Vec<Arc<Event>>, Instant, ReplySender<StoredStep>),
    /// Writes some of the positions that large steps have left in memory. The answer says whether more may be left.
    FlushPostponed(ReplySender<bool>),
    MergeSoft(Vec<SoftRow>, ReplySender<Vec<SoftRow>>),
    MergeReadMarkers(Vec<SoftRow>, ReplySender<Vec<SoftRow>>),
    SavePeerRevision(Origin, u64, ReplySender<()>),
    /// Facts, and whether this node has made them.
    StoreFacts(Vec<Arc<Fact>>, bool, ReplySender<bool>),
    BeginNewOrigin(ReplySender<Origin>),
    /// Deletes messages before this time, in one room or in all.
    Expire(Option<RoomKey>, Ts, ReplySender<Expired>),
    UndoImport(Origin, ReplySender<Expired>),
    Erase(Box<Findings>, ReplySender<()>),
    Wipe(WipeStep, ReplySender<bool>),
    /// Writes one page, to find out whether the disk works.
    Probe(ReplySender<()>),
    /// Runs after the commit, outside of any transaction.
    ClearWal(WalStep, ReplySender<Option<u64>>),
    /// Ends the writer's thread, which answers after it has closed the log.
    Close(oneshot::Sender<()>),
    #[cfg(test)]
    LimitPages(Option<i64>, ReplySender<()>),
}

impl WriteRequest {
    /// Returns the approximate number of events that the request writes.
    fn event_count(&self) -> usize {
        match self {
            WriteRequest::SubmitAll(new_events, ..) => new_events.len(),
            WriteRequest::Ingest(events, ..) => events.len(),
            WriteRequest::MergeSoft(rows, _) | WriteRequest::MergeReadMarkers(rows, _) => {
                rows.len()
            }
            WriteRequest::StoreFacts(facts, ..) => facts.len(),
            // A step counts its events as it stores them.
            WriteRequest::IngestStep(..) => 0,
            // These are much work, so no further request joins their transaction.
            WriteRequest::Expire(..)
            | WriteRequest::UndoImport(..)
            | WriteRequest::FlushPostponed(_)
            | WriteRequest::Erase(..)
            | WriteRequest::Wipe(..)
            | WriteRequest::ClearWal(..) => BATCH_EVENTS_MAX,
            WriteRequest::Submit(..)
            | WriteRequest::SavePeerRevision(..)
            | WriteRequest::Probe(_)
            | WriteRequest::BeginNewOrigin(_)
            | WriteRequest::Close(_) => 1,
            #[cfg(test)]
            WriteRequest::LimitPages(..) => 1,
        }
    }

    /// Returns whether the answer can wait for the end of a large step. These requests come all the time during an import.
    fn can_wait(&self) -> bool {
        matches!(
            self,
            WriteRequest::IngestStep(..)
                | WriteRequest::Erase(..)
                | WriteRequest::Probe(_)
                | WriteRequest::SavePeerRevision(..)
        )
    }
}

/// The state that the writer's thread shares with all threads that use the store.
pub(crate) struct SharedState {
    /// Sends this node's events to other nodes before they are committed here, so that all disks write at the same
    /// time.
    pub(crate) before_commit: OnceLock<Box<dyn BeforeCommit>>,
    pub(crate) erasing_wanted: Notify,
    pub(crate) wiping_wanted: Notify,
    /// Whether the log may have unclean pages that the writer has not noted, so that the next wipe has to scan the file.
    pub(crate) is_scan_needed: AtomicBool,
    /// When a transaction last brought many events of other nodes.
    pub(crate) backlog_seen: Mutex<Option<Instant>>,
    pub(crate) held: Mutex<VersionVector>,
    pub(crate) day_index: SharedDayIndex,
    pub(crate) origin: Mutex<Origin>,
    pub(crate) origin_history: OriginHistory,
    /// The newest revision of the soft rows that is on stable storage.
    pub(crate) soft_rev: watch::Sender<u64>,
    pub(crate) unsynced: Mutex<Unsynced>,
    pub(crate) sync_wanted: Notify,
    pub(crate) erasures: AtomicU64,
    /// Is called after the next commit with events.
    pub(crate) wake_indexer: Mutex<Option<Box<dyn FnOnce() + Send>>>,
    pub(crate) counters: Counters,
    pub(crate) disk: Mutex<DiskWatch>,
    /// Number of events in the log.
    pub(crate) events: AtomicU64,
    /// The time in microseconds of the last event that this node wrote under its current origin, or 0 if there is no
    /// such event.
    pub(crate) last_written: AtomicI64,
    pub peer_lead_us: Arc<AtomicI64>,
    pub time_floor: Arc<AtomicI64>,
    pub written_before_start: chat_protocol::Ts,
}

pub(crate) struct Writer {
    pub(crate) log: Log,
    pub(crate) requests: mpsc::Receiver<WriteRequest>,
    pub(crate) commits: mpsc::Sender<Vec<Committed>>,
    pub(crate) shared: Arc<SharedState>,
    pub(crate) checkpoints: Checkpointer,
    pub(in crate::store) unclean: UncleanPages,
    pub(crate) lock: FolderLock,
}

/// Answers one request after the transaction was committed or has failed.
type CommitCallback = Box<dyn FnOnce(Result<(), StoreError>) + Send>;

/// A transaction in progress.
#[derive(Default)]
pub(super) struct Batch {
    /// The events that the transaction has appended so far.
    pub(super) events: Vec<Committed>,
    callbacks: Vec<CommitCallback>,
    pub(super) received: Vec<Instant>,
    /// The first error that makes the whole transaction fail. The writer then rolls the transaction back, and answers
    /// all its requests with an error.
    pub(super) error: Option<StoreError>,
    /// The approximate number of events and rows.
    pub(super) weight: usize,
    /// Whether one of the requests cannot wait for a large step.
    pub(super) is_awaited: bool,
    pub(super) has_large_step: bool,
    /// Whether the commit makes no fsync.
    is_deferred: bool,
    is_probe: bool,
    is_wipe: bool,
    clear_wal: Option<(WalStep, ReplySender<Option<u64>>)>,
    close: Option<oneshot::Sender<()>>,
}

impl Writer {
    /// Runs until the store is closed or all its handles are dropped.
    pub(crate) fn run(mut self) {
        let _guard = CrashGuard("the database's writer");
        let mut closed = None;
        while closed.is_none() {
            let Some(first) = self.requests.blocking_recv() else {
                break;
            };
            closed = self.run_transaction(first);
        }
        self.requests.close();
        if let Err(error) = self.log.flush_all() {
            tracing::warn!(%error, "the store closes with work left for its next start");
        }
        let Writer {
            log,
            requests,
            checkpoints,
            lock,
            commits,
            ..
        } = self;
        drop((requests, checkpoints, log, commits));
        lock.release_with_reserve();
        if let Some(closed) = closed {
            let _ = closed.send(());
        }
    }

    /// Begins a transaction, and executes this request in it, and those that wait.
    fn execute_waiting(&mut self, first: WriteRequest) -> Batch {
        let disk = lock(&self.shared.disk).state(Instant::now());
        lock(&self.shared.disk).begin(Instant::now());
        let is_intact = self.is_intact();
        let is_marker =
            |request: &WriteRequest| matches!(request, WriteRequest::MergeReadMarkers(..));
        // SQLite has to know before the transaction whether to sync it.
        let mut taken = vec![first];
        while is_intact
            && taken.len() < BATCH_EVENTS_MAX
            && taken.last().is_some_and(is_marker)
            && let Ok(request) = self.requests.try_recv()
        {
            taken.push(request);
        }
        let is_deferred = taken.last().is_some_and(is_marker) && self.may_defer_sync(disk);
        let error = self.log.begin_with(is_deferred).err();
        let mut batch = Batch {
            error,
            is_deferred,
            ..Batch::default()
        };
        for request in taken {
            self.execute(request, &mut batch);
        }
        if is_intact && !is_deferred {
            self.execute_queued(&mut batch, BATCH_EVENTS_MAX);
        }
        batch
    }

    /// Executes the requests in the queue, until the transaction has this weight.
    pub(super) fn execute_queued(&mut self, batch: &mut Batch, weight_max: usize) {
        while batch.weight < weight_max
            && batch.close.is_none()
            && let Ok(request) = self.requests.try_recv()
        {
            self.execute(request, batch);
        }
    }

    /// A request that meets damage fails its whole transaction, so in a damaged store each gets its own.
    pub(super) fn is_intact(&self) -> bool {
        self.shared.counters.damage.alarm().is_none()
    }

    pub(super) fn run_transaction(&mut self, first: WriteRequest) -> Option<oneshot::Sender<()>> {
        let mut batch = self.execute_waiting(first);
        let outcome = match batch.error.take() {
            None => self.log.flush_positions().and_then(|()| {
                if !batch.is_deferred {
                    self.include_unsynced(!batch.events.is_empty() || batch.is_probe)?;
                }
                self.unclean.clean(&self.log.conn, batch.is_wipe)?;
                self.replicate_early(&batch.events);
                self.log.commit()
            }),
            Some(fault) => Err(fault),
        };
        self.note_outcome(batch.is_deferred, outcome.is_err());
        if batch.weight > BATCH_EVENTS_MAX {
            lock(&self.shared.disk).note_progress(Instant::now());
        }
        match &outcome {
            Ok(()) => self.send_commits(batch.events, &batch.received),
            Err(error) => {
                // A node probes a failing disk every second.
                if !batch.received.is_empty() || !self.shared.counters.is_failing() {
                    tracing::error!(%error, "the store could not write; nothing was acknowledged");
                }
                self.log.roll_back();
                self.shared.counters.record_failure();
                self.shared.counters.damage.note_failed_write(error);
            }
        }
        for answer in batch.callbacks {
            answer(outcome.clone());
        }
        if outcome.is_ok() {
            if let Err(error) = self.unclean.note_commit(&self.log.conn) {
                tracing::debug!(%error, "the next wipe has to scan the store's file");
                self.shared.is_scan_needed.store(true, Ordering::Relaxed);
            }
            if !batch.is_deferred {
                self.unclean.note_sync();
            }
            let conn = &self.log.conn;
            let checked = if batch.has_large_step {
                self.checkpoints.after_large_commit(conn)
            } else {
                self.checkpoints.after_commit(conn, batch.weight as u64)
            };
            if let Err(error) = checked {
                tracing::warn!(%error, "the store cannot keep its write-ahead log short");
                self.note_outcome(batch.is_deferred, true);
            }
        }
        if let Some((step, reply)) = batch.clear_wal {
            let _ = reply.send(self.clear_wal(step));
        }
        lock(&self.shared.disk).end(outcome.is_err(), Instant::now());
        batch.close
    }

    /// Returns the position for the next [`WalStep::Zero`], if one has to follow.
    fn clear_wal(&self, step: WalStep) -> Result<Option<u64>, StoreError> {
        let conn = &self.log.conn;
        match step {
            WalStep::Vacuum => schema::vacuum(conn).map(|()| None),
            WalStep::Restart { is_urgent } => {
                let commit = || erasing::count_wal_clearing(conn);
                self.checkpoints
                    .restart(conn, is_urgent, commit)
                    .map(|()| Some(0))
            }
            WalStep::Zero { from, is_thorough } => {
                self.checkpoints.zero_void_frames(conn, from, is_thorough)
            }
        }
    }

    /// Passes this node's new events to the peers before the commit, so that the peers' disks write at the same time as
    /// the local disk. If the commit fails, the peers still have these events, so this node must never reuse their
    /// `(origin, seq)` for other events.
    fn replicate_early(&mut self, events: &[Committed]) {
        let Some(early) = self
            .shared
            .before_commit
            .get()
            .filter(|early| early.is_wanted())
        else {
            return;
        };
        let own = events.iter().filter(|item| item.local);
        let own: Vec<Arc<Event>> = own.map(|item| item.event.clone()).collect();
        if !own.is_empty() {
            self.log.reserve_positions();
            early.written(own);
        }
    }

    /// Updates the state that other threads read, and then passes the events to the publishing task. This order ensures
    /// that the store's version vector (`held`) already covers an event when users receive it.
    fn send_commits(&mut self, committed: Vec<Committed>, received: &[Instant]) {
        let written = committed.len() as u64;
        {
            let mut held = lock(&self.shared.held);
            for item in &committed {
                held.advance(&item.event.origin, item.event.seq);
            }
        }
        self.shared.update_day_index(&self.log, &committed);
        *lock(&self.shared.origin) = self.log.origin().clone();
        let last = self.log.last_written().0;
        self.shared.last_written.store(last, Ordering::Release);
        self.shared.events.fetch_add(written, Ordering::Relaxed);
        self.shared.counters.record_commit(received, written);
        if committed.iter().any(erasing::may_need_erasing) {
            self.shared.erasing_wanted.notify_one();
        }
        if erasing::is_backlog(&committed) {
            *lock(&self.shared.backlog_seen) = Some(Instant::now());
        }
        if self.log.has_erased.take() {
            self.shared.erasures.fetch_add(1, Ordering::Release);
            self.shared.wiping_wanted.notify_one();
        }
        if !committed.is_empty() {
            let wake = lock(&self.shared.wake_indexer).take();
            wake.into_iter().for_each(|wake| wake());
            // Sending fails only if the node is shutting down and nobody reads the committed events any more. The
            // writer then continues to store events.
            let _ = self.commits.blocking_send(committed);
        }
    }

    fn execute(&mut self, request: WriteRequest, batch: &mut Batch) {
        let log = &mut self.log;
        let on_progress = &|| lock(&self.shared.disk).note_progress(Instant::now());
        batch.weight += request.event_count();
        batch.is_awaited |= !request.can_wait();
        match request {
            WriteRequest::Submit(event, at, reply) => {
                batch.received.push(at);
                batch.run(reply, |events| submit(log, event, at, events));
            }
            WriteRequest::SubmitAll(new_events, at, reply) => {
                batch.received.push(at);
                batch.run(reply, |events| {
                    let each = new_events
                        .into_iter()
                        .map(|event| submit(log, event, at, events));
                    each.collect::<Result<Vec<_>, _>>().map(Ok)
                });
            }
            WriteRequest::Ingest(events, at, tell) => {
                batch.received.push(at);
                batch.run_with_callback(tell, |committed| {
                    let mut appended = Vec::with_capacity(events.len());
                    let report = log.ingest(reporting(events, on_progress), &mut appended)?;
                    committed.extend(
                        appended
                            .into_iter()
                            .map(|event| committed_event(event, false, at)),
                    );
                    Ok(Ok(report))
                });
            }
            WriteRequest::IngestStep(events, at, reply) => {
                self.ingest_step(events, at, reply, batch);
            }
            WriteRequest::FlushPostponed(reply) => {
                batch.run(reply, |_| {
                    log.message_positions.flush_postponed(&log.conn).map(Ok)
                });
            }
            WriteRequest::MergeSoft(rows, reply) | WriteRequest::MergeReadMarkers(rows, reply) => {
                batch.run(reply, |_| {
                    log.merge_soft(reporting(rows, on_progress)).map(Ok)
                })
            }
            WriteRequest::SavePeerRevision(peer, rev, reply) => {
                batch.run(reply, |_| {
                    peer_revisions::save(&log.conn, &peer, rev).map(Ok)
                });
            }
            WriteRequest::StoreFacts(facts, is_own, reply) => {
                batch.run(reply, |_| log.store_facts(&facts, is_own).map(Ok));
            }
            WriteRequest::BeginNewOrigin(reply) => {
                batch.run(reply, |_| log.begin_new_origin().map(Ok))
            }
            WriteRequest::Expire(room, cutoff, reply) => {
                batch.run(reply, |_| log.expire(room.as_ref(), cutoff).map(Ok));
            }
            WriteRequest::UndoImport(origin, reply) => {
                batch.run(reply, |_| log.undo_import(&origin).map(Ok));
            }
            WriteRequest::Erase(found, reply) => {
                batch.run(reply, |events| erase(log, *found, events).map(Ok));
            }
            WriteRequest::Wipe(step, reply) => {
                batch.is_wipe = matches!(step, WipeStep::Clean(_));
                batch.run(reply, |_| log.wipe(step).map(Ok));
            }
            WriteRequest::Probe(reply) => {
                // A second probe would undo the first one's change.
                let is_second = std::mem::replace(&mut batch.is_probe, true);
                batch.run(reply, |_| {
                    if is_second {
                        Ok(Ok(()))
                    } else {
                        probe(log).map(Ok)
                    }
                });
            }
            WriteRequest::ClearWal(step, reply) => batch.clear_wal = Some((step, reply)),
            WriteRequest::Close(reply) => batch.close = Some(reply),
            #[cfg(test)]
            WriteRequest::LimitPages(more, reply) => {
                batch.run(reply, |_| log.limit_pages(more).map(Ok));
            }
        }
    }
}

impl SharedState {
    /// Adds committed events to the index of days. Reads the index from the log once there are enough origins for one.
    pub(crate) fn update_day_index(&self, log: &Log, committed: &[Committed]) {
        if let Some(index) = &mut *lock(&self.day_index) {
            return committed.iter().for_each(|item| index.add(&item.event));
        }
        if lock(&self.held).len() > INDEXED_FROM_LOGS {
            let held = lock(&self.held).clone();
            match DayIndex::load(&log.conn, &held) {
                Ok(index) => *lock(&self.day_index) = Some(index),
                Err(error) => tracing::warn!(%error, "the store cannot read the days of its logs"),
            }
        }
    }
}

impl Batch {
    /// Runs one request within the transaction, unless the transaction has already failed. The requester gets the
    /// answer after the commit. If `work` returns `Err(_)`, the whole transaction fails. If it returns `Ok(Err(_))`,
    /// only this request fails.
    pub(super) fn run<T: Send + 'static>(
        &mut self,
        reply: ReplySender<T>,
        work: impl FnOnce(&mut Vec<Committed>) -> Result<Result<T, StoreError>, StoreError>,
    ) {
        let tell = |answer| {
            let _ = reply.send(answer);
        };
        self.run_with_callback(tell, work);
    }

    fn run_with_callback<T: Send + 'static>(
        &mut self,
        tell: impl FnOnce(Result<T, StoreError>) + Send + 'static,
        work: impl FnOnce(&mut Vec<Committed>) -> Result<Result<T, StoreError>, StoreError>,
    ) {
        let value = match &self.error {
            Some(fault) => Err(fault.clone()),
            None => work(&mut self.events).unwrap_or_else(|fault| {
                self.error = Some(fault.clone());
                Err(fault)
            }),
        };
        self.callbacks
            .push(Box::new(move |outcome| tell(outcome.and(value))));
    }
}

/// Calls `on_progress` after each ordinary transaction's worth of items.
fn reporting<T>(items: Vec<T>, on_progress: &dyn Fn()) -> impl Iterator<Item = T> {
    items.into_iter().zip(1..).map(move |(item, count)| {
        if count % BATCH_EVENTS_MAX == 0 {
            on_progress();
        }
        item
    })
}

fn submit(
    log: &mut Log,
    event: NewEvent,
    received_at: Instant,
    events: &mut Vec<Committed>,
) -> Result<Result<WriteReceipt, StoreError>, StoreError> {
    match log.submit(event)? {
        Ok((placed, appended)) => {
            events.extend(appended.map(|event| committed_event(event, true, received_at)));
            Ok(Ok(placed))
        }
        Err(refusal) => Ok(Err(refusal)),
    }
}

fn erase(
    log: &mut Log,
    mut found: Findings,
    events: &mut Vec<Committed>,
) -> Result<(), StoreError> {
    for event in std::mem::take(&mut found.new_events) {
        // The log refuses it only if the message is deleted or missing, and then there is nothing to change.
        let _ = submit(log, event, Instant::now(), events)?;
    }
    log.erase(&found)
}

/// SQLite writes nothing if a row stays as it is, so the value alternates.
pub(super) fn probe(log: &Log) -> Result<(), StoreError> {
    let key = "probe";
    erasing::set_meta_number(&log.conn, key, 1 - erasing::meta_number(&log.conn, key)?)
}

pub(super) fn committed_event(
    (event, outcome): Appended,
    local: bool,
    received_at: Instant,
) -> Committed {
    Committed {
        event,
        outcome,
        local,
        received_at,
    }
}

pub(crate) fn spawn(writer: Writer, path: &Path) -> Result<(), StoreError> {
    let name = "store-writer".to_owned();
    std::thread::Builder::new()
        .name(name)
        .spawn(move || writer.run())
        .map(|_| ())
        .map_err(StoreError::not_writable(path))
}
