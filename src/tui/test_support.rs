//! Shared helpers for the tests of this module: sample users and messages, and a test client that presses
//! keys, receives frames and reads the screen.

use std::collections::BTreeMap;
use std::time::Duration;

use chat_client::extensions::AnyCommand;
use chat_client::{ClientEvent, Command};
use chat_protocol::fact::Rank;
use chat_protocol::requests::{AnyFrame, AnyRequest, ExtensionRequest};
use chat_protocol::server::{
    ErrorFrame, Message, Role, Room, Sent, ServerFrame, Session, UserInfo,
};
use chat_protocol::{
    ClientFrame, ErrorCode, HistoryRange, MessageId, Nonce, Origin, Re, Refusal, RoomRef, Ts, Uid,
    VersionVector,
};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers, MouseEvent, MouseEventKind};
use jiff::tz::TimeZone;
use ratatui::Terminal;
use ratatui::backend::TestBackend;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

use super::model::event::{Effect, OutboxEntry, TuiEvent};
use super::model::state::State;
use super::text::theme::{Ground, Theme};
use super::update::update;
use super::view;
use crate::model::draft::Draft;

/// 22 November 2026, 09:00 UTC.
pub const MORNING: Ts = Ts(1_795_338_000_000_000);

/// Returns the user id that the tests give to a name.
pub fn uid(name: &str) -> Uid {
    let letters: String = name.chars().filter(char::is_ascii_lowercase).collect();
    Uid::parse(&format!("uid{letters}")).unwrap()
}

pub fn user(name: &str) -> UserInfo {
    UserInfo {
        name: name.to_owned(),
        uid: uid(name),
        away: false,
    }
}

pub fn origin() -> Origin {
    Origin::parse("n1-a").unwrap()
}

