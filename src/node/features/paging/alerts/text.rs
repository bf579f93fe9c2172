//! Writes the message for a group of alerts. What all alerts share stands once; each alert's line has what tells it
//! apart.

#[cfg(test)]
mod tests;

use std::cmp::Reverse;

use chat_markup::compose::{Document, Styled, short, shortened};
use chat_markup::{Mark, plain_text};
use chat_protocol::Ts;
use chat_protocol::limits::TEXT_CHARS_MAX;
use chat_protocol::paging::report::{
    ALERT_NAME_CHARS_MAX as NAME_CHARS_MAX, Alert, LeftOutState, Pairs, Report,
};
use jiff::tz::TimeZone;

use super::headings::{CONTINUED, FIRING, RESOLVED};

/// A line that begins with this names the alerts that have left the group.
const EARLIER: &str = "earlier also: ";

/// Maximum number of alerts that a message lists.
const LISTED_MAX: usize = 20;

/// Annotations that are shown without their names, in this order.
const PROSE: [&str; 4] = ["summary", "title", "description", "message"];

/// How much is shown of each text and address, in characters. If a message is too long with one listed alert, the next
/// size is tried.
const SIZES: [Size; 3] = [
    Size {
        shared_text: 1_500,
        own_text: 400,
        address: 2_000,
    },
    Size {
        shared_text: 600,
        own_text: 200,
        address: 500,
    },
    Size {
        shared_text: 100,
        own_text: 50,
        address: 200,
    },
];

/// Maximum number of labels, annotations, values or links in one place.
const PAIRS_MAX: usize = 24;

#[derive(Clone, Copy)]
struct Size {
    shared_text: usize,
    own_text: usize,
    address: usize,
}

/// Returns the message about all alerts. `news` is listed even if there is no room for all. `present` is the text that
/// the message has now.
pub(super) fn whole_report(report: &Report, news: Option<&Alert>, present: &str) -> String {
    Group::new(report, report.alerts.iter().collect(), report.left_out, 0)
        .fitted(news, &earlier_names(report, present))
}

/// Returns the last text of the message that was sent for `alert`: the resolved alerts that are not newer.
pub(super) fn resolved_up_to(report: &Report, alert: &Alert, present: &str) -> String {
    if report.left_out > 0 && report.left_out_state != LeftOutState::Resolved {
        // That message may also have stood for alerts that are left out.
        return continued(report);
    }
    let resolved = report
        .alerts
        .iter()
        .filter(|other| !other.is_firing() && other.order() <= alert.order());
    let open = report
        .alerts
        .iter()
        .filter(|other| other.is_firing())
        .count();
    Group::new(report, resolved.collect(), 0, open).fitted(None, &earlier_names(report, present))
}

/// Returns the last text of a message whose alerts now stand in another one.
pub(super) fn continued(report: &Report) -> String {
    name_with(report, CONTINUED)
}

pub(super) fn vanished(report: &Report) -> String {
    name_with(report, "no longer reported, so resolved or silenced")
}

fn name_with(report: &Report, words: &str) -> String {
    let mut text = short(&report.name, NAME_CHARS_MAX).bold();
    text.push_str(&format!(": {words}"));
    text.into_markdown()
}

/// Returns the labels of the alerts that a message's text lists and the report no longer has, so that an edit loses none.
fn earlier_names(report: &Report, present: &str) -> Vec<String> {
    let mut names = Vec::new();
    for line in present.lines() {
        if let Some(earlier) = line.strip_prefix(EARLIER) {
            names.extend(plain_text(earlier).split("; ").map(str::to_owned));
        } else if let Some(item) = line.strip_prefix("- ").filter(|_| report.left_out == 0) {
            let labels = item
                .trim_start_matches('~')
                .split(" · ")
                .next()
                .and_then(|first| first.split("~~").next());
            names.extend(labels.map(plain_text));
        }
    }
    let is_of = |name: &str, alert: &Alert| {
        let mut pairs = name.split(", ").filter_map(|pair| pair.split_once('='));
        pairs.all(|(label, shown)| {
            alert
                .labels
                .get(label)
                .is_some_and(|value| is_shown_as(value, shown))
        })
    };
    names.retain(|name| !report.alerts.iter().any(|alert| is_of(name, alert)));
    names
}

/// A list of labels is taken apart at its commas, and long values are shortened.
fn is_shown_as(value: &str, shown: &str) -> bool {
    match shown.strip_suffix('…') {
        Some(beginning) => value.starts_with(beginning),
        None => value.split(", ").next() == Some(shown),
    }
}

