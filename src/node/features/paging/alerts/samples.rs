//! Reports for tests.

use chat_protocol::Ts;
use chat_protocol::paging::report::{Alert, LeftOutState, Pairs, Report, ReportKind};
use chat_protocol::requests::AlertKey;
use chat_protocol::time::{MINUTE, micros};

/// 2026-12-24 10:00 UTC.
pub(super) const START: Ts = Ts(1_798_106_400_000_000);

pub(super) fn minute(minute: i64) -> Ts {
    START.shifted(minute * micros(MINUTE))
}

pub(super) fn pairs(pairs: &[(&str, &str)]) -> Pairs {
    pairs
        .iter()
        .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()))
        .collect()
}

/// Returns a critical alert that has begun at [`START`].
pub(super) fn firing(host: &str) -> Alert {
    Alert {
        key: AlertKey::of(host),
        start: Some(START),
        end: None,
        pages: true,
        labels: pairs(&[
            ("alertname", "DiskFull"),
            ("host", host),
            ("job", "disks"),
            ("severity", "critical"),
        ]),
        annotations: pairs(&[
            ("summary", "*nearly* full"),
            ("description", &format!("{host} is at 95 %")),
        ]),
        links: pairs(&[("runbook", "https://wiki.example")]),
        values: Pairs::new(),
    }
}

pub(super) fn resolved(host: &str) -> Alert {
    Alert {
        end: Some(minute(62)),
        ..firing(host)
    }
}

/// Returns a report of Alertmanager to a URL that pages ann.
pub(super) fn report(alerts: &[Alert]) -> Report {
    Report {
        group: AlertKey::of("disks"),
        url: AlertKey::of("ann"),
        urgent: vec!["ann".to_owned()],
        sender: 1,
        time: None,
        kind: ReportKind::Group,
        name: "DiskFull".to_owned(),
        address: String::new(),
        notes: Vec::new(),
        alerts: alerts.to_vec(),
        left_out: 0,
        left_out_state: LeftOutState::Firing,
    }
}
