//! The requests about urgent messages. A fact makes a message urgent, so every node can repeat it; a reaction
//! acknowledges it, so every client can.

use std::sync::Arc;

use chat_common::backoff::Backoff;
use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::fact::Author;
use chat_protocol::fact::extensions::ExtensionChange;
use chat_protocol::health::{NodeFrame, PagingNews};
use chat_protocol::requests::{ACKNOWLEDGED, URGENT_SIGN, Urgency};
use chat_protocol::server::Message;
use chat_protocol::{Body, ErrorCode, MessageId, Refusal, RoomKey, Ts, Uid, UserName, answer};

use crate::accounts::facts::{Accounts, Urgent};
use crate::clock::NodeClock;
use crate::dispatch::accounts::wait_for_confirmations;
use crate::dispatch::message_links::visible_message;
use crate::dispatch::writes::new_nonce;
use crate::dispatch::{RequestContext, RequestError};
use crate::shared::Shared;
use crate::shared::urgent::UrgentState;
use crate::store::{Clock, NewEvent};

const HOUR_US: i64 = 3_600_000_000;
const PEOPLE_MAX: usize = 50;

/// Maximum urgent messages in an hour. An app gets more, because one outage can fire many alerts.
const PERSON_PER_HOUR_MAX: usize = 10;
const APP_PER_HOUR_MAX: usize = 60;

/// Maximum messages in an answer, the newest. A frame holds that many with all their people.
const LISTED_MAX: usize = 100;

/// Answers `urgent`.
pub(in crate::dispatch) async fn change(
    context: &RequestContext,
    id: MessageId,
    on: bool,
) -> Result<answer::UrgentMessages, RequestError> {
    let shared = &context.shared;
    if id.uid() != context.user.uid {
        return Err(forbidden("only its author can make a message urgent, or resolve it").into());
    }
    let asked = id.clone();
    let message = shared.store.read(move |it| it.readable_message(&asked));
    let (room, message) = visible_message(context, message.await?)?;
    let raise_alarm = |refusal: &Refusal| {
        if on && shared.accounts.look(|it| it.is_app(&message.uid)) {
            // The reason may name the room.
            let reason = match &room {
                RoomKey::Room(name) if !shared.is_private(name) => &refusal.message,
                _ => "it was rejected in a private room",
            };
            shared
                .notifier
                .rejected_pages
                .add(&message.from, &id, reason);
        }
    };
    let alone = shared.redeeming.lock().await;
    let change = match shared.accounts.urgent(&id).await? {
        None if on => {
            let people = people_to_page(context, &room, &message).inspect_err(raise_alarm)?;
            let (id, room) = (id.clone(), room.clone());
            Some(ExtensionChange::Urgent {
                id,
                room,
                people,
                since: Some(shared.now()),
            })
        }
        Some(urgent) if !on && !urgent.is_resolved => {
            Some(ExtensionChange::UrgentResolved { id: id.clone() })
        }
        None | Some(_) => None,
    };
    if let Some(change) = change {
        shared.check_facts_possible().inspect_err(raise_alarm)?;
        shared
            .decide(Author::Machine, "", vec![change.into_change()])
            .await
            .inspect_err(raise_alarm)?;
        drop(alone);
        wait_for_confirmations(shared).await;
        // The fact alone pages, so a damaged database may lack the sign.
        let marked = react(shared, &context.user.uid, &room, &id, URGENT_SIGN, on).await;
        marked.or_else(|refusal| match shared.store.is_damage(&refusal) {
            true => Ok(()),
            false => Err(refusal),
        })?;
    }
    shared.notifier.rejected_pages.remove(&id);
    let urgent = shared.accounts.urgent(&id).await?;
    answer(context, Vec::from_iter(urgent)).await
}

fn people_to_page(
    context: &RequestContext,
    room: &RoomKey,
    message: &Message,
) -> Result<Vec<Uid>, Refusal> {
    let (shared, uid) = (&context.shared, &context.user.uid);
    shared
        .accounts
        .look(|it| check_sender(it, uid, &shared.clock))?;
    shared.check_may_write(uid, room)?;
    // An alert that has found its group empty is reported again, and then pages the present members.
    let now = message.ts.max(shared.now());
    let mut people = match shared.conversation_people(room, uid) {
        Some(others) => others.into_iter().map(|other| other.uid).collect(),
        None => {
            Vec::from_iter(shared.people_named_in(message.text.as_deref().unwrap_or_default(), now))
        }
    };
    people.retain(|other| other != uid && shared.can_be_called(other, room));
    match people.len() {
        0 => Err(forbidden(
            "an urgent message has to mention somebody else who can read it, such as @ann, or a group that has such a member",
        )),
        1..=PEOPLE_MAX => Ok(people),
        _ => Err(forbidden(&format!(
            "an urgent message can mention {PEOPLE_MAX} people at most"
        ))),
    }
}

fn check_sender(accounts: &Accounts, uid: &Uid, clock: &NodeClock) -> Result<(), Refusal> {
    let maker = accounts
        .get(uid)
        .and_then(|it| it.app.as_ref()?.maker.as_ref());
    let hour_ago = Ts(clock.now().0 - HOUR_US);
    let mut recent = accounts.urgent.after(hour_ago);
    recent.retain(|it| clock.beginning_of(&it.id, it.since) > hour_ago);
    let limit = if accounts.is_app(uid) {
        APP_PER_HOUR_MAX
    } else {
        PERSON_PER_HOUR_MAX
    };
    if accounts.is_guest(uid) {
        Err(forbidden(
            "a guest cannot send urgent messages: set a password, or use an app's token",
        ))
    } else if maker.is_some_and(|maker| accounts.is_banned(maker)) {
        Err(forbidden(
            "this app's creator is banned, so it cannot send urgent messages: create the app again",
        ))
    } else if recent.iter().filter(|it| it.id.uid() == *uid).count() >= limit {
        Err(forbidden(&format!(
            "the limit is {limit} urgent messages in an hour"
        )))
    } else {
        Ok(())
    }
}

