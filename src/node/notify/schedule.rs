//! Decides when this node sends a notification. It does no I/O and reads no clock.
//!
//! Every node notes every message for its targets. The nodes that are up take turns, in an order that each calculates for
//! itself. A node that has sent records that in a register, and the others drop their notes when their turn comes. So no
//! node needs to know why another one is silent. A lost node delays a notification, and a partition may double it.

mod attempt;
#[cfg(test)]
mod simulation;
#[cfg(test)]
mod tests;

use std::collections::{BTreeSet, HashMap};
use std::time::Duration;

use chat_protocol::fact::targets::TargetId;
use chat_protocol::{MessageId, Origin, RoomKey, Seq, Ts, Uid};

use self::attempt::Outcome;
pub use self::attempt::{Attempt, MAIL_FRESH_US};
use super::options::{MAIL_PATIENCE, Waits};

/// Maximum notes. Beyond it, the oldest tenth is dropped.
const NOTES_MAX: usize = 100_000;

/// A note for somebody who is online looks this often in a turn whether the person has left.
const LOOKS_PER_TURN: u32 = 10;

/// Links that come and go delay a note by at most this many turns.
const UNSETTLED_TURNS_MAX: u32 = 3;

/// The pause after a failure doubles at most this often.
const DOUBLINGS_MAX: u32 = 5;

/// The notes of one queue go out together.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct QueueKey {
    pub uid: Uid,
    pub target: TargetId,
    /// `None` for mail, which lists the messages of all rooms.
    pub room: Option<RoomKey>,
}

/// A message that is due for a target.
#[derive(Clone, Debug, PartialEq)]
pub struct Note {
    /// The room as the user has it. For a direct conversation of a former guest account, the log has another.
    pub room: RoomKey,
    pub id: MessageId,
    pub origin: Origin,
    pub seq: Seq,
    pub ts: Ts,
    /// Whether it counts even if the user is no member of the room.
    pub reaches_outsider: bool,
}

pub struct Schedule {
    waits: Waits,
    own_name: String,
    /// The other nodes that are up.
    others: BTreeSet<String>,
    /// No turn begins before this time.
    settled: Ts,
    queues: HashMap<QueueKey, Queue>,
    /// Has each queue once, unless an attempt has its notes.
    wakeups: BTreeSet<(Ts, QueueKey)>,
    notes: usize,
    next_serial: u64,
}

#[derive(Default)]
struct Queue {
    /// The oldest first.
    entries: Vec<Entry>,
    /// When the first node's turn for the oldest entry began; `None` while that entry waits for the person.
    ready: Option<Ts>,
    /// When this node last saw the person online.
    present_at: Ts,
    /// The time that the registers name.
    not_before: Ts,
    /// This node's turns before this time are over.
    missed_before: Ts,
    failures: u32,
}

#[derive(Clone)]
struct Entry {
    serial: u64,
    noted: Ts,
    note: Note,
}

impl Schedule {
    pub fn new(own_name: String, waits: Waits, now: Ts) -> Schedule {
        Schedule {
            waits,
            own_name,
            others: BTreeSet::new(),
            settled: after(now, waits.settle),
            queues: HashMap::new(),
            wakeups: BTreeSet::new(),
            notes: 0,
            next_serial: 0,
        }
    }

    pub fn notes(&self) -> usize {
        self.notes
    }

    /// Returns when to call [`Schedule::due`].
    pub fn next_wakeup(&self) -> Option<Ts> {
        self.wakeups.first().map(|(at, _)| *at)
    }

    /// Takes the names of the other nodes that are up. After a change all turns begin anew, because two nodes would
    /// send at once if one counted by the old order and one by the new.
    pub fn set_others(&mut self, others: BTreeSet<String>, now: Ts) {
        if others == self.others {
            return;
        }
        let settled = match others.is_subset(&self.others) {
            true => now,
            false => after(now, self.waits.settle),
        };
        (self.settled, self.others) = (self.settled.max(settled), others);
        let wakeups = std::mem::take(&mut self.wakeups).into_iter();
        self.wakeups = wakeups.map(|(_, key)| (now, key)).collect();
    }

    /// Returns how many older notes were dropped to make room.
    pub fn add(&mut self, key: QueueKey, note: Note, now: Ts) -> usize {
        let dropped = match self.notes >= NOTES_MAX {
            true => self.drop_oldest(),
            false => 0,
        };
        let queue = self.queues.entry(key).or_insert_with_key(|key| {
            self.wakeups.insert((now, key.clone()));
            Queue::default()
        });
        queue.entries.push(Entry {
            serial: self.next_serial,
            noted: now,
            note,
        });
        self.next_serial += 1;
        self.notes += 1;
        dropped
    }

    /// Returns the attempts whose turn has come. Each must come back by [`Schedule::finish`].
    pub fn due(&mut self, now: Ts, is_present: impl Fn(&Uid) -> bool) -> Vec<Attempt> {
        let mut attempts = Vec::new();
        while self.next_wakeup().is_some_and(|at| at <= now)
            && let Some((_, key)) = self.wakeups.pop_first()
        {
            let Some(mut queue) = self.queues.remove(&key) else {
                continue;
            };
            let Some(oldest) = queue.entries.first() else {
                continue;
            };
            let ready = match queue.ready {
                Some(ready) => Ok(ready),
                None => {
                    queue.present_at = if is_present(&key.uid) {
                        now
                    } else {
                        queue.present_at
                    };
                    self.readiness(&key, oldest, queue.present_at, now)
                }
            };
            queue.ready = ready.ok();
            let at = ready.map(|ready| self.own_turn(&key, &queue, ready));
            match at {
                Ok(at) if at <= now => attempts.push(self.attempt(&key, &queue)),
                Ok(at) | Err(at) => _ = self.wakeups.insert((at, key.clone())),
            }
            self.queues.insert(key, queue);
        }
        attempts
    }

