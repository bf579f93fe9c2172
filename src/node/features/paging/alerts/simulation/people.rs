//! The people on call. They acknowledge, resolve and delete the pages that their node shows, unless they are asleep.

use chat_protocol::Uid;

use super::disk::{MessageWrite, Write};
use super::node::State;
use super::world::{NODES, World};

pub const PEOPLE: [&str; 3] = ["ann", "bo", "cy"];

pub fn uid(person: usize) -> Uid {
    Uid::parse(&format!("uid{}", PEOPLE[person])).unwrap()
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
        let write = match self.chance.below(12) {
            0 => MessageWrite::Delete,
            1 | 2 => MessageWrite::Resolve,
            _ if is_open => MessageWrite::Acknowledge(uid(person)),
            _ => return,
        };
        self.trace(Some(monitor), || format!("{} acts", PEOPLE[person]));
        let is_acknowledgement = matches!(write, MessageWrite::Acknowledge(_));
        self.oracle
            .person_acted(monitor, person, &nonce, is_acknowledgement, self.now);
        self.write(node, monitor, Write::Message(nonce, write));
    }
}
