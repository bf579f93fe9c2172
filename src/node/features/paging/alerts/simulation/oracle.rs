//! Checks the pages of a healed cluster. It reads the records only to learn which alerts a message shows.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chat_protocol::paging::report::Report;
use chat_protocol::register::alerts::Record;
use chat_protocol::requests::AlertKey;
use chat_protocol::{Nonce, Ts};

use super::disk::StoredGroup;
use super::monitors::{Monitor, url_key};
use super::network::ROWS_DELAY_MAX;
use super::people::PEOPLE;
use super::timeline::{Answer, News, Says, Timeline};
use super::world::{NODES, World};

pub struct Oracle {
    /// Times that are closer together than this have no order.
    pub tolerance: Duration,
    pub reports: usize,
    /// The first violation, with the monitor that it concerns.
    pub violation: Option<(Option<usize>, String)>,
    /// One for each monitor.
    histories: Vec<History>,
}

struct History {
    alerts: Vec<Timeline>,
    actions: Vec<Action>,
    /// The alerts for which each message has ever had to page.
    shown: BTreeMap<Nonce, BTreeSet<AlertKey>>,
}

/// A person has acknowledged a page, or else resolved or deleted it.
struct Action {
    person: usize,
    message: Nonce,
    is_acknowledgement: bool,
    at: Ts,
}

/// A message that is a page or waits to become one.
struct Unresolved {
    nonce: Nonce,
    person: usize,
    /// False for the successor of a message whose deletion has overtaken its page. It pages at its next report.
    names_person: bool,
    state: PageState,
    is_critical: bool,
    is_deferred: bool,
    /// Its alerts that page, with their starts.
    alerts: Vec<(AlertKey, Option<Ts>)>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum PageState {
    Waiting,
    Open,
    Acknowledged,
}

impl Oracle {
    pub fn new(monitors: &[Monitor], tolerance: Duration) -> Oracle {
        let histories = monitors.iter().map(|monitor| History {
            alerts: Vec::from_iter(monitor.checks.iter().map(|check| Timeline {
                key: check.key.clone(),
                has_replicas: monitor.replicas > 1,
                tolerance,
                news: Vec::new(),
            })),
            actions: Vec::new(),
            shown: BTreeMap::new(),
        });
        Oracle {
            tolerance,
            reports: 0,
            violation: None,
            histories: histories.collect(),
        }
    }

    /// Returns the report's number.
    pub fn arrived(
        &mut self,
        monitor: usize,
        url: usize,
        report: &Report,
        written: Ts,
        arrived: Ts,
    ) -> usize {
        self.reports += 1;
        let number = self.reports;
        for alert in &mut self.histories[monitor].alerts {
            let listed = report.alerts.iter().find(|listed| listed.key == alert.key);
            let is_critical = listed.is_some_and(|listed| listed.labels["severity"] == "critical");
            for says in Says::all_of(report, &alert.key) {
                alert.news.push(News {
                    number,
                    url,
                    written,
                    arrived,
                    answer: Answer::None,
                    is_critical,
                    says,
                });
            }
        }
        number
    }

    pub fn answered(&mut self, monitor: usize, number: usize, answer: Answer) {
        for alert in &mut self.histories[monitor].alerts {
            let recent = alert
                .news
                .iter_mut()
                .rev()
                .take_while(|news| news.number >= number);
            for news in recent.filter(|news| news.number == number) {
                news.answer = news.answer.max(answer);
            }
        }
    }

    pub fn person_acted(
        &mut self,
        monitor: usize,
        person: usize,
        message: &Nonce,
        is_acknowledgement: bool,
        at: Ts,
    ) {
        self.histories[monitor].actions.push(Action {
            person,
            message: message.clone(),
            is_acknowledgement,
            at,
        });
    }

    /// Returns whether somebody has acknowledged the page since its last snooze or handover. The acknowledgement of a twin
    /// counts too, unless the node that shares it knows of the snooze, as all do without faults.
    pub fn may_be_answered(
        &self,
        monitor: usize,
        page: &Nonce,
        deferred_at: Option<Ts>,
        has_faults: bool,
    ) -> bool {
        let actions = self.histories[monitor].actions.iter();
        actions
            .filter(|action| action.is_acknowledgement)
            .any(|action| match deferred_at {
                Some(at) if action.message == *page => action.at + self.tolerance >= at,
                Some(_) => has_faults,
                None => true,
            })
    }

