//! Reminds of an alert that somebody has acknowledged, and that still fires hours later. Only its app's reports cause
//! that, so a silenced alert stays silent. An overdue heartbeat counts as such a report.

use std::sync::Arc;

use chat_protocol::Refusal;
use chat_protocol::requests::{ACKNOWLEDGED, URGENT_ROUNDS};
use chat_protocol::time::micros;

use crate::accounts::facts::Urgent;
use crate::shared::{Shared, own_messages};

/// Four hours, in rounds, which tests shorten.
const REMIND_AFTER_ROUNDS: u32 = 4 * URGENT_ROUNDS;

pub(crate) async fn remind(shared: &Arc<Shared>, urgent: Urgent) -> Result<(), Refusal> {
    let pause = shared.notifications().waits().urgent * REMIND_AFTER_ROUNDS;
    let id = urgent.id.clone();
    let now = shared.now();
    if urgent.is_resolved() || now.since(urgent.since) < pause {
        return Ok(());
    }
    let state = shared
        .paging()
        .urgent_states(vec![urgent.clone()])
        .await?
        .pop();
    let Some(by) = state.and_then(|urgent_state| urgent_state.acknowledged_by) else {
        return Ok(());
    };
    let name = shared.named_user(&by).name;
    let acknowledged_at = shared
        .store
        .read(move |reader| reader.reacted_at(&id, ACKNOWLEDGED, &by))
        .await?;
    // All nodes count alike, so their reminders have the same ids.
    let number = micros(now.since(acknowledged_at.unwrap_or(now))) / micros(pause).max(1);
    let topic = |number: i64| format!("still firing {number}");
    let previous = own_messages::replied_at(shared, &urgent.id, &topic(number - 1)).await?;
    let is_sent = own_messages::replied_at(shared, &urgent.id, &topic(number))
        .await?
        .is_some();
    if number < 1 || is_sent || previous.is_some_and(|at| now.since(at) < pause) {
        return Ok(());
    }
    let names = if urgent.cause.groups.is_empty() {
        urgent
            .people
            .iter()
            .map(|uid| shared.named_user(uid).name)
            .collect()
    } else {
        urgent.cause.groups
    };
    let text = format!(
        "@{} still firing, although `{name}` has acknowledged it.",
        names.join(" @")
    );
    own_messages::reply_once(shared, &urgent.room, &urgent.id, &topic(number), &text).await
}
