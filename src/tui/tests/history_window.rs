//! Tests the window: the part of a room's history that the terminal client has loaded. The tests delay the node's
//! history responses while the user scrolls, jumps and ignores somebody. In the end the window must have no gaps, and
//! the client must know whether older or newer messages exist.

use std::collections::VecDeque;
use std::time::Duration;

use chat_fake_node::page;
use chat_protocol::server::{History, Message};
use chat_protocol::{ClientFrame, HistoryRange, MessageId, Nonce, Origin, Re, ServerFrame};
use crossterm::event::KeyCode;
use proptest::prelude::*;

use crate::model::timeline::HistoryEdge;
use crate::reading::jump;
use crate::test_support::sample_size::sample_size;
use crate::test_support::{TestClient, message, uid};

#[derive(Clone, Debug)]
enum Step {
    /// Bob sends this many messages.
    Send(usize),
    /// A message from Carol arrives late, because her node was cut off. Its place in the history is this many messages
    /// before the newest one.
    SendLate(usize),
    /// The node delivers this many of the messages that the client has not received yet.
    Deliver(usize),
    /// The node answers the oldest request, with the messages that it had at the time of the request.
    Answer,
    PageUp(usize),
    PageDown(usize),
    ToNewest,
    /// The user jumps to the message at this fraction of the history: 0 is the oldest.
    Jump(f64),
    /// The user ignores Bob, who writes nearly all messages, or stops ignoring him.
    Ignore,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        3 => (1_usize..4).prop_map(Step::Send),
        1 => (300_usize..600).prop_map(Step::Send),
        1 => (1_usize..2500).prop_map(Step::SendLate),
        3 => (1_usize..5).prop_map(Step::Deliver),
        4 => Just(Step::Answer),
        2 => (1_usize..12).prop_map(Step::PageUp),
        2 => (1_usize..12).prop_map(Step::PageDown),
        1 => Just(Step::ToNewest),
        2 => (0.0..1.0).prop_map(Step::Jump),
        1 => Just(Step::Ignore),
    ]
}

/// A request for history. `log` is the number of messages that the node had at the time of the request.
struct HistoryRequest {
    re: i64,
    range: HistoryRange,
    limit: usize,
    log: usize,
}

struct Simulation {
    alice: TestClient,
    /// Messages in the order in which the node received them.
    log: Vec<Message>,
    delivered: usize,
    requests: VecDeque<HistoryRequest>,
    number: u64,
}

impl Simulation {
    fn new(messages: usize) -> Simulation {
        Simulation::with(messages, &[])
    }

    /// Starts with this many messages. `carols` lists the 1-based positions of Carol's messages. Bob has written the
    /// rest.
    fn with(messages: usize, carols: &[u64]) -> Simulation {
        let mut world = Simulation {
            alice: TestClient::new(80, 24).holding(&["history"]),
            log: Vec::new(),
            delivered: messages,
            requests: VecDeque::new(),
            number: 0,
        };
        world.say(messages);
        for n in carols {
            world.log[*n as usize - 1] = message(*n, "carol", &format!("tea {n}"));
        }
        world.alice.online("n1");
        let (newest, more) = page(&world.log, &HistoryRange::Newest, 100);
        world.alice.enter_lobby(newest, more);
        world.collect_requests();
        world
    }

    fn say(&mut self, count: usize) {
        for _ in 0..count {
            self.number += 1;
            self.log.push(message(self.number, "bob", "said"));
        }
    }

    fn say_late(&mut self, back: usize) {
        let at = self.number.saturating_sub(back as u64).max(1);
        let mut late = message(at, "carol", "late");
        // Messages are sorted by `(ts, origin)`, and that pair must be unique. So each late message gets a different
        // offset.
        late.ts += Duration::from_micros(7 + self.log.len() as u64);
        late.origin = Origin::parse("n2-b").unwrap();
        late.seq = self.log.len() as u64;
        late.nonce = Nonce::parse(&format!("late{}", self.log.len())).unwrap();
        late.id = MessageId::new(&uid("carol"), &late.nonce);
        self.log.push(late);
    }

    fn deliver(&mut self, count: usize) {
        let until = (self.delivered + count).min(self.log.len());
        for at in self.delivered..until {
            self.alice.receive_message(self.log[at].clone());
        }
        self.delivered = until;
        self.collect_requests();
    }

    fn answer(&mut self) {
        let Some(asked) = self.requests.pop_front() else {
            return;
        };
        let (messages, more) = page(&self.log[..asked.log], &asked.range, asked.limit);
        self.alice.receive_answer(
            Some(Re::Number(asked.re)),
            ServerFrame::History(History {
                with: None,
                room: "lobby".to_owned(),
                messages,
                updates: Vec::new(),
                more,
                since: None,
            }),
        );
        self.collect_requests();
    }

    /// Records the client's requests for history.
    fn collect_requests(&mut self) {
        self.alice.exchange(Vec::new());
        for (re, frame) in self.alice.take_asked() {
            if let ClientFrame::History { range, limit, .. } = frame {
                let limit = limit.unwrap_or(50);
                let log = self.log.len();
                self.requests.push_back(HistoryRequest {
                    re,
                    range,
                    limit,
                    log,
                });
            }
        }
    }

    fn apply(&mut self, step: &Step) {
        match step {
            Step::Send(count) => self.say(*count),
            Step::SendLate(back) => self.say_late(*back),
            Step::Deliver(count) => self.deliver(*count),
            Step::Answer => self.answer(),
            Step::PageUp(times) => (0..*times).for_each(|_| self.alice.press(KeyCode::PageUp)),
            Step::PageDown(times) => (0..*times).for_each(|_| self.alice.press(KeyCode::PageDown)),
            Step::ToNewest => crate::reading::reader::to_newest(&mut self.alice.state),
            Step::Jump(part) => {
                let at = (self.log.len() as f64 * part) as usize;
                let id = self.log[at].id.clone();
                jump::to(&mut self.alice.state, "lobby", &id);
            }
            Step::Ignore => self.alice.submit("/ignore bob"),
        }
        self.collect_requests();
    }

