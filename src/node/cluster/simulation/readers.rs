//! Simulated users who read one room. A reader who switches nodes gives the new node only the version vector `since`,
//! which says which events the reader already has.

use std::collections::BTreeMap;
use std::time::Duration;

use chat_protocol::server::{Message, MessageUpdate};
use chat_protocol::{MessageId, RoomKey, VersionVector};

use crate::store::{Committed, Outcome, Reader as StoreReader};

/// Number of missed messages that a reader fetches at once.
const PAGE_MESSAGES: usize = 7;

/// The state of a reader's connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReaderState {
    Disconnected,
    /// Connected to a node, from which the reader still has to fetch missed events.
    CatchingUp(usize),
    /// Connected to a node, which sends each event that it commits.
    Live(usize),
}

pub struct Reader {
    pub room: RoomKey,
    pub since: VersionVector,
    pub messages: BTreeMap<MessageId, Message>,
    pub state: ReaderState,
    pub moves_at: Duration,
    /// Errors in what the nodes have sent to this reader.
    pub violations: Vec<String>,
}

impl Reader {
    pub fn new(room: RoomKey) -> Reader {
        Reader {
            room,
            since: VersionVector::new(),
            messages: BTreeMap::new(),
            state: ReaderState::Disconnected,
            moves_at: Duration::ZERO,
            violations: Vec::new(),
        }
    }

    /// Fetches one page of missed events. After the last page, the reader gets each new event as soon as the node has
    /// committed it.
    pub fn take_page(&mut self, node: usize, store: &StoreReader, published: &VersionVector) {
        let before = self.since.clone();
        let page = store
            .since(&self.room, &self.since, PAGE_MESSAGES, published)
            .unwrap();
        for message in page.messages {
            self.take_missed(message, store, &before, published);
        }
        for update in &page.updates {
            self.apply_update(update);
        }
        if !page.since.includes(&self.since) {
            self.violations
                .push("a page took back what the reader held".to_owned());
        }
        self.since = page.since;
        self.state = if page.more {
            ReaderState::CatchingUp(node)
        } else {
            self.refresh_messages(store);
            ReaderState::Live(node)
        };
    }

    /// Reloads all displayed messages, because the reader may have missed reactions. If a reaction reached the previous
    /// node before the message did, that node could not deliver the reaction, but marked it as seen in the reader's
    /// version vector. Catching up on the new node therefore skips the reaction too.
    fn refresh_messages(&mut self, store: &StoreReader) {
        let shown: Vec<MessageId> = self.messages.keys().cloned().collect();
        for message in shown.iter().filter_map(|id| store.message(id).unwrap()) {
            self.merge_message(message);
        }
    }

    /// Applies a message from a page of missed events. Records a violation if the reader already has the same message
    /// unchanged.
    fn take_missed(
        &mut self,
        message: Message,
        store: &StoreReader,
        before: &VersionVector,
        published: &VersionVector,
    ) {
        if let Some(known) = self.messages.get(&message.id) {
            let same_place = known.origin == message.origin && known.seq == message.seq;
            let news = sort_key(&message) < sort_key(known)
                || has_changed(store, &message.id, before, published);
            let changed = same_place && known != &message;
            if !news && !changed {
                self.violations
                    .push(format!("{} was shown twice in one place", message.id));
            }
        }
        self.merge_message(message);
    }

    /// Handles a live event, which the node has just committed.
    pub fn take_live(&mut self, committed: &Committed) {
        let event = &committed.event;
        if event.room != self.room {
            return;
        }
        match &committed.outcome {
            Outcome::Message(message) => {
                let known = self.messages.get(&message.id);
                // The reader may already have this event from another node, which stored it before this node did. Such
                // a duplicate is not an error.
                let held = self.since.covers(&event.origin, event.seq);
                if !held && known.is_some_and(|known| sort_key(known) == sort_key(message)) {
                    self.violations
                        .push(format!("{} was shown twice in one place", message.id));
                }
                self.merge_message(message.clone());
            }
            Outcome::Moved(message) => self.merge_message(message.clone()),
            Outcome::Updated { view, .. } => {
                // A client ignores updates of messages that it does not know.
                if self.messages.contains_key(&view.id) {
                    self.merge_message(view.clone());
                }
            }
            Outcome::Early(update) => self.apply_update(update),
            Outcome::Topic | Outcome::Hidden => {}
        }
        self.since.advance(&event.origin, event.seq);
    }

    /// Applies an edit or deletion. The node may lack the message itself, which the reader has from another node.
    fn apply_update(&mut self, update: &MessageUpdate) {
        let Some(mut message) = self.messages.get(&update.id).cloned() else {
            return;
        };
        message.apply(update);
        self.merge_message(message);
    }

    /// Merges a new version of a message into the reader's copy, as clients do. The smaller of the two sort keys
    /// `(ts, origin)` is kept, and a deleted message stays deleted. Everything else comes from the new version.
    fn merge_message(&mut self, mut message: Message) {
        // Ignore the `late` flag, which says that a message reached its node long after it was written. A message may
        // arrive in time at one node and late at another.
        message.late = false;
        if let Some(known) = self.messages.get(&message.id) {
            if sort_key(known) < sort_key(&message) {
                message.ts = known.ts;
                message.seq = known.seq;
                message.origin = known.origin.clone();
            }
            if known.deleted {
                let reply_to = message.reply_to.take();
                message = Message {
                    reply_to,
                    ts: message.ts,
                    seq: message.seq,
                    origin: message.origin,
                    ..known.clone()
                };
            }
        }
        self.messages.insert(message.id.clone(), message);
    }
}

fn sort_key(message: &Message) -> (i64, String) {
    (message.ts.0, message.origin.as_str().to_owned())
}

/// Returns whether the node has an event about the message that the reader did not have yet. `before` is the reader's
/// version vector from before the current page.
fn has_changed(
    store: &StoreReader,
    id: &MessageId,
    before: &VersionVector,
    published: &VersionVector,
) -> bool {
    published.iter().any(|(origin, to)| {
        let from = before.get(origin);
        from < to && {
            let events = store
                .events_after(origin, from, (to - from) as usize, usize::MAX)
                .unwrap();
            events
                .iter()
                .any(|event| event.message_id().as_ref() == Some(id))
        }
    })
}
