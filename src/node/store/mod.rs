//! Stores the events of all nodes in an SQLite database, which is called the log. An event is a message, an edit, a
//! deletion, a reaction or a room's new topic. Each node has one store, which numbers the events written on that node:
//! `seq` is 1, 2, 3 and so on. Every store counts from 1, so an event is identified by its `seq` and the store's unique
//! name, the *origin*.
//!
//! The store owns the data folder and the only thread that writes to the log. It acknowledges an event and shows it to
//! users only once the event is on disk. The events of this node and of its peers come out of one stream, in the order
//! of their commits. Peers, but never users, may get this node's events before the commit, so that their disks write in
//! parallel with the local disk. The store never reads the network. It checks who may edit or delete a message, but not
//! who may be in a room.
//!
//! # Interface
//!
//! - [`Store::open`] returns the handle and [`Commits`], the ordered stream of committed events. The caller must keep
//!   reading this stream (in a node, `publish::run` does it): if it is full, the writer's thread waits.
//! - [`Store::submit`] stores a [`NewEvent`]. The order of calls is the order in the log. Each call returns a
//!   [`PendingReceipt`], a future of the [`WriteReceipt`]. If the writer's queue is full, the future resolves to
//!   [`StoreError::Busy`] at once. To wait for a place in the queue instead, first call [`Store::reserve`]. It returns
//!   the place as a [`Slot`].
//! - [`Store::ingest`] stores events of peers. The events of each origin must come in order and without gaps.
//!   `Store::ingest_in_steps` does that for an import.
//! - [`Store::read`] runs a closure with a [`Reader`] on a snapshot of the log. Queries about a room take a version
//!   vector `up_to`: for each origin, the `seq` of the last event that the query may return. To answer a client, pass
//!   the vector of the events that the node has already published to the room's members. The client receives all later
//!   events live, so it gets each event once.
//! - [`Store::merge_soft`] and [`Reader::soft_since`] handle soft state: rows about rooms, names and read
//!   markers, which nodes exchange and merge outside the log.
//! - [`Store::start_search`] keeps a full-text index beside the log, and [`Store::search`] queries it.
//! - [`Store::held`] (the last event of each origin), [`Store::origin`] (this store's name) and [`Store::figures`]
//!   (statistics) do not read the database.
//! - [`Store::close`] shuts the store down cleanly.
//!
//! Messages have the protocol's type [`Message`](chat_protocol::server::Message), but their field `room` contains the
//! text of a [`RoomKey`]. For a direct conversation, this text is not the name that users
//! see.
//!
//! # Reading order
//!
//! `writing` (the thread, and the effects of events), `tables`, `reading`, `threads`, `soft` (soft state), `disk` (the files),
//! `search` (full-text search), `erasing` (deleted texts leave the files), `migrations` (the tables' definitions, and
//! the upgrade of older files).

mod day_index;
mod disk;
mod erasing;
mod error;
mod import_logs;
mod migrations;
mod reading;
mod retirement;
mod search;
#[cfg(test)]
pub(crate) mod simulated;
mod soft;
mod stats;
mod tables;
mod threads;
#[cfg(test)]
pub(crate) mod work_meter;
mod writing;

use std::path::Path;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::task::{Context, Poll};
use std::time::Instant;

