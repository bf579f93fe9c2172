//! The names of the subjects. `docs/reference/NETWORK.md` lists them for operators.
//!
//! The word `main` in all of them is the name of a *cell*: a group of nodes that all store the same rooms. There is only
//! this one cell; the word keeps the place for more.

use std::fmt::Write;

use chat_protocol::Origin;

use crate::cluster::replication::LinkId;

pub const ALL_EVENTS: &str = "chat.main.events.*";

pub const ALL_BROADCASTS: &str = "chat.main.all.*";

/// The server answers the node's requests below this subject, so that one permission covers all that a node does.
pub const INBOX: &str = "chat.main.inbox";

/// The subjects without which replication does not work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SubjectKind {
    Events,
    Broadcast,
    Direct,
}

impl SubjectKind {
    pub fn of(subject: &str) -> Option<SubjectKind> {
        match subject.strip_prefix("chat.main.")?.split('.').next()? {
            "events" => Some(SubjectKind::Events),
            "all" => Some(SubjectKind::Broadcast),
            "to" => Some(SubjectKind::Direct),
            _ => None,
        }
    }
}

/// Returns the subject for the events of one log.
pub fn events(origin: &Origin) -> String {
    format!("chat.main.events.{}", token(origin.as_str()))
}

/// Returns the subject on which the node named `sender` speaks to all nodes.
pub fn broadcast(sender: &str) -> String {
    format!("chat.main.all.{}", token(sender))
}

/// Returns the subject on which the node named `sender` speaks to one node.
pub fn direct(receiver: LinkId, sender: &str) -> String {
    format!("chat.main.to.{:016x}.{}", receiver.0, token(sender))
}

/// Returns the name of the node that has published on this subject, if the subject has it.
pub fn sender(subject: &str) -> Option<&str> {
    SubjectKind::of(subject).filter(|kind| *kind != SubjectKind::Events)?;
    subject.rsplit('.').next()
}

/// Returns a subject to which no node subscribes.
pub fn unused(sender: &str) -> String {
    format!("chat.main.nobody.{}", token(sender))
}

/// Returns the subjects on which other nodes speak to this one.
pub fn all_direct(receiver: LinkId) -> String {
    format!("chat.main.to.{:016x}.*", receiver.0)
}

/// Turns a name into one word of a subject. Dots and wildcards have a meaning there, so they are escaped.
fn token(name: &str) -> String {
    let mut token = String::with_capacity(name.len());
    for byte in name.bytes() {
        if byte.is_ascii_alphanumeric() || byte == b'-' {
            token.push(char::from(byte));
        } else {
            // Writing to a string cannot fail.
            let _ = write!(token, "_{byte:02x}");
        }
    }
    token
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_one_word_of_a_subject_whatever_it_contains() {
        assert_eq!(broadcast("n1"), "chat.main.all.n1");
        let origin = Origin::parse("a.*>_-1").unwrap();
        assert_eq!(events(&origin), "chat.main.events.a_2e_2a_3e_5f-1");
    }
}
