//! Helpers for the tests of the web bridge, the web server between browsers and chat nodes. They start a web bridge on
//! a free port, open WebSockets like a browser, and send HTTP requests written by hand.

use std::collections::VecDeque;
use std::net::SocketAddr;

use chat_web::{Bridge, BridgeOptions, Config, Tuning};
use futures_util::{SinkExt, StreamExt};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::tungstenite::{Error, Message};
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream, connect_async};

use crate::support::{DEADLINE, TestNode, test_secret};

pub async fn bridge_to(nodes: &[SocketAddr]) -> Bridge {
    bridge_with(nodes, |_| {}).await
}

pub async fn bridge_with(nodes: &[SocketAddr], change: impl FnOnce(&mut Config)) -> Bridge {
    let mut config = config(nodes);
    change(&mut config);
    Bridge::start(config).await.unwrap()
}

/// Starts a web bridge with the time limits in `tuning` instead of the defaults.
pub async fn bridge_with_tuning(nodes: &[SocketAddr], tuning: Tuning) -> Bridge {
    let options = BridgeOptions {
        tuning,
        ..BridgeOptions::default()
    };
    bridge_with_options(nodes, options).await
}

/// Starts a web bridge with the settings in `options`, such as the addresses of trusted proxies.
pub async fn bridge_with_options(nodes: &[SocketAddr], options: BridgeOptions) -> Bridge {
    Bridge::start_with(config(nodes), options).await.unwrap()
}

/// Starts a web bridge that trusts the `X-Forwarded-For` header of proxies on this machine.
pub async fn bridge_behind_proxy(nodes: &[SocketAddr]) -> Bridge {
    let options = BridgeOptions {
        trusted_proxies: vec!["127.0.0.0/8".parse().unwrap()],
        ..BridgeOptions::default()
    };
    bridge_with_options(nodes, options).await
}

pub fn config(nodes: &[SocketAddr]) -> Config {
    Config {
        listen: SocketAddr::from(([127, 0, 0, 1], 0)),
        nodes: nodes.iter().map(SocketAddr::to_string).collect(),
        origins: Vec::new(),
        secret: test_secret(b's'),
        tls: None,
    }
}

pub async fn node_and_bridge() -> (TestNode, Bridge) {
    let node = TestNode::start().await;
    let bridge = bridge_to(&[node.node.listen]).await;
    (node, bridge)
}

/// A client for tests that uses a WebSocket like a browser. `waiting` contains the frames that have arrived, but that
/// no test has read yet.
pub struct Browser {
    socket: WebSocketStream<MaybeTlsStream<TcpStream>>,
    waiting: VecDeque<Value>,
    last_re: i64,
    pub session: Value,
}

impl Browser {
    /// Connects and reads the `connect` frame.
    pub async fn connect(address: SocketAddr) -> Browser {
        let mut browser = Browser::try_connect(address, &[]).await.unwrap();
        let connect = browser.next("connect").await;
        assert_eq!(connect["protocol"], 1);
        browser
    }