use chat_common::lock::lock;
use chat_protocol::fact::Fact;
pub use chat_protocol::soft::{SoftPage, SoftRow};
use chat_protocol::{ErrorCode, Event, Origin, Refusal, RoomKey, Seq, Ts, VersionVector};
use disk::data_folder;
use disk::high_water_mark::HighWaterMark;
pub use disk::high_water_mark::MARKS;
use disk::wal::Checkpointer;
pub use error::StoreError;
pub(crate) use import_logs::imported_events;
pub(crate) use import_logs::{LogUse, Writers};
pub(crate) use reading::attachments::Attachments;
pub(crate) use reading::background::{Hurry, ReadPlaces, in_background};
pub use reading::current_message::message_bytes;
pub(crate) use reading::message_scan::ScannedMessage;
pub use reading::missed_messages::SincePage;
pub use reading::pagination::Page;
pub use reading::reader::{Reader, RoomSummary, Topic};
use reading::reader_pool::ReaderPool;
pub(crate) use reading::room_index::RoomIndex;
pub use reading::slow_reader_replay::{Replay, Replayed};
pub use retirement::Retirement;
use search::SearchService;
pub(crate) use search::WideSyntax;
pub use search::{Query, Scope, SearchHits};
pub(crate) use soft::mark_lists::SavedOutline;
pub use soft::read_markers::HeldLogs;
pub(crate) use soft::unread_logs::UnreadLogs;
pub use stats::Figures;
use tables::schema;
pub(crate) use threads::{Broadcasts, Participant, Thread, ThreadMessage};
use tokio::sync::{Notify, mpsc, oneshot, watch};
pub use writing::clock::{Clock, ManualClock};
pub use writing::commit::BeforeCommit;
pub use writing::commit::{
    Commits, Committed, Ingested, NewEvent, Outcome, UpdateKind, WriteReceipt,
};
pub(crate) use writing::disk_watch::DiskState;
pub use writing::expiry::Expired;
use writing::log::Log;
use writing::writer::{self, COMMITS_WAITING_MAX, QUEUE_MAX, SharedState, WriteRequest, Writer};

pub(crate) use self::disk::damage;
pub use self::disk::{backup, file_folder, provenance, replacement};
pub(crate) use self::erasing::has_page_access;
pub use self::writing::clock;

/// A handle to the store. Clones are cheap and refer to the same store.
#[derive(Clone)]
pub struct Store {
    requests: mpsc::Sender<WriteRequest>,
    pool: Arc<ReaderPool>,
    shared: Arc<SharedState>,
    /// `None` until the search service starts.
    search: Option<Arc<SearchService>>,
}

/// A future that resolves to the receipt of a new event once the event is on stable storage, or to an error.
/// Dropping this future does not cancel the event.
#[derive(Debug)]
#[must_use = "the event is stored only if this returns a receipt"]
pub struct PendingReceipt(PendingState);

#[derive(Debug)]
enum PendingState {
    Queued(oneshot::Receiver<Result<WriteReceipt, StoreError>>),
    Rejected(StoreError),
}

/// A reserved place in the queue of requests to the writer's thread.
pub struct Slot(mpsc::OwnedPermit<WriteRequest>);

impl Store {
    /// Opens the event log in the folder `dir`, and creates the folder and the log if they do not exist. `node` is the
    /// node's name, which becomes the prefix of the store's origin. `marks` is the folder of the high-water mark,
    /// normally [`MARKS`]. The mark records the last local event that peers may have received (see the module
    /// `high_water_mark`).
    ///
    /// # Errors
    /// `InUse`, `NotWritable`, `Newer`, `NotALog`, `SqliteTooOld`, `Unavailable`: the text of each error is for the
    /// person who starts the node. After `InUse`, `Newer` and `NotALog`, the existing file is unchanged.
    pub fn open(
        dir: &Path,
        marks: &Path,
        node: &str,
        clock: impl Clock,
    ) -> Result<(Store, Commits), StoreError> {
        let (writer, store, commits) = Store::open_with_writer(dir, marks, node, clock)?;
        writer::spawn(writer, dir)?;
        Ok((store, commits))
    }

