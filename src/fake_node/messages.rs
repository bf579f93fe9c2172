//! How the fake node stores, changes and reads messages.

use std::collections::BTreeMap;

use chat_protocol::requests::PIN;
use chat_protocol::requests::offline_copy::NEWEST_MAX;
use chat_protocol::server::{Message, MessageUpdate};
use chat_protocol::{ClientFrame, HistoryRange, MessageId, Nonce, Ts};
use serde::Deserialize;
use serde_json::{Value, json};

use super::{FakeNode, MORNING, Room, error, field, kind, origin, parse, uid, with};

/// The messages in a page if the request names no limit.
const DEFAULT_LIMIT: usize = 50;

impl FakeNode {
    pub(super) fn write(&mut self, request: &Value) -> Value {
        let room = self.label(request);
        let nonce = field::<Nonce>(request, "nonce");
        if !self.has_joined(&room) {
            return error("not_in_room");
        }
        if let Some(answer) = self.written.get(&nonce) {
            return answer.clone();
        }
        let answer = match kind(request) {
            "send" => self.send("alice", &room, request),
            "topic" => self.set_topic(&room, request),
            _ => self.change(&room, request),
        };
        self.written.insert(nonce, answer.clone());
        answer
    }

    /// Stores somebody's new message, and returns its acknowledgement.
    pub fn send(&mut self, from: &str, room: &str, request: &Value) -> Value {
        let id = MessageId::new(&uid(from), &field(request, "nonce"));
        let event = self.next_event(json!({
            "type": "new_message", "room": room, "id": id, "from": from, "uid": uid(from), "text": request["text"],
            "nonce": request["nonce"], "reply_to": request["reply_to"],
        }));
        let it = Message::deserialize(&event).unwrap();
        self.store(room, &it);
        if self.has_joined(room) {
            self.tell(event);
        } else if it.text.as_ref().is_some_and(|text| text.contains("@alice")) {
            self.tell_watcher(json!({"type": "mentioned", "message": it}));
        }
        json!({"type": "sent", "nonce": it.nonce, "room": room, "id": id, "ts": it.ts, "origin": it.origin, "seq": it.seq, "copies": 1})
    }

    fn set_topic(&mut self, room: &str, request: &Value) -> Value {
        assert!(!room.starts_with('@'), "a conversation has no topic");
        self.room(room).topic = field(request, "topic");
        let event = self.next_event(
            json!({"type": "topic", "room": room, "topic": request["topic"], "user": "alice"}),
        );
        self.tell(event.clone());
        event
    }

    /// Applies an edit, a deletion or a reaction. A change that the client should not have sent fails the test.
    fn change(&mut self, room: &str, request: &Value) -> Value {
        let id: MessageId = field(request, "id");
        let mut event = self.next_event(json!({"type": "message_update", "room": room, "id": id}));
        let message = self.rooms[room].message(&id).filter(|it| !it.deleted);
        let message = message.unwrap_or_else(|| panic!("there is no message for {request}"));
        match kind(request) {
            "edit" => {
                event["text"] = request["text"].clone();
                event["edited"] = event["ts"].clone();
            }
            "delete" => event["deleted"] = json!(true),
            _ => {
                let mut reactions = message.reactions.clone();
                let emoji = field(request, "emoji");
                let is_change = if field(request, "on") {
                    reactions.insert(emoji, vec!["alice".to_owned()]).is_none()
                } else {
                    reactions.remove::<String>(&emoji).is_some()
                };
                assert!(is_change, "{request} changes nothing");
                event["reactions"] = json!(reactions);
            }
        }
        let update = MessageUpdate::deserialize(&event).unwrap();
        self.apply(&update);
        self.tell(event);
        json!({"type": "ok", "ts": update.ts, "origin": update.origin, "seq": update.seq})
    }

    /// Gives the event the next place in the log.
    fn next_event(&mut self, mut event: Value) -> Value {
        let seq = self.stored.get(&origin()) + 1;
        self.stored.advance(&origin(), seq);
        event["origin"] = json!(origin());
        event["seq"] = json!(seq);
        with(event, "ts", json!(MORNING.0 + seq.cast_signed()))
    }

    pub fn store(&mut self, room: &str, message: &Message) {
        self.stored.advance(&message.origin, message.seq);
        let messages = &mut self.room(room).messages;
        match messages.binary_search_by(|it| (it.ts, &it.id).cmp(&(message.ts, &message.id))) {
            Ok(at) => messages[at] = message.clone(),
            Err(at) => messages.insert(at, message.clone()),
        }
    }

    pub(super) fn apply(&mut self, update: &MessageUpdate) {
        self.stored.advance(&update.origin, update.seq);
        if let Some(room) = self.rooms.get_mut(&update.room)
            && let Some(message) = room.messages.iter_mut().rfind(|it| it.id == update.id)
        {
            message.apply(update);
            room.changed.insert(update.id.clone(), update.seq);
        }
    }

