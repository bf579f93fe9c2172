//! Lists the nodes that take turns in the chat's jobs.

use std::time::Duration;

use chat_protocol::health::Fitness;

use super::Shared;
use crate::job_order::{Candidate, Candidates, JobOrder};

impl Shared {
    /// Returns the order in which the nodes try an idempotent job. This does not wait until the node has caught up.
    pub(crate) fn job_order(&self) -> JobOrder {
        let mut job_order = JobOrder::new(&self.config.name, Duration::ZERO, Default::default());
        job_order.observe(self.candidates(), Default::default());
        job_order
    }

    /// Includes the nodes that only other nodes reach, so that one broken connection does not give two nodes one turn.
    pub(crate) fn candidates(&self) -> Candidates {
        let linked = self.replicator().nodes().into_iter().filter(|node| node.up);
        let mut nodes =
            Candidates::from_iter(linked.map(|node| (node.name, candidate(None, None))));
        let mut all = Candidates::new();
        self.health.peers.pick(|report| {
            if let Some(node) = nodes.get_mut(&report.node.name) {
                *node = candidate(report.fitness, report.is_damaged);
                all.extend(
                    report.peers.iter().map(|(name, peer)| {
                        (name.clone(), candidate(peer.fitness, peer.is_damaged))
                    }),
                );
            }
        });
        all.append(&mut nodes);
        all.insert(
            self.config.name.clone(),
            candidate(Some(self.health.fitness()), Some(self.store.is_damaged())),
        );
        all
    }
}

fn candidate(fitness: Option<Fitness>, is_damaged: Option<bool>) -> Candidate {
    Candidate {
        stores: fitness.is_none_or(Fitness::stores),
        is_damaged: is_damaged == Some(true),
        has_reported: fitness.is_some(),
    }
}
