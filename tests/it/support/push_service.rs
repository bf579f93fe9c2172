//! A push service on loopback, whose answers the test chooses.

use std::net::SocketAddr;

use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;
use url::Url;

use crate::support::DEADLINE;
use crate::support::web::send_raw;

pub struct Service(TcpListener);

/// A request that has arrived.
pub struct Push {
    stream: BufReader<TcpStream>,
    pub head: String,
    pub url: Url,
    pub text: String,
}

impl Service {
    pub async fn start() -> Service {
        Service::start_on([127, 0, 0, 1]).await
    }

    pub async fn start_on(address: [u8; 4]) -> Service {
        Service(
            TcpListener::bind(SocketAddr::from((address, 0)))
                .await
                .unwrap(),
        )
    }

    pub fn url(&self, topic: &str) -> String {
        format!("http://{}/{topic}", self.0.local_addr().unwrap())
    }

    /// Returns the next request, which still waits for its answer.
    pub async fn next(&self) -> Push {
        let mut stream = loop {
            let accepted = timeout(DEADLINE, self.0.accept()).await;
            let mut stream = BufReader::new(accepted.expect("nothing was pushed").unwrap().0);
            // On a busy machine, a node may give up before it has written anything.
            if !stream.fill_buf().await.unwrap().is_empty() {
                break stream;
            }
        };
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            assert_ne!(stream.read_line(&mut head).await.unwrap(), 0);
        }
        let url = self
            .url(&head.split(' ').nth(1).unwrap()[1..])
            .parse()
            .unwrap();
        let mut push = Push {
            stream,
            head,
            url,
            text: String::new(),
        };
        let mut body = vec![0; push.header("content-length").parse().unwrap()];
        push.stream.read_exact(&mut body).await.unwrap();
        push.text = String::from_utf8_lossy(&body).into_owned();
        push
    }

    /// Accepts the next request.
    pub async fn take(&self) -> Push {
        self.next().await.answer("200 OK").await
    }

    pub fn has_connection(&self) -> bool {
        let mut context = std::task::Context::from_waker(std::task::Waker::noop());
        self.0.poll_accept(&mut context).is_ready()
    }
}

impl Push {
    pub fn header(&self, name: &str) -> &str {
        let mut lines = self.head.lines();
        let value = lines.find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
        value.unwrap_or_else(|| panic!("no {name} in {}", self.head))
    }

    pub fn topic(&self) -> &str {
        &self.url.path()[1..]
    }

    pub fn query(&self, name: &str) -> Option<String> {
        let found = self.url.query_pairs().find(|(key, _)| key == name);
        found.map(|(_, value)| value.into_owned())
    }

    /// Returns the first of ntfy's action buttons.
    pub fn button(&self) -> Value {
        let actions = self.query("actions").expect("the push has a button");
        serde_json::from_str::<Value>(&actions).unwrap()[0].take()
    }

    pub fn ack_token(&self) -> String {
        self.button()["body"].as_str().unwrap().to_owned()
    }

    /// Answers with this status, which further headers may follow.
    pub async fn answer(self, status: &str) -> Push {
        self.write(&format!(
            "HTTP/1.1 {status}\r\ncontent-length: 12\r\n\r\ninner secret"
        ))
        .await
    }

    pub async fn write(mut self, answer: &str) -> Push {
        self.stream.write_all(answer.as_bytes()).await.unwrap();
        self.stream.shutdown().await.unwrap();
        self
    }
}

/// Returns a server's whole answer.
pub async fn get(address: &str, path: &str) -> String {
    let mut stream = TcpStream::connect(address).await.unwrap();
    let mut answer = String::new();
    let request = format!("GET {path} HTTP/1.0\r\nhost: {address}\r\n\r\n");
    stream.write_all(request.as_bytes()).await.unwrap();
    stream.read_to_string(&mut answer).await.unwrap();
    answer
}

/// Sends a button's request as ntfy's Android app does, without `Origin` or `Content-Type`. Returns the status and the text.
pub async fn press_button(bridge: SocketAddr, token: &str) -> (u16, String) {
    let length = token.len();
    let request = format!(
        "POST /ack HTTP/1.1\r\nUser-Agent: ntfy/1.24.0\r\nContent-Length: {length}\r\nHost: {bridge}\r\nConnection: close\r\n\r\n{token}"
    );
    let answer = send_raw(bridge, request.as_bytes()).await;
    (answer.status, String::from_utf8(answer.body).unwrap())
}
