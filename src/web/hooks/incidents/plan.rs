//! Compares a report with the group's open messages, and decides which of them end and which alerts are new.

use std::collections::{HashMap, HashSet};

use blake3::Hash;
use chat_protocol::requests::{AlertKey, AlertMessage, Firing, Urgency};
use chat_protocol::{Nonce, Ts};

use crate::hooks::formats::alerts::{Alert, Report};

/// A message whose alerts are all missing ends after a day, so that a group which always fires collects none.
const STALE_US: i64 = 86_400_000_000;

/// An alert without a start that is reported after so long a pause is a new firing. Otherwise one lost recovery would
/// keep an acknowledged alert from ever paging again.
const REPORT_PAUSE_S: i64 = 3600;

#[derive(Default)]
pub(super) struct Plan<'a> {
    /// The alert that the group's message lists in any case, and that decides whether it pages; `None` if none is to be shown.
    pub leading: Option<&'a Alert>,
    /// The message that shows the group; `None` for a new one.
    pub current: Option<Nonce>,
    /// The firing alerts that join that message.
    pub news: Vec<&'a Alert>,
    /// Whether it pages only for alerts whose last page went unanswered.
    pub is_continued: bool,
    pub is_firing: bool,
    /// The messages that stay, each with those of its alerts that have ended.
    pub partly_ended: Vec<(Nonce, Vec<Firing>)>,
    /// The resolved messages first, and of those the newest.
    pub ended: Vec<(AlertMessage, Ending)>,
}

#[derive(Clone)]
pub(super) enum Ending {
    /// With the newest of its resolved alerts.
    Resolved(Box<Alert>),
    Continued,
    /// Its alerts were silenced, or their end was never reported.
    Vanished,
}

/// The report's statement about one recorded alert.
#[derive(Clone, Copy)]
enum Verdict<'a> {
    Firing(&'a Alert),
    Resolved(&'a Alert),
    /// It fires with a later start.
    Replaced,
    /// The report lacks it, although it is late enough and from the same sender.
    Missing,
    Unknown,
}

struct Comparison<'a> {
    report: &'a Report,
    /// The newest firing of each alert.
    listed: HashMap<&'a AlertKey, &'a Alert>,
    /// A resolved alert that counts as firing, because only alerts that the report leaves out still do.
    stand_in: Option<&'a AlertKey>,
    /// The report's sender, and its replicas, which are known by having sent the same alerts.
    senders: HashSet<u16>,
}

/// A message that stays, with its firing alerts.
struct Kept<'a, 'm> {
    message: &'m AlertMessage,
    firing: Vec<&'a Alert>,
    leading: &'a Alert,
}