    pub fn see_records(&mut self, monitor: usize, group: &StoredGroup) {
        for (nonce, record) in group.records().filter(|(_, record)| pages(record)) {
            self.histories[monitor]
                .shown
                .entry(nonce)
                .or_default()
                .insert(record.firing.labels);
        }
    }

    pub fn report(&mut self, monitor: Option<usize>, violation: String) {
        self.violation.get_or_insert((monitor, violation));
    }
}

impl World {
    pub fn check_pages(&mut self) {
        for monitor in 0..self.monitors.len() {
            if let Err(violation) = self.check_monitor(monitor) {
                self.oracle.report(Some(monitor), violation);
            }
        }
    }

    fn check_monitor(&self, monitor: usize) -> Result<(), String> {
        let history = &self.oracle.histories[monitor];
        let unresolved = self.unresolved(monitor);
        for page in &unresolved {
            let name = page.nonce.as_str();
            if page.state == PageState::Waiting
                && page.names_person
                && self.can_page(0, Some(page.person))
            {
                return Err(format!("a message waits without a reason: {name:.6}"));
            }
            if !page.names_person
                && history
                    .actions
                    .iter()
                    .all(|action| action.is_acknowledgement)
            {
                return Err(format!("a message names nobody: {name:.6}"));
            }
            history.check_has_alert(page)?;
            history.check_twins(page, &unresolved)?;
        }
        for person in self.monitors[monitor]
            .urls
            .iter()
            .copied()
            .filter(|url| *url < PEOPLE.len())
        {
            for alert in &history.alerts {
                history.check_is_paged(alert, person, &unresolved, self.has_faults)?;
                // A report that leaves out more alerts than the last one pages for all that it lists.
                if !self.has_faults && self.monitors[monitor].max_alerts.is_none() {
                    history.check_page_count(alert, person, &self.nodes[0].groups[monitor])?;
                }
            }
        }
        Ok(())
    }

    fn unresolved(&self, monitor: usize) -> Vec<Unresolved> {
        let group = &self.nodes[0].groups[monitor];
        let records = Vec::from_iter(group.records().filter(|(_, record)| pages(record)));
        let listed = group
            .unresolved
            .iter()
            .filter(|nonce| group.messages[*nonce].is_listed())
            .map(|nonce| {
                let message = &group.messages[nonce];
                let state = if message.is_open() {
                    PageState::Open
                } else {
                    PageState::Acknowledged
                };
                (nonce, message.page.map(|(_, person)| person), state)
            });
        let waiting = (0..NODES)
            .flat_map(|node| &self.nodes[node].process.looks[monitor].waiting)
            .filter(|(nonce, _)| group.messages[nonce].page.is_none())
            .map(|(nonce, person)| (nonce, *person, PageState::Waiting));
        let all = listed.chain(waiting).map(|(nonce, named, state)| {
            let record = records.iter().find(|(message, _)| message == nonce);
            let url = record.and_then(|(_, record)| record.url.as_ref());
            let of_url =
                (0..PEOPLE.len()).find(|person| url.is_some_and(|url| url.key == url_key(*person)));
            let own = records
                .iter()
                .filter(|(message, _)| message == nonce)
                .map(|(_, record)| &record.firing);
            let alerts = own.map(|firing| {
                (
                    firing.labels.clone(),
                    (!firing.is_undated()).then_some(firing.start),
                )
            });
            Unresolved {
                nonce: nonce.clone(),
                person: named.or(of_url).unwrap_or_default(),
                names_person: named.is_some(),
                is_critical: records
                    .iter()
                    .any(|(message, record)| message == nonce && record.is_critical),
                is_deferred: group.messages[nonce].is_deferred(),
                state,
                alerts: alerts.collect(),
            }
        });
        all.collect()
    }
}

impl History {
    fn check_is_paged(
        &self,
        alert: &Timeline,
        person: usize,
        unresolved: &[Unresolved],
        has_faults: bool,
    ) -> Result<(), String> {
        let Some((firing, start)) = alert.surely_firing(person) else {
            return Ok(());
        };
        if self
            .actions_on(alert, person, false)
            .any(|at| !alert.is_before(at, firing.arrived))
        {
            return Ok(());
        }
        let shows_firing = |page: &&Unresolved| {
            page.person == person
                && page
                    .alerts
                    .iter()
                    .any(|(key, shown)| *key == alert.key && *shown >= start)
        };
        let states = Vec::from_iter(
            unresolved
                .iter()
                .filter(shows_firing)
                .map(|page| page.state),
        );
        let which = format!("{:.4} of report {}", alert.key.as_str(), firing.number);
        if states.is_empty() {
            return Err(format!("a firing alert has no page: {which}"));
        }
        if states.iter().all(|state| *state == PageState::Acknowledged) {
            let rose = alert.rises(person).last().filter(|_| !has_faults);
            let began = alert
                .firing_began(firing, start)
                .max(rose.unwrap_or_default());
            if self.actions_on(alert, person, true).all(|at| at < began) {
                return Err(format!(
                    "a new firing has only an earlier acknowledgement: {which}"
                ));
            }
        }
        Ok(())
    }

