//! Orders from a real certificate authority.

use std::os::unix::fs::PermissionsExt;

use serde_json::json;

use super::pebble::Pebble;
use super::visitor::Visitor;
use super::{ChatUp, HOST, stored_files};
use crate::support::cluster::wait_until;
use crate::support::programs::{RunningProgram, Workspace, path_str};
use crate::support::reusable_address;
use crate::support::terminal::{HomeDir, Terminal};

const LONG_S: u64 = 90 * 86_400;
const SHORT_S: u64 = 9;

const READY: &str = "is ready: it expires";
const ORDERED: &str = "Added order";

fn start(space: &Workspace, pebble: &Pebble) -> (ChatUp, Visitor) {
    let chat = ChatUp::start(space, HOST, pebble.checks_at, |chat| {
        pebble.serve(chat.args(["--acme-email", "ops@example.test"]));
    });
    (chat, Visitor::new(pebble.checks_at, &pebble.root()))
}

#[tokio::test]
#[ignore = "needs pebble: ./test rust-all"]
async fn a_host_name_gets_its_certificate_and_a_restart_orders_none() {
    let space = Workspace::new();
    let pebble = Pebble::start(LONG_S).await;
    let (chat, visitor) = start(&space, &pebble);
    chat.logged("ordering a certificate for chat.example.test")
        .await;
    chat.logged(READY).await;
    let first = visitor.certificate().await;
    assert!(visitor.get("/").await.contains("<html"));
    let mut alice = visitor.open().await;
    alice
        .request(json!({"type": "user_join", "name": "alice"}))
        .await;
    let code = alice
        .request(json!({"type": "ticket", "for": "device"}))
        .await;
    assert!(
        code.to_string()
            .contains("https://chat.example.test/#code="),
        "{code}"
    );
    drop(alice);
    chat.stop();

    let (chat, visitor) = start(&space, &pebble);
    chat.logged(READY).await;
    assert_eq!(visitor.certificate().await, first);
    assert_eq!(pebble.count(ORDERED), 1);
    let modes = stored_files(&space).into_iter();
    let modes = modes.map(|file| file.metadata().unwrap().permissions().mode() & 0o777);
    assert_eq!(modes.collect::<Vec<_>>(), [0o600; 2]);
}

#[tokio::test]
#[ignore = "needs pebble: ./test rust-all"]
async fn a_bridge_gets_its_own_certificate_although_the_check_arrives_at_another() {
    let space = Workspace::new();
    let pebble = Pebble::start(LONG_S).await;
    let (chat, visitor) = start(&space, &pebble);
    chat.logged(READY).await;
    let elsewhere = Workspace::new();
    let address = reusable_address();
    let node = chat.program.address();
    let secret = space.path(".local/share/chat/secret");
    let mut bridge = elsewhere.command("chat-web", &["--https", HOST, "--ready-fd", "1"]);
    bridge.args(["--listen", &address.to_string(), "--node", &node]);
    pebble.serve(bridge.args(["--secret-file", path_str(&secret)]));
    let _bridge = RunningProgram::new(&mut bridge);
    let second = Visitor::new(address, &pebble.root());
    wait_until("the second bridge has a certificate", async || {
        second.connect().await.is_ok()
    })
    .await;
    assert_ne!(second.certificate().await, visitor.certificate().await);
}

#[tokio::test]
#[ignore = "needs pebble: ./test rust-all"]
async fn a_certificate_is_renewed_while_a_websocket_stays_open() {
    let space = Workspace::new();
    let pebble = Pebble::start(SHORT_S).await;
    let (chat, visitor) = start(&space, &pebble);
    chat.logged(READY).await;
    let first = visitor.certificate().await;
    let mut alice = visitor.open().await;
    alice
        .request(json!({"type": "user_join", "name": "alice"}))
        .await;
    chat.wait_for_alarm(false).await;
    let renewed = async {
        while visitor.certificate().await == first {
            tokio::time::sleep(std::time::Duration::from_millis(100)).await;
        }
    };
    tokio::time::timeout(crate::support::DEADLINE, renewed)
        .await
        .unwrap();
    let room = alice.request(json!({"type": "join", "room": "ops"})).await;
    assert_eq!(room["type"], "room");
    assert_eq!(pebble.count("accounts in memory"), 1);
    assert!(
        visitor
            .get("/metrics")
            .await
            .contains("chat_web_certificate_renews 1")
    );
}

