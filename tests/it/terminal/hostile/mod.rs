//! Tests the real terminal client against a malicious node, which sends control sequences in every text field. The test
//! checks every byte that reaches the terminal.

mod output_checker;
mod payloads;
mod server;

use serde_json::{Value, json};

use self::output_checker::OutputChecker;
use self::payloads::Payload;
use self::server::{HostileServer, NOW, PAYLOAD, Responder, STEP};
use crate::support::terminal::{HomeDir, Terminal};

const F2: &str = "\x1bOQ";
const CTRL_K: &str = "\x0b";
const CTRL_U: &str = "\x15";
const ESC: &str = "\x1b";
const ALT_A: &str = "\x1ba";

/// The timestamp of the messages in history pages. It is in the past, so that these messages sort above all live
/// messages. The test waits for the newest message, and a history page that arrives late must not push that message off
/// the screen.
const HISTORY_TS: u64 = 1_700_000_000_000_000;

/// A terminal whose output the test checks for control sequences that the client itself would never send.
struct CheckedTerminal {
    terminal: Terminal,
    checker: OutputChecker,
    checked_bytes: usize,
}

impl CheckedTerminal {
    fn start(server: &HostileServer, screen: (u16, u16)) -> (HomeDir, CheckedTerminal) {
        let home = HomeDir::new();
        let told = home.path().join("state/chat/nodes");
        std::fs::create_dir_all(&told).unwrap();
        // Makes the user an administrator, so that the monitoring pane opens.
        let data = home.path().join("n1");
        std::fs::create_dir_all(&data).unwrap();
        std::fs::write(data.join("admin-token"), "root").unwrap();
        let word = json!({"node": "n1", "data": data}).to_string();
        std::fs::write(told.join(server.addresses[0].to_string()), word).unwrap();
        let watched = CheckedTerminal {
            terminal: Terminal::start(&home, "alice", &server.addresses, screen),
            checker: OutputChecker::default(),
            checked_bytes: 0,
        };
        (home, watched)
    }

    fn check_output(&mut self, step: usize, payload: &Payload) {
        let new = &self.terminal.raw[self.checked_bytes..];
        let foreign = self.checker.check(new);
        self.checked_bytes = self.terminal.raw.len();
        assert!(
            foreign.is_empty(),
            "of payload {step}, {:?}: {foreign:?}\n{}",
            String::from_utf8_lossy(&payload.wire),
            self.terminal.screen()
        );
    }
}

/// The client draws its screen once for a paste, and not for each character.
fn pasted(text: &str) -> String {
    format!("\x1b[200~{text}\x1b[201~")
}

fn message(room: &str, number: &str, from: &str, text: &str) -> Value {
    json!({"type": "new_message", "room": room, "id": format!("bobby.{number}"), "from": from, "uid": "bobby",
        "ts": NOW, "origin": "n1-4f2a", "seq": 1, "text": text, "nonce": number})
}

/// Returns a marker message that contains the number of the current step. When the screen shows the marker, the client
/// has handled all earlier frames.
fn step_marker(room: &str) -> Value {
    let mut mark = message(
        room,
        &format!("mark{STEP}"),
        "marker",
        &format!("step {STEP}."),
    );
    mark["id"] = json!(format!("marker.mark{STEP}"));
    mark["uid"] = json!("marker");
    // Gives the marker a unique position in the list: clients sort messages by timestamp and then by `origin`, and no
    // other message has this origin.
    mark["origin"] = json!("n9-4f2a");
    mark
}

fn user(name: &str) -> Value {
    json!({"name": name, "uid": format!("user{STEP}"), "away": true})
}

fn session() -> Value {
    json!({"type": "session", "user": "alice", "uid": "alice", "guest": true, "role": "admin",
        "token": "t", "node": "n1"})
}

