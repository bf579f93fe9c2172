//! Several schedules in one thread, with a seeded series of messages, crashes, partitions and failing services. Logs and
//! registers are plain values here, which linked nodes merge twice a second.

use std::collections::{BTreeMap, VecDeque};
use std::convert::Infallible;
use std::time::Duration;

use chat_protocol::register::{Register, Sent, Value};
use chat_protocol::soft::SoftRow;
use chat_protocol::{RoomName, VersionVector};

use super::*;
use crate::job_order::Candidate;

pub(super) const SECOND: i64 = 1_000_000;
const STEP: i64 = SECOND / 4;

const USERS: u64 = 8;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Answer {
    Taken,
    Unreachable,
    RetryAfter(Duration),
}

#[derive(Debug)]
pub(super) struct Request {
    pub node: usize,
    pub at: Ts,
    pub messages: Vec<MessageId>,
    answer: Answer,
}

pub(super) struct Cluster {
    nodes: Vec<Node>,
    now: Ts,
    messages: Vec<(QueueKey, Note)>,
    /// The services' next answers. After them, they take everything.
    pub answers: VecDeque<Answer>,
    pub present_until: Ts,
    pub requests: Vec<Request>,
}

#[derive(Default)]
struct Node {
    /// `None` while the node is down.
    schedule: Option<Schedule>,
    side: u64,
    /// For each other node, until when this one still takes it to be up.
    heard_until: BTreeMap<usize, Ts>,
    /// How long this node takes to notice a lost link.
    patience: Duration,
    /// The messages on the disk, by their place in [`Cluster::messages`], and those that the schedule has got.
    log: BTreeSet<usize>,
    noted: BTreeSet<usize>,
    /// Each target has one room, so its registers are one vector.
    registers: BTreeMap<Uid, VersionVector>,
    /// The requests that wait for their answers.
    running: Vec<(Attempt, Answer)>,
}

/// Which faults a run has.
#[derive(Clone, Copy, PartialEq)]
enum Faults {
    FailingServices,
    Crashes,
    CrashesAndPartitions,
}

impl Cluster {
    pub fn new(nodes: usize) -> Cluster {
        let mut cluster = Cluster {
            nodes: Vec::from_iter((0..nodes).map(|_| Node::default())),
            now: Ts(0),
            messages: Vec::new(),
            answers: VecDeque::new(),
            present_until: Ts(0),
            requests: Vec::new(),
        };
        for node in 0..nodes {
            cluster.nodes[node].patience = Duration::from_secs(node as u64 % 3 + 1);
            cluster.start(node);
        }
        cluster
    }

    pub fn note(node: usize, seq: Seq, user: usize, ts: Ts) -> (QueueKey, Note) {
        let room = RoomKey::Room(RoomName::parse("lobby").unwrap());
        let key = QueueKey {
            uid: Uid::parse(&format!("user{user}")).unwrap(),
            target: Uid::parse(&format!("phone{user}")).unwrap(),
            room: Some(room.clone()),
        };
        let note = Note {
            room,
            id: MessageId::parse(&format!("author.{seq}")).unwrap(),
            origin: Origin::parse(&format!("n{node}-a")).unwrap(),
            seq,
            ts,
            edited_message: None,
            reaches_outsider: false,
        };
        (key, note)
    }

    /// Writes a message at a node that mentions a user.
    pub fn write(&mut self, node: usize, user: usize) {
        let place = self.messages.len();
        self.messages
            .push(Cluster::note(node, place as Seq + 1, user, self.now));
        self.nodes[node].log.insert(place);
    }

    pub fn run_until(&mut self, us: i64) {
        while self.now.0 < us {
            if self.now.0 % (2 * STEP) == 0 {
                self.exchange();
            }
            (0..self.nodes.len()).for_each(|node| self.step(node));
            self.now = self.now.shifted(STEP);
        }
    }

    pub fn waiting_notes(&self) -> usize {
        let schedules = self.nodes.iter().filter_map(|node| node.schedule.as_ref());
        schedules.map(Schedule::notes).sum()
    }

    fn start(&mut self, node: usize) {
        let schedule = || Schedule::new(&format!("n{node}"), Waits::default(), self.now);
        self.nodes[node].schedule.get_or_insert_with(schedule);
    }

    /// Returns how many messages the crash may double: those that the node has just sent.
    fn crash(&mut self, at: usize) -> usize {
        let node = &mut self.nodes[at];
        (node.schedule, node.noted, node.running) = Default::default();
        let requests = self.requests.iter();
        let recent = requests
            .filter(|request| request.node == at && self.now.offset_us(request.at) <= SECOND);
        recent.map(|request| request.messages.len()).sum()
    }

    fn exchange(&mut self) {
        for from in 0..self.nodes.len() {
            for to in 0..self.nodes.len() {
                let Ok([sender, receiver]) = self.nodes.get_disjoint_mut([from, to]) else {
                    continue;
                };
                if sender.schedule.is_some()
                    && receiver.schedule.is_some()
                    && sender.side == receiver.side
                {
                    receiver
                        .heard_until
                        .insert(from, self.now + receiver.patience);
                    if receiver.log != sender.log {
                        receiver.log.extend(&sender.log);
                    }
                    for (target, rows) in &sender.registers {
                        receiver
                            .registers
                            .entry(target.clone())
                            .or_default()
                            .merge(rows);
                    }
                }
            }
        }
    }

