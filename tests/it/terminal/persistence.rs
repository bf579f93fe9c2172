//! Tests what the built terminal client saves between starts: unsent messages, drafts and the room that it showed last.

use std::time::{Duration, Instant};

use chat_node::Node;
use serde_json::json;

use crate::support::terminal::{HomeDir, Terminal};
use crate::support::{DEADLINE, TestNode, config};

const SCREEN: (u16, u16) = (80, 24);
const QUIT: &str = "\x11";
const CLEAR_LINE: &str = "\x15";

#[tokio::test(flavor = "multi_thread")]
async fn offline_reactions_topics_and_edits_are_sent_once_after_a_restart() {
    let node = TestNode::start_restartable().await;
    let home = HomeDir::new();
    let at = node.node.listen;
    let mut alice = Terminal::start(&home, "alice", &[at], SCREEN);
    alice.wait_for_text("connected to n1");
    alice.say("helo");
    alice.wait_for_text("helo ✓");
    let TestNode { node, folder } = node;
    node.stop().await;
    alice.wait_for_text("connection lost");
    alice.say("/react 🎉");
    alice.say("/topic tea and cake");
    alice.say("/edit hello");
    alice.wait_for_text("3 waiting");
    alice.press(QUIT);
    assert!(alice.wait_exit().success());
    // The reaction, the topic and the edit stay queued, even if the client starts and quits again while the node is
    // down.
    let mut alice = Terminal::start(&home, "alice", &[at], SCREEN);
    alice.wait_for_text("3 waiting");
    alice.press(QUIT);
    assert!(alice.wait_exit().success());

    let mut again = config(&folder);
    again.listen = at;
    let node = Node::start(again).await.unwrap();
    for _ in 0..2 {
        let mut alice = Terminal::start(&home, "alice", &[at], SCREEN);
        alice.wait_until("all of it", |screen| {
            let all = ["hello", "(edited)", "🎉 alice", "tea and cake"];
            all.iter().all(|text| screen.contains(text)) && !screen.contains("waiting")
        });
        alice.press(QUIT);
        assert!(alice.wait_exit().success());
    }
    let unsent = home.path().join("state/chat/unsent/alice");
    assert!(!unsent.exists());
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn drafts_are_restored_after_a_quit_a_signal_or_a_crash() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    let at = [node.node.listen];
    let mut alice = Terminal::start(&home, "alice", &at, SCREEN);
    alice.wait_for_text("connected to n1");
    alice.create_room("ops");
    alice.wait_for_room("#ops");
    alice.press("\x1b[200~two\nlines\x1b[201~");
    alice.wait_for_text("lines");
    alice.press("\x1b1");
    alice.wait_for_room("#lobby");
    alice.press("half a sen");
    alice.wait_for_text("> half a sen");
    // The client saves the draft shortly after the typing, not only when it exits.
    let drafts = home.path().join("state/chat/drafts/alice");
    let until = Instant::now() + DEADLINE;
    while !std::fs::read_to_string(&drafts).is_ok_and(|kept| kept.contains("half a sen")) {
        assert!(Instant::now() < until, "it is not kept");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    for ending in ["KILL", "TERM", "HUP", "INT", "quit"] {
        match ending {
            "quit" => alice.press(QUIT),
            signal => alice.signal(signal),
        }
        assert_eq!(alice.wait_exit().success(), ending != "KILL", "{ending}");
        alice = Terminal::start(&home, "alice", &at, SCREEN);
        alice.wait_for_text("> half a sen");
        alice.wait_for_text("✎");
    }
    // Two clients of the same user save separate drafts, and neither client deletes the other's drafts.
    let mut second = Terminal::start(&home, "alice", &at, SCREEN);
    second.wait_for_text("> half a sen");
    second.press(CLEAR_LINE);
    second.press("another line");
    second.wait_for_text("> another line");
    alice.press("tence");
    alice.wait_for_text("> half a sentence");
    for client in [&mut second, &mut alice] {
        client.press(QUIT);
        assert!(client.wait_exit().success());
    }
    let mut alice = Terminal::start(&home, "alice", &at, SCREEN);
    alice.wait_for_text("half a sentence");
    alice.wait_for_text("another line");
    alice.press("\x1b2");
    alice.wait_for_text("> two");
    assert_eq!(alice.screen().matches("two").count(), 1);
    alice.press(QUIT);
    assert!(alice.wait_exit().success());
    // Appends an invalid line to the drafts file. The client reports the line, and moves it to another file instead of
    // deleting it.
    let mut text = std::fs::read_to_string(&drafts).unwrap();
    text.push_str("no draft \x1b[2J\n");
    std::fs::write(&drafts, text).unwrap();
    let mut alice = Terminal::start(&home, "alice", &at, (160, 24));
    alice.wait_for_text("some saved state cannot be read: 1 line");
    alice.press("\x1b1");
    alice.wait_for_text("another line");
    let aside = drafts.with_file_name("alice~unreadable");
    assert!(std::fs::read_to_string(aside).unwrap().contains("no draft"));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_client_starts_in_the_room_that_was_shown_last() {
    let node = TestNode::start().await;
    let _bob = node.user_in("bob", "lobby").await;
    let home = HomeDir::new();
    let at = [node.node.listen];
    let mut alice = Terminal::start(&home, "alice", &at, SCREEN);
    alice.wait_for_text("connected to n1");
    alice.create_room("ops");
    alice.wait_for_room("#ops");
    let mut starts_in = |before: &str, key: &str, after: &str| {
        alice.press(key);
        alice.wait_for_room(before);
        alice.press(QUIT);
        assert!(alice.wait_exit().success());
        alice = Terminal::start(&home, "alice", &at, SCREEN);
        alice.wait_for_text("connected to n1");
        alice.wait_for_room(after);
    };
    starts_in("#ops", "", "#ops");
    starts_in("#lobby", "\x1b1", "#lobby");
    starts_in("@bob", "/msg bob\r", "@bob");
    starts_in("#ops", "\x1b2", "#ops");
    starts_in("#lobby", "/leave\r", "#lobby");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_users_own_messages_do_not_count_as_unread_after_a_restart() {
    let node = TestNode::start_restartable().await;
    let mut bob = node.user_in("bob", "lobby").await;
    let home = HomeDir::new();
    let at = node.node.listen;
    let TestNode { node, folder } = node;
    let mut alice = Terminal::start(&home, "alice", &[at], SCREEN);
    alice.wait_for_text("2 here");
    bob.say("@alice", "psst").await;
    alice.wait_for_text("!1");
    alice.press("\x1b2");
    // A hint may hide the tabs with their counts, but the window's title has them until the room is read.
    alice.wait_for_output("\x1b]2;@bob · chat");
    alice.press("\x1b1");
    // The client has sent alice's read marker. The answer to the later command `/rooms` proves that the node has
    // handled the marker.
    alice.say("/rooms");
    alice.wait_for_text("#lobby  2 here");
    node.stop().await;
    alice.wait_for_text("connection lost");
    // The node is down, so the client sends this message only after its next start. By then the client shows another
    // room.
    alice.say("/msg bob well");
    alice.wait_for_text("1 waiting");
    alice.press("\x1b1");
    alice.press(QUIT);
    assert!(alice.wait_exit().success());
    let mut again = config(&folder);
    again.listen = at;
    let node = Node::start(again).await.unwrap();
    for _ in 0..2 {
        let mut alice = Terminal::start(&home, "alice", &[at], SCREEN);
        alice.wait_for_text("connected to n1");
        alice.wait_until("all that is to come", |screen| !screen.contains("waiting"));
        alice.wait_idle();
        let screen = alice.screen();
        assert!(!screen.contains('!'), "{screen}");
        alice.press(QUIT);
        assert!(alice.wait_exit().success());
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_deleted_before_it_is_read_is_no_longer_unread() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    let mut alice = Terminal::start(&home, "alice", &[node.node.listen], SCREEN);
    alice.wait_for_text("connected to n1");
    alice.create_room("ops");
    alice.wait_for_room("#ops");
    let mut bob = node.user_in("bob", "lobby").await;
    let sent = bob.say("lobby", "alice: oh, wrong window").await;
    alice.wait_for_text("!1");
    bob.send(json!({"type": "delete", "room": "lobby", "id": sent["id"]}))
        .await;
    alice.wait_until("nothing unread", |screen| !screen.contains("!1"));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn messages_visible_when_the_client_quits_count_as_read() {
    let node = TestNode::start().await;
    let mut bob = node.user_in("bob", "lobby").await;
    let home = HomeDir::new();
    let at = node.node.listen;
    let mut alice = Terminal::start(&home, "alice", &[at], SCREEN);
    alice.wait_for_text("2 here");
    alice.say("/msg bob psst");
    alice.wait_for_text("psst ✓");
    // The client sends alice's read marker at most once a second. So when she quits, the client has not yet reported
    // that she has read the second message.
    for text in ["one", "two"] {
        bob.say("@alice", text).await;
        alice.wait_for_text(text);
    }
    alice.press(QUIT);
    assert!(alice.wait_exit().success());
    let arguments = [
        "--name",
        "alice",
        "--room",
        "lobby",
        "--node",
        &at.to_string(),
    ];
    let arguments = arguments.map(str::to_owned);
    let mut alice = Terminal::run(&home, &arguments, SCREEN, &[]);
    alice.wait_for_text("connected to n1");
    // When the screen shows this response, the client has also received the list of rooms that it requested earlier.
    alice.say("/rooms");
    alice.wait_for_text("#lobby  2 here");
    assert!(!alice.screen().contains("!1"), "{}", alice.screen());
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_draft_that_cannot_be_saved_is_reported_when_the_client_quits() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    // A file in the place of the folder for drafts keeps the client from saving them.
    std::fs::create_dir_all(home.path().join("state/chat")).unwrap();
    std::fs::write(home.path().join("state/chat/drafts"), "").unwrap();
    let mut alice = Terminal::start(&home, "alice", &[node.node.listen], SCREEN);
    alice.wait_for_text("connected to n1");
    alice.press("half a sen");
    alice.wait_for_text("cannot save drafts");
    alice.press(QUIT);
    assert!(!alice.wait_exit().success());
    assert!(alice.is_restored());
    let screen = alice.screen();
    for part in ["chat-tui: cannot save drafts: /", "File exists"] {
        assert!(screen.contains(part), "{screen}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_of_rooms_that_cannot_be_saved_is_reported_when_the_client_quits() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    std::fs::create_dir_all(home.path().join("state/chat")).unwrap();
    std::fs::write(home.path().join("state/chat/rooms"), "").unwrap();
    let mut alice = Terminal::start(&home, "alice", &[node.node.listen], SCREEN);
    alice.wait_for_text("connected to n1");
    alice.create_room("ops");
    alice.wait_for_text("#ops");
    alice.press(QUIT);
    assert!(!alice.wait_exit().success());
    let screen = alice.screen();
    assert!(
        screen.contains("chat-tui: cannot save the list of rooms"),
        "{screen}"
    );
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn hidden_side_lists_stay_hidden_after_a_restart() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    let at = [node.node.listen];
    let mut alice = Terminal::start(&home, "alice", &at, (120, 35));
    alice.wait_for_text("│ ● alice");
    alice.press("\x1bh");
    alice.wait_for_text("the side lists are hidden");
    alice.press(QUIT);
    assert!(alice.wait_exit().success());

    let mut alice = Terminal::start(&home, "alice", &at, (120, 35));
    alice.wait_until("the lobby without side lists", |screen| {
        screen.contains("connected to n1") && screen.trim_start().starts_with("#lobby")
    });
    alice.press("\x1bh");
    alice.wait_for_text("│ ● alice");
    node.node.stop().await;
}
