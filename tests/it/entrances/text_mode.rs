//! Tests the text mode, for users of `telnet` and scripts with `nc`.

use std::net::SocketAddr;
use std::time::Duration;

use chat_node::Tuning;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::time::timeout;

use crate::support::paused_clock::with_timers_up_to;
use crate::support::people::{PASSWORD, accepted};
use crate::support::{DEADLINE, TestNode};

/// A text client: it sends bytes unchanged and returns lines without their line endings.
pub struct TextClient {
    reader: BufReader<OwnedReadHalf>,
    writer: OwnedWriteHalf,
}

impl TextClient {
    /// Connects and reads the line of JSON that begins every connection.
    pub async fn connect(address: SocketAddr) -> TextClient {
        let (reader, writer) = TcpStream::connect(address).await.unwrap().into_split();
        let reader = BufReader::new(reader);
        let mut terminal = TextClient { reader, writer };
        let first = terminal.line_with_end().await.unwrap();
        assert_eq!(
            serde_json::from_str::<Value>(&first).unwrap()["type"],
            "connect"
        );
        terminal
    }

    /// Connects a user who joins the lobby.
    pub async fn user(node: &TestNode, name: &str) -> TextClient {
        let mut terminal = TextClient::connect(node.node.listen).await;
        terminal.type_line(name).await;
        terminal.read_until("-- you are in lobby").await;
        terminal
    }

    pub async fn type_line(&mut self, line: &str) {
        self.send_bytes(format!("{line}\r\n").as_bytes()).await;
    }

    async fn send_bytes(&mut self, bytes: &[u8]) {
        let written = timeout(DEADLINE, self.writer.write_all(bytes)).await;
        written.unwrap().unwrap();
    }

    /// Returns the next line, or `None` once the connection has closed. Asserts that the line ends with CR LF, as
    /// telnet requires, and has no control character but the bell at its start.
    async fn next_line(&mut self) -> Option<String> {
        let line = self.line_with_end().await?;
        let text = line
            .strip_suffix("\r\n")
            .unwrap_or_else(|| panic!("{line:?}"));
        let text = text.strip_prefix('\x07').unwrap_or(text);
        assert!(!text.chars().any(char::is_control), "{line:?}");
        Some(text.to_owned())
    }

    async fn line_with_end(&mut self) -> Option<String> {
        let mut line = String::new();
        let read = timeout(DEADLINE, self.reader.read_line(&mut line)).await;
        let read = read.expect("nothing came in time").unwrap_or_default();
        (read > 0).then_some(line)
    }

    /// Reads up to the first line with this beginning, and returns that line.
    pub async fn read_until(&mut self, beginning: &str) -> String {
        let mut before = Vec::new();
        while let Some(line) = self.next_line().await {
            if line.starts_with(beginning) {
                return line;
            }
            before.push(line);
        }
        panic!("the end came before {beginning:?}, after {before:#?}")
    }

    /// Returns the next message without its timestamp.
    async fn next_message(&mut self) -> String {
        loop {
            let line = self
                .next_line()
                .await
                .expect("the end came before a message");
            if !line.starts_with("--") {
                let (time, text) = line.split_once(' ').unwrap();
                assert!(is_time(time), "{line}");
                return text.to_owned();
            }
        }
    }

    /// Returns all remaining lines up to the end.
    async fn read_to_end(&mut self) -> Vec<String> {
        let mut rest = Vec::new();
        while let Some(line) = self.next_line().await {
            rest.push(line);
        }
        rest
    }
}

/// Returns whether the text is a time such as `12:04`.
fn is_time(text: &str) -> bool {
    let digits = |part: &str| part.len() == 2 && part.bytes().all(|b| b.is_ascii_digit());
    matches!(text.split_once(':'), Some((hour, minute)) if digits(hour) && digits(minute))
}

