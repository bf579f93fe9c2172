//! How the fake node counts what alice has not read.

use chat_markup::Calls;
use chat_protocol::MessageId;
use chat_protocol::requests::Membership;
use chat_protocol::server::Message;
use serde_json::{Value, json};

use super::{FakeNode, Room, error, field};
use crate::test_support::uid;

impl FakeNode {
    pub(super) fn unread(&mut self, request: &Value) -> Value {
        self.is_watched = true;
        let asked = request.get("room").map(|_| self.label(request));
        let rooms = self.rooms.iter().filter(|(name, room)| match &asked {
            Some(asked) => asked == *name,
            None => room.membership(name) != Membership::Outside,
        });
        let rooms = Value::from_iter(rooms.map(|(name, room)| room.counts(name, request)));
        json!({"type": "unread", "rooms": rooms, "since": self.stored})
    }

    pub(super) fn read(&mut self, request: &Value) -> Value {
        let name = self.label(request);
        self.room(&name).read.merge(&field(request, "since"));
        json!({"type": "ok"})
    }

    pub(super) fn read_up_to(&mut self, request: &Value) -> Value {
        let name = self.label(request);
        let room = self.room(&name);
        let Some(last) = room.message(&field(request, "id")).map(|it| it.ts) else {
            return error("no_such_message");
        };
        for message in room.messages.iter().take_while(|it| it.ts <= last) {
            room.read.advance(&message.origin, message.seq);
        }
        self.tell(json!({"type": "unread_changed", "room": name}));
        json!({"type": "done"})
    }

    pub(super) fn read_message(&mut self, request: &Value) -> Value {
        let id: MessageId = field(request, "id");
        let mut rooms = self.rooms.iter_mut();
        let Some((name, room)) = rooms.find(|(_, room)| room.message(&id).is_some()) else {
            return error("no_such_message");
        };
        room.read_alone.insert(id);
        let notice = json!({"type": "unread_changed", "room": name});
        self.tell(json!({"type": "threads_changed"}));
        self.tell(notice);
        json!({"type": "done"})
    }
}

impl Room {
    pub(super) fn unread(&self) -> impl Iterator<Item = &Message> {
        let alice = uid("alice");
        self.messages.iter().filter(move |it| {
            let is_read = self.read.covers(&it.origin, it.seq)
                || self.before_joining.covers(&it.origin, it.seq)
                || self.read_alone.contains(&it.id);
            !is_read && !it.deleted && it.uid != alice && self.is_member != Some(false)
        })
    }

    /// Returns the room's entry in the answer to `unread`.
    fn counts(&self, name: &str, request: &Value) -> Value {
        let [words, ignored] = ["words", "ignore"]
            .map(|it| field::<Option<Vec<String>>>(request, it).unwrap_or_default());
        let is_ignored = |it: &Message| {
            let is_author = |user: &String| {
                user.strip_prefix('=') == Some(it.uid.as_str())
                    || user.eq_ignore_ascii_case(&it.from)
            };
            ignored.iter().any(is_author)
        };
        let is_mention = |it: &Message| {
            let text = it.text.as_deref().unwrap_or_default();
            name.starts_with('@')
                || Calls::of(text, &["alice".to_owned()], &words) != Calls::default()
        };
        let unread = Vec::from_iter(self.unread().filter(|it| !is_ignored(it)));
        json!({
            "room": name, "membership": self.membership(name), "count": unread.len(), "last": self.last(),
            "mentions": unread.iter().filter(|it| is_mention(it)).count(),
            "first": unread.first().map(|it| json!({"id": it.id, "ts": it.ts})),
            "people": self.partner(name).map(|(name, uid)| json!([{"name": name, "uid": uid}])),
        })
    }
}
