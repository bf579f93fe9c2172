//! Tests of text mode, as a person at telnet uses it.

mod input;
mod messages;
mod notices;
mod pages;
mod room_states;

use chat_protocol::fact::Rank;
use chat_protocol::server::*;
use chat_protocol::{
    Claim, ErrorCode, HistoryRange, MessageId, Nonce, Origin, Text, UserName, VersionVector,
};

use super::recent_messages::RECENT_MESSAGES_MAX;
use super::*;

/// 22 November 2026, 12:04 UTC, in microseconds since 1970.
const NOON: i64 = 1_795_349_040_000_000;
const MINUTE: i64 = 60_000_000;

/// A person at a terminal: the requests to the server, and the text on the screen.
struct TestTerminal {
    mode: TextMode,
    out: Vec<u8>,
}

impl TestTerminal {
    fn new() -> TestTerminal {
        TestTerminal {
            mode: TextMode::new(TimeZone::UTC, Ts(NOON)),
            out: Vec::new(),
        }
    }

    /// Returns Alice's terminal, with an empty screen. Alice and Bob are both in the lobby.
    fn in_lobby() -> TestTerminal {
        let mut person = TestTerminal::new();
        person.type_line("alice");
        person.receive(&session("alice"));
        person.requests();
        person.receive(&room("lobby", "", vec![]));
        person.out.clear();
        person
    }

    fn type_line(&mut self, line: &str) {
        self.mode.typed(line, &mut self.out);
    }

    fn receive(&mut self, frame: &ServerFrame) {
        self.mode.frame(&frame.clone().into(), &mut self.out);
    }

    fn receive_answer(&mut self, re: &str, frame: ServerFrame) {
        let re = Some(Re::Text(re.to_owned()));
        self.mode.frame(&Response { frame, re }, &mut self.out);
    }

    /// Ends the pause after a refused name, as if the person had typed nothing for a while.
    fn end_pause(&mut self) {
        assert!(self.mode.pause().is_some());
        self.mode.pause_is_over(&mut self.out);
    }

    /// Returns the user name that text mode has tried to claim since the last call.
    fn requested_name(&mut self) -> String {
        match &self.requests()[..] {
            [
                ClientFrame::UserJoin {
                    claim: Claim::Name { name, .. },
                    ..
                },
            ] => name.to_string(),
            other => panic!("{other:?}"),
        }
    }

    /// Returns the requests since the last call.
    fn requests(&mut self) -> Vec<ClientFrame> {
        std::iter::from_fn(|| self.mode.next_request())
            .map(|request| request.frame)
            .collect()
    }

    /// Returns the lines that appeared on the screen since the last call. Checks that each line
    /// ends with CR LF.
    fn screen(&mut self) -> Vec<String> {
        let text = String::from_utf8(std::mem::take(&mut self.out)).unwrap();
        let lines: Vec<String> = text.split_inclusive("\r\n").map(str::to_owned).collect();
        let line = |line: String| line.strip_suffix("\r\n").unwrap().to_owned();
        lines.into_iter().map(line).collect()
    }

    fn receive_error(
        &mut self,
        asked: &str,
        code: ErrorCode,
        message: &str,
        suggestion: Option<&str>,
    ) {
        self.receive_answer(
            asked,
            ServerFrame::Error(ErrorFrame {
                code,
                message: message.into(),
                retry_after_ms: None,
                suggestion: suggestion.map(str::to_owned),
                member: false,
            }),
        );
    }
}

fn uid(text: &str) -> Uid {
    Uid::parse(text).unwrap()
}

fn room_ref(text: &str) -> RoomRef {
    RoomRef::parse(text).unwrap()
}

fn send(room: &str, text: &str) -> ClientFrame {
    ClientFrame::Send {
        room: room_ref(room),
        text: Text::parse(text).unwrap(),
        nonce: None,
        reply_to: None,
        after: None,
    }
}

fn session(user: &str) -> ServerFrame {
    ServerFrame::Session(Session {
        user: user.into(),
        uid: uid("aaaa"),
        guest: true,
        rank: Rank::Guest,
        role: Role::User,
        token: "t".into(),
        node: "n1".into(),
        rooms: Vec::new(),
        former: None,
        poll: None,
        node_key: None,
        time: None,
    })
}

fn user(name: &str, away: bool) -> UserInfo {
    UserInfo {
        name: name.into(),
        uid: uid("bbbb"),
        away,
    }
}

fn room(name: &str, topic: &str, messages: Vec<Message>) -> ServerFrame {
    ServerFrame::Room(Box::new(Room {
        room: name.into(),
        topic: topic.into(),
        private: false,
        created: false,
        retention: None,
        total: 2,
        users: vec![user("alice", false), user("bob", true)],
        messages,
        updates: Vec::new(),
        more: false,
        since: VersionVector::new(),
        read: VersionVector::new(),
    }))
}

fn message(room: &str, nonce: &str, text: &str) -> Message {
    Message {
        room: room.into(),
        id: MessageId::new(&uid("bbbb"), &Nonce::parse(nonce).unwrap()),
        from: "bob".into(),
        uid: uid("bbbb"),
        ts: Ts(NOON),
        origin: Origin::parse("n1-4f2a").unwrap(),
        seq: 1,
        text: Some(text.into()),
        nonce: Nonce::parse(nonce).unwrap(),
        reply_to: None,
        edited: None,
        deleted: false,
        reactions: BTreeMap::new(),
        late: false,
    }
}

fn new_message(message: Message) -> ServerFrame {
    ServerFrame::NewMessage(message)
}

fn update(nonce: &str) -> MessageUpdate {
    let message = message("lobby", nonce, "");
    MessageUpdate {
        room: message.room,
        id: message.id,
        ts: message.ts,
        origin: message.origin,
        seq: 2,
        text: None,
        edited: None,
        deleted: false,
        reactions: None,
    }
}
