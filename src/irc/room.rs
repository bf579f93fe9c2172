//! The state of a channel or a direct conversation on one connection.

use std::collections::{BTreeMap, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;

use chat_protocol::server::Message;
use chat_protocol::{MessageId, Origin, RoomRef, Seq, Ts, Uid, VersionVector};

use super::names::target_of;
use super::render::quote;
use super::roster::{People, Roster};

/// Maximum messages of a room that a connection remembers. It asks the node about older ones.
const RECENT_MAX: usize = 200;

/// For each emoji, the names of the people who have reacted with it.
pub type Reactions = BTreeMap<String, Vec<String>>;

#[derive(Debug)]
pub struct Room {
    pub id: RoomRef,
    /// The room as frames name it.
    pub label: Box<str>,
    /// All names of a renamed room, the present one first.
    pub names: Box<[String]>,
    pub is_archived: bool,
    /// Whether the client has got its `JOIN`. Until then, it gets no line of the channel.
    pub is_shown: bool,
    pub topic: Box<str>,
    /// The time of the last change of the topic that the client has got.
    pub topic_ts: Ts,
    pub roster: Roster,
    pub managers: Vec<Uid>,
    /// The events that the client has got.
    pub seen: VersionVector,
    /// The time of the newest of these events.
    pub last_ts: Ts,
    /// Set while the room's events come from the log and not live. It covers the live events that were skipped.
    pub backlog: Option<Box<VersionVector>>,
    /// How many pages have brought nothing of the backlog.
    pub stalls: u8,
    /// Whether others may have written since the read marker last moved.
    pub has_unread: bool,
    /// Whether the client has got messages since the last `PING`.
    pub is_unconfirmed: bool,
    /// The time of the oldest message that the user has read back to.
    pub read_back_to: Option<Ts>,
    recent: VecDeque<Arc<KnownMessage>>,
    /// The log of the newest messages in `recent`, and how many in a row came from it.
    run: Option<(Origin, usize)>,
}

/// A message with only the start of its text. Updates name no author, and have all reactions and not the changed one.
#[derive(Clone, Debug)]
pub struct KnownMessage {
    /// Each live message is compared with all recent ones, which a number makes fast.
    id_hash: u64,
    pub id: MessageId,
    pub from: Box<str>,
    /// Stands before the replies to the message. It is empty once the message is deleted or has expired.
    pub quote: Box<str>,
    /// Whether the message was fetched for a reply, and not shown.
    pub is_only_quoted: bool,
    pub ts: Ts,
    pub edited: Option<Ts>,
    pub deleted: bool,
    pub reactions: Option<Arc<Reactions>>,
}

impl KnownMessage {
    pub fn of(message: &Message) -> Arc<KnownMessage> {
        let reactions = Some(&message.reactions).filter(|reactions| !reactions.is_empty());
        Arc::new(KnownMessage {
            id_hash: hash(&message.id),
            id: message.id.clone(),
            from: message.from.as_str().into(),
            quote: quote(&message.id, message.text.as_deref().unwrap_or_default()).into(),
            is_only_quoted: false,
            ts: message.ts,
            edited: message.edited,
            deleted: message.deleted,
            reactions: reactions.cloned().map(Arc::new),
        })
    }
}

impl Room {
    pub fn new(id: RoomRef, label: &str, people: Arc<People>) -> Room {
        Room {
            is_shown: id.is_direct(),
            id,
            label: label.into(),
            names: Box::default(),
            is_archived: false,
            topic: Box::default(),
            topic_ts: Ts(0),
            roster: Roster::new(people),
            managers: Vec::new(),
            seen: VersionVector::new(),
            last_ts: Ts(0),
            backlog: None,
            stalls: 0,
            has_unread: true,
            is_unconfirmed: false,
            read_back_to: None,
            recent: VecDeque::new(),
            run: None,
        }
    }

    /// Returns the channel's name, or the other person's nick.
    pub fn target(&self) -> String {
        target_of(&self.label)
    }

    pub fn is_private(&self) -> bool {
        matches!(self.id, RoomRef::Private(_))
    }

    /// Returns whether a live event is the client's next one. If the room has a backlog, the event joins it.
    pub fn accepts(&mut self, origin: &Origin, seq: Seq) -> bool {
        if let Some(backlog) = &mut self.backlog {
            backlog.advance(origin, seq);
            return false;
        }
        !self.seen.covers(origin, seq)
    }

    pub fn advance(&mut self, origin: &Origin, seq: Seq, ts: Ts) {
        self.seen.advance(origin, seq);
        self.last_ts = self.last_ts.max(ts);
    }

    pub fn known(&self, id: &MessageId) -> Option<&Arc<KnownMessage>> {
        self.position(id, hash(id)).map(|at| &self.recent[at])
    }

    /// Returns whether the client has got `earlier` right before `later`.
    pub fn is_above(&self, earlier: &MessageId, later: &MessageId) -> bool {
        let above = self
            .position(later, hash(later))
            .and_then(|at| at.checked_sub(1));
        above.is_some_and(|at| self.recent[at].id == *earlier && !self.recent[at].is_only_quoted)
    }

    /// Remembers a new message. Returns false if the connection knows it already.
    pub fn remember(&mut self, message: &Arc<KnownMessage>) -> bool {
        if self.position(&message.id, message.id_hash).is_some() {
            return false;
        }
        self.run = None;
        self.push(message);
        true
    }

    /// Like [`Room::remember`], for the next message of a log. A message comes twice only from two logs, so the search
    /// is spared while all recent messages are from this one.
    pub fn remember_next(&mut self, message: &Arc<KnownMessage>, origin: &Origin) -> bool {
        let run = self.run.as_ref().filter(|(last, _)| last == origin);
        let length = run.map_or(0, |(_, length)| *length);
        if length < self.recent.len() && self.position(&message.id, message.id_hash).is_some() {
            return false;
        }
        match &mut self.run {
            Some((_, run)) if length > 0 => *run = (length + 1).min(RECENT_MAX),
            run => *run = Some((origin.clone(), 1)),
        }
        self.push(message);
        true
    }

    fn push(&mut self, message: &Arc<KnownMessage>) {
        if self.recent.len() == RECENT_MAX {
            self.recent.pop_front();
        } else if self.recent.len() == self.recent.capacity() {
            let more = self.recent.len().max(4).min(RECENT_MAX - self.recent.len());
            self.recent.reserve_exact(more);
        }
        self.recent.push_back(Arc::clone(message));
    }

    /// Remembers a message in this state, in place of an earlier state.
    pub fn replace(&mut self, message: Arc<KnownMessage>) {
        match self.position(&message.id, message.id_hash) {
            Some(at) => self.recent[at] = message,
            None => drop(self.remember(&message)),
        }
    }

    /// Forgets the texts of the messages from before this time, or of all.
    pub fn forget_quotes(&mut self, before: Option<Ts>) {
        for known in &mut self.recent {
            if !known.quote.is_empty() && before.is_none_or(|before| known.ts < before) {
                Arc::make_mut(known).quote = Box::default();
            }
        }
    }

    fn position(&self, id: &MessageId, id_hash: u64) -> Option<usize> {
        let mut recent = self.recent.iter();
        recent.rposition(|known| known.id_hash == id_hash && known.id == *id)
    }
}

fn hash(id: &MessageId) -> u64 {
    let mut hasher = DefaultHasher::new();
    id.hash(&mut hasher);
    hasher.finish()
}

/// Returns whether the vector covers the message, also by its entry for retired logs.
pub fn covers(vector: &VersionVector, message: &Message) -> bool {
    vector.covers(&message.origin, message.seq) || vector.has_retired(message.ts)
}
