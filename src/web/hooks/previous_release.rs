//! The last resort while no upgraded node can be reached: shows a report by the requests that version 0.7.0 knows, so
//! that a sender which never retries loses neither its page nor its recovery. Upgraded nodes adopt these records.
//!
//! New alerts get a short message, and only a recovery ends one. This file goes when 0.7.0 is no longer supported.

use std::collections::{HashMap, HashSet};

use chat_markup::compose::short;
use chat_markup::compose::{Document, Styled};
use chat_markup::without_bot_mentions;
use chat_protocol::cutting::cut_to_one_message;
use chat_protocol::paging::report::{ALERT_NAME_CHARS_MAX, Alert, Report, ReportKind};
use chat_protocol::requests::{
    AlertKey, AlertMessage, Firing, RECORDED_ALERTS_MAX, Replacement, Urgency,
};
use chat_protocol::{ErrorCode, Nonce, Refusal, request};

use super::delivery::Hook;
use super::memory::random_number;
use super::mistakes::present_hour;
use crate::http_error::HttpError;

const FIRING: &str = "🔥 firing";
const RESOLVED: &str = "✅ resolved";

/// Maximum number of alerts that a message lists, and of characters for each.
const LISTED_MAX: usize = 10;
const LINE_CHARS_MAX: usize = 300;

/// An alert without a start is a new firing if its message has not changed for so long.
const PAUSE_S: i64 = 3600;

/// The changes that a report asks for.
#[derive(Default)]
struct Changes<'a> {
    /// The firing alerts that need a new message.
    new: Vec<&'a Alert>,
    ended: Vec<&'a Nonce>,
    /// The messages that stay, each with those of its alerts that have ended.
    partly_ended: Vec<(&'a Nonce, Vec<Firing>)>,
}

pub(super) async fn show(hook: &Hook<'_>, report: &Report) -> Result<(), HttpError> {
    hook.join().await?;
    let asked = request::OpenAlerts {
        room: hook.room.clone(),
        group: report.group.clone(),
    };
    let open =
        unless_damaged(hook.session.ask(asked).await)?.map_or(Vec::new(), |answer| answer.messages);
    let changes = compare(report, &open);
    // A page and a recovery are each tried, even if the other fails.
    let announced = announce(hook, report, &changes.new).await;
    end(hook, report, &changes).await.and(announced)
}

fn compare<'a>(report: &'a Report, open: &'a [AlertMessage]) -> Changes<'a> {
    let mut alerts = Vec::from_iter(&report.alerts);
    alerts.sort_by_key(|alert| alert.start);
    let newest: HashMap<&AlertKey, &Alert> =
        alerts.iter().map(|alert| (&alert.key, *alert)).collect();
    let group_end = report.complete_until().filter(|_| !report.is_firing());
    let has_ended = |recorded: &Firing| match newest.get(&recorded.labels) {
        Some(alert) => {
            let is_own =
                recorded.sender == report.sender || recorded.has_same_start(&report.firing(alert));
            is_own && !alert.is_firing() && alert.last_time() >= recorded.start
        }
        None => recorded.sender == report.sender && group_end >= Some(recorded.start),
    };
    let mut changes = Changes::default();
    let mut shown = HashSet::new();
    for message in open {
        let (ended, others): (Vec<Firing>, Vec<Firing>) =
            message.alerts.iter().cloned().partition(has_ended);
        // A page ends with its last paging alert.
        let keeps_open = |recorded: &Firing| {
            message.urgency.is_none()
                || newest.get(&recorded.labels).is_none_or(|alert| alert.pages)
        };
        if !ended.is_empty() && !others.iter().any(keeps_open) {
            changes.ended.push(&message.nonce);
            continue;
        }
        changes.partly_ended.push((&message.nonce, ended));
        for recorded in &others {
            if let Some(alert) = newest.get(&recorded.labels)
                && report.firing(alert).start <= recorded.start
                && stands_for(message, report, alert)
            {
                shown.insert(&alert.key);
            }
        }
    }
    alerts.retain(|alert| alert.is_firing() && !shown.contains(&alert.key));
    alerts.sort_by_key(|alert| !alert.pages);
    changes.new = alerts;
    changes
}

