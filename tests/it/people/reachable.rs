//! Tests that a chat which other machines can reach is invite-only, unless it has `--open` or is older than that rule.

use chat_node::config::PeerPort;
use chat_node::{Node, Tuning};
use serde_json::{Value, json};

use super::first_start::{Up, client_of, code_in, output_until, redeem};
use crate::support::cluster::wait_until;
use crate::support::people::{accepted, sign_in};
use crate::support::programs::{RunningProgram, Workspace, path_str};
use crate::support::{Client, config, test_secret_text};

const PUBLIC_URL: [&str; 2] = ["--public-url", "https://chat.example/"];

async fn admits_stranger(ready: &Value) -> bool {
    let mut stranger = client_of(ready, 0).await;
    let answer = sign_in(&mut stranger, json!({"name": "stranger", "brief": true})).await;
    if answer["type"] == "error" {
        assert_eq!(answer["code"], "bad_password", "{answer}");
    }
    answer["type"] == "session"
}

/// Starts a node that listens on all addresses.
fn public_node(space: &Workspace, name: &str, more: &[&str]) -> RunningProgram {
    let data = space.path(name);
    let usual = [
        "--name",
        name,
        "--listen",
        "0.0.0.0:0",
        "--peer",
        "127.0.0.1:0",
        "--data",
        path_str(&data),
    ];
    let mut node = space.start("chat-node", &[&usual, more].concat());
    node.ready["nodes"][0]["listen"] = node.address().replace("0.0.0.0", "127.0.0.1").into();
    node
}

fn operate(space: &Workspace, node: &str, arguments: &[&str]) -> String {
    let data = space.path(node);
    let arguments = [arguments, &["--data", path_str(&data)]].concat();
    space.run("chat", &arguments).assert_success()
}

#[tokio::test]
async fn each_setting_that_invites_other_machines_makes_a_new_chat_invite_only() {
    let secrets = Workspace::new();
    let secret = secrets.path("proxy-secret");
    std::fs::write(&secret, "7c".repeat(32)).unwrap();
    let sign_on = [
        "--signon-header",
        "Remote-User",
        "--signon-proxy-secret-file",
        path_str(&secret),
        "--signon-allow",
        "any",
        "--trusted-proxy",
        "127.0.0.1",
        "--public-url",
        "http://localhost:8080/",
    ];
    for options in [
        &PUBLIC_URL[..],
        &["--web", "0.0.0.0:0"],
        &["--irc", "0.0.0.0:0"],
        &sign_on,
    ] {
        let space = Workspace::new();
        let mut up = Up::spawn(&space, "0", options);
        let (text, ready) = up.started();
        assert!(!admits_stranger(&ready).await, "{options:?}");
        let mut maya = client_of(&ready, 0).await;
        assert_eq!(
            redeem(&mut maya, &code_in(&text), "maya").await["rank"],
            "owner"
        );
    }
}

#[test]
fn a_link_over_plain_http_comes_with_the_three_ways_to_get_in() {
    let space = Workspace::new();
    let (text, _) = Up::spawn(&space, "0", &["--web", "0.0.0.0:0"]).started();
    for words in ["--https", "--encrypted-network", "--open"] {
        assert!(text.contains(words), "{text}");
    }
}

#[tokio::test]
async fn a_node_that_listens_beyond_loopback_is_invite_only_and_its_peer_port_does_not_count() {
    let space = Workspace::new();
    assert!(!admits_stranger(&public_node(&space, "n1", &[]).ready).await);

    let space = Workspace::new();
    let options = [
        "--listen",
        "127.0.0.1:0",
        "--peer",
        "0.0.0.0:0",
        "--ready-fd",
        "1",
    ];
    let mut command = space.command("chat-node", &options);
    let node = RunningProgram::new(command.env("CHAT_SECRET_KEY", "3d".repeat(16)));
    assert!(admits_stranger(&node.ready).await);
}

#[tokio::test]
async fn a_public_bridge_closes_a_running_chat_whose_guests_stay_and_the_node_prints_the_link() {
    let space = Workspace::new();
    let mut node = space.node("n1", &[]);
    let mut guest = node.connect().await;
    let token = guest.user_join(json!({"name": "maya"})).await["token"].clone();

    let _bridge = space.bridge(&node, &PUBLIC_URL);
    let text = output_until(&mut node, "#code=");
    assert!(text.contains("https://chat.example/#code="), "{text}");
    assert!(!admits_stranger(&node.ready).await);
    node.connect()
        .await
        .user_join(json!({"token": token}))
        .await;
}

