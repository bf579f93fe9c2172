//! Simulates nodes in memory, without sockets or waiting, to count the frames between them. All random numbers come
//! from a seed, so each run of a test is the same. [`crate::cluster::simulation`] tests the effects of faults.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use chat_common::rng::Rng;
use chat_protocol::peer::PeerFrame;
use chat_protocol::text::Text;
use chat_protocol::time::SteadyTime;
use chat_protocol::{
    Body, Event, Nonce, Origin, RoomKey, RoomName, Seq, Ts, Uid, UserName, VersionVector,
};

use super::{Effect, LinkId, Replication};

pub fn origin(node: usize) -> Origin {
    Origin::parse(&format!("n{node}-0000")).unwrap()
}

pub fn event(origin: &Origin, seq: Seq) -> Arc<Event> {
    Arc::new(Event {
        origin: origin.clone(),
        seq,
        ts: Ts(i64::try_from(seq).unwrap()),
        room: RoomKey::Room(RoomName::parse("lobby").unwrap()),
        uid: Uid::parse("k7q2m4").unwrap(),
        name: UserName::parse("alice").unwrap(),
        nonce: Nonce::parse(&format!("{origin}/{seq}")).unwrap(),
        body: Body::Message {
            text: Text::parse("hello").unwrap(),
            reply_to: None,
        },
    })
}

/// A node's disk and its replication core.
pub struct TestNode {
    pub disk: BTreeMap<Origin, Vec<Arc<Event>>>,
    pub core: Replication,
    /// Events that the store has received but not committed.
    queue: VecDeque<Vec<Arc<Event>>>,
    pub ingested: usize,
}

pub struct TestCluster {
    pub now: SteadyTime,
    pub rng: Rng,
    pub nodes: Vec<TestNode>,
    /// Frames in transit. The key is the arrival time and the order of sending; the value is the receiving node, the
    /// link and the frame.
    in_transit: BTreeMap<(SteadyTime, u64), (usize, LinkId, PeerFrame)>,
    /// The latest arrival time in each direction of a link. A frame that is sent later must not arrive earlier, because
    /// links keep the order.
    arrivals: BTreeMap<(usize, LinkId), SteadyTime>,
    /// The open links. The key is the pair of nodes that a link connects.
    pub links: BTreeMap<(usize, usize), LinkId>,
    sent: u64,
    pub frames_seen: BTreeMap<&'static str, usize>,
}

impl TestCluster {
    pub fn new(seed: u64, nodes: usize) -> TestCluster {
        let node = |n| TestNode {
            disk: BTreeMap::new(),
            core: Replication::new(origin(n), VersionVector::new(), 2),
            queue: VecDeque::new(),
            ingested: 0,
        };
        TestCluster {
            now: SteadyTime::START,
            rng: Rng::new(seed),
            nodes: (0..nodes).map(node).collect(),
            in_transit: BTreeMap::new(),
            arrivals: BTreeMap::new(),
            links: BTreeMap::new(),
            sent: 0,
            frames_seen: BTreeMap::new(),
        }
    }

    pub fn link(&mut self, a: usize, b: usize) {
        let ends = (a.min(b), a.max(b));
        if self.links.contains_key(&ends) {
            return;
        }
        self.sent += 1;
        let link = LinkId(self.sent);
        self.links.insert(ends, link);
        for (node, other) in [ends, (ends.1, ends.0)] {
            let effects = self.nodes[node].core.link_up(self.now, link, origin(other));
            self.apply_effects(node, effects);
        }
    }

    pub fn held(&self, node: usize) -> VersionVector {
        let place = |(o, log): (&Origin, &Vec<_>)| (o.clone(), log.len() as Seq);
        self.nodes[node].disk.iter().map(place).collect()
    }

    pub fn write_event(&mut self, node: usize) {
        let of = origin(node);
        let seq = self.nodes[node].disk.get(&of).map_or(0, Vec::len) as Seq + 1;
        self.commit(node, vec![event(&of, seq)]);
    }

