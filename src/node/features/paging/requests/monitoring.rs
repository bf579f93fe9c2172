//! The requests by which a bridge follows a monitoring system: its reports of alerts, and its heartbeats.

use std::sync::Arc;

use chat_common::lock::lock;
use chat_protocol::limits::{CLOCK_AHEAD_MAX, LINE_BYTES_MAX};
use chat_protocol::paging::report::Report;
use chat_protocol::register::Register;
use chat_protocol::register::alerts::{AlertGroup, LeftOut};
use chat_protocol::requests::StoredReport;
use chat_protocol::{ErrorCode, Refusal, RoomKey, Ts, answer, request};
use tokio::task::spawn_blocking;

use super::messages::forbidden;
use crate::clock::AGREEMENT;
use crate::features::paging::alerts::GroupOfApp;
use crate::features::paging::pages::beginning::PEOPLE_MAX;
use crate::handler::{RequestContext, RequestError};

/// Maximum alerts in a report. A bridge reads no more, and counts the others as left out.
const ALERTS_MAX: usize = 40_000;

pub(crate) async fn report_alerts(
    context: &RequestContext,
    part: request::ReportAlerts,
) -> Result<answer::Reported, RequestError> {
    let shared = &context.shared;
    let app = &context.user.uid;
    check_is_app(context)?;
    let room = shared.access().find_room(&part.room, app)?;
    let whole = lock(&shared.paging().state.alerts.parts).add(
        context.user.session,
        part,
        shared.steady(),
    )?;
    let Some(json) = whole else {
        return Ok(answer::Reported { stored: None });
    };
    let now = shared.now();
    let report = if json.len() <= LINE_BYTES_MAX {
        parse_report(&json, now)
    } else {
        let parsed = spawn_blocking(move || parse_report(&json, now)).await;
        parsed.unwrap_or_else(|_| {
            Err(Refusal::new(
                ErrorCode::Internal,
                "the report could not be read",
            ))
        })
    };
    let report = Arc::new(report?);
    let group = &AlertGroup::new(app, room, &report.group);
    let bots = shared.accounts.read(|accounts| accounts.bots_seen_by(app));
    let waiting = GroupOfApp { shared, app, group }
        .take_report(Arc::clone(&report), bots, context.user.session)
        .await?;
    let names = report.urgent.iter().take(PEOPLE_MAX).cloned().collect();
    let unpageable = unpageable_of(context, &group.room, names);
    Ok(answer::Reported {
        stored: Some(StoredReport {
            waiting,
            unpageable,
        }),
    })
}

fn parse_report(json: &str, now: Ts) -> Result<Report, Refusal> {
    let mut report: Report = serde_json::from_str(json)
        .map_err(|error| Refusal::field("json", format!("is no report: {error}")))?;
    if !(1..=ALERTS_MAX).contains(&report.alerts.len()) {
        return Err(Refusal::field(
            "json",
            format!("needs 1 to {ALERTS_MAX} alerts"),
        ));
    }
    report.left_out = report.left_out.min(LeftOut::COUNT_MAX);
    // A time from a wrong clock would outlast the true reports that follow.
    report.time = report
        .time
        .filter(|time| (Ts(1)..now + CLOCK_AHEAD_MAX).contains(time));
    Ok(report)
}

pub(crate) async fn unpageable(
    context: &RequestContext,
    asked: request::Unpageable,
) -> Result<answer::Unpageable, RequestError> {
    let room = context.authorize_room(&asked.room)?;
    check_is_app(context)?;
    if asked.names.len() > PEOPLE_MAX {
        return Err(Refusal::field("names", format!("has more than {PEOPLE_MAX}")).into());
    }
    Ok(answer::Unpageable {
        names: unpageable_of(context, &room, asked.names),
    })
}

fn unpageable_of(context: &RequestContext, room: &RoomKey, mut names: Vec<String>) -> Vec<String> {
    let paging = context.shared.paging();
    names.retain(|name| {
        paging
            .first_paged(&paging.addressees([name.clone()]), room, &context.user.uid)
            .is_empty()
    });
    names
}

pub(crate) async fn alive(
    context: &RequestContext,
    _: request::Alive,
) -> Result<answer::Done, RequestError> {
    check_is_app(context)?;
    let shared = &context.shared;
    let register = Register::last_beat(&context.user.uid);
    let sought = register.clone();
    let stored = shared
        .store
        .read(move |reader| reader.register(&sought))
        .await?;
    let now = shared.now();
    shared
        .store_rows(vec![register.beat_row(
            stored,
            now,
            stored.time().since(now) > AGREEMENT,
        )])
        .await?;
    Ok(answer::Done {})
}

pub(super) fn check_is_app(context: &RequestContext) -> Result<(), Refusal> {
    if context
        .shared
        .accounts
        .read(|accounts| accounts.is_app(&context.user.uid))
    {
        Ok(())
    } else {
        Err(forbidden("only an app reports alerts and heartbeats"))
    }
}
