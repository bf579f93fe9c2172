//! Full-text search in messages.
//!
//! The module owns an index in a separate file beside the log, and the one thread that keeps the index up to date.
//! Searches do not disturb the rest of the node: the thread reads the log like any other reader, and pauses longer
//! while the node is busy. If the index is broken, the node still stores events. The index holds nothing that is not in
//! the log. So the thread rebuilds the index if it is missing or damaged, or belongs to another version or another log.
//! Searches return the messages as they are in the log.
//!
//! The thread takes new events after a pause, or when a search waits, so that a burst of edits is indexed once. It merges in
//! steps of about 1 MiB, so that no transaction needs the index's size again.
//!
//! # Reading order
//!
//! `words` (how texts are split into words), `query` (what the user typed), `index_file` (the tables), `row_ids`,
//! `indexer` (fills the tables from the log), `pacing` (when), `segments` and `merging`, `find` (runs a search), `leftovers` and `wiping` (remove the
//! traces of deleted words).

#[cfg(test)]
mod erasing_tests;
mod find;
mod index_file;
mod indexer;
mod leftovers;
mod merging;
mod pacing;
mod query;
mod row_ids;
mod segments;
#[cfg(test)]
mod tests;
mod wiping;
mod words;

use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use chat_common::crashes::CrashGuard;
use chat_common::lock::lock;
use chat_protocol::server::Message;
use chat_protocol::{RoomKey, Uid, VersionVector};
use index_file::IndexError;
use indexer::{Index, Step};
use merging::MergeNeed;
use pacing::{Backlog, Retry};
pub use query::Query;
pub(crate) use query::WideSyntax;
use tokio::sync::{OwnedSemaphorePermit, watch};

use super::error::StoreError;
use super::reading::background::ReadPlaces;
use super::reading::pagination::Page;
use super::reading::reader::Reader;
use super::tables::schema;
use super::writing::writer::SharedState;

/// How often the indexing thread checks whether the waiting events are due. A search wakes the thread sooner.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The node has fetched its backlog when no large batch has come for this long.
const FETCH_PAUSE: Duration = Duration::from_secs(5);

/// The index waits for that only so long after the start, because a very busy peer sends large batches all the time.
const FETCHING_MAX: Duration = Duration::from_secs(300);

/// Without work, the thread sleeps until it is woken, or for this long.
const SLEEP_MAX: Duration = Duration::from_secs(60);

/// If the indexing thread could not open the index or read the log, it tries again after this time.
const RETRY_AFTER: Duration = Duration::from_secs(5);

/// A wipe that has failed, most likely for lack of space, is repeated after this time at the earliest.
const WIPE_RETRY_AFTER: Duration = Duration::from_secs(120);

/// The longest time that a search waits for the index to contain all events that were stored before the search began.
/// After this time, the search uses the index as it is. An unoptimised build, such as the trial, indexes far more slowly.
const INDEX_WAIT_MAX: Duration =
    Duration::from_millis(if cfg!(debug_assertions) { 3000 } else { 250 });

/// At most this many searches run at once. The number is small, so that other reads of the log need not wait for
/// searches.
const SEARCHES_MAX: usize = 2;

/// If the log gets more events per second than this, the node counts as busy. The indexing thread then pauses longer,
/// to leave the processor to other work.
const BUSY_EVENTS_PER_S: f64 = 500.0;

/// After each batch, the indexing thread pauses this many times as long as the batch took. So the thread uses at most
/// half a CPU core, or a tenth of a core while the node is busy.
const REST_FACTOR: u32 = 1;
const BUSY_REST_FACTOR: u32 = 9;

/// The scope of a search: these rooms, and all direct conversations of one user.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scope {
    pub rooms: Vec<RoomKey>,
    pub directs_of: Option<Uid>,
}

/// The result of a search.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SearchHits {
    /// Newest first.
    pub messages: Vec<Message>,
    /// Older matches exist.
    pub more: bool,
    /// How far the index was, if it lacked some of the events that were stored when the search began. Matches may then be
    /// missing.
    pub indexed_percent: Option<u64>,
}

impl SearchHits {
    /// Returns whether the index contained all events that were stored when the search began.
    pub fn is_indexed(&self) -> bool {
        self.indexed_percent.is_none()
    }
}

/// The state of the index, which its thread reports to searches.
#[derive(Clone, Debug, Default)]
struct IndexProgress {
    /// The index is open, so searches can use it.
    open: bool,
    indexed: VersionVector,
    /// Why the indexing thread cannot write the index. The thread tries again later. Searches use an open index as it is.
    error: Option<String>,
}

