//! The engine for large clusters: the nodes talk through NATS servers, and not with each other. A node publishes each
//! event once, however many nodes there are.
//!
//! ```text
//! store ─► publisher ─► NATS ─► intake ─► store of each other node
//!                                 ▲
//!        store of any node ─ NATS ┘ after a gap
//! ```
//!
//! Reading order: `publisher` and `intake` for events, `holdings` for acknowledgements, and `driver` for everything else
//! that nodes tell each other. `broker`, `connector`, `packet` and `cipher` are the layers below them.
//!
//! Invariant: NATS stores nothing, and may lose any message. Nodes compare their version vectors, and fetch what is
//! missing from each other's stores.
//!
//! The engine does not use JetStream, because JetStream can lose acknowledged messages in a power cut, even with three
//! replicas and `sync_interval: always`. In NATS 2.15.1, if all servers lose power 3 to 6 s after a purge or `max_age`
//! has emptied a stream, all replicas can come back without messages and elect no leader (4 of 12 such power cuts). The
//! price of a plain bus is that a node gets what it has missed only while another node that has it is up.
//!
//! Presence, facts and soft rows use the mesh's frames. Events name the facts that they need, and wait for them.

mod batch;
mod broker;
mod cipher;
mod connection_log;
mod connector;
mod credentials;
mod driver;
mod holdings;
mod intake;
mod listeners;
mod needed_facts;
mod nkey;
mod outbox;
mod packet;
mod packet_probe;
mod parts;
mod publisher;
mod refusals;
mod replicator;
mod server;
mod subjects;

use std::sync::{Arc, Mutex};
use std::time::Duration;

use broker::Broker;
use chat_common::lock::lock;
use chat_protocol::cluster_secret::Secret;
use driver::NatsDriver;
use holdings::Holdings;
use intake::Intake;
use outbox::PacketOutbox;
use parts::EngineParts;
use replicator::NatsReplicator;
pub use server::NatsServer;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::common::known_nodes::KnownNodes;
use super::common::origin_renewal::OriginRenewal;
use super::common::seen_nodes::SeenNodes;
use super::replication::LinkId;
use crate::config::Config;
use crate::replicator::{Engine, EngineError, NodeHandle, Replicator};
use crate::store::Clock;
use crate::support::critical_task::run_or_abort;

/// Maximum commits that wait for the publisher. Further ones are dropped, and the other nodes fetch them.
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
    claimed: Option<Broker>,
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

    /// Only wrong settings are an error: the node also starts while NATS is down.
    async fn connect(&self) -> Result<Broker, EngineError> {
        Broker::connect(&self.servers, &self.name, &self.secret).await
    }
}

impl Engine for NatsEngine {
    async fn claim(&mut self) -> Result<(), EngineError> {
        self.claimed = Some(self.connect().await?);
        Ok(())
    }

    async fn start(mut self, node: NodeHandle) -> Result<Arc<dyn Replicator>, EngineError> {
        let mut broker = match self.claimed.take() {
            Some(broker) => broker,
            None => self.connect().await?,
        };
        broker.cipher.gate = Arc::clone(node.version_gate());
        let id = LinkId(node.incarnation().0);
        let events = broker.subscribe(subjects::ALL_EVENTS.to_owned()).await?;
        let direct = broker.subscribe(subjects::all_direct(id)).await?;
        let broadcasts = broker
            .subscribe(subjects::ALL_BROADCASTS.to_owned())
            .await?;

        let mut nodes = KnownNodes::new(node.name(), &node.client_address().to_string());
        nodes.seen = SeenNodes::load(&node.config().data, node.clock().now(), std::iter::empty());
        let nodes = Arc::new(Mutex::new(nodes));
        let tasks = TaskTracker::new();
        let (outbox, packets) = PacketOutbox::new(id, node.name());
        let parts = Arc::new(EngineParts {
            origin_renewal: OriginRenewal::new(node.clone(), Arc::clone(&nodes), tasks.clone()),
            holdings: Arc::new(Holdings::new(
                node.copies_wanted(),
                node.extra_copies_wait(),
            )),
            end: CancellationToken::new(),
            node,
            id,
            broker,
            outbox,
            nodes,
            tasks,
        });
        let (commits, committed) = mpsc::channel(COMMITS_MAX);
        let (inputs, received) = mpsc::channel(INPUTS_MAX);
        let replicator = Arc::new(NatsReplicator::new(&parts, commits, inputs));
        let intake = Intake::new(Arc::clone(&parts));
        let soft_changed = Arc::clone(&replicator.soft_changed);
        let driver = NatsDriver::new(
            Arc::clone(&parts),
            Arc::clone(&intake),
            received,
            soft_changed,
        );
        parts.spawn(run_or_abort(
            "the replication",
            driver.run(direct, broadcasts, replicator.stop.clone()),
        ));
        parts.spawn(run_or_abort(
            "the replication",
            publisher::publish_commits(Arc::clone(&parts), committed),
        ));
        parts.spawn(run_or_abort("the replication", intake.receive_live(events)));
        parts.spawn(outbox::publish_all(parts.broker.clone(), packets));
        parts.spawn(parts.broker.clone().tend_connection());
        parts.spawn(parts.broker.clone().watch_packet_size());
        listeners::start(&parts);
        // A mesh beside this engine saves the file itself.
        if parts.node.config().peer.is_none() {
            parts.spawn(save_seen_nodes(Arc::clone(&parts)));
        }
        Ok(replicator)
    }
}

/// Keeps the file with the nodes of the last 30 days up to date.
async fn save_seen_nodes(parts: Arc<EngineParts>) {
    let changed = Arc::clone(&lock(&parts.nodes).changed);
    loop {
        changed.notified().await;
        let seen = lock(&parts.nodes).seen.clone();
        let folder = parts.node.config().data.clone();
        if let Ok(Err(error)) = parts.tasks.spawn_blocking(move || seen.save(&folder)).await {
            tracing::warn!(%error, "the list of seen nodes cannot be saved");
            tokio::time::sleep(SAVE_RETRY_PAUSE).await;
            changed.notify_one();
        }
    }
}
