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

pub use chat_node::config::PeerPort;
pub use chat_node::{Config, Node, StartError, Tuning};

/// Links nodes by a transport of your own.
///
/// You implement two traits: an [`Engine`](replicator::Engine) starts a [`Replicator`](replicator::Replicator), to which
/// the node gives its data. What arrives from other nodes goes to the [`NodeHandle`](replicator::NodeHandle).
/// `Engine` lists the duties, and `tests/it/cluster/seam/in_memory/` is a complete engine. This one only prints the events:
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
    pub use chat_node::clock::NodeClock;
    pub use chat_node::replicator::{
        Alone, COPIES_WAIT_MAX, Engine, EngineError, Later, NodeHandle, Replicator, Typist,
    };
}

/// The data that an engine exchanges with the node's store.
pub mod store {
    pub use chat_node::store::{
        BeforeCommit, Clock, Committed, Ingested, Outcome, SoftPage, SoftRow, StoreError,
        UpdateKind, WriteReceipt,
    };
}