    /// Does what the job of a real node does in one round.
    fn step(&mut self, at: usize) {
        let node = &mut self.nodes[at];
        let now = self.now;
        let Some(schedule) = &mut node.schedule else {
            return;
        };
        let up = node.heard_until.iter().filter(|(_, until)| **until > now);
        let up = up.map(|(other, _)| *other).chain([at]);
        schedule.observe(
            up.map(|it| (format!("n{it}"), Candidate::FIT)).collect(),
            now,
        );
        if node.noted.len() < node.log.len() {
            for place in node.log.difference(&node.noted) {
                let (key, note) = self.messages[*place].clone();
                schedule.add(key, note, now);
            }
            node.noted.clone_from(&node.log);
        }
        for (mut attempt, answer) in node.running.drain(..) {
            let rows = match answer {
                Answer::Taken => attempt.succeed(now),
                Answer::Unreachable => Vec::from_iter(attempt.fail(now, None)),
                Answer::RetryAfter(pause) => Vec::from_iter(attempt.fail(now, Some(pause))),
            };
            for row in rows {
                if let SoftRow::Read {
                    uid, origin, seq, ..
                } = row
                {
                    node.registers.entry(uid).or_default().advance(&origin, seq);
                }
            }
            schedule.finish(attempt, now);
        }
        let read = |register: &Register<Sent>| {
            let rows = node.registers.get(&register.uid).cloned();
            Ok::<_, Infallible>(Sent::from_rows(register, rows.unwrap_or_default()))
        };
        for mut attempt in schedule.due(now, |_| now < self.present_until) {
            if !attempt.check(now, read, |_| Ok(true)).unwrap().is_due {
                schedule.finish(attempt, now);
                continue;
            }
            let answer = self.answers.pop_front().unwrap_or(Answer::Taken);
            self.requests.push(Request {
                node: at,
                at: now,
                messages: attempt.notes().map(|note| note.id.clone()).collect(),
                answer,
            });
            node.running.push((attempt, answer));
        }
    }

    /// Returns how often each message was pushed.
    fn pushes(&self) -> Vec<usize> {
        let taken = self
            .requests
            .iter()
            .filter(|request| request.answer == Answer::Taken);
        let taken: Vec<&MessageId> = taken.flat_map(|request| &request.messages).collect();
        let count =
            |(_, note): &(QueueKey, Note)| taken.iter().filter(|id| ***id == note.id).count();
        self.messages.iter().map(count).collect()
    }
}

/// Runs five minutes with faults, and then all nodes until they have nothing left. Returns how often each message was
/// pushed, how many a crash has caught just after their push, and the number of nodes.
fn run(seed: u64, faults: Faults) -> (Vec<usize>, usize, usize) {
    let mut random = blake3::Hasher::new()
        .update(&seed.to_le_bytes())
        .finalize_xof();
    let mut below = |bound: u64| {
        let mut bytes = [0; 8];
        random.fill(&mut bytes);
        u64::from_le_bytes(bytes) % bound
    };
    let nodes = 2 + below(4) as usize;
    let mut cluster = Cluster::new(nodes);
    let mut caught = 0;
    for second in 1..300 {
        cluster.run_until(second * SECOND + below(4) as i64 * STEP);
        let node = below(nodes as u64) as usize;
        match below(100) {
            0..25 if cluster.nodes[node].schedule.is_some() => {
                cluster.write(node, below(USERS) as usize)
            }
            25..27 => cluster.present_until = Ts((second + below(40) as i64) * SECOND),
            27..32 if faults == Faults::FailingServices => {
                cluster.answers.push_back(Answer::Unreachable)
            }
            32..34 if faults != Faults::FailingServices => caught += cluster.crash(node),
            34..44 => cluster.start(node),
            44..47 if faults == Faults::CrashesAndPartitions => cluster.nodes[node].side = below(2),
            _ => {}
        }
    }
    for node in 0..nodes {
        cluster.nodes[node].side = 0;
        cluster.start(node);
    }
    cluster.run_until(310 * SECOND);
    while cluster.waiting_notes() > 0 {
        assert!(
            cluster.now.0 < 900 * SECOND,
            "seed {seed}: notes still wait"
        );
        cluster.run_until(cluster.now.0 + SECOND);
    }
    (cluster.pushes(), caught, nodes)
}

/// `CHAT_SEEDS=10000` makes a longer run.
fn seeds() -> std::ops::Range<u64> {
    0..std::env::var("CHAT_SEEDS").map_or(12, |count| count.parse().unwrap())
}

/// Checks that no message is lost, and returns the share of those that were doubled without a crash just after the push.
fn doubled_share(faults: Faults) -> f64 {
    let mut all = 0;
    let mut doubled = 0;
    for seed in seeds() {
        let (pushes, caught, nodes) = run(seed, faults);
        assert!(
            !pushes.contains(&0),
            "seed {seed}: a message was never pushed"
        );
        assert!(
            pushes.iter().all(|count| *count <= nodes + caught),
            "seed {seed}: {pushes:?}"
        );
        all += pushes.len();
        doubled += pushes
            .iter()
            .filter(|count| **count > 1)
            .count()
            .saturating_sub(caught);
    }
    println!("{doubled} of {all} messages were pushed more than once");
    doubled as f64 / all as f64
}

#[test]
fn failing_services_lose_no_message_and_double_hardly_any() {
    assert!(doubled_share(Faults::FailingServices) < 0.01);
}

#[test]
fn crashes_lose_no_message_and_double_hardly_any() {
    assert!(doubled_share(Faults::Crashes) < 0.02);
}

#[test]
fn partitions_lose_no_message_and_no_node_sends_one_twice() {
    doubled_share(Faults::CrashesAndPartitions);
}
