//! A fake node in memory, which answers each request in order and stores the messages.

use std::collections::{BTreeMap, BTreeSet};

use chat_protocol::fact::Rank;
use chat_protocol::server::{
    Connect, Done, ErrorFrame, History, Message, MessageUpdate, OtherSide, Pong, Results, Role,
    Room, RoomInfo, RoomList, Sent, ServerFrame, Session, TopicChanged, UserListUpdate,
};
use chat_protocol::{
    ClientFrame, ErrorCode, HistoryRange, MessageId, Nonce, Origin, Re, Refusal, Request, RoomRef,
    Seq, Ts, Uid, VersionVector,
};

use crate::test_support::{MORNING, origin, uid, user};

/// Milliseconds that the node tells a rate-limited client to wait.
pub const RETRY_AFTER_MS: u64 = 100;

#[derive(Debug, Default)]
pub struct FakeNode {
    pub rooms: BTreeMap<String, RoomLog>,
    /// The rooms that the client's session has joined.
    pub members: BTreeSet<String>,
    /// The frames that the client receives next, in order.
    pub outgoing: std::collections::VecDeque<ServerFrame>,
    /// Whether the node refuses the client's next write request, such as a new message, with a temporary error.
    pub is_busy: bool,
    seq: Seq,
    done: BTreeMap<Nonce, Done>,
}

#[derive(Debug, Default)]
pub struct RoomLog {
    pub topic: String,
    pub messages: Vec<Message>,
    /// Maps the sequence number of each edit, deletion or reaction to the id of the affected message.
    changed: BTreeMap<Seq, MessageId>,
    read: VersionVector,
}

/// Returns the name that the node uses for the room. A direct conversation is named after the other user, as in `@bob`.
fn label(room: &RoomRef) -> String {
    match room {
        RoomRef::DirectUid(other) => format!("@{}", other.as_str().trim_start_matches("uid")),
        RoomRef::Room(_) | RoomRef::Private(_) | RoomRef::Direct(_) => room.to_string(),
    }
}

impl FakeNode {
    /// Opens a connection, and closes the previous one.
    pub fn connect(&mut self) {
        self.disconnect();
        self.outgoing.push_back(ServerFrame::Connect(Connect {
            protocol: 1,
            server: "chat/0".to_owned(),
            node: "n1".to_owned(),
            time: MORNING,
            limits: chat_protocol::limits::Limits::CURRENT,
            secure: false,
            access: chat_protocol::accounts::Access::Open,
            tls: None,
            hint: None,
        }));
    }

    pub fn disconnect(&mut self) {
        self.members.clear();
        self.outgoing.clear();
    }

    /// Stores a message from Bob.
    pub fn receive_from_bob(&mut self, room: &str, text: &str) {
        let nonce = Nonce::parse(&format!("bob{}", self.seq)).unwrap();
        self.store("bob", room, text, nonce, None);
    }

