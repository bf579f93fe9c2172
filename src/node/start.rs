//! Starts a node: binds the port, opens the data folder, loads the users, and starts the node's tasks.

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use chat_common::spawn::SpawnBoxed;
use chat_common::starttls::{ClusterKey, KeyCreationError};
use chat_protocol::Uid;
use chat_protocol::peer::Incarnation;
use chat_protocol::register::Preference;
use tokio::net::TcpListener;
use tokio::time::timeout;
use tokio_util::task::TaskTracker;

use crate::accounts::account_store::AccountStore;
use crate::accounts::admin::{self, AdminToken};
use crate::clock::NodeClock;
use crate::config::Config;
use crate::features::notifications::{self, Waits};
use crate::features::{self, apps, people, status, team, unread};
use crate::health::ALARM_MINUTE;
use crate::hub::Hub;
use crate::jobs::{housekeeping, publish, restore_record};
use crate::online::names::Names;
use crate::online::people::People;
use crate::online::presence::Presence;
use crate::replicator::engine::{Engine, EngineError};
use crate::replicator::node_handle::NodeHandle;
use crate::shared::catching_up::{self, content_of};
use crate::shared::supervision::start_job;
use crate::shared::{Parts, Shared, Tuning, account_changes, health_reports, timekeeping};
use crate::store::damage::WAY_OUT;
use crate::store::provenance::{FolderRecord, Provenance};
use crate::store::{Clock, Commits, Store, StoreError, replacement};
use crate::support::critical_task;
use crate::transport::{accept, control_socket};
use crate::{Node, dispatch};

/// How long a starting node waits, at most, to synchronize its clock with the other nodes. The node serves clients only
/// after this wait, so that their messages get correct timestamps.
const FIRST_CONTACT_MAX: Duration = Duration::from_millis(500);

