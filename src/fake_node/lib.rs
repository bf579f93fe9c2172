//! A node in memory that serves alice's session in the tests of the terminal client and of IRC.
//! The transcripts in `tests/cases/transcripts/` keep it like the real one.

#![allow(clippy::unwrap_used, reason = "only tests use this crate")]

mod messages;
mod people;
mod rooms;
#[cfg(test)]
mod tests;
mod unread;

use std::collections::{BTreeMap, VecDeque};

use chat_protocol::limits::Limits;
use chat_protocol::{ClientFrame, Nonce, Origin, Response, Ts, Uid, VersionVector, decode};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

pub use self::messages::page;
pub use self::people::{Person, session};
use self::rooms::Room;
use self::unread::Filter;

/// 22 November 2026, 09:00 UTC.
pub const MORNING: Ts = Ts(1_795_338_000_000_000);

/// Milliseconds that the node tells a rate-limited client to wait.
pub const RETRY_AFTER_MS: u64 = 100;

/// Returns the answer without its `re`, or `null` if the request has none.
type Handler = fn(&mut FakeNode, &Value) -> Value;

/// The requests that the node knows, each with the fields that it accepts.
#[rustfmt::skip]
const REQUESTS: &[(&str, &str, Handler)] = &[
    ("user_join", "name token", FakeNode::sign_in),
    ("password", "new", FakeNode::set_password),
    ("ping", "", |_, _| json!({"type": "pong", "time": MORNING})),
    ("stats", "", |_, _| stats()),
    ("directory", "bounded", |node, _| node.directory()),
    ("find_users", "users", FakeNode::find_users),
    ("preferences", "room muted favourite", FakeNode::preferences),
    ("notify", "words ignore zone", FakeNode::notify),
    ("team", "", |_, _| json!({"type": "team", "rooms": []})),
    ("groups", "", |_, _| json!({"type": "groups", "groups": []})),
    ("followed_threads", "unread", |_, _| json!({"type": "followed_threads", "threads": []})),
    ("urgent_messages", "", |_, _| json!({"type": "urgent_messages", "messages": []})),

    ("join", "room since limit short_read", FakeNode::join),
    ("leave", "room", FakeNode::leave),
    ("add_member", "room", FakeNode::add_member),
    ("who", "room", FakeNode::who),
    ("away", "on", FakeNode::away),
    ("typing", "room on", |_, _| Value::Null),
    ("room_members", "room bounded", FakeNode::room_members),
    ("rooms", "", |node, request| with(node.list_rooms(request), "type", json!("rooms"))),
    ("list_rooms", "", FakeNode::list_rooms),
    ("browse_rooms", "counts bounded", FakeNode::list_rooms),

    ("send", "room nonce after text reply_to", FakeNode::write),
    ("edit", "room nonce after id text", FakeNode::write),
    ("delete", "room nonce after id", FakeNode::write),
    ("react", "room nonce after id emoji on", FakeNode::write),
    ("topic", "room nonce after topic", FakeNode::write),
    ("history", "room limit before after since id", FakeNode::history),
    ("linked_message", "id", FakeNode::linked_message),
    ("threads", "room ids", FakeNode::threads),
    ("pins", "room", FakeNode::pins),
    ("offline_copy", "rooms have since threads", FakeNode::offline_copy),

    ("unread", "room words ignore folded", FakeNode::unread),
    ("mentions", "before", FakeNode::mentions),
    ("receipts", "client rooms", FakeNode::receipts),
    ("read", "room since", FakeNode::read),
    ("read_up_to", "room id folded", FakeNode::read_up_to),
    ("read_message", "id", FakeNode::read_message),
];

#[derive(Clone, Debug, Default)]
pub struct FakeNode {
    /// By the name that alice sees, such as `lobby` or `@bob`.
    pub rooms: BTreeMap<String, Room>,
    pub people: BTreeMap<String, Person>,
    /// The frames that the client receives next, in order.
    pub outgoing: VecDeque<Response>,
    /// Whether the node refuses the client's next write, join or leave with a temporary error.
    pub is_busy: bool,
    /// Whether the session has asked `unread`, and so gets the notices for watchers.
    is_watched: bool,
    stored: VersionVector,
    /// The answers to alice's writes, which the node repeats if she resends one.
    written: BTreeMap<Nonce, Value>,
    favourites: Vec<String>,
    muted: Vec<String>,
    /// The lists that alice has stored with `notify`.
    filter: Option<Filter>,
    zone: Option<String>,
    /// The positions that each of her clients has saved.
    receipts: BTreeMap<String, Value>,
}

impl FakeNode {
    /// Opens a connection, and closes the previous one.
    pub fn connect(&mut self) {
        self.disconnect();
        self.tell(json!({"type": "connect", "protocol": 1, "server": "chat/0.7.0", "node": "n1", "time": MORNING, "limits": Limits::CURRENT}));
    }