impl<'a> Plan<'a> {
    /// `has_grown` says that the report leaves out more alerts than the last one, which is news too.
    pub(super) fn new(
        report: &'a Report,
        open: &[AlertMessage],
        pages: impl Fn(&Alert) -> bool,
        mut has_grown: bool,
    ) -> Plan<'a> {
        let comparison = Comparison::new(report, open);
        let news = Vec::from_iter(
            report
                .newest_first()
                .filter(|alert| comparison.fires(alert)),
        );
        let mut plan = Plan {
            is_firing: !news.is_empty(),
            news,
            ..Plan::default()
        };
        let has_paused = comparison.has_paused(open);
        let mut unanswered = HashSet::new();
        let mut kept = Vec::new();
        for message in open.iter().rev() {
            let verdicts =
                Vec::from_iter(message.alerts.iter().map(|alert| comparison.verdict(alert)));
            let firing = Vec::from_iter(verdicts.iter().filter_map(Verdict::firing));
            let leading = firing
                .iter()
                .copied()
                .max_by_key(|alert| (pages(alert), alert.firing.start));
            let is_stale = message
                .alerts
                .iter()
                .all(|recorded| report.complete_until > Some(Ts(recorded.start.0 + STALE_US)));
            let is_event = report.dedup_key.is_some();
            let is_undated = leading.is_some_and(|alert| alert.start.reported().is_none());
            let ending = match (leading.map(&pages), message.urgency) {
                (Some(_), _) if is_undated && has_paused => Some(Ending::Continued),
                // An event's severity can fall.
                (Some(false), Some(_)) if is_event => Some(Ending::Continued),
                (Some(_), urgency)
                    if std::mem::take(&mut has_grown) || urgency == Some(Urgency::Resolved) =>
                {
                    Some(Ending::Continued)
                }
                (Some(true), Some(Urgency::Unanswered)) => {
                    unanswered.extend(firing.iter().map(|alert| alert.id));
                    Some(Ending::Continued)
                }
                (Some(true), _) => None,
                _ => ending(
                    message,
                    &verdicts,
                    !plan.is_firing || is_stale || leading.is_some(),
                ),
            };
            if let Some(ending) = ending {
                plan.ended.push((message.clone(), ending));
                continue;
            }
            let ended = message
                .alerts
                .iter()
                .zip(&verdicts)
                .filter(|(_, verdict)| verdict.has_ended());
            plan.partly_ended.push((
                message.nonce.clone(),
                ended.map(|(alert, _)| alert.clone()).collect(),
            ));
            kept.extend(leading.map(|leading| Kept {
                message,
                firing,
                leading,
            }));
        }
        plan.choose_message(kept, &unanswered, pages);
        plan.ended
            .sort_by_key(|(_, ending)| !matches!(ending, Ending::Resolved(_)));
        plan
    }

    /// Leaves the alerts in `news` that no message has, and chooses the message that shows the group.
    fn choose_message(
        &mut self,
        kept: Vec<Kept<'a, '_>>,
        unanswered: &HashSet<Hash>,
        pages: impl Fn(&Alert) -> bool,
    ) {
        let shown: HashSet<Hash> = kept
            .iter()
            .flat_map(|candidate| &candidate.firing)
            .map(|alert| alert.id)
            .collect();
        self.news.retain(|alert| !shown.contains(&alert.id));
        // The alerts that could not page so far share one message, which each report tries again.
        let (mut rejected, mut kept): (Vec<_>, Vec<_>) = kept
            .into_iter()
            .partition(|candidate| pages(candidate.leading) && candidate.message.urgency.is_none());
        if rejected.len() > 1 || self.news.iter().any(|alert| pages(alert)) {
            for candidate in rejected.drain(..) {
                self.news.extend(candidate.firing);
                self.ended
                    .push((candidate.message.clone(), Ending::Continued));
            }
        }
        // Alerts of lower severity join a message that pages, but no page gets a text that has only those.
        kept.retain(|candidate| {
            pages(candidate.leading)
                || (candidate.message.urgency.is_none() && self.news.is_empty())
        });
        let paging = Vec::from_iter(self.news.iter().copied().filter(|alert| pages(alert)));
        let current = rejected
            .iter()
            .chain(&kept)
            .min_by_key(|candidate| !pages(candidate.leading))
            .filter(|_| paging.is_empty());
        let first_new = paging.iter().rfind(|alert| !unanswered.contains(&alert.id));
        self.is_continued = !paging.is_empty() && first_new.is_none();
        self.current = current.map(|current| current.message.nonce.clone());
        self.leading = current
            .map(|current| &current.leading)
            .or(first_new)
            .or(paging.last())
            .or(self.news.first())
            .copied();
    }
}

/// Decides about a message none of whose firing alerts pages. An urgent one ends with its last paging alert, and its other
/// alerts move to a new message. A missing alert may be silenced for a moment, so by itself it counts only with `ends_missing`.
fn ending(message: &AlertMessage, verdicts: &[Verdict<'_>], ends_missing: bool) -> Option<Ending> {
    let has_ended_alert = verdicts.iter().any(Verdict::has_ended);
    let has_vanished_alert = ends_missing
        && verdicts
            .iter()
            .any(|verdict| matches!(verdict, Verdict::Missing));
    let keeps_open = |verdict: &Verdict<'_>| match verdict {
        Verdict::Firing(_) => message.urgency.is_none(),
        Verdict::Unknown => true,
        Verdict::Resolved(_) | Verdict::Replaced | Verdict::Missing => false,
    };
    if !(has_ended_alert || has_vanished_alert) || verdicts.iter().any(keeps_open) {
        return None;
    }
    let resolved = verdicts.iter().filter_map(|verdict| match verdict {
        Verdict::Resolved(alert) => Some(*alert),
        _ => None,
    });
    Some(match resolved.max_by_key(|alert| alert.order()) {
        Some(newest) => Ending::Resolved(Box::new(newest.clone())),
        None if has_ended_alert => Ending::Continued,
        None => Ending::Vanished,
    })
}