    fn open_with_writer(
        dir: &Path,
        marks: &Path,
        node: &str,
        clock: impl Clock,
    ) -> Result<(Writer, Store, Commits), StoreError> {
        let (folder_lock, path) = data_folder::open_and_lock(dir)?;
        let conn = schema::open_writer(&path)?;
        let identity = data_folder::file_identity(&path)?;
        let mark = HighWaterMark::open(marks, &path);
        let mut log = Log::open(conn, node, &identity, mark, Arc::new(clock))?;
        log.flush_if_due();
        let held = log.held()?;
        let events = held.iter().map(|(_, seq)| seq).sum();
        let shown = Arc::new(SharedState {
            before_commit: OnceLock::new(),
            erasing_wanted: Notify::new(),
            wiping_wanted: Notify::new(),
            is_scan_needed: AtomicBool::new(true),
            backlog_seen: Mutex::default(),
            origin: Mutex::new(log.origin().clone()),
            held: Mutex::new(held),
            day_index: Arc::default(),
            soft_rev: watch::Sender::new(log.soft_rev as u64),
            counters: stats::Counters::new(&path),
            disk: Mutex::default(),
            origin_history: soft::peer_revisions::origin_history(&log.conn, log.origin())?,
            unsynced: Mutex::default(),
            sync_wanted: Notify::new(),
            erasures: AtomicU64::new(0),
            wake_indexer: Mutex::default(),
            events: AtomicU64::new(events),
            peer_lead_us: Arc::clone(&log.peer_lead_us),
            time_floor: Arc::clone(&log.time_floor),
            written_before_start: log.written_before_start,
            last_written: AtomicI64::new(log.last_written().0),
        });
        shown.update_day_index(&log, &[]);
        let (requests, waiting) = mpsc::channel(QUEUE_MAX);
        let (commits, committed) = mpsc::channel(COMMITS_WAITING_MAX);
        let writer = Writer {
            unclean: erasing::UncleanPages::open(&log.conn, &path)?,
            log,
            requests: waiting,
            commits,
            shared: shown.clone(),
            checkpoints: Checkpointer::start(&path)?,
            lock: folder_lock,
        };
        writer.lock.keep_reserve_if_room();
        let store = Store {
            requests,
            pool: Arc::new(ReaderPool::new(&path, Arc::clone(&shown.counters.damage))),
            shared: shown,
            search: None,
        };
        Ok((writer, store, Commits(committed)))
    }

    /// Puts the new event into the writer's queue during this call, not when the returned future is awaited. So events
    /// are stored in the order of the calls.
    ///
    /// The errors of the returned future are `Busy`, `Unavailable` and `Closed`. A change of a message can also fail
    /// with `NoSuchMessage` (the message is not on this node, is in another room, or is deleted) or `Forbidden`
    /// (another user wrote the message).
    pub fn submit(&self, event: NewEvent) -> PendingReceipt {
        match self.try_reserve() {
            Ok(slot) => slot.submit(event),
            Err(error) => PendingReceipt(PendingState::Rejected(error)),
        }
    }

    /// Reserves a place in the writer's queue, if one is free and no other caller waits for it.
    ///
    /// # Errors
    /// `Busy` if no place is free; `Closed`.
    pub fn try_reserve(&self) -> Result<Slot, StoreError> {
        match self.requests.clone().try_reserve_owned() {
            Ok(permit) => Ok(Slot(permit)),
            Err(mpsc::error::TrySendError::Full(_)) => Err(StoreError::Busy),
            Err(mpsc::error::TrySendError::Closed(_)) => Err(StoreError::Closed),
        }
    }

    /// Waits for a free place in the writer's queue and reserves it. If a client sends faster than the disk can write,
    /// this waiting slows the client down. Callers get places in the order in which they ask.
    ///
    /// # Errors
    /// `Closed`.
    pub async fn reserve(&self) -> Result<Slot, StoreError> {
        let permit = self.requests.clone().reserve_owned().await;
        permit.map(Slot).map_err(|_| StoreError::Closed)
    }

    /// Stores many new events in one transaction, and returns a result for each.
    ///
    /// # Errors
    /// `Unavailable`, `Closed`: none of the events is stored then.
    pub async fn submit_all(
        &self,
        new_events: Vec<NewEvent>,
    ) -> Result<Vec<Result<WriteReceipt, StoreError>>, StoreError> {
        let now = Instant::now();
        self.send_request(|reply| WriteRequest::SubmitAll(new_events, now, reply))
            .await
    }