/// Returns whether a message that has the alert makes a new one needless.
fn stands_for(message: &AlertMessage, report: &Report, alert: &Alert) -> bool {
    let has_paused = alert.start.is_none() && message.unchanged_s > Some(PAUSE_S);
    let has_paged = matches!(message.urgency, Some(Urgency::Open | Urgency::Acknowledged));
    report.kind != ReportKind::KeylessEvent && !has_paused && (has_paged || !alert.pages)
}

async fn announce(hook: &Hook<'_>, report: &Report, alerts: &[&Alert]) -> Result<(), HttpError> {
    if alerts.is_empty() {
        return Ok(());
    }
    // Two copies of a report that arrive together choose the same nonce. A later firing needs another one.
    let mut nonce = nonce_of(hook, report, FIRING);
    if hook.session.has_sent(hook.id_of(&nonce)).await? {
        nonce = hook.nonce(&[&random_number().to_le_bytes()]);
    }
    let text = text(hook, report, FIRING, alerts);
    let pages = alerts.iter().any(|alert| alert.pages);
    let text = if pages {
        hook.paged.before(&text)
    } else {
        text
    };
    hook.send(&nonce, &text).await?;
    let firings = Vec::from_iter(alerts.iter().map(|alert| report.firing(alert)));
    record(hook, report, &nonce, &firings, true).await?;
    if pages {
        hook.make_urgent(&nonce).await?;
    }
    Ok(())
}

async fn end(hook: &Hook<'_>, report: &Report, changes: &Changes<'_>) -> Result<(), HttpError> {
    let resolved = Vec::from_iter(report.alerts.iter().filter(|alert| !alert.is_firing()));
    let text = text(hook, report, RESOLVED, &resolved);
    for &message in &changes.ended {
        let asked = request::EndAlerts {
            room: hook.room.clone(),
            group: report.group.clone(),
            message: message.clone(),
            text: text.clone(),
            nonce: hook.nonce(&[b"end", message.as_str().as_bytes()]),
            continued: false,
            replace: Some(Replacement {
                old: FIRING.to_owned(),
                new: RESOLVED.to_owned(),
            }),
        };
        // The alerts of a deleted message end all the same.
        if let Err(refusal) = hook.session.ask(asked).await
            && refusal.code != ErrorCode::NoSuchMessage
        {
            return Err(refusal.into());
        }
    }
    for (message, alerts) in &changes.partly_ended {
        record(hook, report, message, alerts, false).await?;
    }
    if changes.ended.is_empty() && !report.is_firing() {
        hook.send(&nonce_of(hook, report, RESOLVED), &text).await?;
    }
    Ok(())
}

async fn record(
    hook: &Hook<'_>,
    report: &Report,
    message: &Nonce,
    alerts: &[Firing],
    on: bool,
) -> Result<(), HttpError> {
    for alerts in alerts.chunks(RECORDED_ALERTS_MAX) {
        let asked = request::RecordAlerts {
            room: hook.room.clone(),
            group: report.group.clone(),
            message: message.clone(),
            alerts: alerts.to_vec(),
            on,
        };
        unless_damaged(hook.session.ask(asked).await)?;
    }
    Ok(())
}

/// A node whose database is damaged keeps no records. Alerts page all the same.
fn unless_damaged<T>(answer: Result<T, Refusal>) -> Result<Option<T>, Refusal> {
    match answer {
        Err(error) if error.code == ErrorCode::Internal => Ok(None),
        answer => answer.map(Some),
    }
}

/// The hour is part of it, because the nonce of an expired message seems unused, but sends nothing.
fn nonce_of(hook: &Hook<'_>, report: &Report, state: &str) -> Nonce {
    let firings = Vec::from_iter(report.alerts.iter().map(|alert| report.firing(alert)));
    let identity = serde_json::json!([state, present_hour(), report.url, report.group, firings]);
    hook.nonce(&[identity.to_string().as_bytes()])
}

