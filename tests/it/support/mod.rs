//! Test helpers: a node on a free port with a temporary data folder, and a client that sends and reads JSON lines.
//! The modules have the other helpers that several folders use.

pub mod cluster;
pub mod fixture;
pub mod notifications;
pub mod paused_clock;
pub mod people;
pub mod programs;
pub mod push_service;
pub mod relay;
pub mod remote_machine;
pub mod sick_disk;
pub mod terminal;
pub mod unread;
pub mod web;

use std::collections::VecDeque;
use std::fs::File;
use std::net::SocketAddr;
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::time::Duration;

use chat_common::timers::Timers;
use chat_node::cluster::nats::NatsServer;
use chat_node::store::NewEvent;
use chat_node::{Config, Node, StartError, Tuning};
use chat_protocol::cluster_secret::Secret;
use chat_protocol::{Body, Nonce, RoomKey, RoomName, Text, Uid, UserName};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::time::timeout;

/// The time limit for everything that a test waits for. It is generous, because only a failing test reaches it.
pub const DEADLINE: Duration = Duration::from_secs(30);

/// A running node and its folder.
pub struct TestNode {
    pub node: Node,
    pub folder: TempDir,
}

/// Returns a cluster secret that only the calling test has. Different letters give different secrets.
///
/// Tests run at the same time, and the port of a stopped node may go to a node of another test. With a shared secret,
/// the nodes of the two tests would form one cluster.
pub fn test_secret(letter: u8) -> Secret {
    Secret::new(test_secret_text(letter).as_bytes()).unwrap()
}

/// Returns [`test_secret`] as a text, for a node in another process.
pub fn test_secret_text(letter: u8) -> String {
    // Every test has its own process under cargo-nextest, and its own thread under `cargo test`.
    let process = std::process::id();
    let thread = std::thread::current().id();
    format!(
        "{}-{process}-{thread:?}",
        char::from(letter).to_string().repeat(32)
    )
}

pub fn config(folder: &TempDir) -> Config {
    Config {
        name: "n1".to_owned(),
        listen: SocketAddr::from(([127, 0, 0, 1], 0)),
        peer: None,
        join: Vec::new(),
        data: folder.path().join("n1"),
        marks: folder.path().join("marks"),
        copies: 2,
        secret: test_secret(b's'),
        rate: 0,
    }
}

/// With these, an acknowledgement waits long enough for the second copy on a busy machine too.
pub const AWAITING_COPIES: Timers = Timers("extra-copies-wait=2000");

pub async fn start_with_timers(
    config: Config,
    tuning: Tuning,
    timers: Timers,
    nats: Option<&[NatsServer]>,
) -> Result<Node, StartError> {
    Node::start_built_in(
        config,
        Tuning { timers, ..tuning },
        nats.unwrap_or_default(),
    )
    .await
}

impl TestNode {
    /// Starts a node without rate limits.
    pub async fn start() -> TestNode {
        TestNode::start_with(|_| {}, Tuning::default()).await
    }

    /// Starts a node on an address that it can use again after a restart.
    pub async fn start_restartable() -> TestNode {
        TestNode::start_with(
            |config| config.listen = reusable_address(),
            Tuning::default(),
        )
        .await
    }

    /// Starts a node with the limits and timeouts in `tuning`. The callback `change` can modify the configuration
    /// first.
    pub async fn start_with(change: impl FnOnce(&mut Config), tuning: Tuning) -> TestNode {
        let folder = tempfile::tempdir().unwrap();
        let mut config = config(&folder);
        change(&mut config);
        let node = Node::start_built_in(config, tuning, &[]).await.unwrap();
        TestNode { node, folder }
    }

    /// Restarts the node on the same folder.
    pub async fn restart(self) -> TestNode {
        let TestNode { node, folder } = self;
        node.stop().await;
        let node = Node::start(config(&folder)).await.unwrap();
        TestNode { node, folder }
    }

    pub async fn stop(self) {
        self.node.stop().await;
    }

    /// Connects a client that has not logged in.
    pub async fn connect(&self) -> Client {
        Client::connect(self.node.listen).await
    }

    /// Connects and logs in as `name`.
    pub async fn user(&self, name: &str) -> Client {
        let mut client = self.connect().await;
        client.user_join(json!({"name": name})).await;
        client
    }

    /// Connects, logs in as `name` and joins a room.
    pub async fn user_in(&self, name: &str, room: &str) -> Client {
        let mut client = self.user(name).await;
        client.join(room).await;
        client
    }

    /// Reads the administrator's token, as the node's operator does.
    pub fn admin_token(&self) -> String {
        let file = self.folder.path().join("n1/admin-token");
        std::fs::read_to_string(file).unwrap().trim().to_owned()
    }
}

