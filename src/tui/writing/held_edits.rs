//! Edits of messages and topics that the user has made without a connection. The latest edit to reach a node wins, so
//! the client first reads the node's text, in case somebody has changed it meanwhile.

use std::collections::BTreeSet;

use chat_protocol::{MessageId, request};

use super::changes;
use crate::model::event::{OutboxChange, OutboxContent, OutboxEntry};
use crate::model::room::Membership;
use crate::model::state::State;

/// The text that an edit replaces.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Subject {
    Message(MessageId),
    /// The topic of the room with this name.
    Topic(String),
}

struct Edit<'a> {
    subject: Subject,
    room: &'a str,
    text: &'a str,
    /// Set while the edit is held back.
    replaces: Option<&'a str>,
}

impl OutboxEntry {
    pub(super) fn is_held_edit(&self) -> bool {
        self.edit().is_some_and(|edit| edit.replaces.is_some())
    }

    fn is_held_edit_of(&self, subject: &Subject) -> bool {
        self.edit()
            .is_some_and(|edit| edit.replaces.is_some() && edit.subject == *subject)
    }

    fn edit(&self) -> Option<Edit<'_>> {
        let OutboxContent::Change { change } = &self.what else {
            return None;
        };
        let (subject, text, replaces) = match change {
            OutboxChange::Edit { id, text, replaces } => {
                (Subject::Message(id.clone()), text.as_str(), replaces)
            }
            OutboxChange::Topic { topic, replaces } => {
                (Subject::Topic(self.room.clone()), topic.as_str(), replaces)
            }
            OutboxChange::Delete { .. }
            | OutboxChange::React { .. }
            | OutboxChange::Acknowledge { .. } => return None,
        };
        Some(Edit {
            subject,
            room: &self.room,
            text,
            replaces: replaces.as_deref(),
        })
    }
}

/// A new edit goes the way of an earlier one that still waits. It must not overtake a held one, and one that the network
/// client has already would change the text that it is compared with.
pub(crate) fn has_to_wait(state: &State, subject: &Subject) -> bool {
    match edits(state).rfind(|edit| edit.subject == *subject) {
        Some(earlier) => earlier.replaces.is_some(),
        None => !state.is_online(),
    }
}

/// Call this when a session has begun.
pub fn compare_messages(state: &mut State) {
    for subject in held_subjects(state) {
        let Subject::Message(id) = subject.clone() else {
            continue;
        };
        let unread = subject.clone();
        let _ = state
            .ask_node(request::LinkedMessage { id })
            .on_failure(move |state, failure| {
                // After a lost connection, the next session asks again. Any other error is for the edit's own answer to tell.
                if failure.code.is_some() {
                    release(state, &unread);
                }
            })
            .then(move |state, answer| compare(state, &subject, answer.message.text.as_deref()));
    }
}

/// The answer to a room's `join` has its topic. The client calls this after each event.
pub(crate) fn compare_topics(state: &mut State) {
    if !state.is_online() {
        return;
    }
    for subject in held_subjects(state) {
        let Subject::Topic(name) = &subject else {
            continue;
        };
        let room = state.find(name);
        match room.map(|room| (room.membership, room.topic.clone())) {
            Some((Membership::Joining, _)) => {}
            Some((Membership::Joined, topic)) => compare(state, &subject, Some(&topic)),
            Some((Membership::Refused, _)) | None => release(state, &subject),
        }
    }
}

fn edits(state: &State) -> impl DoubleEndedIterator<Item = Edit<'_>> {
    state.outbox.entries.iter().filter_map(OutboxEntry::edit)
}

fn held_subjects(state: &State) -> BTreeSet<Subject> {
    let held = edits(state).filter(|edit| edit.replaces.is_some());
    held.map(|edit| edit.subject).collect()
}

fn compare(state: &mut State, subject: &Subject, present: Option<&str>) {
    let held = Vec::from_iter(
        edits(state).filter(|edit| edit.replaces.is_some() && edit.subject == *subject),
    );
    let Some(last) = held.last() else {
        return;
    };
    let was_seen = |edit: &Edit| [edit.replaces, Some(edit.text)].contains(&present);
    if held.iter().any(was_seen) {
        return release(state, subject);
    }
    let reason = match (subject, present) {
        (Subject::Message(_), Some(_)) => "the message was edited elsewhere".to_owned(),
        (Subject::Message(_), None) => "the message was deleted".to_owned(),
        (Subject::Topic(_), None | Some("")) => "the topic was cleared".to_owned(),
        (Subject::Topic(_), Some(topic)) => format!("the topic was changed to \"{topic}\""),
    };
    let (noun, typed) = match subject {
        Subject::Message(_) => ("edit", last.text.to_owned()),
        Subject::Topic(_) if last.text.is_empty() => ("topic", "/topic -".to_owned()),
        Subject::Topic(_) => ("topic", format!("/topic {}", last.text)),
    };
    let room = last.room.to_owned();
    state
        .outbox
        .entries
        .retain(|own| !own.is_held_edit_of(subject));
    state.save_outbox();
    let text = format!("your {noun} was not sent, because {reason} meanwhile. You wrote: {typed}");
    changes::report_dropped(state, room, &text);
    state.input.sent_lines.push(typed);
}

fn release(state: &mut State, subject: &Subject) {
    let mut writes = Vec::new();
    for own in state
        .outbox
        .entries
        .iter_mut()
        .filter(|own| own.is_held_edit_of(subject))
    {
        if let OutboxContent::Change {
            change: OutboxChange::Edit { replaces, .. } | OutboxChange::Topic { replaces, .. },
        } = &mut own.what
        {
            *replaces = None;
        }
        writes.extend(own.write_command(&mut state.files, state.now));
    }
    state.tell_client(writes);
    state.save_outbox();
}
