//! How the fake node counts what alice has not read.

use std::cmp::Reverse;

use chat_markup::Mentions;
use chat_protocol::requests::Membership;
use chat_protocol::server::Message;
use chat_protocol::{MessageId, Ts};
use serde_json::{Value, json};

use super::{FakeNode, Room, error, field, origin, uid};

/// The mentions in a page.
const MENTIONS_MAX: usize = 50;

/// Alice's keywords, and the people whom she ignores.
#[derive(Clone, Debug, Default)]
pub(super) struct Filter {
    pub words: Vec<String>,
    pub ignored: Vec<String>,
}

impl FakeNode {
    pub(super) fn unread(&mut self, request: &Value) -> Value {
        self.is_watched = true;
        let filter = self.filter(request);
        let asked = request.get("room").map(|_| self.label(request));
        let rooms = self.rooms.iter().filter(|(name, room)| match &asked {
            Some(asked) => asked == *name,
            None => {
                room.membership(name) != Membership::Outside
                    || room.unread(&filter).any(|it| filter.notifies(it))
            }
        });
        let rooms = Value::from_iter(
            rooms.map(|(name, room)| room.counts(name, &filter, field(request, "folded"))),
        );
        json!({"type": "unread", "rooms": rooms, "since": self.stored, "origin": origin()})
    }

    /// Returns the request's lists, or else the stored ones.
    pub(super) fn filter(&self, request: &Value) -> Filter {
        let stored = self.filter.clone().unwrap_or_default();
        Filter {
            words: field::<Option<_>>(request, "words").unwrap_or(stored.words),
            ignored: field::<Option<_>>(request, "ignore").unwrap_or(stored.ignored),
        }
    }

    pub(super) fn mentions(&mut self, request: &Value) -> Value {
        let filter = self.filter(request);
        let before = field::<Option<Ts>>(request, "before");
        let rooms = self.rooms.iter().filter(|(name, _)| !name.starts_with('@'));
        let mut messages = Vec::from_iter(rooms.flat_map(|(_, room)| &room.messages));
        messages.retain(|it| {
            filter.counts(it) && filter.notifies(it) && before.is_none_or(|ts| it.ts < ts)
        });
        messages.sort_by_key(|it| Reverse(it.ts));
        messages.truncate(MENTIONS_MAX);
        let unread = messages
            .iter()
            .filter(|it| !self.rooms[&it.room].is_read(it));
        json!({
            "type": "mentions", "messages": messages, "unread": Vec::from_iter(unread.map(|it| &it.id)),
            "next": messages.get(MENTIONS_MAX - 1).map(|it| it.ts),
        })
    }

    pub(super) fn receipts(&mut self, request: &Value) -> Value {
        let saved = self
            .receipts
            .entry(field(request, "client"))
            .or_insert(json!({}));
        let Some(rooms) = request.get("rooms") else {
            return json!({"type": "receipts", "rooms": saved});
        };
        saved.clone_from(rooms);
        json!({"type": "done"})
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
        let mut notice = json!({"type": "unread_changed", "room": name});
        if request["folded"] == true {
            notice["only_read"] = json!(true);
        }
        self.tell_watcher(notice);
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
        self.tell_watcher(json!({"type": "threads_changed"}));
        self.tell_watcher(notice);
        json!({"type": "done"})
    }
}

impl Filter {
    /// Returns whether the message can be unread at all.
    fn counts(&self, message: &Message) -> bool {
        let is_author = |user: &String| {
            user.strip_prefix('=') == Some(message.uid.as_str())
                || user.eq_ignore_ascii_case(&message.from)
        };
        !message.deleted && message.uid != uid("alice") && !self.ignored.iter().any(is_author)
    }

    fn notifies(&self, message: &Message) -> bool {
        let text = message.text.as_deref().unwrap_or_default();
        Mentions::of(text, &["alice".to_owned()], &self.words) != Mentions::default()
    }
}

impl Room {
    pub(super) fn unread(&self, filter: &Filter) -> impl Iterator<Item = &Message> {
        self.messages
            .iter()
            .filter(|it| !self.is_read(it) && filter.counts(it))
    }

    fn is_read(&self, message: &Message) -> bool {
        self.read.covers(&message.origin, message.seq)
            || self.before_joining.covers(&message.origin, message.seq)
            || self.read_alone.contains(&message.id)
            || self.is_member == Some(false)
    }

    /// Returns the room's entry in the answer to `unread`.
    fn counts(&self, name: &str, filter: &Filter, folded: Option<bool>) -> Value {
        let is_mention =
            |it: &Message| name.starts_with('@') || self.group.is_some() || filter.notifies(it);
        let is_reply = |it: &Message| it.reply_to.iter().any(|id| self.message(id).is_some());
        let (left_out, unread): (Vec<_>, Vec<_>) = self
            .unread(filter)
            .partition(|it| folded == Some(true) && is_reply(it) && !is_mention(it));
        // Alice follows no thread here.
        json!({
            "in_threads": folded.map(|_| 0), "has_folded": (!left_out.is_empty()).then_some(true),
            "room": name, "membership": self.membership(name), "count": unread.len(), "last": self.last(),
            "mentions": unread.iter().filter(|it| is_mention(it)).count(),
            "first": unread.first().map(|it| json!({"id": it.id, "ts": it.ts})),
            "people": self.partner(name).map(|(name, uid)| json!([{"name": name, "uid": uid}])).unwrap_or(json!(self.group)),
        })
    }
}
