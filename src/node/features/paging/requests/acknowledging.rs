//! The request `acknowledge`. The repeats stop at once, even if the disk cannot store the reaction.

use std::sync::Arc;

use chat_common::backoff::Backoff;
use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::health::{NodeFrame, PagingNews};
use chat_protocol::requests::{ACKNOWLEDGED, Urgency};
use chat_protocol::{ErrorCode, Refusal, Uid, answer, request};
use futures_util::future::join_all;

use super::listing::answer;
use super::messages::react;
use crate::accounts::facts::Urgent;
use crate::handler::{RequestContext, RequestError};
use crate::shared::Shared;

pub(crate) async fn acknowledge(
    context: &RequestContext,
    request::Acknowledge { id }: request::Acknowledge,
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
    acknowledge_as(&context.shared, &context.user.uid, &own).await?;
    answer(context, own).await
}

/// The caller has checked that the user may acknowledge these messages.
pub(super) async fn acknowledge_as(
    shared: &Arc<Shared>,
    uid: &Uid,
    messages: &[Urgent],
) -> Result<(), Refusal> {
    let stored = messages.iter().map(|urgent| {
        let is_first = stop_repeats(shared, uid, urgent);
        store_acknowledgement(shared, uid, urgent, is_first)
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
    is_first: bool,
) -> Result<(), Refusal> {
    let mut refusal = match react(shared, uid, &urgent.room, &urgent.id, ACKNOWLEDGED, true).await {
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
        let retrying = keep_trying(Arc::clone(shared), uid.clone(), urgent.clone());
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

async fn keep_trying(shared: Arc<Shared>, uid: Uid, urgent: Urgent) {
    let mut backoff = Backoff::new(shared.notifications().waits().retry);
    while react(&shared, &uid, &urgent.room, &urgent.id, ACKNOWLEDGED, true)
        .await
        .is_err_and(|refusal| refusal.code.is_passing())
    {
        tokio::time::sleep(backoff.fail(None)).await;
    }
}
