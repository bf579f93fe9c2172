//! The core of a chat server process: the store commits all events, ring buffers deliver them to
//! the clients in each room, and links carry them to the other nodes.
//!
//! ```text
//! accept → connection (one per socket) → dispatch ─ event ─► store's thread ─► commits, in order
//!                             peers' events ─ ingest ─►─────────┘  │               │
//!     mesh → peers' disks, while this node's disk writes ◄─────────┘               │
//!                                              publish: encoded once, pushed into rings
//!                                                  ├─► connections' subscriptions → sockets
//!                                                  └─► replicator → peers that have not got it yet
//! ```
//!
//! Invariant: clients see a message only after it is committed, whether it came from a client or
//! from another node, and they see all messages in the order of the commits.
//!
//! The node is a core and its [`features`]. Reading order: [`shared`] (what all parts share), `transport`, [`session`],
//! `dispatch` and `handler` (the way of a request), `features/messages`, [`store`], [`hub`], `accounts`, `online`, `jobs`,
//! [`replicator`] (the interface to other nodes), [`cluster`].

pub mod accounts;
pub mod clock;
pub mod cluster;
pub mod config;
mod dispatch;
#[cfg(test)]
mod facts_between_nodes_tests;
pub mod features;
mod handler;
pub mod health;
pub mod hub;
mod job_order;
mod jobs;
pub(crate) mod monitoring;
pub mod online;
pub mod practice;
pub mod replicator;
mod room_access;
pub mod session;
pub mod shared;
mod start;
pub mod store;
pub(crate) mod support;
pub(crate) mod transport;

use std::any::Any;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::health::Alarm;
use futures_util::future::BoxFuture;
use tokio::time::timeout;
use tokio_util::task::TaskTracker;

pub use self::accounts::{account_store, admin, facts, tokens};
use self::cluster::both_engines::BothEngines;
use self::cluster::mesh::{Mesh, MeshEngine};
use self::cluster::nats::{NatsEngine, NatsServer};
pub use self::config::Config;
pub use self::features::trial::TrialControl;
pub use self::monitoring::{busy_rooms, metrics};
pub use self::online::{names, people, presence};
use self::replicator::engine::Engine;
use self::shared::catching_up::{self, ALL_NODES};
pub use self::shared::catching_up::{EarlierChat, catch_up_on_accounts};
use self::shared::replicator_trait::Alone;
pub use self::shared::{Shared, Tuning};
pub use self::start::StartError;
pub use self::transport::control_socket::FILE_NAME as CONTROL_SOCKET;
pub use self::transport::{accept, bridge, connection, text_mode};

/// How long a stopping node waits for its connections to end. A connection takes that long only if its client does not
/// read the final frames.
const STOP_CONNECTIONS: Duration = Duration::from_secs(5);

/// How long a stopping node waits for its other tasks after its connections have ended.
const STOP_TASKS: Duration = Duration::from_secs(5);

/// A handle to a running node. Dropping it does not stop the node; [`Node::stop`] does.
pub struct Node {
    /// The address for clients.
    pub listen: SocketAddr,
    /// The address for other nodes.
    pub peer: Option<SocketAddr>,
    /// The node's name, such as `n1`.
    pub name: String,
    shared: Arc<Shared>,
    /// The node's permanent tasks: accepting clients, publishing events, and periodic work.
    tasks: TaskTracker,
}

impl Node {
    /// Opens the data folder and serves clients. If the configuration has a peer port, also starts the mesh, the
    /// built-in engine that replicates to other nodes. Call this function within a tokio runtime.
    ///
    /// # Errors
    /// A [`StartError`], whose text is one line for the person who starts the node. After this error, no task of the
    /// node is still running.
    pub async fn start(config: Config) -> Result<Node, StartError> {
        Node::start_built_in(config, Tuning::default(), &[]).await
    }

