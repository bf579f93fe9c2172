//! The requests about urgent messages. A fact makes a message urgent, so every node can repeat it; a reaction
//! acknowledges it, so every client can.

use chat_protocol::fact::Rank;
use chat_protocol::requests::URGENT_SIGN;
use chat_protocol::{
    Body, ErrorCode, MessageId, Nonce, Refusal, RoomKey, Uid, UserName, answer, request,
};

use super::listing::answer;
use crate::features::mentions;
use crate::features::paging::pages::beginning::NewPage;
use crate::features::paging::pages::{Addressees, forgotten_alerts};
use crate::handler::{
    RequestContext, RequestError, new_nonce, readable_message, visible_message,
    wait_for_confirmations,
};
use crate::shared::Shared;
use crate::store::NewEvent;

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
    if id.uid() != *uid {
        check_may_change(shared, &id, uid, on).await?;
    }
    let sought = id.clone();
    let message = shared
        .store
        .read(move |reader| reader.readable_message(&sought));
    let (room, message) = visible_message(context, message.await?)?;
    let alone = shared.paging().state.changing_pages.lock().await;
    let before = shared.accounts.urgent(&id).await?;
    match &before {
        None if on => {
            let text = message.text.as_deref().unwrap_or_default();
            let page = NewPage {
                id: &id,
                room: &room,
                text,
                subjects: &[text.to_owned()],
                continued: is_continued,
                alerts: None,
            };
            let begun = shared.paging().begin(&page).await;
            begun.inspect_err(|refusal| shared.paging().note_rejected(&id, &room, refusal))?;
        }
        Some(urgent) if !on && !urgent.is_resolved() => {
            let is_person = !shared.accounts.read(|accounts| accounts.is_app(uid));
            let by = is_person.then(|| uid.clone());
            shared
                .paging()
                .resolve_urgent(urgent, by, is_continued)
                .await?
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
        before.filter(|_| on && shared.accounts.read(|accounts| accounts.is_app(uid)))
        && let Err(error) = forgotten_alerts::remind(shared, urgent).await
    {
        tracing::warn!(%error, "cannot remind of an alert that is still firing");
    }
    shared.paging().forget_rejected(&id);
    answer(context, Vec::from_iter(urgent)).await
}

/// Checks somebody who is not the message's author. An administrator can also end the alarm about a plain message that could not page.
async fn check_may_change(
    shared: &Shared,
    id: &MessageId,
    uid: &Uid,
    on: bool,
) -> Result<(), RequestError> {
    if on {
        return Err(forbidden("only its author can make a message urgent").into());
    }
    let may_resolve = match shared.accounts.urgent(id).await? {
        Some(page) => shared
            .paging()
            .may_resolve(&page, &shared.paging().responders(&page), uid),
        None => shared.accounts.read(|accounts| accounts.rank(uid)) >= Rank::Administrator,
    };
    if !may_resolve {
        return Err(forbidden("only its author, an administrator, or somebody who may acknowledge it can resolve a page").into());
    }
    Ok(())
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
            && mentions::can_be_notified(shared, uid, &room)
            && !shared.paging().can_ring(uid, author, &room)
    });
    groups.retain(|group| !shared.paging().can_ring_group(group, author, &room));
    let people = people.iter().map(|uid| shared.named_user(uid).name);
    Ok(answer::Unpageable {
        names: people.chain(groups).collect(),
    })
}

pub(in crate::features::paging) async fn react(
    shared: &Shared,
    uid: &Uid,
    room: &RoomKey,
    id: &MessageId,
    emoji: &str,
    on: bool,
) -> Result<(), Refusal> {
    let id = id.clone();
    let emoji = emoji.to_owned();
    store_event(
        shared,
        uid,
        room,
        new_nonce(),
        Body::React { id, emoji, on },
    )
    .await
}

pub(super) async fn store_event(
    shared: &Shared,
    uid: &Uid,
    room: &RoomKey,
    nonce: Nonce,
    body: Body,
) -> Result<(), Refusal> {
    let event = NewEvent {
        room: room.clone(),
        name: UserName::parse(&shared.named_user(uid).name)?,
        uid: uid.clone(),
        nonce,
        body,
        after: None,
    };
    let receipt = shared.store.reserve().await?.submit(event).await?;
    shared.copies(&receipt).await;
    Ok(())
}

pub(super) fn forbidden(message: &str) -> Refusal {
    Refusal::new(ErrorCode::Forbidden, message)
}
