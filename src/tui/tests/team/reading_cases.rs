//! Runs the cases for what counts as read, which the web app runs too.

use std::collections::BTreeSet;

use serde::Deserialize;

use super::*;

#[derive(Deserialize)]
struct Cases {
    cases: Vec<Case>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    name: String,
    unread: u64,
    mention: u64,
    steps: Vec<String>,
    shows: Option<String>,
    stay_unread: String,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Place {
    Room,
    Thread,
}

/// Alice in front of a backlog. The fake node has no threads, so this plays their part of the node.
struct Reader {
    alice: TestClient,
    place: Place,
    /// Bob's messages, and then those that alice sends.
    messages: Vec<Message>,
    unread: u64,
    /// The number of the last reply that the client has reported as read.
    read_in_thread: u64,
    /// The numbers of bob's messages that have been on the screen.
    seen: BTreeSet<u64>,
}

fn root() -> Message {
    message(0, "alice", "why does checkout fail?")
}

impl Reader {
    fn open(case: &Case, place: Place) -> Reader {
        let messages = Vec::from_iter((1..=case.unread).map(|number| {
            let mention = if number == case.mention {
                " @alice"
            } else {
                ""
            };
            let line = message(number, "bob", &format!("line {number}.{mention}"));
            match place {
                Place::Room => line,
                Place::Thread => reply(&root(), line),
            }
        }));
        let mut alice = in_team(&["lobby", "ops"]).holding(&[
            "followed_threads",
            "thread",
            "read_thread",
            "linked_message",
        ]);
        let all = [vec![root()], messages.clone()].concat();
        alice.return_to_lobby(&all, root().seq);
        alice.joined("ops", Vec::new(), false);
        let mut reader = Reader {
            alice,
            place,
            messages,
            unread: case.unread,
            read_in_thread: 0,
            seen: BTreeSet::new(),
        };
        reader.serve_threads();
        reader.enter();
        reader.look();
        reader
    }

    fn enter(&mut self) {
        match self.place {
            Place::Room => self.alice.submit("/join lobby"),
            Place::Thread => {
                self.alice.alt(KeyCode::Char('l'));
                self.serve_threads();
                self.alice.press(KeyCode::Enter);
            }
        }
    }

    fn step(&mut self, step: &str) {
        match step {
            "send" => self.send(),
            "newest" => self.alice.press(KeyCode::End),
            "first unread" => self.alice.alt(KeyCode::Char('u')),
            "page down" => self.alice.press(KeyCode::PageDown),
            "read on" => {
                while self.alice.state.room().unwrap().top_item().is_some() {
                    self.step("page down");
                }
            }
            "reopen" => {
                self.alice.submit("/join ops");
                self.enter();
            }
            other => panic!("unknown step {other}"),
        }
        self.look();
    }

    fn send(&mut self) {
        self.alice.submit("my answer");
        let entry = self.alice.state.outbox.entries.last().unwrap().clone();
        let number = self.messages.len() as u64 + 1;
        self.alice.acknowledge(&entry.nonce, number);
        let own = self
            .alice
            .node
            .room("lobby")
            .messages
            .last()
            .unwrap()
            .clone();
        self.alice.receive_message(own.clone());
        self.messages.push(own);
    }

    /// Stays at this screen long enough for the client to report it.
    fn look(&mut self) {
        for _ in 0..3 {
            self.serve_threads();
            self.alice.wait(1);
        }
        let screen = self.alice.screen();
        let shown = (1..=self.unread).filter(|number| screen.contains(&format!("line {number}.")));
        self.seen.extend(shown);
    }

