//! Handles the frames of a peer that need this node's store. They can take long, so the engines run these functions in
//! separate tasks, and send the returned frame to the peer.

use std::sync::Mutex;
use std::time::Instant;

use super::fact_sync::{self, FACTS_READ};
use super::soft_sync::{SOFT_ROWS_MAX, SoftProgress};
use crate::node::lock::lock;
use crate::node::replicator::NodeHandle;
use crate::protocol::Origin;
use crate::protocol::peer::PeerFrame;
use crate::protocol::soft::SoftPage;

/// Answers `FactsAsk`, `SoftAsk` and `StatsAsk`. Stores `Facts`, and returns the request for the next ones. Ignores
/// other frames.
pub async fn answer(node: &NodeHandle, frame: PeerFrame) -> Option<PeerFrame> {
    let answer = match frame {
        PeerFrame::FactsAsk { held } => Ok(fact_sync::facts_frame(
            node.facts_missing_from(&held, FACTS_READ),
        )),
        PeerFrame::Facts { facts, more } => {
            let stored = node.take_facts(facts).await;
            stored.map(|has_new| fact_sync::request_next(node.facts_held(), has_new, more))
        }
        PeerFrame::SoftAsk { since } => {
            let page = node.soft_since(since, SOFT_ROWS_MAX).await;
            page.map(|page| Some(PeerFrame::Soft(page)))
        }
        PeerFrame::StatsAsk { id } => {
            let figures = Box::new(node.figures());
            Ok(Some(PeerFrame::StatsAnswer { id, figures }))
        }
        _ => Ok(None),
    };
    answer.unwrap_or_else(|error| {
        tracing::warn!(%error, "cannot exchange facts or soft rows with a peer; trying again");
        None
    })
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
    let since = lock(progress).rows_stored(started.elapsed(), peer, page.rev, page.more)?;
    Some(PeerFrame::SoftAsk { since })
}
