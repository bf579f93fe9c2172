//! Shared helpers for the tests of this module: sample users and messages, and a test client that presses
//! keys, receives frames and reads the screen.

#[path = "../../tests/cases/sample_size.rs"]
pub mod sample_size;
mod traffic;
pub mod wired;

use std::collections::BTreeMap;
use std::time::Duration;

use chat_client::{ClientEvent, Command};
use chat_fake_node::{FakeNode, Person};
pub use chat_fake_node::{MORNING, named, origin, uid, with};
use chat_protocol::server::{Message, RoomInfo, Sent, UserInfo};
use chat_protocol::time::MINUTE;
use chat_protocol::{
    ClientFrame, HistoryRange, MessageId, Nonce, Re, RoomRef, ServerFrame, VersionVector,
};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseEvent, MouseEventKind};
use jiff::tz::TimeZone;
use ratatui::Terminal;
use ratatui::backend::TestBackend;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use serde_json::{Value, json};

use self::traffic::Traffic;
use super::model::event::{Effect, OutboxEntry, TuiEvent};
use super::model::state::State;
use super::text::theme::{Ground, Theme};
use super::update::update;
use super::view;
use crate::model::draft::Draft;
use crate::model::focus::FocusReports;
use crate::model::state::requests::ListPurpose;

pub fn user(name: &str) -> UserInfo {
    UserInfo {
        name: name.to_owned(),
        uid: uid(name),
        away: false,
    }
}

/// Returns message number `n` of the lobby. Its timestamp is `n` minutes after [`MORNING`].
pub fn message(n: u64, from: &str, text: &str) -> Message {
    let nonce = Nonce::parse(&format!("nonce{n}")).unwrap();
    let minutes = u32::try_from(n).unwrap();
    Message {
        room: "lobby".to_owned(),
        id: MessageId::new(&uid(from), &nonce),
        from: from.to_owned(),
        uid: uid(from),
        ts: MORNING + minutes * MINUTE,
        origin: origin(),
        seq: n + 1,
        text: Some(text.to_owned()),
        nonce,
        reply_to: None,
        edited: None,
        deleted: false,
        reactions: BTreeMap::new(),
        late: false,
    }
}

/// The user alice's client: its state, its node, and the effects and commands that the test has not consumed yet.
#[derive(Clone)]
pub struct TestClient {
    pub state: State,
    pub node: FakeNode,
    /// Whether the test carries all commands to a node of its own.
    pub is_detached: bool,
    effects: Vec<Effect>,
    commands: Vec<Command>,
    traffic: Traffic,
}

impl TestClient {
    /// Returns a client that has not connected yet.
    pub fn new(columns: u16, rows: u16) -> TestClient {
        TestClient::restarted(columns, rows, Vec::new(), &["lobby"], None)
    }

    /// Returns a client that starts with the drafts and rooms of an earlier run. `shown` is the room that was on the
    /// screen last.
    pub fn restarted(
        columns: u16,
        rows: u16,
        drafts: Vec<Draft>,
        rooms: &[&str],
        shown: Option<&str>,
    ) -> TestClient {
        let theme = Theme::new(Ground::Terminal, false);
        let mut state = State::new(MORNING, TimeZone::UTC, theme, (columns, rows), 1);
        state.drafts.unopened = drafts;
        state.window.focus_reports = FocusReports::Proven;
        let parse = |name: &str| RoomRef::parse(name).unwrap();
        let rooms: Vec<RoomRef> = rooms.iter().copied().map(parse).collect();
        let shown = shown.map(parse);
        super::rooms::membership::open_initial(&mut state, &rooms, shown.as_ref());
        let effects = state.take_effects();
        let mut node = FakeNode::default();
        node.room("lobby").topic = "deploys and tea".to_owned();
        node.enter("bob", "lobby");
        node.enter("carol", "lobby");
        TestClient {
            commands: std::mem::take(&mut state.requests.outgoing),
            state,
            node,
            is_detached: false,
            effects,
            traffic: Traffic::default(),
        }
    }

    /// Returns a client that is connected to node n1 and has joined the lobby. Bob and carol are there too, and the
    /// room's history has these messages.
    pub fn in_lobby(columns: u16, rows: u16, messages: Vec<Message>) -> TestClient {
        TestClient::new(columns, rows).started(messages)
    }

