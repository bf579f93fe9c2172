//! The offline copy: the pinned, saved and newest messages of the user's rooms, for reading without a server.

pub(crate) mod files;
mod lost;
mod threads;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use chat_protocol::files::FileKey;
use chat_protocol::requests::offline_copy::{CopiedThreads, CopyPage, CopyScope, EXPIRY_DAYS};
use chat_protocol::requests::{Group, UrgentMessage};
use chat_protocol::requests::{NamedUser, PIN};
use chat_protocol::server::{Message, MessageUpdate};
use chat_protocol::time::DAY;
use chat_protocol::{MessageId, Ts, Uid, VersionVector};
use serde::{Deserialize, Serialize};

use self::lost::LostMessages;
use super::timeline::position_of;

/// A clone shares the rooms, so that another thread can write it to the disk.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct OfflineCopy {
    /// `None` if there is no copy.
    #[serde(skip)]
    pub stamp: Option<Stamp>,
    pub since: Option<VersionVector>,
    pub user_name: Option<String>,
    /// The groups that the user is in.
    #[serde(default)]
    pub groups: Vec<Group>,
    /// The pages that the user can acknowledge, the oldest first.
    #[serde(default)]
    pub pages: Vec<UrgentMessage>,
    pub rooms: BTreeMap<String, Arc<RoomCopy>>,
    #[serde(default)]
    pub lost: LostMessages,
    /// The rooms that were dropped since the last answer, which may reveal that a restore has lost them.
    #[serde(skip)]
    pub dropped: Vec<Arc<RoomCopy>>,
    #[serde(skip)]
    pub unsaved: Unsaved,
    /// False if the pins may have changed since the client has looked for missing files.
    #[serde(skip)]
    pub has_checked_files: bool,
}

/// The user of a copy, and the last time at which it was up to date.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Stamp {
    pub uid: Uid,
    pub contact: Ts,
}

/// The most pressing change that the disk lacks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Unsaved {
    #[default]
    Nothing,
    Contact,
    Messages,
    /// A text must leave the disk, the pins have changed, or an outage has begun.
    Urgent,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct RoomCopy {
    pub scope: CopyScope,
    /// The oldest comes first.
    pub messages: Vec<Message>,
    pub heading: RoomHeading,
    #[serde(default)]
    pub threads: CopiedThreads,
    /// The files of pinned messages; `None` for one that is not text. They are saved with their room, and so go with it.
    #[serde(default)]
    pub files: BTreeMap<FileKey, Option<Arc<str>>>,
    /// Whether the room lacks a message that no event would bring, so that the node has to send it whole.
    #[serde(default)]
    pub is_outdated: bool,
}

/// The fields of a `TuiRoom` that a client cannot know if it starts without a server.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct RoomHeading {
    pub topic: String,
    pub with: Option<Uid>,
    pub group: Option<Vec<NamedUser>>,
}

impl Stamp {
    pub fn has_expired(&self, now: Ts) -> bool {
        now.since(self.contact) >= EXPIRY_DAYS * DAY
    }
}

impl OfflineCopy {
    pub fn mark(&mut self, change: Unsaved) {
        self.unsaved = self.unsaved.max(change);
        self.has_checked_files &= change != Unsaved::Urgent;
    }

    pub fn clear(&mut self) {
        *self = OfflineCopy {
            unsaved: Unsaved::Urgent,
            ..OfflineCopy::default()
        };
    }

    /// Applies the joined pages of an answer.
    pub fn apply(&mut self, answer: CopyPage) {
        self.rooms
            .retain(|name, _| answer.rooms.iter().any(|entry| entry.room == *name));
        self.dropped.clear();
        self.lost
            .remove(|message| answer.since.covers(&message.origin, message.seq));
        for entry in answer.rooms {
            self.lost
                .remove(|lost| entry.messages.iter().any(|message| message.id == lost.id));
            if let Some(scope) = entry.reset {
                let (heading, files) = self
                    .rooms
                    .get(&entry.room)
                    .map(|old| (old.heading.clone(), old.files.clone()))
                    .unwrap_or_default();
                self.rooms.insert(
                    entry.room.clone(),
                    Arc::new(RoomCopy {
                        scope,
                        messages: Vec::new(),
                        heading,
                        threads: CopiedThreads::default(),
                        files,
                        is_outdated: false,
                    }),
                );
            }
            if let Some(room) = self.rooms.get_mut(&entry.room).map(Arc::make_mut) {
                entry
                    .messages
                    .into_iter()
                    .for_each(|message| room.put(message));
                room.learn(entry.threads.unwrap_or_default());
            }
        }
        // A room can span several pages, and a later one may have the reason to keep a message.
        for room in self.rooms.values_mut() {
            Arc::make_mut(room).trim();
        }
        // The node answers again before all messages have arrived. Only a restore declares the rest lost.
        self.lost.is_provisional &= !self.lost.messages.is_empty();
        self.since = Some(answer.since);
        self.mark(Unsaved::Urgent);
    }

    /// Adds a live message. If the copy has it already, that version may have later edits, and stays.
    pub fn add(&mut self, message: &Message) {
        self.drop_lost(|lost| lost.id == message.id);
        if let Some(room) = self
            .rooms
            .get_mut(&message.room)
            .filter(|room| room.index_of(&message.id).is_none())
        {
            let room = Arc::make_mut(room);
            room.put(message.clone());
            room.find_roots();
            if self
                .since
                .as_ref()
                .is_none_or(|since| !since.covers(&message.origin, message.seq))
            {
                room.count_reply(&message.id, 1);
            }
            room.trim();
            self.mark(Unsaved::Messages);
        }
    }

