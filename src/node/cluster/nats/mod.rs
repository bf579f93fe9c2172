//! The engine for large clusters: the nodes talk through NATS servers, and not with each other. A node publishes each
//! event once, however many nodes there are.
//!
//! ```text
//! store ─► publisher ─► NATS ─┬─ subscription ───────────────► intake ─► store of each other node
//!                             └─ stream ── after a gap ──────►   ▲
//!                  store of any node ── what the stream lacks ───┘
//! ```
//!
//! Reading order: `publisher` and `intake` for events, `holdings` for acknowledgements, and `driver` for everything else
//! that nodes tell each other. `broker`, `stream`, `packet` and `cipher` are the layers below them.
//!
//! Invariant: no promise depends on NATS keeping a message. Nodes compare their version vectors, and fetch what is
//! missing from each other's stores.

mod batch;
mod broker;
mod cipher;
mod driver;
mod holdings;
mod intake;
mod needed_facts;
mod outbox;
mod packet;
mod parts;
mod publisher;
mod replicator;
mod server;
mod stream;
mod stream_watch;
mod subjects;

use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::common::known_nodes::KnownNodes;
use super::common::origin_renewal::OriginRenewal;
use super::common::seen_nodes::SeenNodes;
use super::replication::LinkId;
use crate::node::config::Config;
use crate::node::critical_task::run_or_abort;
use crate::node::lock::lock;
use crate::node::replicator::{Engine, EngineError, NodeHandle, Replicator};
use crate::node::store::Clock;
use crate::protocol::cluster_secret::Secret;
use broker::Broker;
use driver::NatsDriver;
use holdings::Holdings;
use intake::Intake;
use outbox::PacketOutbox;
use parts::{EngineParts, StreamState};
use publisher::Publisher;
use replicator::NatsReplicator;
use stream::{EventStream, StreamProblem};

pub use server::NatsServer;

/// Maximum commits that wait for the publisher. It reads further ones from the store.
const COMMITS_MAX: usize = 1024;

/// Maximum inputs that wait for the driver. The other nodes notice if one is dropped, and ask for what they lack.
const INPUTS_MAX: usize = 4096;

/// Pause after a failed attempt to save the list of seen nodes.
const SAVE_RETRY_PAUSE: Duration = Duration::from_secs(10);

/// Links a node with all others that use the same NATS account and the same secret.
pub struct NatsEngine {
    servers: Vec<NatsServer>,
    name: String,
    secret: Secret,
    claimed: Option<CheckedConnection>,
}

struct CheckedConnection {
    broker: Broker,
    stream: EventStream,
    state: StreamState,
}

impl NatsEngine {
    /// Creates the engine for the node with this configuration. It connects to one of `servers` when the node starts.
    pub fn new(servers: &[NatsServer], config: &Config) -> NatsEngine {
        NatsEngine {
            servers: servers.to_vec(),
            name: config.name.clone(),
            secret: config.secret.clone(),
            claimed: None,
        }
    }

    /// Connects and checks the stream. Only wrong settings are an error: the node also starts while NATS is down.
    async fn connect(&self) -> Result<CheckedConnection, EngineError> {
        let broker = Broker::connect(&self.servers, &self.name, &self.secret).await?;
        let stream = EventStream::new(broker.clone());
        let state = stream.check().await;
        match &state {
            Err(StreamProblem::Misconfigured(reason)) => {
                return Err(EngineError::new(format!(
                    "--nats {}: {reason}",
                    broker.servers()
                )));
            }
            Err(problem) => {
                tracing::warn!("{problem}; the node starts without it and keeps trying")
            }
            Ok(_) => {}
        }
        Ok(CheckedConnection {
            broker,
            stream,
            state,
        })
    }
}

impl Engine for NatsEngine {
    async fn claim(&mut self) -> Result<(), EngineError> {
        self.claimed = Some(self.connect().await?);
        Ok(())
    }

    async fn start(mut self, node: NodeHandle) -> Result<Arc<dyn Replicator>, EngineError> {
        let CheckedConnection {
            broker,
            stream,
            state,
        } = match self.claimed.take() {
            Some(connection) => connection,
            None => self.connect().await?,
        };
        let id = LinkId(node.incarnation().0);
        let events = broker.subscribe(subjects::ALL_EVENTS.to_owned()).await?;
        let direct = broker.subscribe(subjects::all_direct(id)).await?;
        let broadcasts = broker
            .subscribe(subjects::ALL_BROADCASTS.to_owned())
            .await?;

        let mut nodes = KnownNodes::new(node.name(), &node.client_address().to_string());
        nodes.seen = SeenNodes::load(&node.config().data, node.clock().now(), std::iter::empty());
        let (nodes, tasks) = (Arc::new(Mutex::new(nodes)), TaskTracker::new());
        let (outbox, packets) = PacketOutbox::new(id, node.name());
        let (state, stream_state) = watch::channel(state);
        let parts = Arc::new(EngineParts {
            origin_renewal: OriginRenewal::new(node.clone(), Arc::clone(&nodes), tasks.clone()),
            holdings: Arc::new(Holdings::new(node.copies_wanted(), node.origin())),
            end: CancellationToken::new(),
            node,
            id,
            broker,
            outbox,
            stream,
            stream_state,
            nodes,
            tasks,
        });
        let (commits, committed) = mpsc::channel(COMMITS_MAX);
        let (inputs, received) = mpsc::channel(INPUTS_MAX);
        let replicator = NatsReplicator::new(&parts, commits, inputs);
        let intake = Intake::new(Arc::clone(&parts));
        let soft_changed = Arc::clone(&replicator.soft_changed);
        let driver = NatsDriver::new(
            Arc::clone(&parts),
            Arc::clone(&intake),
            received,
            soft_changed,
        );
        let publisher = Publisher::new(Arc::clone(&parts));
        parts.spawn(run_or_abort(
            "the replication",
            driver.run(direct, broadcasts, replicator.stop.clone()),
        ));
        parts.spawn(run_or_abort("the replication", publisher.run(committed)));
        parts.spawn(run_or_abort(
            "the replication",
            Arc::clone(&intake).receive_live(events),
        ));
        parts.spawn(outbox::publish_all(parts.broker.clone(), packets));
        parts.spawn(stream_watch::run(Arc::clone(&parts), intake, state));
        // A mesh beside this engine saves the file itself.
        if parts.node.config().peer.is_none() {
            parts.spawn(save_seen_nodes(Arc::clone(&parts)));
        }
        Ok(Arc::new(replicator))
    }
}

/// Keeps the file with the nodes of the last 30 days up to date.
async fn save_seen_nodes(parts: Arc<EngineParts>) {
    let changed = Arc::clone(&lock(&parts.nodes).changed);
    loop {
        changed.notified().await;
        let (seen, folder) = (
            lock(&parts.nodes).seen.clone(),
            parts.node.config().data.clone(),
        );
        if let Ok(Err(error)) = parts.tasks.spawn_blocking(move || seen.save(&folder)).await {
            tracing::warn!(%error, "the list of seen nodes cannot be saved");
            tokio::time::sleep(SAVE_RETRY_PAUSE).await;
            changed.notify_one();
        }
    }
}
