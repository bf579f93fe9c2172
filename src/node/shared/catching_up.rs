//! Holds a starting node back until it has the facts of the other nodes.

use std::time::{Duration, Instant};

use super::Shared;
use super::replicator_trait::Replicator;
use crate::protocol::VersionVector;

/// A node that has just started waits this long for a link to another node. If no link comes up, it lets people sign in
/// anyway, although other nodes may have newer decisions about people, such as a removal.
const ALONE_WAIT: Duration = Duration::from_secs(5);

/// How often a starting node checks whether it has caught up with the other nodes' facts.
const CATCH_UP_POLL: Duration = Duration::from_millis(10);

impl Shared {
    /// Waits until this node has the decisions about people (facts) that other nodes made while it was down, and then
    /// lets people sign in. If no other node can be reached, stops waiting after five seconds.
    pub async fn catch_up_on_accounts(&self) {
        let started = Instant::now();
        while lacks_facts(self.replicator(), &self.accounts.held(), started.elapsed()) {
            tokio::time::sleep(CATCH_UP_POLL).await;
        }
        self.accounts.set_current();
    }

    /// Returns whether this node knows enough to delete expired messages.
    pub(crate) fn may_expire(&self) -> bool {
        self.accounts.is_current()
    }
}

/// Returns whether other nodes may have facts that this node lacks. While this is true, nobody can sign in here. `held`
/// is the version vector of this node's facts, and `uptime` is the time since its start.
pub fn lacks_facts(replicator: &dyn Replicator, held: &VersionVector, uptime: Duration) -> bool {
    match replicator.has_facts_of_peers(held) {
        Some(has_all) => !has_all,
        None => uptime < ALONE_WAIT && expects_facts(replicator, held),
    }
}

/// Estimates whether another node has facts that this node lacks. Call this only while no linked node has said which
/// facts it has.
fn expects_facts(replicator: &dyn Replicator, held: &VersionVector) -> bool {
    if held.is_empty() {
        // This node has no facts: either it is new, or none exist yet. A linked node can have facts only if all nodes
        // run a version that supports them, because no node stores a fact before that.
        let is_linked = replicator.nodes().iter().any(|node| node.up);
        return is_linked && replicator.nodes_without_facts().is_empty();
    }
    !replicator.nodes().is_empty() || !replicator.nodes_missing_facts(held).is_empty()
}