#[tokio::test]
async fn a_person_at_telnet_and_a_client_talk_in_the_lobby() {
    let node = TestNode::start().await;
    let mut bob = node.user_in("bob", "lobby").await;
    bob.say("lobby", "anybody here?").await;
    let mut alice = TextClient::connect(node.node.listen).await;
    alice.type_line("alice").await;
    assert_eq!(
        alice.next_line().await.unwrap(),
        "-- welcome, alice; /help lists the commands, /quit exits"
    );
    assert_eq!(alice.next_line().await.unwrap(), "-- you are in lobby");
    assert_eq!(alice.next_line().await.unwrap(), "-- 2 here: alice, bob");
    assert_eq!(alice.next_line().await.unwrap(), "-- 1 message:");
    assert_eq!(alice.next_message().await, "bob: anybody here?");
    assert_eq!(alice.next_line().await.unwrap(), "-- end");
    assert_eq!(bob.next("user_join").await["user"]["name"], "alice");

    alice.type_line("yes, me").await;
    let shown = bob
        .next_where("alice's answer", |frame| frame["text"] == "yes, me")
        .await;
    assert_eq!(
        (&shown["from"], &shown["type"]),
        (&json!("alice"), &json!("new_message"))
    );
    assert_eq!(
        alice.next_message().await,
        "alice: yes, me",
        "that it was said is seen"
    );

    bob.say("lobby", "two\nlines\u{1b}[2J").await;
    assert_eq!(alice.next_message().await, "bob: two");
    assert_eq!(alice.next_line().await.unwrap(), "      lines");

    alice.type_line("/quit").await;
    assert_eq!(alice.read_to_end().await, ["-- good-bye"]);
    assert_eq!(bob.next("user_leave").await["reason"], "quit");
    node.stop().await;
}

#[tokio::test]
async fn telnet_commands_within_the_text_are_ignored_and_options_refused() {
    let node = TestNode::start().await;
    let mut alice = TextClient::connect(node.node.listen).await;
    // Sends the name `alice` with telnet commands mixed in: DO suppress-go-ahead, WILL terminal-type, and a window
    // size.
    alice
        .send_bytes(b"\xff\xfd\x03\xff\xfb\x18al\xff\xfa\x1f\x00\x50\x00\x18\xff\xf0ice\r\n")
        .await;
    let mut refused = [0; 6];
    let read = timeout(DEADLINE, alice.reader.read_exact(&mut refused));
    read.await.unwrap().unwrap();
    assert_eq!(refused, *b"\xff\xfc\x03\xff\xfe\x18");
    alice.read_until("-- welcome, alice;").await;
    // The node does not respond when the client refuses a telnet option.
    alice.send_bytes(b"hel\xff\xf1lo\r\n\r\n\xff\xfe\x01").await;
    assert_eq!(alice.next_message().await, "alice: hello");
    node.stop().await;
}

#[tokio::test]
async fn backspace_characters_correct_a_line_that_is_sent_key_by_key() {
    let node = TestNode::start().await;
    let mut alice = TextClient::user(&node, "alice").await;
    for key in b"hellp\x08o wr\x7forld\r\0" {
        alice.send_bytes(&[*key]).await;
    }
    assert_eq!(alice.next_message().await, "alice: hello world");
    alice.type_line("/jion\x08\x08\x08oin ops").await;
    alice.read_until("-- you are in ops, a new room").await;
    node.stop().await;
}

/// Sends a name and texts in one write, as `printf 'cron\ndone\n' | nc` does. If `waits` is true, returns the node's
/// output; otherwise disconnects at once.
async fn run_script(node: &TestNode, lines: &str, waits: bool) -> Vec<String> {
    let mut script = TextClient::connect(node.node.listen).await;
    script.send_bytes(lines.as_bytes()).await;
    if !waits {
        return Vec::new();
    }
    script.writer.shutdown().await.unwrap();
    script.read_to_end().await
}

#[tokio::test]
async fn a_script_that_runs_repeatedly_keeps_its_user_name() {
    let node = TestNode::start().await;
    let mut bob = node.user_in("bob", "lobby").await;
    for waits in [true, true, false, false, true] {
        run_script(&node, "cron\nbackup done\n", waits).await;
        let message = bob.next("new_message").await;
        let from = &message["from"];
        let said = &message["text"];
        assert_eq!((from, said), (&json!("cron"), &json!("backup done")));
    }
    node.stop().await;
}

#[tokio::test]
async fn a_script_with_a_taken_name_sends_under_a_free_name() {
    let node = TestNode::start().await;
    let mut cron = node.user_in("cron", "lobby").await;
    let told = run_script(&node, "cron\nfinished\n", true).await;
    let message = cron.next("new_message").await;
    let from = &message["from"];
    let said = &message["text"];
    assert_eq!((from, said), (&json!("cron-2"), &json!("finished")));
    let renamed = "-- the name cron is taken, so you are cron-2";
    assert!(told.contains(&renamed.to_owned()), "{told:#?}");
    // If a script sends only a taken name and no text, the node does not choose a free name for it, but suggests one.
    let told = run_script(&node, "cron\n", true).await;
    assert_eq!(
        told,
        ["-- that name is taken; cron-2 is free: type it, or another"]
    );
    node.stop().await;
}

