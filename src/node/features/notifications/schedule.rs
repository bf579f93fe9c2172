//! Decides when this node sends a notification. It does no I/O and reads no clock.
//!
//! Every node notes every message for its targets. The nodes take turns by the [`JobOrder`]. A node that has sent records
//! that in a register, and the others drop their notes when their turn comes.

pub(super) mod attempt;
mod clock_step;
#[cfg(test)]
mod simulation;
#[cfg(test)]
mod tests;

use std::collections::{BTreeSet, HashMap};
use std::time::Duration;

use chat_common::backoff::Backoff;
use chat_protocol::fact::targets::TargetId;
use chat_protocol::{MessageId, Origin, RoomKey, Seq, Ts, Uid};

use self::attempt::{Attempt, Outcome};
use super::waits::{MAIL_PATIENCE, Waits};
use crate::job_order::{Candidates, JobOrder, Order, Turns};

/// Maximum notes. Beyond it, the oldest tenth is dropped.
const NOTES_MAX: usize = 100_000;

/// A note for somebody who is online looks this often in a turn whether the person has left.
const LOOKS_PER_TURN: u32 = 10;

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
    /// If `origin` and `seq` are those of an edit that mentions the user: the position of its message.
    pub edited_message: Option<(Origin, Seq)>,
    pub ts: Ts,
    /// Whether it counts even if the user is no member of the room.
    pub reaches_outsider: bool,
}

pub struct Schedule {
    waits: Waits,
    job_order: JobOrder,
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
    /// `None` unless the last attempt has failed.
    backoff: Option<Backoff>,
}

#[derive(Clone)]
struct Entry {
    serial: u64,
    noted: Ts,
    note: Note,
}

impl Schedule {
    pub fn new(own_name: &str, waits: Waits, now: Ts) -> Schedule {
        Schedule {
            waits,
            job_order: JobOrder::new(own_name, waits.settle, now),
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

    pub fn observe(&mut self, nodes: Candidates, now: Ts) {
        if !self.job_order.observe(nodes, now) {
            return;
        }
        let wakeups = std::mem::take(&mut self.wakeups).into_iter();
        self.wakeups = wakeups.map(|(_, key)| (now, key)).collect();
    }

    /// Returns how many older notes were dropped to make room.
    pub fn add(&mut self, key: QueueKey, note: Note, now: Ts) -> usize {
        let dropped = if self.notes >= NOTES_MAX {
            self.drop_oldest()
        } else {
            0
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
            match ready.and_then(|ready| self.own_turn(&key, &queue, ready, now)) {
                Ok(turns) => attempts.push(self.attempt(&key, &queue, turns)),
                Err(at) => _ = self.wakeups.insert((at, key.clone())),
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
        let before = queue.entries.len();
        let oldest = queue.oldest();
        queue.entries.retain(|entry| !attempt.has_ended(entry));
        self.notes -= before - queue.entries.len();
        queue.ready = queue.ready.filter(|_| queue.oldest() == oldest);
        queue.not_before = queue.not_before.max(attempt.not_before);
        queue.missed_before = match attempt.outcome {
            Outcome::Failed(pause) => now + pause,
            // In the first half of its turn, a request still ends before the next node's begins.
            _ => now - turn / 2,
        };
        queue.backoff = match attempt.outcome {
            Outcome::Failed(_) | Outcome::Held => Some(attempt.backoff),
            Outcome::Postponed if queue.oldest() == oldest => queue.backoff,
            Outcome::Postponed | Outcome::Ended => None,
        };
        if queue.entries.is_empty() {
            _ = self.queues.remove(&attempt.key);
        } else {
            _ = self.wakeups.insert((now, attempt.key));
        }
    }

    /// Returns when the first node's turn for this entry began. The error says when to look again.
    fn readiness(&self, key: &QueueKey, entry: &Entry, present_at: Ts, now: Ts) -> Result<Ts, Ts> {
        let waits = &self.waits;
        if key.room.is_none() {
            return Ok((entry.note.ts.min(entry.noted) + waits.mail).max(entry.noted));
        }
        let earliest = entry.noted + waits.idle;
        let latest = (entry.noted + waits.active).max(earliest);
        if now < earliest {
            Err(earliest)
        } else if now < latest && present_at == now {
            let pause = (waits.turn / LOOKS_PER_TURN).max(Duration::from_millis(10));
            Err((now + pause).min(latest))
        } else {
            Ok(present_at.clamp(earliest, latest))
        }
    }

    /// Succeeds if this node's turn has come. The error says when to look again.
    fn own_turn(&self, key: &QueueKey, queue: &Queue, ready: Ts, now: Ts) -> Result<Turns, Ts> {
        let turns = self
            .job_order
            .turns(Order::ForUser(&key.uid), self.turn(key));
        // Without a turn, the queue sleeps until the nodes change.
        let turns = turns.ok_or(Ts(i64::MAX))?;
        let first_turn = self
            .job_order
            .first_turn(ready, self.waits.turn)
            .max(queue.not_before);
        match turns.next(first_turn, queue.missed_before) {
            at if at <= now => Ok(turns),
            at => Err(at),
        }
    }

    fn turn(&self, key: &QueueKey) -> Duration {
        match key.room {
            Some(_) => self.waits.turn,
            None => self.waits.turn * MAIL_PATIENCE,
        }
    }

    fn attempt(&self, key: &QueueKey, queue: &Queue, turns: Turns) -> Attempt {
        let backoff = queue.backoff.unwrap_or(Backoff::new(self.waits.retry));
        let gap = match key.room {
            Some(_) => self.waits.room,
            None => self.waits.mail_gap,
        };
        Attempt::new(
            key.clone(),
            queue.entries.clone(),
            turns.delay,
            backoff,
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