    /// Like [`TestClient::in_lobby`], for a user who has typed `/replies show`.
    pub fn showing_replies(columns: u16, rows: u16, messages: Vec<Message>) -> TestClient {
        let mut alice = TestClient::new(columns, rows);
        alice.state.device.shows_replies = true;
        alice.started(messages)
    }

    /// Connects and joins the lobby. Drops the effects and the answered requests of that.
    pub fn started(mut self, messages: Vec<Message>) -> TestClient {
        self.online("n1");
        self.enter_lobby(messages, false);
        self.take_effects();
        self.forget_answered();
        self
    }

    pub fn online(&mut self, node: &str) {
        self.online_as("alice", node);
    }

    /// Opens a session for a guest with this name.
    pub fn online_as(&mut self, name: &str, node: &str) {
        self.node.disconnect();
        self.node
            .people
            .entry(name.to_owned())
            .or_insert(Person::Guest);
        self.client_event(ClientEvent::Online {
            session: serde_json::from_value(chat_fake_node::session(name, node)).unwrap(),
            address: "127.0.0.1:9001".to_owned(),
        });
        self.state
            .flash
            .take_if(|flash| flash.text == format!("connected to {node}"));
    }

    pub fn offline(&mut self) {
        self.client_event(ClientEvent::Offline {
            reason: "the node is gone".to_owned(),
            retry_in: Duration::from_secs(3),
        });
    }

    /// Completes the join of the lobby, whose messages alice has read. `more` is as in [`TestClient::joined`].
    pub fn enter_lobby(&mut self, messages: Vec<Message>, more: bool) {
        let newest = messages.last().map_or(0, |message| message.seq);
        self.node.room("lobby").read.advance(&origin(), newest);
        self.joined("lobby", messages, more);
    }

    /// Gives a room these messages, and completes its join. With `more`, it has older ones too. The node lacks those, so
    /// the test answers `history`.
    pub fn joined(&mut self, room: &str, messages: Vec<Message>, more: bool) {
        if more {
            self.hold(&["history"]);
        }
        self.node.fill(room, &messages, &VersionVector::new());
        let answer = self
            .node
            .join(&json!({"room": room, "limit": messages.len()}));
        self.complete_join(with(answer, "more", json!(more)));
    }

    /// Connects, and joins the lobby with its newest 100 messages. Alice has read the log up to the event `read`.
    pub fn return_to_lobby(&mut self, all: &[Message], read: u64) {
        self.node
            .fill("lobby", all, &[(origin(), read)].into_iter().collect());
        self.online("n1");
        let answer = self.node.join(&json!({"room": "lobby", "limit": 100}));
        self.complete_join(answer);
    }

    /// Completes the join of the lobby after a reconnect.
    pub fn rejoin_lobby(&mut self, since: VersionVector) {
        let answer = self.node.join(&json!({"room": "lobby", "since": since}));
        self.complete_join(answer);
    }

    fn complete_join(&mut self, answer: Value) {
        let room = RoomRef::parse(answer["room"].as_str().unwrap()).unwrap();
        self.hear(answer);
        self.client_event(ClientEvent::CaughtUp { room });
    }

    /// Returns alice's messages that no node has acknowledged yet, in the room with index `at`.
    pub fn pending_messages(&self, at: usize) -> Vec<OutboxEntry> {
        let room = &self.state.rooms[at].name;
        let waiting = super::model::unsent::messages_in(&self.state, room);
        waiting.cloned().collect()
    }

    /// Restores the unsent messages of an earlier run.
    pub fn restore_outbox(&mut self, unsent: &[OutboxEntry]) {
        self.state.outbox.entries = unsent.to_vec();
        super::rooms::membership::open_outbox_rooms(&mut self.state);
        self.exchange(Vec::new());
    }

    pub fn handle_event(&mut self, event: TuiEvent) {
        let effects = update(&mut self.state, event);
        for effect in &effects {
            if let Effect::Copy(text) = effect {
                let chars = text.chars().count();
                let arrives = true;
                update(&mut self.state, TuiEvent::Copied { chars, arrives });
            }
        }
        self.exchange(effects);
    }

    /// Receives the result of the runtime's work on a file.
    pub fn file_event(&mut self, event: super::model::files::FileEvent) {
        let effects = super::update::update_with_file_event(&mut self.state, event);
        self.exchange(effects);
    }

