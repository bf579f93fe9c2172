//! Tells the room that nobody has acknowledged an urgent message, and corrects that after a late acknowledgement.

use std::sync::Arc;

use chat_common::backoff::Backoff;
use chat_protocol::health::Fitness;
use chat_protocol::requests::Urgency;
use chat_protocol::{Refusal, RoomKey, RoomNameExt};
use tokio::time::sleep;

use crate::accounts::facts::Urgent;
use crate::notify::end_of_rounds;
use crate::shared::Shared;
use crate::shared::urgent::UrgentState;

/// The topic of the reply which says that nobody has acknowledged a message.
const UNANSWERED: &str = "unanswered";

/// Call this when the message's hour is over. If a reply is needed, it tries until that is stored or cannot be.
pub(super) async fn reply(shared: Arc<Shared>, it: UrgentState) {
    let mut backoff = Backoff::new(shared.notifier.options().waits.retry);
    while let Err(error) = try_reply(&shared, &it.urgent).await {
        if shared.store.is_damage(&error) {
            return tracing::warn!(%error, "cannot reply to an urgent message");
        }
        tracing::debug!(%error, "cannot reply to an urgent message yet");
        sleep(backoff.fail(None)).await;
    }
}

async fn try_reply(shared: &Arc<Shared>, urgent: &Urgent) -> Result<(), Refusal> {
    let Some(it) = Arc::clone(shared)
        .urgent_states(vec![urgent.clone()])
        .await?
        .pop()
    else {
        return Ok(());
    };
    // After a start, unreadable reactions would make all of the last day's messages seem unanswered.
    let end = end_of_rounds(it.urgent.since, shared.notifier.options().waits);
    if !it.knows_reactions && end < shared.health.started() {
        return Ok(());
    }
    match &it.acknowledged_by {
        Some(uid) if shared.has_replied(&urgent.id, UNANSWERED).await? => {
            let text = format!(
                "`{}` has acknowledged it after all.",
                shared.named_user(uid).name
            );
            shared
                .reply_once(&urgent.room, &urgent.id, "acknowledged", &text)
                .await
        }
        None if it.state == Urgency::Unanswered => report_unanswered(shared, &it).await,
        _ => Ok(()),
    }
}

/// A conversation has no place for a third voice, so there its author alone is told.
async fn report_unanswered(shared: &Shared, it: &UrgentState) -> Result<(), Refusal> {
    let Urgent { id, room, .. } = &it.urgent;
    let doubt = match shared.health.fitness() {
        Fitness::Isolated | Fitness::Minority => {
            ", as far as this server knows (it is cut off from the others)"
        }
        _ if !it.knows_reactions => ", as far as this server knows (its database is damaged)",
        _ => "",
    };
    match room {
        RoomKey::Room(name) if !name.is_of_conversation() => {
            let text =
                format!("Nobody has acknowledged this urgent message within an hour{doubt}.");
            shared.reply_once(room, id, UNANSWERED, &text).await
        }
        _ => {
            let link = shared.link_to(id);
            let text = format!(
                "Nobody has acknowledged your urgent message within an hour{doubt}: {link}"
            );
            shared
                .tell_member(&id.uid(), &format!("unanswered {id}"), &text)
                .await
        }
    }
}
