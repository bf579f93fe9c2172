//! Tests the client at a node that counts unread messages, and knows members, threads, pins and links.

mod catching_up;
mod commands_table;
mod failed_requests;
mod folded_replies;
mod following;
mod for_later;
mod groups;
mod idle;
mod notifications;
mod offline;
mod people;
mod reading_on;
mod room_list;
mod room_states;
mod second_factor;
mod sign_on;
mod threads;
mod typing;
mod urgent;
mod welcome;

use std::ops::{Deref, DerefMut};

use chat_client::{ClientEvent, Command};
use chat_protocol::requests::AnyFrame;
use chat_protocol::server::{Message, ServerFrame};
use chat_protocol::{ClientFrame, RoomRef};
use crossterm::event::KeyCode;
use serde_json::{Value, json};

use crate::model::event::Effect;
use crate::test_support::{TestClient, message, uid, user};

/// Alice's client, with the requests that the test has not answered yet.
struct Alice {
    client: TestClient,
    requests: Vec<Value>,
}

impl Deref for Alice {
    type Target = TestClient;

    fn deref(&self) -> &TestClient {
        &self.client
    }
}

impl DerefMut for Alice {
    fn deref_mut(&mut self) -> &mut TestClient {
        &mut self.client
    }
}

impl Alice {
    /// Returns a client that has just connected. These rooms were open at its last run.
    fn connected(rooms: &[&str]) -> Alice {
        let mut client = TestClient::restarted(110, 24, Vec::new(), rooms, None);
        client.has_released_node = false;
        client.state.opens_own_rooms = true;
        client.online("n1");
        Alice {
            client,
            requests: Vec::new(),
        }
    }

    /// Returns a client in the lobby, where alice has read these messages. Bob is online, and ivo and lena are not.
    fn in_lobby(messages: Vec<Message>) -> Alice {
        let mut alice = Alice::connected(&["lobby"]);
        let newest = messages.last().map_or(0, |message| message.seq);
        alice.joined("lobby", messages, false);
        alice.counted(json!([entry("lobby", 0, 0, None)]), newest);
        let people = [
            ("alice", "online"),
            ("bob", "online"),
            ("ivo", "offline"),
            ("lena", "offline"),
        ];
        let people = people
            .map(|(name, presence)| json!({"name": name, "uid": uid(name), "presence": presence}));
        alice.answer("directory", json!({"type": "directory", "people": people, "apps": [uid("cron"), uid("alertmanager")]}));
        alice.answer(
            "room_members",
            json!({"type": "room_members", "room": "lobby", "members": people}),
        );
        alice.has_sent_read();
        alice
    }

    /// Like [`Alice::in_lobby`], on a screen of 80 by 24 and at a node of version 0.4.0. Alice and ivo are `@oncall`.
    fn with_calls(messages: Vec<Message>) -> Alice {
        let mut alice = Alice::in_lobby(messages);
        alice.state.size = (80, 24);
        alice.answer_first_requests(preferences());
        alice
    }

    fn answer_first_requests(&mut self, preferences: Value) {
        self.answer("preferences", preferences);
        let oncall = json!({"name": "oncall", "members": [named("alice"), named("ivo")]});
        self.answer("groups", json!({"type": "groups", "groups": [oncall]}));
        self.answer(
            "followed_threads",
            json!({"type": "followed_threads", "threads": []}),
        );
        self.answer(
            "urgent_messages",
            json!({"type": "urgent_messages", "messages": []}),
        );
    }

    /// Refuses the oldest request of this type.
    #[track_caller]
    fn refuse(&mut self, kind: &str, code: &str, why: &str) {
        self.answer(kind, json!({"type": "error", "code": code, "message": why}));
    }

    /// Returns how often the bell has rung since the effects were last taken.
    fn bells(&mut self) -> usize {
        self.take_effects()
            .iter()
            .filter(|effect| **effect == Effect::Bell)
            .count()
    }

    fn looks_away(&mut self) {
        self.handle_event(crate::model::event::TuiEvent::Focus(false));
    }