/// The alerts of one message.
struct Group<'a> {
    report: &'a Report,
    alerts: Vec<&'a Alert>,
    left_out: usize,
    /// The number of firing alerts that stand in another message.
    still_firing: usize,
    labels: Pairs,
    annotations: Pairs,
    values: Pairs,
    links: Pairs,
}

impl<'a> Group<'a> {
    fn new(
        report: &'a Report,
        mut alerts: Vec<&'a Alert>,
        left_out: usize,
        still_firing: usize,
    ) -> Group<'a> {
        alerts.sort_by_key(|alert| (!alert.is_firing(), Reverse(alert.start), &alert.labels));
        let shared = |of: fn(&Alert) -> &Pairs| {
            let mut shared = alerts
                .first()
                .map(|first| of(first).clone())
                .unwrap_or_default();
            shared.retain(|name, value| {
                alerts
                    .iter()
                    .all(|alert| of(alert).get(name) == Some(value))
            });
            shared
        };
        Group {
            labels: shared(|alert| &alert.labels),
            annotations: shared(|alert| &alert.annotations),
            values: shared(|alert| &alert.values),
            links: shared(|alert| &alert.links),
            report,
            alerts,
            left_out,
            still_firing,
        }
    }

    /// Returns the fullest text that fits into one message.
    fn fitted(&self, news: Option<&Alert>, earlier: &[String]) -> String {
        let mut text = String::new();
        for size in SIZES {
            for count in (1..=self.most_listed(size)).rev() {
                let mut listed = self.alerts[..count].to_vec();
                if let Some(news) =
                    news.filter(|news| listed.iter().all(|alert| !std::ptr::eq(*alert, *news)))
                {
                    listed[count - 1] = news;
                }
                text = self.text(&listed, earlier, size);
                if text.chars().count() <= TEXT_CHARS_MAX {
                    return text;
                }
            }
        }
        shortened(&text, TEXT_CHARS_MAX - 1)
    }

    /// Returns an upper bound for the number of listed alerts, so that [`Self::fitted`] composes no huge texts.
    fn most_listed(&self, size: Size) -> usize {
        let most = self.alerts.len().min(LISTED_MAX);
        let mut chars = 0;
        let overflows = |alert: &&Alert| {
            chars += self.own_line(alert, size).into_markdown().chars().count();
            chars > TEXT_CHARS_MAX
        };
        let first_too_many = self.alerts[..most].iter().position(overflows);
        first_too_many.map_or(most, |at| at + 1)
    }

    /// Returns the number of firing alerts, with those that are left out.
    fn firing(&self) -> usize {
        let listed = self.alerts.iter().filter(|alert| alert.is_firing()).count();
        match listed {
            0 => self.left_out.min(self.report.left_out_firing()),
            _ => listed + self.left_out,
        }
    }

    fn text(&self, listed: &[&Alert], earlier: &[String], size: Size) -> String {
        let mut document = Document::from(self.heading(size));
        for note in &self.report.notes {
            document.line(Styled::plain(&shortened(note, size.shared_text)));
        }
        for annotation in annotation_texts(&self.annotations) {
            document.line(Styled::plain(&shortened(&annotation, size.shared_text)));
        }
        let mut labels = self.labels.clone();
        labels.retain(|name, _| name != "alertname" && name != "severity");
        document.line(Styled::joined(
            [named(&labels), values(&self.values)],
            " · ",
        ));
        for alert in listed.iter().filter(|_| self.alerts.len() > 1) {
            document.item("- ", self.own_line(alert, size).into());
        }
        let more = self.alerts.len() - listed.len() + self.left_out;
        if more > 0 {
            document.item("- ", Styled::plain(&format!("… and {more} more")).into());
        }
        if !earlier.is_empty() {
            document.line(short(
                &format!("{EARLIER}{}", earlier.join("; ")),
                size.shared_text,
            ));
        }
        let last_line = [Styled::plain(&self.times()), links(&self.links, size)];
        document.line(Styled::joined(last_line, " · "));
        document.into_markdown()
    }

    fn heading(&self, size: Size) -> Styled {
        let firing = self.alerts.iter().filter(|alert| alert.is_firing()).count();
        let is_unknown = self.left_out > 0 && self.report.left_out_state == LeftOutState::Unknown;
        let mut heading = Styled::plain(&match self.firing() {
            0 if is_unknown => format!(
                "⚠️ {} resolved, {} unknown: ",
                self.alerts.len(),
                self.left_out
            ),
            0 => format!("{RESOLVED}: "),
            1 => format!("{FIRING}: "),
            count => format!("{FIRING} ({count}): "),
        });
        let address =
            Some(self.report.address.as_str()).filter(|address| address.len() <= size.address);
        heading.push(
            short(&self.report.name, NAME_CHARS_MAX)
                .linked(address.unwrap_or_default())
                .bold(),
        );
        let current = self
            .alerts
            .iter()
            .filter(|alert| firing == 0 || alert.is_firing());
        let mut severities: Vec<&str> = current
            .filter_map(|alert| alert.labels.get("severity").map(String::as_str))
            .collect();
        severities.sort_unstable();
        severities.dedup();
        if !severities.is_empty() {
            heading.push_str(&format!(
                " ({})",
                shortened(&severities.join(", "), NAME_CHARS_MAX)
            ));
        }
        heading
    }

    fn own_line(&self, alert: &Alert, size: Size) -> Styled {
        let own = |all: &Pairs, shared: &Pairs| {
            let mut own = all.clone();
            own.retain(|name, _| !shared.contains_key(name));
            own
        };
        let annotations = annotation_texts(&own(&alert.annotations, &self.annotations));
        let parts = [named(&own(&alert.labels, &self.labels))]
            .into_iter()
            .chain(annotations.iter().map(|text| short(text, size.own_text)))
            .chain([
                values(&own(&alert.values, &self.values)),
                links(&own(&alert.links, &self.links), size),
            ]);
        let mut line = Styled::joined(parts, " · ");
        if let Some(end) = alert.end.filter(|_| self.firing() > 0) {
            line = Styled::joined(
                [
                    line.marked(Mark::Strike),
                    Styled::plain(&ended(alert.start, end)),
                ],
                " ",
            );
        }
        line
    }

    fn times(&self) -> String {
        let firing = || self.alerts.iter().filter(|alert| alert.is_firing());
        if firing().next().is_some() {
            let start = firing().filter_map(|alert| alert.start).min();
            return start
                .map(|start| format!("since {}", utc(start)))
                .unwrap_or_default();
        }
        let start = self.alerts.iter().filter_map(|alert| alert.start).min();
        let end = self.alerts.iter().filter_map(|alert| alert.end).max();
        let ended = end.map(|end| ended(start, end)).unwrap_or_default();
        match self.still_firing + self.firing() {
            0 => ended,
            count => format!("{ended}; {count} still firing"),
        }
    }
}

