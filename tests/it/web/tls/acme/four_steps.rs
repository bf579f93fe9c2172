//! The way from a fresh server to a team: install, start, open the printed link, share one link.

use std::fs::File;
use std::io::{BufRead, BufReader};
use std::net::SocketAddr;
use std::time::Duration;

use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::HOST;
use super::pebble::{Pebble, Process};
use super::visitor::{Tab, Visitor};
use crate::support::cluster::wait_until;
use crate::support::people::{PASSWORD, sign_in};
use crate::support::programs::Workspace;
use crate::support::{Client, reusable_address};

/// Starts `chat up`, and returns it with the text that it prints until it is ready.
fn start(space: &Workspace, pebble: &Pebble, node: SocketAddr) -> (Process, String) {
    let mut command = space.command("chat", &["up", "--team", "Acme", "--https", HOST]);
    command.args(["--web", &pebble.checks_at.to_string()]);
    command.args(["--ports", &node.port().to_string(), "--ready-fd", "1"]);
    pebble.serve(command.stderr(File::create(space.path("log")).unwrap()));
    let mut up = Process(command.spawn().unwrap());
    let lines = BufReader::new(up.0.stdout.as_mut().unwrap()).lines();
    let lines = lines
        .map(Result::unwrap)
        .take_while(|line| !line.starts_with('{'));
    let text = lines.collect::<Vec<_>>().join("\n");
    (up, text)
}

/// Returns the code of the link in this text, which must have the https address.
fn code_in(text: &str) -> &str {
    let (_, rest) = text
        .split_once(&format!("https://{HOST}/#code="))
        .expect(text);
    rest.split_whitespace().next().unwrap()
}

async fn open_link(browser: &Visitor, code: &str, name: &str) -> (Tab, Value) {
    let mut tab = browser.open().await;
    let join = json!({"type": "user_join", "ticket": code, "name": name, "password": PASSWORD});
    let answer = tab.request(join).await;
    (tab, answer)
}

async fn assert_stranger_is_refused(browser: &Visitor) {
    let join = json!({"type": "user_join", "name": "stranger"});
    let answer = browser.open().await.request(join).await;
    assert_eq!(answer["code"], "bad_password", "{answer}");
}

/// Tries the node's own port from before it is open until `end`, and returns how often the node has refused.
async fn knock(node: SocketAddr, end: CancellationToken) -> usize {
    let mut refusals = 0;
    while !end.is_cancelled() {
        if let Ok(stream) = TcpStream::connect(node).await {
            let mut stranger = Client::from_stream(stream);
            let answer = sign_in(&mut stranger, json!({"name": "stranger"})).await;
            assert_eq!(answer["type"], "error", "{answer}");
            refusals += 1;
        }
        sleep(Duration::from_millis(10)).await;
    }
    refusals
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs pebble: ./test rust-all"]
async fn one_command_and_two_links_make_a_team_over_https_and_no_stranger_gets_in() {
    let space = Workspace::new();
    let pebble = Pebble::start(90 * 86_400).await;
    let node = reusable_address();
    let end = CancellationToken::new();
    let stranger = tokio::spawn(knock(node, end.clone()));
    let (_up, text) = start(&space, &pebble, node);
    let browser = Visitor::new(pebble.checks_at, &pebble.root());
    wait_until("https works", async || browser.connect().await.is_ok()).await;
    assert!(browser.get("/").await.contains("<html"));
    assert_stranger_is_refused(&browser).await;

    let (mut maya, session) = open_link(&browser, code_in(&text), "maya").await;
    assert_eq!(session["rank"], "owner", "{session}");
    let (_, late) = open_link(&browser, code_in(&text), "stranger").await;
    assert_eq!(late["code"], "bad_token", "{late}");
    assert_stranger_is_refused(&browser).await;

    let create = json!({"type": "team_invitation", "action": "create"});
    let invitation = maya.request(create).await;
    let code = code_in(invitation["url"].as_str().unwrap());
    for name in ["noor", "ben"] {
        assert_stranger_is_refused(&browser).await;
        let (mut tab, session) = open_link(&browser, code, name).await;
        assert_eq!(session["rank"], "member", "{session}");
        tab.request(json!({"type": "join", "room": "lobby"})).await;
        let hello = json!({"type": "send", "room": "lobby", "text": "hello"});
        assert_eq!(tab.request(hello).await["type"], "sent");
    }
    assert_stranger_is_refused(&browser).await;
    end.cancel();
    assert!(stranger.await.unwrap() > 0);
}
