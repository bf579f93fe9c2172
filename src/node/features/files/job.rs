//! Runs the background work for files, and tells it how far this node has caught up.

use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;

use super::tidying::{SweepRules, WithoutMessage};
use crate::shared::Shared;
use crate::shared::catching_up::{self, Need};

/// A node of a cluster counts as caught up once it has run, and has fetched no backlog, for this long.
const CAUGHT_UP_AFTER: Duration = Duration::from_secs(600);

pub(super) async fn run(shared: Arc<Shared>) {
    let files = shared.files();
    let rules = || SweepRules {
        without_message: without_message(&shared),
        erased: shared.people_to_erase(),
    };
    let all = futures_util::future::join3(
        files.follow_log().boxed(),
        files.exchange().boxed(),
        files.sweep_regularly(rules).boxed(),
    );
    shared.stop.run_until_cancelled(all).await;
}

fn without_message(shared: &Shared) -> WithoutMessage {
    if !shared.is_up_to_date(Need::ReachableFacts) {
        WithoutMessage::Keep
    } else if shared.is_up_to_date(Need::AllFacts)
        && has_all_messages(shared)
        && !shared.clock.is_machine_ahead()
    {
        WithoutMessage::RemoveExpiredAndUnsent
    } else {
        WithoutMessage::RemoveExpired
    }
}

/// Returns whether a message that is not in this node's log is in no other log either.
fn has_all_messages(shared: &Shared) -> bool {
    let nodes = shared.replicator().nodes();
    if nodes.is_empty() {
        return shared.config.join.is_empty() && catching_up::is_only_node(shared);
    }
    nodes.iter().all(|node| node.up)
        && shared.started.elapsed() > CAUGHT_UP_AFTER
        && !shared.store.has_fetched_backlog(CAUGHT_UP_AFTER)
}
