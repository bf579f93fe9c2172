//! The answer `urgent_messages`. The first one has the most important pages, so that a client can show them at once.
//!
//! Further answers go through all pages by their ids, and so repeat those of the first. An order by importance would
//! skip a page whose state changes between two requests.

use chat_protocol::requests::Urgency;
use chat_protocol::{answer, request};

use crate::accounts::facts::Urgent;
use crate::features::paging::pages::beginning::APP_OPEN_MAX;
use crate::features::paging::pages::{LISTED_MAX, UrgentState};
use crate::handler::{RequestContext, RequestError};

/// Maximum messages in one answer. The first has more than [`LISTED_MAX`] only if they wait for the user.
const ANSWER_MAX: usize = APP_OPEN_MAX;

/// An answer with more than [`LISTED_MAX`] messages names only so many people for each.
const NAMED_IN_STORM: usize = 10;

/// This cursor sorts before all ids.
const BEFORE_ALL: &str = "-";

/// Answers `urgent_messages`.
pub(crate) async fn list(
    context: &RequestContext,
    asked: request::UrgentMessages,
) -> Result<answer::UrgentMessages, RequestError> {
    context.shared.watchers.add(&context.user.uid);
    let with_resolved = asked.resolved == Some(true);
    let all = context.shared.paging().listed_pages();
    match asked.after {
        Some(after) => further(context, all, &after, with_resolved).await,
        None => first(context, all, with_resolved).await,
    }
}

/// Answers a request that has changed these pages.
pub(super) async fn answer(
    context: &RequestContext,
    changed: Vec<Urgent>,
) -> Result<answer::UrgentMessages, RequestError> {
    first(context, changed, false).await
}

async fn first(
    context: &RequestContext,
    mut all: Vec<Urgent>,
    with_resolved: bool,
) -> Result<answer::UrgentMessages, RequestError> {
    let uid = &context.user.uid;
    all.retain(|page| context.shared.access().may_see(&page.room, uid));
    let (mut resolved, mut pages): (Vec<_>, Vec<_>) =
        all.into_iter().partition(Urgent::is_resolved);
    resolved.sort_by_key(|page| page.resolved_at);
    pages.extend(resolved.drain(resolved.len().saturating_sub(LISTED_MAX)..));
    let mut states = context.shared.paging().urgent_states(pages).await?;
    let is_own = |page: &UrgentState| page.state.waits() && page.responders.pages(uid);
    states.sort_by_key(|page| {
        let importance = match page.state {
            Urgency::Resolved => 0,
            Urgency::Acknowledged => 1,
            Urgency::Unanswered => 2,
            Urgency::Open => 3,
        };
        (is_own(page), importance)
    });
    let own = states.iter().filter(|page| is_own(page)).count();
    let mut shown = states.split_off(
        states
            .len()
            .saturating_sub(own.clamp(LISTED_MAX, ANSWER_MAX)),
    );
    shown.sort_by_key(|page| page.urgent.since);
    let mut left_out = states.iter().map(|page| &page.urgent).chain(&resolved);
    let has_more = left_out.any(|page| with_resolved || !page.is_resolved());
    Ok(show(
        context,
        &shown,
        has_more.then(|| BEFORE_ALL.to_owned()),
    ))
}

async fn further(
    context: &RequestContext,
    mut pages: Vec<Urgent>,
    after: &str,
    with_resolved: bool,
) -> Result<answer::UrgentMessages, RequestError> {
    pages.retain(|page| {
        page.id.as_str() > after
            && (with_resolved || !page.is_resolved())
            && context
                .shared
                .access()
                .may_see(&page.room, &context.user.uid)
    });
    pages.sort_by(|one, other| one.id.as_str().cmp(other.id.as_str()));
    let has_more = pages.len() > ANSWER_MAX;
    pages.truncate(ANSWER_MAX);
    let last = pages.last().filter(|_| has_more);
    let next = last.map(|page| page.id.to_string());
    let states = context.shared.paging().urgent_states(pages).await?;
    Ok(show(context, &states, next))
}

fn show(
    context: &RequestContext,
    pages: &[UrgentState],
    next: Option<String>,
) -> answer::UrgentMessages {
    let paging = context.shared.paging();
    let shown = pages
        .iter()
        .filter_map(|page| paging.show_urgent(page, &context.user.uid));
    let mut messages = Vec::from_iter(shown);
    if messages.len() > LISTED_MAX {
        for message in &mut messages {
            message.people.truncate(NAMED_IN_STORM);
        }
    }
    answer::UrgentMessages { messages, next }
}
