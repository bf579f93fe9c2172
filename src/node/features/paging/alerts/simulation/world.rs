//! The simulated time, the plan of faults, and the way of a report from its monitor to a node.

use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;
use std::time::Duration;

use chat_common::rng::Rng;
use chat_protocol::paging::report::{Alert, Report};
use chat_protocol::register::alerts::AlertGroup;
use chat_protocol::requests::AlertKey;
use chat_protocol::time::MINUTE;
use chat_protocol::{Nonce, RoomKey, RoomName, Ts, Uid};

use super::monitors::{Kind, Monitor};
use super::network::{Delivery, LANES, Lane};
use super::node::{Node, Request, State};
use super::oracle::Oracle;
use super::people::PEOPLE;
use super::phones::RING_INTERVAL;
use super::trace::{Trace, describe_report};
use crate::features::notifications::Waits;
use crate::features::paging::alerts::samples::START;

pub const NODES: usize = 3;
pub const SECOND: Duration = Duration::from_secs(1);

const PERIODS: usize = 6;
const PAUSES_PER_PERIOD: usize = 4;
const BUSY_MS: u64 = 15 * 60_000;

/// The pause after each period has room for late reports, and for a pass of the job.
const PAUSE: Duration = Duration::from_mins(9);
const PASS_INTERVAL: Duration = Duration::from_mins(5);

/// These monitors report all the time. The others send PagerDuty's events, and only in a storm.
const STEADY: [Kind; 8] = [
    Kind::Alertmanager,
    Kind::Alertmanager,
    Kind::Alertmanager,
    Kind::PagerDuty,
    Kind::PagerDuty,
    Kind::PagerDuty,
    Kind::PagerDuty,
    Kind::Script,
];
const STORM_MONITORS: usize = 16;

pub struct World {
    pub now: Ts,
    pub chance: Rng,
    /// Without faults, the clocks agree, and reports arrive in order, though also as copies at several nodes.
    pub has_faults: bool,
    pub waits: Waits,
    pub app: Uid,
    pub monitors: Vec<Monitor>,
    pub group_ids: Vec<AlertGroup>,
    pub monitor_of: BTreeMap<AlertKey, usize>,
    pub nodes: Vec<Node>,
    pub open_pages_max: usize,
    pub is_rate_limited: bool,
    pub banned: Option<usize>,
    pub last_write: Ts,
    /// When each page has last rung for each person.
    pub last_rung: BTreeMap<(Nonce, usize), Ts>,
    pub oracle: Oracle,
    pub trace: Option<Trace>,
    events: BTreeMap<(Ts, u64), Event>,
    scheduled: u64,
}

pub enum Event {
    Evaluate(usize),
    Switch {
        monitor: usize,
        is_firing: bool,
    },
    /// A report reaches a bridge.
    Post {
        monitor: usize,
        url: usize,
        written: Ts,
        report: Report,
    },
    Request(usize, Request),
    Deliver(Delivery),
    Job(usize),
    Pass(usize),
    RingAll,
    RingPhone {
        node: usize,
        person: usize,
    },
    Act(usize),
    Pause(usize),
    Fault(Fault),
    Resume(usize),
}

#[derive(Clone, Copy, Debug)]
pub enum Fault {
    Stop { node: usize, state: State },
    StopInChange { node: usize, state: State },
    Isolate { node: usize, is_on: bool },
    Stall { node: usize, lane: Option<Lane> },
    RateLimit(bool),
    Ban(Option<usize>),
}

impl World {
    pub fn new(seed: u64, trace: Option<Trace>) -> World {
        let mut chance = Rng::new(seed);
        let has_faults = !seed.is_multiple_of(5);
        let kinds = STEADY.into_iter().chain([Kind::PagerDuty; STORM_MONITORS]);
        let monitors = Vec::from_iter(
            kinds
                .enumerate()
                .map(|(number, kind)| Monitor::new(number, kind, &mut chance)),
        );
        let app = Uid::parse("uidapp").unwrap();
        let room = RoomKey::Room(RoomName::parse("ops").unwrap());
        let group_ids = Vec::from_iter(
            monitors
                .iter()
                .map(|monitor| AlertGroup::new(&app, room.clone(), &monitor.group)),
        );
        let skew = if has_faults {
            *chance.pick(&[Duration::ZERO, SECOND / 10, 2 * SECOND])
        } else {
            Duration::ZERO
        };
        let nodes = Vec::from_iter((0..NODES).map(|number| {
            Node::new(
                number,
                monitors.len(),
                chance.below(skew.as_micros() as u64 + 1) as i64,
                START,
            )
        }));
        World {
            now: START,
            has_faults,
            waits: Waits::default(),
            app,
            monitor_of: group_ids
                .iter()
                .enumerate()
                .map(|(monitor, id)| (id.key.clone(), monitor))
                .collect(),
            group_ids,
            nodes,
            open_pages_max: if has_faults {
                chance.between(8, 30) as usize
            } else {
                usize::MAX
            },
            is_rate_limited: false,
            banned: None,
            last_write: START,
            last_rung: BTreeMap::new(),
            // A node adds a millisecond to a time that is ahead of its own.
            oracle: Oracle::new(&monitors, skew + SECOND / 50),
            monitors,
            trace,
            events: BTreeMap::new(),
            scheduled: 0,
            chance,
        }
    }

