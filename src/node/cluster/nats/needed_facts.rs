//! Decides which facts a live batch names. A node must have the facts of an event's writer before it stores the event,
//! but the whole version vector would often be longer than the batch. This module does no I/O.
//!
//! A node that has an event has all facts from before the event's commit, however it got the event. It stores a log's
//! events in order. So a batch names only the facts that may be newer than the previous commit.

use std::time::Instant;

use chat_protocol::VersionVector;

#[derive(Debug, Default)]
pub struct NeededFacts {
    /// The facts that are known to be older than a commit that has been published.
    implied: VersionVector,
    /// Further facts, and a time at which the node had them already.
    noticed: Option<(VersionVector, Instant)>,
}

impl NeededFacts {
    /// Returns the facts to name for the next commit. `held` are the node's facts at `now`, after the commit. The store
    /// received the commit's last event at `received_at`.
    pub fn for_commit(
        &mut self,
        held: VersionVector,
        received_at: Instant,
        now: Instant,
    ) -> VersionVector {
        let new = held
            .iter()
            .filter(|(origin, seq)| !self.implied.covers(origin, *seq));
        let named: VersionVector = new.map(|(origin, seq)| (origin.clone(), seq)).collect();
        if let Some((facts, _)) = self.noticed.take_if(|(_, at)| *at < received_at) {
            self.implied = facts;
        }
        if self.noticed.is_none() && held != self.implied {
            self.noticed = Some((held, now));
        }
        named
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use chat_protocol::Origin;

    use super::*;

    #[test]
    fn a_fact_is_named_until_a_commit_that_is_surely_younger_has_named_it() {
        let mut needed = NeededFacts::default();
        let start = Instant::now();
        let facts: VersionVector = [(Origin::parse("n1-a").unwrap(), 1)].into_iter().collect();
        let mut names_it = |received_s, now_s| {
            let [received_at, now] = [received_s, now_s].map(|s| start + Duration::from_secs(s));
            needed.for_commit(facts.clone(), received_at, now) == facts
        };
        // Three commits wait for the publisher when it notices the fact. Any of them may be older than the fact.
        assert!(names_it(1, 5) && names_it(2, 5) && names_it(3, 5));
        assert!(names_it(6, 7));
        assert!(!names_it(8, 9));
    }
}
