//! Collects what the readers find, and turns it into valid people, rooms and events.

use std::collections::{BTreeMap, HashMap, HashSet};

use super::history::{ImportedHistory, Skipped};
use super::ids;
use super::names::{self, ImportedNames};
use crate::protocol::control::ImportedEvent;
use crate::protocol::fact::ImportedPerson;
use crate::protocol::limits::TOPIC_CHARS_MAX;
use crate::protocol::text::{clean, parse_emoji, parse_topic};
use crate::protocol::{
    Body, MessageId, Nonce, RoomKey, RoomName, Text, Ts, Uid, UserName, outgoing_text,
};

/// The content of all files of one import. Readers name people and rooms by ids from [`ids::uid`].
#[derive(Default)]
pub(super) struct Archive {
    names: ImportedNames,
    people: BTreeMap<Uid, ImportedPerson>,
    open_rooms: HashMap<Uid, RoomName>,
    private_rooms: HashSet<Uid>,
    topics: BTreeMap<RoomKey, ImportedTopic>,
    events: Vec<ImportedEvent>,
    message_times: HashMap<MessageId, Ts>,
    skipped: BTreeMap<Skipped, usize>,
}

/// A message as the source has it. Its author, and those of its reactions, must have been added as people.
pub(super) struct ImportedPost {
    pub room: RoomKey,
    pub author: Uid,
    pub nonce: Nonce,
    pub ts: Ts,
    /// The text after the last edit. It may be empty or too long.
    pub markdown: String,
    pub reply_to: Option<MessageId>,
    pub edited: Option<Ts>,
    pub reactions: Vec<ImportedReaction>,
}

pub(super) struct ImportedReaction {
    pub author: Uid,
    pub emoji: String,
}

pub(super) struct ImportedPrivateRoom {
    name: RoomName,
    label: RoomName,
}

struct ImportedTopic {
    text: String,
    /// `None` if the source does not record the time.
    ts: Option<Ts>,
}

impl ImportedPrivateRoom {
    pub(super) fn key(&self) -> RoomKey {
        RoomKey::Room(self.name.clone())
    }
}

impl Archive {
    /// Returns `uid`. A person who was added before keeps the first name.
    pub(super) fn add_person(&mut self, uid: Uid, name: &str) -> Uid {
        self.people
            .entry(uid.clone())
            .or_insert_with(|| ImportedPerson {
                uid: uid.clone(),
                name: self.names.new_person(name),
                rooms: Vec::new(),
            });
        uid
    }

    pub(super) fn name_of(&self, person: &Uid) -> &UserName {
        &self.people[person].name
    }

    pub(super) fn add_open_room(&mut self, id: Uid, name: &str) -> RoomKey {
        let room = self.open_rooms.entry(id);
        RoomKey::Room(room.or_insert_with(|| self.names.new_room(name)).clone())
    }

    /// Labels need not differ, because the node numbers equal labels for each member.
    pub(super) fn add_private_room(&mut self, id: Uid, label: &str) -> ImportedPrivateRoom {
        let name = RoomName::of_private_room(&id);
        self.private_rooms.insert(id);
        let label = names::room_name(label);
        ImportedPrivateRoom { name, label }
    }

    pub(super) fn add_member(&mut self, room: &ImportedPrivateRoom, person: &Uid) {
        if let Some(person) = self.people.get_mut(person)
            && !person.rooms.iter().any(|(name, _)| *name == room.name)
        {
            person.rooms.push((room.name.clone(), room.label.clone()));
        }
    }

    /// Adds a direct conversation, or a private room for more than two members. Returns `None` without members.
    pub(super) fn add_conversation(&mut self, id: Uid, members: &[Uid]) -> Option<RoomKey> {
        match members {
            [] => None,
            [only] => Some(RoomKey::direct(only, only)),
            [one, other] => Some(RoomKey::direct(one, other)),
            _ => {
                let names = members.iter().map(|uid| self.name_of(uid).as_str());
                let label = names.collect::<Vec<_>>().join("-");
                let room = self.add_private_room(id, &label);
                for member in members {
                    self.add_member(&room, member);
                }
                Some(room.key())
            }
        }
    }

    /// Keeps the newest topic of each room, shortened to one valid line.
    pub(super) fn set_topic(&mut self, room: &RoomKey, text: &str, ts: Option<Ts>) {
        let line: String = clean(text, false).chars().take(TOPIC_CHARS_MAX).collect();
        let ts = ts.filter(|ts| ts.0 > 0);
        if let Ok(text) = parse_topic(&line)
            && !text.is_empty()
            && self.topics.get(room).is_none_or(|known| known.ts <= ts)
        {
            self.topics.insert(room.clone(), ImportedTopic { text, ts });
        }
    }

