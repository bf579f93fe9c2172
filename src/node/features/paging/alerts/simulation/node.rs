//! A node's process: it takes reports and runs the job, in the steps of `applying` and `job`.

use std::collections::VecDeque;
use std::rc::Rc;

use chat_protocol::paging::report::Report;
use chat_protocol::soft::SoftRow;
use chat_protocol::time::SteadyTime;
use chat_protocol::{Nonce, Ts};

use super::disk::{MessageWrite, StoredGroup, Write};
use super::network::{Lane, Log};
use super::people::mentioned_in;
use super::phones::Ringing;
use super::timeline::Answer;
use super::world::{Event, NODES, World};
use crate::features::notifications::Waits;
use crate::features::paging::alerts::agenda::Agenda;
use crate::features::paging::alerts::decide::{Changes, PageChange, PostChange, Reported, decide};
use crate::features::paging::alerts::group::Group;
use crate::features::paging::alerts::samples::START;
use crate::features::paging::pauses::covering;
use crate::job_order::{Candidate, JobOrder, Order};

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum State {
    Running,
    Dead,
    Frozen,
}

pub struct Node {
    pub state: State,
    /// The state into which the node falls in the middle of its next change.
    pub next_state: Option<State>,
    pub is_isolated: bool,
    pub stalled_lane: Option<Lane>,
    pub clock_error_us: i64,
    pub latest_ts: Ts,
    /// One for each monitor.
    pub groups: Vec<StoredGroup>,
    pub logs: [Log; 3],
    pub process: Process,
}

/// All that a node loses when it dies.
pub struct Process {
    agenda: Agenda,
    is_job_awake: bool,
    pub job_order: JobOrder,
    /// The time from the first node's turn to that of this node.
    pub turn_delay: std::time::Duration,
    /// One for each monitor.
    pub looks: Vec<Look>,
    pub ringing: Ringing,
    /// The change in which it froze, and the requests that wait in its sockets.
    interrupted: Option<Work>,
    unread: Vec<Request>,
}

/// The result of the last decision about a group.
#[derive(Clone, Default)]
pub struct Look {
    /// The messages that the alarm counts, each with the person whom it mentions.
    pub waiting: Vec<(Nonce, Option<usize>)>,
    is_unsettled: bool,
    changed_at: Ts,
    /// The same data would lead to the same decision, which the simulation then skips to save time.
    is_current: bool,
}

#[derive(Clone)]
pub struct Request {
    pub monitor: usize,
    /// The oracle's number for it.
    pub number: usize,
    pub report: Rc<Report>,
}

struct Work {
    monitor: usize,
    steps: VecDeque<Step>,
    look: Look,
    since: SteadyTime,
    answer: Option<(Request, Answer)>,
}

enum Step {
    Post(PostChange),
    Rows(Vec<SoftRow>),
    Page(PageChange),
}

impl Node {
    pub fn new(number: usize, monitors: usize, clock_error_us: i64, now: Ts) -> Node {
        Node {
            state: State::Running,
            next_state: None,
            is_isolated: false,
            stalled_lane: None,
            clock_error_us,
            latest_ts: Ts(0),
            groups: Vec::from_iter((0..monitors).map(|_| StoredGroup::default())),
            logs: Default::default(),
            process: Process::new(number, monitors, now),
        }
    }
}

impl Process {
    fn new(node: usize, monitors: usize, now: Ts) -> Process {
        Process {
            agenda: Agenda::default(),
            is_job_awake: false,
            job_order: JobOrder::new(&node.to_string(), Waits::default().settle, now),
            turn_delay: Default::default(),
            looks: vec![Look::default(); monitors],
            ringing: Ringing::default(),
            interrupted: None,
            unread: Vec::new(),
        }
    }
}

impl Look {
    pub fn forget(&mut self, now: Ts) {
        self.changed_at = now;
        self.is_current = false;
    }
}

impl World {
    pub fn clock(&self, node: usize) -> Ts {
        self.now.shifted(self.nodes[node].clock_error_us)
    }

    /// Returns the steady time, which all nodes share here.
    fn steady(&self) -> SteadyTime {
        SteadyTime::after_start(self.now.since(START))
    }