/// Returns the responses of a node whose names, topics, texts and errors all contain the payload.
fn payload_responses(asked: &Value) -> Vec<Value> {
    let room = asked["room"].as_str().unwrap_or("lobby");
    let mut loud = message(room, "loud", PAYLOAD, PAYLOAD);
    loud["reactions"] = json!({PAYLOAD: [PAYLOAD, "bob"]});
    loud["reply_to"] = json!("bobby.other");
    let mut messages = [message(room, "other", PAYLOAD, PAYLOAD), loud];
    for old in &mut messages {
        old["ts"] = json!(HISTORY_TS);
    }
    let messages = json!(messages);
    match asked["type"].as_str().unwrap_or_default() {
        "user_join" => vec![session()],
        "join" => vec![
            json!({"type": "room", "room": room, "topic": PAYLOAD, "private": false, "total": 2,
            "users": [user(PAYLOAD)], "messages": [], "more": true, "since": {}, "read": {}}),
        ],
        "history" => {
            vec![json!({"type": "history", "room": room, "messages": messages, "more": false})]
        }
        "find" => {
            let hit = message(room, "hit", PAYLOAD, &format!("hit-{STEP} {PAYLOAD}"));
            vec![
                json!({"type": "found", "messages": [hit, messages[0], messages[1]], "more": false, "indexed": true}),
            ]
        }
        "who" => vec![
            json!({"type": "user_list_update", "room": room, "total": 1, "users": [user(PAYLOAD)]}),
        ],
        "list_rooms" | "browse_rooms" => vec![rooms()],
        "unread" => vec![json!({"type": "unread", "rooms": [], "since": {}})],
        "ping" => vec![json!({"type": "pong", "time": 0})],
        "stats" => vec![stats()],
        "send" | "edit" | "delete" | "react" | "topic" => vec![error()],
        "typing" | "quit" => Vec::new(),
        _ => vec![json!({"type": "ok"})],
    }
}

fn error() -> Value {
    json!({"type": "error", "code": "forbidden", "message": PAYLOAD, "suggestion": PAYLOAD})
}

fn rooms() -> Value {
    let room = |name: &str| {
        json!({"room": name, "topic": PAYLOAD, "total": 1, "private": false, "joined": false,
            "last": 0, "unread": 7, "user": PAYLOAD})
    };
    json!({"type": "rooms_page", "rooms": [room(PAYLOAD), room(&format!("@{PAYLOAD}")), room(&format!("step-{STEP}"))]})
}

/// Returns one event of every kind that a room can send.
fn room_events() -> Vec<Value> {
    let lobby = "lobby";
    let mut loud = message(lobby, &format!("loud{STEP}"), PAYLOAD, PAYLOAD);
    loud["reactions"] = json!({PAYLOAD: [PAYLOAD, "bob"]});
    loud["reply_to"] = json!(format!("bobby.loud{STEP}"));
    loud["edited"] = json!(1);
    loud["late"] = json!(true);
    let mut long = message(lobby, &format!("long{STEP}"), "bob", "");
    long["text"] = json!(format!(
        "words before {PAYLOAD} and a ```code {PAYLOAD}\n{PAYLOAD}``` **{PAYLOAD}** behind https://a.test/{PAYLOAD}"
    ));
    vec![
        loud,
        long,
        json!({"type": "message_update", "room": lobby, "id": format!("bobby.long{STEP}"), "ts": 2,
            "origin": "n1-4f2a", "seq": 2, "reactions": {PAYLOAD: [PAYLOAD]}}),
        json!({"type": "topic", "room": lobby, "topic": PAYLOAD, "user": PAYLOAD, "ts": 1,
            "origin": format!("n1-{STEP}"), "seq": 1}),
        json!({"type": "user_join", "room": lobby, "user": user(PAYLOAD), "total": 2}),
        json!({"type": "typing", "room": lobby, "user": PAYLOAD, "uid": "bobby", "on": true}),
        json!({"type": "away", "room": lobby, "user": PAYLOAD, "uid": "bobby", "on": true}),
        json!({"type": "renamed", "uid": format!("user{STEP}"), "from": PAYLOAD, "to": format!("{PAYLOAD}2")}),
        json!({"type": "user_leave", "room": lobby, "user": PAYLOAD, "uid": "carol", "reason": PAYLOAD, "total": 2}),
        error(),
    ]
}

fn stats() -> Value {
    let quantiles = json!({"p50": u64::MAX, "p99": 1});
    let figures = json!({"node": PAYLOAD, "uptime_s": 70_000, "sessions": 1, "connections": 1, "rooms": 1,
        "messages_per_s": 1.0, "deliveries_per_s": 1e300, "commit_us": quantiles,
        "delivery_us": quantiles, "store_queue": 1, "slow_readers": 1, "memory_bytes": u64::MAX,
        "cpu_ms": 1, "store_bytes": 1, "events": 1, "links_refused": 1, "datagrams_refused": 1,
        "alarms": [PAYLOAD, format!("{PAYLOAD} again")], "server": PAYLOAD, "messages": 1, "deliveries": 1,
        "late": 1, "merged": 1, "refused": 1, "throttled": 1, "faults": 1, "replays": 1, "gaps": 1,
        "commits_failed": 1,
        "peers": [{"name": PAYLOAD, "address": PAYLOAD, "up": true, "rtt_us": 1, "lag_events": 1,
            "clock_offset_us": 1, "heard": false, "server": PAYLOAD, "started": 1, "queued": 1}],
        "top_rooms": [{"room": PAYLOAD, "messages": 1, "users": 1}, {"room": format!("@{PAYLOAD}"),
            "messages": 1, "users": 1}]});
    json!({"type": "stats", "node": PAYLOAD, "server": PAYLOAD, "uptime_s": 70_000,
        "nodes": [{"name": PAYLOAD, "address": PAYLOAD, "up": true},
            {"name": format!("{PAYLOAD}2"), "address": PAYLOAD, "up": false, "down_s": 1_000_000},
            {"name": format!("step-{STEP}"), "address": "127.0.0.1:1", "up": true}],
        "figures": [figures]})
}