#[tokio::test]
async fn a_script_with_an_invalid_name_is_told_that_nothing_was_sent() {
    let node = TestNode::start().await;
    let told = run_script(&node, "my cron job\nfinished\n", true).await;
    let unsent = "-- not sent, as you have no name yet: \"finished\"";
    assert!(told.contains(&unsent.to_owned()), "{told:#?}");
    let mut bob = node.user_in("bob", "lobby").await;
    let who = bob.request(json!({"type": "who", "room": "lobby"})).await;
    assert_eq!(who["total"], 1, "{who}");
    node.stop().await;
}

#[tokio::test]
async fn a_script_can_join_a_room_send_messages_and_disconnect() {
    let node = TestNode::start().await;
    let mut bob = node.user_in("bob", "ops").await;
    let mut script = TextClient::connect(node.node.listen).await;
    let lines = "cron\n/join ops\nbackup done\n//etc is saved\n/topic all is well\n";
    script.send_bytes(lines.as_bytes()).await;
    script.writer.shutdown().await.unwrap();
    for text in ["backup done", "/etc is saved"] {
        let message = bob.next("new_message").await;
        let from = &message["from"];
        let said = &message["text"];
        assert_eq!((from, said), (&json!("cron"), &json!(text)));
    }
    assert_eq!(bob.next("topic").await["topic"], "all is well");
    let left = bob.next("user_leave").await;
    assert_eq!(
        (&left["user"], &left["reason"]),
        (&json!("cron"), &json!("quit"))
    );
    let rest = script.read_to_end().await;
    assert!(rest.contains(&"-- you are in ops".to_owned()), "{rest:#?}");
    node.stop().await;
}

#[tokio::test]
async fn a_telnet_user_with_a_taken_name_is_offered_a_free_name() {
    let node = TestNode::start().await;
    let _bob = node.user("bob").await;
    let mut terminal = TextClient::connect(node.node.listen).await;
    terminal.type_line("/who").await;
    terminal.read_until("-- This is chat. Type your name").await;
    terminal.type_line("two words").await;
    terminal.read_until("-- names can't have spaces").await;
    terminal.type_line("Bob").await;
    let told = terminal.read_until("-- that name").await;
    assert_eq!(
        told,
        "-- that name is taken; Bob-2 is free: type it, or another"
    );
    terminal.type_line("Bob-2").await;
    terminal.read_until("-- welcome, Bob-2;").await;
    node.stop().await;
}

#[tokio::test]
async fn every_command_does_what_it_says() {
    let node = TestNode::start().await;
    let mut bob = node.user_in("bob", "lobby").await;
    let mut alice = TextClient::user(&node, "alice").await;

    alice.type_line("/frobnicate now").await;
    let told = alice.read_until("-- there is no").await;
    assert!(
        told.contains("/frobnicate") && told.contains("nothing was sent"),
        "{told}"
    );

    alice.type_line("/topic be kind").await;
    assert_eq!(bob.next("topic").await["topic"], "be kind");
    alice.read_until("-- alice set the topic: be kind").await;
    alice.type_line("/topic").await;
    alice.read_until("-- lobby: be kind").await;

    alice.type_line("/who").await;
    alice.read_until("-- 2 in lobby: alice, bob").await;

    alice.type_line("/msg bob psst").await;
    let direct = bob.next("new_message").await;
    assert_eq!(
        (&direct["room"], &direct["text"]),
        (&json!("@alice"), &json!("psst"))
    );
    assert_eq!(alice.next_message().await, "[@bob] alice: psst");
    alice.type_line("/msg nobody psst").await;
    alice
        .read_until("-- not sent: there is no user nobody")
        .await;

    alice.type_line("/join @bob").await;
    alice.read_until("-- what you type goes to @bob now").await;
    alice.read_until("-- end").await;
    alice.type_line("still there?").await;
    assert_eq!(bob.next("new_message").await["text"], "still there?");
    assert_eq!(alice.next_message().await, "alice: still there?");
    alice.type_line("/leave").await;
    alice
        .read_until("-- you have left @bob; you are in lobby now")
        .await;

    alice.type_line("/join ops").await;
    alice.read_until("-- no messages yet").await;
    bob.say("lobby", "where is she?").await;
    assert_eq!(alice.next_message().await, "[lobby] bob: where is she?");
    alice.type_line("/rooms").await;
    alice.read_until("-- 3 rooms").await;
    let rooms = [
        alice.next_line().await.unwrap(),
        alice.next_line().await.unwrap(),
        alice.next_line().await.unwrap(),
    ];
    assert!(rooms[0].starts_with("-- * @bob "), "{rooms:#?}");
    assert!(
        rooms[1].starts_with("-- * lobby ") && rooms[1].ends_with("be kind"),
        "{rooms:#?}"
    );
    assert!(rooms[2].starts_with("-- * ops "), "{rooms:#?}");
    alice.type_line("/leave").await;
    alice
        .read_until("-- you have left ops; you are in lobby now")
        .await;

    for n in 0..3 {
        bob.say("lobby", &format!("message {n}")).await;
        alice.next_message().await;
    }
    alice.type_line("/history 2").await;
    alice
        .read_until("-- 2 messages (/history more for older ones):")
        .await;
    assert_eq!(alice.next_message().await, "bob: message 1");
    alice.read_until("-- end").await;
    alice.type_line("/history more").await;
    assert_eq!(alice.next_message().await, "bob: where is she?");
    assert_eq!(alice.next_message().await, "bob: message 0");

    alice.type_line("/help").await;
    alice.read_until("-- /join ROOM").await;
    alice.type_line("/quit").await;
    assert_eq!(alice.read_to_end().await.last().unwrap(), "-- good-bye");
    node.stop().await;
}

