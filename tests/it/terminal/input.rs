//! Tests the input line of the built terminal client, and the hints that the client shows about the input.

use crate::support::TestNode;
use crate::support::terminal::{HomeDir, Terminal};

#[tokio::test(flavor = "multi_thread")]
async fn messages_to_unknown_users_fail_and_messages_to_offline_users_are_stored() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    let bob = node.user_in("bob", "lobby").await;
    let mut alice = Terminal::start(&home, "alice", &[node.node.listen], (80, 24));
    alice.wait_for_text("2 here");
    drop(bob);
    alice.wait_for_text("1 here");
    alice.say("/msg zoe hi there");
    alice.wait_for_text("there is no user zoe");
    alice.wait_for_text("> /msg zoe hi there");
    let screen = alice.screen();
    assert!(
        !screen.contains("@zoe") && !screen.contains("failed"),
        "{screen}"
    );
    alice.press("\x15");
    // Unlike zoe, bob exists, although he is offline. So this command opens a conversation.
    alice.say("/msg bob hi bob");
    alice.wait_for_text("hi bob ✓");
    alice.wait_for_text("2 @bob");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_user_who_left_all_rooms_is_told_how_to_join_a_room() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    let mut alice = Terminal::start(&home, "alice", &[node.node.listen], (80, 24));
    alice.wait_for_text("connected to n1");
    alice.say("/leave");
    alice.wait_for_text("> /join ROOM, F1 for help");
    alice.say("hello?");
    alice.wait_for_text("no room is open");
    alice.wait_for_text("> hello?");
    alice.press("\x15");
    alice.create_room("tea");
    alice.wait_for_room("#tea");
    alice.say("hello!");
    alice.wait_for_text("hello! ✓");
    alice.say("/react tad");
    alice.wait_for_text("there is no emoji tad, but there is 🎉 tada");
    alice.press("\x15");
    alice.say("/react tada");
    alice.wait_for_text("🎉 alice");
    // The hint for Ctrl+C stays visible for as long as a second Ctrl+C would quit the client.
    alice.press("\x03");
    alice.wait_for_text("Ctrl+C again quits");
    alice.wait_until("the end of it", |screen| !screen.contains("again quits"));
    alice.press("\x03\x03");
    assert!(alice.wait_exit().success());
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_keyboard_works_again_after_a_paste_without_an_end_marker() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    let mut alice = Terminal::start(&home, "alice", &[node.node.listen], (80, 24));
    alice.wait_for_text("connected to n1");
    alice.press("\x1b[200~pasted and ");
    // The end marker of the bracketed paste is missing, so the client ends the paste after a timeout.
    alice.wait_for_text("> pasted and");
    alice.say("typed");
    alice.wait_for_text("pasted and typed ✓");
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_editor_gets_the_terminal_and_the_draft_and_the_client_takes_both_back() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    let script = r#"/bin/sh -c 'read -r draft < "$0"; echo "editing $draft"; read -r line; echo "$line" >> "$0"'"#;
    let editor = [("EDITOR", script)];
    let mut alice = Terminal::start_with(&home, "alice", &[node.node.listen], (80, 24), &editor);
    alice.wait_for_text("connected to n1");
    alice.press("first line\x1bOS");
    alice.wait_for_text("editing first line");
    alice.say("second line");
    alice.wait_for_text("> first line");
    alice.say(" and more");
    alice.wait_for_text("second line and more ✓");
    alice.say("/quit");
    assert!(alice.wait_exit().success() && alice.is_restored());
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_chat_opens_by_its_name_with_the_user_of_the_last_visit() {
    let node = TestNode::start().await;
    let home = HomeDir::new();
    let run = |line: &str| {
        let arguments = Vec::from_iter(line.split(' ').map(str::to_owned));
        Terminal::run(&home, &arguments, (80, 24), &[("USER", "ubuntu")])
    };
    let mut alice = run(&format!("{} --name alice --save-as club", node.node.listen));
    alice.wait_for_text("connected to n1");
    alice.say("/quit");
    alice.wait_exit();
    run("--chats").wait_for_text(&format!("club  {} as alice", node.node.listen));
    run("clbu").wait_for_text("there is no chat clbu. Did you mean club?");
    run("Club").wait_for_text("● alice");
    node.stop().await;
}