    pub fn disconnect(&mut self) {
        for room in self.rooms.values_mut() {
            room.present.remove("alice");
        }
        self.is_watched = false;
        self.outgoing.clear();
    }

    /// Queues the answer to alice's request, and the notices that it causes. An unknown request fails the test.
    pub fn handle_request(&mut self, request: &Value) {
        let before_notices = self.outgoing.len();
        let answer = self.refusal(request).unwrap_or_else(|| {
            let Some(handle) = handler(request) else {
                panic!("the fake node does not know {request}: add it to `REQUESTS`, or answer it by hand");
            };
            handle(self, request)
        });
        if !answer.is_null() {
            // A client must accept the answer before and after the notices, so their order alternates.
            let at = if request["re"].as_i64().is_some_and(|re| re % 2 == 0) {
                before_notices
            } else {
                self.outgoing.len()
            };
            let answer = with(answer, "re", request["re"].clone());
            self.outgoing.insert(at, frame(&answer));
        }
    }

    fn refusal(&mut self, request: &Value) -> Option<Value> {
        let changes = request["nonce"].is_string() || matches!(kind(request), "join" | "leave");
        (changes && std::mem::take(&mut self.is_busy)).then(|| {
            with(
                error("rate_limited"),
                "retry_after_ms",
                json!(RETRY_AFTER_MS),
            )
        })
    }

    fn tell(&mut self, notice: Value) {
        self.outgoing.push_back(frame(&notice));
    }

    fn tell_watcher(&mut self, notice: Value) {
        if self.is_watched {
            self.tell(notice);
        }
    }

    fn notify(&mut self, request: &Value) -> Value {
        let is_change = request["words"].is_array() || request["ignore"].is_array();
        let new_zone = request["zone"].as_str().map(str::to_owned);
        let has_new_zone = new_zone.is_some() && new_zone != self.zone;
        self.zone = new_zone.or(self.zone.take());
        let filter = self.filter(request);
        let ignored = self
            .find_people(&filter.ignored)
            .map(|(name, person)| with(named(name), "by_name", json!(*person == Person::Guest)));
        let answer = json!({
            "type": "notify", "words": filter.words, "ignore": Value::from_iter(ignored),
            "stored": is_change || self.filter.is_some(), "levels": {}, "kinds": ["web", "ntfy"],
            "key": self.has_password().then_some("key"), "targets": [], "zone": self.zone,
        });
        if has_new_zone && !is_change {
            self.tell_watcher(answer.clone());
        }
        if is_change {
            self.filter = Some(filter);
            self.tell_watcher(answer.clone());
            self.tell_watcher(json!({"type": "unread_changed"}));
        }
        answer
    }

    fn preferences(&mut self, request: &Value) -> Value {
        let room = request.get("room").map(|_| self.label(request));
        for (rooms, on) in [
            (&mut self.favourites, "favourite"),
            (&mut self.muted, "muted"),
        ] {
            if let (Some(room), Some(on)) = (&room, request[on].as_bool()) {
                rooms.retain(|other| other != room);
                rooms.extend(on.then(|| room.clone()));
            }
        }
        let answer = json!({
            "type": "preferences", "favourites": self.favourites, "muted": self.muted, "bare_names": true,
            "urgent_when_quiet": true,
        });
        if room.is_some() {
            self.tell_watcher(answer.clone());
        }
        answer
    }
}

fn handler(request: &Value) -> Option<Handler> {
    let (_, fields, handler) = REQUESTS.iter().find(|row| row.0 == kind(request))?;
    let is_known = |key: &String| fields.split(' ').chain(["type", "re"]).any(|it| it == key);
    request
        .as_object()?
        .keys()
        .all(is_known)
        .then_some(*handler)
}

/// Returns the user id that the tests give to a name.
pub fn uid(name: &str) -> Uid {
    let letters: String = name.chars().filter(char::is_ascii_lowercase).collect();
    Uid::parse(&format!("uid{letters}")).unwrap()
}

pub fn named(name: &str) -> Value {
    json!({"name": name, "uid": uid(name)})
}

pub fn with(mut value: Value, field: &str, content: Value) -> Value {
    value[field] = content;
    value
}

pub fn origin() -> Origin {
    Origin::parse("n1-a").unwrap()
}

fn stats() -> Value {
    let node = json!({"name": "n1", "address": "127.0.0.1:1", "up": true});
    json!({"type": "stats", "node": "n1", "server": "chat/0.7.0", "uptime_s": 0, "nodes": [node]})
}

fn error(code: &str) -> Value {
    json!({"type": "error", "code": code, "message": code})
}

pub fn frame(frame: &Value) -> Response {
    let line = frame.to_string();
    Response::decode(&line).expect(&line)
}

fn parse(request: &Value) -> ClientFrame {
    decode::decode(&request.to_string()).unwrap().frame
}

pub fn kind(request: &Value) -> &str {
    request["type"].as_str().unwrap()
}

fn field<T: DeserializeOwned>(request: &Value, name: &str) -> T {
    T::deserialize(&request[name]).expect(name)
}
