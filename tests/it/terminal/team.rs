//! Tests the built terminal client as one of a team: catching up, threads, pins, links and conversations of three.

use serde_json::json;

use crate::support::TestNode;
use crate::support::people::{accepted, ranked};
use crate::support::terminal::{HomeDir, Terminal};

const SCREEN: (u16, u16) = (100, 30);
const QUIT: &str = "\x11";
const PAGE_DOWN: &str = "\x1b[6~";
const ALT_A: &str = "\x1ba";
const ALT_I: &str = "\x1bi";
const ALT_T: &str = "\x1bt";
const ALT_U: &str = "\x1bu";

#[tokio::test(flavor = "multi_thread")]
async fn after_a_break_the_client_shows_what_was_missed_and_opens_where_it_begins() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    let at = [node.node.listen];
    let mut bob = ranked(&node, "bob", "member").await;
    bob.join("dev").await;
    bob.join("ops").await;
    let mut ann = Terminal::start(&home, "ann", &at, SCREEN);
    ann.wait_for_text("connected to n1");
    ann.say("/join dev");
    ann.wait_for_room("#dev");
    ann.say("is the build red?");
    let question = bob
        .next_where("the question", |frame| frame["from"] == "ann")
        .await;
    ann.wait_for_text("is the build red? ✓");
    ann.say("/join lobby");
    ann.wait_for_room("#lobby");
    ann.press(QUIT);
    assert!(ann.wait_exit().success());

    accepted(
        &mut bob,
        json!({"type": "send", "room": "dev", "text": "only on arm", "reply_to": question["id"]}),
    )
    .await;
    for n in 0..80 {
        bob.say("dev", &format!("line {n}.")).await;
    }
    bob.say("ops", "@ann can you take over?").await;
    let mut ann = Terminal::start(&home, "ann", &at, SCREEN);
    ann.wait_for_text("!1 in threads");
    ann.wait_for_text("#ops");
    ann.say("/next");
    ann.wait_for_text("can you take over?");
    ann.wait_until("the mention as read", |screen| {
        let mut rooms = screen.lines().filter_map(|it| it.split('│').next());
        rooms.any(|it| it.trim_end().ends_with("#ops"))
    });
    ann.press(ALT_A);
    ann.wait_for_text("only on arm");
    ann.press(ALT_T);
    ann.wait_for_text("new ↓");
    // Sending skips the rest, which stays unread.
    ann.say("on it");
    ann.wait_for_text("unread ↑ (Alt+U)");
    ann.press(ALT_U);
    ann.wait_for_text("new ↓");
    ann.press_until(PAGE_DOWN, "line 79.");

    ann.wait_until("nothing unread", |screen| {
        screen.contains("line 79.") && !screen.contains("!1")
    });
    ann.press(ALT_I);
    ann.wait_for_text("bob in #ops");
    ann.wait_for_text("bob in #dev");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_link_opens_a_message_whose_thread_takes_a_reply_and_a_pin() {
    let node = TestNode::start().await;
    let mut bob = node.user_in("bob", "ops").await;
    let first = bob.say("ops", "the disk is full").await;
    bob.say("ops", "lunch?").await;
    accepted(
        &mut bob,
        json!({"type": "send", "room": "ops", "text": "on db2", "reply_to": first["id"]}),
    )
    .await;
    let link = format!(
        "https://chat.example/#message={}",
        first["id"].as_str().unwrap()
    );
    let address = node.node.listen.to_string();
    let arguments = ["--name", "ann", "--node", &address, &link].map(str::to_owned);
    let home = HomeDir::new();
    let mut ann = Terminal::run(&home, &arguments, (80, 24), &[]);
    ann.wait_for_room("#ops");
    ann.wait_for_text("↳ 1 reply · bob");

    ann.press(ALT_T);
    ann.wait_until("the thread alone", |screen| {
        screen.contains("on db2") && !screen.contains("lunch?")
    });
    ann.say("cleaned up");
    ann.wait_for_text("cleaned up ✓");
    ann.say("/pin");
    ann.wait_for_text("📌 ann");
    ann.press(ALT_T);
    ann.wait_for_text("↳ 2 replies · bob, ann");
    ann.wait_for_text("1 pinned");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_conversation_of_three_reaches_the_others_under_their_names() {
    let node = TestNode::start().await;
    let homes = [HomeDir::new(), HomeDir::new()];
    let at = [node.node.listen];
    drop(ranked(&node, "lena", "member").await);
    let mut ivo = Terminal::start(&homes[0], "ivo", &at, SCREEN);
    ivo.wait_for_text("○ lena");
    let mut ann = Terminal::start(&homes[1], "ann", &at, SCREEN);
    ivo.wait_for_text("ann joined");
    ann.wait_for_text("● ivo");
    ann.say("/password");
    ann.wait_for_text("new password");
    ann.choose_password("correct horse battery");
    ann.wait_for_text("is yours now");

    ann.say("/msg ivo,lena shall we?");
    ann.wait_for_room("ivo, lena");
    ann.wait_for_text("shall we? ✓");
    ivo.wait_until("the conversation", |screen| {
        screen.contains("ann, lena") && screen.contains("!1")
    });
    node.stop().await;
}