    /// Delivers all messages, and answers all requests.
    fn settle(&mut self) {
        self.deliver(usize::MAX / 2);
        while !self.requests.is_empty() {
            self.answer();
        }
    }

    fn check_complete(&self) -> Result<(), TestCaseError> {
        let timeline = &self.alice.state.rooms[0].timeline;
        let ignored = &self.alice.state.filters.ignored;
        let is_shown = |m: &&Message| !ignored.contains(&m.from);
        let held = timeline.messages_newest_first().filter(is_shown);
        let mut held: Vec<&MessageId> = held.map(|m| &m.id).collect();
        held.reverse();
        let mut all: Vec<&Message> = self.log.iter().filter(is_shown).collect();
        // After thousands of consecutive messages from ignored users, the client stops loading pages until the user
        // scrolls. Until then, it is acceptable that the timeline has no visible message.
        if all.is_empty() || (held.is_empty() && timeline.has_skipped_many()) {
            return Ok(());
        }
        all.sort_by_key(|m| (m.ts, m.origin.clone()));
        let begin = all.iter().position(|m| Some(&&m.id) == held.first());
        prop_assert!(begin.is_some(), "nothing is held");
        let begin = begin.unwrap();
        let wanted: Vec<&MessageId> = all[begin..]
            .iter()
            .map(|m| &m.id)
            .take(held.len())
            .collect();
        let hole = wanted.iter().zip(&held).position(|(a, b)| a != b);
        prop_assert_eq!(hole, None, "a hole in the window");
        let end = begin + held.len();
        match timeline.newer {
            HistoryEdge::End => prop_assert_eq!(end, all.len(), "the newest are missing"),
            HistoryEdge::More => {}
            HistoryEdge::Requested => {
                prop_assert!(false, "it waits for newer ones that nobody was asked for")
            }
        }
        match timeline.older {
            HistoryEdge::End => prop_assert_eq!(begin, 0, "the oldest are missing"),
            HistoryEdge::More => {}
            HistoryEdge::Requested => {
                prop_assert!(false, "it waits for older ones that nobody was asked for")
            }
        }
        Ok(())
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(sample_size(64)))]

    #[test]
    fn no_message_is_missing_in_the_history_however_late_its_pages_arrive(
        messages in 300_usize..3000,
        steps in prop::collection::vec(step(), 1..80),
    ) {
        let mut world = Simulation::new(messages);
        for step in &steps {
            world.apply(step);
        }
        world.settle();
        world.check_complete()?;
    }
}

#[test]
fn a_page_requested_before_jumping_to_the_newest_message_is_ignored() {
    let mut world = Simulation::new(2000);
    world.apply(&Step::Jump(0.5));
    world.answer();
    // The client has jumped to a message and requested the page after it. Before that page arrives, the user goes to
    // the newest message.
    assert!(!world.requests.is_empty());
    world.apply(&Step::ToNewest);
    world.settle();
    world.check_complete().unwrap();
}

#[test]
fn scrolling_gets_past_thousands_of_messages_from_ignored_users() {
    let mut world = Simulation::with(5000, &[1, 2, 4999]);
    world.apply(&Step::Ignore);
    world.settle();
    assert!(world.alice.screen().contains("tea 4999"));
    let pages = |world: &mut Simulation, step: &Step, text: &str| {
        (1..100).find(|_| {
            world.apply(step);
            world.settle();
            world.alice.screen().contains(text)
        })
    };
    let up = pages(&mut world, &Step::PageUp(1), "tea 1");
    assert!(up.is_some_and(|pages| pages < 30), "{up:?} pages up");
    let down = pages(&mut world, &Step::PageDown(1), "tea 4999");
    assert!(down.is_some_and(|pages| pages < 30), "{down:?} pages down");
    world.check_complete().unwrap();
}

#[test]
fn a_room_with_only_ignored_messages_says_so_and_can_load_more() {
    let mut world = Simulation::with(12_000, &[1]);
    world.apply(&Step::Ignore);
    world.settle();
    let screen = world.alice.screen();
    assert!(
        screen.contains("only messages of people you ignore so far"),
        "{screen}"
    );
    let found = (1..10).find(|_| {
        world.apply(&Step::PageUp(1));
        world.settle();
        world.alice.screen().contains("tea 1")
    });
    assert!(found.is_some(), "{}", world.alice.screen());
}

#[test]
fn without_a_connection_the_client_jumps_to_the_newest_loaded_message() {
    let mut world = Simulation::new(2000);
    world.apply(&Step::Jump(0.5));
    world.settle();
    let held = world.alice.state.rooms[0].timeline.len();
    world.alice.offline();
    world.apply(&Step::ToNewest);
    assert_eq!(world.alice.state.rooms[0].timeline.len(), held);
    assert!(
        world.alice.screen().contains("said"),
        "{}",
        world.alice.screen()
    );
}

#[test]
fn a_delayed_message_stays_when_a_page_made_before_it_replaces_the_window() {
    let mut world = Simulation::new(500);
    // While the user ignores Bob, the client drops his messages. So a jump to one of them needs a page from the node.
    // Before this page arrives, the client receives a delayed message from Carol.
    world.apply(&Step::Ignore);
    world.settle();
    world.apply(&Step::Jump(0.5));
    world.apply(&Step::SendLate(260));
    world.settle();
    world.check_complete().unwrap();
}
