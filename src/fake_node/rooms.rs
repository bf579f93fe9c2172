//! The fake node's rooms, and who is in them.

use std::collections::{BTreeMap, BTreeSet};

use chat_protocol::requests::Membership;
use chat_protocol::server::Message;
use chat_protocol::{HistoryRange, MessageId, Seq, ServerFrame, Ts, Uid, VersionVector};
use serde_json::{Value, json};

use super::{FakeNode, Person, error, field, named, uid};

#[derive(Clone, Debug, Default)]
pub struct Room {
    pub topic: String,
    /// The other people, if this is a conversation of three or more.
    pub group: Option<Vec<Value>>,
    /// The names of the people whose sessions have joined.
    pub present: BTreeSet<String>,
    /// The oldest first.
    pub messages: Vec<Message>,
    /// Alice's read marker.
    pub read: VersionVector,
    /// The events from before alice became a member, which do not count as unread.
    pub(super) before_joining: VersionVector,
    pub(super) read_alone: BTreeSet<MessageId>,
    /// Whether alice is a member; `None` if she has never been one.
    pub(super) is_member: Option<bool>,
    /// The last edit, deletion or reaction of each message.
    pub(super) changed: BTreeMap<MessageId, Seq>,
}

impl FakeNode {
    /// Returns the room, and creates it if necessary.
    pub fn room(&mut self, name: &str) -> &mut Room {
        self.rooms.entry(name.to_owned()).or_default()
    }

    /// Lets somebody other than alice join a room; an unknown name becomes a guest.
    pub fn enter(&mut self, name: &str, room: &str) {
        self.people.entry(name.to_owned()).or_insert(Person::Guest);
        self.room(room).present.insert(name.to_owned());
    }

    /// Makes alice a member of a room that has these messages, and moves her read marker to `read`.
    pub fn fill(&mut self, room: &str, messages: &[Message], read: &VersionVector) {
        self.room(room).is_member = Some(true);
        self.room(room).read.merge(read);
        messages.iter().for_each(|it| self.store(room, it));
    }

    /// Takes over what a test has told the client in the node's name, so that later answers agree with it.
    pub fn adopt(&mut self, frame: &ServerFrame) {
        match frame {
            ServerFrame::NewMessage(message) => self.store(&message.room, message),
            ServerFrame::MessageUpdate(update) => self.apply(update),
            ServerFrame::History(page) => {
                page.messages
                    .iter()
                    .for_each(|it| self.store(&page.room, it));
            }
            ServerFrame::Read(moved) => self.room(&moved.room).read.merge(&moved.since),
            ServerFrame::Room(joined) => {
                let room = self.room(&joined.room);
                room.present.insert("alice".to_owned());
                if room.is_member != Some(true) {
                    room.before_joining.clone_from(&joined.since);
                }
                self.fill(&joined.room, &joined.messages, &joined.read);
            }
            _ => {}
        }
    }

    /// Returns the name under which alice sees the request's room.
    pub(super) fn label(&self, request: &Value) -> String {
        let room: String = field(request, "room");
        let Some(other) = room.strip_prefix("@=") else {
            return room;
        };
        let conversations = self
            .rooms
            .iter()
            .filter_map(|(name, it)| Some((name.clone(), it.partner(name)?.1)));
        let people = self
            .people
            .keys()
            .map(|name| (format!("@{name}"), uid(name)));
        let found = conversations
            .chain(people)
            .find(|(_, uid)| uid.as_str() == other);
        found.map_or(room, |(name, _)| name)
    }

    pub fn has_joined(&self, room: &str) -> bool {
        let is_present = |room: &Room| room.present.contains("alice");
        room.starts_with('@') || self.rooms.get(room).is_some_and(is_present)
    }

    pub fn join(&mut self, request: &Value) -> Value {
        let name = self.label(request);
        let created = !self.rooms.contains_key(&name);
        self.room(&name).present.insert("alice".to_owned());
        self.set_member(&name, true);
        let room = &self.rooms[&name];
        let range =
            field::<Option<_>>(request, "since").map_or(HistoryRange::Newest, HistoryRange::Since);
        let (messages, more) = room.page(&range, field(request, "limit"));
        json!({
            "type": "room", "room": name, "topic": room.topic, "private": false, "created": created,
            "total": room.present.len(), "users": room.users(), "messages": messages, "more": more,
            "since": self.stored, "read": room.read,
        })
    }

