//! Runs a node, the chat's server, within your program. Begin with [`Node::start`].
//!
//! ```
//! use chat::node::{Config, Node};
//! use chat::protocol::cluster_secret::Secret;
//!
//! # #[tokio::main]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # let random_bytes = [7; 32];
//! let folder = tempfile::tempdir()?;
//! let node = Node::start(Config {
//!     name: "n1".into(),
//!     listen: "127.0.0.1:0".parse()?,
//!     // For a cluster, open a peer port, and name another node's in `join`.
//!     peer: None,
//!     join: Vec::new(),
//!     data: folder.path().join("data"),
//!     marks: folder.path().join("marks"),
//!     // All nodes and bridges of a chat have the same secret.
//!     secret: Secret::new(&random_bytes).ok_or("the secret is too short")?,
//!     copies: 2,
//!     rate: 20,
//! })
//! .await?;
//!
//! println!("clients connect to {}", node.listen);
//! node.stop().await;
//! # Ok(())
//! # }
//! ```

#[doc(hidden)]
pub use chat_node::{
    CONTROL_SOCKET, Shared, accept, account_store, admin, bridge, busy_rooms, connection, names,
    people, presence, rooms, session, stats, text_mode, tokens,
};
pub use chat_node::{Config, Node, StartError, Tuning, config};

/// Links nodes by a transport of your own.
///
/// You implement two traits: an [`Engine`](replicator::Engine) starts a [`Replicator`](replicator::Replicator), to which
/// the node gives its data. What arrives from other nodes goes to the [`NodeHandle`](replicator::NodeHandle).
/// `Engine` lists the duties, and `tests/it/seam/in_memory.rs` is a complete engine. This one only prints the events:
///
/// ```
/// use std::sync::Arc;
///
/// use chat::node::replicator::{Engine, EngineError, Later, NodeHandle, Replicator, Typist};
/// use chat::node::store::{Committed, WriteReceipt};
/// use chat::node::{Node, Tuning};
/// use chat::protocol::presence::PresenceChanges;
/// use chat::protocol::stats::NodeInfo;
///
/// struct Printer;
///
/// impl Engine for Printer {
///     async fn start(self, _: NodeHandle) -> Result<Arc<dyn Replicator>, EngineError> {
///         Ok(Arc::new(self))
///     }
/// }
///
/// impl Replicator for Printer {
///     fn committed(&self, events: &[Committed]) {
///         // A real engine queues them for the other nodes, which call `NodeHandle::ingest`.
///         events.iter().for_each(|it| println!("{:?}", it.event));
///     }
///     fn copies(&self, _: &WriteReceipt) -> Later<u32> {
///         Box::pin(async { 1 })
///     }
///     fn presence(&self, _: PresenceChanges) {}
///     fn typing(&self, _: Typist) {}
///     fn nodes(&self) -> Vec<NodeInfo> {
///         Vec::new()
///     }
///     fn stop(&self) -> Later<()> {
///         Box::pin(async {})
///     }
/// }
///
#[doc = include_str!("example_config.txt")]
/// let node = Node::start_with(config, Tuning::default(), Printer).await?;
/// node.stop().await;
/// # Ok(())
/// # }
/// ```
pub mod replicator {
    #[doc(hidden)]
    pub use chat_node::replicator::Together;
    pub use chat_node::replicator::{
        Alone, COPIES_WAIT_MAX, Engine, EngineError, Later, NodeHandle, Replicator, Typist,
    };
}

/// The node's time, which an engine compares with that of the other nodes.
pub mod clock {
    pub use chat_node::clock::NodeClock;
    #[doc(hidden)]
    pub use chat_node::clock::{Discipline, OWN_LOG_AHEAD_US};
}

/// The counters that an engine keeps for the monitor.
pub mod metrics {
    pub use chat_node::metrics::PeerPortRefusals;
    #[doc(hidden)]
    pub use chat_node::metrics::{Counted, DeliveryLatencies, GaugeGuard, Latencies, Metrics};
}

/// The built-in engines.
pub mod cluster {
    #[doc(hidden)]
    pub use chat_node::cluster::{both_engines, links, membership, replication};

    /// Connects this node with every other node that it can reach, and exchanges events and other data with them.
    #[doc(hidden)]
    pub mod mesh {
        pub use chat_node::cluster::mesh::{FILE_NAME, Mesh, MeshEngine, MeshError};
    }

    /// The engine for large clusters.
    pub mod nats {
        pub use chat_node::cluster::nats::{NatsEngine, NatsServer};
    }
}

/// Accounts and ranks.
#[doc(hidden)]
pub mod facts {
    pub use chat_node::facts::{
        Account, Accounts, DeviceSignIn, Facts, FormerUserRecords, ImportedPeople, NotReplaced,
        PrivateRoom, PrivateRoomMember, PrivateRooms, Retention, RetentionLimit, SignedOut, Ticket,
    };
}

/// The state that all parts of one node share.
#[doc(hidden)]
pub mod shared {
    pub use chat_node::shared::{Parts, SERVER, Shared, Tuning};
}

/// The data that an engine exchanges with the node's store.
pub mod store {
    #[doc(hidden)]
    pub use chat_node::store::{
        Answering, Clock, Commits, Deed, Early, Expired, Figures, Found, HeldLogs, MARKS,
        ManualClock, NewEvent, Page, PendingReceipt, Placed, Query, Reader, Replay, Replayed,
        Retirement, RoomSummary, Scope, SearchHits, SincePage, Slot, Store, Ticket, Topic,
        UpdateKind, by_hand, clock, message_bytes,
    };
    pub use chat_node::store::{
        BeforeCommit, Committed, Ingested, Outcome, SoftPage, SoftRow, StoreError, WriteReceipt,
    };

    /// Backs up a running node's event log to a single file, and restores a log from a backup.
    #[doc(hidden)]
    pub mod backup {
        pub use chat_node::store::backup::{
            BackupError, BackupInfo, Progress, check, restore, save,
        };
    }
}