    pub(super) fn history(&mut self, request: &Value) -> Value {
        let ClientFrame::History { range, limit, .. } = parse(request) else {
            unreachable!("{request}");
        };
        let name = self.label(request);
        let since = request.get("since").map(|_| self.stored.clone());
        let room = self.room(&name);
        let (messages, more) = room.page(&range, limit);
        let other = room
            .partner(&name)
            .map(|(_, uid)| json!({"uid": uid, "here": true}));
        json!({"type": "history", "room": name, "with": other, "messages": messages, "more": more, "since": since})
    }

    pub(super) fn linked_message(&mut self, request: &Value) -> Value {
        let id: MessageId = field(request, "id");
        match self.rooms.values().find_map(|room| room.message(&id)) {
            Some(message) => json!({"type": "linked_message", "message": message}),
            None => error("no_such_message"),
        }
    }

    pub(super) fn threads(&mut self, request: &Value) -> Value {
        let name = self.label(request);
        let ids = field::<Vec<MessageId>>(request, "ids");
        let room = self.room(&name);
        let mut roots = BTreeMap::new();
        let mut replies = BTreeMap::<_, Vec<_>>::new();
        for message in &room.messages {
            let Some(answered) = &message.reply_to else {
                continue;
            };
            let root = roots.get(answered).copied();
            if let Some(root) = root.or_else(|| room.message(answered).map(|it| &it.id)) {
                roots.insert(&message.id, root);
                if !message.deleted {
                    replies.entry(root).or_default().push(message);
                }
            }
        }
        roots.retain(|reply, _| ids.contains(reply));
        replies.retain(|root, _| ids.contains(root) || roots.values().any(|it| it == root));
        let threads = replies.iter().map(|(root, replies)| {
            let people = BTreeMap::from_iter(replies.iter().map(|it| (&it.uid, &it.from)));
            let people = people.iter().map(|(uid, name)| json!({"name": name, "uid": uid}));
            json!({"id": root, "replies": replies.len(), "people": Value::from_iter(people), "last": replies.last().unwrap().ts})
        });
        json!({"type": "threads", "room": name, "threads": Value::from_iter(threads), "roots": roots})
    }

    pub(super) fn pins(&mut self, request: &Value) -> Value {
        let name = self.label(request);
        let messages = self.room(&name).messages.iter().rev();
        let pinned = Vec::from_iter(messages.filter(|it| it.reactions.contains_key(PIN)));
        json!({"type": "pins", "room": name, "messages": pinned, "more": false})
    }

    /// Sends each room anew, as a real node does when the client's key is out of date.
    pub(super) fn offline_copy(&mut self, request: &Value) -> Value {
        let rooms = field::<Vec<String>>(request, "rooms").into_iter().filter_map(|name| {
            let (messages, more) = page(&self.rooms.get(&name)?.messages, &HistoryRange::Newest, NEWEST_MAX);
            let from = if more { messages[0].ts } else { Ts(0) };
            Some(json!({"room": name, "reset": {"key": name, "from": from, "saved": []}, "messages": messages}))
        });
        json!({"type": "offline_copy", "persist": false, "rooms": Value::from_iter(rooms), "since": self.stored})
    }
}

impl Room {
    pub(super) fn message(&self, id: &MessageId) -> Option<&Message> {
        self.messages.iter().find(|message| message.id == *id)
    }

    pub(super) fn page(&self, range: &HistoryRange, limit: Option<usize>) -> (Vec<Message>, bool) {
        let HistoryRange::Since(held) = range else {
            return page(&self.messages, range, limit.unwrap_or(DEFAULT_LIMIT));
        };
        let is_missed =
            |it: &&Message| !held.covers(&it.origin, *self.changed.get(&it.id).unwrap_or(&it.seq));
        (
            self.messages.iter().filter(is_missed).cloned().collect(),
            false,
        )
    }
}

/// Returns a page of the history `all`, and whether more messages lie beyond it.
pub fn page(all: &[Message], range: &HistoryRange, limit: usize) -> (Vec<Message>, bool) {
    let mut all = Vec::from_iter(all);
    all.sort_by_key(|it| it.ts);
    let copy = |part: &[&Message]| part.iter().copied().cloned().collect();
    let end = match range {
        HistoryRange::Newest => all.len(),
        HistoryRange::Before(ts) => all.partition_point(|it| it.ts < *ts),
        HistoryRange::UpTo(id) => all
            .iter()
            .position(|it| it.id == *id)
            .map_or(0, |at| at + 1),
        HistoryRange::After(ts) => {
            let later = &all[all.partition_point(|it| it.ts <= *ts)..];
            return (copy(&later[..limit.min(later.len())]), later.len() > limit);
        }
        HistoryRange::Since(_) => panic!("only a room knows which messages have changed"),
    };
    (copy(&all[end.saturating_sub(limit)..end]), end > limit)
}
