//! Tells external members of the people who come into their rooms.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

use chat_common::ticks;
use chat_protocol::Uid;

use super::read_shared_rooms;
use crate::features::people::notices::show_persons;
use crate::shared::Shared;

const CHECK_EVERY: Duration = Duration::from_secs(2);

pub async fn run(shared: Arc<Shared>) {
    let mut known = HashMap::new();
    let mut read_at = None;
    loop {
        let state = Some((
            *shared.store.soft_rev().borrow(),
            shared.accounts.revision(),
        ));
        let has_externals = shared
            .accounts
            .read(|accounts| accounts.externals().next().is_some());
        if has_externals && read_at != state && read_shared_rooms(&shared, None).await.is_ok() {
            introduce_people(&shared, &mut known);
            read_at = state;
        }

        ticks::pause(CHECK_EVERY).await;
    }
}

/// Sends each external member who is online the people who are not yet in `known`.
fn introduce_people(shared: &Shared, known: &mut HashMap<Uid, BTreeSet<Uid>>) {
    let members = shared
        .accounts
        .read(|accounts| Vec::from_iter(accounts.members().cloned()));
    let mut before = std::mem::take(known);
    for uid in shared
        .watchers
        .all()
        .into_iter()
        .filter(|uid| shared.access().is_external(uid))
    {
        let now = BTreeSet::from_iter(
            members
                .iter()
                .filter(|member| shared.access().may_know(&uid, member))
                .cloned(),
        );
        let new = &now - &before.remove(&uid).unwrap_or_default();
        show_persons(shared, &new, std::slice::from_ref(&uid));
        known.insert(uid, now);
    }
}