    pub fn handle_request(&mut self, request: Request) {
        let Request { re, frame } = request;
        let changes = frame.is_write()
            || matches!(frame, ClientFrame::Join { .. } | ClientFrame::Leave { .. });
        if changes && std::mem::take(&mut self.is_busy) {
            let refusal = Refusal {
                retry_after_ms: Some(RETRY_AFTER_MS),
                ..Refusal::new(ErrorCode::RateLimited, "too much at once")
            };
            return self.respond(ServerFrame::Error(ErrorFrame::new(re, refusal)));
        }
        match frame {
            ClientFrame::UserJoin { .. } | ClientFrame::UserJoinWithDevice { .. } => {
                self.respond(ServerFrame::Session(Session {
                    re,
                    user: "alice".to_owned(),
                    uid: uid("alice"),
                    guest: true,
                    rank: Rank::Guest,
                    role: Role::User,
                    token: "token".to_owned(),
                    node: "n1".to_owned(),
                    rooms: Vec::new(),
                    former: None,
                    poll: None,
                    node_key: None,
                }))
            }
            ClientFrame::Join { room, since, .. } => self.handle_join(re, &label(&room), since),
            ClientFrame::Away { .. } => self.respond(done(re)),
            ClientFrame::Leave { room } => {
                self.members.remove(&label(&room));
                self.respond(done(re));
            }
            frame if frame.is_write() => self.handle_change(re, frame),
            ClientFrame::History { room, range, .. } => {
                self.handle_history(re, &label(&room), &range)
            }
            ClientFrame::Read { room, since } => {
                let log = self.rooms.entry(label(&room)).or_default();
                log.read.merge(&since);
                self.respond(done(re));
            }
            ClientFrame::Rooms => self.handle_rooms(re),
            ClientFrame::Who { room } => {
                self.respond(ServerFrame::UserListUpdate(UserListUpdate {
                    members: None,
                    re,
                    room: label(&room),
                    total: 2,
                    joined: Vec::new(),
                    left: Vec::new(),
                    users: Some(vec![user("alice"), user("bob")]),
                }))
            }
            ClientFrame::Search { .. } => self.respond(ServerFrame::Results(Results {
                re,
                messages: Vec::new(),
                more: false,
                indexed: None,
            })),
            ClientFrame::Ping => self.respond(ServerFrame::Pong(Pong {
                re,
                time: MORNING,
                stores: None,
            })),
            ClientFrame::Typing { room, .. } => {
                let room = label(&room);
                assert!(
                    room.starts_with('@') || self.members.contains(&room),
                    "writes in {room}, where one is not"
                );
            }
            _ => {
                let refusal = Refusal::new(ErrorCode::UnknownType, "no");
                self.respond(ServerFrame::Error(ErrorFrame::new(re, refusal)));
            }
        }
    }

    fn respond(&mut self, frame: ServerFrame) {
        self.outgoing.push_back(frame);
    }

    fn handle_join(&mut self, re: Option<Re>, room: &str, since: Option<VersionVector>) {
        self.members.insert(room.to_owned());
        let now = self.version_vector();
        let log = self.rooms.entry(room.to_owned()).or_default();
        let (messages, updates) =
            log.changes_since(since.as_ref().unwrap_or(&VersionVector::new()));
        let answer = Room {
            re,
            room: room.to_owned(),
            topic: log.topic.clone(),
            private: false,
            created: false,
            retention: None,
            total: 2,
            users: vec![user("alice"), user("bob")],
            messages,
            updates: if since.is_some() { updates } else { Vec::new() },
            more: false,
            since: now,
            read: log.read.clone(),
        };
        self.respond(ServerFrame::Room(Box::new(answer)));
    }

    fn handle_history(&mut self, re: Option<Re>, room: &str, range: &HistoryRange) {
        let now = self.version_vector();
        let log = self.rooms.entry(room.to_owned()).or_default();
        let of = |wanted: &dyn Fn(&Message) -> bool| {
            let messages = log.messages.iter().filter(|message| wanted(message));
            (messages.cloned().collect(), Vec::new())
        };
        let mut since = None;
        let (messages, updates) = match range {
            HistoryRange::Newest => of(&|_| true),
            HistoryRange::Before(ts) => of(&|message| message.ts < *ts),
            HistoryRange::After(ts) => of(&|message| message.ts > *ts),
            HistoryRange::UpTo(id) => {
                let last = log.messages.iter().find(|message| message.id == *id);
                let last = last.map_or(Ts(0), |message| message.ts);
                of(&|message| message.ts <= last)
            }
            HistoryRange::Since(held) => {
                since = Some(now);
                log.changes_since(held)
            }
        };
        let other = room.strip_prefix('@');
        self.respond(ServerFrame::History(History {
            re,
            room: room.to_owned(),
            with: other.map(|name| OtherSide {
                uid: uid(name),
                here: true,
            }),
            messages,
            updates,
            more: false,
            since,
        }));
    }

    fn handle_rooms(&mut self, re: Option<Re>) {
        let info = |(room, log): (&String, &RoomLog)| RoomInfo {
            room: room.clone(),
            topic: log.topic.clone(),
            total: 2,
            private: room.starts_with('@'),
            joined: self.members.contains(room),
            last: log.messages.last().map_or(Ts(0), |message| message.ts),
            unread: log.unread(),
            visited: false,
            own: false,
            user: None,
        };
        let rooms = self.rooms.iter().map(info).collect();
        self.respond(ServerFrame::Rooms(RoomList { re, rooms }));
    }

