//! Knows whether the node is up to date. Jobs ask by a [`Need`].
//!
//! Two pure parts decide: `readiness` when a starting node may let people in, and `progress` how far the node is behind
//! its peers. This file gathers what the first needs, tells people why the node waits, and keeps the data folder's
//! record. `needs` does the gathering for the second.
//!
//! A job that sends may wait for seconds at most. A machine that has had a chat never begins a new one.

mod all_nodes;
mod client_ahead;
mod earlier_chat;
mod needs;
mod progress;
pub(crate) mod readiness;

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::health::{Alarm, AlarmKind, Presence};
use chat_protocol::{ErrorCode, Refusal, VersionVector, answer};
use tokio::sync::{Notify, watch};
use tokio::time::{sleep, timeout};

pub(crate) use self::all_nodes::{node_forgotten_since, sync_with_all_nodes};
pub(crate) use self::client_ahead::reach;
pub use self::earlier_chat::EarlierChat;
#[cfg(test)]
pub(crate) use self::needs::Knowledge;
pub(crate) use self::needs::Need;
pub(crate) use self::progress::{Announcement, PeerLink};
#[cfg(test)]
pub(crate) use self::progress::{OwnState, Progress};
pub(crate) use self::readiness::{
    ALONE_WAIT, PeerSearch, PeerState, Readiness, Surroundings, Verdict,
};
use self::readiness::{Reason, unconfirmed_alarm};
use super::replicator_trait::Replicator;
use super::{Shared, health_reports};
use crate::accounts::account_store::{AccountStore, DAMAGED_FACTS};
use crate::features::team;
use crate::store::Store;
use crate::store::provenance::{Content, FolderRecord, Provenance, RestoredFrom};

/// How often a starting node checks whether it has caught up with the other nodes' facts.
const CATCH_UP_POLL: Duration = Duration::from_millis(10);

/// Pause before a waiting node asks the linked nodes for their state again.
const ASK_PAUSE: Duration = Duration::from_millis(100);

/// Pause between two checks of a node that serves: whether its log is confirmed, and whether its record is up to date.
const SERVING_POLL: Duration = Duration::from_secs(1);

/// A request waits at most this long for the node, and then gets the reason.
const REQUEST_WAIT_MAX: Duration = Duration::from_secs(20);

/// The same, once the other nodes are late. Clients give up after five seconds, and would never learn the reason.
const LATE_REQUEST_WAIT_MAX: Duration = Duration::from_secs(4);

/// A node counts as behind if it lacks more events than this. While people write, it always lacks the last few.
const BEHIND_EVENTS: u64 = 1000;

/// `chat machine forget` takes this word for all nodes that are not linked.
pub(crate) const ALL_NODES: &str = "all";

type SearchReport = Box<dyn Fn() -> PeerSearch + Send + Sync>;

#[derive(Default)]
pub(crate) struct CatchUp {
    status: watch::Sender<Status>,
    progress: Mutex<progress::Progress>,
    stalls: Mutex<needs::Stalls>,
    record: Mutex<FolderRecord>,
    /// The record as it is on the disk; `None` if the node keeps none. The lock is held during a write.
    saved: tokio::sync::Mutex<Option<FolderRecord>>,
    searches: Mutex<Vec<SearchReport>>,
    /// Set while an empty node waits for the chat that its machine has had.
    data_missing: Mutex<Option<Alarm>>,
    /// True once the operator has said that no other node will answer.
    is_alone: AtomicBool,
    /// Wakes the task that catches up after the operator has forgotten a node.
    forgotten: Notify,
    /// True if the node's last check has found no answer on its way, so that a start gains nothing by waiting.
    is_settled: watch::Sender<bool>,
}

#[derive(Clone, Default, PartialEq)]
struct Status {
    /// Why the node lets nobody in, or deletes nothing. `None` once it is ready.
    alarm: Option<Alarm>,
    /// True if the wait will probably not end without the operator.
    is_stuck: bool,
    is_logged: bool,
}

impl CatchUp {
    /// Takes the record of the data folder. Call this before the engine starts, because other nodes ask for the alarm.
    pub(crate) fn begin(&self, record: FolderRecord) {
        if record.has_lost_log {
            tracing::warn!(
                "this node has lost its database, and fetches everything from the other nodes"
            );
        }
        let alarm = Readiness::new(record.provenance).waiting_alarm(&Reason::Looking);
        self.status.send_modify(|status| status.alarm = Some(alarm));
        if let Ok(mut saved) = self.saved.try_lock() {
            *saved = Some(record.clone());
        }
        lock(&self.progress).lacks_soft_rows = record.provenance != Provenance::Own;
        *lock(&self.record) = record;
    }