/// Returns message number `n` of the lobby. Its timestamp is `n` minutes after [`MORNING`].
pub fn message(n: u64, from: &str, text: &str) -> Message {
    let nonce = Nonce::parse(&format!("nonce{n}")).unwrap();
    let minutes = i64::try_from(n).unwrap();
    Message {
        room: "lobby".to_owned(),
        id: MessageId::new(&uid(from), &nonce),
        from: from.to_owned(),
        uid: uid(from),
        ts: Ts(MORNING.0 + minutes * 60_000_000),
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

/// The user alice's client: its state, and the effects that it has produced and the test has not consumed yet.
pub struct TestClient {
    pub state: State,
    effects: Vec<Effect>,
    /// Whether the node is of version 0.2.0, and so refuses `unread`.
    pub has_released_node: bool,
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
        state.drafts = drafts;
        state.requests.are_sent = true;
        let parse = |name: &str| RoomRef::parse(name).unwrap();
        let rooms: Vec<RoomRef> = rooms.iter().copied().map(parse).collect();
        let shown = shown.map(parse);
        let effects = super::rooms::membership::open_initial(&mut state, &rooms, shown.as_ref());
        TestClient {
            state,
            effects,
            has_released_node: true,
        }
    }

    /// Returns a client that is connected to node n1 and has joined the lobby. Bob and carol are there too, and the
    /// room's history has these messages.
    pub fn in_lobby(columns: u16, rows: u16, messages: Vec<Message>) -> TestClient {
        let mut alice = TestClient::new(columns, rows);
        alice.online("n1");
        alice.enter_lobby(messages, false);
        alice.effects.clear();
        alice
    }

    pub fn online(&mut self, node: &str) {
        self.online_as("alice", node);
    }

    /// Opens a session for a guest with this name.
    pub fn online_as(&mut self, name: &str, node: &str) {
        let session = Session {
            re: None,
            user: name.to_owned(),
            uid: uid(name),
            guest: true,
            rank: Rank::Guest,
            role: Role::User,
            token: "token".to_owned(),
            node: node.to_owned(),
            rooms: Vec::new(),
            former: None,
            poll: None,
            node_key: None,
        };
        self.client_event(ClientEvent::Online {
            session: Box::new(session),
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

    /// Receives the response to joining the lobby.
    pub fn enter_lobby(&mut self, messages: Vec<Message>, more: bool) {
        let newest = messages.last().map_or(0, |message| message.seq);
        let since: VersionVector = [(origin(), newest)].into_iter().collect();
        let room = Room {
            re: None,
            room: "lobby".to_owned(),
            topic: "deploys and tea".to_owned(),
            private: false,
            created: false,
            retention: None,
            total: 3,
            users: vec![user("alice"), user("bob"), user("carol")],
            messages,
            updates: Vec::new(),
            more,
            since: since.clone(),
            read: since,
        };
        self.receive_frame(ServerFrame::Room(Box::new(room)));
        let room = RoomRef::parse("lobby").unwrap();
        self.client_event(ClientEvent::CaughtUp { room });
    }

    /// Receives the response to joining the lobby. The user has read only the first `read` messages.
    pub fn enter_lobby_read(&mut self, messages: Vec<Message>, read: u64) {
        let newest = messages.last().map_or(0, |message| message.seq);
        let room = Room {
            re: None,
            room: "lobby".to_owned(),
            topic: String::new(),
            private: false,
            created: false,
            retention: None,
            total: 1,
            users: vec![user("alice")],
            messages,
            updates: Vec::new(),
            more: true,
            since: [(origin(), newest)].into_iter().collect(),
            read: [(origin(), read)].into_iter().collect(),
        };
        self.receive_frame(ServerFrame::Room(Box::new(room)));
        let room = RoomRef::parse("lobby").unwrap();
        self.client_event(ClientEvent::CaughtUp { room });
    }

    /// Receives the response to rejoining the lobby. The client has missed no messages.
    pub fn rejoin_lobby(&mut self, since: VersionVector) {
        let room = Room {
            re: None,
            room: "lobby".to_owned(),
            topic: "deploys and tea".to_owned(),
            private: false,
            created: false,
            retention: None,
            total: 3,
            users: vec![user("alice"), user("bob"), user("carol")],
            messages: Vec::new(),
            updates: Vec::new(),
            more: false,
            since,
            read: VersionVector::new(),
        };
        self.receive_frame(ServerFrame::Room(Box::new(room)));
        let room = RoomRef::parse("lobby").unwrap();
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
        self.state.unsent = unsent.to_vec();
        let effects = super::rooms::membership::open_outbox_rooms(&mut self.state);
        self.effects.extend(effects);
    }

    pub fn handle_event(&mut self, event: TuiEvent) {
        let effects = update(&mut self.state, event);
        for effect in &effects {
            if let Effect::Copy(text) = effect {
                let (chars, arrives) = (text.chars().count(), true);
                update(&mut self.state, TuiEvent::Copied { chars, arrives });
            }
        }
        self.effects.extend(effects);
        let is_unread = |command: &AnyCommand| {
            matches!(
                command,
                AnyCommand::Ask {
                    request: ExtensionRequest::Unread(_),
                    ..
                }
            )
        };
        if self.has_released_node
            && let Some(at) = self.state.requests.outgoing.iter().position(is_unread)
            && let AnyCommand::Ask { re, .. } = self.state.requests.outgoing.remove(at)
        {
            let refusal = Refusal::new(ErrorCode::UnknownType, "there is no such request");
            self.receive_frame(ServerFrame::Error(ErrorFrame::new(
                Some(Re::Number(re)),
                refusal,
            )));
        }
    }

    pub fn client_event(&mut self, event: ClientEvent) {
        self.handle_event(TuiEvent::Net(event));
    }

    pub fn receive_frame(&mut self, frame: ServerFrame) {
        self.client_event(ClientEvent::Frame(Box::new(frame)));
    }

    /// Returns the request that came after version 0.2.0 and that the client wants to send, as JSON.
    pub fn extension_request(&mut self) -> serde_json::Value {
        match self.state.requests.outgoing.remove(0) {
            AnyCommand::Ask { re, request } => {
                serde_json::from_slice(&AnyRequest::from(request).encode(Some(Re::Number(re))))
                    .unwrap()
            }
            command @ (AnyCommand::Released(_)
            | AnyCommand::Appear
            | AnyCommand::FollowRename { .. }
            | AnyCommand::OneTimeCode { .. }) => panic!("{command:?}"),
        }
    }

    /// Receives a frame of either kind.
    pub fn receive_any(&mut self, frame: AnyFrame) {
        match frame {
            AnyFrame::Released(frame) => self.receive_frame(frame),
            AnyFrame::Extension(frame) => {
                let effects = super::update::update_with_extension(&mut self.state, frame);
                self.effects.extend(effects);
            }
        }
    }

    /// Receives the result of the runtime's work on a file.
    pub fn file_event(&mut self, event: super::model::files::FileEvent) {
        let effects = super::update::update_with_file_event(&mut self.state, event);
        self.effects.extend(effects);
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
        self.client_event(ClientEvent::Sent(Sent {
            re: None,
            nonce: nonce.clone(),
            room: room.to_owned(),
            id: MessageId::new(&uid("alice"), nonce),
            ts: made_up.ts,
            origin: made_up.origin,
            seq: made_up.seq,
            copies: 2,
        }));
    }

    pub fn press(&mut self, code: KeyCode) {
        self.handle_event(TuiEvent::Key(KeyEvent::new(code, KeyModifiers::NONE)));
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

    pub fn wheel(&mut self, kind: MouseEventKind) {
        self.handle_event(TuiEvent::Mouse(MouseEvent {
            kind,
            column: 30,
            row: 5,
            modifiers: KeyModifiers::NONE,
        }));
    }

    /// Lets this many seconds pass.
    pub fn wait(&mut self, seconds: i64) {
        // Advance the clock by at most ten seconds at once. After a larger jump of the clock, the client would assume
        // that the machine had slept.
        let until = self.state.now.0 + seconds * 1_000_000;
        while self.state.now.0 < until {
            let next = until.min(self.state.now.0 + 10_000_000);
            self.handle_event(TuiEvent::Tick(Ts(next)));
        }
    }

    /// Returns the effects, such as requests to the node, that the client has produced since the last call.
    pub fn take_effects(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.effects)
    }

    /// Returns the messages, edits and other writes that the client has sent since the last call of this function or of
    /// [`take_effects`](Self::take_effects). Drops all other effects.
    pub fn sent_writes(&mut self) -> Vec<ClientFrame> {
        let frames = self
            .take_effects()
            .into_iter()
            .filter_map(|effect| match effect {
                Effect::Net(Command::Write(frame)) => Some(frame),
                _ => None,
            });
        frames.collect()
    }

    /// Returns the id of the latest request that matches the predicate `wanted`.
    pub fn request_id(&mut self, wanted: impl Fn(&ClientFrame) -> bool) -> Option<Re> {
        self.take_effects()
            .into_iter()
            .rev()
            .find_map(|effect| match effect {
                Effect::Net(Command::Ask { re, frame }) if wanted(&frame) => Some(Re::Number(re)),
                _ => None,
            })
    }

    /// Consumes the pending effects, and returns the history requests among them, with their ids.
    pub fn history_requests(&mut self) -> Vec<(i64, HistoryRange)> {
        let asked = self
            .take_effects()
            .into_iter()
            .filter_map(|effect| match effect {
                Effect::Net(Command::Ask {
                    re,
                    frame: ClientFrame::History { range, .. },
                }) => Some((re, range)),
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

    pub fn buffer(&self) -> Buffer {
        let (columns, rows) = self.state.size;
        let mut terminal = Terminal::new(TestBackend::new(columns, rows)).unwrap();
        terminal
            .draw(|frame| view::draw(&self.state, frame))
            .unwrap();
        terminal.backend().buffer().clone()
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
