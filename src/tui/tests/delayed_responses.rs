//! Tests that the user may type before the node has responded to earlier input. Everything that the user types must
//! take effect as intended and in order, or the client must say why it does not. The test runs the state machines of
//! the client's user interface and of its connection together with a fake node, and delays the traffic between them at
//! random.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use chat_client::Options;
use chat_client::event::Reached;
use chat_client::event::{Effect as ClientEffect, Input, Moment};
use chat_client::machine::Machine;
use chat_client::{ClientEvent, Command};
use chat_fake_node::{FakeNode, RETRY_AFTER_MS, frame, kind};
use chat_protocol::{MessageId, UserName};
use crossterm::event::KeyCode;
use proptest::prelude::*;
use serde_json::{Value, json};

use crate::model::event::TuiEvent;
use crate::model::room::Membership;
use crate::model::unsent;
use crate::test_support::sample_size::sample_size;
use crate::test_support::{MORNING, TestClient, uid};
use crate::writing::sending::newest_first;

#[derive(Clone, Debug)]
enum Step {
    Type(&'static str),
    Press(KeyCode),
    /// Delivers the item that has waited longest in this queue. The queues hold the traffic between interface,
    /// connection and node.
    Deliver(Queue),
    BobSays(&'static str),
    /// Makes the node refuse the client's next write request, such as a new message, with a temporary error.
    NodeBusy,
    Disconnect,
    Wait,
}

#[derive(Clone, Copy, Debug)]
enum Queue {
    Commands,
    Requests,
    Responses,
    Events,
}

const QUEUES: [Queue; 4] = [
    Queue::Commands,
    Queue::Requests,
    Queue::Responses,
    Queue::Events,
];

/// The lines that the user types. `N` is a placeholder for a unique number.
const LINES: &[&str] = &[
    "text N",
    "text N",
    "text N",
    "/join tea",
    "/join ops",
    "/join lobby",
    "/leave",
    "/leave",
    "/leave ops",
    "/edit text N",
    "/edit",
    "/delete",
    "/react tada",
    "/react tada",
    "/reply text N",
    "/topic topic N",
    "/topic",
    "/msg bob text N",
    "/msg bob",
    "/who",
    "/rooms",
    "/whois bob",
    "/search text",
    "/away",
    "/back",
    "/mute",
    "/resend",
];

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        6 => prop::sample::select(LINES).prop_map(Step::Type),
        2 => prop::sample::select(vec!['1', '2', '3', 'a', '/']).prop_map(|c| Step::Press(KeyCode::Char(c))),
        16 => prop::sample::select(QUEUES.to_vec()).prop_map(Step::Deliver),
        1 => prop::sample::select(vec!["lobby", "tea", "ops"]).prop_map(Step::BobSays),
        1 => Just(Step::NodeBusy),
        1 => Just(Step::Disconnect),
        1 => Just(Step::Wait),
    ]
}

/// A client, a fake node, and the queues of the traffic between them.
struct Simulation {
    alice: TestClient,
    client: Machine,
    node: FakeNode,
    now: Moment,
    is_dialed: bool,
    commands: VecDeque<Command>,
    requests: VecDeque<Value>,
    events: VecDeque<ClientEvent>,

    typed: u32,
    expected: Expected,
}

/// The state that the rooms must reach once everything that the user typed has taken effect.
#[derive(Default)]
struct Expected {
    said: BTreeMap<String, Vec<String>>,
    topics: BTreeMap<String, String>,
    reacted: BTreeMap<MessageId, bool>,
}

impl Simulation {
    fn new() -> Simulation {
        let options = Options {
            nodes: vec!["127.0.0.1:1".to_owned()],
            name: UserName::parse("alice").unwrap(),
            token: None,
            take_suggestion: false,
            admin: BTreeMap::new(),
            stays_here: false,
        };
        let mut world = Simulation {
            alice: TestClient::new(80, 24),
            client: Machine::new(options, 7),
            node: FakeNode::default(),
            now: Moment {
                ms: 1_000,
                wall: MORNING,
            },
            is_dialed: false,
            commands: VecDeque::new(),
            requests: VecDeque::new(),
            events: VecDeque::new(),

            typed: 0,
            expected: Expected::default(),
        };
        world.alice.is_detached = true;
        // Otherwise `/reply` would open a thread, and the next lines would be about its messages.
        world.alice.state.device.shows_replies = true;
        for room in ["lobby", "tea", "ops"] {
            world.node.enter("bob", room);
            world.alice.state.room_list.names.extend([room.to_owned()]);
        }
        world.queue_commands();
        world.feed_client(Input::Tick);
        // Completes the login first, because only the login tells the client its user id.
        while world.alice.state.me.is_none() {
            QUEUES.into_iter().for_each(|way| world.deliver(way));
        }
        world
    }

