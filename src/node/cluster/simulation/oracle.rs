//! Records which events the nodes have stored and acknowledged. Checks that the nodes lose no acknowledged event, and
//! agree in the end.

use std::collections::{BTreeMap, BTreeSet};

use chat_protocol::limits::CLOCK_AHEAD_MAX;
use chat_protocol::server::{Message, Place};
use chat_protocol::time::micros;
use chat_protocol::{Body, Event, MessageId, Nonce, Origin, RoomKey, Seq, Ts, Uid, VersionVector};

use super::world::World;
use crate::store::{Committed, NewEvent, Reader as StoreReader, WriteReceipt};

/// A new event that a node has acknowledged.
struct AckedEvent {
    new_event: NewEvent,
    position: Place,
    copies: u32,
    /// True if the only disk that had the event was restored to an earlier state. It is then no error if all nodes lack
    /// the event.
    lost_with_disk: bool,
}

pub struct Oracle {
    /// For each node, the last event of each log on its disk.
    durable: Vec<VersionVector>,
    /// For each node, the timestamps of the events that it has stored since its process started. When the node writes a
    /// new event, the event's timestamp must be later than all of these. The check ignores timestamps that are far
    /// ahead of the node's clock, because they come from a wrong clock.
    seen: Vec<BTreeSet<i64>>,
    acked: Vec<AckedEvent>,
    /// For each event, the id of the message that it creates or changes.
    written: BTreeMap<(Origin, Seq), MessageId>,
    /// Messages of which some events were lost for good when a disk was restored. Readers may still show the versions
    /// from before the loss.
    lost_messages: BTreeSet<MessageId>,
    violations: Vec<String>,
    clocks_were_wrong: bool,
}

impl Oracle {
    pub fn new(nodes: usize) -> Oracle {
        Oracle {
            durable: vec![VersionVector::new(); nodes],
            seen: vec![BTreeSet::new(); nodes],
            acked: Vec::new(),
            written: BTreeMap::new(),
            lost_messages: BTreeSet::new(),
            violations: Vec::new(),
            clocks_were_wrong: false,
        }
    }

    pub fn report(&mut self, what: String) {
        self.violations.push(what);
    }

    /// For a violation that lasts.
    pub fn report_once(&mut self, what: String) {
        if !self.violations.contains(&what) {
            self.report(what);
        }
    }

    pub fn violations(&self) -> &[String] {
        &self.violations
    }

    pub fn durable(&self, node: usize) -> &VersionVector {
        &self.durable[node]
    }

    pub fn all_hold_the_same(&self) -> bool {
        self.durable.iter().all(|held| *held == self.durable[0])
    }

    pub fn started(&mut self, node: usize, held: VersionVector) {
        self.durable[node] = held;
        self.seen[node].clear();
    }

    /// Records that a node's disk was restored to an earlier state. Events that only this disk had are lost for good.
    pub fn disk_restored(&mut self, node: usize) {
        for ((origin, seq), id) in &self.written {
            let mut others = (self.durable.iter().enumerate()).filter(|(other, _)| *other != node);
            if !others.any(|(_, held)| held.covers(origin, *seq)) {
                self.lost_messages.insert(id.clone());
            }
        }
        for acked in &mut self.acked {
            let Place { origin, seq, .. } = &acked.position;
            let elsewhere =
                |(other, held): (usize, &VersionVector)| other != node && held.covers(origin, *seq);
            let had_one = acked.copies == 1 && self.durable[node].covers(origin, *seq);
            acked.lost_with_disk |= had_one && !self.durable.iter().enumerate().any(elsewhere);
        }
    }

    /// Checks the events that a node has committed. `written` is the node's time when it wrote them, and `clock_error`
    /// is how far its clock is ahead of the true time, in microseconds.
    pub fn committed(
        &mut self,
        node: usize,
        written: Ts,
        clock_error: i64,
        committed: &[Committed],
    ) -> Vec<String> {
        self.clocks_were_wrong |= clock_error.abs() > micros(CLOCK_AHEAD_MAX / 2);
        let mut wrong = Vec::new();
        let counting = ..=(written + CLOCK_AHEAD_MAX).0;
        let seen = self.seen[node].range(counting).next_back().copied();
        for item in committed {
            let event = &item.event;
            let held = &mut self.durable[node];
            if event.seq != held.get(&event.origin) + 1 {
                wrong.push(format!(
                    "n{node} stored {}:{} behind a gap",
                    event.origin, event.seq
                ));
            }
            held.advance(&event.origin, event.seq);
            if let Some(id) = event.message_id() {
                self.written.insert((event.origin.clone(), event.seq), id);
            }
            if item.local && seen.is_some_and(|seen| event.ts.0 <= seen) {
                wrong.push(format!(
                    "n{node} wrote {}:{} before what it had stored",
                    event.origin, event.seq
                ));
            }
            self.seen[node].insert(event.ts.0);
        }
        wrong
    }