/// Returns a free address for a node that will restart on it. The port is below the system's range of ephemeral ports.
/// Otherwise another test, or a client that tries to reach the stopped node, could get this port while the node is
/// down. The ports are handed out in turn, because a port looks free until its test has bound it.
pub fn reusable_address() -> SocketAddr {
    const PORTS: u16 = 22_000;
    let counter = lock_among_tests("last-port");
    let mut last = [0; 2];
    if counter.read_exact_at(&mut last, 0).is_err() {
        // The tests of another checkout should not begin at the same port.
        getrandom::fill(&mut last).unwrap();
    }
    let mut number = u16::from_le_bytes(last);
    loop {
        number = number % PORTS + 1;
        counter.write_all_at(&number.to_le_bytes(), 0).unwrap();
        let address = SocketAddr::from(([127, 0, 0, 1], 10_000 + number));
        // The probe does not listen, because a process that another test forks meanwhile keeps it open for a moment.
        let probe = tokio::net::TcpSocket::new_v4().unwrap();
        probe.set_reuseaddr(true).unwrap();
        if probe.bind(address).is_ok() {
            return address;
        }
    }
}

/// Locks a file until it is dropped. Unlike a static mutex, this also holds where each test has its own process.
pub fn lock_among_tests(name: &str) -> File {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let file = File::options()
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .open(path)
        .unwrap();
    file.lock().unwrap();
    file
}

/// Writes messages with these numbers directly into a node's store, far faster than a client could send them.
pub async fn fill(node: &Node, room: &str, numbers: Range<usize>) {
    fill_with_tail(node, room, numbers, "").await;
}

/// Like [`fill`], and each text ends with `tail`.
pub async fn fill_with_tail(node: &Node, room: &str, numbers: Range<usize>, tail: &str) {
    let event = |n: usize| NewEvent {
        room: RoomKey::Room(RoomName::parse(room).unwrap()),
        uid: Uid::parse("historian").unwrap(),
        name: UserName::parse("historian").unwrap(),
        nonce: Nonce::parse(&format!("h{n}")).unwrap(),
        body: Body::Message {
            text: Text::parse(&format!("entry {n}{tail}")).unwrap(),
            reply_to: None,
        },
        after: None,
    };
    let events: Vec<NewEvent> = numbers.map(event).collect();
    for some in events.chunks(1000) {
        let stored = node.shared().store.submit_all(some.to_vec()).await;
        for placed in stored.unwrap() {
            placed.unwrap();
        }
    }
}

/// A client's connection. It keeps the frames that the test has not read yet, in order.
pub struct Client {
    reader: BufReader<OwnedReadHalf>,
    writer: OwnedWriteHalf,
    waiting: VecDeque<Value>,
    last_re: i64,
    /// The response to `user_join`.
    pub session: Value,
}

impl Client {
    /// Connects and reads the `connect` frame.
    pub async fn connect(address: SocketAddr) -> Client {
        let mut client = Client::from_stream(TcpStream::connect(address).await.unwrap());
        let connect = client.next("connect").await;
        assert_eq!(connect["protocol"], 1);
        client
    }

    /// Wraps a connection without reading anything from it.
    pub fn from_stream(stream: TcpStream) -> Client {
        let (reader, writer) = stream.into_split();
        Client {
            reader: BufReader::new(reader),
            writer,
            waiting: VecDeque::new(),
            last_re: 0,
            session: Value::Null,
        }
    }

    /// Sends `user_join` with these fields.
    pub async fn user_join(&mut self, fields: Value) -> Value {
        let mut frame = fields;
        frame["type"] = json!("user_join");
        self.session = self.request(frame).await;
        assert_eq!(self.session["type"], "session", "{}", self.session);
        self.session.clone()
    }

    pub fn uid(&self) -> String {
        self.session["uid"].as_str().unwrap().to_owned()
    }

    /// Joins a room and returns the `room` frame.
    pub async fn join(&mut self, room: &str) -> Value {
        let answer = self.request(json!({"type": "join", "room": room})).await;
        assert_eq!(answer["type"], "room", "{answer}");
        answer
    }

    /// Sends a message and returns the `sent` frame.
    pub async fn say(&mut self, room: &str, text: &str) -> Value {
        let answer = self
            .request(json!({"type": "send", "room": room, "text": text}))
            .await;
        assert_eq!(answer["type"], "sent", "{answer}");
        answer
    }

    /// Sends a frame without waiting for a response.
    pub async fn send(&mut self, frame: Value) {
        self.write(format!("{frame}\n").as_bytes()).await;
    }

