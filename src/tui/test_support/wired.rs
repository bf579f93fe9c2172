//! The test client with the real network client between it and a fake node, for tests of the order of requests.

use std::collections::VecDeque;
use std::time::Duration;

use chat_client::Options;
use chat_client::event::{Effect as NetEffect, Input, Moment, Reached};
use chat_client::machine::Machine;
use chat_fake_node::{FakeNode, MORNING, frame, kind};
use chat_protocol::limits::SESSION_ROOMS_MAX;
use chat_protocol::{Origin, ServerFrame, UserName};
use serde_json::{Value, json};

use super::{TestClient, with};
use crate::model::event::Effect;

pub struct Wired {
    pub alice: TestClient,
    pub node: FakeNode,
    /// The requests that the node has not handled yet.
    pub in_flight: VecDeque<Value>,
    /// The log that the node names in its counts.
    pub origin: Option<Origin>,
    pub bells: usize,
    machine: Machine,
    now_ms: u64,
}

impl Wired {
    /// Returns a client that shows the first of these rooms, and has not connected yet.
    pub fn new(rooms: &[&str]) -> Wired {
        let mut alice = TestClient::restarted(110, 24, Vec::new(), rooms, None);
        alice.is_detached = true;
        alice.state.room_list.opens_own_rooms = true;
        let options = Options {
            nodes: vec!["127.0.0.1:1".to_owned()],
            name: UserName::parse("alice").unwrap(),
            token: None,
            take_suggestion: false,
            admin: Default::default(),
            stays_here: false,
        };
        Wired {
            node: alice.node.clone(),
            alice,
            in_flight: VecDeque::new(),
            origin: Some(super::origin()),
            bells: 0,
            machine: Machine::new(options, 7),
            now_ms: 0,
        }
    }

    pub fn disconnect(&mut self) {
        self.feed(Input::Lost("reset".to_owned()));
    }

    /// Waits for the next attempt to connect, and opens its session.
    pub fn connect(&mut self) {
        self.flush();
        while self.in_flight.is_empty() {
            self.pass(100);
        }
        assert_eq!(self.step(), "user_join");
    }

    /// Advances the network client's clock.
    pub fn pass(&mut self, ms: u64) {
        self.now_ms += ms;
        self.feed(Input::Tick);
        self.flush();
        assert!(self.machine.wake_at_ms() > self.now_ms, "a busy loop");
    }

    /// Lets the node handle all requests, and returns their types and rooms.
    pub fn settle(&mut self) -> Vec<String> {
        self.flush();
        std::iter::from_fn(|| (!self.in_flight.is_empty()).then(|| self.step())).collect()
    }

    /// Lets the node handle the oldest request, and returns its type and room.
    pub fn step(&mut self) -> String {
        let request = self.in_flight.pop_front().unwrap();
        let room = request["room"].as_str().unwrap_or_default();
        let answer = match kind(&request) {
            "keep_alive" | "seen" => Some(json!({"type": "done"})),
            "unsubscribe" => {
                self.node.room(room).present.remove("alice");
                Some(json!({"type": "ok"}))
            }
            _ => None,
        };
        match answer {
            Some(it) => self.hear(with(it, "re", request["re"].clone())),
            None => self.node.handle_request(&request),
        }
        assert!(self.node.joined_rooms().len() <= SESSION_ROOMS_MAX);
        self.flush();
        format!("{} {room}", kind(&request)).trim_end().to_owned()
    }

    pub fn hear(&mut self, told: Value) {
        self.node.outgoing.push_back(frame(&told));
        self.flush();
    }

    /// Passes on the commands of the interface and the frames of the node.
    pub fn flush(&mut self) {
        loop {
            let (effects, commands) = self.alice.take_output();
            self.bells += effects.iter().filter(|it| **it == Effect::Bell).count();
            self.alice.state.tell_client(commands);
            for command in self.alice.state.take_commands() {
                self.feed(Input::Command(command));
            }
            let Some(mut next) = self.node.outgoing.pop_front() else {
                return;
            };
            if let ServerFrame::Unread { origin, .. } = &mut next.frame {
                origin.clone_from(&self.origin);
            }
            self.feed(Input::Frame(Box::new(next)));
        }
    }

    fn feed(&mut self, input: Input) {
        let now = Moment {
            ms: self.now_ms,
            wall: MORNING + Duration::from_millis(self.now_ms),
        };
        for effect in self.machine.update(now, input) {
            match effect {
                NetEffect::Dial(address) => {
                    self.node.connect();
                    self.feed(Input::Reached(Reached::fit(address)));
                }
                NetEffect::Write(line) => self
                    .in_flight
                    .push_back(serde_json::from_slice(&line).unwrap()),
                NetEffect::HangUp => {
                    self.in_flight.clear();
                    self.node.disconnect();
                }
                NetEffect::Tell(event) => self.alice.client_event(event),
                _ => {}
            }
        }
    }
}