#[tokio::test]
#[ignore = "needs pebble: ./test rust-all"]
async fn without_the_authority_the_bridge_keeps_serving_pauses_and_raises_the_alarm() {
    let space = Workspace::new();
    let mut pebble = Pebble::start(SHORT_S).await;
    let (mut chat, visitor) = start(&space, &pebble);
    chat.logged(READY).await;
    pebble.stop();
    let failure = chat.logged("was not renewed").await;
    assert!(
        failure.contains("cannot be reached") && failure.contains("in 1 min"),
        "{failure}"
    );
    assert!(
        visitor
            .get("/metrics")
            .await
            .contains("chat_web_certificate_renews 0")
    );
    chat.wait_for_alarm(true).await;

    chat.program.signal("-HUP");
    chat.logged("in 2 min").await;

    // The authority comes back, and has forgotten the account.
    pebble.start_again().await;
    chat.program.signal("-HUP");
    chat.logged("no longer knows the account").await;
    chat.wait_for_alarm(false).await;
    Visitor::new(pebble.checks_at, &pebble.root())
        .get("/")
        .await;
}

#[tokio::test]
#[ignore = "needs pebble: ./test rust-all"]
async fn a_port_that_the_authority_cannot_reach_is_explained_and_a_restart_keeps_the_pause() {
    let space = Workspace::new();
    let pebble = Pebble::start(LONG_S).await;
    let elsewhere = reusable_address();
    let chat = ChatUp::start(&space, HOST, elsewhere, |chat| pebble.serve(chat));
    let failure = chat.logged("there is no certificate").await;
    for words in ["proxy blocks port 443", &elsewhere.to_string(), "kill -HUP"] {
        assert!(failure.contains(words), "{failure}");
    }
    chat.wait_for_alarm(true).await;
    chat.stop();

    let (mut chat, visitor) = start(&space, &pebble);
    chat.logged("proxy blocks port 443").await;
    assert!(visitor.connect().await.is_err());
    assert_eq!(pebble.count(ORDERED), 1);
    chat.program.signal("-HUP");
    chat.logged(READY).await;
    visitor.get("/").await;
}

#[tokio::test]
#[ignore = "needs pebble: ./test rust-all"]
async fn damaged_files_are_replaced_and_another_authority_gets_its_own() {
    let space = Workspace::new();
    let pebble = Pebble::start(LONG_S).await;
    let (chat, _) = start(&space, &pebble);
    chat.logged(READY).await;
    chat.stop();
    for file in stored_files(&space) {
        std::fs::write(&file, &std::fs::read(&file).unwrap()[..100]).unwrap();
    }
    for pebble in [&pebble, &Pebble::start(LONG_S).await] {
        let (chat, visitor) = start(&space, pebble);
        chat.logged(READY).await;
        visitor.get("/").await;
        chat.stop();
    }
    assert_eq!(stored_files(&space).len(), 4);
}

#[tokio::test]
#[ignore = "needs pebble: ./test rust-all"]
async fn the_terminal_client_connects_to_the_host_name() {
    let space = Workspace::new();
    let pebble = Pebble::start(LONG_S).await;
    let chat = ChatUp::start(&space, "localhost", pebble.checks_at, |chat| {
        pebble.serve(chat)
    });
    chat.logged(READY).await;
    let address = format!("https://localhost:{}", pebble.checks_at.port());
    let home = HomeDir::new();
    let root = pebble.root();
    let options = [address, "--name=alice".to_owned()];
    let mut alice = Terminal::run(
        &home,
        &options,
        (80, 24),
        &[("SSL_CERT_FILE", path_str(&root))],
    );
    alice.wait_for_text("connected to");
    alice.say("hello by https");
    alice.wait_for_text("hello by https ✓");
}
