//! The requests about urgent messages. A fact makes a message urgent, so every node can repeat it; a reaction
//! acknowledges it, so every client can.

use chat_protocol::fact::Rank;
use chat_protocol::requests::{URGENT_SIGN, Urgency};
use chat_protocol::{Body, ErrorCode, MessageId, Refusal, RoomKey, Uid, UserName, answer, request};

use crate::accounts::facts::Urgent;
use crate::dispatch::accounts::wait_for_confirmations;
use crate::dispatch::message_links::{readable_message, visible_message};
use crate::dispatch::writes::new_nonce;
use crate::dispatch::{RequestContext, RequestError};
use crate::features::paging::pages::beginning::{APP_OPEN_MAX, NewPage};
use crate::features::paging::pages::{Addressees, LISTED_MAX, UrgentState, forgotten_alerts};
use crate::shared::Shared;
use crate::store::NewEvent;

/// An answer with more than [`LISTED_MAX`] messages names only so many people for each.
const NAMED_IN_STORM: usize = 10;

/// Answers `urgent`.
pub(crate) async fn change(
    context: &RequestContext,
    asked: request::Urgent,
) -> Result<answer::UrgentMessages, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let id = asked.id;
    let on = asked.on != Some(false);
    let is_continued = asked.continued == Some(true);
    if id.uid() != *uid
        && (on || shared.accounts.look(|accounts| accounts.rank(uid)) < Rank::Administrator)
    {
        return Err(forbidden("only its author can make a message urgent, and only its author or an administrator can resolve it").into());
    }
    let sought = id.clone();
    let message = shared
        .store
        .read(move |reader| reader.readable_message(&sought));
    let (room, message) = visible_message(context, message.await?)?;
    let alone = shared.paging().state.beginning.lock().await;
    let before = shared.accounts.urgent(&id).await?;
    match &before {
        None if on => {
            let page = NewPage {
                id: &id,
                room: &room,
                text: message.text.as_deref().unwrap_or_default(),
                continued: is_continued,
                alerts: None,
            };
            let begun = shared.paging().begin(&page).await;
            begun.inspect_err(|refusal| shared.paging().note_rejected(&id, &room, refusal))?;
        }
        Some(urgent) if !on && !urgent.is_resolved() => {
            shared.paging().resolve_urgent(&id, is_continued).await?
        }
        None | Some(_) => {}
    }
    drop(alone);
    let urgent = shared.accounts.urgent(&id).await?;
    if urgent != before {
        wait_for_confirmations(shared).await;
        // The fact alone pages, so a damaged database may lack the sign.
        match react(shared, &id.uid(), &room, &id, URGENT_SIGN, on).await {
            Err(refusal) if !shared.store.is_damage(&refusal) => return Err(refusal.into()),
            _ => {}
        }
    } else if let Some(urgent) =
        before.filter(|_| on && shared.accounts.look(|accounts| accounts.is_app(uid)))
        && let Err(error) = forgotten_alerts::remind(shared, urgent).await
    {
        tracing::warn!(%error, "cannot remind of an alert that is still firing");
    }
    shared.paging().forget_rejected(&id);
    answer(context, Vec::from_iter(urgent)).await
}

/// Answers `unreached`. It leaves out the people who cannot read the page, whom `uncalled` names.
pub(crate) async fn unreached(
    context: &RequestContext,
    request::Unreached { id }: request::Unreached,
) -> Result<answer::Unpageable, RequestError> {
    let shared = &context.shared;
    let author = &context.user.uid;
    let (room, message) = readable_message(context, &id).await?;
    if id.uid() != *author {
        return Err(forbidden("only its author can ask whom a page has not reached").into());
    }
    let Addressees {
        mut people,
        mut groups,
    } = shared
        .paging()
        .addressees_of(&room, author, message.text.as_deref().unwrap_or_default());
    people.retain(|uid| {
        uid != author
            && shared.can_be_notified(uid, &room)
            && !shared.paging().can_ring(uid, author, &room)
    });
    groups.retain(|group| !shared.paging().can_ring_group(group, author, &room));
    let people = people.iter().map(|uid| shared.named_user(uid).name);
    Ok(answer::Unpageable {
        names: people.chain(groups).collect(),
    })
}

/// Answers `urgent_messages`.
pub(crate) async fn list(
    context: &RequestContext,
    _: request::UrgentMessages,
) -> Result<answer::UrgentMessages, RequestError> {
    context.shared.watchers.add(&context.user.uid);
    answer(context, context.shared.paging().listed_pages()).await
}

/// Of too many messages, it keeps those that wait, and then the newest. So past alerts hide no open one.
async fn states(
    context: &RequestContext,
    mut all: Vec<Urgent>,
) -> Result<Vec<UrgentState>, RequestError> {
    let uid = &context.user.uid;
    all.retain(|urgent| context.shared.access().may_see(&urgent.room, uid));
    let newest = all.split_off(all.len().saturating_sub(LISTED_MAX));
    all.retain(|urgent| !urgent.is_resolved());
    let mut states = context
        .shared
        .paging()
        .urgent_states([all, newest].concat())
        .await?;
    states.sort_by_key(|urgent_state| {
        (
            urgent_state.state.waits(),
            urgent_state.state.waits() && urgent_state.responders.pages(uid),
            urgent_state.state == Urgency::Open,
        )
    });
    let own = states
        .iter()
        .filter(|urgent_state| urgent_state.state.waits() && urgent_state.responders.pages(uid))
        .count();
    states.drain(
        ..states
            .len()
            .saturating_sub(own.clamp(LISTED_MAX, APP_OPEN_MAX)),
    );
    states.sort_by_key(|urgent_state| urgent_state.urgent.since);
    Ok(states)
}

pub(super) async fn answer(
    context: &RequestContext,
    all: Vec<Urgent>,
) -> Result<answer::UrgentMessages, RequestError> {
    let states = states(context, all).await?;
    let shown = states.iter().filter_map(|urgent_state| {
        context
            .shared
            .paging()
            .show_urgent(urgent_state, &context.user.uid)
    });
    let mut messages = Vec::from_iter(shown);
    if messages.len() > LISTED_MAX {
        messages
            .iter_mut()
            .for_each(|message| message.people.truncate(NAMED_IN_STORM));
    }
    Ok(answer::UrgentMessages { messages })
}

pub(super) async fn react(
    shared: &Shared,
    uid: &Uid,
    room: &RoomKey,
    id: &MessageId,
    emoji: &str,
    on: bool,
) -> Result<(), Refusal> {
    let id = id.clone();
    let emoji = emoji.to_owned();
    let event = NewEvent {
        room: room.clone(),
        name: UserName::parse(&shared.named_user(uid).name)?,
        uid: uid.clone(),
        nonce: new_nonce(),
        body: Body::React { id, emoji, on },
        after: None,
    };
    let receipt = shared.store.reserve().await?.submit(event).await?;
    shared.copies(&receipt).await;
    Ok(())
}

pub(super) fn forbidden(message: &str) -> Refusal {
    Refusal::new(ErrorCode::Forbidden, message)
}