    pub async fn write(&mut self, bytes: &[u8]) {
        timeout(DEADLINE, self.writer.write_all(bytes))
            .await
            .unwrap()
            .unwrap();
    }

    /// Closes the connection with a TCP reset.
    pub fn reset(self) {
        let stream = self.reader.into_inner().reunite(self.writer).unwrap();
        stream.set_zero_linger().unwrap();
    }

    /// Closes the writing side only.
    pub async fn close_write(&mut self) {
        self.writer.shutdown().await.unwrap();
    }

    /// Sends a frame with a new request number in `re`, and returns the response, which repeats this number.
    pub async fn request(&mut self, mut frame: Value) -> Value {
        self.last_re += 1;
        let re = self.last_re;
        frame["re"] = json!(re);
        self.send(frame).await;
        self.next_where(&format!("the answer to {re}"), |f| f["re"] == re)
            .await
    }

    /// Sends a frame and returns the code of its error response.
    pub async fn error_code(&mut self, frame: Value) -> String {
        let answer = self.request(frame).await;
        assert_eq!(answer["type"], "error", "{answer}");
        assert!(!answer["message"].as_str().unwrap().is_empty(), "{answer}");
        answer["code"].as_str().unwrap().to_owned()
    }

    /// Returns the next frame of this type; the others stay in the queue.
    pub async fn next(&mut self, kind: &str) -> Value {
        self.next_where(kind, |frame| frame["type"] == kind).await
    }

    /// Returns the next frame that satisfies `wanted`; the others stay in the queue.
    pub async fn next_where(&mut self, what: &str, wanted: impl Fn(&Value) -> bool) -> Value {
        if let Some(at) = self.waiting.iter().position(&wanted) {
            return self.waiting.remove(at).unwrap();
        }
        loop {
            let frame = self.read().await;
            let Some(frame) = frame else {
                panic!(
                    "the connection ended before {what}; waiting: {:?}",
                    self.waiting
                )
            };
            if wanted(&frame) {
                return frame;
            }
            self.waiting.push_back(frame);
        }
    }

    /// Waits until this client receives `name` for a renamed user of another node. The name comes in `user_join` if
    /// this client's node first hears of the user after the rename.
    pub async fn wait_for_name(&mut self, name: &Value) {
        self.next_where("the new name", |frame| match frame["type"].as_str() {
            Some("renamed") => frame["to"] == *name,
            Some("user_join") => frame["user"]["name"] == *name,
            _ => false,
        })
        .await;
    }

    /// Returns the next frame of any type, or `None` once the connection has closed.
    pub async fn next_any(&mut self) -> Option<Value> {
        match self.waiting.pop_front() {
            Some(frame) => Some(frame),
            None => self.read().await,
        }
    }

    /// Returns all frames that arrived before the response to a `ping`.
    pub async fn drain_frames(&mut self) -> Vec<Value> {
        self.request(json!({"type": "ping"})).await;
        self.waiting.drain(..).collect()
    }

    /// Discards the unread frames.
    pub fn discard_waiting(&mut self) {
        self.waiting.clear();
    }

    /// Reads until the end of the connection and returns all frames.
    pub async fn read_to_end(&mut self) -> Vec<Value> {
        let mut frames: Vec<Value> = self.waiting.drain(..).collect();
        while let Some(frame) = self.read().await {
            frames.push(frame);
        }
        frames
    }

    /// Returns the next line unparsed.
    pub async fn next_line(&mut self) -> Option<String> {
        let mut line = String::new();
        let read = timeout(DEADLINE, self.reader.read_line(&mut line));
        match read.await {
            Ok(Ok(0) | Err(_)) => None,
            Ok(Ok(_)) => Some(line),
            Err(_) => panic!("nothing came in time; waiting: {:?}", self.waiting),
        }
    }

    async fn read(&mut self) -> Option<Value> {
        let line = self.next_line().await?;
        Some(serde_json::from_str(&line).unwrap_or_else(|error| panic!("{error}: {line}")))
    }
}

/// Returns the texts of all messages in a `room` or `history` frame.
pub fn texts(frame: &Value) -> Vec<String> {
    let messages = frame["messages"].as_array().expect("messages");
    messages
        .iter()
        .map(|m| m["text"].as_str().unwrap_or("<deleted>").to_owned())
        .collect()
}

/// Returns an example of every request, without request ids.
pub fn golden_requests() -> Vec<Value> {
    let lines = include_str!("../../golden/client.jsonl").lines();
    let mut requests: Vec<Value> = lines
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    for request in &mut requests {
        request.as_object_mut().unwrap().remove("re");
    }
    requests
}
