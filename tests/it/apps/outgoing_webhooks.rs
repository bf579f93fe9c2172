//! Tests outgoing webhooks against a receiver on this machine.

use std::path::Path;
use std::time::{Duration, SystemTime};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chat_common::tls_provider::tls_provider;
use chat_node::{Node, Tuning};
use chat_protocol::{Origin, RoomKey};
use ring::hmac;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;

use crate::support::cluster::{ClusterNode, linked_pair, wait_linked, wait_until};
use crate::support::people::{at_shell, data};
use crate::support::programs::{ProgramOutput, RunningProgram, Workspace, path_str};
use crate::support::{DEADLINE, TestNode};

struct Receiver(TcpListener);

/// A request that has arrived, and still waits for its answer.
struct Posted<S> {
    stream: BufReader<S>,
    head: String,
    body: String,
}

impl Receiver {
    async fn start() -> Receiver {
        Receiver(TcpListener::bind("127.0.0.1:0").await.unwrap())
    }

    fn url(&self) -> String {
        format!("http://{}/in?key=sesame", self.0.local_addr().unwrap())
    }

    async fn accept(&self) -> TcpStream {
        let accepted = timeout(DEADLINE, self.0.accept()).await;
        accepted.expect("nothing was posted").unwrap().0
    }

    async fn next(&self) -> Posted<TcpStream> {
        Posted::read(self.accept().await).await
    }

