//! The threads in a room's copy, and the limits by which messages leave it. Replies have limits of their own, so that a busy
//! thread displaces neither the room's messages nor the corrections of a pinned runbook.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use chat_protocol::MessageId;
use chat_protocol::requests::offline_copy::{
    CopiedThreads, NEWEST_MAX, PIN_REPLIES_MAX, PINS_MAX, REPLIES_MAX,
};
use chat_protocol::server::Message;

use super::{OfflineCopy, RoomCopy, Unsaved};

impl OfflineCopy {
    /// Notes that a reply was also sent to its room. Returns false if the room's copy lacks that reply.
    pub fn broadcast(&mut self, room: &str, id: &MessageId) -> bool {
        let Some(room) = self.rooms.get_mut(room).map(Arc::make_mut) else {
            return true;
        };
        let has_reply = room.index_of(id).is_some();
        room.is_outdated |= !has_reply;
        room.threads.broadcasts.push(id.clone());
        room.trim();
        self.mark(Unsaved::Messages);
        has_reply
    }

    /// Returns whether a message replies to one that the copy of its room lacks.
    pub fn lacks_parent_of(&self, message: &Message) -> bool {
        let room = self.rooms.get(&message.room);
        room.zip(message.reply_to.as_ref())
            .is_some_and(|(room, id)| room.index_of(id).is_none())
    }
}

impl RoomCopy {
    /// Returns the first message of a message's thread, which may be the message itself.
    pub fn root_of<'a>(&'a self, message: &'a Message) -> &'a MessageId {
        let id = message.id.as_str();
        match &message.reply_to {
            Some(parent) if !self.threads.replies.contains_key(id) => {
                self.threads.roots.get(id).unwrap_or(parent)
            }
            Some(_) | None => &message.id,
        }
    }

    pub fn replies_to(&self, root: &MessageId) -> impl Iterator<Item = &Message> {
        self.messages
            .iter()
            .filter(move |message| message.id != *root && self.root_of(message) == root)
    }

    /// Returns the number of a thread's replies, including those that are left out.
    pub fn reply_count(&self, root: &MessageId) -> u32 {
        let counted = self.threads.replies.get(root.as_str()).copied();
        counted
            .unwrap_or(0)
            .max(self.replies_to(root).count() as u32)
    }

    pub fn replies_left_out(&self, root: &MessageId) -> u32 {
        self.reply_count(root) - self.replies_to(root).count() as u32
    }

    pub(super) fn learn(&mut self, threads: CopiedThreads) {
        self.threads.replies.extend(threads.replies);
        self.threads.roots.extend(threads.roots);
        self.threads.broadcasts.extend(threads.broadcasts);
    }

    /// Notes the thread of each reply to a reply, while the copy still has the message between them.
    pub(super) fn find_roots(&mut self) {
        let mut roots = HashMap::new();
        let mut found = Vec::new();
        for message in self
            .messages
            .iter()
            .filter(|message| message.reply_to.is_some())
        {
            let known = self.root_of(message);
            let root = roots.get(known).copied().unwrap_or(known);
            roots.insert(&message.id, root);
            found.extend((root != known).then(|| (message.id.to_string(), root.clone())));
        }
        self.threads.roots.extend(found);
    }

    /// Changes the count of a message's thread, if the message is a reply and the thread is known.
    pub(super) fn count_reply(&mut self, id: &MessageId, by: i32) {
        let root = self.index_of(id).map(|at| self.root_of(&self.messages[at]));
        if let Some(root) = root.filter(|root| *root != id).cloned()
            && (self.index_of(&root).is_some() || self.threads.replies.contains_key(root.as_str()))
        {
            let count = self.threads.replies.entry(root.to_string()).or_default();
            *count = count.saturating_add_signed(by);
        }
    }

    pub(super) fn trim(&mut self) {
        self.find_roots();
        self.messages.retain(|message| !message.deleted);
        let own = Vec::from_iter(
            self.newest()
                .iter()
                .rev()
                .filter(|message| self.is_in_room(message)),
        );
        if own.len() > NEWEST_MAX {
            self.scope.from = own[NEWEST_MAX - 1].ts;
        }
        let kept = self.kept_ids();
        self.messages
            .retain(|message| kept.contains(message.id.as_str()));
        let threads = &mut self.threads;
        threads.replies.retain(|id, _| kept.contains(id));
        threads.roots.retain(|id, _| kept.contains(id));
        threads.broadcasts.retain(|id| kept.contains(id.as_str()));
        threads.broadcasts.sort();
        threads.broadcasts.dedup();
        self.drop_unpinned_files();
    }

    fn is_in_room(&self, message: &Message) -> bool {
        message.reply_to.is_none() || self.threads.broadcasts.contains(&message.id)
    }

    fn kept_ids(&self) -> HashSet<String> {
        let (mut kept, replies): (Vec<_>, Vec<_>) = self
            .newest()
            .iter()
            .rev()
            .partition(|message| self.is_in_room(message));
        kept.extend(replies.into_iter().take(REPLIES_MAX));
        kept.extend(self.pins().take(PINS_MAX));
        kept.extend(self.replies_to_pins().take(PIN_REPLIES_MAX));
        kept.extend(
            self.messages
                .iter()
                .filter(|message| self.scope.saved.iter().any(|mark| mark.id == message.id)),
        );
        kept.into_iter()
            .flat_map(|message| [&message.id, self.root_of(message)])
            .map(|id| id.as_str().to_owned())
            .collect()
    }

    /// Returns the newest replies of each thread that has a pin, the newest first.
    fn replies_to_pins(&self) -> impl Iterator<Item = &Message> {
        let mut counts: HashMap<_, _> = self
            .pins()
            .take(PINS_MAX)
            .map(|pin| (self.root_of(pin), 0))
            .collect();
        let replies = self
            .messages
            .iter()
            .rev()
            .filter(|message| message.reply_to.is_some());
        replies.filter(move |message| {
            counts.get_mut(self.root_of(message)).is_some_and(|count| {
                *count += 1;
                *count <= REPLIES_MAX
            })
        })
    }
}
