//! The monitors, each with one group of alerts. They write reports as a bridge would read them.

use chat_common::rng::Rng;
use chat_protocol::Ts;
use chat_protocol::paging::report::{Alert, LeftOutState, Pairs, Report, ReportKind};
use chat_protocol::requests::{AlertKey, Firing};

use super::people::PEOPLE;
use crate::features::paging::alerts::samples::pairs;

/// A URL has the number of the person whom it pages. This one pages for every severity, and the next pages nobody.
const URL_FOR_ALL: usize = PEOPLE.len() - 1;
const URLS: usize = PEOPLE.len() + 1;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Kind {
    /// Reports its whole group, with the start of each alert.
    Alertmanager,
    /// Sends events about one alert, whose severity changes.
    PagerDuty,
    /// Reports one of its alerts at a time, without a start.
    Script,
}

#[derive(Debug)]
pub struct Monitor {
    pub kind: Kind,
    pub group: AlertKey,
    pub urls: Vec<usize>,
    pub replicas: u16,
    pub max_alerts: Option<usize>,
    pub checks: Vec<Check>,
}

#[derive(Debug)]
pub struct Check {
    pub key: AlertKey,
    host: String,
    is_critical: bool,
    is_firing: bool,
    is_silenced: bool,
    start: Option<Ts>,
}

impl Monitor {
    pub fn new(number: usize, kind: Kind, chance: &mut Rng) -> Monitor {
        let mut urls = Vec::from_iter(0..URLS);
        chance.shuffle(&mut urls);
        urls.truncate(*chance.pick(&[1, 1, 2, 3]));
        let is_alertmanager = kind == Kind::Alertmanager;
        let count = if kind == Kind::PagerDuty {
            1
        } else {
            chance.between(1, 4)
        };
        let checks = (0..count).map(|place| Check {
            key: AlertKey::of(&format!("{number} {place}")),
            host: format!("db{place}"),
            is_critical: !chance.one_in(4),
            is_firing: false,
            is_silenced: false,
            start: None,
        });
        Monitor {
            kind,
            group: AlertKey::of(&number.to_string()),
            urls,
            checks: checks.collect(),
            replicas: if is_alertmanager && chance.one_in(3) {
                2
            } else {
                1
            },
            max_alerts: (is_alertmanager && chance.one_in(5)).then_some(2),
        }
    }

    /// Lets some alerts begin or end, and returns those that the monitor reports now.
    pub fn step(&mut self, now: Ts, chance: &mut Rng) -> Vec<Alert> {
        let now = Firing::storable(now);
        if self.kind != Kind::Alertmanager {
            let place = chance.index(self.checks.len());
            let check = &mut self.checks[place];
            check.is_firing = chance.percent(70);
            check.is_critical ^= self.kind == Kind::PagerDuty
                && chance.one_in(if check.is_critical { 8 } else { 2 });
            return vec![check.alert(now)];
        }
        let all_recover = chance.one_in(10);
        let mut alerts = Vec::new();
        for check in &mut self.checks {
            let was_firing = check.is_firing;
            check.is_firing = !all_recover && was_firing != chance.one_in(5);
            check.is_silenced ^= chance.one_in(if check.is_silenced { 3 } else { 25 });
            // An alert that has only timed out in Alertmanager returns with its old start, and one that has ended
            // between two reports gets a new start without a recovery.
            let begins = if was_firing {
                chance.one_in(25)
            } else {
                check.start.is_none() || !chance.one_in(8)
            };
            if check.is_firing && begins {
                check.start = Some(now);
            }
            if !check.is_silenced && (check.is_firing || was_firing) {
                alerts.push(check.alert(now));
            }
        }
        alerts
    }

    /// Returns the alert of a monitor that takes part in a storm.
    pub fn switch(&mut self, is_firing: bool, now: Ts) -> Vec<Alert> {
        self.checks[0].is_firing = is_firing;
        vec![self.checks[0].alert(now)]
    }

    pub fn report(&self, alerts: &[Alert], url: usize, sender: u16) -> Report {
        let mut listed = alerts[..alerts.len().min(self.max_alerts.unwrap_or(usize::MAX))].to_vec();
        for alert in &mut listed {
            alert.pages = url == URL_FOR_ALL || (url < URL_FOR_ALL && alert.pages);
        }
        let left_out = alerts.len() - listed.len();
        Report {
            group: self.group.clone(),
            url: url_key(url),
            urgent: Vec::from_iter(PEOPLE.get(url).map(|name| (*name).to_owned())),
            sender,
            time: None,
            kind: match self.kind {
                Kind::Alertmanager => ReportKind::Group,
                Kind::PagerDuty => ReportKind::Event,
                Kind::Script => ReportKind::Loose,
            },
            name: "Down".to_owned(),
            address: String::new(),
            notes: Vec::new(),
            left_out,
            left_out_state: match (listed.iter().any(Alert::is_firing), left_out) {
                (true, _) => LeftOutState::Firing,
                (false, 0) => LeftOutState::Resolved,
                (false, _) => LeftOutState::Unknown,
            },
            alerts: listed,
        }
    }
}

impl Check {
    fn alert(&self, now: Ts) -> Alert {
        let severity = if self.is_critical {
            "critical"
        } else {
            "warning"
        };
        Alert {
            key: self.key.clone(),
            start: self.start,
            end: (!self.is_firing).then_some(now),
            pages: self.is_critical,
            labels: pairs(&[("host", &self.host), ("severity", severity)]),
            annotations: Pairs::new(),
            links: Pairs::new(),
            values: Pairs::new(),
        }
    }
}

pub fn url_key(url: usize) -> AlertKey {
    AlertKey::of(&url.to_string())
}
