//! Reads the labels back from the message about an alert, and chooses those that tell it from its siblings.
//!
//! Such a message has a line with the labels that its alerts share. If it has several alerts, a list follows, the newest
//! first, and each item begins with that alert's own labels.

/// The labels that say where an alert fires, the most telling first. Their values need no name.
const TELLING: [&str; 10] = [
    "alertname",
    "host",
    "hostname",
    "pod",
    "node",
    "source",
    "instance",
    "mountpoint",
    "device",
    "component",
];

/// The labels that describe the monitor, and so are alike in most alerts.
const OF_MONITOR: [&str; 4] = ["endpoint", "grafana_folder", "job", "prometheus"];

/// Returns the labels with which the line begins, the most telling first. The severity is left out, because the heading has it.
pub(super) fn in_line(line: &str) -> Vec<String> {
    let listed = line.split(" · ").next().unwrap_or_default();
    let mut labels: Vec<(&str, String)> = Vec::new();
    for piece in listed.split(", ") {
        let label = piece.split_once('=').filter(|(name, _)| is_name(name));
        match (label, labels.last_mut()) {
            (Some((name, value)), _) => labels.push((name, value.to_owned())),
            (None, Some((_, value))) => *value += &format!(", {piece}"),
            (None, None) => break,
        }
    }
    labels.retain(|(name, value)| *name != "severity" && !value.is_empty());
    labels.sort_by_key(|(name, _)| {
        let place = TELLING.iter().position(|telling| telling == name);
        (place.unwrap_or(TELLING.len()), OF_MONITOR.contains(name))
    });
    let shown = labels.into_iter().map(|(name, value)| {
        if TELLING.contains(&name) {
            value
        } else {
            format!("{name}={value}")
        }
    });
    shown.collect()
}

fn is_name(text: &str) -> bool {
    !text.is_empty()
        && text
            .chars()
            .all(|c| c.is_alphanumeric() || matches!(c, '_' | '-' | '.'))
}

/// Returns the best own and the best shared label, and then the others. The host can be in either list.
pub(super) fn ranked(own: Vec<String>, shared: Vec<String>) -> Vec<String> {
    let mut own = own.into_iter();
    let mut shared = shared.into_iter();
    let best = own.next().into_iter().chain(shared.next());
    best.chain(own).chain(shared).collect()
}

/// Returns how many of the labels fit into so many characters. The first one always counts.
pub(super) fn fitting(labels: &[String], chars_max: usize) -> usize {
    let fits = |count: &usize| labels[..*count].join(", ").chars().count() <= chars_max;
    (2..=labels.len()).take_while(fits).last().unwrap_or(1)
}