    /// Answers the next request with this status, and returns the text of its message.
    async fn answer_next(&self, status: u16) -> String {
        self.next().await.answer(status).await
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> Posted<S> {
    async fn read(stream: S) -> Posted<S> {
        let mut posted = Posted {
            stream: BufReader::new(stream),
            head: String::new(),
            body: String::new(),
        };
        while !posted.head.ends_with("\r\n\r\n") {
            assert_ne!(posted.stream.read_line(&mut posted.head).await.unwrap(), 0);
        }
        if posted.head.starts_with("CONNECT") {
            return posted;
        }
        let mut body = vec![0; posted.header("content-length").parse().unwrap()];
        posted.stream.read_exact(&mut body).await.unwrap();
        posted.body = String::from_utf8(body).unwrap();
        posted
    }

    fn header(&self, name: &str) -> &str {
        let mut lines = self.head.lines();
        let value = lines.find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
        value.unwrap_or_else(|| panic!("no {name} in {}", self.head))
    }

    async fn answer(self, status: u16) -> String {
        self.answer_with(status, "location: /elsewhere").await
    }

    async fn answer_with(mut self, status: u16, header: &str) -> String {
        let answer = format!("HTTP/1.1 {status} X\r\n{header}\r\ncontent-length: 0\r\n\r\n");
        self.stream.write_all(answer.as_bytes()).await.unwrap();
        self.stream.flush().await.unwrap();
        let frame: Value = serde_json::from_str(&self.body).unwrap();
        frame["text"].as_str().unwrap().to_owned()
    }
}

/// Runs `chat app` with these arguments.
async fn app_command(data: &Path, arguments: &[&str]) -> ProgramOutput {
    let all = [&["app", "--yes", "--data", path_str(data)], arguments].concat();
    let mut command = Workspace::new().command("chat", &all);
    let output = tokio::task::spawn_blocking(move || command.output().unwrap());
    ProgramOutput::from_output(&output.await.unwrap())
}

/// Creates the webhook `bot` for the room `ops`, and returns its signing key.
async fn forward_ops(data: &Path, url: &str, more: &[&str]) -> Vec<u8> {
    let arguments = [
        "create",
        "bot",
        "--room",
        "ops",
        "--post-to",
        url,
        "--allow",
        "127.0.0.1",
    ];
    let said = app_command(data, &[&arguments, more].concat())
        .await
        .assert_success();
    let secret = said.trim().strip_prefix("whsec_");
    STANDARD.decode(secret.unwrap()).unwrap()
}

/// Waits until the node knows that the webhook is done with the message that was acknowledged by `sent`.
async fn wait_for_marker(node: &Node, sent: &Value) {
    let shared = node.shared();
    wait_until("the marker covers the message", async || {
        let webhook = shared
            .accounts
            .read(|accounts| accounts.forwards.first().cloned());
        let Some((_, webhook)) = webhook else {
            return false;
        };
        let room = RoomKey::Room(webhook.room);
        let marker = shared
            .store
            .read(move |reader| reader.read_marker(&webhook.id, &room));
        let covers =
            |(origin, seq): (&Origin, u64)| sent["origin"] == origin.as_str() && sent["seq"] == seq;
        marker.await.unwrap().iter().any(covers)
    })
    .await;
}

#[tokio::test]
async fn new_messages_of_the_room_are_posted_signed_whichever_node_they_were_written_on() {
    let (one, two) = linked_pair().await;
    let receiver = Receiver::start().await;
    let mut alice = one.user_in("alice", "ops").await;
    alice.say("ops", "before the webhook").await;
    let key = forward_ops(&one.node.shared().config.data, &receiver.url(), &[]).await;
    let mut bob = two.user_in("bob", "lobby").await;
    bob.say("lobby", "in another room").await;
    bob.join("ops").await;
    bob.say("ops", "say \"hi\"").await;

    let posted = receiver.next().await;
    assert!(posted.head.starts_with("POST /in?key=sesame HTTP/1.1\r\n"));
    let id = posted.header("webhook-id");
    let time = posted.header("webhook-timestamp");
    let signed = format!("{id}.{time}.{}", posted.body);
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &key), signed.as_bytes());
    assert_eq!(
        posted.header("webhook-signature"),
        format!("v1,{}", STANDARD.encode(tag))
    );
    assert!(posted.body.contains(r#""room":"ops""#) && posted.body.contains(r#""from":"bob""#));
    assert_eq!(posted.answer(204).await, "say \"hi\"");
    alice.say("ops", "the second").await;
    assert_eq!(
        receiver.answer_next(200).await,
        "the second",
        "nothing is posted twice"
    );
}

#[tokio::test]
async fn undelivered_messages_follow_in_order_after_a_restart() {
    let node = TestNode::start().await;
    let receiver = Receiver::start().await;
    let mut alice = node.user_in("alice", "ops").await;
    forward_ops(data(&node), &receiver.url(), &[]).await;
    let mut ids = Vec::new();
    for text in ["one", "two", "deleted", "three"] {
        ids.push(alice.say("ops", text).await["id"].clone());
    }
    assert_eq!(receiver.answer_next(200).await, "one");
    let refused = receiver.next().await;
    let id = refused.header("webhook-id").to_owned();
    assert_eq!(refused.answer(503).await, "two");
    // A redirect is a failure too, and the node does not follow it.
    assert_eq!(receiver.answer_next(307).await, "two");
    let unanswered = receiver.next().await;
    assert!(unanswered.head.starts_with("POST /in?"));
    let listed = app_command(data(&node), &["show", "bot"])
        .await
        .assert_success();
    assert!(
        listed.contains("the receiver answers 307") && !listed.contains("sesame"),
        "{listed}"
    );
    alice
        .request(json!({"type": "delete", "room": "ops", "id": ids[2]}))
        .await;

    let node = node.restart().await;
    let again = receiver.next().await;
    assert_eq!(again.header("webhook-id"), id);
    assert_eq!(again.answer(200).await, "two");
    assert_eq!(receiver.answer_next(200).await, "three");
    node.stop().await;
}

#[tokio::test]
async fn with_a_word_only_messages_that_begin_with_it_are_posted_but_not_the_bots_own() {
    let node = TestNode::start().await;
    let receiver = Receiver::start().await;
    let mut alice = node.user_in("alice", "ops").await;
    forward_ops(data(&node), &receiver.url(), &["--word", "!deploy"]).await;
    let app = json!({"type": "app", "name": "bot", "rooms": ["ops"]});
    let token = at_shell(data(&node), app).await["token"].clone();
    let mut bot = node.connect().await;
    bot.user_join(json!({"token": token})).await;
    bot.join("ops").await;
    bot.say("ops", "!deploy is the command").await;
    for text in [
        "we should !deploy",
        "!deployment",
        "!deploy nonsense",
        "!deploy web",
    ] {
        alice.say("ops", text).await;
    }
    assert_eq!(receiver.answer_next(400).await, "!deploy nonsense");
    assert_eq!(
        receiver.answer_next(200).await,
        "!deploy web",
        "a rejected message is skipped"
    );
    node.stop().await;
}

#[tokio::test]
async fn another_word_keeps_the_secret_and_posts_no_earlier_message() {
    let node = TestNode::start().await;
    let receiver = Receiver::start().await;
    let mut alice = node.user_in("alice", "ops").await;
    let key = forward_ops(data(&node), &receiver.url(), &["--word", "!deploy"]).await;
    let skipped = alice.say("ops", "!release last week").await;
    wait_for_marker(&node.node, &skipped).await;
    assert_eq!(
        forward_ops(data(&node), &receiver.url(), &["--word", "!release"]).await,
        key
    );
    alice.say("ops", "!release today").await;
    assert_eq!(receiver.answer_next(200).await, "!release today");
    node.stop().await;
}

#[tokio::test]
async fn an_address_of_this_machine_is_refused_unless_the_operator_names_it() {
    let node = TestNode::start().await;
    let receiver = Receiver::start().await;
    node.user_in("alice", "ops").await;
    let by_name = receiver.url().replace("127.0.0.1", "localhost");
    for url in [receiver.url(), by_name] {
        let arguments = [
            "create",
            "bot",
            "--room",
            "ops",
            "--post-to",
            &url,
            "--allow",
            "127.0.0.2",
        ];
        app_command(data(&node), &arguments)
            .await
            .assert_error(1, &["is private", "--allow"]);
    }
    let listed = app_command(data(&node), &["--json"]).await.assert_success();
    assert_eq!(listed, "[]\n");
    node.stop().await;
}

#[tokio::test]
async fn posting_stops_when_the_room_becomes_private() {
    let node = TestNode::start().await;
    let receiver = Receiver::start().await;
    node.user_in("alice", "ops").await;
    forward_ops(data(&node), &receiver.url(), &[]).await;
    let close = json!({"type": "access", "room": "ops", "access": "closed", "keep": ["alice"]});
    assert_eq!(at_shell(data(&node), close).await["access"], "closed");
    wait_until("the webhook has stopped", async || {
        app_command(data(&node), &[])
            .await
            .assert_success()
            .contains("room is private")
    })
    .await;
    app_command(data(&node), &["revoke", "bot", "--outgoing"])
        .await
        .assert_success();
    app_command(data(&node), &["revoke", "bot", "--outgoing"])
        .await
        .assert_error(1, &["no outgoing webhook bot"]);
    node.stop().await;
}

#[tokio::test]
async fn another_node_takes_over_behind_the_last_delivery() {
    let one = ClusterNode::start("n1", &[]).await;
    let receiver = Receiver::start().await;
    let tuning = Tuning {
        shares_loopback: true,
        ..Tuning::default()
    };
    let two = ClusterNode::start_with_tuning("n2", &[&one], tuning).await;
    wait_linked(&[&one, &two]).await;
    let mut bob = two.user_in("bob", "ops").await;
    one.user_in("alice", "ops").await;
    forward_ops(&one.node.shared().config.data, &receiver.url(), &[]).await;
    let said = bob.say("ops", "one").await;
    assert_eq!(receiver.answer_next(200).await, "one");
    wait_for_marker(&two.node, &said).await;
    let _stopped = one.stop().await;
    bob.say("ops", "two").await;
    assert_eq!(receiver.answer_next(200).await, "two");
}

#[tokio::test]
async fn the_answer_410_ends_the_webhook_on_all_nodes_and_the_audit_log_says_why() {
    let (one, two) = linked_pair().await;
    let receiver = Receiver::start().await;
    let mut alice = one.user_in("alice", "ops").await;
    let folder = &one.node.shared().config.data;
    forward_ops(folder, &receiver.url(), &[]).await;
    alice.say("ops", "anybody?").await;
    receiver.answer_next(410).await;
    wait_until("both nodes have ended the webhook", async || {
        let audit = at_shell(&two.node.shared().config.data, json!({"type": "audit"})).await;
        audit.to_string().contains("410 Gone")
    })
    .await;
    let listed = app_command(folder, &["--json"]).await.assert_success();
    assert_eq!(listed, "[]\n");
}

#[tokio::test]
async fn a_webhook_that_has_to_wait_long_is_an_alarm_until_it_is_changed() {
    let node = TestNode::start().await;
    let receiver = Receiver::start().await;
    let mut alice = node.user_in("alice", "ops").await;
    forward_ops(data(&node), &receiver.url(), &[]).await;
    alice.say("ops", "patience").await;
    let later = httpdate::fmt_http_date(SystemTime::now() + Duration::from_secs(3600));
    let header = format!("retry-after: {later}");
    receiver.next().await.answer_with(429, &header).await;
    let alarms = || chat_node::features::status::own_figures(node.node.shared()).alarms;
    wait_until("there is an alarm", async || !alarms().is_empty()).await;
    assert_eq!(
        alarms(),
        ["the outgoing webhook bot is stuck: the receiver answers 429 Too Many Requests"]
    );
    forward_ops(data(&node), &format!("{}2", receiver.url()), &[]).await;
    let again = receiver.next().await;
    assert!(again.head.contains("sesame2") && alarms().is_empty());
    node.stop().await;
}

#[tokio::test]
async fn a_login_in_a_url_from_a_file_is_sent_as_basic_authentication_and_never_shown() {
    let node = TestNode::start().await;
    let receiver = Receiver::start().await;
    let mut alice = node.user_in("alice", "ops").await;
    let url = receiver.url().replace("://", "://ci:hunter%2F2@");
    let space = Workspace::new();
    let file = space.path("url");
    std::fs::write(&file, url + "\r\n").unwrap();
    let create = ["create", "bot", "--room", "ops", "--allow", "127.0.0.1"];
    let from_file = ["--post-to-file", path_str(&file)];
    app_command(data(&node), &[&create[..], &from_file].concat())
        .await
        .assert_success();
    alice.say("ops", "let me in").await;
    let posted = receiver.next().await;
    let login = format!("Basic {}", STANDARD.encode("ci:hunter/2"));
    assert_eq!(posted.header("authorization"), login);
    assert!(!posted.head.contains("hunter"), "{}", posted.head);
    posted.answer(401).await;
    let _again = receiver.next().await;
    let listed = app_command(data(&node), &["show", "bot", "--json"])
        .await
        .assert_success();
    let audit = at_shell(data(&node), json!({"type": "audit"})).await;
    let shown = format!("{listed} {audit}");
    assert!(
        shown.contains("401") && !shown.contains("hunter"),
        "{shown}"
    );
    node.stop().await;
}

/// Returns the TLS side of a receiver named `localhost`. With `trust`, a node of `start_node` trusts it.
fn acceptor(space: &Workspace, trust: bool) -> tokio_rustls::TlsAcceptor {
    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
    if trust {
        std::fs::write(space.path("roots.pem"), made.cert.pem()).unwrap();
    }
    let key = rustls::pki_types::PrivateKeyDer::Pkcs8(made.signing_key.serialize_der().into());
    let config = rustls::ServerConfig::builder_with_provider(tls_provider())
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth();
    let config = config.with_single_cert(vec![made.cert.der().clone()], key);
    tokio_rustls::TlsAcceptor::from(std::sync::Arc::new(config.unwrap()))
}

/// Starts a node that has the room `ops`, with its data in the folder `n1`.
fn start_node(space: &Workspace, variables: &[(&str, &str)]) -> RunningProgram {
    let ports = ["--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0"];
    let mut command = space.command("chat-node", &ports);
    command
        .args(["--ready-fd", "1", "--data", path_str(&space.path("n1"))])
        .env("SSL_CERT_FILE", space.path("roots.pem"))
        .envs(variables.iter().copied());
    let node = RunningProgram::new(&mut command);
    send(space, &node, "before the webhook");
    node
}

fn send(space: &Workspace, node: &RunningProgram, text: &str) {
    let arguments = ["send", "--node", &node.address(), "--room", "ops", text];
    space.run("chat", &arguments).assert_success();
}

#[tokio::test]
async fn an_https_receiver_gets_messages_only_with_a_trusted_certificate() {
    let space = Workspace::new();
    let receiver = Receiver::start().await;
    let trusted = acceptor(&space, true);
    let untrusted = acceptor(&space, false);
    let node = start_node(&space, &[]);
    let url = receiver
        .url()
        .replace("http://127.0.0.1", "https://localhost");
    forward_ops(&space.path("n1"), &url, &[]).await;
    send(&space, &node, "over TLS");
    assert!(untrusted.accept(receiver.accept().await).await.is_err());
    let stream = trusted.accept(receiver.accept().await).await.unwrap();
    assert_eq!(Posted::read(stream).await.answer(200).await, "over TLS");
    node.stop();
}

#[tokio::test]
async fn a_proxy_gets_the_checked_address_and_the_receiver_its_name() {
    let space = Workspace::new();
    let proxy = Receiver::start().await;
    let trusted = acceptor(&space, true);
    let receiver = Receiver::start().await;
    let variable = format!("http://me:hunter2@{}", proxy.0.local_addr().unwrap());
    let node = start_node(&space, &[("HTTPS_PROXY", &variable)]);
    let folder = space.path("n1");
    let address = receiver.0.local_addr().unwrap();
    let url = format!("https://localhost:{}/in", address.port());
    app_command(
        &folder,
        &["create", "bot", "--room", "ops", "--post-to", &url],
    )
    .await
    .assert_error(1, &["is private"]);
    forward_ops(&folder, &url, &[]).await;
    send(&space, &node, "through the tunnel");

    let mut refused = proxy.next().await.stream;
    refused.write_all(b"HTTP/1.1 407 X\r\n\r\n").await.unwrap();
    let mut tunnel = proxy.next().await;
    let listed = app_command(&folder, &["show", "bot"])
        .await
        .assert_success();
    assert!(
        listed.contains("answers 407") && !listed.contains("hunter"),
        "{listed}"
    );
    assert!(tunnel.head.starts_with(&format!("CONNECT {address} ")));
    let login = format!("Basic {}", STANDARD.encode("me:hunter2"));
    assert_eq!(tunnel.header("Proxy-Authorization"), login);
    tunnel
        .stream
        .write_all(b"HTTP/1.0 200 OK\r\n\r\n")
        .await
        .unwrap();
    let posted = Posted::read(trusted.accept(tunnel.stream).await.unwrap()).await;
    assert!(posted.header("host").starts_with("localhost:") && !posted.head.contains("Basic"));
    assert_eq!(posted.answer(200).await, "through the tunnel");
    node.stop();
}

#[tokio::test]
async fn a_proxy_gets_a_name_only_if_the_operator_has_allowed_all_addresses() {
    let space = Workspace::new();
    let proxy = Receiver::start().await;
    let variable = proxy.0.local_addr().unwrap().to_string();
    let node = start_node(&space, &[("http_proxy", &variable)]);
    let by_address = proxy.url();
    let by_name = by_address.replace("127.0.0.1", "localhost");
    for (url, allow, begins) in [
        (&by_address, "0.0.0.0/0", "POST http://127.0.0.1:"),
        (&by_name, "0.0.0.0/0", "CONNECT 127.0.0.1:"),
        (&by_name, "0.0.0.0/0,::/0", "POST http://localhost:"),
    ] {
        forward_ops(&space.path("n1"), url, &["--allow", allow]).await;
        send(&space, &node, "hello");
        let posted = proxy.next().await;
        assert!(posted.head.starts_with(begins), "{}", posted.head);
        app_command(&space.path("n1"), &["revoke", "bot", "--outgoing"])
            .await
            .assert_success();
    }
    node.stop();
}

#[tokio::test]
async fn plain_http_passes_a_proxy_that_opens_tunnels_only_for_https() {
    let space = Workspace::new();
    let proxy = Receiver::start().await;
    let address = proxy.0.local_addr().unwrap();
    let node = start_node(&space, &[("HTTP_PROXY", &address.to_string())]);
    let url = proxy.url().replace("127.0.0.1", "localhost");
    forward_ops(&space.path("n1"), &url, &[]).await;
    send(&space, &node, "hello");
    let mut tunnel = proxy.next().await.stream;
    tunnel.write_all(b"HTTP/1.1 403 X\r\n\r\n").await.unwrap();
    let posted = proxy.next().await;
    let begins = format!("POST http://{address}/in?key=sesame ");
    assert!(posted.head.starts_with(&begins), "{}", posted.head);
    assert!(posted.header("host").starts_with("localhost:"));
    assert_eq!(posted.answer(200).await, "hello");
    node.stop();
}