    /// Removes and returns the oldest unanswered request of this type.
    fn request(&mut self, kind: &str) -> Option<Value> {
        while !self.state.requests.outgoing.is_empty() {
            let request = self.client.extension_request();
            self.requests.push(request);
        }
        let at = self
            .requests
            .iter()
            .position(|request| request["type"] == kind)?;
        Some(self.requests.remove(at))
    }

    /// Answers the oldest request of this type, and returns that request.
    #[track_caller]
    fn answer(&mut self, kind: &str, mut frame: Value) -> Value {
        let request = self
            .request(kind)
            .unwrap_or_else(|| panic!("no {kind} among {:?}", self.requests));
        frame["re"] = request["re"].clone();
        self.hear(frame);
        request
    }

    fn hear(&mut self, frame: Value) {
        self.receive_any(AnyFrame::decode(&frame.to_string()).unwrap());
    }

    /// Answers `unread` with counts that include the events up to `seq`.
    #[track_caller]
    fn counted(&mut self, rooms: Value, seq: u64) -> Value {
        self.answer(
            "unread",
            json!({"type": "unread", "rooms": rooms, "since": {"n1-a": seq}}),
        )
    }

    fn joined(&mut self, room: &str, messages: Vec<Message>, more: bool) {
        let newest = messages.last().map_or(0, |message| message.seq);
        self.hear(json!({
            "type": "room", "room": room, "topic": "", "private": false, "total": 2, "users": [user("alice"), user("bob")],
            "messages": messages, "updates": [], "more": more, "since": {"n1-a": newest}, "read": {},
        }));
        let room = RoomRef::parse(room).unwrap();
        self.client_event(ClientEvent::CaughtUp { room });
    }

    /// Returns whether the client has sent a read marker since the effects were last taken.
    fn has_sent_read(&mut self) -> bool {
        self.request_id(|frame| matches!(frame, ClientFrame::Read { .. }))
            .is_some()
            | self.request("read_up_to").is_some()
    }

    fn counts(&mut self, room: &str) -> (u32, u32) {
        let room = self.state.find(room).unwrap();
        (room.unread, room.mentions)
    }

    fn listed(&self) -> Vec<String> {
        let order = self.state.listed_rooms().into_iter();
        order.map(|at| self.state.rooms[at].title()).collect()
    }

    #[track_caller]
    fn sees(&self, text: &str) {
        assert!(
            self.screen().contains(text),
            "no {text:?} on\n{}",
            self.screen()
        );
    }

    #[track_caller]
    fn does_not_see(&self, text: &str) {
        assert!(
            !self.screen().contains(text),
            "{text:?} on\n{}",
            self.screen()
        );
    }
}

fn entry(room: &str, count: u32, mentions: u32, first: Option<&Message>) -> Value {
    let mut entry = json!({"room": room, "membership": "member", "count": count, "mentions": mentions, "last": 0});
    if let Some(first) = first {
        entry["first"] = json!({"id": first.id, "ts": first.ts});
    }
    entry
}

fn preferences() -> Value {
    json!({"type": "preferences", "favourites": [], "muted": [], "bare_names": false, "urgent_when_quiet": true})
}

fn with(mut value: Value, field: &str, content: Value) -> Value {
    value[field] = content;
    value
}

fn named(name: &str) -> Value {
    json!({"name": name, "uid": uid(name)})
}

fn in_room(room: &str, message: Message) -> Message {
    Message {
        room: room.to_owned(),
        ..message
    }
}

fn reply(to: &Message, message: Message) -> Message {
    Message {
        reply_to: Some(to.id.clone()),
        ..message
    }
}

/// Returns the `message_update` that changes one field of a message.
fn update(message: &Message, seq: u64, field: &str, content: Value) -> Value {
    let frame = json!({"type": "message_update", "room": message.room, "id": message.id, "ts": message.ts, "origin": "n1-a", "seq": seq});
    with(frame, field, content)
}

fn joins(effects: Vec<Effect>) -> Vec<(String, usize)> {
    let joins = effects.into_iter().filter_map(|effect| match effect {
        Effect::Net(Command::Join { room, limit }) => Some((room.to_string(), limit?)),
        _ => None,
    });
    joins.collect()
}
