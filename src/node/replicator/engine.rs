//! The interface between a node and its engine, the component that replicates data to and from other nodes.
//!
//! A node is started with an [`Engine`]. The engine creates a [`Replicator`], through which the node sends data to the
//! other nodes. The engine also gets a [`NodeHandle`], through which it delivers the data that the other nodes send.
//! The mesh in [`cluster`](crate::cluster) is the built-in engine; [`Alone`] is for a standalone node. Every engine has
//! to pass the tests in `tests/it/cluster/seam`, which use nothing but this interface.

use std::fmt::Display;
use std::future::{Future, ready};
use std::sync::Arc;

use super::node_handle::NodeHandle;
use crate::shared::replicator_trait::{Alone, Replicator};

/// Replicates data between this node and the other nodes. The engine is passed to the node at startup.
///
/// An engine has these duties:
///
/// - **Events.** It delivers every event to all nodes that it can reach, and fetches what a node has missed from the
///   stores of the others, however long the node was away. Events may arrive late, repeatedly and in any order: a store
///   accepts only the next event of each log, and reports what is missing. The engine must not change events: if it
///   gives them new sequence numbers, timestamps or signatures, the nodes treat them as different events.
/// - **Facts** (decisions about people, such as who is in a private room). It delivers them to all nodes. A node's
///   facts must arrive before everything that this node sends later (events, users and typing notices). Otherwise, a
///   user who was removed from a private room could still read its later messages.
/// - **Copies.** When it reports on how many nodes an event is stored, it counts only nodes whose
///   store has committed the event.
/// - **Other data.** It exchanges users, typing notices, soft rows, statistics and clock offsets, as [`NodeHandle`]
///   describes.
///
/// The engine decides how nodes find each other, and which nodes may take part.
pub trait Engine: Send {
    /// Claims resources that another program may already use, such as a port. The node calls this before it opens its
    /// data folder, so a start that fails here has changed nothing.
    ///
    /// # Errors
    /// Fails if, for example, the resource is already in use. The error is one line for the person who starts the node.
    fn claim(&mut self) -> impl Future<Output = Result<(), EngineError>> + Send {
        ready(Ok(()))
    }

    /// Starts replication. The node calls this once, after opening its data folder but before committing anything or
    /// serving clients. The function may return before it has reached other nodes; the node waits for them in
    /// [`Replicator::first_contact`].
    ///
    /// The engine may pass incoming data to `node` at once. But only spawned tasks may await [`NodeHandle::ingest`];
    /// awaiting it in this function could deadlock. After 64 batches of events, `ingest` waits until the node serves
    /// clients, and the node serves clients only after this function has returned.
    ///
    /// # Errors
    /// The error is one line for the person who starts the node. After an error, the engine must have no running task
    /// and no clone of `node`, because the data folder is closed afterwards.
    fn start(
        self,
        node: NodeHandle,
    ) -> impl Future<Output = Result<Arc<dyn Replicator>, EngineError>> + Send;
}

/// Why an engine does not start: one line for the person who starts the node.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct EngineError(String);

impl EngineError {
    /// Creates an error. If `reason` has several lines, joins them into one.
    pub fn new(reason: impl Display) -> EngineError {
        let reason = reason.to_string();
        let lines = reason.lines().map(str::trim);
        let lines: Vec<&str> = lines.filter(|line| !line.is_empty()).collect();
        EngineError(lines.join(" "))
    }
}

impl Engine for Alone {
    async fn start(self, _: NodeHandle) -> Result<Arc<dyn Replicator>, EngineError> {
        Ok(Arc::new(self))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_engine_error_is_printed_on_one_line() {
        let error = EngineError::new("the broker refuses:\n\n  no such stream\n");
        assert_eq!(error.to_string(), "the broker refuses: no such stream");
    }
}