    /// Advances the time in steps of 10 ms.
    pub fn run(&mut self, time: Duration) {
        let end = self.now + time;
        while self.now < end {
            self.now += Duration::from_millis(10);
            while let Some(entry) = self.in_transit.first_entry() {
                if entry.key().0 > self.now {
                    break;
                }
                let (node, link, frame) = entry.remove();
                let effects = self.nodes[node].core.receive(self.now, link, frame);
                self.apply_effects(node, effects);
            }
            for node in 0..self.nodes.len() {
                // A real store commits all waiting events together. So this simulated store randomly commits either all
                // of them or none in this step.
                if !self.nodes[node].queue.is_empty() && self.rng.below(3) > 0 {
                    let events = self.nodes[node].queue.drain(..).flatten().collect();
                    self.store(node, events);
                }
                if self.now.since_start().as_millis().is_multiple_of(50) {
                    let effects = self.nodes[node].core.tick(self.now);
                    self.apply_effects(node, effects);
                }
            }
        }
    }

    /// Stores events of peers as the real store does: skips events that the node already has.
    fn store(&mut self, node: usize, events: Vec<Arc<Event>>) {
        let mut held = self.held(node);
        let mut new = Vec::new();
        for event in events {
            if held.covers(&event.origin, event.seq) {
                continue;
            }
            assert_eq!(event.seq, held.get(&event.origin) + 1, "a gap");
            held.advance(&event.origin, event.seq);
            new.push(event);
        }
        self.nodes[node].ingested += new.len();
        self.commit(node, new);
    }

    fn commit(&mut self, node: usize, events: Vec<Arc<Event>>) {
        for event in &events {
            let log = self.nodes[node].disk.entry(event.origin.clone());
            log.or_default().push(event.clone());
        }
        let effects = self.nodes[node].core.committed(self.now, &events);
        self.apply_effects(node, effects);
    }

    fn apply_effects(&mut self, node: usize, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::Send { to, frame } => self.send(node, to, frame),
                Effect::Ingest(events) => self.nodes[node].queue.push_back(events),
                Effect::Read {
                    to,
                    origin,
                    after,
                    limit,
                } => {
                    let log = self.nodes[node].disk.get(&origin).map_or(&[][..], |l| l);
                    let page = log.iter().skip(after as usize).take(limit);
                    let page = page.cloned().collect();
                    let core = &mut self.nodes[node].core;
                    let effects = core.served(self.now, to, origin, after, page);
                    self.apply_effects(node, effects);
                }
                Effect::Acknowledge(_) | Effect::Hash { .. } => {}
                Effect::Diverged { .. } => panic!("no disk has rotted"),
                Effect::OwnLogIsBehind { .. } => panic!("no disk was set back"),
            }
        }
    }

    fn send(&mut self, from: usize, link: LinkId, frame: PeerFrame) {
        *self.frames_seen.entry(frame_name(&frame)).or_default() += 1;
        let ends = self.links.iter().find(|(_, l)| **l == link);
        let Some((&(a, b), _)) = ends else {
            return;
        };
        let to = if from == a { b } else { a };
        let last = self.arrivals.entry((to, link)).or_default();
        let at = (self.now + Duration::from_millis(1 + self.rng.below(30))).max(*last);
        *last = at;
        self.sent += 1;
        self.in_transit.insert((at, self.sent), (to, link, frame));
    }

    /// Returns whether all nodes have the same logs.
    pub fn has_converged(&self) -> bool {
        self.nodes
            .iter()
            .all(|node| node.disk == self.nodes[0].disk)
    }
}

fn frame_name(frame: &PeerFrame) -> &'static str {
    match frame {
        PeerFrame::Vector { .. } => "vector",
        PeerFrame::Push { .. } => "push",
        PeerFrame::Stored { .. } => "stored",
        PeerFrame::Pull { .. } => "pull",
        PeerFrame::Range { .. } => "range",
        PeerFrame::Piece(_)
        | PeerFrame::Hello(_)
        | PeerFrame::Known { .. }
        | PeerFrame::Leaving {}
        | PeerFrame::Beat { .. }
        | PeerFrame::FactsAsk { .. }
        | PeerFrame::Facts { .. }
        | PeerFrame::PresenceAsk {}
        | PeerFrame::PresenceAll(_)
        | PeerFrame::Presence(_)
        | PeerFrame::SoftAsk { .. }
        | PeerFrame::Soft(_)
        | PeerFrame::Typing { .. }
        | PeerFrame::StatsAsk { .. }
        | PeerFrame::StatsAnswer { .. }
        | PeerFrame::Ping { .. }
        | PeerFrame::Pong { .. } => "other",
    }
}
