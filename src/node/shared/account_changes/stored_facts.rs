//! Stores the facts of other nodes, and erases spent password hashes and settings.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use chat_common::ticks;
use chat_protocol::Uid;
use chat_protocol::fact::{Author, Change, Fact};

use crate::shared::catching_up::Need;
use crate::shared::{Shared, versions};
use crate::store::StoreError;

/// Time between two searches for hashes that have become useless with time, or that the disk could not erase.
const TIDY_INTERVAL: Duration = Duration::from_secs(600);

/// Time between two checks for facts that have arrived and are not stored.
const UNSTORED_INTERVAL: Duration = Duration::from_secs(1);

impl Shared {
    /// Stores and applies other nodes' facts, with those that have arrived earlier. Returns whether any was new.
    pub(crate) async fn take_facts(&self, facts: Vec<Arc<Fact>>) -> Result<bool, StoreError> {
        let new = self.accounts.take(&self.store, facts).await?;
        if !new.is_empty() {
            self.apply_facts(&new);
            self.replicator().soft_changed();
            erase_replaced_hashes(self, &new).await;
        }
        Ok(!new.is_empty())
    }
}

/// Takes the first parts of a long list of facts if the rest does not come, and a repair that the disk has refused.
/// Runs until the node stops.
pub(crate) async fn take_left_facts_regularly(shared: &Shared) {
    let mut waiting_before = 0;
    let pause = || {
        shared
            .stop
            .run_until_cancelled(ticks::pause(UNSTORED_INTERVAL))
    };
    while pause().await.is_some() {
        let waiting = shared.accounts.unstored().len();
        let is_stalled = waiting > 0 && waiting == waiting_before;
        if is_stalled && let Err(error) = shared.take_facts(Vec::new()).await {
            tracing::debug!(%error, "cannot store the facts of a peer yet");
        }
        waiting_before = waiting;
    }
}

/// Erases the password hashes and settings that these new facts have made useless.
pub(crate) async fn erase_replaced_hashes(shared: &Shared, facts: &[Arc<Fact>]) {
    let changes = facts.iter().flat_map(|fact| &fact.changes);
    let users = changes.filter_map(|change| match change {
        Change::Password { uid, .. }
        | Change::PasswordUndone { uid, .. }
        | Change::DeviceSignedOut { uid, .. }
        | Change::OtherDevicesSignedOut { uid, .. }
        | Change::Erased { uid } => Some(uid),
        _ => change.settings_of(),
    });
    let changes = facts.iter().flat_map(|fact| &fact.changes);
    let forgotten = changes.filter_map(|change| match change {
        Change::ImportUndone(undone) => Some(&undone.people),
        _ => None,
    });
    let users: HashSet<Uid> = users.chain(forgotten.flatten()).cloned().collect();
    if !users.is_empty() {
        // These facts may be only a part of what the other nodes have.
        erase_spent_hashes(shared, Some(Vec::from_iter(users)), false).await;
    }
}

/// Tidies the facts until the caller drops the future.
pub(crate) async fn tidy_facts_regularly(shared: &Shared) {
    loop {
        shared.up_to_date(Need::ReachableFacts).await;
        versions::record_floor(shared).await;
        record_former_secret(shared).await;
        let missing = shared
            .replicator()
            .nodes_missing_facts(&shared.accounts.held());
        erase_spent_hashes(
            shared,
            None,
            shared.is_up_to_date(Need::AllFacts) && missing.is_empty(),
        )
        .await;
        tokio::time::sleep(TIDY_INTERVAL).await;
    }
}

/// Lets SSH keys, notification targets and second factors outlast the day on which the former secret is left out.
async fn record_former_secret(shared: &Shared) {
    let missing = shared
        .accounts
        .read(|accounts| accounts.secrets.missing_replacement());
    if let Some(change) = missing.filter(|_| !shared.accounts.held().is_empty())
        && let Err(error) = shared.decide(Author::Machine, "", vec![change]).await
    {
        tracing::warn!(%error, "cannot record the rotation of the secret yet");
    }
}

/// Without `has_all_facts`, keeps the hashes that only time makes useless: a missing fact may bring them back.
async fn erase_spent_hashes(shared: &Shared, users: Option<Vec<Uid>>, has_all_facts: bool) {
    let now = shared.expiry_time().filter(|_| has_all_facts);
    let store = &shared.store;
    let now = now.unwrap_or_default();
    if let Err(error) = shared.accounts.erase_spent_hashes(store, users, now).await {
        tracing::warn!(%error, "cannot erase old password hashes and settings yet");
    }
}
