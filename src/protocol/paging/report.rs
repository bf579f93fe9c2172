//! A monitor's report about a group of alerts, in the one form into which a bridge reads all senders' formats.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::Ts;
use crate::requests::{AlertKey, Firing};

/// Maximum length of a report's JSON. A bridge reads at most 4 MiB of texts, which may need escapes.
pub const REPORT_BYTES_MAX: usize = 32 * 1024 * 1024;

/// Maximum length of a name, or of a label's value, that a message shows, in characters.
pub const ALERT_NAME_CHARS_MAX: usize = 150;

pub type Pairs = BTreeMap<String, String>;

/// All alerts of one group that are firing, and those that were resolved since the last report.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Report {
    pub group: AlertKey,
    /// A hash of the options in the webhook's URL. Each URL has its own messages and pages.
    pub url: AlertKey,
    /// The people and groups whom that URL pages.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub urgent: Vec<String>,
    /// See [`Firing::sender`].
    #[serde(default)]
    pub sender: u16,
    /// When the report arrived, by the clock of a node. It stays the same if the request is repeated, so that a late
    /// copy does not undo a later report. Without it, the node takes the present time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time: Option<Ts>,
    pub kind: ReportKind,
    /// The name that the alerts share, else the labels by which they are grouped.
    pub name: String,
    /// The sender's page that lists these alerts.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub address: String,
    /// The title and the message of Grafana, if somebody has written them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    pub alerts: Vec<Alert>,
    /// The number of further alerts, which the sender or the bridge has left out.
    #[serde(default)]
    pub left_out: usize,
    #[serde(default)]
    pub left_out_state: LeftOutState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReportKind {
    /// The report speaks for its whole group, as those of Alertmanager do.
    Group,
    /// The report says nothing about the alerts that it does not list, because its sender names no group.
    Loose,
    /// An event of PagerDuty's API. Its `resolve` lacks the alert's text.
    Event,
    /// A `trigger` without a key, which nothing but its text identifies. Each one is a new firing, unless it is a copy.
    KeylessEvent,
}

/// The state of the alerts that a report leaves out, according to the report's own status.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LeftOutState {
    #[default]
    Firing,
    Resolved,
    /// Alertmanager takes the status from the alerts that it lists, so it says "resolved" while the others may fire.
    Unknown,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Alert {
    /// Identifies the alert within its group.
    pub key: AlertKey,
    /// Without a start, all reports are one firing, until it is resolved or they pause.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub start: Option<Ts>,
    /// `None` while the alert is firing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end: Option<Ts>,
    /// Whether the URL pages for the alert's severity.
    #[serde(default)]
    pub pages: bool,
    #[serde(default, skip_serializing_if = "Pairs::is_empty")]
    pub labels: Pairs,
    #[serde(default, skip_serializing_if = "Pairs::is_empty")]
    pub annotations: Pairs,
    /// Addresses by their labels.
    #[serde(default, skip_serializing_if = "Pairs::is_empty")]
    pub links: Pairs,
    /// The results of Grafana's queries.
    #[serde(default, skip_serializing_if = "Pairs::is_empty")]
    pub values: Pairs,
}

impl Report {
    pub fn is_event(&self) -> bool {
        matches!(self.kind, ReportKind::Event | ReportKind::KeylessEvent)
    }

    /// Returns the number of left-out alerts that count as firing.
    pub fn left_out_firing(&self) -> usize {
        match self.left_out_state {
            LeftOutState::Firing => self.left_out,
            LeftOutState::Resolved | LeftOutState::Unknown => 0,
        }
    }

    pub fn is_firing(&self) -> bool {
        self.left_out_firing() > 0 || self.alerts.iter().any(Alert::is_firing)
    }

    /// Returns a time by which no other firing alert of the group has begun, if the report tells that.
    pub fn complete_until(&self) -> Option<Ts> {
        let is_complete = self.kind == ReportKind::Group && self.left_out_firing() == 0;
        let latest = self.alerts.iter().map(Alert::last_time).max();
        latest.filter(|_| is_complete)
    }

    /// Returns the alert as a node records it.
    pub fn firing(&self, alert: &Alert) -> Firing {
        let undated = if alert.pages {
            Firing::UNDATED_PAGING
        } else {
            Firing::UNDATED
        };
        Firing {
            labels: alert.key.clone(),
            start: alert.start.map_or(undated, Firing::storable),
            sender: self.sender,
        }
    }
}

impl Alert {
    pub fn is_firing(&self) -> bool {
        self.end.is_none()
    }

    /// Sorts alerts by their start, then by their labels.
    pub fn order(&self) -> impl Ord + '_ {
        (self.start, &self.labels)
    }

    /// Returns its end, or its start while it fires.
    pub fn last_time(&self) -> Ts {
        Firing::storable(self.start.max(self.end).unwrap_or_default())
    }
}