    /// Returns false if the copy lacks the message, or replies in the thread that this has pinned.
    pub fn update(&mut self, update: &MessageUpdate) -> bool {
        // A conversation may be here under a previous name of the other person.
        let may_hold = |name: &str| {
            name == update.room || (name.starts_with('@') && update.room.starts_with('@'))
        };
        let mut change = Unsaved::Nothing;
        let mut lacks_replies = false;
        for (_, room) in self.rooms.iter_mut().filter(|(name, _)| may_hold(name)) {
            let Some(at) = room.index_of(&update.id) else {
                continue;
            };
            let room = Arc::make_mut(room);
            let was_pinned = is_pinned(&room.messages[at]);
            if update.deleted {
                room.count_reply(&update.id, -1);
            }
            room.messages[at].apply(update);
            lacks_replies = !was_pinned
                && is_pinned(&room.messages[at])
                && room.replies_left_out(room.root_of(&room.messages[at])) > 0;
            let is_urgent = update.deleted
                || update.text.is_some()
                || was_pinned != is_pinned(&room.messages[at]);
            change = if is_urgent {
                Unsaved::Urgent
            } else {
                Unsaved::Messages
            };
            room.trim();
        }
        self.mark(change);
        change != Unsaved::Nothing && !lacks_replies
    }

    /// Drops the texts of a room that `other` lacks. The next synchronization then loads everything again.
    pub fn drop_missing_from(&mut self, other: &OfflineCopy, name: &str) {
        let Some(room) = self.rooms.get_mut(name).map(Arc::make_mut) else {
            return;
        };
        let count = room.messages.len();
        let theirs = other
            .rooms
            .get(name)
            .map_or(&[][..], |other_room| &other_room.messages);
        room.messages.retain(|own| {
            theirs.iter().any(|message| {
                message.id == own.id
                    && message.text == own.text
                    && (is_pinned(message) || !is_pinned(own))
            })
        });
        if room.messages.len() < count {
            room.drop_unpinned_files();
            self.since = None;
        }
    }

    pub fn drop_room(&mut self, name: &str) {
        if self.pages.extract_if(.., |page| page.room == name).count() > 0 {
            self.mark(Unsaved::Urgent);
        }
        if let Some(room) = self.rooms.remove(name) {
            self.dropped.push(room);
            self.drop_lost(|message| message.room == name);
            self.mark(Unsaved::Urgent);
        }
    }

    pub fn drop_lost(&mut self, is_gone: impl Fn(&Message) -> bool) {
        if self.lost.remove(is_gone) {
            self.mark(Unsaved::Urgent);
        }
    }

    /// Drops each room's messages before the time that `limit` gives for it. Returns whether there were any.
    pub fn drop_before(&mut self, limit: impl Fn(&str, &RoomCopy) -> Option<Ts>) -> bool {
        let mut has_dropped = false;
        for (name, room) in &mut self.rooms {
            let limit = limit(name, room);
            if self
                .lost
                .remove(|message| message.room == *name && Some(message.ts) < limit)
            {
                self.unsaved = Unsaved::Urgent;
            }
            let has_expired =
                |page: &mut UrgentMessage| page.room == *name && Some(page.since) < limit;
            if self.pages.extract_if(.., has_expired).count() > 0 {
                self.unsaved = Unsaved::Urgent;
                has_dropped = true;
            }
            let count = room
                .messages
                .partition_point(|message| Some(message.ts) < limit);
            if count > 0 {
                let room = Arc::make_mut(room);
                room.messages.drain(..count);
                room.drop_unpinned_files();
                self.unsaved = Unsaved::Urgent;
                has_dropped = true;
            }
        }
        has_dropped
    }

    /// Enforces the rooms' retention and the copy's own expiry. Returns whether that has removed anything.
    pub fn expire(&mut self, now: Ts) -> bool {
        if self
            .stamp
            .as_ref()
            .is_some_and(|stamp| stamp.has_expired(now))
        {
            self.clear();
            return true;
        }
        let have_expired = self.lost.have_expired(now);
        self.drop_lost(|_| have_expired);
        self.drop_before(|_, room| {
            let days = room.scope.retention.filter(|days| *days > 0)?;
            Some(now - days * DAY)
        })
    }

    pub fn message(&self, id: &MessageId) -> Option<&Message> {
        self.rooms
            .values()
            .find_map(|room| room.messages.get(room.index_of(id)?))
    }

    /// Returns the saved messages, the last saved first.
    pub fn saved(&self) -> Vec<Message> {
        let mut marks = Vec::from_iter(self.rooms.values().flat_map(|room| &room.scope.saved));
        marks.sort_by_key(|mark| Reverse(mark.saved_at));
        marks
            .iter()
            .filter_map(|mark| self.message(&mark.id).cloned())
            .collect()
    }
}

impl RoomCopy {
    /// Returns the end of the room's history, in which only replies can be missing.
    pub fn newest(&self) -> &[Message] {
        &self.messages[self
            .messages
            .partition_point(|message| message.ts < self.scope.from)..]
    }

    /// Returns the pinned messages, the newest first.
    pub fn pins(&self) -> impl Iterator<Item = &Message> {
        self.messages
            .iter()
            .rev()
            .filter(|message| is_pinned(message))
    }

    fn index_of(&self, id: &MessageId) -> Option<usize> {
        self.messages.iter().position(|message| message.id == *id)
    }

    fn put(&mut self, message: Message) {
        self.messages.retain(|known| known.id != message.id);
        let place = position_of(&message);
        let at = self
            .messages
            .partition_point(|known| position_of(known) < place);
        self.messages.insert(at, message);
    }
}

fn is_pinned(message: &Message) -> bool {
    message.reactions.contains_key(PIN)
}
