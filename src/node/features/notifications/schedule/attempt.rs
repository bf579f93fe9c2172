//! One turn of this node for one queue: the last checks, and what to record afterwards.

use std::collections::BTreeMap;
use std::time::Duration;

use chat_common::backoff::{ASKED_MAX, Backoff};
use chat_protocol::register::{Register, Sent};
use chat_protocol::soft::SoftRow;
use chat_protocol::{RoomKey, Ts, VersionVector};

use super::{Entry, Note, QueueKey};
use crate::clock::unless_future;

/// Older messages are not pushed.
const PUSH_FRESH: Duration = Duration::from_hours(1);

/// The same for mail, which may have to wait for an hour.
pub const MAIL_FRESH: Duration = PUSH_FRESH.saturating_mul(2);

#[derive(Clone)]
pub struct Attempt {
    pub key: QueueKey,
    /// The entries that have not ended.
    entries: Vec<Entry>,
    /// The queue's later entries are not part of this attempt.
    last_serial: u64,
    /// The time from the first node's turn to that of this node.
    delay: Duration,
    pub(super) backoff: Backoff,
    /// The pause after a success.
    gap: Duration,
    pub(super) not_before: Ts,
    pub(super) outcome: Outcome,
}

pub struct Checked {
    /// Whether to send the remaining notes now.
    pub is_due: bool,
    /// How many notes were dropped only because of their age.
    pub stale: usize,
}

#[derive(Clone, Copy)]
pub(super) enum Outcome {
    /// The node has sent nothing.
    Postponed,
    /// The notes are sent, or will never be.
    Ended,
    /// This node pauses for so long.
    Failed(Duration),
    /// The service has asked for a pause, which all nodes keep.
    Held,
}

impl Attempt {
    pub(super) fn new(
        key: QueueKey,
        entries: Vec<Entry>,
        delay: Duration,
        backoff: Backoff,
        gap: Duration,
    ) -> Attempt {
        Attempt {
            key,
            last_serial: entries.last().map_or(0, |entry| entry.serial),
            entries,
            delay,
            backoff,
            gap,
            not_before: Ts(0),
            outcome: Outcome::Postponed,
        }
    }

    pub fn notes(&self) -> impl Iterator<Item = &Note> {
        self.entries.iter().map(|entry| &entry.note)
    }

    /// Drops the notes that are too old, that a node has sent, or that `is_wanted` refuses. `read` reads a register
    /// from the store. `is_wanted` may move a note to its message's present position.
    pub fn check<E>(
        &mut self,
        now: Ts,
        read: impl Fn(&Register<Sent>) -> Result<Sent, E>,
        mut is_wanted: impl FnMut(&mut Note) -> Result<bool, E>,
    ) -> Result<Checked, E> {
        let target = &self.key.target;
        let held = read(&Register::whole_target(target))?.held_until();
        let mut not_before = unless_future(held, now + ASKED_MAX.max(self.gap));
        let mut by_room = BTreeMap::new();
        let mut kept = Vec::new();
        let mut stale = 0;
        for mut entry in self.entries.iter().cloned() {
            let note = &mut entry.note;
            if !by_room.contains_key(&note.room) {
                let sent = read(&Register::notify_sent(target, note.room.clone()))?;
                not_before = not_before.max(unless_future(sent.next_push(), now + self.gap));
                by_room.insert(note.room.clone(), sent);
            }
            let sent: &Sent = &by_room[&note.room];
            let is_open = |note: &Note| !sent.covers(&note.origin, note.seq);
            if is_open(note) && is_wanted(note)? && is_open(note) {
                if is_stale(&self.key, note, now) {
                    stale += 1;
                } else {
                    kept.push(entry);
                }
            }
        }
        // A later note has a later turn.
        let oldest = |entries: &[Entry]| entries.first().map(|entry| entry.serial);
        let is_due = !kept.is_empty()
            && oldest(&kept) == oldest(&self.entries)
            && not_before + self.delay <= now;
        self.entries = kept;
        self.not_before = not_before;
        Ok(Checked { is_due, stale })
    }

    /// Returns the rows that tell all nodes of the success.
    pub fn succeed(&mut self, now: Ts) -> Vec<SoftRow> {
        let mut by_room: BTreeMap<RoomKey, VersionVector> = BTreeMap::new();
        for Entry { note, .. } in &self.entries {
            let sent = by_room.entry(note.room.clone()).or_default();
            sent.advance(&note.origin, note.seq);
            // A node that restarts finds only the edited text, and takes it for the first one.
            if let Some((origin, seq)) = &note.edited_message {
                sent.advance(origin, *seq);
            }
        }
        self.give_up();
        self.not_before = now + self.gap;
        let target = &self.key.target;
        let mut rows = vec![match self.key.room.clone() {
            Some(room) => Register::notify_sent(target, room).next_push_row(self.not_before),
            None => Register::whole_target(target).held_row(self.not_before),
        }];
        for (room, sent) in by_room {
            let register = Register::notify_sent(target, room);
            rows.extend(
                sent.iter()
                    .map(|(origin, seq)| register.sent_row(origin, seq)),
            );
        }
        rows
    }

    /// Keeps the notes for another attempt. Returns the row that tells all nodes of the pause that the service asks for.
    pub fn fail(&mut self, now: Ts, retry_after: Option<Duration>) -> Option<SoftRow> {
        let pause = self.backoff.fail(retry_after);
        if retry_after.is_none() {
            self.outcome = Outcome::Failed(pause);
            return None;
        }
        self.outcome = Outcome::Held;
        self.not_before = now + pause;
        Some(Register::whole_target(&self.key.target).held_row(self.not_before))
    }

    /// Ends the notes on this node. The other nodes still have their turns.
    pub fn give_up(&mut self) {
        self.entries.clear();
        self.outcome = Outcome::Ended;
    }

    pub(super) fn has_ended(&self, entry: &Entry) -> bool {
        let kept = self
            .entries
            .binary_search_by_key(&entry.serial, |kept| kept.serial);
        entry.serial <= self.last_serial && kept.is_err()
    }
}

fn is_stale(key: &QueueKey, note: &Note, now: Ts) -> bool {
    let fresh = match key.room {
        Some(_) => PUSH_FRESH,
        None => MAIL_FRESH,
    };
    now.since(note.ts) > fresh
}
