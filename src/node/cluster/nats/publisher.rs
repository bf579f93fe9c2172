//! The task that publishes this node's own events. It sends each commit once, and repeats nothing: a node that has missed
//! one asks for it.

use std::sync::Arc;
use std::time::Instant;

use chat_protocol::Event;
use tokio::sync::mpsc;

use super::batch::{self, EventBatch};
use super::needed_facts::NeededFacts;
use super::parts::EngineParts;
use super::subjects;

/// This node's events of one commit.
pub struct OwnCommit {
    pub events: Vec<Arc<Event>>,
    /// When the store received the last of them.
    pub received_at: Instant,
}

pub async fn publish_commits(parts: Arc<EngineParts>, mut commits: mpsc::Receiver<OwnCommit>) {
    let mut log = None;
    let mut needed_facts = NeededFacts::default();
    while let Some(OwnCommit {
        events,
        received_at,
    }) = commits.recv().await
    {
        if let Some(last) = events
            .last()
            .filter(|last| log.as_ref() != Some(&last.origin))
        {
            // A new log has no earlier event that implies a fact.
            log = Some(last.origin.clone());
            needed_facts = NeededFacts::default();
        }
        let facts = needed_facts.for_commit(parts.node.facts_held(), received_at, Instant::now());
        for events in batch::split(events) {
            let batch = EventBatch {
                facts: facts.clone(),
                confirmers: parts.holdings.confirmers(parts.id),
                events,
            };
            parts
                .broker
                .publish(subjects::events(batch.origin()), &batch.to_json())
                .await;
        }
    }
}