    /// Checks that as many disks have the event as the acknowledgement says.
    pub fn check_copies(&mut self, node: usize, placed: &WriteReceipt, copies: u32) {
        let Place { origin, seq, .. } = &placed.place;
        let have = self
            .durable
            .iter()
            .filter(|held| held.covers(origin, *seq))
            .count();
        if have < copies as usize || !self.durable[node].covers(origin, *seq) {
            self.report(format!(
                "n{node} acknowledged {origin}:{seq} on {copies} disks, and {have} had it"
            ));
        }
    }

    pub fn acknowledged(&mut self, event: NewEvent, placed: &WriteReceipt, copies: u32) {
        self.acked.push(AckedEvent {
            new_event: event,
            position: placed.place.clone(),
            copies,
            lost_with_disk: false,
        });
    }

    pub fn acknowledged_count(&self) -> usize {
        self.acked.len()
    }

    /// Checks everything that must be true after the faults, and returns the errors.
    pub fn check_all(world: &World) -> Vec<String> {
        let oracle = &world.oracle;
        let mut wrong = oracle.violations.clone();
        let stores: Vec<&StoreReader> = world
            .nodes
            .iter()
            .filter_map(|node| node.process.as_ref().map(|process| process.store.reader()))
            .collect();
        let dumps: Vec<String> = stores.iter().map(|store| store.dump().unwrap()).collect();
        for (node, dump) in dumps.iter().enumerate() {
            if *dump != dumps[0] {
                wrong.push(format!(
                    "n{node} and n0 do not say the same:\n{}",
                    diff_lines(&dumps[0], dump)
                ));
            }
        }
        let log = Log::read(stores[0], &mut wrong);
        wrong.extend(log.check_messages(stores[0]));
        wrong.extend(oracle.lost_events(&log));
        if !oracle.clocks_were_wrong {
            wrong.extend(oracle.check_order(stores[0]));
        }
        for (number, reader) in world.readers.iter().enumerate() {
            wrong.extend(
                reader
                    .violations
                    .iter()
                    .map(|what| format!("reader {number}: {what}")),
            );
            let mut there = log.room(stores[0], &reader.room);
            let mut shown = reader.messages.clone();
            there.retain(|id, _| !oracle.lost_messages.contains(id));
            shown.retain(|id, _| !oracle.lost_messages.contains(id));
            if there != shown {
                let missing: Vec<_> = there
                    .keys()
                    .filter(|id| !reader.messages.contains_key(*id))
                    .collect();
                let seen = there
                    .iter()
                    .filter_map(|(id, m)| Some((m, reader.messages.get(id)?)));
                let differ: Vec<_> = seen.filter(|(m, seen)| m != seen).collect();
                wrong.push(format!("reader {number} does not see the room as it is; missing {missing:?}, different {differ:?}"));
            }
        }
        wrong
    }

    fn lost_events(&self, log: &Log) -> Vec<String> {
        let is_there = |acked: &&AckedEvent| {
            log.nonces
                .contains(&(acked.new_event.uid.clone(), acked.new_event.nonce.clone()))
        };
        let lost = self
            .acked
            .iter()
            .filter(|acked| !acked.lost_with_disk && !is_there(acked));
        let say = |acked: &AckedEvent| {
            let AckedEvent {
                new_event: event,
                position: place,
                copies,
                ..
            } = acked;
            format!(
                "{}/{} was acknowledged at {}:{} on {copies} disks, and is lost",
                event.uid, event.nonce, place.origin, place.seq
            )
        };
        lost.map(say).collect()
    }

    /// Checks that a writer's messages in a room are in the order in which they were written.
    fn check_order(&self, store: &StoreReader) -> Vec<String> {
        let mut last: BTreeMap<(Uid, RoomKey), Ts> = BTreeMap::new();
        let mut wrong = Vec::new();
        for acked in self.acked.iter().filter(|acked| !acked.lost_with_disk) {
            let Body::Message { .. } = acked.new_event.body else {
                continue;
            };
            let id = MessageId::new(&acked.new_event.uid, &acked.new_event.nonce);
            let Some(message) = store.message(&id).unwrap() else {
                continue;
            };
            let key = (acked.new_event.uid.clone(), acked.new_event.room.clone());
            if last.get(&key).is_some_and(|last| *last >= message.ts) {
                wrong.push(format!("{id} stands before what its writer said earlier"));
            }
            last.insert(key, message.ts);
        }
        wrong
    }
}

