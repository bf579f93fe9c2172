//! Resolves the pages that nothing else would end, so that the unresolved ones stay few.

use std::sync::Arc;

use chat_protocol::health::Fitness;
use chat_protocol::requests::{ACKNOWLEDGED, Urgency};
use chat_protocol::time::DAY;
use chat_protocol::{Refusal, Ts};

use crate::accounts::facts::Urgent;
use crate::features::paging::pages::UrgentState;
use crate::shared::Shared;

/// Returns whether [`resolve_if_over`] may have work. `state` is `None` if this node lacks the page's message.
pub(super) fn may_be_over(shared: &Shared, page: &Urgent, state: Option<&UrgentState>) -> bool {
    // The state of its alerts decides about such a page.
    if page.is_resolved() || page.cause.alerts.is_some() {
        return false;
    }
    match state {
        Some(state) if state.rings_at().is_some() => false,
        // Somebody may have snoozed it on the other side of a partition.
        Some(state) if state.state == Urgency::Acknowledged => {
            page.cause.rings_on
                && page.cause.overdue.is_none()
                && is_a_day_ago(shared, page.since)
                && !is_cut_off(shared)
        }
        Some(state) => state.state == Urgency::Resolved && state.text.is_empty(),
        // The message has expired, unless this node may only have missed it.
        None => {
            is_a_day_ago(shared, page.since) && !is_cut_off(shared) && !shared.store.is_damaged()
        }
    }
}

fn is_cut_off(shared: &Shared) -> bool {
    matches!(
        shared.health.fitness(),
        Fitness::Isolated | Fitness::Minority
    )
}

/// It tries only once, because the job looks at the page again after a round.
pub(super) async fn resolve_if_over(shared: Arc<Shared>, page: Urgent) {
    if let Err(error) = try_to_resolve(&shared, page).await {
        tracing::debug!(%error, "cannot resolve a page that is over yet");
    }
}

async fn try_to_resolve(shared: &Shared, page: Urgent) -> Result<(), Refusal> {
    let paging = shared.paging();
    let _alone = paging.state.changing_pages.lock().await;
    let Some(page) = shared.accounts.urgent(&page.id).await? else {
        return Ok(());
    };
    let state = paging.urgent_states(vec![page.clone()]).await?.pop();
    if !may_be_over(shared, &page, state.as_ref()) {
        return Ok(());
    }
    let acknowledged = state.filter(|state| state.state == Urgency::Acknowledged);
    if let Some(by) = acknowledged.and_then(|state| state.acknowledged_by) {
        let id = page.id.clone();
        let acknowledged_at = shared
            .store
            .read(move |reader| reader.reacted_at(&id, ACKNOWLEDGED, &by))
            .await?;
        if !acknowledged_at.is_some_and(|at| is_a_day_ago(shared, at)) {
            return Ok(());
        }
    }
    paging.resolve_urgent(&page, None, true).await
}

fn is_a_day_ago(shared: &Shared, time: Ts) -> bool {
    shared
        .expiry_time()
        .is_some_and(|now| now.since(time) >= DAY)
}