    pub fn take_request(&mut self, node: usize, request: Request) {
        match self.nodes[node].state {
            State::Running => {}
            State::Dead => return self.fail_over(request),
            State::Frozen => {
                self.nodes[node].process.unread.push(request.clone());
                return self.fail_over(request);
            }
        }
        let only_ends = self.is_rate_limited && self.chance.one_in(2);
        let monitor = request.monitor;
        self.trace(Some(monitor), || {
            format!(
                "n{node} takes report {}, only its ends: {only_ends}",
                request.number
            )
        });
        let reported = Reported {
            report: &request.report,
            only_ends,
            bots: &[],
        };
        let mut work = self.plan(node, monitor, Some(&reported), self.steady());
        let answer = if only_ends && request.report.is_firing() {
            Answer::RateLimited
        } else {
            Answer::Accepted
        };
        work.answer = Some((request, answer));
        self.carry_out(node, work);
    }

    pub fn note_change(&mut self, node: usize, monitor: usize) {
        let now = self.steady();
        self.nodes[node]
            .process
            .agenda
            .note_change(self.group_ids[monitor].clone(), now);
        self.wake_job(node);
    }

    /// Puts the groups on the agenda at which the job looks after a start, or every five minutes.
    pub fn note_groups(&mut self, node: usize, is_start: bool) {
        for monitor in 0..self.monitors.len() {
            let group = &self.nodes[node].groups[monitor];
            if group.may_fire() || (is_start && !group.unresolved.is_empty()) {
                self.note_change(node, monitor);
            }
        }
    }

    pub fn run_job(&mut self, node: usize) {
        self.nodes[node].process.is_job_awake = false;
        if self.nodes[node].state != State::Running {
            return;
        }
        let now = self.steady();
        let process = &mut self.nodes[node].process;
        for (since, group) in process.agenda.take_due(process.turn_delay, now) {
            let monitor = self.monitor_of[&group.key];
            let look = &self.nodes[node].process.looks[monitor];
            let has_room = look
                .waiting
                .iter()
                .any(|(_, person)| self.can_page(node, *person));
            if self.nodes[node].state != State::Running {
                self.look_again(node, monitor, since);
            } else if !look.is_current || has_room {
                let work = self.plan(node, monitor, None, since);
                self.carry_out(node, work);
            } else if look.is_unsettled || !look.waiting.is_empty() {
                self.look_again(node, monitor, since);
            }
        }
        if !self.nodes[node].process.agenda.is_empty() {
            self.wake_job(node);
        }
    }

    pub fn can_page(&self, node: usize, person: Option<usize>) -> bool {
        person.is_some_and(|person| self.banned != Some(person))
            && self.nodes[node].process.ringing.open_count() < self.open_pages_max
    }

    pub fn stop(&mut self, node: usize, state: State) {
        self.trace(None, || format!("n{node} is {state:?}"));
        self.nodes[node].state = state;
        self.observe_nodes();
        self.schedule_in(1_000..400_000, Event::Resume(node));
    }

    pub fn resume(&mut self, node: usize) {
        let now = self.clock(node);
        let state = std::mem::replace(&mut self.nodes[node].state, State::Running);
        if state == State::Running {
            return;
        }
        self.trace(None, || format!("n{node} runs again"));
        if state == State::Dead {
            self.nodes[node].process = Process::new(node, self.monitors.len(), now);
            self.find_open_pages(node);
            self.note_groups(node, true);
        }
        self.nodes[node].process.job_order.wake_up(now);
        self.observe_nodes();
        self.catch_up();
        self.wake_job(node);
        for request in std::mem::take(&mut self.nodes[node].process.unread) {
            self.schedule_in(0..15_000, Event::Request(node, request));
        }
        if let Some(work) = self.nodes[node].process.interrupted.take() {
            self.carry_out(node, work);
        }
    }

    pub fn observe_nodes(&mut self) {
        for node in 0..NODES {
            let linked = (0..NODES).filter(|other| self.are_linked(node, *other));
            let candidates = linked
                .map(|other| (other.to_string(), Candidate::FIT))
                .collect();
            let now = self.clock(node);
            let process = &mut self.nodes[node].process;
            process.job_order.observe(candidates, now);
            process.turn_delay = process
                .job_order
                .turns(Order::ByName, self.waits.turn)
                .unwrap()
                .delay;
        }
    }