impl<'a> Comparison<'a> {
    fn new(report: &'a Report, open: &[AlertMessage]) -> Comparison<'a> {
        let listed: HashMap<_, _> = report
            .newest_first()
            .rev()
            .map(|alert| (&alert.firing.labels, alert))
            .collect();
        let recorded = open.iter().flat_map(|message| &message.alerts);
        let known = Vec::from_iter(
            recorded.filter_map(|recorded| Some((recorded, *listed.get(&recorded.labels)?))),
        );
        let needs_stand_in =
            report.left_out_firing() > 0 && !report.newest_first().any(Alert::is_firing);
        let stand_in = known
            .last()
            .map(|(_, alert)| *alert)
            .or(report.newest_first().next());
        let replicas = known
            .iter()
            .filter(|(recorded, alert)| recorded.start == alert.firing.start)
            .map(|(recorded, _)| recorded.sender);
        Comparison {
            report,
            stand_in: stand_in
                .filter(|_| needs_stand_in)
                .map(|alert| &alert.firing.labels),
            senders: replicas.chain([report.sender]).collect(),
            listed,
        }
    }

    /// Returns whether these alerts were last reported long ago. Each report edits or sends only one of their messages.
    fn has_paused(&self, open: &[AlertMessage]) -> bool {
        let is_listed = |recorded: &Firing| self.listed.contains_key(&recorded.labels);
        open.iter()
            .filter(|message| message.alerts.iter().any(is_listed))
            .all(|message| message.unchanged_s > Some(REPORT_PAUSE_S))
    }

    fn fires(&self, alert: &Alert) -> bool {
        let labels = &alert.firing.labels;
        self.listed[labels].id == alert.id && (alert.is_firing() || self.stand_in == Some(labels))
    }

    /// Alertmanager may move the start of an alert back, so only a later start is another firing.
    fn verdict(&self, recorded: &Firing) -> Verdict<'a> {
        match self.listed.get(&recorded.labels).copied() {
            _ if !self.senders.contains(&recorded.sender) => Verdict::Unknown,
            Some(alert) if self.fires(alert) && alert.firing.start > recorded.start => {
                Verdict::Replaced
            }
            Some(alert) if self.fires(alert) => Verdict::Firing(alert),
            Some(alert)
                if alert.last_time() > recorded.start
                    || alert.firing.start == recorded.start
                    || alert.start.reported().is_none() =>
            {
                Verdict::Resolved(alert)
            }
            None if self.report.complete_until >= Some(recorded.start) => Verdict::Missing,
            Some(_) | None => Verdict::Unknown,
        }
    }
}

impl<'a> Verdict<'a> {
    fn firing(&self) -> Option<&'a Alert> {
        match self {
            Verdict::Firing(alert) => Some(alert),
            _ => None,
        }
    }

    fn has_ended(&self) -> bool {
        matches!(self, Verdict::Resolved(_) | Verdict::Replaced)
    }
}

#[cfg(test)]
mod tests {
    use axum::http::HeaderMap;

    use super::*;
    use crate::hooks::HookNotice;
    use crate::hooks::formats::{Markup, read};

    fn report(body: &str) -> Report {
        let post = read(&HeaderMap::new(), body.to_owned(), Markup::Slack, &[]).unwrap();
        let HookNotice::Alerts(report) = post.notice else {
            panic!("no report");
        };
        report
    }

    fn acknowledged(alert: &Alert, unchanged_s: Option<i64>) -> AlertMessage {
        AlertMessage {
            nonce: Nonce::parse(&alert.id.to_hex()[..24]).unwrap(),
            alerts: vec![alert.firing.clone()],
            urgency: Some(Urgency::Acknowledged),
            age_s: Some(86_400),
            unchanged_s,
        }
    }

    #[test]
    fn an_acknowledged_alert_without_a_start_pages_again_only_after_an_hour_without_a_repeat() {
        for body in [
            r#"{"event_action":"trigger","dedup_key":"shop"}"#,
            r#"{"alerts":[{"labels":{"alertname":"Shop"}}]}"#,
        ] {
            let report = report(body);
            let alert = report.newest_first().next().unwrap();
            for (unchanged_s, is_new) in [(None, false), (Some(3600), false), (Some(3601), true)] {
                let plan = Plan::new(
                    &report,
                    &[acknowledged(alert, unchanged_s)],
                    |_| true,
                    false,
                );
                assert_eq!(plan.current.is_none(), is_new, "{body} {unchanged_s:?}");
            }
        }
    }

    #[test]
    fn the_older_message_of_a_group_that_is_still_reported_does_not_page_again() {
        let report = report(r#"{"alerts":[{"labels":{"host":"a"}},{"labels":{"host":"b"}}]}"#);
        let pauses = report.newest_first().zip([Some(7200), Some(60)]);
        let open = Vec::from_iter(pauses.map(|(alert, pause)| acknowledged(alert, pause)));
        let plan = Plan::new(&report, &open, |_| true, false);
        assert!(plan.news.is_empty() && plan.ended.is_empty());
    }

    #[test]
    fn an_alert_that_was_recorded_with_its_arrival_as_its_start_goes_on_and_ends() {
        let firing = report(r#"{"alerts":[{"labels":{"host":"a"}}]}"#);
        let mut open = [acknowledged(
            firing.newest_first().next().unwrap(),
            Some(60),
        )];
        open[0].alerts[0].start = Ts(1_772_359_200_000_000);
        assert!(Plan::new(&firing, &open, |_| true, false).current.is_some());
        let resolved = report(r#"{"status":"resolved","alerts":[{"labels":{"host":"a"}}]}"#);
        assert_eq!(Plan::new(&resolved, &open, |_| true, false).ended.len(), 1);
    }
}