    /// Makes a node with a new data folder wait until it has data. Call this after [`CatchUp::begin`].
    pub(crate) fn expect(&self, chat: &EarlierChat, folder: &Path) {
        if lock(&self.record).provenance == Provenance::New {
            *lock(&self.data_missing) = Some(chat.alarm(folder));
        }
    }

    pub(crate) fn data_missing(&self) -> Option<Alarm> {
        lock(&self.data_missing).clone()
    }

    /// Registers a function that reports what an engine has found so far.
    pub(crate) fn add_search(&self, report: impl Fn() -> PeerSearch + Send + Sync + 'static) {
        lock(&self.searches).push(Box::new(report));
    }

    /// Returns why the node lets nobody in, or deletes no expired messages.
    pub(crate) fn alarm(&self) -> Option<Alarm> {
        self.status.borrow().alarm.clone()
    }

    pub(crate) fn has_built_in_engine(&self) -> bool {
        !lock(&self.searches).is_empty()
    }

    fn search(&self) -> Option<PeerSearch> {
        let searches = lock(&self.searches);
        let reports = searches.iter().map(|report| report());
        reports.reduce(PeerSearch::and)
    }
}

impl Shared {
    /// Waits until people may sign in, and the operator may decide about them.
    ///
    /// # Errors
    /// `unavailable` with the reason, if that takes long.
    pub async fn wait_until_current(&self) -> Result<(), Refusal> {
        let mut status = self.catch_up.status.subscribe();
        let is_late = status.borrow().is_logged;
        tokio::select! {
            () = self.accounts.current() => {}
            _ = status.wait_for(|status| status.is_stuck) => {}
            () = sleep(if is_late { LATE_REQUEST_WAIT_MAX } else { REQUEST_WAIT_MAX }) => {}
            () = self.stop.cancelled() => {}
        }
        if self.accounts.is_current() {
            return Ok(());
        }
        let reason = self.catch_up.alarm();
        let reason = reason.map_or_else(|| "the node is starting".to_owned(), |alarm| alarm.text);
        Err(Refusal::new(ErrorCode::Unavailable, reason))
    }
}

/// Waits until this node has the decisions about people (facts) that other nodes made while it was down, and then
/// lets people sign in. If no other node can be reached, stops waiting after five seconds; a new node goes on waiting.
pub async fn catch_up_on_accounts(shared: &Shared) {
    tokio::select! {
        () = shared.accounts.current() => {}
        () = catch_up_fully(shared) => {}
    }
}

/// Catches up, and then records in the data folder what the log holds. Ends when no more can change.
pub(crate) async fn catch_up_and_keep_record(shared: &Shared) {
    catch_up_fully(shared).await;
    loop {
        let revision = shared.accounts.revision();
        let is_saved = save_record(shared).await;
        let record = lock(&shared.catch_up.record).clone();
        if is_saved && record.content == Content::Facts && record.has_met_others {
            return;
        }
        let _ = timeout(SERVING_POLL, shared.accounts.changed_since(revision)).await;
    }
}

/// Waits until the node lets people in, or has found that it will not do so at once.
pub(crate) async fn first_verdict(shared: &Shared) {
    let mut is_settled = shared.catch_up.is_settled.subscribe();
    tokio::select! {
        () = shared.accounts.current() => {}
        _ = is_settled.wait_for(|is_settled| *is_settled) => {}
    }
}

/// Returns whether the node has only what a backup knew, be it restored here or on the node that has filled this one.
pub(crate) fn serves_backup(shared: &Shared) -> bool {
    let alarm = shared.catch_up.alarm();
    alarm.is_some_and(|alarm| alarm.kind == AlarmKind::ServesBackup)
}

/// Returns `--join`, or nothing if it names only forgotten nodes.
pub(crate) fn dialed_join(shared: &Shared) -> Vec<String> {
    match shared.catch_up.search() {
        Some(search) if !search.is_told && is_only_node(shared) => Vec::new(),
        _ => shared.config.join.clone(),
    }
}

/// Returns whether the chat has no other node, not even one that is down.
pub(crate) fn is_only_node(shared: &Shared) -> bool {
    if !shared.catch_up.has_built_in_engine() {
        return writers_of(&shared.store.held()).all(|writer| writer == shared.config.name);
    }
    shared.catch_up.alarm().is_none() && health_reports::judge_health(shared).nodes.len() <= 1
}

