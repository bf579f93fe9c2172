//! The store's input and output: new events, their receipts, and committed events with their visible effects.

use std::sync::Arc;
use std::time::Instant;

use chat_protocol::server::{Message, MessageUpdate, Place};
use chat_protocol::{
    Body, Event, MessageId, Nonce, Origin, RoomKey, Ts, Uid, UserName, VersionVector,
};
use tokio::sync::mpsc;

/// An event that a user of this node creates in a room, before it is stored.
#[derive(Clone, Debug)]
pub struct NewEvent {
    pub room: RoomKey,
    pub uid: Uid,
    /// The name that the user has when the event is created.
    pub name: UserName,
    /// A client-chosen id for deduplication. If a user sends a second message with the same nonce, the store treats it
    /// as a retry and does not store it. Updates (edits, deletions, reactions and topics) are deduplicated in the same
    /// way, but separately, so a message and an update may share a nonce.
    pub nonce: Nonce,
    pub body: Body,
    /// The time of the newest event that the client has seen in the room. The new event gets a later time, so that a
    /// reply always sorts after the message that it answers. The store ignores `after` if it is more than 10 s in the
    /// future.
    pub after: Option<Ts>,
}

/// The store's answer to a new event. The store gives this answer only when the event is on stable storage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WriteReceipt {
    /// The position of the event in its log.
    pub place: Place,
    /// The message that the event created or changed. For a topic event, which has no message, the id consists of the
    /// event's `uid` and `nonce`.
    pub id: MessageId,
    /// The room of the event. If the client has sent this event before, this is the room of the stored one.
    pub room: RoomKey,
    /// Whether the client has sent this event before. If so, the store does not store it again, and the other fields
    /// describe the event that was stored the first time.
    pub repeated: bool,
}

/// An event and its visible effect. The writer creates this value before the commit, but publishes it only after the
/// commit, when the event is on stable storage.
#[derive(Clone, Debug)]
pub struct Committed {
    /// The event as it is stored.
    pub event: Arc<Event>,
    /// The event's effect on the room.
    pub outcome: Outcome,
    /// True if a client of this node sent the event, false if it came from a peer.
    pub local: bool,
    /// When the store received the event. The delivery latency is measured from this time.
    pub received_at: Instant,
}

/// Sends this node's events to peers while the local disk still writes them, so that all disks write at the same time.
/// The mesh, which links the nodes, implements this with `EarlyPush`. An implementation must not show the events to
/// users, because users see committed events only.
pub trait BeforeCommit: Send + Sync + 'static {
    /// Returns whether any peer can receive events before their commit.
    fn is_wanted(&self) -> bool;

    /// Receives this node's events of the transaction that is about to be committed, in order. The writer's
    /// thread calls this and waits for it, so it must not block.
    fn written(&self, events: Vec<Arc<Event>>);
}

/// The visible effect of an event. The `room` field of each contained message or update holds a [`RoomKey`] as a
/// string. For a direct conversation, the node must replace it with the partner's name before sending it to a client.
#[derive(Clone, Debug, PartialEq)]
pub enum Outcome {
    /// A message that is new to this node. Edits and other updates that arrived before it are already applied.
    Message(Message),
    /// A duplicate of a message that this node already has, but accepted earlier by another node. The message moves to
    /// the duplicate's earlier position in the history.
    Moved(Message),
    /// A message changed; `view` is the whole message after the change.
    Updated {
        /// The kind of change.
        kind: UpdateKind,
        /// The message after the change.
        view: Message,
    },
    /// An edit or deletion of a message that this node does not have yet. Clients that have read the message on another
    /// node still need to be told about it.
    Early(MessageUpdate),
    /// The event's topic becomes the room's topic.
    Topic,
    /// Users see nothing: the event is a duplicate, a reaction whose message is missing, or an update that a
    /// later one overrides.
    Hidden,
}

/// The part of a message that changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UpdateKind {
    /// The text has changed.
    Edit,
    /// The message was deleted.
    Delete,
    /// A reaction was added or removed.
    Reactions,
}

/// The result of storing events from a peer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ingested {
    /// The highest `seq` that this node now has, for each log that the passed events came from.
    pub held: VersionVector,
    /// The logs that have a gap on this node: the store skipped their events because earlier ones are missing. The
    /// caller must fetch the missing events from a peer, beginning after the last `seq` in `held`.
    pub gaps: Vec<Origin>,
    /// Whether the peer has events that this store wrote but has since lost, because this node's disk was restored or
    /// rolled back. If so, the caller must call [`Store::begin_new_origin`](crate::store::Store::begin_new_origin), so that no
    /// new event reuses the `seq` of a lost one.
    pub own_ahead: bool,
    /// Number of events that this call has stored.
    pub stored: usize,
}

/// The committed events in commit order, one transaction at a time.
///
/// The channel is bounded: if nobody reads from it, the store soon stops writing.
#[derive(Debug)]
pub struct Commits(pub(crate) mpsc::Receiver<Vec<Committed>>);

impl Commits {
    /// Returns the next transaction's events; `None` once the store is closed.
    pub async fn next(&mut self) -> Option<Vec<Committed>> {
        self.0.recv().await
    }

    /// Returns the next transaction's events if they are ready.
    pub fn try_next(&mut self) -> Option<Vec<Committed>> {
        self.0.try_recv().ok()
    }
}