#[tokio::test]
async fn only_guests_get_a_line_when_they_come_and_go() {
    let node = TestNode::start().await;
    let mut alice = TextClient::user(&node, "alice").await;
    let mut mona = node.user_in("mona", "ops").await;
    accepted(&mut mona, json!({"type": "password", "new": PASSWORD})).await;
    accepted(&mut mona, json!({"type": "join", "room": "lobby"})).await;
    mona.say("lobby", "good morning").await;
    accepted(&mut mona, json!({"type": "leave", "room": "lobby"})).await;
    let _guest = node.user_in("gus", "lobby").await;

    let mut notices = Vec::new();
    while notices.last().is_none_or(|last| last != "-- gus joined") {
        notices.push(alice.read_until("-- ").await);
    }
    assert!(!notices.concat().contains("mona"), "{notices:?}");
    node.stop().await;
}

#[tokio::test]
async fn edits_reactions_deletions_and_departures_are_shown_as_text_lines() {
    let node = TestNode::start().await;
    let mut alice = TextClient::user(&node, "alice").await;
    let mut bob = node.user_in("bob", "lobby").await;
    alice.read_until("-- bob joined").await;
    let id = bob.say("lobby", "helo").await["id"].clone();
    assert_eq!(alice.next_message().await, "bob: helo");
    let steps = [
        (
            json!({"type": "edit", "room": "lobby", "id": id, "text": "hello"}),
            "-- bob's \"helo\" was edited: hello",
        ),
        (
            json!({"type": "react", "room": "lobby", "id": id, "emoji": "👍", "on": true}),
            "-- bob's \"hello\" got 👍 bob",
        ),
        (
            json!({"type": "delete", "room": "lobby", "id": id}),
            "-- bob's message of : was deleted",
        ),
        (json!({"type": "away", "on": true}), "-- bob is away"),
        (json!({"type": "leave", "room": "lobby"}), "-- bob left"),
    ];
    for (frame, told) in steps {
        // The text mode does not show that Bob is typing.
        bob.send(json!({"type": "typing", "room": "lobby", "on": true}))
            .await;
        bob.request(frame).await;
        let line = alice.next_line().await.unwrap();
        let without_time = line.replace(|c: char| c.is_ascii_digit(), "");
        assert_eq!(without_time, told);
    }
    node.stop().await;
}

