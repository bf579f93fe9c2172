//! Tests the client in a team: unread counts, members, threads, pins and links.

mod admin_panel;
mod apps;
mod catching_up;
mod choosing;
mod commands_table;
mod failed_requests;
mod folded_replies;
mod following;
mod for_later;
mod going_back;
mod groups;
mod idle;
mod incidents;
mod live_lists;
mod lost_messages;
mod missed_mentions;
mod notifications;
mod offline;
mod people;
mod reaction_effects;
mod reading_cases;
mod reading_on;
mod room_list;
mod room_states;
mod second_factor;
mod sign_on;
mod targets;
mod threads;
mod trial;
mod typing;
mod urgent;
mod waiting;
mod welcome;

use chat_client::{ClientEvent, Command};
use chat_fake_node::{FakeNode, Person};

use chat_protocol::RoomRef;
use chat_protocol::server::Message;
use chat_protocol::{ClientFrame, ServerFrame};
use crossterm::event::{KeyCode, KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use serde_json::{Value, json};

use crate::model::event::Effect;
use crate::test_support::{TestClient, message, named, uid, user, with};

/// Returns a client that has not connected yet. These rooms were open at its last run. Of the other members, bob is in
/// the lobby, and ivo and lena are offline.
fn in_team(rooms: &[&str]) -> TestClient {
    let mut alice = TestClient::restarted(110, 24, Vec::new(), rooms, None);
    alice.state.room_list.opens_own_rooms = true;
    alice.node = FakeNode::default();
    let people = [
        ("alice", Person::Member),
        ("bob", Person::Member),
        ("ivo", Person::OfflineMember),
        ("lena", Person::OfflineMember),
    ];
    alice.node.people = people.map(|(name, it)| (name.to_owned(), it)).into();
    alice.node.enter("bob", "lobby");
    alice
}

/// Returns a client that has just connected, and waits for the test to answer `unread`.
fn connected(rooms: &[&str]) -> TestClient {
    let mut alice = in_team(rooms).holding(&["unread"]);
    alice.online("n1");
    alice
}

/// Returns a client in the lobby, where alice has read these messages.
fn in_lobby(messages: Vec<Message>) -> TestClient {
    in_team(&["lobby"]).started(messages)
}

/// Like [`in_lobby`], on a screen of 80 by 24. Alice and ivo are `@oncall`, and her bare name does not notify her.
fn with_oncall_group(messages: Vec<Message>) -> TestClient {
    let mut alice = in_lobby(messages);
    alice.state.window.size = (80, 24);
    let oncall = json!({"name": "oncall", "members": [named("alice"), named("ivo")]});
    alice.hear(json!({"type": "groups", "groups": [oncall]}));
    alice.hear(preferences());
    alice.forget_answered();
    alice
}

impl TestClient {
    /// Returns how often the bell has rung since the effects were last taken.
    fn bells(&mut self) -> usize {
        self.take_effects()
            .iter()
            .filter(|effect| **effect == Effect::Bell)
            .count()
    }

    /// Returns the column and the row at which a text begins. The text before it in that row has no wide characters.
    fn cell_of(&self, text: &str) -> (u16, u16) {
        let screen = self.screen();
        let mut rows = screen.lines().zip(0..);
        let found = rows
            .find_map(|(line, row)| Some((line.split_once(text)?.0.chars().count() as u16, row)));
        found.unwrap_or_else(|| panic!("no {text:?} on\n{screen}"))
    }

    fn click(&mut self, column: u16, row: u16) {
        self.handle_event(crate::model::event::TuiEvent::Mouse(MouseEvent {
            kind: MouseEventKind::Down(MouseButton::Left),
            column,
            row,
            modifiers: KeyModifiers::NONE,
        }));
    }

    fn looks_away(&mut self) {
        self.handle_event(crate::model::event::TuiEvent::Focus(false));
    }

    /// Answers `unread` with counts that include the events up to `seq`.
    #[track_caller]
    fn counted(&mut self, rooms: Value, seq: u64) -> Value {
        self.answer(
            "unread",
            json!({"type": "unread", "rooms": rooms, "since": {"n1-a": seq}}),
        )
    }

    fn counts(&mut self, room: &str) -> (u32, u32) {
        let room = self.state.find(room).unwrap();
        (room.unread, room.mentions)
    }

    fn listed(&self) -> Vec<String> {
        let order = self.state.listed_rooms().into_iter();
        order.map(|at| self.state.rooms[at].title()).collect()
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

fn joins(commands: Vec<Command>) -> Vec<(String, usize)> {
    let joins = commands.into_iter().filter_map(|command| match command {
        Command::Join { room, limit } => Some((room.to_string(), limit?)),
        _ => None,
    });
    joins.collect()
}