    /// Starts a node with optional settings. It runs the mesh if the configuration has a peer port, and replicates
    /// through NATS if `nats` has a server.
    ///
    /// # Errors
    /// Returns a [`StartError`], whose text is one line for the person who starts the node. NATS servers that cannot
    /// be reached are no error.
    // The caller's crate would compile an `async fn` again, with all the request handlers that it reaches.
    #[inline(never)]
    pub fn start_built_in(
        config: Config,
        mut tuning: Tuning,
        nats: &[NatsServer],
    ) -> BoxFuture<'_, Result<Node, StartError>> {
        Box::pin(async move {
            if practice::is_marked(&config.data) {
                tracing::warn!("{}", practice::NOTICE);
                tuning.notify.is_off = true;
                let node = start::start(config, tuning, Alone).await?;
                catching_up::forget_node(&node.shared, ALL_NODES).await;
                return Ok(node);
            }
            let nats = (!nats.is_empty()).then(|| NatsEngine::new(nats, &config));
            match (config.peer.map(MeshEngine::new), nats) {
                (Some(mesh), Some(nats)) => {
                    start::start(config, tuning, BothEngines { mesh, nats }).await
                }
                (Some(mesh), None) => start::start(config, tuning, mesh).await,
                (None, Some(nats)) => start::start(config, tuning, nats).await,
                (None, None) => start::start(config, tuning, Alone).await,
            }
        })
    }

    /// Starts a node that uses `engine` to replicate to other nodes; [`replicator`] describes the contract. The
    /// settings `peer` and `join` are only for the built-in mesh; another engine has its own settings. The node starts
    /// in this order: it binds its port, calls [`Engine::claim`], opens the data folder, calls [`Engine::start`], waits
    /// for [`Replicator::first_contact`] (half a second at most), and serves clients.
    ///
    /// # Errors
    /// Returns a [`StartError`], whose text is one line for the person who starts the node. If the engine fails,
    /// [`StartError::Engine`] contains its message, and the data folder is closed again.
    ///
    /// [`Replicator::first_contact`]: replicator::Replicator::first_contact
    pub async fn start_with(
        config: Config,
        tuning: Tuning,
        engine: impl Engine,
    ) -> Result<Node, StartError> {
        start::start(config, tuning, engine).await
    }

    /// Tells all clients that the node shuts down, stores the events that it has accepted, and
    /// closes the data folder. This takes ten seconds at most.
    pub async fn stop(self) {
        self.shared.begin_stop();
        self.shared.connections.close();
        if timeout(STOP_CONNECTIONS, self.shared.connections.wait())
            .await
            .is_err()
        {
            tracing::warn!("some connections did not end in time");
        }
        self.tasks.close();
        self.shared.tasks.close();
        let closed = timeout(STOP_TASKS, async {
            self.shared.tasks.wait().await;
            self.shared.replicator().stop().await;
            self.shared.store.close().await;
            self.tasks.wait().await;
        });
        if closed.await.is_err() {
            tracing::warn!("the node did not stop in time; what was acknowledged is on the disk");
        }
    }

    /// Returns the node's counters as Prometheus text.
    pub fn metrics(&self) -> String {
        self.shared.metrics.render()
    }

    /// Returns the built-in mesh, or `None` if this node is standalone or uses another replication engine.
    pub fn mesh(&self) -> Option<&Mesh> {
        let replicator: &dyn Any = self.shared.replicator();
        replicator.downcast_ref()
    }

    /// Returns the state that the node's parts share, for callers in the same process.
    pub fn shared(&self) -> &Arc<Shared> {
        &self.shared
    }

    /// Adds the alarms of a job that runs beside the node. The function must not block.
    pub fn add_alarms(&self, alarms: impl Fn() -> Vec<Alarm> + Send + Sync + 'static) {
        self.shared.health.add_job(alarms);
    }

    /// Changes `Tuning::clock_error_us` while the node runs, as if the machine's clock were set; for tests.
    pub fn set_clock_error(&self, error_us: i64) {
        self.shared.clock.set_error(error_us);
    }

    /// Returns whether the node is far behind the nodes in its reach, and is catching up.
    pub fn is_fetching(&self) -> bool {
        let backlog = self.shared.backlog();
        backlog.is_some_and(|backlog| backlog.overdue().is_some() && !backlog.is_stuck)
    }

    /// Returns how much of the disk the node uses, and how much it keeps free.
    pub fn space(&self) -> Space {
        let store = self.shared.store.figures();
        let files = self.shared.files();
        Space {
            used_bytes: store.file_bytes + store.wal_bytes + files.figures().bytes,
            reserved_bytes: files
                .settings()
                .keep_free
                .saturating_add(files.settings().max),
        }
    }
}

/// The disk space that a node uses.
#[derive(Clone, Copy, Debug)]
pub struct Space {
    /// The log and the files, which a backup copies.
    pub used_bytes: u64,
    /// With less than this free, the node raises an alarm.
    pub reserved_bytes: u64,
}