    /// Adds a message with its edit and its reactions. Returns the id for replies; `None` if it cannot be imported.
    pub(super) fn add_post(&mut self, mut post: ImportedPost) -> Option<MessageId> {
        let texts = outgoing_text::messages(&post.markdown);
        if texts.is_empty() {
            self.skip(Skipped::EmptyMessages, 1);
            return None;
        }
        if post.ts.0 <= 0 {
            self.skip(Skipped::UndatedMessages, 1);
            return None;
        }
        if let Some(parent_ts) = post
            .reply_to
            .as_ref()
            .and_then(|id| self.message_times.get(id))
        {
            post.ts = post.ts.max(*parent_ts);
        }
        let id = MessageId::new(&post.author, &post.nonce);
        self.message_times.insert(id.clone(), post.ts);
        for (part, text) in texts.into_iter().enumerate() {
            let nonce = match part {
                0 => post.nonce.clone(),
                _ => ids::nonce(&["part", id.as_str(), &part.to_string()]),
            };
            self.add_message(&post, nonce, text);
        }
        for reaction in &post.reactions {
            self.add_reaction(&post, &id, reaction);
        }
        Some(id)
    }

    /// Appends a line for each attached file, and counts the files as skipped.
    pub(super) fn with_file_names<'a>(
        &mut self,
        mut markdown: String,
        names: impl Iterator<Item = &'a str>,
    ) -> String {
        for name in names {
            self.skip(Skipped::Attachments, 1);
            let separator = if markdown.is_empty() { "" } else { "\n" };
            let name = clean(name, false).replace('`', "'");
            markdown += &format!("{separator}file: `{name}`");
        }
        markdown
    }

    pub(super) fn skip(&mut self, what: Skipped, count: usize) {
        if count > 0 {
            let total = self.skipped.entry(what).or_default();
            *total = total.saturating_add(count);
        }
    }

    pub(super) fn into_history(mut self) -> ImportedHistory {
        self.remove_repeated_events();
        self.remove_contradictory_rooms();
        self.add_topic_events();
        // The sort is stable, so an update or a reply with its message's time stays behind the message.
        self.events.sort_by_key(|event| event.ts);
        let mut history = ImportedHistory {
            people: self.people.into_values().collect(),
            events: self.events,
            renamed: self.names.renamed,
            skipped: self.skipped,
        };
        history.remove_empty_private_rooms();
        history
    }

    fn add_message(&mut self, post: &ImportedPost, nonce: Nonce, text: Text) {
        let id = MessageId::new(&post.author, &nonce);
        let message = Body::Message {
            text: text.clone(),
            reply_to: post.reply_to.clone(),
        };
        self.add_event(&post.room, &post.author, post.ts, nonce, message);
        if let Some(edited) = post.edited {
            let nonce = ids::nonce(&["edit", id.as_str(), &edited.0.to_string()]);
            let edit = Body::Edit { id, text };
            self.add_event(&post.room, &post.author, edited.max(post.ts), nonce, edit);
        }
    }

    /// The reaction gets the time of its message, so that both expire together.
    fn add_reaction(&mut self, post: &ImportedPost, id: &MessageId, reaction: &ImportedReaction) {
        let Ok(emoji) = parse_emoji(&reaction.emoji) else {
            return self.skip(Skipped::Reactions, 1);
        };
        let nonce = ids::nonce(&["reaction", id.as_str(), &emoji]);
        let body = Body::React {
            id: id.clone(),
            emoji,
            on: true,
        };
        self.add_event(&post.room, &reaction.author, post.ts, nonce, body);
    }

    fn add_event(&mut self, room: &RoomKey, author: &Uid, ts: Ts, nonce: Nonce, body: Body) {
        self.events.push(ImportedEvent {
            ts,
            room: room.clone(),
            uid: author.clone(),
            name: self.name_of(author).clone(),
            nonce,
            body,
        });
    }

    /// Files can overlap, such as two exports of one workspace.
    fn remove_repeated_events(&mut self) {
        let mut seen = HashSet::new();
        self.events
            .retain(|event| seen.insert(MessageId::new(&event.uid, &event.nonce)));
    }

    /// Empties each open room that the files also list as private.
    fn remove_contradictory_rooms(&mut self) {
        let rooms: HashSet<RoomKey> = self
            .private_rooms
            .iter()
            .filter_map(|id| self.open_rooms.get(id).cloned().map(RoomKey::Room))
            .collect();
        let messages = self
            .events
            .extract_if(.., |event| rooms.contains(&event.room))
            .filter(|event| matches!(event.body, Body::Message { .. }))
            .count();
        self.skip(Skipped::UnlistedMessages, messages);
    }

    /// An event needs an author and a time, which most sources do not record for topics. The room's first writer and
    /// its last event stand in.
    fn add_topic_events(&mut self) {
        let mut stand_ins: HashMap<RoomKey, (Uid, Ts)> = HashMap::new();
        for event in &self.events {
            stand_ins
                .entry(event.room.clone())
                .and_modify(|(_, last)| *last = event.ts.max(*last))
                .or_insert_with(|| (event.uid.clone(), event.ts));
        }
        for (room, ImportedTopic { text, ts }) in std::mem::take(&mut self.topics) {
            if let Some((author, last)) = stand_ins.get(&room) {
                let nonce = ids::nonce(&["topic", &room.to_string(), &text]);
                let body = Body::Topic { topic: text };
                self.add_event(&room, author, ts.unwrap_or(*last), nonce, body);
            }
        }
    }
}

#[cfg(test)]
mod tests;
