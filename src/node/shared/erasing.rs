//! Says which people and imports this node erases, and which nodes are too old to erase.

use std::time::Duration;

use chat_protocol::fact::Fact;
use chat_protocol::{ErrorCode, Origin, Refusal, Uid};

use super::Shared;

/// The node that has decided to erase a person deletes the messages for all. The others wait this long for its deletions,
/// and then delete what that node did not have.
const DECIDER_FIRST: Duration = Duration::from_secs(3);

/// The versions that erase nothing begin like this. Version 0.1.0 does not name itself.
const SERVERS_WITHOUT_ERASING: [&str; 2] = ["chat/0.1.", "chat/0.2."];

impl Shared {
    pub(crate) fn people_to_erase(&self) -> Vec<Uid> {
        self.accounts.look(|accounts| {
            let erased = accounts.erased.iter().map(|(uid, _)| uid);
            // A node of version 0.2.0 can let an erased person in again, whose new messages must stay.
            erased
                .filter(|uid| accounts.is_removed(uid))
                .cloned()
                .collect()
        })
    }

    /// Returns the logs of the imports that were undone, in the order of the decisions.
    pub(crate) fn undone_imports(&self) -> Vec<Origin> {
        self.accounts
            .look(|accounts| accounts.imported.undone().to_vec())
    }

    /// Returns whether another node has erased somebody, and its deletions of the messages may still be on their way.
    pub(crate) fn awaits_deletions(&self) -> bool {
        let now = self.now();
        let own = self.store.origin();
        let is_catching_up =
            self.started.elapsed() < DECIDER_FIRST || self.store.has_fetched_backlog(DECIDER_FIRST);
        let is_awaited = |fact: &Fact| {
            let is_recent = Duration::from_micros(now.0.abs_diff(fact.ts.0)) < DECIDER_FIRST;
            fact.origin != own && (is_catching_up || is_recent)
        };
        self.accounts
            .look(|accounts| accounts.erased.iter().any(|(_, fact)| is_awaited(fact)))
    }

    /// Checks that no node has a version up to 0.2.0. `what` names the thing that such a node would get wrong.
    pub(crate) fn check_all_nodes_upgraded(&self, what: &str) -> Result<(), Refusal> {
        self.check_facts_possible()?;
        let old = self
            .which_nodes_erase()
            .into_iter()
            .filter(|(_, erases)| !erases);
        let old: Vec<String> = old.map(|(name, _)| name).collect();
        if old.is_empty() {
            return Ok(());
        }
        let message = format!(
            "{what} is possible once all nodes have this version; still to be upgraded: {}",
            old.join(", ")
        );
        Err(Refusal::new(ErrorCode::Unavailable, message))
    }

    /// Returns the names of the listed nodes, each with whether its version erases.
    pub(crate) fn which_nodes_erase(&self) -> Vec<(String, bool)> {
        let is_old = |server: &str| {
            SERVERS_WITHOUT_ERASING
                .iter()
                .any(|old| server.starts_with(old))
        };
        let peers = self.replicator().peers().into_iter();
        peers
            .map(|peer| (peer.name, !is_old(&peer.server)))
            .collect()
    }
}
