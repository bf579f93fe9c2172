//! Tests how `chat-node --nats` starts if NATS is wrongly set up, or down.

use serde_json::json;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;

use super::servers::{NatsServers, ServerProcess};
use crate::support::cluster::wait_until;
use crate::support::programs::{ProgramOutput, Workspace, path_str};
use crate::support::{Client, reusable_address};

fn try_to_start(urls: &str) -> ProgramOutput {
    Workspace::new().run("chat-node", &["--listen", "127.0.0.1:0", "--nats", urls])
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn an_old_server_is_refused_in_one_line() {
    // No package has such an old server, so the test speaks its side of the handshake.
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move {
        let mut node = BufReader::new(listener.accept().await.unwrap().0);
        let info =
            json!({"server_name": "old", "version": "2.1.9", "proto": 1, "max_payload": 1 << 20});
        node.write_all(format!("INFO {info}\r\n").as_bytes())
            .await
            .unwrap();
        let mut line = String::new();
        while node.read_line(&mut line).await.is_ok_and(|bytes| bytes > 0) {
            if std::mem::take(&mut line).starts_with("PING") {
                let _ = node.write_all(b"PONG\r\n").await;
            }
        }
    });
    try_to_start(&address.to_string()).assert_error(1, &["version 2.1.9", "2.9.0 or later"]);
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn a_server_that_takes_only_small_messages_is_refused_in_one_line() {
    let address = reusable_address().to_string();
    let _server = ServerProcess::start(&format!("listen: {address}\nmax_payload: 65536"));
    wait_until("the server accepts clients", async || {
        async_nats::connect(&address).await.is_ok()
    })
    .await;
    try_to_start(&address).assert_error(1, &["max_payload of 65536", "1MB"]);
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn new_nodes_start_while_nats_is_down_and_begin_a_chat_when_it_is_back() {
    let mut servers = NatsServers::stopped();
    let workspace = Workspace::new();
    let urls = servers.urls();
    let start = |name| {
        workspace.start(
            "chat-node",
            &[
                "--name",
                name,
                "--listen",
                "127.0.0.1:0",
                "--rate",
                "0",
                "--nats",
                &urls,
            ],
        )
    };
    let nodes = ["n1", "n2"].map(start);
    let mut alice = Client::connect(nodes[0].address().parse().unwrap()).await;
    let join = json!({"type": "user_join", "name": "alice"});
    let refused = alice.request(join).await;
    assert!(
        refused.to_string().contains("cannot reach NATS"),
        "{refused}"
    );
    servers.start().await;
    wait_until("n1 serves", async || {
        alice.request(json!({"type": "node_state"})).await["serves"] == true
    })
    .await;
    let mut alice = Client::connect(nodes[0].address().parse().unwrap()).await;
    alice.user_join(json!({"name": "alice"})).await;
    alice.join("lobby").await;
    let send = json!({"type": "send", "room": "lobby", "text": "anybody there?", "nonce": "n"});
    wait_until("n2 has it", async || {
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

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn a_new_node_waits_for_a_node_that_hangs_on_nats() {
    let servers = NatsServers::started().await;
    let workspace = Workspace::new();
    let urls = servers.urls();
    let start = |name| {
        let options = ["--name", name, "--listen", "127.0.0.1:0", "--nats", &urls];
        workspace.start("chat-node", &options)
    };
    let mut one = start("n1");
    workspace
        .run("chat", &["team", "set", "--access", "invite-only"])
        .assert_success();
    one.signal("-STOP");
    let two = start("n2");
    let mut stranger = Client::connect(two.address().parse().unwrap()).await;
    stranger
        .send(json!({"type": "user_join", "name": "stranger", "re": "in"}))
        .await;
    tokio::time::sleep(crate::cluster::nodes_behind::LATE).await;
    one.signal("-CONT");
    let answer = stranger
        .next_where("the answer", |frame| frame["re"] == "in")
        .await;
    assert_eq!(answer["code"], "bad_password", "{answer}");
}

#[tokio::test]
#[ignore = "needs nats-server: ./test nats"]
async fn a_new_node_can_replace_the_old_one_after_the_wait() {
    let servers = NatsServers::started().await;
    let space = Workspace::new();
    let urls = servers.urls();
    let start = |name| {
        let data = space.path(name);
        let options = ["--name", name, "--listen", "127.0.0.1:0", "--nats", &urls];
        space.start(
            "chat-node",
            &[&options[..], &["--data", path_str(&data)]].concat(),
        )
    };
    crate::cluster::up_to_date::replacing::check_replacing(&space, start("n1"), || start("n2"))
        .await;
}
