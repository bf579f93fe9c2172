//! Delays the request of a client that has seen more events than this node.

use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::VersionVector;

use crate::shared::Shared;

/// A client that comes from another node may have seen events that this node lacks. Its request waits at most this long
/// for them to arrive.
const CATCH_UP_MAX: Duration = Duration::from_millis(300);

/// After a request has timed out waiting for missing events, other requests skip the wait for the same events for this
/// long.
const CATCH_UP_RETRY_AFTER: Duration = Duration::from_secs(10);

/// Pause between two checks while a request waits for missing events.
const CATCH_UP_POLL: Duration = Duration::from_millis(5);

/// Waits briefly until this node has caught up with `since`, the version vector of a client that may have been on
/// another node before. Does not wait if no peer is reachable. Without the wait, the response could omit an edit of
/// a message that this node does not have yet. The client would still record the edit as received, so no node would
/// send it again.
pub async fn reach(shared: &Shared, since: &VersionVector) {
    let reached = || shared.store.held().includes(since);
    let in_vain = |(at, vain): &(Instant, VersionVector)| {
        at.elapsed() < CATCH_UP_RETRY_AFTER && vain.includes(since)
    };
    if reached()
        || lock(&shared.catch_up_failed).as_ref().is_some_and(in_vain)
        || !shared.replicator().nodes().iter().any(|node| node.up)
    {
        return;
    }
    let wait = async {
        while !reached() {
            tokio::time::sleep(CATCH_UP_POLL).await;
        }
    };
    // The client may have received events that were lost with a broken disk. Those events will never arrive, so
    // after the timeout the node responds without them. For a while, later requests do not wait for them either.
    if tokio::time::timeout(CATCH_UP_MAX, wait).await.is_err() {
        *lock(&shared.catch_up_failed) = Some((Instant::now(), since.clone()));
    }
}