fn text(hook: &Hook<'_>, report: &Report, state: &str, alerts: &[&Alert]) -> String {
    let mut heading = Styled::plain(&format!("{state}: "));
    heading.push(short(&report.name, ALERT_NAME_CHARS_MAX).bold());
    let mut document = Document::from(heading);
    for alert in alerts.iter().take(LISTED_MAX) {
        let labels = alert.labels.iter().filter(|(name, _)| *name != "alertname");
        let labels = labels.map(|(name, value)| format!("{name}={value}"));
        let parts = Vec::from_iter(labels.chain(alert.annotations.values().cloned()));
        document.line(short(&parts.join(" · "), LINE_CHARS_MAX));
    }
    let more = alerts.len().saturating_sub(LISTED_MAX) + report.left_out;
    if more > 0 {
        document.line(Styled::plain(&format!("… and {more} more")));
    }
    cut_to_one_message(without_bot_mentions(&document.into_markdown(), &hook.bots))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::hooks::tests::report_at;

    fn report(alerts: &[(&str, &str, &str)]) -> Report {
        let alert = |(host, severity, status): &(&str, &str, &str)| {
            let labels = json!({"host": host, "severity": severity});
            json!({"status": status, "labels": labels, "startsAt": "2026-12-24T10:00:00Z", "endsAt": "2026-12-24T11:00:00Z"})
        };
        let alerts: Vec<Value> = alerts.iter().map(alert).collect();
        report_at(
            "urgent=ann",
            &json!({"groupKey": "disks", "alerts": alerts}),
        )
    }

    fn message(report: &Report, urgency: Option<Urgency>) -> [AlertMessage; 1] {
        [AlertMessage {
            nonce: Nonce::parse("1").unwrap(),
            alerts: report
                .alerts
                .iter()
                .map(|alert| report.firing(alert))
                .collect(),
            urgency,
            age_s: Some(60),
            unchanged_s: Some(60),
        }]
    }

    /// Returns the numbers of new alerts and of ended messages.
    fn counts(report: &Report, open: &[AlertMessage]) -> (usize, usize) {
        let changes = compare(report, open);
        (changes.new.len(), changes.ended.len())
    }

    #[test]
    fn a_repeated_alert_pages_again_only_if_its_page_is_gone() {
        let firing = report(&[("a", "critical", "firing")]);
        for (urgency, new) in [
            (Some(Urgency::Open), 0),
            (Some(Urgency::Acknowledged), 0),
            (Some(Urgency::Unanswered), 1),
            (Some(Urgency::Resolved), 1),
            (None, 1),
        ] {
            assert_eq!(
                counts(&firing, &message(&firing, urgency)),
                (new, 0),
                "{urgency:?}"
            );
        }
    }

    #[test]
    fn a_page_ends_with_its_last_paging_alert_or_with_its_group() {
        let all = report(&[
            ("a", "critical", "firing"),
            ("b", "critical", "firing"),
            ("c", "info", "firing"),
        ]);
        let open = message(&all, Some(Urgency::Open));
        let one_left = report(&[
            ("a", "critical", "resolved"),
            ("b", "critical", "firing"),
            ("c", "info", "firing"),
        ]);
        assert_eq!(counts(&one_left, &open), (0, 0));
        let info_left = report(&[
            ("a", "critical", "resolved"),
            ("b", "critical", "resolved"),
            ("c", "info", "firing"),
        ]);
        assert_eq!(counts(&info_left, &open), (1, 1));
        assert_eq!(
            counts(&report(&[("a", "critical", "resolved")]), &open),
            (0, 1)
        );
    }

    #[test]
    fn a_late_recovery_does_not_end_a_later_firing() {
        let mut later = report(&[("a", "critical", "firing")]);
        later.alerts[0].start = Some(Firing::START_MAX);
        let open = message(&later, Some(Urgency::Open));
        assert_eq!(
            counts(&report(&[("a", "critical", "resolved")]), &open),
            (0, 0)
        );
    }
}