    pub fn receive_message(&mut self, message: Message) {
        self.receive_frame(ServerFrame::NewMessage(message));
    }

    /// Acknowledges alice's message with the given nonce, as if two nodes had stored it. The message gets the timestamp
    /// of the lobby's message number `n`.
    pub fn acknowledge(&mut self, nonce: &Nonce, n: u64) {
        self.acknowledge_in("lobby", nonce, n);
    }

    pub fn acknowledge_in(&mut self, room: &str, nonce: &Nonce, n: u64) {
        let made_up = message(n, "alice", "");
        let id = MessageId::new(&uid("alice"), nonce);
        if let Some(entry) = super::model::unsent::find(&self.state, nonce) {
            self.node.adopt(&ServerFrame::NewMessage(Message {
                room: room.to_owned(),
                id: id.clone(),
                nonce: nonce.clone(),
                reply_to: entry.reply_to().cloned(),
                ..message(n, "alice", entry.text())
            }));
        }
        self.client_event(ClientEvent::Sent(Sent {
            nonce: nonce.clone(),
            room: room.to_owned(),
            id,
            ts: made_up.ts,
            origin: made_up.origin,
            seq: made_up.seq,
            copies: 2,
        }));
    }

    pub fn press(&mut self, code: KeyCode) {
        self.handle_event(TuiEvent::Key(KeyEvent::new(code, KeyModifiers::NONE)));
    }

    /// Reads what the last Enter has brought onto the screen, and presses Enter again.
    pub fn confirm(&mut self) {
        self.wait(1);
        self.press(KeyCode::Enter);
    }

    pub fn ctrl(&mut self, c: char) {
        let key = KeyEvent::new(KeyCode::Char(c), KeyModifiers::CONTROL);
        self.handle_event(TuiEvent::Key(key));
    }

    pub fn alt(&mut self, code: KeyCode) {
        self.handle_event(TuiEvent::Key(KeyEvent::new(code, KeyModifiers::ALT)));
    }

    pub fn type_text(&mut self, text: &str) {
        for c in text.chars() {
            self.press(KeyCode::Char(c));
        }
    }

    /// Types a line and sends it.
    pub fn submit(&mut self, text: &str) {
        self.type_text(text);
        self.press(KeyCode::Enter);
    }

    /// Types `/join` for a room that the node has listed.
    pub fn join(&mut self, room: &str) {
        self.state.room_list.names.push(room.to_lowercase());
        self.submit(&format!("/join {room}"));
    }

    pub fn wheel(&mut self, kind: MouseEventKind) {
        self.handle_event(TuiEvent::Mouse(MouseEvent {
            kind,
            column: 30,
            row: 5,
            modifiers: KeyModifiers::NONE,
        }));
    }

    /// Lets this many seconds pass.
    pub fn wait(&mut self, seconds: u64) {
        // Advance the clock by at most ten seconds at once. After a larger jump of the clock, the client would assume
        // that the machine had slept.
        let until = self.state.now + Duration::from_secs(seconds);
        while self.state.now < until {
            let next = until.min(self.state.now + Duration::from_secs(10));
            self.handle_event(TuiEvent::Tick(next));
        }
    }

    /// Returns the effects and the commands for the network client that the client has produced since the last call.
    pub fn take_output(&mut self) -> (Vec<Effect>, Vec<Command>) {
        (
            std::mem::take(&mut self.effects),
            std::mem::take(&mut self.commands),
        )
    }

    pub fn take_effects(&mut self) -> Vec<Effect> {
        self.take_output().0
    }

    pub fn take_commands(&mut self) -> Vec<Command> {
        self.take_output().1
    }

    /// Returns the messages, edits and other writes that the client has sent since the last call of this function or of
    /// [`take_effects`](Self::take_effects). Drops all other effects.
    pub fn sent_writes(&mut self) -> Vec<ClientFrame> {
        let frames = self
            .take_commands()
            .into_iter()
            .filter_map(|command| match command {
                Command::Write(frame) => Some(frame),
                _ => None,
            });
        frames.collect()
    }

    /// Consumes the pending effects, and returns the requests among them, with their ids.
    pub fn take_asked(&mut self) -> Vec<(i64, ClientFrame)> {
        let commands = self.take_commands().into_iter();
        let asked = commands.filter_map(|command| match command {
            Command::Ask { re, request, .. } => Some((re, request)),
            _ => None,
        });
        asked.collect()
    }