/// Returns the restore of this data folder, until the chat has a fact about it.
pub(crate) fn unrecorded_restore(shared: &Shared) -> Option<RestoredFrom> {
    let own = lock(&shared.catch_up.record).restore?;
    let is_recorded = shared.accounts.read(|accounts| {
        let mut known = accounts.team.restores.iter();
        known.any(|restore| {
            restore.backup_at == own.backup_at && restore.restored_at >= own.restored_at
        })
    });
    (!is_recorded).then_some(own)
}

/// Returns whether the node has the events that the linked nodes have announced.
pub(crate) fn has_events_of_peers(shared: &Shared) -> bool {
    !shared.catch_up.has_built_in_engine()
        || shared
            .lock_compared_progress()
            .up_to_date_as_of(shared.steady())
            .is_some()
}

/// Returns the answer to `node_state`.
pub(crate) fn node_state(shared: &Shared) -> answer::NodeState {
    let peers = shared.replicator().peers().into_iter();
    let behind = peers.filter(|peer| peer.up && peer.lag_events > BEHIND_EVENTS);
    let mut alarms = shared.replicator().alarms();
    alarms.retain(|alarm| alarm.kind == AlarmKind::NatsRefuses);
    alarms.extend(shared.catch_up.data_missing());
    alarms.extend(shared.catch_up.alarm());
    let notes: Vec<String> = alarms.into_iter().map(|alarm| alarm.text).collect();
    answer::NodeState {
        node: shared.config.name.clone(),
        serves: shared.accounts.is_current(),
        note: (!notes.is_empty()).then(|| notes.join("; ")),
        behind: behind.map(|peer| peer.name).collect(),
        rate: Some(shared.config.rate),
    }
}

/// Forgets a node or a bridge that is gone for good or, with the name `all`, all that are not linked. Returns false
/// if it is linked or unknown.
pub(crate) async fn forget_node(shared: &Shared, name: &str) -> bool {
    let absent = surroundings(shared, &[]).absent;
    let is_known = |name: &str| absent.iter().any(|other| other == name);
    let is_all = name == ALL_NODES && !is_known(name);
    let nodes = health_reports::judge_health(shared).nodes;
    let names = if is_all {
        // The engine does not list a node that was shut down in order, but still has it in its files.
        let unlinked = nodes.into_iter().filter(|node| node.state != Presence::Up);
        let unlinked = unlinked.map(|node| node.name);
        BTreeSet::from_iter(absent.iter().cloned().chain(unlinked))
    } else {
        BTreeSet::from([name.to_owned()])
    };
    let named = (!is_all).then_some(name);
    let mut has_forgotten = lock(&shared.health.record)
        .roster
        .forget(named, shared.now())
        || is_all;
    for name in names {
        has_forgotten |= shared.replicator().forget_node(&name) || is_known(&name);
        if is_known(&name) && shared.catch_up.alarm().is_some() {
            lock(&shared.catch_up.record).forgotten.insert(name);
        }
    }
    shared.catch_up.is_alone.fetch_or(is_all, Ordering::SeqCst);
    shared.catch_up.forgotten.notify_one();
    *lock(&shared.health.latest) = health_reports::judge_health(shared).into();
    shared.health.changed.notify_one();
    if is_all {
        // The command should return with its effect, which is delayed only while facts are on their way.
        let _ = timeout(ALONE_WAIT, shared.up_to_date(Need::ReachableFacts)).await;
    }
    save_record(shared).await;
    has_forgotten
}

/// Waits until another node has sent the facts that are damaged on this node's disk.
async fn wait_for_repair(shared: &Shared) {
    if !shared.accounts.is_damaged() {
        return;
    }
    shared.catch_up.is_settled.send_replace(true);
    let alarm = Alarm::new(AlarmKind::DecisionDamaged, DAMAGED_FACTS);
    show_status(shared, alarm.clone(), false, false);
    if timeout(ALONE_WAIT, shared.accounts.repaired())
        .await
        .is_err()
    {
        show_status(shared, alarm, true, false);
        shared.accounts.repaired().await;
    }
}

