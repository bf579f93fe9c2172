//! Tests how `chat-node --nats` starts if NATS is wrongly set up, or down.

use std::net::SocketAddr;
use std::time::Duration;

use async_nats::jetstream::stream::{Config, RetentionPolicy, StorageType};
use serde_json::json;

use super::servers::{NatsServers, STREAM, ServerProcess};
use crate::cluster::wait_until;
use crate::programs::{ProgramOutput, Workspace, path_str};
use crate::support::{Client, reusable_address};

fn try_to_start(urls: &str) -> ProgramOutput {
    Workspace::new().run("chat-node", &["--listen", "127.0.0.1:0", "--nats", urls])
}

/// Starts a server that is in no cluster. `settings` are further lines of its configuration.
async fn single_server(
    version: &str,
    has_jetstream: bool,
    settings: &str,
) -> (ServerProcess, SocketAddr) {
    let address = reusable_address();
    let process = ServerProcess::start(version, |store| {
        let jetstream = format!("jetstream {{ enabled: {has_jetstream}, store_dir: {store:?} }}");
        format!("listen: {address}\n{jetstream}\n{settings}")
    });
    wait_until("the server accepts clients", async || {
        async_nats::connect(address.to_string()).await.is_ok()
    })
    .await;
    (process, address)
}

#[tokio::test]
#[ignore = "needs the NATS servers: ./test nats"]
async fn a_server_that_cannot_keep_the_promises_is_refused_in_one_line() {
    for (version, has_jetstream, settings, words) in [
        ("old", true, "", ["version 2.14.6", "2.15.1 or later"]),
        ("current", true, "", ["a single server", "3 replicas"]),
        ("current", false, "", ["no JetStream", "enable it"]),
        (
            "current",
            true,
            "max_payload: 65536",
            ["max_payload of 65536", "1MB"],
        ),
    ] {
        let (_process, address) = single_server(version, has_jetstream, settings).await;
        try_to_start(&address.to_string()).assert_error(1, &words);
    }
}

#[tokio::test]
#[ignore = "needs the NATS servers: ./test nats"]
async fn a_stream_with_other_settings_is_refused_in_one_line() {
    let servers = NatsServers::started().await;
    let mut jetstream = servers.jetstream().await;
    jetstream.set_timeout(Duration::from_secs(10));
    let right = || Config {
        name: STREAM.to_owned(),
        subjects: vec!["chat.main.events.kept.*".to_owned()],
        max_age: Duration::from_secs(7 * 24 * 3600),
        num_replicas: 3,
        ..Config::default()
    };
    let (max_age, retention, storage) = (
        Duration::from_secs(3600),
        RetentionPolicy::Interest,
        StorageType::Memory,
    );
    for (config, words) in [
        (
            Config {
                num_replicas: 1,
                ..right()
            },
            ["1 of 3 replicas", "--replicas 3"],
        ),
        (
            Config { max_age, ..right() },
            ["for 3600 s", "--max-age 7d"],
        ),
        (
            Config {
                retention,
                ..right()
            },
            ["retention", "stream rm"],
        ),
        (Config { storage, ..right() }, ["in memory", "stream rm"]),
        (
            Config {
                max_messages: 10,
                ..right()
            },
            ["before their week is over", "stream rm"],
        ),
    ] {
        jetstream.create_stream(config).await.unwrap();
        try_to_start(&servers.urls()).assert_error(1, &words);
        jetstream.delete_stream(STREAM).await.unwrap();
    }
}

#[tokio::test]
#[ignore = "needs the NATS servers: ./test nats"]
async fn a_node_starts_while_nats_is_down_and_uses_it_when_it_is_back() {
    let (mut servers, workspace) = (NatsServers::stopped(), Workspace::new());
    let node = workspace.start(
        "chat-node",
        &[
            "--listen",
            "127.0.0.1:0",
            "--rate",
            "0",
            "--nats",
            &servers.urls(),
        ],
    );
    let mut alice = Client::connect(node.address().parse().unwrap()).await;
    alice.user_join(json!({"name": "alice"})).await;
    alice.join("lobby").await;
    let send = json!({"type": "send", "room": "lobby", "text": "anybody there?", "nonce": "n"});
    assert_eq!(alice.request(send.clone()).await["copies"], 1);
    servers.start().await;
    wait_until("the stream has it", async || {
        alice.request(send.clone()).await["copies"] == 2
    })
    .await;
}

#[test]
fn a_url_that_names_no_nats_server_is_wrong_usage() {
    try_to_start("http://127.0.0.1:4222").assert_error(2, &["--nats", "nats:// or tls://"]);
}

#[test]
fn an_error_about_a_url_does_not_show_its_password() {
    const URL: &str = "nats://chat:hunter/2@127.0.0.1";
    let workspace = Workspace::new();
    let by_variable = workspace
        .command("chat-node", &[])
        .env("CHAT_NODE_NATS", URL)
        .output();
    let file = workspace.path("config.toml");
    std::fs::write(&file, format!("[node]\nnats = [\"{URL}\"]\n")).unwrap();
    for output in [
        try_to_start(URL),
        ProgramOutput::from_output(&by_variable.unwrap()),
        workspace.run("chat-node", &["--config", path_str(&file)]),
    ] {
        output.assert_error(2, &["nats://10.0.0.5:4222"]);
        assert!(!output.err.contains("hunter"), "{}", output.err);
    }
}
