//! Sends the notices about unread messages and people that came after version 0.2.0. They go only to *watchers*: users
//! with a session on this node that has asked `unread`, `directory` or `notify`. So older clients and scripts get none.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Mutex;

use chat_common::lock::lock;
use chat_protocol::register::Register;
use chat_protocol::requests::{ExtensionBody, ExtensionFrame};
use chat_protocol::soft::SoftRow;
use chat_protocol::{RoomKey, RoomName, Uid};

use super::Shared;
use crate::rooms::{ChannelKey, RingLine};

#[derive(Default)]
pub(crate) struct Watchers(Mutex<HashMap<Uid, Watcher>>);

#[derive(Default)]
struct Watcher {
    /// The rooms in which the user has an unread mention without being in them.
    called_from: HashSet<RoomName>,
    /// Whether the user has a list of rooms, and has not yet heard that it is out of date.
    awaits_room_change: bool,
}

impl Watchers {
    pub fn add(&self, uid: &Uid) {
        lock(&self.0).entry(uid.clone()).or_default();
    }

    pub fn contains(&self, uid: &Uid) -> bool {
        lock(&self.0).contains_key(uid)
    }

    pub fn all(&self) -> Vec<Uid> {
        lock(&self.0).keys().cloned().collect()
    }

    /// Records whether a watcher has an unread mention in a room without being in it. Such a user does not see the room's
    /// edits and deletions, which can end the mention.
    pub fn set_called_from(&self, uid: &Uid, room: &RoomName, is_called: bool) {
        if let Some(watcher) = lock(&self.0).get_mut(uid) {
            match is_called {
                true => watcher.called_from.insert(room.clone()),
                false => watcher.called_from.remove(room),
            };
        }
    }

    /// Makes a watcher hear of the next change in the list of rooms.
    pub fn await_room_change(&self, uid: &Uid) {
        if let Some(watcher) = lock(&self.0).get_mut(uid) {
            watcher.awaits_room_change = true;
        }
    }

    fn take_room_change(&self, uid: &Uid) -> bool {
        let mut watchers = lock(&self.0);
        watchers
            .get_mut(uid)
            .is_some_and(|watcher| std::mem::take(&mut watcher.awaits_room_change))
    }

    pub fn called_from(&self, room: &RoomName) -> Vec<Uid> {
        let watchers = lock(&self.0);
        let called = watchers
            .iter()
            .filter(|(_, watcher)| watcher.called_from.contains(room));
        called.map(|(uid, _)| uid.clone()).collect()
    }
}

impl Shared {
    /// Forgets the watchers who have no session here any more.
    pub(crate) fn sweep_watchers(&self) {
        let is_connected = |uid: &Uid| self.hub.find(&ChannelKey::Personal(uid.clone())).is_some();
        lock(&self.watchers.0).retain(|uid, _| is_connected(uid));
    }

    /// Sends a notice to those of these users who are watchers.
    pub(crate) fn tell_watchers<'a>(
        &self,
        users: impl IntoIterator<Item = &'a Uid>,
        body: ExtensionBody,
    ) {
        let encode = |frame: &ExtensionFrame| RingLine::passing(frame.encode(), None);
        let frame = ExtensionFrame { body, re: None };
        let line = encode(&frame);
        for uid in users.into_iter().filter(|uid| self.watchers.contains(uid)) {
            if let Some(channel) = self.hub.find(&ChannelKey::Personal(uid.clone())) {
                channel.push_passing(match self.is_external(uid) {
                    true => {
                        let mut own = frame.clone();
                        self.restrict(&mut own.body, uid);
                        encode(&own)
                    }
                    false => line.clone(),
                });
            }
        }
    }

    /// Tells these users that their lists of rooms are out of date. Each hears that once, until they ask for a new list.
    pub(crate) fn show_rooms_changed<'a>(&self, users: impl IntoIterator<Item = &'a Uid>) {
        let users = users
            .into_iter()
            .filter(|uid| self.watchers.take_room_change(uid));
        self.tell_watchers(users, ExtensionBody::RoomsChanged {});
    }

    /// Tells users which of these newly stored rows change their threads, their counts or their saved messages.
    pub(crate) fn show_marks(&self, rows: &[SoftRow]) {
        for (uid, room) in BTreeSet::from_iter(rows.iter().filter_map(Register::thread_change_in)) {
            self.tell_watchers([&uid], ExtensionBody::ThreadsChanged {});
            self.show_unread_changed(&uid, Some(room));
        }
        let savers = BTreeSet::from_iter(rows.iter().filter_map(Register::saved_change_in));
        if !savers.is_empty() {
            self.tell_watchers(&savers, ExtensionBody::SavedChanged {});
        }
    }

    /// Tells the user's sessions to ask for the counts of a room again; of all rooms, if `room` is `None`.
    pub(crate) fn show_unread_changed(&self, uid: &Uid, room: Option<&RoomKey>) {
        if self.watchers.contains(uid) && room.is_none_or(|room| self.may_see(room, uid)) {
            let room = room.map(|room| self.room_label(room, uid));
            self.tell_watchers([uid], ExtensionBody::UnreadChanged { room });
        }
    }
}
