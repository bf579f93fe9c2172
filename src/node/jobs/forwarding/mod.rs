//! Outgoing webhooks: posts the messages of a room to a URL, signed and in order.
//!
//! A webhook is a fact, so all nodes know it, but only one of them posts. The event log is the queue. A register
//! records the last delivery, and the nodes exchange it. So after a restart, or when another node takes
//! over, posting continues behind that delivery. A message can then arrive twice, with the same `webhook-id`.
//!
//! Reading order: `requests` (the operator's commands), `worker` (the task of one webhook), `post` (one HTTP request),
//! `destination` (which addresses are allowed).

mod destination;
mod post;
mod requests;
mod worker;

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use tokio_util::sync::DropGuard;

use crate::lock::lock;
use crate::node::shared::Shared;
use crate::protocol::Uid;
use crate::protocol::fact::Forward;
pub(crate) use requests::{create, end, list};
use worker::Worker;

/// The reason for each webhook to which this node cannot post at the moment.
#[derive(Clone, Default)]
pub struct Problems(Arc<Mutex<HashMap<Uid, String>>>);

impl Problems {
    fn get(&self, webhook: &Uid) -> Option<String> {
        lock(&self.0).get(webhook).cloned()
    }

    /// Records the webhook's problem, or that it has none. Returns whether this is a change.
    fn set(&self, webhook: &Uid, problem: Option<&str>) -> bool {
        let before = match problem {
            Some(problem) => lock(&self.0).insert(webhook.clone(), problem.to_owned()),
            None => lock(&self.0).remove(webhook),
        };
        before.as_deref() != problem
    }
}

/// Keeps one task running for each webhook, until the node stops.
pub async fn run(shared: Arc<Shared>, problems: Problems) {
    let following = follow_facts(&shared, &problems);
    shared.stop.run_until_cancelled(following).await;
}

async fn follow_facts(shared: &Arc<Shared>, problems: &Problems) {
    // A webhook may have ended while this node was down.
    shared.accounts.current().await;
    let mut running: Vec<(Forward, DropGuard)> = Vec::new();
    loop {
        let revision = shared.accounts.revision();
        let wanted = shared.accounts.look(|accounts| accounts.forwards.clone());
        running.retain(|(webhook, _)| wanted.iter().any(|(_, wanted)| wanted == webhook));
        for (name, webhook) in wanted {
            if running.iter().all(|(other, _)| *other != webhook) {
                let stop = shared.stop.child_token();
                let worker =
                    Worker::new(Arc::clone(shared), name, webhook.clone(), problems.clone());
                shared
                    .tasks
                    .spawn(stop.clone().run_until_cancelled_owned(worker.run()));
                running.push((webhook, stop.drop_guard()));
            }
        }
        shared.accounts.changed_since(revision).await;
    }
}