    fn queue_commands(&mut self) {
        let commands = self.alice.take_commands();
        self.alice.state.tell_client(commands);
        self.commands.extend(self.alice.state.take_commands());
    }

    fn feed_node(&mut self, request: Value) {
        let empty = match kind(&request) {
            "typing" => {
                return assert!(
                    self.node.has_joined(request["room"].as_str().unwrap()),
                    "{request}"
                );
            }
            "keep_alive" => "done",
            "find" => "found",
            "search" => "results",
            _ => return self.node.handle_request(&request),
        };
        let answer = json!({"type": empty, "re": request["re"], "messages": [], "more": false, "indexed": true});
        self.node.outgoing.push_back(frame(&answer));
    }

    fn feed_client(&mut self, input: Input) {
        for effect in self.client.update(self.now, input) {
            match effect {
                ClientEffect::Dial(_) => self.is_dialed = true,
                ClientEffect::Write(line) => {
                    self.requests
                        .push_back(serde_json::from_slice(&line).unwrap());
                }
                ClientEffect::HangUp => {
                    self.requests.clear();
                    self.node.disconnect();
                }
                ClientEffect::Tell(event) => self.events.push_back(event),
                ClientEffect::Seek | ClientEffect::Scout(_) | ClientEffect::Move => {}
            }
        }
    }

    fn deliver(&mut self, way: Queue) {
        match way {
            Queue::Commands => {
                if let Some(command) = self.commands.pop_front() {
                    self.feed_client(Input::Command(command));
                }
            }
            Queue::Requests => {
                if let Some(request) = self.requests.pop_front() {
                    self.feed_node(request);
                }
            }
            Queue::Responses if std::mem::take(&mut self.is_dialed) => {
                self.feed_client(Input::Reached(Reached::fit("127.0.0.1:1".to_owned())));
                self.node.connect();
            }
            Queue::Responses => {
                if let Some(frame) = self.node.outgoing.pop_front() {
                    self.feed_client(Input::Frame(Box::new(frame)));
                }
            }
            Queue::Events => {
                if let Some(event) = self.events.pop_front() {
                    let before = self.rooms();
                    let what = format!("{event:?}");
                    self.alice.client_event(event);
                    assert_eq!(
                        self.rooms(),
                        before,
                        "an answer opens or closes a room: {what}"
                    );
                }
            }
        }
        self.queue_commands();
    }

    fn apply(&mut self, step: &Step) {
        match step {
            Step::Type(line) => self.type_line(line),
            Step::Press(key) => self.alice.alt(*key),
            Step::Deliver(way) => self.deliver(*way),
            Step::BobSays(room) => {
                self.typed += 1;
                let request = json!({"text": "hello", "nonce": self.typed.to_string()});
                self.node.send("bob", room, &request);
            }
            Step::NodeBusy => self.node.is_busy = true,
            Step::Disconnect => {
                self.is_dialed = false;
                self.feed_client(Input::Lost("cut".to_owned()));
            }
            Step::Wait => self.advance(RETRY_AFTER_MS),
        }
        self.queue_commands();
    }

    fn advance(&mut self, ms: u64) {
        self.now.ms += ms;
        self.now.wall += Duration::from_millis(ms);
        self.alice.handle_event(TuiEvent::Tick(self.now.wall));
        self.feed_client(Input::Tick);
        self.queue_commands();
    }

    /// Types a line, and records its intended effect if the client accepted the line.
    fn type_line(&mut self, line: &str) {
        self.typed += 1;
        let line = line.replace('N', &self.typed.to_string());
        let newest = newest_first(&self.alice.state).ok();
        let newest = newest.and_then(|mut all| {
            all.find(|message| {
                !message.deleted && !unsent::is_being_deleted(&self.alice.state, &message.id)
            })
        });
        let newest = newest.map(|message| message.id.clone());
        self.alice.submit(&line);
        let was_taken = self.alice.state.composer().text() != line;
        let room = self.alice.state.room().map(|room| room.name.clone());
        if !was_taken {
            let flash = self.alice.state.flash.as_ref();
            assert!(flash.is_some(), "{line} is refused without a word");
        }
        self.alice.press(KeyCode::Esc);
        self.alice.state.composer_mut().reset();
        let Some(room) = room.filter(|_| was_taken) else {
            return;
        };
        let (command, argument) = line.split_once(' ').unwrap_or((&line, ""));
        let said = self.expected.said.entry(room.clone()).or_default();
        match (command, argument) {
            ("text", _) => said.push(line),
            ("/reply", text) => said.push(text.to_owned()),
            ("/msg", "bob") => {}
            ("/msg", argument) => said.push(argument.replacen("bob ", "", 1)),
            ("/edit", text) if !text.is_empty() => *said.last_mut().unwrap() = text.to_owned(),
            ("/delete", _) => drop(said.pop()),
            ("/topic", topic) if !topic.is_empty() => {
                self.expected.topics.insert(room, topic.to_owned());
            }
            ("/react", _) => {
                let on = self.expected.reacted.entry(newest.unwrap()).or_default();
                *on = !*on;
            }
            ("/join", name) => assert_eq!(room, name),
            _ => {}
        }
    }