/// All events of a store. From these events, the checks calculate which messages the store should return.
struct Log {
    events: Vec<Event>,
    nonces: BTreeSet<(Uid, Nonce)>,
}

impl Log {
    fn read(store: &StoreReader, wrong: &mut Vec<String>) -> Log {
        let mut events = Vec::new();
        for (origin, last) in store.held().unwrap().iter() {
            let log = store
                .events_after(origin, 0, usize::MAX, usize::MAX)
                .unwrap();
            let in_order = log.iter().zip(1..).all(|(event, seq)| event.seq == seq);
            if !in_order || log.len() as u64 != last {
                wrong.push(format!("{origin} has gaps"));
            }
            events.extend(log.iter().map(|event| Event::clone(event)));
        }
        let nonces = events
            .iter()
            .map(|e| (e.uid.clone(), e.nonce.clone()))
            .collect();
        Log { events, nonces }
    }

    /// Returns the events without duplicates. An event that a writer has sent to several nodes can be in several logs;
    /// the result has the copy with the smallest `(ts, origin, seq)`.
    fn effective_events(&self) -> Vec<&Event> {
        let mut standing: BTreeMap<(&Uid, &Nonce), &Event> = BTreeMap::new();
        for event in &self.events {
            let stands = standing.entry((&event.uid, &event.nonce)).or_insert(event);
            if position(event) < position(stands) {
                *stands = event;
            }
        }
        standing.into_values().collect()
    }

    /// Checks that each message in the store equals the result of applying the message's events.
    fn check_messages(&self, store: &StoreReader) -> Vec<String> {
        let mut standing = self.effective_events();
        standing.sort_by_key(|event| position(event));
        let mut wrong = Vec::new();
        for event in &standing {
            let Body::Message { text, .. } = &event.body else {
                continue;
            };
            let id = MessageId::new(&event.uid, &event.nonce);
            let Some(found) = store.message(&id).unwrap() else {
                wrong.push(format!("{id} is in the log and nowhere else"));
                continue;
            };
            let mut text = Some(text.as_str().to_owned());
            let mut deleted = false;
            let mut reactions = BTreeMap::new();
            for update in standing
                .iter()
                .filter(|update| update.message_id().as_ref() == Some(&id))
            {
                match &update.body {
                    Body::Edit { text: edited, .. } => text = Some(edited.as_str().to_owned()),
                    Body::Delete { .. } => deleted = true,
                    Body::React { emoji, on, .. } => {
                        reactions.insert((emoji.clone(), update.uid.clone()), *on);
                    }
                    Body::Message { .. } | Body::Topic { .. } => {}
                }
            }
            let shown: usize = found.reactions.values().map(Vec::len).sum();
            let counted = if deleted {
                0
            } else {
                reactions.values().filter(|on| **on).count()
            };
            let text = text.filter(|_| !deleted);
            let place = (found.ts, found.origin.clone(), found.seq);
            if place != position(event)
                || found.text != text
                || found.deleted != deleted
                || shown != counted
            {
                wrong.push(format!(
                    "{id} should stand at {:?} as {text:?}, {counted} reactions, and is {found:?}",
                    position(event)
                ));
            }
        }
        wrong
    }

    fn room(&self, store: &StoreReader, room: &RoomKey) -> BTreeMap<MessageId, Message> {
        let messages = self
            .effective_events()
            .into_iter()
            .filter(|event| matches!(event.body, Body::Message { .. }));
        let found = messages.filter_map(|event| {
            store
                .message(&MessageId::new(&event.uid, &event.nonce))
                .unwrap()
        });
        let here = found.filter(|message| message.room == room.to_string());
        let plain = |mut message: Message| {
            message.late = false;
            (message.id.clone(), message)
        };
        here.map(plain).collect()
    }
}

fn position(event: &Event) -> (Ts, Origin, u64) {
    (event.ts, event.origin.clone(), event.seq)
}

/// Returns the lines in which the contents of two stores, written as text, differ.
fn diff_lines(one: &str, other: &str) -> String {
    let one: BTreeSet<&str> = one.lines().collect();
    let other: BTreeSet<&str> = other.lines().collect();
    let only = one.difference(&other).map(|line| format!("  n0: {line}"));
    let only_other = other
        .difference(&one)
        .map(|line| format!("  other: {line}"));
    only.chain(only_other)
        .take(12)
        .collect::<Vec<_>>()
        .join("\n")
}