async fn catch_up_fully(shared: &Shared) {
    wait_for_repair(shared).await;
    let started = Instant::now();
    let mut readiness = Readiness::new(lock(&shared.catch_up.record).provenance);
    loop {
        let peer_states = ask_for_peer_states(shared).await;
        let around = surroundings(shared, &peer_states);
        let mut verdict = readiness.judge(started.elapsed(), &around);
        if shared.catch_up.is_alone.load(Ordering::SeqCst) && around.has_their_facts != Some(false)
        {
            verdict = Verdict::Ready;
        }
        let expects_answer = |search: &PeerSearch| search.is_trying || !around.linked.is_empty();
        let is_settled =
            verdict != Verdict::Ready && !around.search.as_ref().is_some_and(expects_answer);
        shared.catch_up.is_settled.send_replace(is_settled);
        let pause = match verdict {
            Verdict::Ready => {
                let is_own_log = readiness.provenance == Provenance::Own;
                if !is_own_log && let Some(restore) = &mut lock(&shared.catch_up.record).restore {
                    restore.had_survivor = around.has_survivor();
                }
                let Err(refusal) = team::start_team(shared, is_own_log).await else {
                    break;
                };
                let why = format!("the node cannot store who may get in: {}", refusal.message);
                show_status(shared, readiness.alarm_for(&why), true, true);
                SERVING_POLL
            }
            Verdict::Wait(reason) if !shared.accounts.is_current() => {
                let is_late = started.elapsed() >= ALONE_WAIT;
                let needs_help = is_late && !matches!(reason, Reason::Looking | Reason::Fetching);
                let is_stuck = needs_help && !matches!(reason, Reason::Silent(_));
                show_status(
                    shared,
                    readiness.waiting_alarm(&reason),
                    is_stuck,
                    needs_help,
                );
                if peer_states.is_empty() && !is_late {
                    CATCH_UP_POLL
                } else {
                    ASK_PAUSE
                }
            }
            Verdict::Wait(_) => ASK_PAUSE,
            Verdict::Unconfirmed => {
                lock(&shared.catch_up.record).provenance = readiness.provenance;
                save_record(shared).await;
                show_status(shared, unconfirmed_alarm(&around.absent), false, true);
                let_people_in(shared);
                SERVING_POLL
            }
        };
        let _ = timeout(pause, shared.catch_up.forgotten.notified()).await;
    }
    finish_catching_up(shared, started.elapsed()).await;
}

async fn finish_catching_up(shared: &Shared, waited: Duration) {
    {
        let mut record = lock(&shared.catch_up.record);
        record.provenance = Provenance::Own;
        record.has_lost_log = false;
        record.others.clear();
        record.forgotten.clear();
    }
    lock(&shared.catch_up.data_missing).take();
    save_record(shared).await;
    if shared.replicator().nodes().is_empty() {
        // The chat begins or goes on with this node's data.
        shared.lock_progress().lacks_soft_rows = false;
    }
    if waited >= ALONE_WAIT {
        tracing::info!("the node no longer waits for other nodes");
    }
    shared.catch_up.status.send_replace(Status::default());
    shared.health.changed.notify_one();
    let_people_in(shared);
}

fn let_people_in(shared: &Shared) {
    if !shared.accounts.is_current() {
        shared
            .lock_progress()
            .hold_jobs(shared.notifications().waits().settle);
    }
    shared.accounts.set_current();
}

fn show_status(shared: &Shared, alarm: Alarm, is_stuck: bool, is_logged: bool) {
    let new = Status {
        alarm: Some(alarm.clone()),
        is_stuck,
        is_logged,
    };
    if shared.catch_up.status.send_replace(new.clone()) != new && is_logged {
        for alarm in shared.catch_up.data_missing().iter().chain([&alarm]) {
            tracing::warn!("{}", alarm.text);
        }
    }
}

/// Asks the linked nodes how much they know, once this node has their facts.
async fn ask_for_peer_states(shared: &Shared) -> Vec<PeerState> {
    let replicator = shared.replicator();
    if !replicator.nodes().iter().any(|node| node.up)
        || replicator.has_facts_of_peers(&shared.accounts.held()) == Some(false)
    {
        return Vec::new();
    }
    let answers = health_reports::fresh_reports(shared).await.into_iter();
    answers
        .map(|node| PeerState::from_alarms(&node.alarms))
        .collect()
}

