//! Tests what the ports for SSH and IRC have in common: the start, the figures, `chat doctor`, and the node's side of IRC.

use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};

use serde_json::json;

use crate::command_line::doctor::finding;
use crate::support::cluster::wait_until;
use crate::support::people::sign_in;
use crate::support::programs::{DEADLINE, RunningProgram, Workspace, pause_between_runs};
use crate::support::{Client, TestNode};

fn start_chat(space: &Workspace, options: &[&str]) -> (RunningProgram, RunningProgram) {
    let node = space.node("n1", &[]);
    let usual = ["--listen", "127.0.0.1:0", "--node", &node.address()];
    let bridge = space.start("chat-web", &[&usual[..], options].concat());
    (node, bridge)
}

/// Sends the text, and reads until a line has these words.
fn exchange(address: &str, text: &str, words: &str) -> TcpStream {
    let mut stream = TcpStream::connect(address).unwrap();
    stream.set_read_timeout(Some(DEADLINE)).unwrap();
    stream.write_all(text.as_bytes()).unwrap();
    let mut lines = BufReader::new(&stream).lines();
    assert!(lines.any(|line| line.unwrap().contains(words)), "{words}");
    stream
}

#[test]
fn a_taken_port_and_a_missing_certificate_are_named_with_their_option() {
    let space = Workspace::new();
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let taken = taken.local_addr().unwrap().to_string();
    let run = |option| space.run("chat-web", &["--listen", "127.0.0.1:0", option, &taken]);
    run("--ssh").assert_error(1, &["is taken", "--ssh"]);
    run("--irc").assert_error(1, &["is taken", "--irc"]);
    run("--irc-tls").assert_error(2, &["--irc-tls needs a certificate"]);
}

#[test]
fn the_metrics_and_the_doctor_count_sessions() {
    let space = Workspace::new();
    let (_node, bridge) = start_chat(&space, &["--irc", "127.0.0.1:0", "--ssh", "127.0.0.1:0"]);
    let address = |key: &str| bridge.ready[key].as_str().unwrap();
    finding(&space, &[], "ok", "ssh");
    let _bob = exchange(address("irc"), "NICK bob\r\nUSER bob 0 * :Bob\r\n", " 001 ");
    let request = "GET /metrics HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n";
    exchange(address("web"), request, "chat_web_irc_sessions 1");
    exchange(address("web"), request, "chat_web_ssh_sessions 0");
    let began = std::time::Instant::now();
    while !finding(&space, &[], "ok", "irc").contains("1 session") {
        assert!(began.elapsed() < DEADLINE, "the node learns of the session");
        pause_between_runs();
    }
}

#[test]
fn the_doctor_warns_of_a_port_that_the_team_cannot_reach() {
    let space = Workspace::new();
    let _chat = start_chat(&space, &["--ssh", "127.0.0.1:0"]);
    let public_url = ["--public-url", "https://chat.invalid/"];
    assert!(finding(&space, &public_url, "warning", "ssh").contains("--ssh 0.0.0.0:"));
}

#[tokio::test]
async fn a_guest_who_keeps_no_token_gets_the_name_back_at_once() {
    let node = TestNode::start().await;
    let claim = json!({"name": "bob", "no_token": true});
    let mut bob = node.connect().await;
    bob.user_join(claim.clone()).await;
    let twin = sign_in(&mut node.connect().await, claim.clone()).await;
    assert_eq!(twin["code"], "name_taken");
    drop(bob);
    wait_until("bob is back", async || {
        sign_in(&mut node.connect().await, claim.clone()).await["user"] == "bob"
    })
    .await;
    let other = sign_in(&mut node.connect().await, json!({"name": "bob"})).await;
    assert_eq!(other["code"], "name_taken");
}

#[tokio::test]
async fn the_operator_chooses_the_least_length_of_passwords() {
    let space = Workspace::new();
    let node = space.node("n1", &["--password-min", "20"]);
    let mut maya = Client::connect(node.address().parse().unwrap()).await;
    maya.user_join(json!({"name": "maya"})).await;
    let set = |new: &str| json!({"type": "password", "new": new});
    let refused = maya.request(set("tea at four o'clock")).await;
    let message = refused["message"].as_str().unwrap();
    assert!(message.contains("at least 20 characters"), "{refused}");
    let accepted = maya.request(set("tea at four o'clock!")).await;
    assert_eq!(accepted["rank"], "member", "{accepted}");
}