    /// Takes the result of an attempt.
    pub fn finish(&mut self, attempt: Attempt, now: Ts) {
        let turn = self.turn(&attempt.key);
        let Some(queue) = self.queues.get_mut(&attempt.key) else {
            return;
        };
        let (before, oldest) = (queue.entries.len(), queue.oldest());
        queue.entries.retain(|entry| !attempt.has_ended(entry));
        self.notes -= before - queue.entries.len();
        queue.ready = queue.ready.filter(|_| queue.oldest() == oldest);
        queue.not_before = queue.not_before.max(attempt.not_before);
        queue.missed_before = match attempt.outcome {
            Outcome::Failed => after(now, attempt.pause),
            // In the first half of its turn, a request still ends before the next node's begins.
            _ => Ts(now.0 - turn.as_micros() as i64 / 2),
        };
        queue.failures = match attempt.outcome {
            Outcome::Failed | Outcome::Held => queue.failures + 1,
            Outcome::Postponed if queue.oldest() == oldest => queue.failures,
            Outcome::Postponed | Outcome::Ended => 0,
        };
        match queue.entries.is_empty() {
            true => _ = self.queues.remove(&attempt.key),
            false => _ = self.wakeups.insert((now, attempt.key)),
        }
    }

    /// Returns when the first node's turn for this entry began. The error says when to look again.
    fn readiness(&self, key: &QueueKey, entry: &Entry, present_at: Ts, now: Ts) -> Result<Ts, Ts> {
        let waits = &self.waits;
        if key.room.is_none() {
            return Ok(after(entry.note.ts, waits.mail).max(entry.noted));
        }
        let earliest = after(entry.noted, waits.idle);
        let latest = after(entry.noted, waits.active).max(earliest);
        if now < earliest {
            Err(earliest)
        } else if now < latest && present_at == now {
            let pause = (waits.turn / LOOKS_PER_TURN).max(Duration::from_millis(10));
            Err(after(now, pause).min(latest))
        } else {
            Ok(present_at.clamp(earliest, latest))
        }
    }

    fn own_turn(&self, key: &QueueKey, queue: &Queue, ready: Ts) -> Ts {
        let patience = self.waits.turn.max(self.waits.settle) * UNSETTLED_TURNS_MAX;
        let settled = self.settled.min(after(ready, patience));
        let first_turn = ready.max(settled).max(queue.not_before);
        let own_turn = after(first_turn, self.delay(key));
        if self.others.is_empty() || own_turn >= queue.missed_before {
            return own_turn.max(queue.missed_before);
        }
        // The node keeps its place in a later round, so that it does not send in another node's turn.
        let round = self.turn(key) * (self.others.len() as u32 + 1);
        let round_us = (round.as_micros() as u64).max(1);
        let late_us = queue.missed_before.0.abs_diff(own_turn.0);
        Ts(own_turn.0 + late_us.next_multiple_of(round_us) as i64)
    }

    /// Returns the time from the first node's turn to that of this node.
    fn delay(&self, key: &QueueKey) -> Duration {
        let place = |node: &str| *blake3::hash(format!("{node} {}", key.uid).as_bytes()).as_bytes();
        let own = place(&self.own_name);
        let earlier = self.others.iter().filter(|other| place(other) < own);
        self.turn(key) * earlier.count() as u32
    }

    fn turn(&self, key: &QueueKey) -> Duration {
        match key.room {
            Some(_) => self.waits.turn,
            None => self.waits.turn * MAIL_PATIENCE,
        }
    }

    fn attempt(&self, key: &QueueKey, queue: &Queue) -> Attempt {
        let pause = self.waits.retry * 2u32.pow(queue.failures.min(DOUBLINGS_MAX));
        let gap = match key.room {
            Some(_) => self.waits.room,
            None => self.waits.mail_gap,
        };
        Attempt::new(
            key.clone(),
            queue.entries.clone(),
            self.delay(key),
            pause,
            gap,
        )
    }

    fn drop_oldest(&mut self) -> usize {
        let entries = self.queues.values().flat_map(|queue| &queue.entries);
        let mut serials: Vec<u64> = entries.map(|entry| entry.serial).collect();
        let dropped = serials.len() / 10;
        let (_, first_kept, _) = serials.select_nth_unstable(dropped);
        // An empty queue goes at its next wakeup.
        for queue in self.queues.values_mut() {
            let oldest = queue.oldest();
            queue.entries.retain(|entry| entry.serial >= *first_kept);
            queue.ready = queue.ready.filter(|_| queue.oldest() == oldest);
        }
        self.notes -= dropped;
        dropped
    }
}

impl Queue {
    fn oldest(&self) -> Option<u64> {
        self.entries.first().map(|entry| entry.serial)
    }
}

fn after(time: Ts, wait: Duration) -> Ts {
    Ts(time.0.saturating_add(wait.as_micros() as i64))
}
