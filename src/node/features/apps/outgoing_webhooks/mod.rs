//! Outgoing webhooks: posts the messages of a room to a URL, signed and in order.
//!
//! A webhook is a fact, so all nodes know it, but only one of them posts. The event log is the queue. A register
//! records the last delivery, and the nodes exchange it. So after a restart, or when another node takes
//! over, posting continues behind that delivery. A message can then arrive twice, with the same `webhook-id`.
//!
//! Reading order: `requests` (the operator's commands), `worker` (the task of one webhook), `post` (one signed request).

mod post;
pub(super) mod problems;
pub(super) mod requests;
mod worker;

use std::sync::Arc;

use chat_common::crashes::keep_running;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::fact::Forward;
use tokio_util::sync::DropGuard;

use self::problems::Problems;
use self::worker::Worker;
use crate::shared::Shared;

/// Keeps one task running for each webhook, until the node stops.
pub async fn post_outgoing_webhooks(shared: Arc<Shared>) {
    let problems = shared.apps().webhook_problems.clone();
    let alarming = problems.clone();
    shared.health.add_job(move || alarming.alarms());
    let following = keep_running("outgoing webhooks", || follow_facts(&shared, &problems));
    shared.stop.run_until_cancelled(following).await;
}

async fn follow_facts(shared: &Arc<Shared>, problems: &Problems) {
    if crate::practice::is_marked(&shared.config.data) {
        return std::future::pending().await;
    }
    // A webhook may have ended while this node was down.
    shared.accounts.current().await;
    let mut running: Vec<(Forward, DropGuard)> = Vec::new();
    loop {
        let revision = shared.accounts.revision();
        let wanted = shared.accounts.read(|accounts| accounts.forwards.clone());
        running.retain(|(webhook, _)| wanted.iter().any(|(_, wanted)| wanted == webhook));
        problems.retain(|id| wanted.iter().any(|(_, wanted)| wanted.id == *id));
        for (name, webhook) in wanted {
            if running.iter().all(|(other, _)| *other != webhook) {
                let stop = shared.stop.child_token();
                let status = problems.add(webhook.id.clone(), name.clone());
                let worker = Worker::new(Arc::clone(shared), name, webhook.clone(), status);
                shared
                    .tasks
                    .spawn_boxed(stop.clone().run_until_cancelled_owned(worker.run()));
                running.push((webhook, stop.drop_guard()));
            }
        }
        shared.accounts.changed_since(revision).await;
    }
}
