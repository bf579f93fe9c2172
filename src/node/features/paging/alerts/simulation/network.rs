//! Replication. A node's events, facts and rows travel separately, each in their order.

use std::rc::Rc;
use std::time::Duration;

use chat_protocol::Ts;
use chat_protocol::soft::SoftRow;

use super::disk::{MessageWrite, Write};
use super::node::State;
use super::trace::describe_write;
use super::world::{Event, NODES, World};

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Lane {
    Events,
    Facts,
    Rows,
}

/// Without faults, registers reach the other nodes within this time.
pub const ROWS_DELAY_MAX: Duration = Duration::from_secs(2);

pub const LANES: [Lane; 3] = [Lane::Events, Lane::Facts, Lane::Rows];

/// One node's writes in one lane.
#[derive(Default)]
pub struct Log {
    entries: Vec<Rc<Entry>>,
    /// The number of entries that each node has.
    copied: [usize; NODES],
}

struct Entry {
    monitor: usize,
    ts: Ts,
    write: Write,
    /// The rows of the other nodes that its node had. It passes them on, before its own.
    knew: [usize; NODES],
}

#[derive(Clone, Copy)]
pub struct Delivery {
    from: usize,
    to: usize,
    lane: Lane,
    until: usize,
}

impl World {
    pub fn are_linked(&self, one: usize, other: usize) -> bool {
        let is_reachable =
            |node: usize| self.nodes[node].state == State::Running && !self.nodes[node].is_isolated;
        one == other || (is_reachable(one) && is_reachable(other))
    }

    /// The other nodes fetch rows in pages, which may end anywhere.
    pub fn write_rows(&mut self, from: usize, monitor: usize, mut rows: Vec<SoftRow>) {
        if self.has_faults && self.chance.one_in(5) {
            let first = rows.drain(..self.chance.index(rows.len()));
            self.write(from, monitor, Write::Rows(first.collect()));
        }
        self.write(from, monitor, Write::Rows(rows));
    }

    /// Stores the write at its node, and sends it to the others.
    pub fn write(&mut self, from: usize, monitor: usize, write: Write) {
        let ts = self
            .clock(from)
            .max(self.nodes[from].latest_ts.just_after());
        let (lane, usual_delay_ms) = match &write {
            Write::Pause(_)
            | Write::Message(
                _,
                MessageWrite::Begin { .. } | MessageWrite::Defer(_) | MessageWrite::Resolve,
            ) => (Lane::Facts, 10..20),
            Write::Message(..) => (Lane::Events, 1..5),
            Write::Rows(_) => (Lane::Rows, 20..ROWS_DELAY_MAX.as_millis() as u64),
        };
        self.trace(Some(monitor), || {
            format!("n{from} writes {}", describe_write(&write))
        });
        self.last_write = self.now;
        let knew =
            std::array::from_fn(|other| self.nodes[other].logs[Lane::Rows as usize].copied[from]);
        let entry = Rc::new(Entry {
            monitor,
            ts,
            write,
            knew,
        });
        self.store(from, &entry);
        let log = &mut self.nodes[from].logs[lane as usize];
        log.entries.push(entry);
        let until = log.entries.len();
        for to in (0..NODES).filter(|to| *to != from) {
            let is_late = self.has_faults && self.chance.one_in(20);
            let longest = if is_late { 20_000 } else { usual_delay_ms.end };
            self.schedule_in(
                usual_delay_ms.start..longest,
                Event::Deliver(Delivery {
                    from,
                    to,
                    lane,
                    until,
                }),
            );
        }
    }

    /// Lets the nodes fetch what they have missed, each lane in two parts.
    pub fn catch_up(&mut self) {
        for from in 0..NODES {
            for to in (0..NODES).filter(|to| *to != from) {
                for lane in LANES {
                    let log = &self.nodes[from].logs[lane as usize];
                    let (copied, all) = (log.copied[to], log.entries.len());
                    if copied < all {
                        for until in [copied + self.chance.index(all - copied), all] {
                            self.schedule_in(
                                1..15_000,
                                Event::Deliver(Delivery {
                                    from,
                                    to,
                                    lane,
                                    until,
                                }),
                            );
                        }
                    }
                }
            }
        }
    }

    pub fn deliver(
        &mut self,
        Delivery {
            from,
            to,
            lane,
            until,
        }: Delivery,
    ) {
        if !self.are_linked(from, to) || self.nodes[to].stalled_lane == Some(lane) {
            return;
        }
        self.copy(from, to, lane, until);
    }

    fn copy(&mut self, from: usize, to: usize, lane: Lane, until: usize) {
        for place in self.nodes[from].logs[lane as usize].copied[to]..until {
            let log = &mut self.nodes[from].logs[lane as usize];
            log.copied[to] = place + 1;
            let mut entry = Rc::clone(&log.entries[place]);
            if lane == Lane::Rows {
                for third in (0..NODES).filter(|third| ![from, to].contains(third)) {
                    self.copy(third, to, lane, entry.knew[third]);
                }
            }
            // A row that has changed again comes only with its new value, and perhaps only in a later page.
            if let Write::Rows(rows) = &entry.write {
                let group = &self.nodes[from].groups[entry.monitor];
                let mut present = Vec::from_iter(rows.iter().map(|row| group.present(row)));
                if self.has_faults && self.chance.one_in(3) {
                    present.retain(|row| rows.contains(row));
                }
                entry = Rc::new(Entry {
                    write: Write::Rows(present),
                    ..*entry
                });
            }
            self.trace(Some(entry.monitor), || {
                format!("    n{to} gets n{from}'s {}", describe_write(&entry.write))
            });
            // Nothing tells the job of an event.
            if self.store(to, &entry) && lane != Lane::Events {
                self.note_change(to, entry.monitor);
            }
        }
    }

    fn store(&mut self, number: usize, entry: &Entry) -> bool {
        let node = &mut self.nodes[number];
        node.latest_ts = node.latest_ts.max(entry.ts);
        let has_changed = node.groups[entry.monitor].store(&entry.write, entry.ts);
        if has_changed {
            node.process.looks[entry.monitor].forget(self.now);
        }
        match &entry.write {
            Write::Message(nonce, _) => self.follow_page(number, entry.monitor, nonce),
            Write::Pause(_) => self.find_open_pages(number),
            Write::Rows(_) => {}
        }
        has_changed
    }
}