    fn serve_threads(&mut self) {
        while let Some(request) = ["read_thread", "followed_threads", "thread"]
            .into_iter()
            .find_map(|kind| self.alice.request(kind))
        {
            let answer = match request["type"].as_str().unwrap() {
                "read_thread" => {
                    let at = self
                        .messages
                        .iter()
                        .position(|reply| json!(reply.id) == request["id"]);
                    self.read_in_thread = self.read_in_thread.max(at.map_or(0, |at| at as u64 + 1));
                    self.thread_state()
                }
                "followed_threads" => {
                    let threads =
                        Vec::from_iter((self.place == Place::Thread).then(|| self.thread_state()));
                    json!({"type": "followed_threads", "threads": threads})
                }
                _ => {
                    let messages = [vec![root()], self.messages.clone()].concat();
                    json!({"type": "thread", "room": "lobby", "id": root().id, "messages": messages, "more": false})
                }
            };
            self.alice.hear(with(answer, "re", request["re"].clone()));
        }
    }

    fn thread_state(&self) -> Value {
        let unread = self.unread.saturating_sub(self.read_in_thread);
        let first = (unread > 0).then(|| &self.messages[self.read_in_thread as usize].id);
        json!({"type": "thread_state", "room": "lobby", "id": root().id, "from": "alice", "text": root().text,
            "replies": self.messages.len(), "last": self.messages.last().unwrap().ts, "following": true,
            "unread": unread, "first_unread": first})
    }

    fn first_unseen(&self) -> Option<u64> {
        (1..=self.unread).find(|number| !self.seen.contains(number))
    }

    /// Returns the number of bob's first message that is unread at the node.
    fn first_unread(&mut self) -> Option<u64> {
        let marker = &self.alice.node.room("lobby").read;
        (1..=self.unread).find(|number| {
            let line = &self.messages[*number as usize - 1];
            match self.place {
                Place::Room => !marker.covers(&line.origin, line.seq),
                Place::Thread => *number > self.read_in_thread,
            }
        })
    }
}

fn run_cases(place: Place) {
    let table: Cases =
        serde_json::from_str(include_str!("../../../../tests/cases/reading.json")).unwrap();
    for case in table.cases {
        let mut reader = Reader::open(&case, place);
        let mut unseen_before = Some(1);
        for step in &case.steps {
            unseen_before = reader.first_unseen();
            reader.step(step);
        }
        let screen = reader.alice.screen();
        let shown = match case.shows.as_deref() {
            None => String::new(),
            Some("own") => "my answer".to_owned(),
            Some("newest") => format!("line {}.", case.unread),
            Some("first unread") => format!("line {}.", unseen_before.unwrap()),
            Some(other) => panic!("unknown screen {other}"),
        };
        assert!(
            screen.contains(&shown),
            "{}: no {shown:?} on\n{screen}",
            case.name
        );
        let unseen = reader.first_unseen();
        assert_eq!(
            unseen.is_none(),
            case.stay_unread == "none",
            "{}\n{screen}",
            case.name
        );
        assert_eq!(reader.first_unread(), unseen, "{}\n{screen}", case.name);
    }
}

#[test]
fn only_what_was_on_the_screen_is_read_in_a_room() {
    run_cases(Place::Room);
}

#[test]
fn only_what_was_on_the_screen_is_read_in_a_thread() {
    run_cases(Place::Thread);
}

fn backlog() -> Case {
    Case {
        name: String::new(),
        unread: 60,
        mention: 40,
        steps: Vec::new(),
        shows: None,
        stay_unread: String::new(),
    }
}

#[test]
fn after_sending_the_screen_names_the_way_back_and_next_unread_takes_it_too() {
    for place in [Place::Room, Place::Thread] {
        let mut reader = Reader::open(&backlog(), place);
        let first = reader.first_unseen().unwrap();
        reader.step("send");
        reader
            .alice
            .sees(&format!("{} unread ↑ (Alt+U)", 61 - first));
        reader.alice.alt(KeyCode::Char('a'));
        reader.alice.sees(&format!("line {first}."));
    }
}

#[test]
fn the_result_of_a_command_reads_nothing_that_it_skips() {
    let mut reader = Reader::open(&backlog(), Place::Room);
    reader.alice.submit("/group");
    reader.look();
    reader.alice.sees("there are no groups");
    assert_eq!(reader.first_unread(), reader.first_unseen());
}
