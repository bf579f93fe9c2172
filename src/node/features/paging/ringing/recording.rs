//! Stores whom a page has reached after its beginning, for its timeline. Who is paged follows from the schedules and
//! the devices, which change, so it could not be worked out later.

use std::sync::Arc;

use chat_common::backoff::Backoff;
use chat_protocol::fact::{Author, Change};
use chat_protocol::{MessageId, Ts, Uid};
use tokio::time::sleep;

use crate::accounts::facts::Delivery;
use crate::shared::Shared;

/// Tries until all are stored, or cannot be.
pub(super) async fn store(
    shared: Arc<Shared>,
    page: MessageId,
    deliveries: Vec<(Ts, Uid, Delivery)>,
) {
    let mut backoff = Backoff::new(shared.notifications().waits().retry);
    // Each change has a fact of its own, because only such facts can leave the memory.
    for change in changes(&page, &deliveries) {
        while let Err(error) = shared
            .decide(Author::Machine, "", vec![change.clone()])
            .await
        {
            if !error.code.is_passing() || shared.store.is_damage(&error) {
                return tracing::warn!(%error, "cannot store the timeline of a page");
            }
            sleep(backoff.fail(None)).await;
        }
    }
}

/// The people whom one step has reached share a change.
fn changes(page: &MessageId, deliveries: &[(Ts, Uid, Delivery)]) -> Vec<Change> {
    let mut changes = Vec::new();
    for (at, uid, delivery) in deliveries.iter().cloned() {
        let id = page.clone();
        let is_escalation = delivery == Delivery::Escalated;
        match changes.last_mut() {
            _ if delivery == Delivery::Failed => {
                changes.push(Change::UrgentUndelivered { id, at, uid })
            }
            Some(Change::UrgentReached {
                at: step,
                people,
                escalated,
                ..
            }) if *step == at && *escalated == is_escalation => people.push(uid),
            _ => changes.push(Change::UrgentReached {
                id,
                at,
                people: vec![uid],
                escalated: is_escalation,
            }),
        }
    }
    changes
}
