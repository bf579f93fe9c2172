//! Tells the room and the owners that nobody has acknowledged an urgent message, and corrects that after a late acknowledgement.

use std::sync::Arc;

use chat_common::backoff::Backoff;
use chat_protocol::fact::Rank;
use chat_protocol::health::{ALARM_NONCE_PREFIX, Fitness};
use chat_protocol::requests::Urgency;
use chat_protocol::{MessageId, Nonce, Refusal, RoomKey, Ts};
use tokio::time::sleep;

use crate::accounts::ALARMS_APP;
use crate::accounts::facts::Urgent;
use crate::features::paging::pages::UrgentState;
use crate::features::paging::ringing::rhythm::end_of_first_hour;
use crate::job_order::after;
use crate::shared::Shared;
use crate::shared::own_messages::{nonce_of, reply_id};

/// The topic of the reply which says that nobody has acknowledged a message.
const UNANSWERED: &str = "unanswered";

/// Call this when the message's hour is over. If a reply is needed, it tries until that is stored or cannot be.
pub(super) async fn reply(shared: Arc<Shared>, urgent_state: UrgentState) {
    keep_trying(&shared, || try_reply(&shared, &urgent_state.urgent)).await;
}

/// Call this if a message is still open at `end`, an hour after the beginning of the wait that it has inherited.
pub(super) async fn report_wait(shared: Arc<Shared>, urgent_state: UrgentState, end: Ts) {
    keep_trying(&shared, || tell_owners(&shared, &urgent_state, end)).await;
}

async fn keep_trying<F: Future<Output = Result<(), Refusal>>>(
    shared: &Shared,
    attempt: impl Fn() -> F,
) {
    let mut backoff = Backoff::new(shared.notifier.waits().retry);
    while let Err(error) = attempt().await {
        if shared.store.is_damage(&error) {
            return tracing::warn!(%error, "cannot reply to an urgent message");
        }
        tracing::debug!(%error, "cannot reply to an urgent message yet");
        sleep(backoff.fail(None)).await;
    }
}

async fn try_reply(shared: &Arc<Shared>, urgent: &Urgent) -> Result<(), Refusal> {
    let Some(urgent_state) = shared
        .paging()
        .urgent_states(vec![urgent.clone()])
        .await?
        .pop()
    else {
        return Ok(());
    };
    // After a start, unreadable reactions would make all of the last day's messages seem unanswered.
    let end = end_of_first_hour(urgent_state.urgent.since, shared.notifier.waits());
    if !urgent_state.knows_reactions && end < shared.health.started() {
        return Ok(());
    }
    let was_resolved_late = urgent
        .resolved_at
        .is_some_and(|at| at >= end && at < after(end, shared.notifier.waits().urgent));
    match &urgent_state.acknowledged_by {
        Some(uid) if shared.replied_at(&urgent.id, UNANSWERED).await?.is_some() => {
            let text = format!(
                "`{}` has acknowledged it after all.",
                shared.named_user(uid).name
            );
            shared
                .reply_once(&urgent.room, &urgent.id, "acknowledged", &text)
                .await
        }
        // The next report of an alert may have replaced the message before this node's turn.
        None if urgent_state.state == Urgency::Unanswered || was_resolved_late => {
            report_unanswered(shared, &urgent_state).await?;
            tell_owners(shared, &urgent_state, end).await
        }
        _ => Ok(()),
    }
}

/// A conversation has no place for a third voice, so there its author alone is told.
async fn report_unanswered(shared: &Shared, urgent_state: &UrgentState) -> Result<(), Refusal> {
    let Urgent { id, room, .. } = &urgent_state.urgent;
    let doubt = match shared.health.fitness() {
        Fitness::Isolated | Fitness::Minority => {
            ", as far as this server knows (it is cut off from the others)"
        }
        _ if !urgent_state.knows_reactions => {
            ", as far as this server knows (its database is damaged)"
        }
        _ => "",
    };
    match room {
        RoomKey::Room(name) if !name.is_of_conversation() => {
            let text = format!("Nobody has acknowledged this page within an hour{doubt}.");
            shared.reply_once(room, id, UNANSWERED, &text).await
        }
        _ => {
            let link = shared.link_to(id);
            let text = format!("Nobody has acknowledged your page within an hour{doubt}: {link}");
            shared
                .tell_member(&id.uid(), &format!("unanswered {id}"), &text)
                .await
        }
    }
}

/// An owner gets one message in an hour about each sender, so that a storm does not page them too. It counts as an alarm,
/// which they can let pass their quiet hours.
async fn tell_owners(shared: &Shared, urgent_state: &UrgentState, end: Ts) -> Result<(), Refusal> {
    let Urgent {
        id, room, cause, ..
    } = &urgent_state.urgent;
    let author = urgent_state.urgent.id.uid();
    if cause.groups.is_empty() && !shared.accounts.look(|accounts| accounts.is_app(&author)) {
        return Ok(());
    }
    let owners = shared.accounts.look(|accounts| {
        let owners = accounts.users().filter(|(uid, account)| {
            account.rank == Rank::Owner && !account.removed && **uid != author
        });
        Vec::from_iter(owners.map(|(uid, _)| uid.clone()))
    });
    let hour = end.0 / end_of_first_hour(Ts(0), shared.notifier.waits()).0.max(1);
    for owner in owners {
        // Push services get this text.
        let text = if shared.is_public(room) {
            format!(
                "Nobody has acknowledged a page of `{}` in `{}` within an hour: {}",
                urgent_state.author,
                shared.access().room_label(room, &owner),
                shared.link_to(id)
            )
        } else if shared.access().may_see(room, &owner) {
            format!(
                "Nobody has acknowledged a page within an hour: {}",
                shared.link_to(id)
            )
        } else {
            "Nobody has acknowledged a page in a private room within an hour.".to_owned()
        };
        let hash = nonce_of(&format!("{owner} {UNANSWERED} {author} {hour}"));
        let nonce = Nonce::parse(&format!("{ALARM_NONCE_PREFIX}{hash}"))?;
        shared
            .post_own_message(RoomKey::direct(&ALARMS_APP, &owner), nonce, &text)
            .await?;
    }
    Ok(())
}

pub(crate) fn is_unanswered_reply(reply: &MessageId, page: &MessageId) -> bool {
    reply.uid() == *ALARMS_APP && *reply == reply_id(page, UNANSWERED)
}