    /// Stores events from a peer. The store skips an event unless its `seq` directly follows the last stored `seq` of
    /// its origin. The result contains the last stored `seq` of each origin, so that the peer can continue from there.
    ///
    /// # Errors
    /// `Unavailable`, `Closed`: none of the events is stored then.
    pub async fn ingest(&self, events: Vec<Arc<Event>>) -> Result<Ingested, StoreError> {
        let now = Instant::now();
        self.send_request(|reply| {
            let tell = move |answer| {
                let _ = reply.send(answer);
            };
            WriteRequest::Ingest(events, now, Box::new(tell))
        })
        .await
    }

    /// Stores events from a peer like [`Store::ingest`], but returns at once. Later, the writer's thread calls `tell`
    /// with the result, so `tell` must not block. If the store closes first, it drops `tell` without calling it.
    ///
    /// # Errors
    /// Returns the events if the queue is full or the store is closed.
    pub fn ingest_and_tell(
        &self,
        events: Vec<Arc<Event>>,
        tell: impl FnOnce(Result<Ingested, StoreError>) + Send + 'static,
    ) -> Result<(), Vec<Arc<Event>>> {
        match self.requests.try_reserve() {
            Ok(room) => {
                let tell = Box::new(tell);
                room.send(WriteRequest::Ingest(events, Instant::now(), tell));
                Ok(())
            }
            Err(_) => Err(events),
        }
    }

    /// Merges rows of soft state from this node or a peer. Returns the rows that changed, in their new state.
    ///
    /// # Errors
    /// `Unavailable`, `Closed`.
    pub async fn merge_soft(&self, rows: Vec<SoftRow>) -> Result<Vec<SoftRow>, StoreError> {
        self.send_request(|reply| WriteRequest::MergeSoft(rows, reply))
            .await
    }

    /// Stores facts that other nodes have made. The store skips facts that it already has.
    ///
    /// # Errors
    /// `Unavailable`, `Closed`.
    pub async fn store_facts(&self, facts: Vec<Arc<Fact>>) -> Result<(), StoreError> {
        let stored = self.send_request(|reply| WriteRequest::StoreFacts(facts, false, reply));
        stored.await.map(|_| ())
    }

    /// Stores a fact that this node has made, such as the removal of a user. Returns false and stores nothing in two
    /// cases: the fact's `seq` is already taken, or the store's origin has changed since the fact was made. The caller
    /// must then make the fact again.
    ///
    /// # Errors
    /// `Unavailable`, `Closed`.
    pub async fn store_own_fact(&self, fact: Arc<Fact>) -> Result<bool, StoreError> {
        self.send_request(|reply| WriteRequest::StoreFacts(vec![fact], true, reply))
            .await
    }

    /// Gives this store a new random origin. The next event gets `seq` 1, and the old events stay. Call this when a
    /// peer has events that this store wrote and then lost, so that new events do not reuse the ids of the lost ones.
    ///
    /// # Errors
    /// `Unavailable`, `Closed`.
    pub async fn begin_new_origin(&self) -> Result<Origin, StoreError> {
        self.send_request(WriteRequest::BeginNewOrigin).await
    }

    /// Deletes some hundred messages that were written before `cutoff`: in `room`, or everywhere if `room` is `None`.
    /// Call it again while the result says that there are more.
    ///
    /// # Errors
    /// `Unavailable`, `Damaged`, `Closed`.
    pub async fn expire(&self, room: Option<RoomKey>, cutoff: Ts) -> Result<Expired, StoreError> {
        self.send_request(|reply| WriteRequest::Expire(room, cutoff, reply))
            .await
    }

    /// Replaces the search index by a new one.
    pub fn rebuild_search(&self) {
        if let Some(search) = &self.search {
            search.rebuild();
        }
    }

