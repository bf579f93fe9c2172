//! Makes `chat tail` print each message exactly once, including the messages that were sent while the client was
//! disconnected.

use std::collections::{HashSet, VecDeque};

use chat_client::ResumePoint;
use chat_protocol::server::{Gap, History, Message, MessageUpdate, Room};
use chat_protocol::{MessageId, VersionVector};

/// The ids of this many printed messages are remembered. A node sends a message again if its position in the room
/// changes, and `chat tail` must not print it twice.
const RECENT_IDS_MAX: usize = 65_536;

/// Maximum number of new messages that are held back while the client fetches earlier ones, which must be printed
/// first.
const WAITING_MAX: usize = 10_000;

/// Takes a room's frames in the order of their arrival, and returns the messages to print.
#[derive(Debug, Default)]
pub(super) struct TailDedup {
    held: ResumePoint,
    printed: RecentIds,
    /// New messages that arrived while the client was still fetching earlier ones. They are printed after the earlier
    /// ones.
    waiting: Vec<Message>,
}

#[derive(Debug, Default)]
struct RecentIds {
    ids: HashSet<MessageId>,
    in_order: VecDeque<MessageId>,
}

impl TailDedup {
    /// Sets the version vector of the room's first page. The caller adds older pages to that page's messages, and then
    /// passes all of them to [`unprinted`](TailDedup::unprinted).
    pub(super) fn start_at(&mut self, since: VersionVector) {
        self.held.since = since;
    }

    /// Returns those of `messages` that have not been printed yet.
    pub(super) fn unprinted(&mut self, messages: Vec<Message>) -> Vec<Message> {
        let mut unprinted = messages;
        unprinted.retain(|message| self.printed.insert(&message.id));
        unprinted
    }

    /// Takes the answer to a `join` after a reconnect, and returns the messages to print.
    pub(super) fn take_rejoin(&mut self, room: Room) -> Vec<Message> {
        let missed = self.missed_messages(&room.messages);
        self.held.take_room(&room, true);
        self.release_waiting(missed)
    }

    /// Takes a further page of missed messages, and returns the messages to print.
    pub(super) fn take_page(&mut self, page: History) -> Vec<Message> {
        let missed = self.missed_messages(&page.messages);
        self.held.take_page(&page);
        self.release_waiting(missed)
    }

    /// Takes a message that was just sent, and returns the messages to print. While the client still fetches earlier
    /// messages, the new one has to wait, and the result is empty.
    pub(super) fn take_live(&mut self, message: Message) -> Vec<Message> {
        self.held
            .take_live(&message.origin, message.seq, message.ts);
        if self.held.more && self.waiting.len() < WAITING_MAX {
            self.waiting.push(message);
            return Vec::new();
        }
        self.unprinted(vec![message])
    }

    /// Takes an update of a message, such as an edit. It is no new message, but it advances the position from which
    /// the client resumes after a reconnect.
    pub(super) fn take_update(&mut self, update: &MessageUpdate) {
        self.held.take_live(&update.origin, update.seq, update.ts);
    }

    pub(super) fn take_gap(&mut self, gap: &Gap) {
        self.held.take_gap(&gap.since);
    }

    /// Returns the unprinted messages of a page. Leaves out old messages that the page contains only because of an edit
    /// or a reaction.
    fn missed_messages(&mut self, page: &[Message]) -> Vec<Message> {
        let since = &self.held.since;
        let is_old = |m: &&Message| {
            is_changed(m) && (since.covers(&m.origin, m.seq) || since.has_retired(m.ts))
        };
        let missed = page.iter().filter(|m| !is_old(m)).cloned().collect();
        self.unprinted(missed)
    }

    fn release_waiting(&mut self, mut missed: Vec<Message>) -> Vec<Message> {
        if !self.held.more {
            let waiting = std::mem::take(&mut self.waiting);
            missed.extend(self.unprinted(waiting));
        }
        missed
    }
}

fn is_changed(message: &Message) -> bool {
    message.deleted || message.edited.is_some() || !message.reactions.is_empty()
}

