//! The request `acknowledge`. The repeats stop at once, even if the disk cannot store the reaction.

use std::sync::Arc;

use chat_common::backoff::Backoff;
use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_markup::headline;
use chat_protocol::fact::on_call::Deferral;
use chat_protocol::health::{NodeFrame, PagingNews};
use chat_protocol::requests::{ACKNOWLEDGED, Urgency};
use chat_protocol::{Body, ErrorCode, MessageId, Refusal, Ts, Uid, answer, request};
use futures_util::future::join_all;

use super::listing::answer;
use super::messages::{forbidden, store_event};
use crate::accounts::facts::Urgent;
use crate::features::paging::pages::acknowledgements::{
    AckNonce, last_deferral_time, unseen_deferral,
};
use crate::handler::{RequestContext, RequestError};
use crate::shared::Shared;

pub(crate) async fn acknowledge(
    context: &RequestContext,
    request::Acknowledge { id, deferred_at }: request::Acknowledge,
) -> Result<answer::UrgentMessages, RequestError> {
    let mut own = context.shared.paging().listed_pages();
    own.retain(|urgent| match &id {
        Some(id) => {
            *id == urgent.id
                && context
                    .shared
                    .paging()
                    .responders(urgent)
                    .may_acknowledge
                    .contains(&context.user.uid)
        }
        None => {
            !urgent.is_resolved()
                && context
                    .shared
                    .paging()
                    .responders(urgent)
                    .pages(&context.user.uid)
        }
    });
    own.retain(|urgent| {
        context
            .shared
            .access()
            .may_see(&urgent.room, &context.user.uid)
    });
    // With an `id`, nothing is read first, so that the repeats stop even if the disk cannot be read.
    if id.is_none() {
        let states = context
            .shared
            .paging()
            .urgent_states(own)
            .await?
            .into_iter();
        own = states
            .filter(|urgent_state| urgent_state.state == Urgency::Open)
            .map(|urgent_state| urgent_state.urgent)
            .collect();
    }
    if own.is_empty() {
        let why = match id {
            Some(_) => {
                "you can acknowledge only an unresolved page that somebody else has sent to you or your group; to stop your own page, resolve it"
            }
            None => "you have no page to acknowledge",
        };
        return Err(Refusal::new(ErrorCode::NoSuchMessage, why).into());
    }
    let shared = &context.shared;
    let uid = &context.user.uid;
    if let Some((id, seen)) = id.zip(deferred_at) {
        check_seen(shared, &id, seen).await?;
        acknowledge_as(shared, uid, &own, Some(seen)).await?;
        // Somebody may have snoozed it while the disk was writing.
        check_seen(shared, &id, seen).await?;
    } else {
        acknowledge_as(shared, uid, &own, None).await?;
    }
    answer(context, own).await
}

/// Refuses an acknowledgement whose sender has not seen the page's last snooze or handover.
async fn check_seen(shared: &Shared, id: &MessageId, seen: Ts) -> Result<(), Refusal> {
    let page = shared
        .accounts
        .read(|accounts| accounts.urgent.get(id).cloned());
    let Some(page) = page.filter(|page| !page.is_resolved()) else {
        return Ok(());
    };
    let Some(unseen) = unseen_deferral(&page.deferrals, seen) else {
        return Ok(());
    };
    let reason = describe_deferral(shared, unseen);
    let state = shared.paging().urgent_states(vec![page]).await?.pop();
    let name = state.map(|state| headline(&state.text)).unwrap_or_default();
    Err(forbidden(&format!(
        "not acknowledged, because {reason} meanwhile; acknowledge again to take it for good: {name}"
    )))
}

/// Returns a text such as `bo has snoozed the page`.
pub(super) fn describe_deferral(shared: &Shared, deferral: &Deferral) -> String {
    let by = shared.named_user(&deferral.by).name;
    if deferral.is_handover() {
        let to = shared.named_user(&deferral.to).name;
        format!("{by} has handed the page over to {to}")
    } else {
        format!("{by} has snoozed the page")
    }
}

/// The caller has checked that the user may acknowledge these messages. Without `seen`, the user counts as having seen
/// the snoozes and handovers that this node knows.
pub(super) async fn acknowledge_as(
    shared: &Arc<Shared>,
    uid: &Uid,
    messages: &[Urgent],
    seen: Option<Ts>,
) -> Result<(), Refusal> {
    let stored = messages.iter().map(|urgent| {
        let is_first = stop_repeats(shared, uid, urgent);
        let seen = seen.unwrap_or_else(|| last_deferral_time(urgent));
        store_acknowledgement(shared, uid, urgent, seen, is_first)
    });
    // The reactions share their commits, so that a storm's pages are stored before a phone gives up waiting.
    join_all(stored).await.into_iter().collect()
}

/// Tells all nodes without waiting for the disk. Returns false if another acknowledgement is already waiting for it.
fn stop_repeats(shared: &Shared, uid: &Uid, urgent: &Urgent) -> bool {
    let wait = shared.paging().wait_of(urgent);
    let is_first = lock(&shared.paging().state.pager)
        .news(&wait.id)
        .acknowledged_by
        .is_none();
    let news = PagingNews {
        acknowledged_by: Some(uid.clone()),
        ..PagingNews::about(&wait.id)
    };
    shared
        .health
        .peers
        .send_to_all(&NodeFrame::Paging(news.clone()));
    let now = shared.now();
    lock(&shared.paging().state.pager).hear(news, now);
    is_first
}

/// After a failure, the node keeps trying to store the message's first acknowledgement.
async fn store_acknowledgement(
    shared: &Arc<Shared>,
    uid: &Uid,
    urgent: &Urgent,
    seen: Ts,
    is_first: bool,
) -> Result<(), Refusal> {
    let mut refusal = match store_reaction(shared, uid, urgent, seen).await {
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
            let wait = shared.paging().wait_of(urgent);
            lock(&shared.paging().state.pager).acknowledgement_is_stored(&wait.id);
            return result;
        }
    };
    if is_first {
        let retrying = keep_trying(Arc::clone(shared), uid.clone(), urgent.clone(), seen);
        shared
            .tasks
            .spawn_boxed(shared.stop.clone().run_until_cancelled_owned(retrying));
    }
    refusal.message = format!(
        "the repeats have stopped, but the acknowledgement is not saved yet: {}",
        refusal.message
    );
    Err(refusal)
}

async fn keep_trying(shared: Arc<Shared>, uid: Uid, urgent: Urgent, seen: Ts) {
    let mut backoff = Backoff::new(shared.notifications().waits().retry);
    while store_reaction(&shared, &uid, &urgent, seen)
        .await
        .is_err_and(|refusal| refusal.code.is_passing())
    {
        tokio::time::sleep(backoff.fail(None)).await;
    }
}

async fn store_reaction(
    shared: &Shared,
    uid: &Uid,
    page: &Urgent,
    seen: Ts,
) -> Result<(), Refusal> {
    let nonce = AckNonce {
        seen,
        original: None,
    };
    let body = Body::React {
        id: page.id.clone(),
        emoji: ACKNOWLEDGED.to_owned(),
        on: true,
    };
    store_event(shared, uid, &page.room, nonce.create(), body).await
}
