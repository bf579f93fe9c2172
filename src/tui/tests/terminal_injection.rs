//! Tests that no field that the client shows lets an attacker inject escape sequences into the terminal.

use std::collections::BTreeMap;
use std::time::Duration;

use chat_client::ClientEvent;
use chat_protocol::fact::Rank;
use chat_protocol::server::{
    AwayChanged, ErrorFrame, Renamed, Role, Room, RoomInfo, Session, TopicChanged, Typing,
    UserInfo, UserJoined, UserLeft,
};
use chat_protocol::stats::{NodeInfo, Stats};
use chat_protocol::{
    ClientFrame, ErrorCode, Re, Response, RoomRef, ServerFrame, Ts, VersionVector,
};
use ratatui::buffer::CellWidth;
use serde_json::json;

use crate::dialogs::answers;
use crate::model::monitor::report::text_report;
use crate::test_support::{TestClient, message, origin, uid};
use crate::tests::monitoring::{admin_story, figures, receive_stats, stats};
use crate::text::sanitize::sanitize_text;

pub const PAYLOADS: &[&str] = &[
    "\u{1b}[31mred\u{1b}[0m",
    "\u{1b}]0;title\u{7}",
    "\u{1b}]52;c;ZXZpbA==\u{1b}\\",
    "\u{1b}[2J\u{1b}[H",
    "\u{1b}P+q544e\u{1b}\\",
    "\u{1b}[?1049l",
    "\u{9b}31m\u{9d}0;x\u{9c}",
    "\u{90}payload\u{9c}",
    "a\u{8}\u{8}\u{8}b\u{7f}\u{0}c\rd\u{b}e\u{c}f",
    "\u{202e}gnirts\u{202c}\u{2066}x\u{2069}\u{200f}\u{61c}",
    "line\nbreak\ttab\u{2028}sep\u{2029}par\u{85}nel",
    "\u{e0041}\u{e0042}\u{fff9}a\u{fffa}b\u{fffb}",
    "z\u{301}\u{301}\u{301}\u{301}\u{301}\u{301}\u{301}\u{301}\u{301}\u{301}",
    "👩\u{200d}👩\u{200d}👧\u{200d}👦👍🏿❤\u{fe0f}🇩🇪🏴\u{e0067}\u{e0062}\u{e007f}",
    "日本語한국어ﾊﾟ\u{200b}\u{feff}\u{ad}",
    "👩\u{200b}🏽日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日日",
];

#[test]
fn escape_sequences_in_any_field_never_reach_the_screen() {
    for payload in PAYLOADS {
        for (columns, rows) in [(40, 12), (80, 24), (120, 40)] {
            let mut alice =
                TestClient::new(columns, rows).holding(&["list_rooms", "find", "retention"]);
            fill_all_fields(&mut alice, payload);
            check_screen(&alice, payload);
            alice.press(crossterm::event::KeyCode::PageUp);
            check_screen(&alice, payload);
            check_switcher(&mut alice, payload);
            check_search(&mut alice, payload);
            check_selection(&mut alice, payload);
            alice.offline_because(payload);
            check_screen(&alice, payload);
            alice.refused_because(payload);
            check_screen(&alice, payload);
        }
    }
}