/// Answers `urgent_messages`.
pub(in crate::dispatch) async fn list(
    context: &RequestContext,
) -> Result<answer::UrgentMessages, RequestError> {
    context.shared.watchers.add(&context.user.uid);
    answer(context, context.shared.recent_urgent()).await
}

/// Answers `acknowledge`.
pub(in crate::dispatch) async fn acknowledge(
    context: &RequestContext,
    id: Option<MessageId>,
) -> Result<answer::UrgentMessages, RequestError> {
    let mut own = context.shared.recent_urgent();
    own.retain(|it| {
        it.people.contains(&context.user.uid) && id.as_ref().is_none_or(|id| *id == it.id)
    });
    own.retain(|it| context.shared.may_see(&it.room, &context.user.uid));
    // With an `id`, nothing is read first, so that the repeats stop even if the disk cannot be read.
    if id.is_none() {
        let states = states(context, own).await?.into_iter();
        own = states
            .filter(|it| it.state == Urgency::Open)
            .map(|it| it.urgent)
            .collect();
    }
    if own.is_empty() {
        return Err(Refusal::new(
            ErrorCode::NoSuchMessage,
            "you have no urgent message to acknowledge",
        )
        .into());
    }
    let are_first = Vec::from_iter(own.iter().map(|it| stop_repeats(context, it)));
    let mut outcome = Ok(());
    for (urgent, is_first) in own.iter().zip(are_first) {
        outcome = outcome.and(store_acknowledgement(context, urgent, is_first).await);
    }
    outcome?;
    answer(context, own).await
}

/// Tells all nodes without waiting for the disk. Returns false if another acknowledgement is already waiting for it.
fn stop_repeats(context: &RequestContext, urgent: &Urgent) -> bool {
    let (shared, uid) = (&context.shared, &context.user.uid);
    let is_first = lock(&shared.notifier.pager)
        .news(&urgent.id)
        .acknowledged_by
        .is_none();
    let news = PagingNews {
        acknowledged_by: Some(uid.clone()),
        ..PagingNews::about(&urgent.id)
    };
    shared
        .health
        .peers
        .send_to_all(&NodeFrame::Paging(news.clone()));
    let now = shared.now();
    lock(&shared.notifier.pager).hear(news, now);
    is_first
}

/// After a failure, the node keeps trying to store the message's first acknowledgement.
async fn store_acknowledgement(
    context: &RequestContext,
    urgent: &Urgent,
    is_first: bool,
) -> Result<(), Refusal> {
    let (shared, uid, urgent) = (
        Arc::clone(&context.shared),
        context.user.uid.clone(),
        urgent.clone(),
    );
    let mut refusal = match react(&shared, &uid, &urgent.room, &urgent.id, ACKNOWLEDGED, true).await
    {
        // The repeats have stopped. A damaged store may never take the reaction, or find the message.
        Err(refusal)
            if shared.store.is_damaged()
                && matches!(refusal.code, ErrorCode::Internal | ErrorCode::NoSuchMessage) =>
        {
            tracing::warn!(error = %refusal, "the damaged database cannot store an acknowledgement, so it lasts only until a restart");
            return Ok(());
        }
        Err(refusal) if refusal.code.is_passing() => refusal,
        result => {
            lock(&shared.notifier.pager).acknowledgement_is_stored(&urgent.id);
            return result;
        }
    };
    let retrying = async move {
        let mut backoff = Backoff::new(shared.notifier.options().waits.retry);
        while react(&shared, &uid, &urgent.room, &urgent.id, ACKNOWLEDGED, true)
            .await
            .is_err_and(|it| it.code.is_passing())
        {
            tokio::time::sleep(backoff.fail(None)).await;
        }
    };
    if is_first {
        context.shared.tasks.spawn_boxed(
            context
                .shared
                .stop
                .clone()
                .run_until_cancelled_owned(retrying),
        );
    }
    refusal.message = format!(
        "the repeats have stopped, but the acknowledgement is not saved yet: {}",
        refusal.message
    );
    Err(refusal)
}

async fn states(
    context: &RequestContext,
    mut all: Vec<Urgent>,
) -> Result<Vec<UrgentState>, RequestError> {
    all.retain(|it| context.shared.may_see(&it.room, &context.user.uid));
    all.drain(..all.len().saturating_sub(LISTED_MAX));
    Ok(Arc::clone(&context.shared).urgent_states(all).await?)
}

async fn answer(
    context: &RequestContext,
    all: Vec<Urgent>,
) -> Result<answer::UrgentMessages, RequestError> {
    let states = states(context, all).await?;
    let shown = states
        .iter()
        .filter_map(|it| context.shared.show_urgent(it, &context.user.uid));
    Ok(answer::UrgentMessages {
        messages: shown.collect(),
    })
}

async fn react(
    shared: &Shared,
    uid: &Uid,
    room: &RoomKey,
    id: &MessageId,
    emoji: &str,
    on: bool,
) -> Result<(), Refusal> {
    let (id, emoji) = (id.clone(), emoji.to_owned());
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

fn forbidden(message: &str) -> Refusal {
    Refusal::new(ErrorCode::Forbidden, message)
}