#[tokio::test]
async fn a_rejected_line_is_reported_and_later_lines_are_still_sent() {
    let node = TestNode::start_with(|config| config.rate = 1, Tuning::default()).await;
    let mut alice = TextClient::user(&node, "alice").await;
    alice.send_bytes(b"\xc3\x28\r\n").await;
    alice.read_until("-- not sent: the line is not UTF-8").await;
    alice.send_bytes(&[b'x'; 70_000]).await;
    alice.send_bytes(b"\r\n").await;
    alice
        .read_until("-- not sent: a line has 65536 bytes at most")
        .await;
    alice.type_line(&"x".repeat(4001)).await;
    alice
        .read_until("-- not sent: the text is too long: it has 4001 characters")
        .await;
    for n in 0..4 {
        alice.type_line(&format!("burst {n}")).await;
        assert_eq!(alice.next_message().await, format!("alice: burst {n}"));
    }
    alice.type_line("one too many").await;
    let told = alice
        .read_until("-- not sent: too many requests; try again in")
        .await;
    assert!(told.ends_with("(\"one too many\")"), "{told}");
    node.stop().await;
}

#[tokio::test]
async fn a_telnet_user_has_more_time_to_log_in_than_a_program() {
    let tuning = Tuning {
        hello: Duration::from_secs(2),
        ..Tuning::default()
    };
    let node = TestNode::start_with(|_| {}, tuning.clone()).await;
    let mut person = with_timers_up_to(tuning.hello / 2, async {
        let mut person = TextClient::connect(node.node.listen).await;
        person.type_line("/help").await;
        person.read_until("-- /quit").await;
        person
    })
    .await;
    // Opens a second connection that sends nothing, and waits until its login times out. The telnet user connected even
    // earlier, but gets more time because they have typed a command.
    let silent = node.connect().await.read_to_end().await;
    assert_eq!(silent.last().unwrap()["code"], "not_joined");
    person.type_line("bob").await;
    person.read_until("-- welcome, bob;").await;
    node.stop().await;
}

#[tokio::test]
async fn a_telnet_user_who_types_no_name_is_disconnected() {
    let tuning = Tuning {
        text_hello: Duration::from_millis(50),
        ..Tuning::default()
    };
    let node = TestNode::start_with(|_| {}, tuning).await;
    let mut terminal = TextClient::connect(node.node.listen).await;
    terminal.type_line("/help").await;
    let rest = terminal.read_to_end().await;
    assert_eq!(
        rest.last().unwrap(),
        "-- no name was typed in time; connect again"
    );
    node.stop().await;
}

#[tokio::test]
async fn an_http_request_is_disconnected_before_its_text_becomes_a_message() {
    let node = TestNode::start().await;
    let mut bob = node.user_in("bob", "lobby").await;
    let mut hostile = TextClient::connect(node.node.listen).await;
    let request = "POST / HTTP/1.1\r\nHost: localhost\r\n\r\neve\r\nhello from a page\r\n";
    hostile.send_bytes(request.as_bytes()).await;
    assert_eq!(hostile.read_to_end().await, Vec::<String>::new());
    assert_eq!(bob.drain_frames().await, Vec::<Value>::new());
    node.stop().await;
}

#[tokio::test]
async fn a_stopping_node_tells_telnet_users_that_it_shuts_down() {
    let node = TestNode::start().await;
    let mut alice = TextClient::user(&node, "alice").await;
    node.stop().await;
    let rest = alice.read_to_end().await;
    assert!(
        rest.last()
            .unwrap()
            .starts_with("-- closed: the node is shutting down"),
        "{rest:?}"
    );
}

#[tokio::test]
async fn the_pins_command_shows_pinned_messages_whole() {
    let node = TestNode::start().await;
    let mut bob = node.user_in("bob", "ops").await;
    for text in ["runbook\nrestart the queue", "ann is on call"] {
        let id = bob.say("ops", text).await["id"].clone();
        let pin = json!({"type": "react", "room": "ops", "id": id, "emoji": "📌", "on": true});
        accepted(&mut bob, pin).await;
    }
    bob.say("ops", "lunch?").await;

    let mut alice = TextClient::user(&node, "alice").await;
    alice
        .type_line("/pins\r\n/pins ops\r\n/join ops\r\n/pins")
        .await;
    alice.read_until("-- no pinned messages").await;
    alice.read_until("-- /pins: pinned messages of").await;
    alice.read_until("-- 2 pinned messages:").await;
    for part in [
        "bob: runbook",
        "  restart the queue",
        "bob: ann is on call",
        "-- end",
    ] {
        let line = alice.next_line().await.unwrap();
        assert!(line.contains(part), "{line}");
    }
}

#[tokio::test]
async fn a_search_error_names_no_field_of_the_protocol() {
    let node = TestNode::start().await;
    let mut alice = TextClient::user(&node, "alice").await;
    alice.type_line("/search before:soon").await;
    alice.read_until("-- before: needs a date").await;
}
