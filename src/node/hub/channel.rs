//! A channel is a ring buffer of the newest encoded frames for one room or one user, together with its subscribers.
//!
//! A lock is held only to push or read frames that are already encoded, never across an `.await`.

use std::future::poll_fn;
use std::sync::{Arc, Mutex};
use std::task::Poll;

// Programs import `lock` from here, its former place.
pub use chat_common::lock::lock;
use chat_protocol::names::PRIVATE_PREFIX;
use chat_protocol::{RoomName, Uid, VersionVector};
use futures_util::task::AtomicWaker;
use smallvec::SmallVec;

use super::ring::{Cursor, Reach, Ring, RingLine};
use super::subscriptions::SubscriptionId;

/// Identifies a channel.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ChannelKey {
    /// The frames of an open room, for the readers who know it by its name in the log.
    Room(RoomName),
    /// The frames of a private or a renamed room, for the readers who see it under the same label. The `Arc` keeps the
    /// key small, because every session has several keys.
    Private(Arc<LabelledRoom>),
    /// Frames for all sessions of one user: direct conversations, moved read markers, changed names, and notices about
    /// the user's account.
    Personal(Uid),
}

/// A room, and the name under which some of its readers see it.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LabelledRoom {
    pub room: RoomName,
    pub label: RoomName,
}

impl ChannelKey {
    pub fn private(room: RoomName, label: RoomName) -> ChannelKey {
        ChannelKey::Private(Arc::new(LabelledRoom { room, label }))
    }

    /// Returns the key for the readers who know an open room by `name`.
    pub(crate) fn open(room: &RoomName, name: &RoomName) -> ChannelKey {
        if room == name {
            ChannelKey::Room(room.clone())
        } else {
            ChannelKey::private(room.clone(), name.as_open_label())
        }
    }

    pub(crate) fn is_of_private_room(&self) -> bool {
        matches!(self, ChannelKey::Private(channel) if channel.label.open_label().is_none())
    }

    /// Returns the room of the channel; `None` for a user's own channel.
    pub fn room(&self) -> Option<&RoomName> {
        match self {
            ChannelKey::Room(room) => Some(room),
            ChannelKey::Private(private) => Some(&private.room),
            ChannelKey::Personal(_) => None,
        }
    }

    /// Returns the room's name as the readers of the channel see it; `None` for a user's own channel.
    pub fn room_label(&self) -> Option<String> {
        match self {
            ChannelKey::Room(room) => Some(room.to_string()),
            ChannelKey::Private(private) => Some(match private.label.open_label() {
                Some(name) => name.to_owned(),
                None => format!("{PRIVATE_PREFIX}{}", private.label),
            }),
            ChannelKey::Personal(_) => None,
        }
    }
}

/// A ring buffer of the newest frames for one room or one user, and the connections that read it.
#[derive(Debug)]
pub struct Channel {
    pub key: ChannelKey,
    ring: Mutex<Ring>,
    /// The first subscriber is stored inline, because every online user has a channel, and most have one device.
    subscribers: Mutex<SmallVec<Subscriber, 1>>,
}

/// One connection that reads the channel. It belongs to a client, or to a web bridge.
#[derive(Debug)]
struct Subscriber {
    signal: Arc<Signal>,
    /// This subscription's index in the connection's list of subscriptions.
    id: SubscriptionId,
}

/// Wakes a connection's task, and queues the connection's subscriptions that have lines to read.
#[derive(Debug, Default)]
pub struct Signal {
    /// Each subscription is in this queue at most once. A short queue is stored inline, because an idle connection is
    /// not in the processor's cache, and each further allocation would cost every delivery a cache miss.
    ready: Mutex<SmallVec<SubscriptionId, 2>>,
    pub(crate) task: AtomicWaker,
}

impl Channel {
    pub fn new(key: ChannelKey) -> Channel {
        Channel {
            key,
            ring: Mutex::default(),
            subscribers: Mutex::default(),
        }
    }

    /// Adds the frames of committed events, and wakes the readers. `held` is the version vector of all published
    /// events, including these.
    pub fn push_stored(
        &self,
        lines: impl IntoIterator<Item = RingLine>,
        held: &Arc<VersionVector>,
    ) {
        lock(&self.ring).push_stored(lines, held);
        self.wake_subscribers();
    }

    /// Adds a frame that is not stored in the log, such as a typing notice, and wakes the readers.
    pub fn push_passing(&self, line: RingLine) {
        lock(&self.ring).push_passing(line);
        self.wake_subscribers();
    }

    /// Passes frames from the ring buffer to `take`, beginning at `cursor`, and moves the cursor past them. Stops once
    /// `take` has received `budget` bytes or more.
    pub fn read(&self, cursor: &mut Cursor, budget: usize, take: impl FnMut(&RingLine)) -> Reach {
        lock(&self.ring).read(cursor, budget, take)
    }

    /// Returns the index that the next frame will get.
    pub fn end(&self) -> u64 {
        lock(&self.ring).end()
    }

    /// Returns the number of connections that read the channel.
    pub fn readers(&self) -> usize {
        lock(&self.subscribers).len()
    }

    /// Adds a reader, without notifying it of the lines that are already in the ring buffer.
    pub fn subscribe(&self, signal: &Arc<Signal>, id: SubscriptionId) {
        let signal = Arc::clone(signal);
        lock(&self.subscribers).push(Subscriber { signal, id });
    }

    /// Removes the reader that has this signal.
    pub fn unsubscribe(&self, signal: &Arc<Signal>) {
        let mut subscribers = lock(&self.subscribers);
        let is_leaving = |subscriber: &Subscriber| Arc::ptr_eq(&subscriber.signal, signal);
        if let Some(at) = subscribers.iter().position(is_leaving) {
            subscribers.swap_remove(at);
        }
    }

    pub fn wake_subscribers(&self) {
        for Subscriber { signal, id } in lock(&self.subscribers).iter() {
            signal.push(*id);
        }
    }
}

impl Signal {
    /// Waits until [`Signal::pop`] can return a subscription.
    pub async fn woken(&self) {
        poll_fn(|context| {
            self.task.register(context.waker());
            if lock(&self.ready).is_empty() {
                Poll::Pending
            } else {
                Poll::Ready(())
            }
        })
        .await;
    }

    /// Queues a subscription that has lines to read, and wakes the task, unless the subscription is queued already.
    pub fn push(&self, id: SubscriptionId) {
        let mut ready = lock(&self.ready);
        if !ready.contains(&id) {
            ready.push(id);
            drop(ready);
            self.task.wake();
        }
    }

    /// Moves a subscription to the front of the queue, because the connection has read only a part of its lines.
    pub fn push_front(&self, id: SubscriptionId) {
        let mut ready = lock(&self.ready);
        ready.retain(|other| *other != id);
        ready.insert(0, id);
    }

    /// Takes the first subscription from the queue. Call this before reading its lines: a line that arrives during the
    /// read then queues the subscription again.
    pub fn pop(&self) -> Option<SubscriptionId> {
        let mut ready = lock(&self.ready);
        (!ready.is_empty()).then(|| ready.remove(0))
    }
}
