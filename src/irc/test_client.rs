//! Drives a translator without a socket: the test plays the client, the node and the clock.

use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_protocol::Ts;
use serde_json::{Value, json};

use super::frame_cache::ParsedFrame;
use super::line::Command;
use super::translator::{Now, Peer, Shared, Translator};

pub const NOON: i64 = 1_800_014_400_000_000;

pub struct TestClient {
    pub translator: Translator,
    now: Now,
}

impl TestClient {
    pub fn connect(is_secure: bool) -> TestClient {
        let server = "irc.test".to_owned();
        let shared = Arc::new(Shared {
            server,
            ..Shared::default()
        });
        let now = Now {
            instant: Instant::now(),
            ts: Ts(NOON),
        };
        let address = [192, 0, 2, 1].into();
        let translator = Translator::new(shared, Peer { address, is_secure }, 7, now);
        TestClient { translator, now }
    }

    /// Returns the guest alice, who is in `#ops` with bob.
    pub fn in_ops(capabilities: &str) -> TestClient {
        let mut client = TestClient::connect(true);
        client.write(&format!(
            "CAP REQ :{capabilities}\nNICK alice\nUSER a 0 * :A\nCAP END"
        ));
        client.answer(json!({
            "type": "session", "user": "alice", "uid": "uidalice", "guest": true, "role": "user", "token": "t", "node": "n1",
        }));
        client.join("#ops");
        client
    }

    pub fn join(&mut self, channel: &str) {
        self.write(&format!("JOIN {channel}"));
        let users = json!([{"name": "alice", "uid": "uidalice"}, {"name": "bob", "uid": "uidbob"}]);
        self.answer(json!({
            "type": "room", "room": &channel[1..], "topic": "", "private": false, "total": 2, "users": users,
            "messages": [], "more": false, "since": {"n1": 10}, "read": {},
        }));
        assert!(self.output().contains(" 366 "));
    }

    pub fn write(&mut self, lines: &str) {
        self.write_bytes(format!("{lines}\r\n").as_bytes());
    }

    pub fn write_bytes(&mut self, bytes: &[u8]) {
        self.translator.receive(bytes);
        self.translator.run();
    }

    pub fn frame(&mut self, frame: Value) {
        let parsed = ParsedFrame::parse(&frame.to_string());
        self.translator
            .handle_frame(&parsed.unwrap_or_else(|| panic!("{frame}")));
        self.translator.run();
    }

    pub fn requests(&mut self) -> Vec<Value> {
        let requests = self.translator.requests().drain(..);
        requests
            .map(|json| serde_json::from_str(&json).unwrap())
            .collect()
    }

    /// Answers the only waiting request, and returns it.
    pub fn answer(&mut self, frame: Value) -> Value {
        let [request] = <[Value; 1]>::try_from(self.requests()).unwrap();
        self.answer_to(&request, frame);
        request
    }

    pub fn answer_to(&mut self, request: &Value, mut frame: Value) {
        frame["re"] = request["re"].clone();
        self.frame(frame);
    }

    /// Answers all requests, also those that the answers cause.
    pub fn serve(&mut self, mut node: impl FnMut(&Value) -> Value) {
        while let requests @ [_, ..] = &self.requests()[..] {
            for request in requests {
                self.answer_to(request, node(request));
            }
        }
    }

    pub fn wait(&mut self, seconds: u64) {
        self.now.instant += Duration::from_secs(seconds);
        self.translator.tick(self.now);
        self.translator.run();
    }

    pub fn output(&mut self) -> String {
        self.translator.output().take()
    }
}

/// Returns a message of bob in `ops`, as a live frame.
pub fn message(seq: i64, text: &str) -> Value {
    json!({
        "type": "new_message", "room": "ops", "id": format!("uidbob.{seq}"), "from": "bob", "uid": "uidbob",
        "ts": NOON + seq, "origin": "n1", "seq": seq, "text": text, "nonce": seq.to_string(),
    })
}

/// Returns the acknowledgement of a `send`.
pub fn sent(request: &Value) -> Value {
    let nonce = request["nonce"].as_str().unwrap();
    json!({
        "type": "sent", "nonce": nonce, "room": request["room"], "id": format!("uidalice.{nonce}"), "ts": NOON,
        "origin": "n1", "seq": 99, "copies": 1,
    })
}

/// Returns the texts of the `PRIVMSG` lines.
pub fn texts(output: &str) -> Vec<String> {
    let commands = output
        .lines()
        .filter_map(|line| Command::parse(line.as_bytes()));
    let messages = commands.filter(|command| command.name == "PRIVMSG");
    messages
        .map(|command| command.param(1).to_owned())
        .collect()
}