fn surroundings(shared: &Shared, peer_states: &[PeerState]) -> Surroundings {
    // The search is read before the links. A node that is linked in between then counts twice, and not never.
    let search = shared.catch_up.search();
    let record = lock(&shared.catch_up.record).clone();
    let events = shared.store.held();
    let facts = shared.accounts.held();
    let mut named = record.others;
    // Only the built-in engines keep lists of nodes.
    let has_list =
        record.provenance == Provenance::Restored && record.knows_its_nodes && search.is_some();
    if record.provenance != Provenance::Own && !has_list {
        named.extend(writers_of(&events).chain(writers_of(&facts)));
    }
    named.remove(&shared.config.name);
    let nodes = KnownNames {
        provenance: record.provenance,
        named,
        forgotten: record.forgotten,
    };
    let surveyed = survey(shared.replicator(), &facts, peer_states, &nodes);
    // Another empty node may have begun a new chat, which has facts too.
    if !events.is_empty()
        || shared
            .accounts
            .read(|accounts| accounts.team.has_had_owner())
    {
        lock(&shared.catch_up.data_missing).take();
    }
    Surroundings {
        search,
        misses_data: shared.catch_up.data_missing().is_some(),
        knows_others: surveyed.knows_others || record.has_lost_log,
        has_events: !events.is_empty() || record.has_lost_log,
        ..surveyed
    }
}

/// Brings the record up to date, and writes it if it has changed. Returns whether the disk has it.
async fn save_record(shared: &Shared) -> bool {
    let mut saved = shared.catch_up.saved.lock().await;
    let has_met_others = shared.replicator().nodes().iter().any(|node| node.up);
    let content = content_of(&shared.store, &shared.accounts);
    let record = {
        let mut record = lock(&shared.catch_up.record);
        record.has_met_others |= has_met_others;
        record.content = record.content.max(content);
        record.clone()
    };
    if saved.as_ref().is_none_or(|saved| *saved == record) {
        return true;
    }
    let folder = shared.config.data.clone();
    let write = move || record.save(&folder).map(|()| record);
    match shared.tasks.spawn_blocking(write).await {
        Ok(Ok(record)) => *saved = Some(record),
        Ok(Err(error)) => {
            tracing::debug!(%error, "the data folder's record cannot be saved yet");
            return false;
        }
        Err(_) => return false,
    }
    true
}

/// The other nodes that a data folder names, beside those that the engine remembers.
#[derive(Debug, Default)]
pub(crate) struct KnownNames {
    pub(crate) provenance: Provenance,
    pub(crate) named: BTreeSet<String>,
    pub(crate) forgotten: BTreeSet<String>,
}

/// Returns what the engine knows about the other nodes. `facts` is the version vector of this node's facts, and
/// `peer_states` are the answers of the linked nodes.
pub(crate) fn survey(
    replicator: &dyn Replicator,
    facts: &VersionVector,
    peer_states: &[PeerState],
    names: &KnownNames,
) -> Surroundings {
    let (up, down): (Vec<_>, Vec<_>) = replicator.nodes().into_iter().partition(|node| node.up);
    let mut absent = names.named.clone();
    absent.extend(down.into_iter().map(|node| node.name));
    absent.extend(
        replicator
            .nodes_missing_facts(facts)
            .into_iter()
            .map(|node| node.name),
    );
    absent.retain(|name| up.iter().all(|node| node.name != *name));
    // A link shows that a node exists, but tells a restored or new node nothing about the cluster that it came from.
    let knows_others = !names.named.is_empty()
        || !absent.is_empty()
        || (names.provenance == Provenance::Own && !up.is_empty());
    absent.retain(|name| !names.forgotten.contains(name));
    let mut linked = peer_states.to_vec();
    linked.resize(up.len(), PeerState::Unknown);
    Surroundings {
        search: None,
        linked,
        has_their_facts: replicator.has_facts_of_peers(facts),
        knows_others,
        absent: absent.into_iter().collect(),
        has_events: false,
        has_facts: !facts.is_empty(),
        misses_data: false,
    }
}

/// Returns the names of the nodes that have written these logs.
pub(crate) fn writers_of(logs: &VersionVector) -> impl Iterator<Item = String> {
    let origins = logs.iter().map(|(origin, _)| origin);
    let of_nodes = origins.filter(|origin| !origin.is_of_import());
    of_nodes.filter_map(|origin| Some(origin.as_str().rsplit_once('-')?.0.to_owned()))
}

pub(crate) fn content_of(store: &Store, accounts: &AccountStore) -> Content {
    match (accounts.held().is_empty(), store.held().is_empty()) {
        (false, _) => Content::Facts,
        (true, false) => Content::Events,
        (true, true) => Content::Nothing,
    }
}
