//! Handles the frames of a peer that need this node's store. They can take long, so the engines run these functions in
//! separate tasks, and send the returned frame to the peer.

use std::sync::Mutex;
use std::time::Instant;

use chat_common::lock::lock;
use chat_protocol::Origin;
use chat_protocol::peer::PeerFrame;
use chat_protocol::soft::SoftPage;

use super::fact_sync;
use super::soft_sync::{SOFT_ROWS_MAX, SoftProgress};
use crate::replicator::NodeHandle;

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

/// Stores a page of soft rows that this node has requested from `peer`, and returns the request for the next page.
/// `started` is the instant from which the engine counts its time.
pub async fn store_soft_page(
    node: &NodeHandle,
    progress: &Mutex<SoftProgress>,
    started: Instant,
    peer: &Origin,
    page: SoftPage,
) -> Option<PeerFrame> {
    if let Err(error) = node.take_soft(page.rows).await {
        tracing::warn!(%error, "cannot store soft rows of a peer; it is asked again");
        lock(progress).link_lost(peer);
        return None;
    }
    let next = lock(progress).rows_stored(started.elapsed(), peer, page.rev, page.more);
    node.soft_rows_stored(peer, lock(progress).stored_rev(peer));
    let unsaved = lock(progress).take_unsaved(peer);
    if let Some(rev) = unsaved {
        node.save_peer_revision(peer, rev).await;
    }
    next.map(|since| PeerFrame::SoftAsk { since })
}
