//! Simulated users who write. Each one waits for the response to an event before sending the next. If no response
//! comes, the user sends the event again with the same nonce, to a random node. The field `after` of each event holds
//! the latest timestamp of the user's earlier events in the room. The node must give the new event a later timestamp.

use std::collections::BTreeMap;
use std::time::Duration;

use chat_common::rng::Rng;
use chat_protocol::{Body, MessageId, Nonce, RoomKey, RoomName, Text, Ts, Uid, UserName};

use crate::store::NewEvent;

/// If a writer gets no response within this time, it sends the event again.
const RESPONSE_TIMEOUT: Duration = Duration::from_millis(1_500);

/// A new event that is not acknowledged yet.
pub struct PendingWrite {
    pub new_event: NewEvent,
    /// The number of the last attempt.
    pub attempt: u64,
    pub retry_at: Duration,
}

pub struct Writer {
    pub uid: Uid,
    name: UserName,
    count: u32,
    attempts: u64,
    pub pending: Option<PendingWrite>,
    pub next_at: Duration,
    /// For each room, the latest timestamp among the writer's acknowledged events. The writer's next event there must
    /// get a later one.
    seen: BTreeMap<RoomKey, Ts>,
}

pub fn rooms() -> [RoomKey; 2] {
    ["lobby", "ops"].map(|name| RoomKey::Room(RoomName::parse(name).unwrap()))
}

impl Writer {
    pub fn new(number: usize) -> Writer {
        Writer {
            uid: Uid::parse(&format!("writer{number}")).unwrap(),
            name: UserName::parse(&format!("w{number}")).unwrap(),
            count: 0,
            attempts: 0,
            pending: None,
            next_at: Duration::ZERO,
            seen: BTreeMap::new(),
        }
    }

    /// Returns the next event to write. `known` lists the existing messages and their rooms.
    pub fn next_event(&mut self, chance: &mut Rng, known: &[(MessageId, RoomKey)]) -> NewEvent {
        self.count += 1;
        let nonce = Nonce::parse(&format!("{}", self.count)).unwrap();
        let room = chance.pick(&rooms()).clone();
        let mine: Vec<_> = known
            .iter()
            .filter(|(id, _)| id.uid() == self.uid)
            .collect();
        let (room, body) = match chance.below(10) {
            0 | 1 if !mine.is_empty() => {
                let (id, room) = (*chance.pick(&mine)).clone();
                let text = Text::parse(&format!("edit {}", self.count)).unwrap();
                (room, Body::Edit { id, text })
            }
            2 if !mine.is_empty() => {
                let (id, room) = (*chance.pick(&mine)).clone();
                (room, Body::Delete { id })
            }
            3 | 4 if !known.is_empty() => {
                let recent = &known[known.len().saturating_sub(6)..];
                let (id, room) = chance.pick(recent).clone();
                let emoji = (*chance.pick(&["👍", "🎉"])).to_owned();
                let on = !chance.one_in(3);
                (room, Body::React { id, emoji, on })
            }
            5 if chance.one_in(2) => {
                let topic = format!("topic {} of {}", self.count, self.uid);
                (room, Body::Topic { topic })
            }
            _ => {
                let text = Text::parse(&format!("{} {}", self.uid, self.count)).unwrap();
                let reply_to = None;
                (room, Body::Message { text, reply_to })
            }
        };
        let after = self.seen.get(&room).copied();
        NewEvent {
            room,
            uid: self.uid.clone(),
            name: self.name.clone(),
            nonce,
            body,
            after,
        }
    }

    /// Returns the pending event and the number of the attempt, if it is time to send the event. Creates a new event if
    /// none is pending.
    pub fn attempt(
        &mut self,
        now: Duration,
        chance: &mut Rng,
        known: &[(MessageId, RoomKey)],
    ) -> Option<(u64, NewEvent)> {
        if self.pending.is_none() {
            if now < self.next_at {
                return None;
            }
            let event = self.next_event(chance, known);
            self.pending = Some(PendingWrite {
                new_event: event,
                attempt: 0,
                retry_at: now,
            });
        }
        let open = self.pending.as_mut()?;
        if now < open.retry_at {
            return None;
        }
        self.attempts += 1;
        open.attempt = self.attempts;
        open.retry_at = now + RESPONSE_TIMEOUT;
        Some((open.attempt, open.new_event.clone()))
    }

    /// Postpones the pending event after a temporary refusal; the next attempt goes to a random node.
    pub fn postpone(&mut self, at: Duration) {
        if let Some(open) = &mut self.pending {
            open.retry_at = at;
        }
    }

    /// Finishes the pending event after an acknowledgement or a permanent refusal.
    pub fn finish(&mut self, next_at: Duration, acknowledged: Option<Ts>) -> Option<NewEvent> {
        let open = self.pending.take()?;
        self.next_at = next_at;
        if let Some(ts) = acknowledged {
            let seen = self.seen.entry(open.new_event.room.clone()).or_default();
            *seen = (*seen).max(ts);
        }
        Some(open.new_event)
    }
}