impl RecentIds {
    /// Adds an id. Returns false if it was already there.
    fn insert(&mut self, id: &MessageId) -> bool {
        if !self.ids.insert(id.clone()) {
            return false;
        }
        self.in_order.push_back(id.clone());
        if self.in_order.len() > RECENT_IDS_MAX
            && let Some(oldest) = self.in_order.pop_front()
        {
            self.ids.remove(&oldest);
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use serde_json::{Value, json};

    use super::*;

    fn message(seq: u64) -> Value {
        json!({"room": "ops", "id": format!("aaaa.{seq}"), "from": "alice", "uid": "aaaa", "ts": seq * 10,
            "origin": "n1-a", "seq": seq, "text": "x", "nonce": seq.to_string()})
    }

    fn live(seq: u64) -> Message {
        serde_json::from_value(message(seq)).unwrap()
    }

    fn room(since: u64, messages: &[u64], more: bool) -> Room {
        let messages: Vec<Value> = messages.iter().map(|seq| message(*seq)).collect();
        serde_json::from_value(
            json!({"room": "ops", "topic": "", "private": false, "total": 1, "users": [],
            "messages": messages, "more": more, "since": {"n1-a": since}, "read": {}}),
        )
        .unwrap()
    }

    fn page(since: u64, messages: &[u64], more: bool) -> History {
        let messages: Vec<Value> = messages.iter().map(|seq| message(*seq)).collect();
        serde_json::from_value(json!({"room": "ops", "messages": messages, "more": more,
            "since": {"n1-a": since}}))
        .unwrap()
    }

    fn seqs(messages: &[Message]) -> Vec<u64> {
        messages.iter().map(|message| message.seq).collect()
    }

    #[test]
    fn chat_tail_prints_missed_messages_in_order_and_each_once() {
        let mut dedup = TailDedup::default();
        let first = room(5, &[4, 5], true);
        dedup.start_at(first.since);
        assert_eq!(seqs(&dedup.unprinted(first.messages)), [4, 5]);
        assert_eq!(seqs(&dedup.take_live(live(6))), [6]);
        assert_eq!(seqs(&dedup.take_rejoin(room(8, &[6, 7, 8], true))), [7, 8]);
        assert_eq!(seqs(&dedup.take_live(live(10))), [0; 0]);
        assert_eq!(seqs(&dedup.take_page(page(10, &[9, 10], false))), [9, 10]);
        assert_eq!(seqs(&dedup.take_live(live(11))), [11]);
    }

    #[test]
    fn a_message_stored_at_two_log_positions_is_printed_once() {
        let mut dedup = TailDedup::default();
        dedup.start_at(room(5, &[], false).since);
        let at_another_place = |seq: u64| {
            let mut again = live(seq);
            again.ts -= Duration::from_micros(5);
            again.seq = seq + 1;
            again.origin = chat_protocol::Origin::parse("n2-b").unwrap();
            again
        };
        assert_eq!(seqs(&dedup.take_live(live(6))), [6]);
        assert_eq!(seqs(&dedup.take_live(at_another_place(6))), [0; 0]);
        let mut answer = room(7, &[7], false);
        answer.messages.push(at_another_place(6));
        assert_eq!(seqs(&dedup.take_rejoin(answer)), [7]);
        let mut last = page(8, &[], false);
        last.messages.extend([at_another_place(7), live(8)]);
        assert_eq!(seqs(&dedup.take_page(last)), [8]);
        assert_eq!(seqs(&dedup.take_live(at_another_place(8))), [0; 0]);
    }

    #[test]
    fn an_old_message_that_was_changed_meanwhile_is_not_printed() {
        let mut dedup = TailDedup::default();
        dedup.start_at(room(5, &[], true).since);
        let mut answer = room(7, &[2, 6], false);
        answer.messages[0].edited = Some(chat_protocol::Ts(70));
        assert_eq!(seqs(&dedup.take_rejoin(answer)), [6]);
    }
}