    /// Tries to open a WebSocket, with these headers in the HTTP request.
    pub async fn try_connect(
        address: SocketAddr,
        headers: &[(&'static str, &str)],
    ) -> Result<Browser, Error> {
        let mut request = format!("ws://{address}/ws").into_client_request().unwrap();
        for (name, value) in headers {
            request.headers_mut().insert(*name, value.parse().unwrap());
        }
        let (socket, _) = timeout(DEADLINE, connect_async(request)).await.unwrap()?;
        Ok(Browser {
            socket,
            waiting: VecDeque::new(),
            last_re: 0,
            session: Value::Null,
        })
    }

    /// Opens a session and joins a room.
    pub async fn user_in(address: SocketAddr, name: &str, room: &str) -> Browser {
        let mut browser = Browser::connect(address).await;
        browser.user_join(json!({"name": name})).await;
        browser.join(room).await;
        browser
    }

    pub async fn user_join(&mut self, mut fields: Value) -> Value {
        fields["type"] = json!("user_join");
        self.session = self.request(fields).await;
        assert_eq!(self.session["type"], "session", "{}", self.session);
        self.session.clone()
    }

    pub async fn join(&mut self, room: &str) -> Value {
        let answer = self.request(json!({"type": "join", "room": room})).await;
        assert_eq!(answer["type"], "room", "{answer}");
        answer
    }

    pub async fn say(&mut self, room: &str, text: &str) -> Value {
        let answer = self
            .request(json!({"type": "send", "room": room, "text": text}))
            .await;
        assert_eq!(answer["type"], "sent", "{answer}");
        answer
    }

    pub async fn send(&mut self, frame: Value) {
        self.write(Message::text(frame.to_string())).await;
    }

    pub async fn write(&mut self, message: Message) {
        self.try_write(message).await.unwrap();
    }

    /// Waits for a WebSocket ping from the web bridge, and drops the frames that arrive before it.
    pub async fn wait_for_ping(&mut self) {
        let ping =
            async { while !matches!(self.socket.next().await, Some(Ok(Message::Ping(_)))) {} };
        timeout(DEADLINE, ping).await.expect("a ping in time");
    }

    /// Writes a WebSocket message. This fails if the web bridge closes the connection before it has read the whole
    /// message.
    pub async fn try_write(&mut self, message: Message) -> Result<(), Error> {
        timeout(DEADLINE, self.socket.send(message)).await.unwrap()
    }

    /// Sends a frame with a unique request number in `re`, and returns the response, which repeats this number.
    pub async fn request(&mut self, mut frame: Value) -> Value {
        self.last_re += 1;
        let re = format!("re-{}", self.last_re);
        frame["re"] = json!(re);
        self.send(frame).await;
        self.next_where(&re, |frame| frame["re"] == re.as_str())
            .await
    }

    pub async fn next(&mut self, kind: &str) -> Value {
        self.next_where(kind, |frame| frame["type"] == kind).await
    }

    /// Returns the next frame that satisfies `wanted`. Other frames stay in the queue `waiting` for later calls.
    pub async fn next_where(&mut self, what: &str, wanted: impl Fn(&Value) -> bool) -> Value {
        if let Some(at) = self.waiting.iter().position(&wanted) {
            return self.waiting.remove(at).unwrap();
        }
        loop {
            let Some(frame) = self.read().await else {
                panic!(
                    "the socket ended before {what}; waiting: {:?}",
                    self.waiting
                )
            };
            if wanted(&frame) {
                return frame;
            }
            self.waiting.push_back(frame);
        }
    }

    /// Reads the next frame from the socket; returns None once the connection has closed.
    pub async fn read(&mut self) -> Option<Value> {
        loop {
            let message = timeout(DEADLINE, self.socket.next())
                .await
                .expect("a frame in time")?;
            match message.ok()? {
                Message::Text(text) => return Some(serde_json::from_str(&text).unwrap()),
                Message::Close(_) => return None,
                Message::Ping(_) | Message::Pong(_) => {}
                other => panic!("{other:?}"),
            }
        }
    }

    /// Waits for the message whose text equals `last`. Returns the texts of all messages up to that message, in the
    /// order of arrival.
    pub async fn texts_until(&mut self, last: &str) -> Vec<String> {
        let mut texts = Vec::new();
        while texts.last().is_none_or(|text| text != last) {
            let message = self.next("new_message").await;
            texts.push(message["text"].as_str().unwrap().to_owned());
        }
        texts
    }

    /// Sends a `ping`, and returns all frames that arrived before the response and that the test has not read yet.
    pub async fn drain_frames(&mut self) -> Vec<Value> {
        self.request(json!({"type": "ping"})).await;
        self.waiting.drain(..).collect()
    }
}

#[derive(Debug)]
pub struct Response {
    pub status: u16,
    pub headers: Vec<(String, String)>,
    pub body: Vec<u8>,
}

impl Response {
    pub fn header(&self, name: &str) -> Option<&str> {
        let header = self.headers.iter().find(|(key, _)| key == name);
        header.map(|(_, value)| value.as_str())
    }

    pub fn json(&self) -> Value {
        serde_json::from_slice(&self.body)
            .unwrap_or_else(|_| panic!("{}", String::from_utf8_lossy(&self.body)))
    }

    pub fn frames(&self) -> Vec<Value> {
        assert_eq!(self.status, 200, "{}", self.json());
        self.json()["frames"].as_array().unwrap().clone()
    }

    /// Returns the HTTP status and the `code` field of an error response.
    pub fn error(&self) -> (u16, String) {
        let frame = self.json();
        assert_eq!(frame["type"], "error", "{frame}");
        (self.status, frame["code"].as_str().unwrap().to_owned())
    }
}

/// Sends a request on a separate connection. The `Host` header defaults to `address`.
pub async fn request(
    address: SocketAddr,
    line: &str,
    headers: &[(&str, &str)],
    body: &str,
) -> Response {
    let mut text = format!("{line} HTTP/1.1\r\nConnection: close\r\n");
    if !headers.iter().any(|(name, _)| *name == "Host") {
        text.push_str(&format!("Host: {address}\r\n"));
    }
    for (name, value) in headers {
        text.push_str(&format!("{name}: {value}\r\n"));
    }
    if line.starts_with("POST") || line.starts_with("PUT /files/") {
        text.push_str(&format!("Content-Length: {}\r\n", body.len()));
    }
    send_raw(address, format!("{text}\r\n{body}").as_bytes()).await
}

/// Sends these bytes and reads the response until the end.
pub async fn send_raw(address: SocketAddr, bytes: &[u8]) -> Response {
    let mut stream = TcpStream::connect(address).await.unwrap();
    // An error in writing does not matter here: the web bridge may respond and close the connection before it has read
    // everything.
    let _ = stream.write_all(bytes).await;
    read_response(stream).await
}

/// Reads a response until the end of the connection.
pub async fn read_response(mut stream: TcpStream) -> Response {
    let mut answer = Vec::new();
    let read = timeout(DEADLINE, stream.read_to_end(&mut answer)).await;
    if answer.is_empty() {
        panic!("no answer: {read:?}");
    }
    parse_response(&answer)
}

pub fn parse_response(answer: &[u8]) -> Response {
    let end = answer.windows(4).position(|w| w == b"\r\n\r\n").unwrap();
    let head = String::from_utf8(answer[..end].to_vec()).unwrap();
    let mut lines = head.lines();
    let status = lines.next().unwrap().split(' ').nth(1).unwrap();
    Response {
        status: status.parse().unwrap(),
        headers: lines
            .filter_map(|line| line.split_once(": "))
            .map(|(name, value)| (name.to_lowercase(), value.to_owned()))
            .collect(),
        body: answer[end + 4..].to_vec(),
    }
}

pub async fn get(address: SocketAddr, path: &str) -> Response {
    request(address, &format!("GET {path}"), &[], "").await
}

pub async fn post(address: SocketAddr, body: Value) -> Response {
    request(address, "POST /send", &[], &body.to_string()).await
}

/// A browser's session that uses polling instead of a WebSocket.
pub struct PollSession {
    address: SocketAddr,
    bearer: String,
    pub session: Value,
}

impl PollSession {
    pub async fn open(address: SocketAddr, name: &str) -> PollSession {
        PollSession::open_with(address, name, &[]).await.0
    }

    /// Opens a session and sends further frames in the same request. Returns the responses to these frames.
    pub async fn open_with(
        address: SocketAddr,
        name: &str,
        more: &[Value],
    ) -> (PollSession, Vec<Value>) {
        let mut all = vec![json!({"type": "user_join", "name": name})];
        all.extend_from_slice(more);
        let mut answers = post(address, Value::Array(all)).await.frames();
        let session = answers.remove(0);
        let bearer = format!("Bearer {}", session["poll"].as_str().unwrap());
        let poller = PollSession {
            address,
            bearer,
            session,
        };
        (poller, answers)
    }

    pub async fn post(&self, body: Value) -> Response {
        let headers = [("Authorization", self.bearer.as_str())];
        request(self.address, "POST /send", &headers, &body.to_string()).await
    }

    pub async fn poll(&self, after: u64, wait: u64) -> Response {
        let headers = [("Authorization", self.bearer.as_str())];
        let line = format!("GET /poll?after={after}&wait={wait}");
        request(self.address, &line, &headers, "").await
    }
}