impl IndexProgress {
    /// Returns the indexed share of the events in `held`, rounded down; `None` if all are indexed.
    fn percent_of(&self, held: &VersionVector) -> Option<u64> {
        let all: u64 = held.iter().map(|(_, seq)| seq).sum();
        let indexed: u64 = held
            .iter()
            .map(|(origin, seq)| self.indexed.get(origin).min(seq))
            .sum();
        (indexed < all).then(|| indexed * 100 / all)
    }
}

/// Since when the index has taken no events, and why.
#[derive(Clone, Debug)]
pub(crate) struct SearchFailure {
    pub since: Instant,
    pub reason: String,
}

/// The index and its thread. Dropping this ends the thread.
pub(super) struct SearchService {
    state: Arc<SearchState>,
    thread: Mutex<Option<JoinHandle<()>>>,
}

struct SearchState {
    path: PathBuf,
    log: PathBuf,
    shared: Arc<SharedState>,
    progress: watch::Sender<IndexProgress>,
    failure: Mutex<Option<SearchFailure>>,
    signals: Mutex<Signals>,
    signalled: Condvar,
    places: ReadPlaces,
}

/// Signals to the indexing thread.
#[derive(Debug, Default)]
struct Signals {
    stop: bool,
    /// A search is waiting for the newest events to be indexed.
    wanted: bool,
    /// A search found the index damaged.
    damaged: bool,
    /// The index is to be replaced by a new one.
    outdated: bool,
    /// Messages may have been removed, of which no event tells.
    removed: bool,
    /// The log has new events.
    grown: bool,
}

impl SearchService {
    /// Starts the indexing thread. `log` is the path of the event log, and `dir` is the folder for the index file.
    pub(super) fn start(
        dir: &Path,
        log: &Path,
        shown: Arc<SharedState>,
    ) -> Result<SearchService, StoreError> {
        let state = Arc::new(SearchState {
            path: dir.join(index_file::INDEX_FILE),
            log: log.to_owned(),
            shared: shown,
            progress: watch::Sender::default(),
            failure: Mutex::default(),
            signals: Mutex::default(),
            signalled: Condvar::new(),
            places: ReadPlaces::new(SEARCHES_MAX),
        });
        let running = Arc::clone(&state);
        let thread = std::thread::Builder::new()
            .name("store-search".to_owned())
            .spawn(move || {
                let _guard = CrashGuard("the search index");
                running.run();
            })
            .map_err(|error| StoreError::NoSearch(format!("no thread: {error}")))?;
        Ok(SearchService {
            state,
            thread: Mutex::new(Some(thread)),
        })
    }

    /// Waits until the index contains all events that the version vector `held` covers, but for at most
    /// [`INDEX_WAIT_MAX`]. Returns [`SearchHits::indexed_percent`].
    pub(super) async fn wait_until_indexed(
        &self,
        held: &VersionVector,
    ) -> Result<Option<u64>, StoreError> {
        let mut progress = self.state.progress.subscribe();
        let is_there = |progress: &IndexProgress| {
            progress.error.is_some() || (progress.open && progress.indexed.includes(held))
        };
        if !is_there(&progress.borrow()) {
            self.state.signal(|told| told.wanted = true);
            // After the timeout, the search continues with an incomplete index.
            let _ = tokio::time::timeout(INDEX_WAIT_MAX, progress.wait_for(is_there)).await;
        }
        let progress = progress.borrow();
        if progress.open {
            return Ok(progress.percent_of(held));
        }
        let why = progress
            .error
            .as_deref()
            .unwrap_or("its index is not open yet");
        Err(StoreError::NoSearch(why.to_owned()))
    }

    pub(super) fn failure(&self) -> Option<SearchFailure> {
        lock(&self.state.failure).clone()
    }

    /// Waits until fewer than [`SEARCHES_MAX`] searches run. The search must keep the returned permit until it ends.
    pub(super) async fn permit(&self) -> OwnedSemaphorePermit {
        self.state.places.take().await
    }

    /// Runs a search. It opens the index for itself, because the indexing thread may have replaced the file since the
    /// last search. Opening takes less than half a millisecond.
    pub(super) fn find(
        &self,
        log: &Reader,
        query: &Query,
        scope: &Scope,
        limit: usize,
    ) -> Result<Page, StoreError> {
        let found = index_file::open_reader(&self.state.path)
            .and_then(|index| find::find(&index, log, query, scope, limit));
        found.map_err(|fault| match fault {
            IndexError::Log(error) => error,
            // These errors do not trigger a rebuild, because their cause may be that the indexing thread is replacing
            // the file right now. If the problem persists, the indexing thread gets the error too.
            IndexError::Unavailable(why) | IndexError::Unexpected(why) => StoreError::NoSearch(why),
            IndexError::Damaged(why) => {
                self.state.signal(|told| told.damaged = true);
                StoreError::NoSearch(format!(
                    "the search index is damaged and is being rebuilt: {why}"
                ))
            }
        })
    }