    /// Stops at the first check that fails.
    pub fn run(&mut self) {
        self.observe_nodes();
        self.schedule_in(0..1, Event::RingAll);
        for node in 0..NODES {
            self.schedule_in(0..300_000, Event::Pass(node));
        }
        for _ in 0..PERIODS {
            self.plan_reports();
            self.plan_people();
            if self.has_faults {
                self.plan_faults();
            }
            self.run_for(Duration::from_millis(BUSY_MS));
            self.heal();
            self.run_for(PAUSE);
            if self.now.since(self.last_write) < MINUTE {
                self.oracle
                    .report(None, "the nodes do not come to rest".to_owned());
            }
            self.check_pages();
            self.check_open_pages_ring();
            self.check_silences_end();
            if self.oracle.violation.is_some() {
                return;
            }
            // Alerts without a start fire anew after an hour, and pages ring more slowly.
            if self.chance.one_in(8) {
                self.run_for(45 * MINUTE);
            }
        }
    }

    pub fn schedule_in(&mut self, ms: Range<u64>, event: Event) {
        let delay = self.chance.millis(ms.start, ms.end);
        self.scheduled += 1;
        self.events
            .insert((self.now + delay, self.scheduled), event);
    }

    /// The bridge repeats the request at another node, with the same time. Sometimes it gives up.
    pub fn fail_over(&mut self, request: Request) {
        if let Some(node) = self.running_node().filter(|_| !self.chance.one_in(5)) {
            self.schedule_in(10..8_000, Event::Request(node, request));
        }
    }

    fn plan_reports(&mut self) {
        for monitor in 0..STEADY.len() {
            let mut at = self.chance.below(60_000);
            let until = self.chance.between(BUSY_MS / 2, 2 * BUSY_MS).min(BUSY_MS);
            while at < until {
                self.schedule_in(at..at, Event::Evaluate(monitor));
                let flaps = self.has_faults && self.chance.one_in(5);
                at += if flaps {
                    self.chance.between(200, 10_000)
                } else {
                    self.chance.between(10_000, 180_000)
                };
            }
        }
    }

    fn plan_people(&mut self) {
        for person in 0..PEOPLE.len() {
            let is_asleep = self.chance.one_in(3);
            for _ in 0..if is_asleep { 0 } else { 20 } {
                self.schedule_in(0..BUSY_MS, Event::Act(person));
            }
        }
        for _ in 0..PAUSES_PER_PERIOD {
            let monitor = self.chance.index(STEADY.len());
            self.schedule_in(0..BUSY_MS, Event::Pause(monitor));
        }
    }

    fn plan_faults(&mut self) {
        for _ in 0..self.chance.between(2, 8) {
            let node = self.chance.index(NODES);
            let state = *self.chance.pick(&[State::Dead, State::Frozen]);
            let at = self.chance.below(BUSY_MS);
            let (fault, end) = match self.chance.below(12) {
                0 => (Fault::Stop { node, state }, None),
                1..=4 => (Fault::StopInChange { node, state }, None),
                5..=8 => (
                    Fault::Isolate { node, is_on: true },
                    Some(Fault::Isolate { node, is_on: false }),
                ),
                9 | 10 => (
                    Fault::Stall {
                        node,
                        lane: Some(*self.chance.pick(&LANES)),
                    },
                    Some(Fault::Stall { node, lane: None }),
                ),
                _ => (Fault::Ban(Some(self.chance.index(PEOPLE.len()))), None),
            };
            self.schedule_in(at..at, Event::Fault(fault));
            if let Some(end) = end {
                self.schedule_in(at + 1..at + BUSY_MS, Event::Fault(end));
            }
        }
        // A ban may last until after the check.
        self.schedule_in(0..BUSY_MS, Event::Fault(Fault::Ban(None)));
        if self.chance.one_in(3) {
            self.plan_storm();
        }
    }

    fn plan_storm(&mut self) {
        let begin = self.chance.below(BUSY_MS / 2);
        let end = self.chance.between(begin + 20_000, BUSY_MS - 20_000);
        self.schedule_in(begin..begin + 20_000, Event::Fault(Fault::RateLimit(true)));
        self.schedule_in(end..BUSY_MS, Event::Fault(Fault::RateLimit(false)));
        for monitor in STEADY.len()..self.monitors.len() {
            self.schedule_in(
                begin..begin + 10_000,
                Event::Switch {
                    monitor,
                    is_firing: true,
                },
            );
            if !self.chance.one_in(5) {
                self.schedule_in(
                    end..end + 10_000,
                    Event::Switch {
                        monitor,
                        is_firing: false,
                    },
                );
            }
        }
    }