    /// Delivers all waiting traffic without injecting further faults. Then switches to each room, because the client
    /// loads the missed messages of a room only when the user opens it.
    fn settle(&mut self) {
        self.node.is_busy = false;
        self.advance_idle(200);
        for key in ('1'..='9').take(self.alice.state.rooms.len()) {
            self.alice.alt(KeyCode::Char(key));
            self.queue_commands();
            self.advance_idle(2);
        }
    }

    fn advance_idle(&mut self, seconds: u32) {
        for _ in 0..seconds {
            for way in QUEUES.into_iter().cycle().take(40) {
                self.deliver(way);
            }
            self.advance(1_000);
        }
    }

    fn rooms(&self) -> Vec<String> {
        let rooms = self.alice.state.rooms.iter();
        rooms.map(|room| room.name.clone()).collect()
    }

    fn check_expected(&self) {
        let state = &self.alice.state;
        let open = state.rooms.iter().filter(|room| !room.is_direct());
        let mut open: Vec<&str> = open.map(|room| room.name.as_str()).collect();
        open.sort_unstable();
        let members = self.node.joined_rooms();
        assert_eq!(open, members, "rooms on the screen, and at the node");
        assert_eq!(state.outbox.entries, []);
        for room in &state.rooms {
            let is_in = room.is_direct() || room.membership == Membership::Joined;
            assert!(is_in && room.caught_up, "{room:#?}");
        }
        for (name, log) in &self.node.rooms {
            let meant = self.expected.said.get(name);
            let meant: Option<Vec<&str>> =
                meant.map(|all| all.iter().map(String::as_str).collect());
            let own = log.messages.iter().filter(|it| it.uid == uid("alice"));
            assert_eq!(
                Vec::from_iter(own.filter_map(|it| it.text.as_deref())),
                meant.unwrap_or_default(),
                "in {name}"
            );
            let topic = self.expected.topics.get(name);
            assert_eq!(
                log.topic,
                topic.cloned().unwrap_or_default(),
                "topic of {name}"
            );
            for message in &log.messages {
                let is_meant = self.expected.reacted.get(&message.id).copied();
                let is_meant = is_meant.unwrap_or_default() && !message.deleted;
                assert_eq!(!message.reactions.is_empty(), is_meant, "{message:?}");
            }
            let Some(at) = state.index_of(name) else {
                continue;
            };
            let room = &state.rooms[at];
            assert_eq!(room.topic, log.topic);
            let mut shown: Vec<_> = room.timeline.messages_newest_first().cloned().collect();
            shown.reverse();
            assert_eq!(shown, log.messages, "what is shown of {name}");
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(sample_size(100)) })]

    #[test]
    fn commands_typed_before_responses_arrive_have_the_intended_effect(
        steps in prop::collection::vec(step(), 1..120)
    ) {
        let mut world = Simulation::new();
        steps.iter().for_each(|step| world.apply(step));
        world.settle();
        world.check_expected();
    }
}

#[test]
fn an_edit_without_a_connection_takes_effect_after_the_reconnect() {
    let mut world = Simulation::new();
    world.settle();
    world.apply(&Step::Type("text N"));
    world.settle();
    world.apply(&Step::Disconnect);
    world.apply(&Step::Deliver(Queue::Events));
    world.apply(&Step::Type("/edit text N"));
    assert!(!world.alice.state.outbox.entries.is_empty());
    world.settle();
    world.check_expected();
}

#[test]
fn a_room_left_before_its_join_response_arrives_stays_left() {
    let mut world = Simulation::new();
    // The node has answered the `join`. The answer has reached the client's connection, but not yet the interface,
    // where the user types.
    for way in [Queue::Commands, Queue::Requests, Queue::Responses]
        .into_iter()
        .cycle()
        .take(60)
    {
        world.deliver(way);
    }
    assert!(world.node.has_joined("lobby") && !world.events.is_empty());
    world.type_line("/leave");
    assert_eq!(world.rooms(), [""; 0]);
    world.settle();
    world.check_expected();
    assert!(
        world.alice.screen().contains("/join ROOM"),
        "{}",
        world.alice.screen()
    );
}