    pub(super) fn rebuild(&self) {
        self.state.signal(|told| told.outdated = true);
    }

    pub(super) fn look_for_removed(&self) {
        self.state.signal(|told| told.removed = true);
    }

    /// Ends the thread, and waits for it to finish its current work.
    pub(super) async fn stop(&self) {
        self.state.signal(|told| told.stop = true);
        let thread = lock(&self.thread).take();
        if let Some(thread) = thread {
            let _ = tokio::task::spawn_blocking(move || thread.join()).await;
        }
    }
}

impl Drop for SearchService {
    fn drop(&mut self) {
        self.state.signal(|told| told.stop = true);
    }
}

impl SearchState {
    fn signal(&self, change: impl FnOnce(&mut Signals)) {
        change(&mut lock(&self.signals));
        self.signalled.notify_all();
    }

    /// Keeps the index up to date until the stop signal. After an error, tries again.
    fn run(self: &Arc<Self>) {
        while !lock(&self.signals).stop {
            let Err(fault) = self.follow_log() else {
                if std::mem::take(&mut lock(&self.signals).outdated) {
                    self.progress.send_replace(IndexProgress::default());
                    if let Err(error) = self.discard_index() {
                        tracing::warn!(%error, "an outdated index cannot be removed");
                    }
                }
                continue;
            };
            if let IndexError::Log(error) = &fault {
                self.shared.counters.damage.note(error);
            }
            self.note_failure(&fault);
            let damaged = fault.needs_rebuild();
            if damaged && let Err(error) = self.discard_index() {
                tracing::warn!(%error, "a damaged index cannot be removed");
            }
            self.progress.send_replace(IndexProgress {
                // A damaged index is rebuilt at once, so searches need not report the error.
                error: (!damaged).then(|| fault.to_string()),
                ..IndexProgress::default()
            });
            let pause = if damaged { POLL_INTERVAL } else { RETRY_AFTER };
            self.wait(pause, |told| told.stop);
        }
    }

    fn note_failure(&self, fault: &IndexError) {
        tracing::warn!(error = %fault, "cannot write the search index; trying again");
        let mut failure = lock(&self.failure);
        *failure = Some(SearchFailure {
            since: failure
                .as_ref()
                .map_or_else(Instant::now, |earlier| earlier.since),
            reason: fault.to_string(),
        });
    }

    fn discard_index(&self) -> std::io::Result<()> {
        lock(&self.signals).damaged = false;
        index_file::remove(&self.path)
    }

    /// Opens the index and adds new events of the log to it, until it is outdated, the node stops or an error occurs.
    fn follow_log(self: &Arc<Self>) -> Result<(), IndexError> {
        let log = Reader::new(schema::open_reader(&self.log)?);
        let mut index = Index::open(&self.path, &log)?;
        self.report_progress(&index, &log, None)?;
        let mut wipe_from = Instant::now();
        let mut backlog = Backlog::new(Instant::now());
        let mut index_retry = Retry::new();
        let mut merge_retry = Retry::new();
        let mut step = Step::Behind;
        let mut indexed_events = 0;
        let opened_at = Instant::now();
        loop {
            let seen = self.shared.events.load(Ordering::Relaxed);
            let began = Instant::now();
            let (is_wanted, may_have_removed) = {
                let mut told = lock(&self.signals);
                if told.stop || told.outdated {
                    return Ok(());
                }
                if told.damaged {
                    return Err(IndexError::Damaged("it cannot be read".to_owned()));
                }
                (
                    std::mem::take(&mut told.wanted),
                    std::mem::take(&mut told.removed),
                )
            };
            let is_fetching = lock(&self.shared.backlog_seen)
                .is_some_and(|at| at.elapsed() < FETCH_PAUSE)
                && opened_at.elapsed() < FETCHING_MAX;
            index.is_catching_up = is_fetching
                || (index.is_catching_up && (step == Step::Behind || seen != indexed_events));
            let is_due = is_wanted
                || (!is_fetching
                    && (step == Step::Behind || backlog.is_due(seen - indexed_events, began)))
                || (may_have_removed && index.has_removed_messages(&log)?);
            let is_due = is_due && index_retry.is_due(began);
            if is_due && index.merge_need == MergeNeed::Urgent && merge_retry.is_due(began) {
                step = Step::Behind;
            } else if is_due {
                step = self.index_next(&mut index, &log, &mut index_retry)?;
                indexed_events = seen;
                backlog = Backlog::new(began);
            }
            let is_merge_due = index.merge_need != MergeNeed::None && merge_retry.is_due(began);
            if is_merge_due {
                merge_index(&mut index, &mut merge_retry)?;
            }
            let is_wipe_due = began >= wipe_from && index.file.needs_wipe()?;
            if is_wipe_due {
                let pause = wipe_index(&mut index)?;
                wipe_from = Instant::now() + pause;
            }
            if is_due || is_merge_due || is_wipe_due {
                self.throttle(began, seen);
            } else {
                self.wait_for_work(
                    indexed_events,
                    step == Step::Behind
                        || index.merge_need != MergeNeed::None
                        || index.file.needs_wipe()?,
                );
            }
        }
    }

