//! A node that behaves correctly except for the contents of its texts.

use std::io::{BufRead, BufReader, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::UNIX_EPOCH;

use serde_json::{Value, json};

use super::payloads::Payload;

/// In each frame, the server replaces this placeholder by the payload: the tested string, which tries to control the
/// terminal.
pub const PAYLOAD: &str = "@@HERE@@";

/// The server replaces this placeholder by the number of the step. Each step tests one payload.
pub const STEP: &str = "@@STEP@@";

/// The server replaces this placeholder by the current time. The inserted timestamps strictly increase.
pub const NOW: &str = "@@NOW@@";

/// Returns the responses to a request, with [`PAYLOAD`] as the placeholder for the payload.
pub type Responder = fn(&Value) -> Vec<Value>;

/// A fake node that sends hostile responses. It listens on its own ports until the end of the test.
pub struct HostileServer {
    /// The node's addresses; clients try the first one first.
    pub addresses: Vec<SocketAddr>,
    shared: Arc<Mutex<Shared>>,
}

struct Shared {
    /// The connection of the most recent login.
    stream: Option<TcpStream>,
    payload: Vec<u8>,
    valid: bool,
    step: usize,
    answers: Responder,
    /// The latest time that the server has sent, in microseconds. The next one must be later.
    now: u128,
    node: &'static str,
}

impl HostileServer {
    pub fn start(answers: Responder) -> HostileServer {
        HostileServer::start_at(1, "n1", answers)
    }

    /// Starts a node with this name on several addresses.
    pub fn start_at(addresses: usize, node: &'static str, answers: Responder) -> HostileServer {
        let listeners: Vec<TcpListener> = (0..addresses)
            .map(|_| TcpListener::bind("127.0.0.1:0").unwrap())
            .collect();
        let addresses = listeners.iter().map(|at| at.local_addr().unwrap());
        let addresses = addresses.collect();
        let shared = Arc::new(Mutex::new(Shared {
            stream: None,
            payload: Vec::new(),
            valid: true,
            step: 0,
            answers,
            now: 0,
            node,
        }));
        for listener in listeners {
            let accepting = Arc::clone(&shared);
            std::thread::spawn(move || {
                for stream in listener.incoming().map_while(Result::ok) {
                    let shared = Arc::clone(&accepting);
                    std::thread::spawn(move || serve(stream, &shared));
                }
            });
        }
        HostileServer { addresses, shared }
    }

    /// Sends these frames on the newest connection, and then closes the connection.
    pub fn hang_up(&self, last: &[Value]) {
        let mut shared = self.shared.lock().unwrap();
        let lines: Vec<Vec<u8>> = last.iter().map(|frame| shared.encode(frame)).collect();
        if let Some(mut stream) = shared.stream.take() {
            let _ = stream.write_all(&lines.concat());
            let _ = stream.shutdown(Shutdown::Both);
        }
    }

    /// Sets the step and the payload of all further frames.
    pub fn set_payload(&self, step: usize, payload: &Payload) {
        let mut shared = self.shared.lock().unwrap();
        shared.step = step;
        shared.payload = payload.wire.clone();
        shared.valid = payload.valid;
    }

    /// Returns whether frames with the payload are valid JSON.
    pub fn is_valid(&self) -> bool {
        self.shared.lock().unwrap().valid
    }

    /// Sends frames to the client unprompted, even if the inserted payload makes them invalid JSON.
    pub fn push(&self, frames: &[Value]) {
        let mut shared = self.shared.lock().unwrap();
        let lines: Vec<Vec<u8>> = frames.iter().map(|frame| shared.encode(frame)).collect();
        if let Some(stream) = &mut shared.stream {
            let _ = stream.write_all(&lines.concat());
        }
    }
}

impl Shared {
    fn encode(&mut self, frame: &Value) -> Vec<u8> {
        let text = frame.to_string().replace(STEP, &self.step.to_string());
        let now = UNIX_EPOCH.elapsed().unwrap().as_micros();
        self.now = now.max(self.now + 1);
        let text = text.replace(&format!("\"{NOW}\""), &self.now.to_string());
        let mut line = Vec::new();
        for (at, part) in text.split(PAYLOAD).enumerate() {
            if at > 0 {
                line.extend_from_slice(&self.payload);
            }
            line.extend_from_slice(part.as_bytes());
        }
        line.push(b'\n');
        line
    }
}

fn serve(stream: TcpStream, shared: &Mutex<Shared>) {
    let mut out = stream.try_clone().unwrap();
    {
        let mut shared = shared.lock().unwrap();
        let hello = json!({"type": "connect", "protocol": 1, "server": "chat/0.7.0", "node": shared.node, "time": 0,
            "limits": {"line": 65536, "text": 4000, "name": 32, "room": 48, "history": 200}});
        let line = shared.encode(&hello);
        let _ = out.write_all(&line);
    }
    for line in BufReader::new(stream).lines().map_while(Result::ok) {
        let Ok(asked) = serde_json::from_str::<Value>(&line) else {
            continue;
        };
        if asked["type"] == "fitness" {
            let _ = writeln!(out, r#"{{"type":"fitness","state":"fit"}}"#);
            continue;
        }
        let mut shared = shared.lock().unwrap();
        // The client connects to every address when it starts, but logs in on only one. Later frames go to that
        // connection.
        if asked["type"] == "user_join" {
            shared.stream = out.try_clone().ok();
        }
        for mut answer in (shared.answers)(&asked) {
            if !asked["re"].is_null() {
                answer["re"] = asked["re"].clone();
            }
            let mut line = shared.encode(&answer);
            if serde_json::from_slice::<Value>(&line).is_err() && !asked["re"].is_null() {
                // Adds a valid error response. The client ignores the invalid JSON, and would otherwise time out and
                // disconnect.
                let error = json!({"type": "error", "re": asked["re"], "code": "forbidden", "message": "no"});
                line.extend(shared.encode(&error));
            }
            if out.write_all(&line).is_err() {
                return;
            }
        }
    }
}
