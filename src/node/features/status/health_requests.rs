//! `health`, `load_history`, `extra_figures` and `alarm_counts`: how the chat is.

use chat_common::lock::lock;
use chat_protocol::fact::Rank;
use chat_protocol::health::{AlarmCount, AlarmKind};
use chat_protocol::{ErrorCode, Refusal, answer, request};

use super::stats::sees_figures;
use crate::handler::{Actor, RequestContext, forbidden};
use crate::session::Rights;
use crate::shared::{Shared, catching_up, health_reports};

pub(super) async fn health(
    context: &RequestContext,
    _: request::Health,
) -> Result<answer::Health, Refusal> {
    let rank = context
        .shared
        .accounts
        .read(|accounts| accounts.rank(&context.user.uid));
    let is_administrator = context.user.rights == Rights::Everything && rank >= Rank::Administrator;
    if !is_administrator && !context.user.admin {
        let message = "only an administrator sees the statistics of the nodes";
        return Err(forbidden(message.to_owned()));
    }
    Ok(Box::new(
        health_reports::fresh_health(&context.shared).await,
    ))
}

pub(super) async fn load_history(
    context: &RequestContext,
    request::LoadHistory { node }: request::LoadHistory,
) -> Result<answer::LoadHistory, Refusal> {
    require_figures(context)?;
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
    _: request::ExtraFigures,
) -> Result<answer::ExtraFigures, Refusal> {
    require_figures(context)?;
    let nodes = health_reports::extra_figures_of_all(&context.shared).await;
    Ok(answer::ExtraFigures { nodes })
}

/// Anybody may ask, so the counts are those of the last judging, which cost nothing.
pub(super) fn alarm_counts(
    shared: &Shared,
    _: Option<&Actor>,
    _: request::AlarmCounts,
) -> answer::AlarmCounts {
    let alarms = AlarmCount::of(&lock(&shared.health.latest).alarms);
    let mut own = Vec::from_iter(
        health_reports::own_alarms(shared)
            .iter()
            .map(|alarm| alarm.kind),
    );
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
        stopped: health_reports::nodes_stopped(shared),
    }
}

fn require_figures(context: &RequestContext) -> Result<(), Refusal> {
    if sees_figures(&context.shared, &context.user) {
        return Ok(());
    }
    let message = "only an owner or the operator sees the statistics of the nodes";
    Err(forbidden(message.to_owned()))
}

pub(super) async fn forget_node(
    shared: &Shared,
    actor: &Actor,
    request::Forget { node }: request::Forget,
) -> Result<answer::Ok, Refusal> {
    if actor.user.is_some() {
        let message = "to forget a node, run chat machine forget NAME on a node's machine";
        return Err(forbidden(message.to_owned()));
    }
    if catching_up::forget_node(shared, &node).await {
        return Ok(answer::Ok::default());
    }
    let health = health_reports::judge_health(shared);
    let is_known = health.nodes.iter().any(|known| known.name == node)
        || health.bridges.iter().any(|bridge| bridge.name == node);
    let message = if is_known {
        format!("{node} is still running: stop it first")
    } else {
        format!("there is no node or bridge named {node}; `chat machine list` lists them")
    };
    Err(Refusal::new(ErrorCode::BadFrame, message))
}
