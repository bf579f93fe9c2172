//! Erases deleted texts and erased people from this node's files. Each node erases its own copies.

use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_protocol::checkup::{SLOW_ERASING, SLOW_ERASING_FIX};
use chat_protocol::fact::Fact;
use tokio::time::sleep;

use crate::shared::Shared;
use crate::store::has_page_access;

/// Time between two searches for work of which no commit tells, such as late messages of an erased person.
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);

/// Time until the next attempt, if erasing has failed or has to wait.
const RETRY_AFTER: Duration = Duration::from_secs(1);

/// A node waits at most this long for the deletions of another node, because under a heavy load it always seems to be
/// catching up.
const DELETIONS_AWAITED_MAX: Duration = Duration::from_secs(120);

/// After each step, the task pauses this many times as long as the step took, to leave the writer to people's messages.
const REST_FACTOR: u32 = 3;

/// A wipe begins this long after an erasure, because people often delete several messages in a row.
const WIPE_DELAY: Duration = Duration::from_millis(200);

/// The node that has decided to erase a person deletes the messages for all. The others wait this long for its deletions,
/// and then delete what that node did not have.
const DECIDER_FIRST: Duration = Duration::from_secs(3);

/// Erases until the node stops.
pub async fn run(shared: Arc<Shared>) {
    if !has_page_access() {
        tracing::warn!("{SLOW_ERASING}; {SLOW_ERASING_FIX}");
    }
    let both = async { tokio::join!(erase_regularly(&shared), wipe_regularly(&shared)) };
    shared.stop.run_until_cancelled(both).await;
}

async fn erase_regularly(shared: &Shared) {
    // From then on, the node knows whom the others have erased.
    shared.accounts.current().await;
    let mut has_failed = false;
    let mut finished_at = Instant::now();
    loop {
        let revision = shared.accounts.revision();
        let began = Instant::now();
        let leaves_it_to_others =
            finished_at.elapsed() < DELETIONS_AWAITED_MAX && awaits_deletions(shared);
        if leaves_it_to_others {
            sleep(RETRY_AFTER).await;
            continue;
        }
        let erased = shared.store.erase_next(shared.people_to_erase()).await;
        if let Err(error) = &erased
            && !has_failed
        {
            tracing::warn!(%error, "cannot erase deleted texts; trying again");
        }
        has_failed = erased.is_err();
        sleep((began.elapsed() * REST_FACTOR).min(RETRY_AFTER)).await;
        if erased.is_ok_and(|more| more) {
            continue;
        }
        finished_at = Instant::now();
        tokio::select! {
            () = shared.store.erasing_wanted() => {}
            () = more_people_erased(shared, revision) => {}
            () = sleep(if has_failed { RETRY_AFTER } else { SWEEP_INTERVAL }) => {}
        }
    }
}

/// Waits until a fact after `revision` has erased somebody. Other facts are far more frequent, and must cost little.
async fn more_people_erased(shared: &Shared, mut revision: u64) {
    let count = || {
        shared
            .accounts
            .read(|accounts| accounts.erased.iter().count())
    };
    let before = count();
    if shared.accounts.revision() != revision {
        return;
    }
    while count() == before {
        shared.accounts.changed_since(revision).await;
        revision = shared.accounts.revision();
    }
}

async fn wipe_regularly(shared: &Shared) {
    loop {
        match shared.store.wipe().await {
            Ok(pause) => {
                tokio::join!(sleep(pause), shared.store.wiping_wanted());
                sleep(WIPE_DELAY).await;
            }
            Err(error) => {
                tracing::warn!(%error, "cannot remove deleted texts from the store's files; trying again");
                sleep(SWEEP_INTERVAL).await;
            }
        }
    }
}

/// Returns whether another node has erased somebody, and its deletions of the messages may still be on their way.
fn awaits_deletions(shared: &Shared) -> bool {
    let now = shared.now();
    let own = shared.store.origin();
    let is_catching_up =
        shared.started.elapsed() < DECIDER_FIRST || shared.store.has_fetched_backlog(DECIDER_FIRST);
    let is_awaited = |fact: &Fact| {
        let is_recent = now.abs_diff(fact.ts) < DECIDER_FIRST;
        fact.origin != own && (is_catching_up || is_recent)
    };
    shared
        .accounts
        .read(|accounts| accounts.erased.iter().any(|(_, fact)| is_awaited(fact)))
}
