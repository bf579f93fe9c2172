//! Rewrites stored facts: erases spent password hashes, and gives the rows of earlier versions today's form.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use crate::node::shared::Shared;
use crate::protocol::Uid;
use crate::protocol::fact::{Change, Fact};

/// Time between two searches for hashes that have become useless with time, or that the disk could not erase.
const TIDY_INTERVAL: Duration = Duration::from_secs(600);

impl Shared {
    /// Erases the password hashes that these new facts have made useless.
    pub(crate) async fn erase_replaced_hashes(&self, facts: &[Arc<Fact>]) {
        let changes = facts.iter().flat_map(|fact| &fact.changes);
        let users = changes.filter_map(|change| match change {
            Change::Password { uid, .. } | Change::PasswordUndone { uid, .. } => Some(uid.clone()),
            _ => change.erased_user(),
        });
        let users: HashSet<Uid> = users.collect();
        if !users.is_empty() {
            self.erase_spent_hashes(Some(Vec::from_iter(users))).await;
        }
    }

    /// Tidies the facts until the caller drops the future.
    pub(crate) async fn tidy_facts_regularly(&self) {
        loop {
            if let Err(error) = self.accounts.upgrade_rows(&self.store).await {
                tracing::warn!(%error, "cannot give the stored decisions their checksums yet");
            }
            // A removed person may have been let in again while this node was down.
            self.confirmed().await;
            self.erase_spent_hashes(None).await;
            tokio::time::sleep(TIDY_INTERVAL).await;
        }
    }

    async fn erase_spent_hashes(&self, users: Option<Vec<Uid>>) {
        let (store, now) = (&self.store, self.now());
        if let Err(error) = self.accounts.erase_spent_hashes(store, users, now).await {
            tracing::warn!(%error, "cannot erase former password hashes yet");
        }
    }
}