#[test]
fn escape_sequences_in_any_text_of_any_frame_never_reach_the_screen() {
    let payload = PAYLOADS[..3].concat();
    let mut in_lobby = TestClient::in_lobby(80, 24, Vec::new());
    // An answer of the node could replace the text before the test has seen it.
    in_lobby.is_detached = true;
    for line in include_str!("../../../tests/golden/server.jsonl").lines() {
        let parts: Vec<&str> = line.split(r#"":""#).collect();
        // Puts the payload at the beginning of one text after the other. Ids with it are refused, as they should be.
        for at in 1..parts.len() {
            let quoted = serde_json::to_string(&payload).unwrap();
            let before = parts[..at].join(r#"":""#);
            let after = parts[at..].join(r#"":""#);
            let Ok(frame) = Response::decode(&format!(
                "{before}\":{}{after}",
                &quoted[..quoted.len() - 1]
            )) else {
                continue;
            };
            let mut alice = in_lobby.clone();
            if frame.re.is_some() {
                let mut asking = alice.clone();
                let asked = asking.state.ask_node(ClientFrame::Health {});
                asked.then(answers::show_frame).unwrap();
                let re = asking.state.requests.pending.keys().max().copied();
                asking.receive_answer(re.map(Re::Number), frame.frame.clone());
                check_screen(&asking, &payload);
            }
            alice.receive_frame(frame.frame);
            check_screen(&alice, &payload);
        }
    }
}

#[test]
fn escape_sequences_never_reach_the_monitoring_pane_or_its_text_report() {
    use crossterm::event::KeyCode;
    for payload in PAYLOADS {
        for (columns, rows) in [(40, 12), (80, 24), (200, 50)] {
            let mut alice = admin_story(columns, rows);
            for second in 0..4 {
                receive_stats(&mut alice, hostile_stats(payload, second));
            }
            check_screen(&alice, payload);
            for _ in 0..4 {
                alice.press(KeyCode::Enter);
                check_screen(&alice, payload);
                alice.press(KeyCode::End);
                check_screen(&alice, payload);
                alice.press(KeyCode::Esc);
                alice.press(KeyCode::Tab);
                check_screen(&alice, payload);
            }
            let printed = text_report(alice.state.monitor.cluster(), &jiff::tz::TimeZone::UTC);
            assert_eq!(sanitize_text(&printed, true), printed);
        }
    }
}

/// Checks that control characters in `payload` do not reach the terminal from the switcher, which lists rooms and
/// people with `payload` in their names.
fn check_switcher(alice: &mut TestClient, payload: &str) {
    use crossterm::event::KeyCode;
    alice.hold(&["browse_rooms"]);
    alice.ctrl('k');

    let rooms = ["x", "@x"].map(|before| room_info(&format!("{before}{payload}"), payload));
    alice.answer(
        "browse_rooms",
        json!({"type": "rooms_page", "rooms": rooms}),
    );
    check_screen(alice, payload);
    for line in [">", "#x", "@x"] {
        alice.handle_event(crate::model::event::TuiEvent::Paste(line.to_owned()));
        check_screen(alice, payload);
        alice.ctrl('u');
    }
    alice.handle_event(crate::model::event::TuiEvent::Paste(payload.to_owned()));
    check_screen(alice, payload);
    alice.press(KeyCode::Esc);
}

/// Checks that control characters in `payload` do not reach the terminal from search results, errors or formatted
/// messages.
fn check_search(alice: &mut TestClient, payload: &str) {
    use crossterm::event::KeyCode;
    for words in ["x", payload] {
        alice.take_effects();
        alice.press(KeyCode::F(3));
        alice.ctrl('u');
        alice.handle_event(crate::model::event::TuiEvent::Paste(words.to_owned()));
        alice.press(KeyCode::Enter);
        check_screen(alice, payload);

        let mut found = message(3, "bob", &format!("**x** `{payload}` x"));
        found.from = payload.to_owned();
        found.room = payload.to_owned();
        let re = alice.request("find").map(|it| it["re"].clone());
        // Nothing is left of some payloads once they are pasted.
        assert_eq!(re.is_none(), alice.state.search.query.is_empty());
        alice.hear(json!({"type": "found", "re": re, "messages": [found], "more": false, "indexed": false}),
        );
        check_screen(alice, payload);
        alice.press(KeyCode::Enter);
        check_screen(alice, payload);
    }
    // The search is still open if its text was empty.
    alice.press(KeyCode::Esc);
    alice.press(KeyCode::F(3));
    alice.ctrl('u');
    alice.type_text("other");
    alice.take_effects();
    alice.press(KeyCode::Enter);
    alice.answer("find", json!(ServerFrame::Error(error(payload))));
    check_screen(alice, payload);
    alice.press(KeyCode::Esc);
    for (n, around) in (20..).zip([
        "```rust\nX\n```",
        "> X\n- X\n",
        "[X](https://X)",
        "https://X",
        "@X #X **X**",
    ]) {
        alice.receive_message(message(n, "bob", &around.replace('X', payload)));
        check_screen(alice, payload);
    }
}

/// Checks that control characters in `payload` do not reach the terminal while the user selects messages, acts on them
/// and completes names.
fn check_selection(alice: &mut TestClient, payload: &str) {
    use crossterm::event::KeyCode;
    alice.alt(KeyCode::Char('1'));
    alice.alt(KeyCode::Char('m'));
    for _ in 0..4 {
        check_screen(alice, payload);
        for key in ["+", "o", "e", "d"] {
            alice.type_text(key);
            check_screen(alice, payload);
            alice.press(KeyCode::Esc);
            if alice.state.selection.is_none() {
                alice.alt(KeyCode::Char('m'));
            }
        }
        alice.type_text("k");
    }
    alice.type_text("r");
    check_screen(alice, payload);
    alice.press(KeyCode::Esc);
    alice.ctrl('u');
    for sign in ["@", "#"] {
        alice.type_text(sign);
        for _ in 0..3 {
            alice.press(KeyCode::Tab);
            check_screen(alice, payload);
        }
        alice.ctrl('u');
    }
}

/// Returns the statistics of two nodes. Every text in them contains `payload`, which tries to control the terminal.
/// Node 2 is down if `second` is odd.
fn hostile_stats(payload: &str, second: u64) -> Stats {
    let names = [format!("{payload}1"), format!("{payload}2")];
    let up = second.is_multiple_of(2);
    let nodes = names.iter().enumerate().map(|(at, name)| NodeInfo {
        name: name.clone(),
        address: payload.to_owned(),
        up: at == 0 || up,
        rtt_us: Some(u64::MAX),
        down_s: Some(u64::MAX),
    });
    let all = names.iter().map(|name| {
        let mut all = figures("n1", u64::MAX - second, &[payload]);
        all.node.clone_from(name);
        all.server = format!("{payload}{second}");
        all.alarms = vec![payload.to_owned(), format!("{payload}{up}")];
        all.peers[0].address = payload.to_owned();
        all.peers[0].server = payload.to_owned();
        all.peers[0].lag_events = u64::MAX;
        all.peers[0].clock_offset_us = i64::MIN;
        all.top_rooms[0].room = payload.to_owned();
        all.sessions = u32::MAX;
        all.store_bytes = u64::MAX * (second % 2);
        all.merged = u64::MAX;
        all.deliveries_per_s = f64::MAX;
        all
    });
    let mut stats = stats(nodes.collect(), all.collect());
    stats.node = format!("{payload}{}", second / 2);
    stats.server = payload.to_owned();
    stats
}

/// Fills every field that a node can send with `payload`, a text that tries to control the terminal.
fn fill_all_fields(alice: &mut TestClient, payload: &str) {
    let text = || payload.to_owned();
    alice.client_event(ClientEvent::Online {
        session: Box::new(Session {
            user: text(),
            uid: uid("alice"),
            guest: true,
            rank: Rank::Guest,
            role: Role::User,
            token: text(),
            node: text(),
            rooms: Vec::new(),
            former: None,
            poll: None,
            node_key: None,
            time: None,
        }),
        address: text(),
    });
    fill_rooms(alice, payload);
    fill_retention(alice, payload);
    fill_people(alice, payload);
    fill_errors(alice, payload);
}

fn fill_rooms(alice: &mut TestClient, payload: &str) {
    let text = || payload.to_owned();
    let mut loud = message(1, "bob", payload);
    loud.from = text();
    loud.reactions = BTreeMap::from([(text(), vec![text(), text()])]);
    loud.edited = Some(Ts(1));
    let mut reply = message(2, "carol", payload);
    reply.reply_to = Some(loud.id.clone());
    for room in ["lobby", payload, &format!("@{payload}")] {
        let here = |mut message: chat_protocol::server::Message| {
            message.room = room.to_owned();
            message
        };
        alice.receive_frame(ServerFrame::Room(Box::new(Room {
            room: room.to_owned(),
            topic: text(),
            private: false,
            created: false,
            retention: Some(u32::MAX),
            total: 2,
            users: vec![user(payload, "bob"), user(payload, "carol")],
            messages: vec![here(loud.clone()), here(reply.clone())],
            updates: Vec::new(),
            more: false,
            since: VersionVector::new(),
            read: VersionVector::new(),
        })));
    }
    alice.receive_frame(ServerFrame::Topic(TopicChanged {
        room: "lobby".to_owned(),
        topic: text(),
        user: text(),
        ts: Ts(1),
        origin: origin(),
        seq: 9,
    }));
    alice.submit("/rooms");

    let room = RoomInfo {
        unread: 3,
        ..room_info(payload, payload)
    };
    alice.answer("list_rooms", json!({"type": "rooms_page", "rooms": [room]}));
}

fn fill_retention(alice: &mut TestClient, payload: &str) {
    alice.submit("/retain");
    let re = alice.request_id(|frame| matches!(frame, ClientFrame::Retention { .. }));
    assert!(re.is_some());
    for re in [re, None] {
        alice.receive_answer(
            re,
            ServerFrame::Retention {
                room: Some(payload.to_owned()),
                days: u32::MAX,
                from: Some(Ts(i64::MAX)),
            },
        );
    }
}

fn room_info(room: &str, topic: &str) -> RoomInfo {
    RoomInfo {
        room: room.to_owned(),
        topic: topic.to_owned(),
        total: 1,
        private: false,
        joined: false,
        last: Ts(0),
        unread: 0,
        visited: false,
        own: false,
        user: Some(room.to_owned()),
    }
}

fn fill_people(alice: &mut TestClient, payload: &str) {
    let text = || payload.to_owned();
    alice.receive_frame(ServerFrame::UserJoin(UserJoined {
        room: "lobby".to_owned(),
        user: user(payload, "dave"),
        total: 3,
    }));
    alice.receive_frame(ServerFrame::UserLeave(UserLeft {
        room: "lobby".to_owned(),
        user: text(),
        uid: uid("erin"),
        reason: text(),
        total: 3,
    }));
    alice.receive_frame(ServerFrame::Away(AwayChanged {
        room: "lobby".to_owned(),
        user: text(),
        uid: uid("carol"),
        on: true,
    }));
    alice.receive_frame(ServerFrame::Renamed(Renamed {
        uid: uid("carol"),
        from: text(),
        to: text(),
    }));
    alice.receive_frame(ServerFrame::Typing(Typing {
        room: "lobby".to_owned(),
        user: text(),
        uid: uid("bob"),
        on: true,
    }));
}

fn fill_errors(alice: &mut TestClient, payload: &str) {
    alice.receive_frame(ServerFrame::Error(error(payload)));
    alice.client_event(ClientEvent::JoinRefused {
        room: RoomRef::parse("lobby").unwrap(),
        error: error(payload),
    });
    alice.submit("mine");
    let nonce = alice.pending_messages(0)[0].nonce.clone();
    alice.client_event(ClientEvent::Failed {
        nonce,
        error: error(payload),
    });
}

fn user(payload: &str, name: &str) -> UserInfo {
    UserInfo {
        name: format!("{payload}{name}"),
        uid: uid(name),
        away: name == "bob",
    }
}

impl TestClient {
    fn offline_because(&mut self, payload: &str) {
        self.client_event(ClientEvent::Offline {
            reason: payload.to_owned(),
            retry_in: Duration::from_secs(9),
        });
    }

    fn refused_because(&mut self, payload: &str) {
        let name = chat_protocol::UserName::parse("alice").unwrap();
        let error = error(payload);
        self.client_event(ClientEvent::NameRefused { name, error });
    }
}

fn error(payload: &str) -> ErrorFrame {
    ErrorFrame {
        code: ErrorCode::Forbidden,
        message: payload.to_owned(),
        retry_after_ms: None,
        suggestion: Some(payload.to_owned()),
        member: false,
    }
}

/// Checks that every cell contains only printable characters, and is as wide as the program assumes.
fn check_screen(alice: &TestClient, payload: &str) {
    let buffer = alice.buffer();
    for (at, cell) in buffer.content.iter().enumerate() {
        let symbol = cell.symbol();
        for c in symbol.chars() {
            let steers = c.is_control()
                || matches!(c, '\u{200b}' | '\u{200d}'..='\u{200f}' | '\u{2028}'..='\u{202e}')
                || matches!(c, '\u{2060}'..='\u{206f}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}')
                || matches!(c, '\u{61c}' | '\u{fff9}'..='\u{fffb}' | '\u{e0000}'..='\u{e007f}');
            assert!(
                !steers,
                "{c:?} of {payload:?} in cell {at}\n{}",
                alice.screen()
            );
        }
        let cells = symbol.cell_width();
        let column = at % usize::from(buffer.area.width);
        let room = buffer.area.width - u16::try_from(column).unwrap();
        assert!(
            cells <= room.max(1),
            "{symbol:?} of {payload:?} runs over the edge"
        );
    }
}
