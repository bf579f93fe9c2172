//! `health`, `load_history`, `extra_figures` and `alarm_counts`: how the chat is.

use chat_common::lock::lock;
use chat_protocol::fact::Rank;
use chat_protocol::health::{AlarmCount, AlarmKind};
use chat_protocol::{ErrorCode, Refusal, answer};

use super::RequestContext;
use crate::session::Rights;
use crate::shared::Shared;

pub(super) async fn health(context: &RequestContext) -> Result<answer::Health, Refusal> {
    let rank = context
        .shared
        .accounts
        .look(|accounts| accounts.rank(&context.user.uid));
    if context.user.rights != Rights::Everything || rank < Rank::Administrator {
        require_operator(context)?;
    }
    Ok(Box::new(context.shared.fresh_health().await))
}

pub(super) async fn load_history(
    context: &RequestContext,
    node: String,
) -> Result<answer::LoadHistory, Refusal> {
    require_operator(context)?;
    let shared = &context.shared;
    let samples = if node == shared.config.name {
        lock(&shared.health.load).samples()
    } else {
        shared.health.peers.load_of(&node).await
    };
    let time = shared.now();
    Ok(answer::LoadHistory {
        node,
        time,
        samples,
    })
}

pub(super) async fn extra_figures(
    context: &RequestContext,
) -> Result<answer::ExtraFigures, Refusal> {
    require_operator(context)?;
    let nodes = context.shared.extra_figures_of_all().await;
    Ok(answer::ExtraFigures { nodes })
}

/// Anybody may ask, so the counts are those of the last second, which cost nothing.
pub(super) fn alarm_counts(shared: &Shared) -> answer::AlarmCounts {
    let alarms = AlarmCount::of(&lock(&shared.health.latest).alarms);
    let mut own = Vec::from_iter(shared.own_alarms().iter().map(|alarm| alarm.kind));
    // No report has this alarm, so it is always about the node that has judged.
    own.extend(
        alarms
            .iter()
            .map(|alarm| alarm.kind)
            .find(|kind| *kind == AlarmKind::Isolated),
    );
    answer::AlarmCounts {
        node: shared.config.name.clone(),
        alarms,
        own,
        stopped: shared.nodes_stopped(),
    }
}

fn require_operator(context: &RequestContext) -> Result<(), Refusal> {
    let message = "only an administrator sees the statistics of the nodes";
    let refusal = || Refusal::new(ErrorCode::Forbidden, message);
    context.user.admin.then_some(()).ok_or_else(refusal)
}