    fn wait_for_work(self: &Arc<Self>, indexed_events: u64, has_other_work: bool) {
        let has_all = || self.shared.events.load(Ordering::Relaxed) == indexed_events;
        lock(&self.signals).grown = false;
        if has_all() {
            let state = Arc::downgrade(self);
            let wake = move || {
                state
                    .upgrade()
                    .iter()
                    .for_each(|state| state.signal(|told| told.grown = true))
            };
            *lock(&self.shared.wake_indexer) = Some(Box::new(wake));
        }
        // An event may have come since the first check.
        let time = if has_all() && !has_other_work {
            SLEEP_MAX
        } else {
            POLL_INTERVAL
        };
        self.wait(time, |told| {
            told.stop || told.damaged || told.outdated || told.wanted || told.removed || told.grown
        });
    }

    /// Indexes one batch, and tells the searches. They go on if the batch does not fit on the disk.
    fn index_next(
        &self,
        index: &mut Index,
        log: &Reader,
        retry: &mut Retry,
    ) -> Result<Step, IndexError> {
        let (step, error) = match index.index_next(log) {
            Ok(Step::Outdated) => {
                tracing::info!("many messages were removed, so the search index is being rebuilt");
                lock(&self.signals).outdated = true;
                return Ok(Step::Outdated);
            }
            Ok(step) => {
                *retry = Retry::new();
                *lock(&self.failure) = None;
                (step, None)
            }
            Err(fault @ IndexError::Unavailable(_)) => {
                index.file.free_space();
                retry.fail(Instant::now());
                self.note_failure(&fault);
                (Step::Behind, Some(fault.to_string()))
            }
            Err(fault) => return Err(fault),
        };
        self.report_progress(index, log, error)?;
        Ok(step)
    }

    fn report_progress(
        &self,
        index: &Index,
        log: &Reader,
        error: Option<String>,
    ) -> Result<(), StoreError> {
        self.progress.send_replace(IndexProgress {
            open: true,
            indexed: index.version_vector(log)?,
            error,
        });
        Ok(())
    }

    /// Pauses after some work, to leave the processor and the disk to the rest of the node. If a search begins to wait
    /// for the index, the pause ends.
    fn throttle(&self, began: Instant, seen: u64) {
        let took = began.elapsed();
        let stored = self
            .shared
            .events
            .load(Ordering::Relaxed)
            .saturating_sub(seen);
        let busy = stored as f64 > BUSY_EVENTS_PER_S * took.as_secs_f64();
        let rest = took * if busy { BUSY_REST_FACTOR } else { REST_FACTOR };
        self.wait(rest, |told| told.stop || told.wanted);
    }

    /// Waits until the signals satisfy `until`, for at most `time`. Returns whether they do.
    fn wait(&self, time: Duration, until: impl Fn(&Signals) -> bool) -> bool {
        let told = lock(&self.signals);
        let waited = self
            .signalled
            .wait_timeout_while(told, time, |told| !until(told));
        let (told, _) = waited.unwrap_or_else(PoisonError::into_inner);
        until(&told)
    }
}

/// Does the next step of a merge. New messages are indexed also while that fails for lack of space.
fn merge_index(index: &mut Index, retry: &mut Retry) -> Result<(), IndexError> {
    match index.merge_next() {
        Ok(()) => *retry = Retry::new(),
        Err(IndexError::Unavailable(error)) => {
            tracing::warn!(%error, "cannot merge the search index; trying again");
            index.file.free_space();
            retry.fail(Instant::now());
        }
        Err(fault) => return Err(fault),
    }
    Ok(())
}

/// Does the next step of a wipe, and returns the pause before another one. Searches go on if it fails for lack of space.
fn wipe_index(index: &mut Index) -> Result<Duration, IndexError> {
    match index.file.wipe() {
        Err(IndexError::Unavailable(error)) => {
            tracing::warn!(%error, "cannot remove deleted words from the search index; trying again");
            Ok(WIPE_RETRY_AFTER)
        }
        outcome => outcome,
    }
}
