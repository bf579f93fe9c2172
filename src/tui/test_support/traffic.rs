//! The traffic between the test client and its fake node.
//!
//! The node answers each request at once. A test that wants another answer, or a later one, calls [`TestClient::hold`]
//! first. Joins and writes are the work of the connection's task, which the test plays: see [`TestClient::joined`] and
//! [`TestClient::acknowledge`].

use chat_client::{ClientEvent, Command};
use chat_fake_node::{frame, kind};
use chat_protocol::ServerFrame;
use chat_protocol::{ClientFrame, Re, Response};
use serde_json::{Value, json};

use super::{TestClient, with};
use crate::model::event::{Effect, TuiEvent};
use crate::update::update;

/// More frames after one event mean that the client and the node would go on for ever.
const FRAMES_MAX: usize = 1_000;

#[derive(Clone, Default)]
pub(super) struct Traffic {
    /// The types of requests that do not reach the node.
    held: Vec<String>,
    holds_all: bool,
    /// The requests that the test has not taken yet, held or not.
    requests: Vec<Value>,
    /// The ids of the requests that have reached the node.
    served: Vec<Value>,
}

impl TestClient {
    /// Keeps further requests of these types from the node. The test answers them, or leaves them waiting.
    pub fn hold(&mut self, kinds: &[&str]) {
        self.traffic
            .held
            .extend(kinds.iter().map(ToString::to_string));
    }

    pub fn hold_all(&mut self) {
        self.traffic.holds_all = true;
    }

    /// Like [`TestClient::hold`], for a new client.
    pub fn holding(mut self, kinds: &[&str]) -> TestClient {
        self.hold(kinds);
        self
    }

    /// Lets the node answer the waiting and all further requests of this type.
    pub fn release(&mut self, kind: &str) {
        self.traffic.held.retain(|held| held != kind);
        while let Some(request) = self.waiting(kind) {
            self.node.handle_request(&request);
        }
        self.exchange(Vec::new());
    }

    /// Removes and returns the oldest request of this type, even if the node has answered it.
    pub fn request(&mut self, kind: &str) -> Option<Value> {
        let requests = &mut self.traffic.requests;
        let at = requests.iter().position(|it| it["type"] == kind)?;
        Some(requests.remove(at))
    }

    /// Removes and returns all requests.
    pub fn take_requests(&mut self) -> Vec<Value> {
        std::mem::take(&mut self.traffic.requests)
    }

    /// Forgets the requests that the node has answered.
    pub fn forget_answered(&mut self) {
        let Traffic {
            requests, served, ..
        } = &mut self.traffic;
        requests.retain(|it| !served.contains(&it["re"]));
    }

    /// Removes and returns the oldest held request of this type.
    fn waiting(&mut self, kind: &str) -> Option<Value> {
        let Traffic {
            requests, served, ..
        } = &mut self.traffic;
        let is_waiting = |it: &Value| it["type"] == kind && !served.contains(&it["re"]);
        let at = requests.iter().position(is_waiting)?;
        Some(requests.remove(at))
    }

    /// Answers the oldest held request of this type, and returns that request.
    #[track_caller]
    pub fn answer(&mut self, kind: &str, frame: Value) -> Value {
        let Some(request) = self.waiting(kind) else {
            panic!("no held `{kind}` among {}", json!(self.traffic.requests));
        };
        self.hear(with(frame, "re", request["re"].clone()));
        request
    }

    /// Refuses the oldest held request of this type.
    #[track_caller]
    pub fn refuse(&mut self, kind: &str, code: &str, why: &str) -> Value {
        self.answer(kind, json!({"type": "error", "code": code, "message": why}))
    }

    /// Loses the answer to the oldest held request of this type.
    #[track_caller]
    pub fn lose(&mut self, kind: &str) {
        let re = self.waiting(kind).expect(kind)["re"].as_i64().unwrap();
        self.client_event(ClientEvent::Unanswered { re });
    }

    pub fn hear(&mut self, json: Value) {
        self.receive_frame(frame(&json));
    }

    pub fn receive_answer(&mut self, re: Option<Re>, frame: ServerFrame) {
        self.receive_frame(Response { frame, re });
    }

    /// Receives a frame that the test has written.
    pub fn receive_frame(&mut self, response: impl Into<Response>) {
        let response = response.into();
        self.assert_unanswered(response.re.as_ref());
        self.node.adopt(&response.frame);
        let effects = self.deliver(response);
        self.exchange(effects);
    }

    pub fn client_event(&mut self, event: ClientEvent) {
        if let ClientEvent::Unanswered { re } = event {
            self.assert_unanswered(Some(&Re::Number(re)));
        }
        self.handle_event(TuiEvent::Net(event));
    }

    /// The client ignores a second answer, so a test that gives one would test nothing.
    fn assert_unanswered(&self, re: Option<&Re>) {
        let Traffic {
            requests, served, ..
        } = &self.traffic;
        let re = json!(re);
        assert!(
            self.is_detached || !served.contains(&re),
            "the fake node has answered {}: `hold` it",
            requests.iter().find(|it| it["re"] == re).unwrap_or(&re)
        );
    }

    fn deliver(&mut self, response: Response) -> Vec<Effect> {
        let event = ClientEvent::Frame(Box::new(response));
        update(&mut self.state, TuiEvent::Net(event))
    }

    /// Records the effects of an event, and passes requests and frames until both sides are silent.
    pub fn exchange(&mut self, mut effects: Vec<Effect>) {
        for _ in 0..FRAMES_MAX {
            let commands = std::mem::take(&mut self.state.requests.outgoing);
            if !self.is_detached {
                self.send_requests(&commands);
            }
            self.commands.extend(commands);
            self.effects.extend(effects);
            let Some(frame) = self.node.outgoing.pop_front() else {
                return;
            };
            effects = self.deliver(frame);
        }
        panic!(
            "the client keeps asking: {:?}",
            self.traffic.requests.last()
        );
    }

    fn send_requests(&mut self, commands: &[Command]) {
        for command in commands {
            if let Command::Ask { re, request, .. } = command {
                self.send(*re, request);
            }
        }
    }

    fn send(&mut self, re: i64, request: &ClientFrame) {
        let request = with(json!(request), "re", json!(re));
        let is_held = self.traffic.held.iter().any(|held| held == kind(&request));

        if self.state.is_online() && !is_held && !self.traffic.holds_all {
            self.traffic.served.push(json!(re));
            self.node.handle_request(&request);
        }
        self.traffic.requests.push(request);
    }
}