    fn check_has_alert(&self, page: &Unresolved) -> Result<(), String> {
        let fires = |(key, start): &(AlertKey, Option<Ts>)| {
            self.alert(key).may_be_firing(page.person, *start)
        };
        if page.alerts.iter().any(fires) {
            return Ok(());
        }
        Err(format!(
            "a page outlasts its alerts: {:.6} is {:?}",
            page.nonce.as_str(),
            page.state
        ))
    }

    fn check_twins(&self, page: &Unresolved, unresolved: &[Unresolved]) -> Result<(), String> {
        let is_acknowledged = |alert: &(AlertKey, Option<Ts>)| {
            let mut twins = unresolved
                .iter()
                .filter(|twin| twin.person == page.person && twin.alerts.contains(alert));
            twins.any(|twin| {
                twin.state == PageState::Acknowledged && (twin.is_critical || !page.is_critical)
            }) && !self.alert(&alert.0).may_have_paused(page.person)
        };
        if page.state == PageState::Open
            && !page.is_deferred
            && page.alerts.iter().all(is_acknowledged)
        {
            return Err(format!(
                "the twin of an acknowledged page is open: {:.6}",
                page.nonce.as_str()
            ));
        }
        Ok(())
    }

    fn check_page_count(
        &self,
        alert: &Timeline,
        person: usize,
        group: &StoredGroup,
    ) -> Result<(), String> {
        let shown_in = self
            .shown
            .iter()
            .filter(|(_, alerts)| alerts.contains(&alert.key));
        let pages = shown_in
            .filter(|(nonce, _)| {
                group.messages[*nonce]
                    .page
                    .is_some_and(|(_, paged)| paged == person)
            })
            .count();
        let mut resolved = Vec::from_iter(self.actions_on(alert, person, false));
        resolved.extend(self.resolutions_beside(alert, person));
        let reasons = alert.reasons_to_page(person, &resolved);
        if pages > reasons {
            let key = alert.key.as_str();
            return Err(format!(
                "an alert has paged too often: {key:.4} has {pages} pages for {}, and {reasons} reasons",
                PEOPLE[person]
            ));
        }
        Ok(())
    }

    /// Returns when the person has resolved a page of other alerts, just after a report of this one. Those page again, and
    /// their message also takes this alert if its record has not reached that node yet.
    fn resolutions_beside(&self, alert: &Timeline, person: usize) -> impl Iterator<Item = Ts> {
        let of_alert = Vec::from_iter(self.actions_on(alert, person, false));
        let resolutions = self
            .actions
            .iter()
            .filter(move |action| action.person == person && !action.is_acknowledgement);
        resolutions.map(|action| action.at).filter(move |at| {
            let is_just_before =
                |news: &News| news.arrived <= *at && at.since(news.arrived) < ROWS_DELAY_MAX;
            !of_alert.contains(at) && alert.news.iter().any(is_just_before)
        })
    }

    /// Returns when the person has acknowledged a page of the alert, or else when they have resolved one.
    fn actions_on(
        &self,
        alert: &Timeline,
        person: usize,
        is_acknowledgement: bool,
    ) -> impl Iterator<Item = Ts> {
        let own = self.actions.iter().filter(move |action| {
            action.person == person && action.is_acknowledgement == is_acknowledgement
        });
        own.filter(|action| {
            self.shown
                .get(&action.message)
                .is_some_and(|alerts| alerts.contains(&alert.key))
        })
        .map(|action| action.at)
    }

    fn alert(&self, key: &AlertKey) -> &Timeline {
        self.alerts.iter().find(|alert| alert.key == *key).unwrap()
    }
}

fn pages(record: &Record) -> bool {
    record.url.as_ref().is_some_and(|url| url.pages)
}