    fn plan(
        &mut self,
        node: usize,
        monitor: usize,
        reported: Option<&Reported<'_>>,
        since: SteadyTime,
    ) -> Work {
        let now = self.clock(node);
        let report = reported.map(|reported| reported.report);
        let group = Group::load(
            &self.group_ids[monitor],
            report,
            &self.nodes[node].groups[monitor],
            now,
        )
        .unwrap();
        let Changes {
            posts,
            rows,
            pages,
            is_unsettled,
            ..
        } = decide(group, reported, now);
        let mut steps = VecDeque::from_iter(posts.into_iter().map(Step::Post));
        if !rows.is_empty() {
            steps.push_back(Step::Rows(rows));
        }
        steps.extend(pages.into_iter().map(Step::Page));
        // A decision depends on the time only while the group has times from a faster clock.
        let changed_at = self.nodes[node].process.looks[monitor].changed_at;
        let is_current = reported.is_none() && self.now > changed_at + self.oracle.tolerance;
        let look = &mut self.nodes[node].process.looks[monitor];
        look.is_current = is_current;
        Work {
            monitor,
            steps,
            look: Look {
                is_unsettled,
                ..Look::default()
            },
            since,
            answer: None,
        }
    }

    fn carry_out(&mut self, node: usize, mut work: Work) {
        let monitor = work.monitor;
        let fails_at = self.nodes[node]
            .next_state
            .map(|_| self.chance.index(work.steps.len()));
        while let Some(step) = work.steps.pop_front() {
            if fails_at == Some(work.steps.len()) {
                work.steps.push_front(step);
                let state = self.nodes[node].next_state.take().unwrap();
                self.stop(node, state);
                if let Some((request, _)) = &work.answer {
                    self.fail_over(request.clone());
                }
                self.nodes[node].process.interrupted = Some(work);
                return;
            }
            self.take_step(node, monitor, step, &mut work.look);
        }
        if work.look.is_unsettled || !work.look.waiting.is_empty() {
            self.look_again(node, monitor, work.since);
        }
        let look = &mut self.nodes[node].process.looks[monitor];
        look.waiting = work.look.waiting;
        look.is_unsettled = work.look.is_unsettled;
        if let Some((request, answer)) = work.answer {
            self.oracle.answered(monitor, request.number, answer);
        }
    }

    fn take_step(&mut self, node: usize, monitor: usize, step: Step, look: &mut Look) {
        let group = &self.nodes[node].groups[monitor];
        let (message, write) = match step {
            Step::Rows(rows) => {
                self.write_rows(node, monitor, rows);
                return self
                    .oracle
                    .see_records(monitor, &self.nodes[node].groups[monitor]);
            }
            Step::Post(PostChange::Send { message, text }) => {
                if group
                    .messages
                    .get(&message)
                    .is_some_and(|stored| stored.is_sent())
                {
                    return self.note_change(node, monitor);
                }
                (message, MessageWrite::Send(text))
            }
            Step::Post(PostChange::Edit { message, text }) => (message, MessageWrite::Edit(text)),
            Step::Page(PageChange::Begin {
                message,
                text,
                subjects,
                ..
            }) => {
                if group.messages[&message].page.is_some() {
                    return;
                }
                let mentioned = mentioned_in(&text);
                let Some(person) = mentioned.filter(|_| self.can_page(node, mentioned)) else {
                    return look.waiting.push((message, mentioned));
                };
                let pause = covering(group.pauses(), &subjects, self.clock(node))
                    .map(|pause| pause.created);
                (message, MessageWrite::Begin { person, pause })
            }
            Step::Page(PageChange::Resolve { message, .. }) => {
                if !group.unresolved.contains(&message) {
                    return;
                }
                (message, MessageWrite::Resolve)
            }
            Step::Page(PageChange::Acknowledge { message, by }) => {
                (message, MessageWrite::Acknowledge(by))
            }
            Step::Page(PageChange::Adopt { .. } | PageChange::Remind { .. }) => return,
        };
        self.write(node, monitor, Write::Message(message, write));
    }

    fn look_again(&mut self, node: usize, monitor: usize, since: SteadyTime) {
        let due = self.steady() + self.waits.retry;
        self.nodes[node]
            .process
            .agenda
            .note(self.group_ids[monitor].clone(), since, due);
        self.wake_job(node);
    }

    fn wake_job(&mut self, node: usize) {
        if !std::mem::replace(&mut self.nodes[node].process.is_job_awake, true) {
            self.schedule_in(1_000..12_000, Event::Job(node));
        }
    }
}
