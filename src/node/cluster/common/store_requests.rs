//! Handles the frames of a peer that need this node's store. They can take long, so the engines run these functions in
//! separate tasks, and send the returned frame to the peer.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use chat_common::lock::lock;
use chat_protocol::Origin;
use chat_protocol::peer::PeerFrame;
use chat_protocol::soft::SoftPage;
use chat_protocol::time::SteadyTime;

use super::fact_sync;
use super::soft_sync::{SOFT_ROWS_MAX, SoftProgress};
use crate::replicator::NodeHandle;

/// Soft rows arrive by revision and are stored by user, so each transaction writes pages all over their table. A node that
/// catches up therefore gathers this many rows for one, for at most this long.
const GATHERED_ROWS_MAX: usize = 32 * SOFT_ROWS_MAX;
const GATHERING_MAX: Duration = Duration::from_secs(4);

/// Answers `FactsAsk`, `SoftAsk` and `StatsAsk`. Takes `Facts`, and returns the request for the next ones. Ignores other frames.
pub async fn answer(node: &NodeHandle, frame: PeerFrame) -> Option<PeerFrame> {
    match frame {
        PeerFrame::Facts { facts, more } => {
            // A long list takes effect as a whole, so that the accounts are calculated once. A part that comes twice
            // ends the wait, because the peer that sent the others may be gone.
            if more && let Some(received) = node.collect_facts(&facts) {
                return fact_sync::request_next(received, true, more);
            }
            if let Err(error) = node.take_facts(facts).await {
                tracing::warn!(%error, "cannot store a peer's account changes; requesting them again");
            }
            None
        }
        PeerFrame::FactsAsk { held } => {
            let node = node.clone();
            let read = move || node.facts_missing_from(&held, fact_sync::FACTS_READ);
            fact_sync::facts_frame(tokio::task::spawn_blocking(read).await.ok()?)
        }
        PeerFrame::SoftAsk { since } => {
            let page = node.soft_since(since, SOFT_ROWS_MAX).await;
            page.inspect_err(|error| tracing::warn!(%error, "cannot read soft rows for a peer"))
                .ok()
                .map(PeerFrame::Soft)
        }
        PeerFrame::StatsAsk { id } => {
            let figures = Box::new(node.figures());
            Some(PeerFrame::StatsAnswer { id, figures })
        }
        _ => None,
    }
}

/// Takes a page of soft rows that this node has requested from `peer`, and returns the request for the next page.
/// `started` is the instant from which the engine counts its time.
pub async fn store_soft_page(
    node: &NodeHandle,
    progress: &Arc<Mutex<SoftProgress>>,
    started: Instant,
    peer: &Origin,
    page: SoftPage,
) -> Option<PeerFrame> {
    let gathered = lock(progress).gathered(peer);
    let mut gathered = gathered.lock().await;
    if page.more && gathered.rows.is_empty() {
        store_later(node.clone(), Arc::clone(progress), started, peer.clone());
    }
    let is_taken = gathered.rows.len() < GATHERED_ROWS_MAX
        && (gathered.rows.is_empty() || page.rev > gathered.rev);
    if is_taken {
        gathered.rows.extend(page.rows);
        gathered.rev = page.rev;
    }
    gathered.more = page.more || !is_taken;
    let next = if page.more && gathered.rows.len() < GATHERED_ROWS_MAX {
        lock(progress)
            .rows_stored(SteadyTime::after_start(started.elapsed()), peer, 0, true)
            .max(Some(gathered.rev))
    } else {
        store_gathered(node, progress, started, peer, &mut gathered).await
    };
    next.map(|since| PeerFrame::SoftAsk { since })
}

/// The next page may be slow, or never come.
fn store_later(
    node: NodeHandle,
    progress: Arc<Mutex<SoftProgress>>,
    started: Instant,
    peer: Origin,
) {
    let stored_before = lock(&progress).stored_rev(&peer);
    node.clone().spawn_until_stop(Box::pin(async move {
        tokio::time::sleep(GATHERING_MAX).await;
        let gathered = lock(&progress).gathered(&peer);
        let mut gathered = gathered.lock().await;
        let is_same_batch = lock(&progress).stored_rev(&peer) == stored_before;
        if is_same_batch && !gathered.rows.is_empty() {
            store_gathered(&node, &progress, started, &peer, &mut gathered).await;
        }
    }));
}

/// Returns the revision after which to request more rows. After an error the rows stay, because the page that follows
/// them may be on its way.
async fn store_gathered(
    node: &NodeHandle,
    progress: &Mutex<SoftProgress>,
    started: Instant,
    peer: &Origin,
    gathered: &mut SoftPage,
) -> Option<u64> {
    if let Err(error) = node.take_soft(gathered.rows.clone()).await {
        tracing::warn!(%error, "cannot store soft rows of a peer; it is asked again");
        lock(progress).link_lost(peer);
        return None;
    }
    let SoftPage { rev, more, .. } = std::mem::take(gathered);
    let next =
        lock(progress).rows_stored(SteadyTime::after_start(started.elapsed()), peer, rev, more);
    node.soft_rows_stored(peer, lock(progress).stored_rev(peer));
    let unsaved = lock(progress).take_unsaved(peer);
    if let Some(rev) = unsaved {
        node.save_peer_revision(peer, rev).await;
    }
    next
}