/// Divides the payloads among threads, for one test at a time. Linux gives each terminal's session as much processor time
/// as the whole test program, so two dozen busy terminals would starve the nodes of other tests past their deadlines.
fn share_payloads(payloads: &[Payload], threads: usize, work: impl Fn(&[Payload]) + Sync) {
    let _turn = crate::support::lock_among_tests("hostile-terminals");
    std::thread::scope(|scope| {
        for some in payloads.chunks(payloads.len().div_ceil(threads)) {
            scope.spawn(|| work(some));
        }
    });
}

/// For each payload (a string that tries to control the terminal), runs `act` and then checks the terminal's output.
/// `act` must return only when the screen shows that the client has handled the payload. Four terminals run at the same
/// time, because the tests mostly wait.
fn run(
    answers: Responder,
    screen: (u16, u16),
    begin: &str,
    act: impl Fn(usize, &HostileServer, &mut Terminal) + Sync,
) {
    let payloads = payloads::all();
    let quarter = |payloads: &[Payload]| {
        let server = HostileServer::start(answers);
        server.set_payload(0, &payloads[0]);
        let (_home, mut watched) = CheckedTerminal::start(&server, screen);
        watched.terminal.wait_for_text(begin);
        for (step, payload) in payloads.iter().enumerate() {
            server.set_payload(step, payload);
            act(step, &server, &mut watched.terminal);
            watched.check_output(step, payload);
        }
    };
    share_payloads(&payloads, 4, quarter);
}

#[test]
fn control_sequences_in_a_room_do_not_reach_the_terminal() {
    let at = (100, 30);
    // The test begins when the screen shows "2 here", which means that the client has joined the room.
    run(payload_responses, at, "2 here", |step, server, alice| {
        let mut frames = room_events();
        frames.push(step_marker("lobby"));
        server.push(&frames);
        alice.wait_for_text(&format!("step {step}."));
        // Runs commands whose responses appear on the screen, and sends a message that the node refuses.
        if step % 50 == 7 {
            for line in ["/rooms", "/who", "refused", "/discard"] {
                alice.say(line);
                alice.wait_idle();
            }
        }
    });
}

/// Returns the same responses as `payload_responses`, but an empty list of rooms. This leaves the newest conversation
/// as the only unread room. So Alt+A (next unread room) always opens that conversation.
fn responses_without_rooms(asked: &Value) -> Vec<Value> {
    match asked["type"].as_str() {
        Some("list_rooms" | "browse_rooms") => vec![json!({"type": "rooms_page", "rooms": []})],
        _ => payload_responses(asked),
    }
}

#[test]
fn control_sequences_in_conversations_and_notifications_do_not_reach_the_terminal() {
    let at = (80, 24);
    run(
        responses_without_rooms,
        at,
        "connected to n1",
        |step, server, alice| {
            // If the payload makes the frame invalid JSON, the client ignores the frame, and no conversation appears.
            if server.is_valid() {
                let room = format!("@x{PAYLOAD}{STEP}");
                let mut said = [
                    message(&room, &format!("d{STEP}"), PAYLOAD, PAYLOAD),
                    step_marker(&room),
                ];
                // Both messages need the same author, because a direct conversation has only one other user.
                for (message, number) in said.iter_mut().zip(["d", "mark"]) {
                    message["uid"] = json!(format!("user{STEP}"));
                    message["id"] = json!(format!("user{STEP}.{number}{STEP}"));
                }
                server.push(&said);
                alice.press_until(ALT_A, &format!("step {step}."));
            }
        },
    );
}

#[test]
fn control_sequences_in_the_switcher_do_not_reach_the_terminal() {
    let at = (80, 24);
    run(
        payload_responses,
        at,
        "connected to n1",
        |step, server, alice| {
            alice.press(CTRL_K);
            alice.wait_for_text("go to");
            // If the payload makes the list of rooms invalid JSON, the client ignores the list.
            if server.is_valid() {
                alice.press(&pasted("step-"));
                alice.wait_for_text(&format!("step-{step} "));
                alice.press(CTRL_U);
                alice.wait_until("an empty line", |screen| !screen.contains("› step-"));
            }
            alice.press(ESC);
            alice.wait_until("the chat", |screen| !screen.contains("go to"));
        },
    );
}