#[tokio::test]
async fn a_trial_with_an_owner_becomes_invite_only_with_a_public_address_and_gets_its_name_later() {
    let space = Workspace::new();
    let mut up = Up::spawn(&space, "0", &[]);
    let (text, ready) = up.started();
    redeem(&mut client_of(&ready, 0).await, &code_in(&text), "maya").await;
    assert!(admits_stranger(&ready).await);
    drop(up);

    let mut up = Up::spawn(&space, "0", &PUBLIC_URL);
    assert!(!admits_stranger(&up.started().1).await);
    drop(up);

    let (text, _) = Up::spawn(&space, "0", &["--team", "Acme"]).started();
    assert!(text.contains("Acme is invite-only"), "{text}");
}

#[tokio::test]
async fn open_counts_for_the_whole_chat_and_does_not_reopen_it() {
    let space = Workspace::new();
    let one = public_node(&space, "n1", &["--open"]);
    let two = public_node(&space, "n2", &["--join", &one.peer_address()]);
    assert!(admits_stranger(&two.ready).await);

    let space = Workspace::new();
    Up::spawn(&space, "0", &PUBLIC_URL).started();
    let mut up = Up::spawn(&space, "0", &["--open"]);
    let (text, ready) = up.started();
    assert!(text.contains("--open does not reopen"), "{text}");
    assert!(!admits_stranger(&ready).await);
}

#[tokio::test]
async fn a_node_that_may_lack_a_decision_rejects_strangers_but_does_not_close_the_chat() {
    let space = Workspace::new();
    let one = space.node("n1", &[]);
    let two = space.node("n2", &["--join", &one.peer_address()]);
    assert!(admits_stranger(&two.ready).await);
    two.stop();
    operate(&space, "n1", &["team", "set", "--access", "open", "--yes"]);
    one.stop();

    let two = public_node(&space, "n2", &[]);
    assert!(!admits_stranger(&two.ready).await);
    let _one = space.node("n1", &["--join", &two.peer_address()]);
    wait_until("the decision has arrived", async || {
        admits_stranger(&two.ready).await
    })
    .await;
}

#[tokio::test]
async fn an_older_chat_stays_open_and_has_an_alarm_until_somebody_decides() {
    // An embedded node leaves no record of how its chat began, like those of earlier versions.
    let space = Workspace::new();
    let folder = tempfile::tempdir().unwrap();
    let mut settings = config(&folder);
    settings.data = space.path("n1");
    Node::start(settings).await.unwrap().stop().await;

    let node = public_node(&space, "n1", &[]);
    assert!(admits_stranger(&node.ready).await);
    let code = operate(&space, "n1", &["invitation", "create", "--owner"]);
    let mut maya = node.connect().await;
    redeem(&mut maya, code.trim(), "maya").await;
    let mut has_alarm = async || {
        let health = accepted(&mut maya, json!({"type": "health"})).await;
        health["alarms"].to_string().contains("open_to_strangers")
    };
    wait_until("the alarm has begun", &mut has_alarm).await;
    operate(&space, "n1", &["team", "set", "--access", "open", "--yes"]);
    wait_until("the alarm has ended", async || !has_alarm().await).await;
}

#[tokio::test]
async fn an_older_chat_of_guests_stays_open_after_it_has_found_an_empty_node() {
    let folder = tempfile::tempdir().unwrap();
    let mut settings = config(&folder);
    let an_hour_ago = Tuning {
        clock_error_us: -3_600_000_000,
        ..Tuning::default()
    };
    let old = Node::start_built_in(settings.clone(), an_hour_ago, &[])
        .await
        .unwrap();
    let mut guest = Client::connect(old.listen).await;
    guest.user_join(json!({"name": "maya"})).await;
    drop(guest);
    old.stop().await;

    let space = Workspace::new();
    let secret = space.path("secret");
    std::fs::write(&secret, test_secret_text(b's')).unwrap();
    let secret = ["--secret-file", path_str(&secret)];
    let empty = space.node("n2", &secret);
    settings.peer = Some(PeerPort {
        address: settings.listen,
        search: false,
    });
    settings.join = vec![empty.peer_address()];
    let old = Node::start(settings).await.unwrap();
    wait_until("the guest has arrived", async || {
        operate(&space, "n2", &["user", "list"]).contains("maya")
    })
    .await;

    let _bridge = space.bridge(&empty, &[&secret[..], &PUBLIC_URL].concat());
    let data = space.path("n2");
    let machines = ["machine", "list", "--data", path_str(&data)];
    wait_until("the owners are asked", async || {
        space
            .run("chat", &machines)
            .err
            .contains("--access invite-only")
    })
    .await;
    assert!(admits_stranger(&empty.ready).await);
    old.stop().await;
}