    /// Handles a write request, such as a message or an edit. Applies it only once, even if the client resends it.
    fn handle_change(&mut self, re: Option<Re>, frame: ClientFrame) {
        let (room, nonce) = match &frame {
            ClientFrame::Send { room, nonce, .. }
            | ClientFrame::Edit { room, nonce, .. }
            | ClientFrame::Delete { room, nonce, .. }
            | ClientFrame::React { room, nonce, .. }
            | ClientFrame::Topic { room, nonce, .. } => (label(room), nonce.clone().unwrap()),
            _ => unreachable!("{frame:?} changes nothing"),
        };
        if !room.starts_with('@') && !self.members.contains(&room) {
            let refusal = Refusal::new(ErrorCode::NotInRoom, format!("you are not in {room}"));
            return self.respond(ServerFrame::Error(ErrorFrame::new(re, refusal)));
        }
        if let ClientFrame::Send { text, reply_to, .. } = frame {
            return self.store("alice", &room, text.as_str(), nonce, Some((re, reply_to)));
        }
        if let Some(known) = self.done.get(&nonce) {
            let again = Done {
                re,
                ..known.clone()
            };
            return self.respond(ServerFrame::Ok(again));
        }
        self.seq += 1;
        let (ts, seq) = (ts_of(self.seq), self.seq);
        let place = chat_protocol::server::Place {
            ts,
            origin: origin(),
            seq,
        };
        self.done.insert(nonce, Done::at(None, place.clone()));
        let log = self.rooms.entry(room.clone()).or_default();
        let (answer, news) = match frame {
            ClientFrame::Topic { topic, .. } => {
                assert!(!room.starts_with('@'), "a conversation has no topic");
                log.topic.clone_from(&topic);
                let changed = |re| {
                    ServerFrame::Topic(TopicChanged {
                        re,
                        room: room.clone(),
                        topic: topic.clone(),
                        user: "alice".to_owned(),
                        ts,
                        origin: origin(),
                        seq,
                    })
                };
                (changed(re), changed(None))
            }
            change => {
                let id = log.change(&change, ts);
                log.changed.insert(seq, id.clone());
                let update = ServerFrame::MessageUpdate(log.update(seq, &id));
                (ServerFrame::Ok(Done::at(re, place)), update)
            }
        };
        self.respond_and_broadcast(answer, news, &room);
    }

    fn store(
        &mut self,
        from: &str,
        room: &str,
        text: &str,
        nonce: Nonce,
        asked: Option<(Option<Re>, Option<MessageId>)>,
    ) {
        let id = MessageId::new(&uid(from), &nonce);
        let log = self.rooms.entry(room.to_owned()).or_default();
        let known = log
            .messages
            .iter()
            .find(|message| message.id == id)
            .cloned();
        let is_new = known.is_none();
        let (re, reply_to) = asked.clone().unwrap_or_default();
        let message = known.unwrap_or_else(|| {
            self.seq += 1;
            Message {
                room: room.to_owned(),
                id,
                from: from.to_owned(),
                uid: uid(from),
                ts: ts_of(self.seq),
                origin: origin(),
                seq: self.seq,
                text: Some(text.to_owned()),
                nonce,
                reply_to,
                edited: None,
                deleted: false,
                reactions: BTreeMap::new(),
                late: false,
            }
        });
        let sent = ServerFrame::Sent(Sent {
            re,
            nonce: message.nonce.clone(),
            room: room.to_owned(),
            id: message.id.clone(),
            ts: message.ts,
            origin: message.origin.clone(),
            seq: message.seq,
            copies: 1,
        });
        if is_new {
            let log = self.rooms.entry(room.to_owned()).or_default();
            log.messages.push(message.clone());
        }
        match (asked, is_new) {
            (Some(_), true) => {
                self.respond_and_broadcast(sent, ServerFrame::NewMessage(message), room)
            }
            (Some(_), false) => self.respond(sent),
            (None, _) if self.is_member(room) => self.respond(ServerFrame::NewMessage(message)),
            (None, _) => {}
        }
    }

