//! Says which people and imports this node erases.

use std::time::Duration;

use chat_protocol::fact::Fact;
use chat_protocol::{Origin, Uid};

use super::Shared;

/// The node that has decided to erase a person deletes the messages for all. The others wait this long for its deletions,
/// and then delete what that node did not have.
const DECIDER_FIRST: Duration = Duration::from_secs(3);

impl Shared {
    pub(crate) fn people_to_erase(&self) -> Vec<Uid> {
        self.accounts.look(|accounts| {
            let erased = accounts.erased.iter().map(|(uid, _)| uid);
            // Facts that version 0.2.0 has stored can let an erased person in again, whose new messages must stay.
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
}