    /// Applies a list of rooms, as if the switcher had asked for it.
    pub fn receive_room_list(&mut self, rooms: &[RoomInfo]) {
        super::update::responses::room_list(&mut self.state, &ListPurpose::Switcher, rooms);
        self.handle_event(TuiEvent::Tick(self.state.now));
    }

    /// Returns the id of the latest request that matches the predicate `wanted`.
    pub fn request_id(&mut self, wanted: impl Fn(&ClientFrame) -> bool) -> Option<Re> {
        let (re, _) = self
            .take_asked()
            .into_iter()
            .rfind(|(_, frame)| wanted(frame))?;
        Some(Re::Number(re))
    }

    /// Returns whether the client has sent a read marker since the effects were last taken.
    pub fn has_sent_read(&mut self) -> bool {
        self.request_id(|frame| matches!(frame, ClientFrame::Read { .. }))
            .is_some()
            | self.request("read_up_to").is_some()
    }

    /// Consumes the pending effects, and returns the history requests among them, with their ids.
    pub fn history_requests(&mut self) -> Vec<(i64, HistoryRange)> {
        let asked = self
            .take_asked()
            .into_iter()
            .filter_map(|asked| match asked {
                (re, ClientFrame::History { range, .. }) => Some((re, range)),
                _ => None,
            });
        asked.collect()
    }

    /// Returns the screen as text, row by row, without trailing spaces.
    pub fn screen(&self) -> String {
        let buffer = self.buffer();
        let mut screen = rows_of(&buffer, buffer.area).join("\n");
        screen.push('\n');
        screen
    }

    #[track_caller]
    pub fn sees(&self, text: &str) {
        assert!(
            self.screen().contains(text),
            "no {text:?} on\n{}",
            self.screen()
        );
    }

    #[track_caller]
    pub fn does_not_see(&self, text: &str) {
        assert!(
            !self.screen().contains(text),
            "{text:?} on\n{}",
            self.screen()
        );
    }

    /// Returns the text that the bottom line shows for a moment, such as the result of a command.
    pub fn flash(&self) -> &str {
        let text = self.state.flash.as_ref().map_or("", |flash| &flash.text);
        // A narrow screen wraps or cuts the rest.
        self.sees(&String::from_iter(text.chars().take(20)));
        text
    }

    pub fn buffer(&self) -> Buffer {
        let (columns, rows) = self.state.window.size;
        let mut terminal = Terminal::new(TestBackend::new(columns, rows)).unwrap();
        terminal
            .draw(|frame| view::draw(&self.state, frame))
            .unwrap();
        terminal.backend().buffer().clone()
    }

    /// Returns the last `count` rows of the message area without their margins, for a short snapshot.
    pub fn last_rows(&self, count: usize) -> String {
        let rows = self.message_rows();
        let rows = Vec::from_iter(
            rows.iter()
                .map(|row| row.trim())
                .filter(|row| !row.is_empty()),
        );
        rows[rows.len().saturating_sub(count)..].join("\n")
    }

    /// Asserts that the text column has these words, wherever its rows wrap.
    #[track_caller]
    pub fn reads(&self, words: &str) {
        let rows = self.message_rows();
        let texts = rows.iter().filter_map(|row| Some(row.split_once(" │ ")?.1));
        let text = Vec::from_iter(texts).join(" ");
        assert!(text.contains(words), "no {words:?} on\n{}", self.screen());
    }

    /// Returns the rows of the message area as text.
    pub fn message_rows(&self) -> Vec<String> {
        rows_of(
            &self.buffer(),
            super::rows::screen::screen_regions(&self.state).messages,
        )
    }
}

/// Returns an area of the screen as text.
fn rows_of(buffer: &Buffer, area: Rect) -> Vec<String> {
    let row_text = |row: Rect| {
        let mut line = String::new();
        let mut hidden = 0;
        for at in row.positions() {
            if hidden > 0 {
                hidden -= 1;
                continue;
            }
            let symbol = buffer[at].symbol();
            line.push_str(symbol);
            hidden = super::text::sanitize::grapheme_width(symbol).saturating_sub(1);
        }
        line.trim_end().to_owned()
    };
    area.rows().map(row_text).collect()
}
