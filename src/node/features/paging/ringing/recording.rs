//! Stores whom a page has reached after its beginning, for its timeline. Who is paged follows from the schedules and
//! the devices, which change, so it could not be worked out later.

use std::sync::Arc;
use std::time::Duration;

use chat_common::backoff::Backoff;
use chat_protocol::fact::{Author, Change};
use chat_protocol::{MessageId, Ts, Uid};
use tokio::time::sleep;

use crate::accounts::facts::Delivery;
use crate::shared::Shared;

/// A person whose turn has come longer ago than this has not been paged at that time.
const DELAY_MAX: Duration = Duration::from_secs(5);

/// Gives the present time to the people who are paged only now. Their turns can lie in the past, because the escalation
/// skips somebody from the start who has just lost their last device. `rang_at` is the beginning of the page's present
/// wait, if others were paged then.
pub(super) fn date_late(deliveries: &mut [(Ts, Uid, Delivery)], rang_at: Option<Ts>, now: Ts) {
    for (at, _, delivery) in deliveries {
        if *delivery != Delivery::Failed && now.since(*at) > DELAY_MAX {
            if rang_at == Some(*at) {
                *delivery = Delivery::Escalated;
            }
            *at = now;
        }
    }
}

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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn somebody_who_takes_the_place_of_another_is_paged_at_that_moment() {
        let start = Ts(1);
        let dated = |rang_at, seconds| {
            let mut deliveries = [(start, Uid::parse("uidbo").unwrap(), Delivery::Paged)];
            date_late(
                &mut deliveries,
                rang_at,
                start + Duration::from_secs(seconds),
            );
            let [(at, _, delivery)] = deliveries;
            (at.since(start).as_secs(), delivery)
        };
        assert_eq!(dated(Some(start), 1), (0, Delivery::Paged));
        assert_eq!(dated(Some(start), 21), (21, Delivery::Escalated));
        assert_eq!(dated(None, 21), (21, Delivery::Paged));
    }
}
