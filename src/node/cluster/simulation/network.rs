//! Simulates the links between nodes.
//!
//! If the network is cut in one direction, it drops all frames in that direction. After a while, both nodes notice this
//! and close the link. A bad network also loses, duplicates and reorders single frames. TCP never does that, but real
//! nodes cause the same effects: they drop frames when a queue is full, and send them again later.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use chat_common::rng::Rng;
use chat_protocol::peer::PeerFrame;

use crate::cluster::replication::LinkId;

/// Time without any data after which a node closes a link.
const NOTICED_AFTER: Duration = Duration::from_secs(5);

/// An event that reaches a node through the network.
pub enum Arrival {
    Up { link: LinkId, from: usize },
    Frame { link: LinkId, frame: PeerFrame },
    Down { link: LinkId },
}

/// A node's end of a link.
struct Endpoint {
    other: usize,
    link: LinkId,
    last_heard: Duration,
    last_arrival: Duration,
}

#[derive(Default)]
pub struct Network {
    /// The network drops all frames from the first node of each pair to the second.
    pub cut: BTreeSet<(usize, usize)>,
    /// Percentage of lost frames. Above zero, frames are also duplicated and reordered.
    pub loss: u64,
    ends: BTreeMap<(usize, usize), Endpoint>,
    in_transit: BTreeMap<(Duration, u64), (usize, Arrival)>,
    next_try: BTreeMap<(usize, usize), Duration>,
    last_number: u64,
}

impl Network {
    pub fn new(loss: u64) -> Network {
        Network {
            loss,
            ..Network::default()
        }
    }

    fn next_number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    pub fn is_connected(&self, a: usize, b: usize) -> bool {
        !self.cut.contains(&(a, b)) && !self.cut.contains(&(b, a))
    }

    /// Sends `frame` over a link of the node `from`. The network may lose the frame.
    pub fn send(
        &mut self,
        now: Duration,
        chance: &mut Rng,
        from: usize,
        link: LinkId,
        frame: &PeerFrame,
    ) {
        let end = |end: &&Endpoint| end.link == link;
        let mine = self.ends.range((from, 0)..(from + 1, 0)).map(|(_, e)| e);
        let Some(to) = mine.clone().find(end).map(|end| end.other) else {
            return;
        };
        if self.cut.contains(&(from, to)) || chance.percent(self.loss) {
            return;
        }
        let times = if self.loss > 0 && chance.percent(self.loss) {
            2
        } else {
            1
        };
        for _ in 0..times {
            let mut at = now + chance.millis(0, 5);
            if self.loss > 0 && chance.one_in(4) {
                at += chance.millis(0, 300);
            }
            if self.loss == 0
                && let Some(end) = self
                    .ends
                    .get_mut(&(to, from))
                    .filter(|end| end.link == link)
            {
                at = at.max(end.last_arrival);
                end.last_arrival = at;
            }
            let number = self.next_number();
            let frame = frame.clone();
            self.in_transit
                .insert((at, number), (to, Arrival::Frame { link, frame }));
        }
    }

    /// Returns everything that arrives up to `now`, in order. `is_up` says which nodes run. Pings are not simulated: a
    /// link stays alive as long as the other node runs and the network is not cut.
    pub fn step(
        &mut self,
        now: Duration,
        chance: &mut Rng,
        is_up: &[bool],
    ) -> Vec<(usize, Arrival)> {
        for ((at, other), end) in &mut self.ends {
            if is_up[*other] && !self.cut.contains(&(*other, *at)) {
                end.last_heard = now;
            }
        }
        let mut arrived = Vec::new();
        while let Some(entry) = self.in_transit.first_entry() {
            if entry.key().0 > now {
                break;
            }
            let (to, arrival) = entry.remove();
            if let Arrival::Frame { link, .. } = &arrival {
                let open =
                    |((at, _), end): (&(usize, usize), &Endpoint)| *at == to && end.link == *link;
                if !self.ends.iter().any(open) {
                    continue;
                }
            }
            arrived.push((to, arrival));
        }
        arrived.extend(self.give_up(now));
        arrived.extend(self.dial(now, chance, is_up));
        arrived
    }

    /// Closes a node's end of a link if the node has received nothing for `NOTICED_AFTER`, or if the other end is
    /// closed.
    fn give_up(&mut self, now: Duration) -> Vec<(usize, Arrival)> {
        let silent: Vec<(usize, usize)> = self
            .ends
            .iter()
            .filter(|((at, other), end)| {
                let closed = self
                    .ends
                    .get(&(*other, *at))
                    .is_none_or(|far| far.link != end.link);
                // A node learns that the other end is closed only if frames from there can still arrive.
                (closed && !self.cut.contains(&(*other, *at)))
                    || now >= end.last_heard + NOTICED_AFTER
            })
            .map(|(ends, _)| *ends)
            .collect();
        let mut downs = Vec::new();
        for ends in silent {
            if let Some(end) = self.ends.remove(&ends) {
                downs.push((ends.0, Arrival::Down { link: end.link }));
            }
        }
        downs
    }

    fn dial(&mut self, now: Duration, chance: &mut Rng, is_up: &[bool]) -> Vec<(usize, Arrival)> {
        let mut ups = Vec::new();
        for a in 0..is_up.len() {
            for b in a + 1..is_up.len() {
                let linked = self.ends.contains_key(&(a, b)) || self.ends.contains_key(&(b, a));
                let due = self.next_try.get(&(a, b)).is_none_or(|due| now >= *due);
                if linked || !due || !is_up[a] || !is_up[b] || !self.is_connected(a, b) {
                    continue;
                }
                self.next_try.insert((a, b), now + chance.millis(50, 1_000));
                let link = LinkId(self.next_number());
                for (at, other) in [(a, b), (b, a)] {
                    let end = Endpoint {
                        other,
                        link,
                        last_heard: now,
                        last_arrival: now,
                    };
                    self.ends.insert((at, other), end);
                    ups.push((at, Arrival::Up { link, from: other }));
                }
            }
        }
        ups
    }

    /// Returns the nodes to which this node has a link.
    pub fn linked(&self, node: usize) -> impl Iterator<Item = usize> {
        let mine = self.ends.range((node, 0)..(node + 1, 0));
        mine.map(|(_, end)| end.other)
    }

    /// Removes the node's ends of its links after its process has ended. The other nodes notice that later.
    pub fn process_ended(&mut self, node: usize) {
        self.ends.retain(|(at, _), _| *at != node);
    }

    /// Closes the node's ends of its links and returns their ids. New links open soon after.
    pub fn close_all(&mut self, node: usize) -> Vec<LinkId> {
        let mine = self.ends.range((node, 0)..(node + 1, 0));
        let links = mine.map(|(_, end)| end.link).collect();
        self.process_ended(node);
        links
    }

    /// Returns whether every pair of nodes has a link.
    pub fn is_whole(&self, nodes: usize) -> bool {
        self.ends.len() == nodes * (nodes - 1)
    }
}
