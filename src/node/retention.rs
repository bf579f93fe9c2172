//! Applies the limits on how long messages are kept: tells the people in a room about them, and deletes the messages
//! that have expired. Each node deletes its own copies.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::facts::RetentionLimit;
use super::shared::Shared;
use super::store::StoreError;
use crate::protocol::accounts::AccountAnswer;
use crate::protocol::fact::{Change, Fact};
use crate::protocol::{RoomKey, RoomName, ServerFrame, Ts, VersionVector};

/// Time between two searches for expired messages.
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);

/// A new limit waits until all nodes know it, because a node that is cut off may have demoted its author or set a longer
/// limit. After this many microseconds, the limit applies anyway.
const CONFIRMATION_MAX_US: i64 = 7 * 24 * 3600 * 1_000_000;

/// Minimum time until the next rebuild of the search index. A rebuild takes about a minute for a million messages.
const REBUILD_INTERVAL: Duration = Duration::from_secs(24 * 3600);

impl Shared {
    /// Returns the number of days after which the room's messages are deleted.
    pub(super) fn retention_days(&self, room: &RoomName) -> Option<u32> {
        self.accounts
            .look(|accounts| accounts.retention.of(Some(room)).map(|limit| limit.days))
    }

    /// Returns the frame that states the limit of a room, or of the whole chat. `label` is the room's name as the
    /// receiver sees it.
    pub(super) fn retention_answer(
        &self,
        room: Option<&RoomName>,
        label: Option<String>,
    ) -> AccountAnswer {
        let limit = self
            .accounts
            .look(|accounts| accounts.retention.of(room).cloned());
        AccountAnswer::Retention {
            re: None,
            room: label,
            days: limit.as_ref().map_or(0, |limit| limit.days),
            from: limit
                .map(|limit| limit.begins())
                .filter(|begins| *begins > self.now()),
        }
    }

    /// If the facts change limits, tells the people in the rooms that they concern.
    pub(super) fn announce_retention(&self, facts: &[Arc<Fact>]) {
        let changes = facts.iter().flat_map(|fact| &fact.changes);
        let changed = changes.filter_map(|change| match change {
            Change::Retention { room, .. } => Some(room.as_ref()),
            _ => None,
        });
        let changed: Vec<Option<&RoomName>> = changed.collect();
        if changed.is_empty() {
            return;
        }
        for key in self.hub.keys() {
            if key.room().is_some() && (changed.contains(&None) || changed.contains(&key.room())) {
                let notice = self.retention_answer(key.room(), key.room_label());
                self.hub.say(&key, &ServerFrame::Account(notice), None);
            }
        }
    }

    /// Returns the limits that are in force, each as its room and the time before which messages have expired. `None`
    /// stands for all rooms and conversations.
    pub(super) fn retention_cutoffs(&self) -> Vec<(Option<RoomKey>, Ts)> {
        let limits: Vec<(Option<RoomKey>, RetentionLimit)> = self.accounts.look(|accounts| {
            let limits = accounts.retention.all();
            limits
                .map(|(room, limit)| (room.cloned().map(RoomKey::Room), limit.clone()))
                .collect()
        });
        let now = self.now();
        let in_force = limits.into_iter();
        let in_force = in_force.filter(|(_, limit)| self.is_in_force(limit, now));
        in_force
            .map(|(room, limit)| (room, limit.cutoff(now)))
            .collect()
    }

    fn is_in_force(&self, limit: &RetentionLimit, now: Ts) -> bool {
        let Fact {
            origin, seq, ts, ..
        } = &*limit.fact;
        let is_confirmed = || {
            let fact: VersionVector = [(origin.clone(), *seq)].into_iter().collect();
            let lacks_their_facts =
                self.replicator().has_facts_of_peers(&self.accounts.held()) == Some(false);
            self.replicator().nodes_missing_facts(&fact).is_empty() && !lacks_their_facts
        };
        limit.at_once
            || (now >= limit.begins() && (now.0 - ts.0 > CONFIRMATION_MAX_US || is_confirmed()))
    }
}

/// Deletes expired messages until the node stops.
pub async fn run(shared: Arc<Shared>) {
    shared
        .stop
        .run_until_cancelled(sweep_regularly(&shared))
        .await;
}

async fn sweep_regularly(shared: &Shared) {
    // A limit may have ended while this node was down.
    shared.accounts.current().await;
    // The last run may have ended before it rebuilt the index.
    let has_tombstones = shared.store.read(|reader| reader.has_tombstones()).await;
    let (mut is_index_outdated, mut rebuilt_at) = (has_tombstones.unwrap_or(true), Instant::now());
    loop {
        let revision = shared.accounts.revision();
        match sweep(shared, revision).await {
            Ok(0) => {}
            Ok(events) => {
                tracing::debug!(events, "expired events were deleted");
                is_index_outdated = true;
            }
            Err(error) => tracing::warn!(%error, "cannot delete expired messages"),
        }
        if is_index_outdated && rebuilt_at.elapsed() > REBUILD_INTERVAL {
            shared.store.rebuild_search();
            (is_index_outdated, rebuilt_at) = (false, Instant::now());
        }
        let changed = shared.accounts.changed_since(revision);
        let _ = tokio::time::timeout(SWEEP_INTERVAL, changed).await;
    }
}

/// Deletes all expired messages, and returns the number of their events. Stops early if the accounts change from
/// `revision`, because somebody may have ended a limit.
async fn sweep(shared: &Shared, revision: u64) -> Result<usize, StoreError> {
    let mut events = 0;
    for (room, cutoff) in shared.retention_cutoffs() {
        let mut more = true;
        while more && shared.accounts.revision() == revision {
            let expired = shared.store.expire(room.clone(), cutoff).await?;
            events += expired.events;
            more = expired.more;
        }
    }
    Ok(events)
}
