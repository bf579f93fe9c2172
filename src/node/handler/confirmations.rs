//! Waits until the other nodes have a decision, so that an answer can name those that lack it.

use std::time::Duration;

use chat_protocol::accounts::UnconfirmedNode;

use crate::shared::Shared;

/// Maximum time for which the answer waits until other nodes confirm a decision.
const CONFIRMATION_MAX: Duration = Duration::from_secs(2);

/// Pause between two checks whether the other nodes have confirmed the decision.
const CONFIRMATION_POLL: Duration = Duration::from_millis(20);

/// Waits up to two seconds until all reachable nodes have confirmed that they have this node's account facts. Returns
/// the nodes that have not confirmed, including the unreachable ones.
pub(crate) async fn wait_for_confirmations(shared: &Shared) -> Vec<UnconfirmedNode> {
    let held = shared.accounts.held();
    let until = tokio::time::Instant::now() + CONFIRMATION_MAX;
    loop {
        let missing = shared.replicator().nodes_missing_facts(&held);
        let is_reachable = |node: &UnconfirmedNode| node.down_s == 0;
        if !missing.iter().any(is_reachable) || tokio::time::Instant::now() >= until {
            return missing;
        }
        tokio::time::sleep(CONFIRMATION_POLL).await;
    }
}