    /// Runs `work` on a snapshot of the log, on one of the readers' threads.
    ///
    /// # Errors
    /// The errors of `work`; `Unavailable`, `Damaged`, `Closed`.
    pub async fn read<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Reader) -> Result<T, StoreError> + Send + 'static,
    ) -> Result<T, StoreError> {
        self.pool.read(work).await
    }

    /// Runs `work` on a snapshot of the log. In contrast to [`Store::read`], this blocks the calling thread.
    ///
    /// # Errors
    /// The errors of `work`; `Unavailable`, `Damaged`, `Closed`.
    pub fn read_blocking<T>(
        &self,
        work: impl FnOnce(&Reader) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        self.pool.read_blocking(work)
    }

    /// Starts a thread that keeps a full-text index of messages, in a separate file in the store's folder
    /// `dir`. If that file cannot be written, only searches fail.
    ///
    /// # Errors
    /// `NoSearch`, when the thread cannot be started.
    pub fn start_search(&mut self, dir: &Path) -> Result<(), StoreError> {
        let log = dir.join(data_folder::LOG_FILE);
        let searching = SearchService::start(dir, &log, Arc::clone(&self.shared))?;
        self.search = Some(Arc::new(searching));
        Ok(())
    }

    /// Returns the newest messages in `scope` that match the query. The result ends after `limit` messages (200 at
    /// most) or about 256 KiB, but includes all matches with the same time as the last one. Before the search, this
    /// function waits until the index contains all stored events, but only briefly.
    ///
    /// # Errors
    /// `NoSearch`, and the errors of [`Store::read`].
    pub async fn search(
        &self,
        query: Query,
        scope: Scope,
        limit: usize,
    ) -> Result<SearchHits, StoreError> {
        let searching = self
            .search
            .clone()
            .ok_or_else(|| StoreError::NoSearch("it was opened without an index".to_owned()))?;
        let indexed_percent = searching.wait_until_indexed(&self.held()).await?;
        let permit = searching.permit().await;
        let read = self.read(move |log| {
            // The permit limits the number of concurrent searches. It moves into the closure, because the search keeps
            // running even if the caller drops this future.
            let _permit = permit;
            searching.find(log, &query, &scope, limit)
        });
        let Page { messages, more } = read.await?;
        Ok(SearchHits {
            messages,
            more,
            indexed_percent,
        })
    }

    /// Returns the version vector of the log: for each origin, the last `seq` that is on stable storage here.
    pub fn held(&self) -> VersionVector {
        lock(&self.shared.held).clone()
    }

    /// Returns the translator for the version vectors of clients.
    pub fn retirement(&self, now: Ts) -> Retirement {
        Retirement::new(&self.shared.day_index, now)
    }

    /// Returns the `seq` of the last committed event of the log `origin`; 0 if there is none.
    pub fn last_seq(&self, origin: &Origin) -> Seq {
        lock(&self.shared.held).get(origin)
    }

    /// Returns the time of the last event that this node wrote under its current origin, or 0 if there is no such
    /// event.
    pub fn last_written(&self) -> Ts {
        Ts(self.shared.last_written.load(Ordering::Acquire))
    }

    /// Says by how many microseconds another node's clock is ahead, while nobody knows which one is right.
    pub(crate) fn set_peer_lead(&self, lead_us: i64) {
        self.shared.peer_lead_us.store(lead_us, Ordering::Relaxed);
    }

    /// Returns why the search index takes no events, while that lasts.
    pub(crate) fn search_failure(&self) -> Option<search::SearchFailure> {
        self.search.as_ref()?.failure()
    }

    /// No new event gets this time or an earlier one, also under a new origin.
    pub(crate) fn set_time_floor(&self, floor: Ts) {
        self.shared.time_floor.store(floor.0, Ordering::Relaxed);
    }

    /// Returns the time of the last event under the origin of the previous run, which a boot has ended.
    pub(crate) fn written_before_start(&self) -> Ts {
        self.shared.written_before_start
    }

    /// Returns the store's current origin.
    pub fn origin(&self) -> Origin {
        lock(&self.shared.origin).clone()
    }

    /// Sets the object that receives this node's events before they are committed, to send them to peers early.
    /// Only the first call has an effect.
    pub fn set_before_commit(&self, early: impl BeforeCommit) {
        if self.shared.before_commit.set(Box::new(early)).is_err() {
            tracing::error!(
                "the store already has a receiver of its events; the second is not used"
            );
        }
    }

    /// Returns a counter that rises with every change of soft state.
    pub fn soft_rev(&self) -> watch::Receiver<u64> {
        self.shared.soft_rev.subscribe()
    }

    /// Returns whether the last transaction failed, because the disk is full or broken.
    pub fn is_failing(&self) -> bool {
        self.shared.counters.is_failing()
    }

    pub(crate) fn disk_state(&self) -> DiskState {
        lock(&self.shared.disk).state(Instant::now())
    }

    /// Makes a small write, so that [`Store::disk_state`] is also true of an idle store.
    pub(crate) async fn probe_disk(&self) {
        let _ = self.send_request(WriteRequest::Probe).await;
    }

    /// Returns an alarm if a read or a write has met damage in the log.
    pub(crate) fn damage_alarm(&self) -> Option<String> {
        self.shared.counters.damage.alarm()
    }

    pub(crate) fn is_damaged(&self) -> bool {
        self.damage_alarm().is_some()
    }

    pub(crate) fn has_damage_failed_write(&self) -> bool {
        self.shared.counters.damage.has_failed_write()
    }

    /// Returns whether the refusal comes from damage, so that another attempt would fail too.
    pub(crate) fn is_damage(&self, refusal: &Refusal) -> bool {
        refusal.code == ErrorCode::Internal && self.is_damaged()
    }

    pub fn figures(&self) -> Figures {
        self.shared.counters.with_file_sizes(self.counts())
    }

    /// Like [`Store::figures`] without the sizes of the files, so it needs no disk.
    pub(crate) fn counts(&self) -> Figures {
        let waiting = self.requests.max_capacity() - self.requests.capacity();
        let events = self.shared.events.load(Ordering::Relaxed);
        self.shared.counters.snapshot(waiting, events)
    }

    /// Stores the queued events, then closes the files and unlocks the folder. After this, all calls return the error
    /// `Closed`.
    pub async fn close(&self) {
        if let Some(search) = &self.search {
            search.stop().await;
        }
        self.pool.close();
        let (reply, closed) = oneshot::channel();
        if self.requests.send(WriteRequest::Close(reply)).await.is_ok() {
            let _ = closed.await;
        }
    }

    async fn send_request<T>(
        &self,
        request: impl FnOnce(oneshot::Sender<Result<T, StoreError>>) -> WriteRequest,
    ) -> Result<T, StoreError> {
        let (reply, answer) = oneshot::channel();
        self.requests
            .send(request(reply))
            .await
            .map_err(|_| StoreError::Closed)?;
        answer.await.unwrap_or(Err(StoreError::Closed))
    }
}

impl Slot {
    /// Puts the new event into the reserved place in the writer's queue. Unlike [`Store::submit`], this never fails
    /// with `Busy`.
    pub fn submit(self, event: NewEvent) -> PendingReceipt {
        let (reply, answer) = oneshot::channel();
        self.0
            .send(WriteRequest::Submit(event, Instant::now(), reply));
        PendingReceipt(PendingState::Queued(answer))
    }
}

impl Future for PendingReceipt {
    type Output = Result<WriteReceipt, StoreError>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        match &mut self.0 {
            PendingState::Queued(answer) => Pin::new(answer)
                .poll(context)
                .map(|answer| answer.unwrap_or(Err(StoreError::Closed))),
            PendingState::Rejected(error) => Poll::Ready(Err(error.clone())),
        }
    }
}

#[cfg(test)]
mod tests;
