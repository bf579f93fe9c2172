//! Tests the built terminal client on a pseudo-terminal, with real nodes.

use std::time::{Duration, Instant};

use chat_node::Node;
use serde_json::json;

use crate::support::cluster::linked_pair;
use crate::support::terminal::{HomeDir, Terminal};
use crate::support::{TestNode, config};

const PAGE_UP: &str = "\x1b[5~";
const END: &str = "\x1b[F";

#[tokio::test(flavor = "multi_thread")]
async fn two_terminals_and_a_script_talk_to_each_other() {
    let node = TestNode::start().await;
    let home_a = HomeDir::new();
    let home_b = HomeDir::new();
    let at = [node.node.listen];
    let mut alice = Terminal::start(&home_a, "alice", &at, (80, 24));
    alice.wait_for_text("connected to n1");
    let mut bob = Terminal::start(&home_b, "bob", &at, (100, 30));
    alice.wait_for_text("2 here");
    bob.wait_for_text("2 here");

    alice.say("hello 👩\u{200d}👩\u{200d}👧 日本");
    bob.wait_for_text("hello 👩👩👧 日本");
    alice.wait_for_text("日本 ✓");
    let mut script = node.user_in("script", "lobby").await;
    script.say("lobby", "from a\nscript").await;
    alice.wait_for_text("│ script");
    bob.press("typing");
    alice.wait_for_text("bob is writing …");

    // The client sends a paste of three lines as one message.
    alice.press("\x1b[200~one\ntwo\nthree\x1b[201~\r");
    script
        .next_where("the paste", |f| f["text"] == "one\ntwo\nthree")
        .await;

    bob.press("\x15/msg alice psst\r");
    alice.wait_until("the conversation", |screen| {
        screen.contains("2 @bob") && screen.contains("!1")
    });
    alice.press("\x1b2");
    alice.wait_for_text("psst");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_client_whose_node_stops_moves_on_and_repeats_no_message() {
    let (first, second) = linked_pair().await;
    let home = HomeDir::new();
    let nodes = [first.node.listen, second.node.listen];
    let mut alice = Terminal::start(&home, "alice", &nodes, (80, 24));
    alice.wait_for_text("connected to n1");
    for n in 0..3 {
        alice.say(&format!("before {n}"));
    }
    alice.wait_for_text("before 2 ✓");
    first.stop().await;
    alice.say("right after");
    alice.wait_for_text("moved from n1 to n2");
    alice.wait_for_text("right after ✓");
    let screen = alice.screen();
    for text in ["before 0", "before 1", "before 2", "right after"] {
        assert_eq!(screen.matches(text).count(), 1, "{text}\n{screen}");
    }
    second.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unsent_message_is_sent_after_the_client_restarts() {
    let node = TestNode::start_restartable().await;
    let home = HomeDir::new();
    let at = node.node.listen;
    let mut alice = Terminal::start(&home, "alice", &[at], (80, 24));
    alice.wait_for_text("connected to n1");
    alice.say("first");
    alice.wait_for_text("first ✓");
    let TestNode { node, folder } = node;
    node.stop().await;
    alice.wait_for_text("connection lost");
    alice.say("said into the dark");
    alice.wait_for_text("1 waiting");
    alice.say("/quit");
    assert!(alice.wait_exit().success());

    let mut again = config(&folder);
    again.listen = at;
    let node = Node::start(again).await.unwrap();
    let mut alice = Terminal::start(&home, "alice", &[at], (80, 24));
    alice.wait_for_text("said into the dark ✓");
    assert_eq!(alice.screen().matches("said into the dark").count(), 1);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn searching_finds_an_old_message_and_enter_jumps_to_it() {
    let node = TestNode::start().await;
    let mut script = node.user_in("script", "lobby").await;
    for n in 0..400 {
        let text = match n {
            30 => "the **needle** lies here".to_owned(),
            _ => format!("line {n}."),
        };
        script.say("lobby", &text).await;
    }
    // Waits until the search index contains the message, which takes a moment.
    let looks = json!({"type": "search", "query": "needle"});
    while script.request(looks.clone()).await["messages"] == json!([]) {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    let home = HomeDir::new();
    let mut alice = Terminal::start(&home, "alice", &[node.node.listen], (80, 24));
    alice.wait_for_text("line 399.");
    alice.say("/search needle from:script in:lobby");
    alice.wait_for_text("1 found");
    alice.wait_for_text("the needle lies here");
    alice.press("\r");
    alice.wait_until("what was said around it", |screen| {
        let around = ["line 29.", "the needle lies here", "line 31."];
        around.iter().all(|line| screen.contains(line))
    });
    alice.press("\x1bOR");
    alice.wait_for_text("1 found");
    alice.press("\x1b");
    alice.wait_for_text("line 31.");
    alice.press(END);
    alice.wait_for_text("line 399.");
    alice.say("/search before:soon");
    alice.wait_for_text("before: needs a date");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_history_keeps_its_scroll_position_when_the_terminal_is_resized() {
    let node = TestNode::start().await;
    let mut script = node.user_in("script", "lobby").await;
    for n in 0..300 {
        script.say("lobby", &format!("line {n}.")).await;
    }
    let home = HomeDir::new();
    let mut alice = Terminal::start(&home, "alice", &[node.node.listen], (80, 24));
    alice.wait_for_text("line 299.");
    alice.press_until(PAGE_UP, "line 0.");
    script.say("lobby", "news").await;
    alice.wait_for_text("1 new ↓");
    for (columns, rows) in [(40, 12), (120, 40), (80, 24)] {
        alice.resize(columns, rows);
        alice.wait_until("the new size", |screen| {
            screen.contains("line 0.") && screen.contains("● alice")
        });
    }
    alice.press(END);
    alice.wait_for_text("news");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_terminal_is_restored_after_a_quit_or_a_signal() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    for way in ["/quit", "Ctrl+Q", "TERM", "HUP"] {
        let mut alice = Terminal::start(&home, "alice", &[node.node.listen], (80, 24));
        alice.wait_for_text("connected to n1");
        assert!(alice.vt_screen().alternate_screen() && !alice.is_restored());
        match way {
            "/quit" => alice.say("/quit"),
            "Ctrl+Q" => alice.press("\x11"),
            signal => alice.signal(signal),
        }
        let status = alice.wait_exit();
        assert!(status.success(), "{way}: {status:?}");
        assert!(alice.is_restored(), "{way}:\n{}", alice.screen());
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_client_suggests_a_free_name_if_the_name_is_taken() {
    let node = TestNode::start().await;
    let _alice = node.user_in("alice", "lobby").await;
    let home = HomeDir::new();
    let mut other = Terminal::start(&home, "alice", &[node.node.listen], (80, 24));
    other.wait_for_text("your name");
    other.wait_for_text("> alice-2");
    other.press("\r");
    other.wait_for_text("connected to n1");
    other.wait_for_text("● alice-2");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_typing_notice_disappears_after_six_seconds() {
    let node = TestNode::start().await;
    let mut bob = node.user_in("bob", "lobby").await;
    let home = HomeDir::new();
    let mut alice = Terminal::start(&home, "alice", &[node.node.listen], (80, 24));
    alice.wait_for_text("2 here");
    let typing = json!({"type": "typing", "room": "lobby", "on": true});
    let began = Instant::now();
    bob.send(typing).await;
    alice.wait_for_text("bob is writing …");
    // Bob sends no message and does not report that he has stopped typing, so only a timeout removes the notice.
    alice.wait_until("the end of it", |screen| !screen.contains("is writing"));
    // The timeout is six seconds. The test requires only 5.5, because the client reads its clock only a few times a
    // second.
    assert!(
        began.elapsed() >= Duration::from_millis(5_500),
        "{:?}",
        began.elapsed()
    );
    assert!(
        bob.drain_frames()
            .await
            .iter()
            .all(|f| f["type"] != "typing")
    );
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn configured_keys_open_the_switcher_which_finds_rooms_and_people() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    let folder = home.path().join("config/chat");
    std::fs::create_dir_all(&folder).unwrap();
    let keys = "[tui.keys]\nswitcher = [\"ctrl-k\", \"ctrl-t\"]\nhelp = \"f5\"\n";
    std::fs::write(folder.join("config.toml"), keys).unwrap();
    let _others = node.user_in("carol", "gardening").await;
    let _bob = node.user_in("bob", "lobby").await;
    let mut alice = Terminal::start(&home, "alice", &[node.node.listen], (80, 24));
    alice.wait_for_text("connected to n1");
    alice.wait_for_text("F5 for help");
    alice.press("\x0b");
    alice.wait_for_text("#gardening");
    alice.press("grdn\r");
    alice.wait_for_room("#gardening");
    alice.press("\x14");
    alice.wait_for_text("go to");
    alice.press("@bo\r");
    alice.wait_for_room("@bob");
    alice.press("\x1b[15~");
    alice.wait_for_text("help · ");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mention_causes_a_terminal_notification_through_tmux() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    let variables = [("TMUX", "/tmp/tmux,1,0")];
    let at = [node.node.listen];
    let mut alice = Terminal::start_with(&home, "alice", &at, (80, 24), &variables);
    alice.wait_for_text("connected to n1");
    // Tells the client that the terminal's window has lost the focus.
    alice.press("\x1b[O");
    let mut bob = node.user_in("bob", "lobby").await;
    alice.wait_for_text("2 here");
    bob.say("lobby", "alice: come; quick").await;
    alice.wait_for_text("come; quick");
    let raw = String::from_utf8_lossy(&alice.raw).into_owned();
    for told in [
        "\x1b]2;#lobby · chat\x1b\\",
        "\x1b]2;(!1) #lobby · chat\x1b\\",
        "\x07",
        "\x1bPtmux;\x1b\x1b]9;bob in #lobby: alice: come; quick\x1b\x1b\\\x1b\\",
    ] {
        assert!(raw.contains(told), "{told:?} is missing");
    }
    // The client must not send an OSC 777 notification besides the OSC 9 one: a terminal that supports both would show
    // two notifications.
    assert!(!raw.contains("]777;"));
    node.stop().await;
}