fn annotation_texts(annotations: &Pairs) -> Vec<String> {
    let mut texts: Vec<String> = PROSE
        .iter()
        .filter_map(|name| annotations.get(*name).cloned())
        .collect();
    texts.dedup();
    let others = annotations
        .iter()
        .filter(|(name, _)| !PROSE.contains(&name.as_str()));
    texts.extend(limited(
        others.map(|(name, value)| format!("{name}: {value}")),
    ));
    texts
}

fn named(pairs: &Pairs) -> Styled {
    let texts = pairs
        .iter()
        .map(|(name, value)| format!("{name}={}", shortened(value, NAME_CHARS_MAX)));
    Styled::plain(&limited(texts).join(", ").replace('\n', " "))
}

fn values(values: &Pairs) -> Styled {
    if values.is_empty() {
        Styled::default()
    } else {
        Styled::joined([Styled::plain("values:"), named(values)], " ")
    }
}

/// Returns the links, the runbook first. A link whose address is too long is only named.
fn links(links: &Pairs, size: Size) -> Styled {
    let mut links: Vec<_> = links.iter().collect();
    links.sort_by_key(|(label, _)| !label.starts_with("runbook"));
    let shown = links.into_iter().take(PAIRS_MAX).map(|(label, address)| {
        if address.len() <= size.address {
            Styled::plain(label).linked(address)
        } else {
            Styled::plain(&format!("{label} (address too long)"))
        }
    });
    Styled::joined(shown, " · ")
}

fn limited(mut texts: impl Iterator<Item = String>) -> Vec<String> {
    let mut kept: Vec<String> = texts.by_ref().take(PAIRS_MAX).collect();
    kept.extend(texts.next().map(|_| "…".to_owned()));
    kept
}

fn ended(start: Option<Ts>, end: Ts) -> String {
    let seconds = start.map(|start| end.offset_us(start) / 1_000_000);
    match seconds.and_then(duration) {
        Some(duration) => format!("ended {}, after {duration}", utc(end)),
        None => format!("ended {}", utc(end)),
    }
}

pub(super) fn duration(seconds: i64) -> Option<String> {
    Some(match seconds {
        ..0 => return None,
        0..60 => format!("{seconds} s"),
        60..3_600 => format!("{} min", seconds / 60),
        3_600..86_400 => format!("{} h {} min", seconds / 3_600, seconds / 60 % 60),
        _ => format!("{} d {} h", seconds / 86_400, seconds / 3_600 % 24),
    })
}

fn utc(time: Ts) -> String {
    time.format(&TimeZone::UTC, "%Y-%m-%d %H:%M UTC")
}
