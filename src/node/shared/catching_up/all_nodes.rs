//! The request `sync_nodes`, for a client that must know that something has happened nowhere else.
//!
//! Two clients that each write, sync and then read cannot both miss the other's write, even if only one of them syncs: a
//! node either had the other write when it announced the first one, or it stores the other write after the first one.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chat_common::lock::lock;
use chat_common::timers::Timer;
use chat_protocol::health::Role;
use chat_protocol::{ErrorCode, Refusal, Ts, VersionVector};
use tokio::time::sleep;

use super::surroundings;
use crate::shared::{Shared, health_reports};

/// A node announces its events every two seconds, and the next announcement may not have the newest event yet.
const SYNC_WAIT: Timer = Timer("sync-nodes", Duration::from_millis(4500));

const SYNC_POLL: Duration = Duration::from_millis(20);

/// Waits until every node that is not forgotten has announced this node's events, and this node has all events of
/// that announcement.
///
/// # Errors
/// `unavailable`, with the names of the nodes that are missing.
pub(crate) async fn sync_with_all_nodes(shared: &Shared) -> Result<(), Refusal> {
    let unavailable = |why| Err(Refusal::new(ErrorCode::Unavailable, why));
    let asked_at = shared.steady();
    let origin = shared.store.origin();
    let own_seq = shared.store.held().get(&origin);
    let mut awaited: BTreeMap<String, Option<VersionVector>> = other_nodes(shared)
        .into_iter()
        .map(|name| (name, None))
        .collect();
    loop {
        let held = shared.store.held();
        awaited.retain(|name, goal| {
            if goal.is_none() {
                let progress = shared.lock_progress();
                let announced = progress.events_announced_since(name, asked_at);
                *goal = announced
                    .filter(|events| events.get(&origin) >= own_seq)
                    .cloned();
            }
            goal.as_ref().is_none_or(|goal| !held.includes(goal))
        });
        if awaited.is_empty() {
            break;
        }
        if shared.steady().since(asked_at) >= shared.timer(SYNC_WAIT) {
            let names = Vec::from_iter(awaited.into_keys()).join(", ");
            return unavailable(format!(
                "{} cannot exchange messages with {names}",
                shared.config.name
            ));
        }
        sleep(SYNC_POLL).await;
    }
    if shared.catch_up.alarm().is_some() {
        return unavailable(format!(
            "{} waits for newer data from other nodes",
            shared.config.name
        ));
    }
    Ok(())
}

/// Returns the name of a node that was forgotten at this time or later.
pub(crate) fn node_forgotten_since(shared: &Shared, time: Ts) -> Option<String> {
    let forgotten = lock(&shared.health.record).roster.forgotten();
    let mut nodes = forgotten.into_iter().filter(|gone| gone.role == Role::Node);
    nodes.find(|node| node.at >= time).map(|node| node.name)
}

/// The roster may have been lost, so the engine and the data folder are asked too.
fn other_nodes(shared: &Shared) -> BTreeSet<String> {
    let mut names = BTreeSet::from_iter(surroundings(shared, &[]).absent);
    names.extend(
        shared
            .replicator()
            .nodes()
            .into_iter()
            .map(|node| node.name),
    );
    names.extend(
        health_reports::judge_health(shared)
            .nodes
            .into_iter()
            .map(|node| node.name),
    );
    names.remove(&shared.config.name);
    names
}
