//! The people on call. They acknowledge, snooze, hand over, resolve and delete the pages that their node shows, unless they
//! are asleep. They also pause monitors.

use chat_protocol::fact::on_call::{Deferral, Pause};
use chat_protocol::{Nonce, Uid};

use super::disk::{MessageWrite, Write};
use super::node::State;
use super::world::{NODES, World};

pub const PEOPLE: [&str; 3] = ["ann", "bo", "cy"];

pub fn uid(person: usize) -> Uid {
    Uid::parse(&format!("uid{}", PEOPLE[person])).unwrap()
}

pub fn number_of(person: &Uid) -> usize {
    (0..PEOPLE.len())
        .find(|number| uid(*number) == *person)
        .unwrap()
}

pub fn mentioned_in(text: &str) -> Option<usize> {
    let name = text.lines().next()?.strip_prefix('@')?;
    PEOPLE.iter().position(|person| *person == name)
}

impl World {
    pub fn let_person_act(&mut self, person: usize) {
        let node = self.chance.index(NODES);
        if self.nodes[node].state != State::Running || self.banned == Some(person) {
            return;
        }
        let mut pages = Vec::new();
        for (monitor, group) in self.nodes[node].groups.iter().enumerate() {
            for nonce in &group.unresolved {
                let message = &group.messages[nonce];
                if message.is_listed() && message.page.is_some_and(|(_, paged)| paged == person) {
                    pages.push((monitor, nonce, message.is_open()));
                }
            }
        }
        if pages.is_empty() {
            return;
        }
        let (monitor, nonce, is_open) = *self.chance.pick(&pages);
        let nonce = nonce.clone();
        let write = match self.chance.below(15) {
            0 => MessageWrite::Delete,
            1 | 2 => MessageWrite::Resolve,
            3 | 4 => return self.defer(node, monitor, nonce, person, person),
            5 => return self.defer(node, monitor, nonce, person, (person + 1) % PEOPLE.len()),
            _ if is_open => MessageWrite::Acknowledge(uid(person)),
            _ => return,
        };
        self.trace(Some(monitor), || format!("{} acts", PEOPLE[person]));
        let is_acknowledgement = matches!(write, MessageWrite::Acknowledge(_));
        self.oracle
            .person_acted(monitor, person, &nonce, is_acknowledgement, self.now);
        self.write(node, monitor, Write::Message(nonce, write));
    }

    fn defer(&mut self, node: usize, monitor: usize, nonce: Nonce, by: usize, to: usize) {
        let now = self.clock(node);
        let replaced = self.nodes[node].groups[monitor].messages[&nonce].acknowledgement();
        let deferral = Deferral {
            by: uid(by),
            at: now,
            to: uid(to),
            until: if by == to {
                now + self.chance.millis(10_000, 900_000)
            } else {
                now
            },
            replaced: Vec::from_iter(replaced),
        };
        self.write(
            node,
            monitor,
            Write::Message(nonce, MessageWrite::Defer(deferral)),
        );
    }

    /// Begins a pause, or else gives the running one another end.
    pub fn pause(&mut self, monitor: usize) {
        let node = self.chance.index(NODES);
        if self.nodes[node].state != State::Running {
            return;
        }
        let now = self.clock(node);
        let mut pauses = self.nodes[node].groups[monitor].pauses();
        let running = pauses.find(|pause| now < pause.until).cloned();
        drop(pauses);
        let mut pause = running.unwrap_or_else(|| Pause {
            app: self.app.clone(),
            created: now,
            by: None,
            from: now,
            until: now,
            matching: (*self.chance.pick(&["", "db0"])).to_owned(),
        });
        pause.until = now + self.chance.millis(0, 900_000);
        self.write(node, monitor, Write::Pause(pause));
    }
}
