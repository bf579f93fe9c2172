//! The result of reading all files: what goes to the node, and what cannot be imported.

use std::collections::{BTreeMap, HashSet};

use crate::protocol::control::ImportedEvent;
use crate::protocol::fact::ImportedPerson;
use crate::protocol::{Body, MessageId, RoomKey, Uid};

pub(super) struct ImportedHistory {
    pub people: Vec<ImportedPerson>,
    /// In the order of their times.
    pub events: Vec<ImportedEvent>,
    /// Each name that had to change, with its replacement.
    pub renamed: Vec<(String, String)>,
    pub skipped: BTreeMap<Skipped, usize>,
}

/// The kinds of things that cannot be imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Skipped {
    UnlistedMessages,
    OneSidedMessages,
    UndatedMessages,
    EmptyMessages,
    DeletedMessages,
    Notices,
    Threads,
    Reactions,
    Attachments,
    OtherLogs,
    UnknownLines,
}

impl ImportedHistory {
    /// Removes these messages with their updates, the topics of their rooms, and the people who then have no part in
    /// the history.
    pub(super) fn remove_messages(&mut self, ids: &HashSet<MessageId>) {
        let is_removed =
            |event: &mut ImportedEvent| message_id(event).is_some_and(|id| ids.contains(&id));
        let removed = self.events.extract_if(.., is_removed);
        let rooms: HashSet<RoomKey> = removed.map(|event| event.room).collect();
        self.events.retain(|event| {
            !(matches!(event.body, Body::Topic { .. }) && rooms.contains(&event.room))
        });
        self.remove_empty_private_rooms();
        let authors: HashSet<&Uid> = self.events.iter().map(|event| &event.uid).collect();
        self.people
            .retain(|person| authors.contains(&person.uid) || !person.rooms.is_empty());
    }

    pub(super) fn remove_empty_private_rooms(&mut self) {
        let rooms: HashSet<&RoomKey> = self.events.iter().map(|event| &event.room).collect();
        for person in &mut self.people {
            person
                .rooms
                .retain(|(room, _)| rooms.contains(&RoomKey::Room(room.clone())));
        }
    }
}

impl Skipped {
    pub(super) fn description(self) -> &'static str {
        match self {
            Skipped::UnlistedMessages => {
                "messages of rooms that the export does not list clearly as open or private"
            }
            Skipped::OneSidedMessages => {
                "direct messages of conversations without exactly two writers"
            }
            Skipped::UndatedMessages => "messages without a date",
            Skipped::EmptyMessages => "messages without visible text",
            Skipped::DeletedMessages => "deleted messages",
            Skipped::Notices => "notices, such as of joining and leaving",
            Skipped::Threads => "links from replies to a missing message (the replies come)",
            Skipped::Reactions => "reactions without a valid emoji or a named person",
            Skipped::Attachments => "attached files (their names come)",
            Skipped::OtherLogs => {
                "files not named after a #channel, such as private queries and server logs"
            }
            Skipped::UnknownLines => "lines in neither irssi's nor WeeChat's format",
        }
    }
}

/// Returns the id of the message that the event creates or changes; `None` for a topic.
pub(super) fn message_id(event: &ImportedEvent) -> Option<MessageId> {
    match &event.body {
        Body::Message { .. } => Some(MessageId::new(&event.uid, &event.nonce)),
        Body::Edit { id, .. } | Body::Delete { id } | Body::React { id, .. } => Some(id.clone()),
        Body::Topic { .. } => None,
    }
}
