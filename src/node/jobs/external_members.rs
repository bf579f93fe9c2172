//! Ends the access of external members at their end date, and tells them of the people who come into their rooms.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

use chat_protocol::Uid;
use chat_protocol::fact::Change;
use chat_protocol::fact::extensions::ExtensionChange;

use crate::accounts::facts::Occasion;
use crate::shared::Shared;

const CHECK_EVERY: Duration = Duration::from_secs(2);

/// The nodes take turns of this length, so that the audit log has the end only once.
const TURN: Duration = Duration::from_secs(5);

/// The reason that the audit log gives.
const WHY: &str = "the end date has come";

pub async fn run(shared: Arc<Shared>) {
    let (mut known, mut read_at) = (HashMap::new(), None);
    loop {
        let state = Some((
            *shared.store.soft_rev().borrow(),
            shared.accounts.revision(),
        ));
        let has_externals = shared.accounts.look(|it| it.externals().next().is_some());
        if has_externals && read_at != state && shared.read_shared_rooms(None).await.is_ok() {
            introduce_people(&shared, &mut known);
            read_at = state;
        }
        if has_externals && shared.accounts.is_current() {
            end_access(&shared).await;
        }
        tokio::time::sleep(CHECK_EVERY).await;
    }
}

/// Sends each external member who is online the people who are not yet in `known`.
fn introduce_people(shared: &Shared, known: &mut HashMap<Uid, BTreeSet<Uid>>) {
    let members = shared
        .accounts
        .look(|it| Vec::from_iter(it.members().cloned()));
    let mut before = std::mem::take(known);
    for uid in shared
        .watchers
        .all()
        .into_iter()
        .filter(|it| shared.is_external(it))
    {
        let now = BTreeSet::from_iter(
            members
                .iter()
                .filter(|it| shared.may_know(&uid, it))
                .cloned(),
        );
        let new = &now - &before.remove(&uid).unwrap_or_default();
        shared.show_persons(&new, std::slice::from_ref(&uid));
        known.insert(uid, now);
    }
}

async fn end_access(shared: &Shared) {
    let rota = shared.rota();
    let (now, revision) = (shared.confirmed_now(), shared.accounts.revision());
    let changes = shared.accounts.look(|accounts| {
        let mut all = accounts.externals();
        let (uid, external) = all.find(|(uid, it)| {
            !accounts.is_banned(uid)
                && it
                    .until
                    .is_some_and(|until| rota.has_turn(until, TURN, now))
        })?;
        // The repeated decision marks the removal as one that a later end date lifts.
        let (until, on, removed) = (external.until, true, true);
        let mut changes = vec![
            Change::Removed {
                uid: uid.clone(),
                removed,
            },
            ExtensionChange::External {
                uid: uid.clone(),
                on,
                until,
            }
            .into_change(),
        ];
        changes.extend(accounts.endings(Occasion::Ban, uid, None, now));
        Some(changes)
    });
    if let Some(changes) = changes
        && let Err(error) = shared.decide_unless_changed(revision, WHY, changes).await
    {
        tracing::warn!(%error, "cannot end the access of an external member");
    }
}