    fn heal(&mut self) {
        self.trace(None, || "all is well again".to_owned());
        for node in &mut self.nodes {
            node.next_state = None;
            node.is_isolated = false;
            node.stalled_lane = None;
        }
        for node in 0..NODES {
            self.resume(node);
        }
        self.observe_nodes();
        self.catch_up();
    }

    fn run_for(&mut self, span: Duration) {
        let end = self.now + span;
        while let Some(next) = self.events.first_entry().filter(|next| next.key().0 <= end) {
            let ((time, _), event) = next.remove_entry();
            self.now = time;
            self.handle(event);
        }
        self.now = end;
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Evaluate(monitor) => {
                let alerts = self.monitors[monitor].step(self.now, &mut self.chance);
                self.send_reports(monitor, &alerts);
            }
            Event::Switch { monitor, is_firing } => {
                let alerts = self.monitors[monitor].switch(is_firing, self.now);
                self.send_reports(monitor, &alerts);
            }
            Event::Post {
                monitor,
                url,
                written,
                report,
            } => self.take_post(monitor, url, written, report),
            Event::Request(node, request) => self.take_request(node, request),
            Event::Deliver(delivery) => self.deliver(delivery),
            Event::Job(node) => self.run_job(node),
            Event::Pass(node) => {
                self.note_groups(node, false);
                self.repeat(PASS_INTERVAL, event);
            }
            Event::RingAll => {
                for node in 0..NODES {
                    (0..PEOPLE.len()).for_each(|person| self.ring(node, person));
                }
                self.repeat(RING_INTERVAL, event);
            }
            Event::RingPhone { node, person } => self.ring(node, person),
            Event::Act(person) => self.let_person_act(person),
            Event::Pause(monitor) => self.pause(monitor),
            Event::Fault(fault) => self.cause(fault),
            Event::Resume(node) => self.resume(node),
        }
    }

    fn repeat(&mut self, interval: Duration, event: Event) {
        let ms = interval.as_millis() as u64;
        self.schedule_in(ms..ms, event);
    }

    fn cause(&mut self, fault: Fault) {
        self.trace(None, || format!("{fault:?}"));
        match fault {
            Fault::Stop { node, state } if self.nodes[node].state != State::Dead => {
                self.stop(node, state)
            }
            Fault::Stop { .. } => {}
            Fault::StopInChange { node, state } => self.nodes[node].next_state = Some(state),
            Fault::RateLimit(is_on) => self.is_rate_limited = is_on,
            Fault::Ban(person) => self.banned = person,
            Fault::Isolate { node, is_on } => self.nodes[node].is_isolated = is_on,
            Fault::Stall { node, lane } => self.nodes[node].stalled_lane = lane,
        }
        self.observe_nodes();
        self.catch_up();
    }

    fn send_reports(&mut self, monitor: usize, alerts: &[Alert]) {
        if alerts.is_empty() {
            return;
        }
        for url in self.monitors[monitor].urls.clone() {
            for _ in 0..*self.chance.pick(&[1, 1, 2, 3]) {
                let sender = self.chance.below(self.monitors[monitor].replicas.into()) as u16;
                let report = self.monitors[monitor].report(alerts, url, sender);
                let is_late = self.has_faults && self.chance.one_in(15);
                let delay_ms = if is_late {
                    60_000
                } else {
                    *self.chance.pick(&[5, 3_000])
                };
                self.schedule_in(
                    0..delay_ms,
                    Event::Post {
                        monitor,
                        url,
                        written: self.now,
                        report,
                    },
                );
            }
        }
    }

    /// The bridge may not have noticed yet that its node has stopped.
    fn take_post(&mut self, monitor: usize, url: usize, written: Ts, mut report: Report) {
        let node = if self.chance.one_in(3) {
            None
        } else {
            self.running_node()
        };
        let node = node.unwrap_or_else(|| self.chance.index(NODES));
        report.time = Some(self.clock(node));
        let number = self
            .oracle
            .arrived(monitor, url, &report, written, self.now);
        self.trace(Some(monitor), || {
            format!("report {number} {}", describe_report(&report))
        });
        self.take_request(
            node,
            Request {
                monitor,
                number,
                report: Rc::new(report),
            },
        );
    }

    fn running_node(&mut self) -> Option<usize> {
        let first = self.chance.index(NODES);
        (first..first + NODES)
            .map(|node| node % NODES)
            .find(|node| self.nodes[*node].state == State::Running)
    }
}