    pub(super) fn leave(&mut self, request: &Value) -> Value {
        let name = self.label(request);
        if !self.has_joined(&name) {
            return error("not_in_room");
        }
        self.room(&name).present.remove("alice");
        self.set_member(&name, false);
        json!({"type": "ok"})
    }

    pub(super) fn add_member(&mut self, request: &Value) -> Value {
        self.set_member(&self.label(request), true);
        json!({"type": "done"})
    }

    fn set_member(&mut self, name: &str, on: bool) {
        let stored = self.stored.clone();
        let room = self.room(name);
        let was_member = room.membership(name) == Membership::Member;
        if room.is_member.replace(on) != Some(on) {
            room.before_joining = stored;
        }
        if was_member != on {
            self.tell_watcher(json!({"type": "member_changed", "room": name, "user": named("alice"), "member": on}));
        }
    }

    pub(super) fn who(&mut self, request: &Value) -> Value {
        let name = self.label(request);
        let room = self.room(&name);
        json!({"type": "user_list_update", "room": name, "total": room.present.len(), "users": room.users()})
    }

    pub(super) fn away(&mut self, request: &Value) -> Value {
        for room in self.joined_rooms() {
            self.tell(json!({"type": "away", "room": room, "user": "alice", "uid": uid("alice"), "on": request["on"]}));
        }
        json!({"type": "ok"})
    }

    pub fn joined_rooms(&self) -> Vec<String> {
        let joined = self
            .rooms
            .iter()
            .filter(|(_, room)| room.present.contains("alice"));
        joined.map(|(name, _)| name.clone()).collect()
    }

    /// All people with a password are members of all rooms.
    pub(super) fn room_members(&mut self, request: &Value) -> Value {
        let members = self.people.iter().filter(|(_, it)| **it != Person::Guest);
        let members = Value::from_iter(members.map(|(name, _)| named(name)));
        json!({"type": "room_members", "room": self.label(request), "members": members})
    }

    pub(super) fn list_rooms(&mut self, request: &Value) -> Value {
        let filter = self.filter(request);
        let has_counts = request["counts"] != "none";
        let rooms = self.rooms.iter().map(|(name, room)| {
            let is_direct = name.starts_with('@');
            let unread = room.unread(&filter).filter(|_| has_counts);
            let is_member = self.has_password() && room.is_member == Some(true);
            let is_own = has_counts && is_member && name != "lobby" && !is_direct;
            json!({
                "room": name, "topic": room.topic, "total": if is_direct { 2 } else { room.present.len() },
                "private": name.starts_with(['@', '&']), "joined": self.has_joined(name), "last": room.last(),
                "unread": unread.count(), "visited": is_direct || is_own, "own": is_own,
            })
        });
        json!({"type": "rooms_page", "rooms": Value::from_iter(rooms)})
    }
}

impl Room {
    pub(super) fn membership(&self, name: &str) -> Membership {
        match self.is_member {
            Some(true) => Membership::Member,
            Some(false) => Membership::Left,
            None if name == "lobby" || name.starts_with('@') => Membership::Member,
            None => Membership::Outside,
        }
    }

    /// Returns the name and the id of the other person, if the room with this name is a direct conversation.
    pub(super) fn partner<'a>(&'a self, name: &'a str) -> Option<(&'a str, Uid)> {
        let name = name.strip_prefix('@')?.trim_start_matches("=uid");
        let theirs = self.messages.iter().rfind(|it| it.uid != uid("alice"));
        Some(theirs.map_or_else(|| (name, uid(name)), |it| (&it.from, it.uid.clone())))
    }

    pub(super) fn last(&self) -> Ts {
        self.messages.last().map_or(Ts(0), |message| message.ts)
    }

    fn users(&self) -> Value {
        self.present.iter().map(|name| named(name)).collect()
    }
}
