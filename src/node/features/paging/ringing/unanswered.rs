//! Tells the room and the owners that nobody has acknowledged an urgent message, and corrects that after a late acknowledgement.

use chat_protocol::fact::Rank;
use chat_protocol::health::{ALARM_NONCE_PREFIX, Fitness};
use chat_protocol::requests::Urgency;
use chat_protocol::{MessageId, Nonce, Refusal, RoomKey, Ts};

use super::rhythm::end_of_first_hour;
use crate::accounts::ALARMS_APP;
use crate::accounts::facts::Urgent;
use crate::features::paging::pages::UrgentState;
use crate::shared::Shared;
use crate::shared::own_messages::{self, PAGE_ALARM_NONCE_PREFIX, nonce_of, reply_id};

/// The topic of the reply which says that nobody has acknowledged a message.
const UNANSWERED: &str = "unanswered";

/// Call this when the page's first hour is over.
pub(super) async fn report(shared: &Shared, urgent_state: &UrgentState) -> Result<(), Refusal> {
    let end = end_of_first_hour(urgent_state.wait.since, shared.notifications().waits());
    if is_unanswered(shared, urgent_state, end) {
        tell_room(shared, urgent_state).await?;
        tell_owners(shared, urgent_state, end).await?;
    }
    Ok(())
}

/// Call this an hour after the beginning of the wait that the page has inherited.
pub(super) async fn report_inherited_wait(
    shared: &Shared,
    urgent_state: &UrgentState,
) -> Result<(), Refusal> {
    let end = end_of_first_hour(
        urgent_state.wait.unanswered_since,
        shared.notifications().waits(),
    );
    if is_unanswered(shared, urgent_state, end) {
        tell_owners(shared, urgent_state, end).await?;
    }
    Ok(())
}

pub(super) async fn report_late_answer(
    shared: &Shared,
    urgent_state: &UrgentState,
) -> Result<(), Refusal> {
    let Urgent { id, room, .. } = &urgent_state.urgent;
    if let Some(uid) = &urgent_state.acknowledged_by
        && own_messages::replied_at(shared, id, UNANSWERED)
            .await?
            .is_some()
    {
        let name = shared.named_user(uid).name;
        let text = format!("`{name}` has acknowledged it after all.");
        own_messages::reply_once(shared, room, id, "acknowledged", &text).await?;
    }
    Ok(())
}

/// After a start, unreadable reactions would make all of the last day's messages seem unanswered.
fn is_unanswered(shared: &Shared, urgent_state: &UrgentState, end: Ts) -> bool {
    urgent_state.state.waits() && (urgent_state.knows_reactions || shared.health.started() <= end)
}

/// A page of 0.7.0 may have stopped.
fn consequence(urgent_state: &UrgentState) -> &'static str {
    if urgent_state.state == Urgency::Open {
        ", so it keeps ringing"
    } else {
        ""
    }
}

/// A conversation has no place for a third voice, so there its author alone is told.
async fn tell_room(shared: &Shared, urgent_state: &UrgentState) -> Result<(), Refusal> {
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
    let rings = consequence(urgent_state);
    match room {
        RoomKey::Room(name) if !name.is_of_conversation() => {
            let text = format!("Nobody has acknowledged this page within an hour{doubt}{rings}.");
            own_messages::reply_once(shared, room, id, UNANSWERED, &text).await
        }
        _ => {
            let link = own_messages::link_to(shared, id);
            let text =
                format!("Nobody has acknowledged your page within an hour{doubt}{rings}: {link}");
            own_messages::tell_member(shared, &id.uid(), &format!("unanswered {id}"), &text).await
        }
    }
}

/// An owner gets one message in an hour about each sender, so that a storm does not page them too. It passes their
/// quiet hours.
async fn tell_owners(shared: &Shared, urgent_state: &UrgentState, end: Ts) -> Result<(), Refusal> {
    let Urgent {
        id, room, cause, ..
    } = &urgent_state.urgent;
    let author = urgent_state.urgent.id.uid();
    if cause.groups.is_empty() && !shared.accounts.read(|accounts| accounts.is_app(&author)) {
        return Ok(());
    }
    let owners = shared.accounts.read(|accounts| {
        let owners = accounts.users().filter(|(uid, account)| {
            account.rank == Rank::Owner && !account.removed && **uid != author
        });
        Vec::from_iter(owners.map(|(uid, _)| uid.clone()))
    });
    let hour = end.0
        / end_of_first_hour(Ts(0), shared.notifications().waits())
            .0
            .max(1);
    let rings = consequence(urgent_state);
    // The message about a page that has stopped keeps the id that 0.7.0 gave it, so that the upgrade does not repeat it.
    let prefix = if urgent_state.state == Urgency::Open {
        PAGE_ALARM_NONCE_PREFIX
    } else {
        ALARM_NONCE_PREFIX
    };
    for owner in owners {
        // Push services get this text.
        let text = if shared.is_public(room) {
            format!(
                "Nobody has acknowledged a page of `{}` in `{}` within an hour{rings}: {}",
                urgent_state.author,
                shared.access().room_label(room, &owner),
                own_messages::link_to(shared, id)
            )
        } else if shared.access().may_see(room, &owner) {
            format!(
                "Nobody has acknowledged a page within an hour{rings}: {}",
                own_messages::link_to(shared, id)
            )
        } else {
            format!("Nobody has acknowledged a page in a private room within an hour{rings}.")
        };
        let hash = nonce_of(&format!("{owner} {UNANSWERED} {author} {hour}"));
        let nonce = Nonce::parse(&format!("{prefix}{hash}"))?;
        own_messages::post_own_message(shared, RoomKey::direct(&ALARMS_APP, &owner), nonce, &text)
            .await?;
    }
    Ok(())
}

pub(crate) fn is_unanswered_reply(reply: &MessageId, page: &MessageId) -> bool {
    reply.uid() == *ALARMS_APP && *reply == reply_id(page, UNANSWERED)
}