#[test]
fn control_sequences_in_the_monitoring_pane_do_not_reach_the_terminal() {
    let at = (120, 40);
    run(
        payload_responses,
        at,
        "connected to n1",
        |step, server, alice| {
            if step == 0 {
                alice.press(F2);
                alice.wait_for_text("monitor");
            }
            server.push(&[stats()]);
            // If the payload makes the statistics invalid JSON, the client ignores them.
            if server.is_valid() {
                alice.wait_for_text(&format!("step-{step} "));
            }
            // Opens and closes the details of a node and of a room.
            if step % 25 == 3 {
                for keys in ["\r", ESC, "\t", "\r", ESC, "\t", "\t", "\t"] {
                    alice.press(keys);
                    alice.wait_idle();
                }
            }
        },
    );
}

#[test]
fn control_sequences_in_search_results_do_not_reach_the_terminal() {
    let at = (80, 24);
    run(
        payload_responses,
        at,
        "connected to n1",
        |step, server, alice| {
            alice.say(&pasted(&format!("/search hit {step}")));
            // If the payload makes the search results invalid JSON, the client ignores them.
            if server.is_valid() {
                alice.wait_for_text(&format!("hit-{step} "));
            }
            alice.press(ESC);
            alice.wait_until("the chat", |screen| !screen.contains("search"));
        },
    );
}

/// Returns the same responses as `payload_responses`, from a node whose name contains the payload too. The lobby has a
/// message with the step's number, and the test waits until the screen shows that message.
fn responses_as_named_node(asked: &Value) -> Vec<Value> {
    let mut all = payload_responses(asked);
    for answer in &mut all {
        if answer["type"] == "session" {
            answer["node"] = json!(PAYLOAD);
            answer["token"] = json!(PAYLOAD);
        } else if answer["type"] == "room" {
            answer["messages"] = json!([step_marker("lobby")]);
            answer["more"] = json!(false);
        }
    }
    all
}

#[test]
fn control_sequences_in_node_names_and_shutdown_messages_do_not_reach_the_terminal() {
    let mut payloads = payloads::all();
    payloads.retain(|payload| payload.valid);
    // Runs eight threads, because each payload needs a new connection and the test spends most of its time waiting for
    // the client to reconnect.
    share_payloads(&payloads, 8, moves_from_name_to_name);
}

fn moves_from_name_to_name(payloads: &[Payload]) {
    // The client pauses between reconnects only after it has tried all addresses. 31 addresses make these pauses rare,
    // which speeds up the test.
    let server = HostileServer::start_at(31, PAYLOAD, responses_as_named_node);
    server.set_payload(0, &payloads[0]);
    let (_home, mut watched) = CheckedTerminal::start(&server, (100, 30));
    watched.terminal.wait_for_text("step 0.");
    for step in 1..=payloads.len() {
        let payload = &payloads[step % payloads.len()];
        server.set_payload(step, payload);
        server.hang_up(&[
            json!({"type": "disconnect", "reason": "shutting_down", "message": PAYLOAD}),
        ]);
        watched.terminal.wait_for_text(&format!("step {step}."));
        watched.check_output(step, payload);
    }
}

/// Returns the responses of a node that refuses every login with a reason.
fn login_refusal(asked: &Value) -> Vec<Value> {
    match asked["type"].as_str().unwrap_or_default() {
        "user_join" => vec![
            json!({"type": "error", "code": "name_taken", "message": format!("no {STEP}. {PAYLOAD}"),
                "suggestion": PAYLOAD}),
        ],
        _ => Vec::new(),
    }
}

#[test]
fn control_sequences_in_login_errors_do_not_reach_the_terminal() {
    let payloads = payloads::all();
    let valid: Vec<&Payload> = payloads.iter().filter(|payload| payload.valid).collect();
    let server = HostileServer::start(login_refusal);
    server.set_payload(0, valid[0]);
    let (_home, mut watched) = CheckedTerminal::start(&server, (80, 24));
    for (step, payload) in valid.iter().enumerate() {
        watched.terminal.wait_for_text(&format!("no {step}."));
        watched.check_output(step, payload);
        if let Some(next) = valid.get(step + 1) {
            server.set_payload(step + 1, next);
            watched.terminal.press(CTRL_U);
            watched.terminal.say(&pasted(&format!("alice{step}")));
        }
    }
}