    /// Sends the response and the broadcast. Their order alternates, because a client must accept both orders.
    fn respond_and_broadcast(&mut self, answer: ServerFrame, news: ServerFrame, room: &str) {
        let news = self.is_member(room).then_some(news);
        if self.seq.is_multiple_of(2) {
            self.outgoing.push_back(answer);
            self.outgoing.extend(news);
        } else {
            self.outgoing.extend(news);
            self.outgoing.push_back(answer);
        }
    }

    fn is_member(&self, room: &str) -> bool {
        room.starts_with('@') || self.members.contains(room)
    }

    fn version_vector(&self) -> VersionVector {
        [(origin(), self.seq)].into_iter().collect()
    }
}

fn done(re: Option<Re>) -> ServerFrame {
    ServerFrame::Ok(Done {
        re,
        ..Done::default()
    })
}

fn ts_of(seq: Seq) -> Ts {
    Ts(MORNING.0 + i64::try_from(seq).unwrap())
}

impl RoomLog {
    /// Returns the messages and changes that are new to a client with the version vector `held`.
    fn changes_since(&self, held: &VersionVector) -> (Vec<Message>, Vec<MessageUpdate>) {
        let covers = |seq| held.covers(&origin(), seq);
        let messages = self.messages.iter().filter(|message| !covers(message.seq));
        let changed = self.changed.iter().filter(|(seq, _)| !covers(**seq));
        let changed = changed.map(|(seq, id)| self.update(*seq, id));
        (messages.cloned().collect(), changed.collect())
    }

    fn update(&self, seq: Seq, id: &MessageId) -> MessageUpdate {
        let message = self.messages.iter().find(|message| message.id == *id);
        let message = message.unwrap();
        MessageUpdate {
            room: message.room.clone(),
            id: id.clone(),
            ts: ts_of(seq),
            origin: Origin::clone(&message.origin),
            seq,
            text: message.text.clone().filter(|_| message.edited.is_some()),
            edited: message.edited,
            deleted: message.deleted,
            reactions: Some(message.reactions.clone()),
        }
    }

    fn change(&mut self, change: &ClientFrame, ts: Ts) -> MessageId {
        let (ClientFrame::Edit { id, .. }
        | ClientFrame::Delete { id, .. }
        | ClientFrame::React { id, .. }) = change
        else {
            unreachable!("{change:?} changes no message");
        };
        let mut messages = self.messages.iter_mut();
        let message = messages.find(|message| message.id == *id);
        let message = message.expect("only what is there is changed");
        assert!(!message.deleted, "what is deleted is changed: {change:?}");
        match change {
            ClientFrame::Edit { text, .. } => {
                message.text = Some(text.as_str().to_owned());
                message.edited = Some(ts);
            }
            ClientFrame::React {
                emoji, on: true, ..
            } => {
                let names = message.reactions.entry(emoji.clone()).or_default();
                assert!(names.is_empty(), "reacts twice");
                names.push("alice".to_owned());
            }
            ClientFrame::React { emoji, .. } => {
                message
                    .reactions
                    .remove(emoji)
                    .expect("takes back what is there");
            }
            _ => {
                (message.deleted, message.text, message.edited) = (true, None, None);
                message.reactions.clear();
            }
        }
        id.clone()
    }

    fn unread(&self) -> u32 {
        let of_others = self
            .messages
            .iter()
            .filter(|message| message.uid != uid("alice"));
        let unread = of_others.filter(|message| !self.read.covers(&message.origin, message.seq));
        u32::try_from(unread.count()).unwrap()
    }

    /// Returns the texts of the given user's messages, except deleted ones.
    pub fn texts_by(&self, who: &Uid) -> Vec<&str> {
        let messages = self.messages.iter().filter(|message| message.uid == *who);
        messages
            .filter_map(|message| message.text.as_deref())
            .collect()
    }
}