/// Why a node does not start: one line for the person who starts it.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// Another program listens at the address for clients.
    #[error("port {} is in use ({address}): stop what uses it, or name another with --listen", address.port())]
    PortInUse {
        /// The configured address.
        address: SocketAddr,
    },
    /// The system refuses the address for clients for another reason.
    #[error("cannot listen on {address}: {reason}; name another address with --listen")]
    CannotListen {
        /// The configured address.
        address: SocketAddr,
        /// The cause, as the system or the database gives it.
        reason: io::Error,
    },
    /// The engine has refused to start.
    #[error(transparent)]
    Engine(#[from] EngineError),
    /// The data folder cannot be used.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The database cannot be opened.
    #[error("cannot open the database in {}: {reason}; is the disk full, or failing?", folder.display())]
    Log {
        /// The data folder.
        folder: PathBuf,
        /// The cause, as the system or the database gives it.
        reason: String,
    },
    /// The file with the administrator's token cannot be read or written.
    #[error("cannot keep the administrator's token in {}: {reason}", path.display())]
    AdminToken {
        /// The file.
        path: PathBuf,
        /// The cause, as the system or the database gives it.
        reason: io::Error,
    },
    /// The key for the connections of clients cannot be created.
    #[error(transparent)]
    Tls(#[from] KeyCreationError),
    /// The system gives no random numbers.
    #[error("the system gives no random numbers: {0}")]
    NoRandom(String),
}

pub(super) async fn start(
    config: Config,
    tuning: Tuning,
    mut engine: impl Engine,
) -> Result<Node, StartError> {
    let listener = listen(config.listen).await?;
    let listen = listener
        .local_addr()
        .map_err(|reason| StartError::CannotListen {
            address: config.listen,
            reason,
        })?;
    let tls = ClusterKey::new(&config.secret)?;
    engine.claim().await?;
    let clock = Arc::new(NodeClock::start_wrong(tuning.clock_error_us));
    let minute = tuning.timers.get(ALARM_MINUTE);
    clock.prepare(minute, tuning.health.trusts_clock);
    let opened = open(config.clone(), tuning.node_silent, Arc::clone(&clock)).await?;
    let shared = Shared::new(Parts {
        hub: Hub::new(opened.store.held()),
        people: opened.people,
        accounts: opened.accounts,
        admin: opened.admin,
        tls,
        clock,
        store: opened.store,
        config,
        tuning: tuning.clone(),
        listen,
    });
    if opened.record.provenance != Provenance::Own {
        shared.files().forget_sent().await;
    }
    shared.catch_up.begin(opened.record);
    if let Some(chat) = &tuning.earlier_chat {
        shared.catch_up.expect(chat, &shared.config.data);
    }
    team::prepare_team(&shared, tuning.team, tuning.exposure);
    shared.sign_in().prepare(tuning.password_min);
    shared.files().prepare(tuning.files).await;
    health_reports::measure_disk(&shared).await;
    let waits = Waits::of(tuning.timers);
    shared
        .notifications()
        .prepare(tuning.notify, waits, opened.preferences);
    shared
        .health
        .prepare(tuning.health, minute, &shared.config.data, shared.now());
    timekeeping::resume_clock(&shared);
    apps::restore_progress(&shared);
    let tasks = TaskTracker::new();
    tasks.spawn_boxed(dispatch::answer_peers(Arc::clone(&shared)));
    start_engine(&shared, engine, opened.incarnation).await?;
    let peer = shared.replicator().address();
    start_publishing(&shared, opened.commits, &tasks);
    start_upkeep(&shared);
    tasks.spawn_boxed(apps::post_outgoing_webhooks(Arc::clone(&shared)));
    start_account_upkeep(&shared, &tasks);
    people::apply_end_dates(&shared);
    tasks.spawn_boxed(accept::run(Arc::clone(&shared), listener));
    match control_socket::bind(&shared.config.data) {
        Ok(listener) => {
            tasks.spawn_boxed(control_socket::run(Arc::clone(&shared), listener));
        }
        Err(error) => {
            let folder = shared.config.data.display();
            tracing::warn!(%folder, %error, "commands such as chat user list cannot reach this node");
        }
    }
    // A node whose peers answer promptly serves when it is reported as started, even if it loses them a moment later.
    let _ = timeout(FIRST_CONTACT_MAX, catching_up::first_verdict(&shared)).await;
    tracing::info!(node = %shared.config.name, %listen, peer = peer.map(tracing::field::display), "the node is ready");
    Ok(Node {
        listen,
        peer,
        name: shared.config.name.clone(),
        shared,
        tasks,
    })
}

/// Starts the jobs of the features, and those that look after the node itself.
fn start_upkeep(shared: &Arc<Shared>) {
    // The engine has to outlast it, so it is among the short tasks, which end first.
    shared
        .tasks
        .spawn_boxed(status::watch_health(Arc::clone(shared)));
    shared
        .tasks
        .spawn_boxed(apps::keep_progress_saved(Arc::clone(shared)));
    start_job(shared, "read markers", |shared| async move {
        shared.store.keep_synced().await
    });
    start_job(shared, "housekeeping", housekeeping::run);
    start_job(shared, "restore record", restore_record::run);
    features::start_jobs(shared);
}

/// Starts the tasks that fetch the other nodes' facts, and tidy the stored ones.
fn start_account_upkeep(shared: &Arc<Shared>, tasks: &TaskTracker) {
    let node = Arc::clone(shared);
    tasks.spawn_boxed(async move {
        tokio::select! {
            () = catching_up::catch_up_and_keep_record(&node) => {}
            () = node.stop.cancelled() => {}
        }
    });
    let node = Arc::clone(shared);
    tasks.spawn_boxed(async move { account_changes::take_left_facts_regularly(&node).await });
    start_job(shared, "spent hashes", |node| async move {
        account_changes::tidy_facts_regularly(&node).await
    });
}

/// Starts the publishing task, and the jobs to which it passes the messages.
fn start_publishing(shared: &Arc<Shared>, commits: Commits, tasks: &TaskTracker) {
    let (mentions, delivering) = unread::start_mention_notices(Arc::clone(shared));
    tasks.spawn_boxed(delivering);
    let (messages, notifying) = notifications::start_notifying(Arc::clone(shared));
    tasks.spawn_boxed(notifying);
    let publishing = publish::run(Arc::clone(shared), commits, mentions, messages);
    tasks.spawn_boxed(critical_task::run_or_abort("publishing", publishing));
}

/// Starts the replication engine. This happens before the node serves clients, so that the engine sees every client
/// message and can send it to the other nodes.
async fn start_engine(
    shared: &Arc<Shared>,
    engine: impl Engine,
    incarnation: Incarnation,
) -> Result<(), StartError> {
    match engine.start(NodeHandle::new(shared, incarnation)).await {
        Ok(replicator) => shared.set_replicator(replicator),
        Err(error) => {
            shared.begin_stop();
            shared.store.close().await;
            return Err(error.into());
        }
    }
    // Ignores a timeout: the node also starts if other nodes do not respond.
    let _ = timeout(FIRST_CONTACT_MAX, shared.replicator().first_contact()).await;
    Ok(())
}

async fn listen(address: SocketAddr) -> Result<TcpListener, StartError> {
    TcpListener::bind(address).await.map_err(|reason| {
        if reason.kind() == io::ErrorKind::AddrInUse {
            StartError::PortInUse { address }
        } else {
            StartError::CannotListen { address, reason }
        }
    })
}

/// The contents of the data folder.
struct OpenedData {
    store: Store,
    commits: Commits,
    people: People,
    preferences: Vec<(Uid, Preference)>,
    accounts: AccountStore,
    admin: AdminToken,
    record: FolderRecord,
    incarnation: Incarnation,
}

async fn open(
    config: Config,
    node_silent: Duration,
    clock: Arc<NodeClock>,
) -> Result<OpenedData, StartError> {
    let opening = tokio::task::spawn_blocking(move || open_blocking(&config, node_silent, clock));
    match opening.await {
        Ok(opened) => opened,
        Err(error) => std::panic::resume_unwind(error.into_panic()),
    }
}

fn open_blocking(
    config: &Config,
    node_silent: Duration,
    clock: Arc<NodeClock>,
) -> Result<OpenedData, StartError> {
    let in_folder = |error| match error {
        StoreError::Unavailable(reason) => StartError::Log {
            folder: config.data.clone(),
            reason,
        },
        StoreError::Damaged(what) => {
            let folder = config.data.display();
            StoreError::Damaged(format!("{what} (in {folder}); {WAY_OUT}")).into()
        }
        error => error.into(),
    };
    let now = clock.now();
    let joins = config.peer.is_some() && !config.join.is_empty();
    replacement::finish_pending(&config.data).map_err(StoreError::not_writable(&config.data))?;
    let mut record = FolderRecord::load(&config.data, joins).map_err(in_folder)?;
    let (mut store, commits) =
        Store::open(&config.data, &config.marks, &config.name, clock).map_err(in_folder)?;
    let accounts = AccountStore::load_recent(&store, now).map_err(in_folder)?;
    accounts.set_secret(&config.secret);
    // The record comes before the search index, which in a folder without a record means that the log is the node's own.
    let checked = record.check_log(&config.data, content_of(&store, &accounts), joins);
    checked.map_err(in_folder)?;
    store.start_search(&config.data).map_err(in_folder)?;
    admin::end_with_former_secret(&config.data, &config.secret.fingerprint());
    let admin =
        AdminToken::load_or_make(&config.data).map_err(|reason| StartError::AdminToken {
            path: config.data.join(admin::FILE_NAME),
            reason,
        })?;
    let mut random = [0; 8];
    getrandom::fill(&mut random).map_err(|error| StartError::NoRandom(error.to_string()))?;
    let incarnation = u64::from_le_bytes(random);
    let preferences = store
        .read_blocking(|reader| reader.preferences())
        .map_err(in_folder)?;
    let mut names = Names::new(
        store
            .read_blocking(|reader| reader.users())
            .map_err(in_folder)?,
    );
    accounts.read(|accounts| names.reserve(accounts, now));
    let people = People {
        // Node names are not unique, so nodes identify each other by their origin.
        presence: Presence::new(store.origin().as_str(), incarnation).with_silence(node_silent),
        names,
    };
    Ok(OpenedData {
        accounts,
        store,
        commits,
        people,
        preferences,
        admin,
        record,
        incarnation: Incarnation(incarnation),
    })
}
