//! A channel is a ring buffer of the newest encoded frames for one room or one user, together with its subscribers.
//!
//! A lock is held only to push or read frames that are already encoded, never across an `.await`.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::task::Poll;

use futures_util::task::AtomicWaker;

use super::ring::{Cursor, Line, Reach, Ring};
use super::subscriptions::SubscriptionId;
use crate::node::lock::lock;
use crate::protocol::names::PRIVATE_PREFIX;
use crate::protocol::{RoomName, Uid, VersionVector};

/// Identifies a channel, which is the ring buffer of the newest frames for one room or one user.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ChannelKey {
    /// The frames of a room that is not private. They are the same for all users in the room.
    Room(RoomName),
    /// The frames of a private room, for the members who see this room under the name `label`.
    Private { room: RoomName, label: RoomName },
    /// Frames for all sessions of one user: direct conversations, moved read markers, changed names, and notices about
    /// the user's account.
    Personal(Uid),
}

impl ChannelKey {
    /// Returns the room of the channel; `None` for a user's own channel.
    pub fn room(&self) -> Option<&RoomName> {
        match self {
            ChannelKey::Room(room) | ChannelKey::Private { room, .. } => Some(room),
            ChannelKey::Personal(_) => None,
        }
    }

    /// Returns the room's name as the readers of the channel see it; `None` for a user's own channel.
    pub fn room_label(&self) -> Option<String> {
        match self {
            ChannelKey::Room(room) => Some(room.to_string()),
            ChannelKey::Private { label, .. } => Some(format!("{PRIVATE_PREFIX}{label}")),
            ChannelKey::Personal(_) => None,
        }
    }
}

/// A ring buffer of the newest frames for one room or one user, and the connections that read it.
#[derive(Debug)]
pub struct Channel {
    pub key: ChannelKey,
    ring: Mutex<Ring>,
    subscribers: Mutex<Vec<Arc<Subscriber>>>,
}

/// One connection that reads the channel. It belongs to a client, or to a web bridge.
#[derive(Debug)]
pub struct Subscriber {
    signal: Arc<Signal>,
    /// This subscription's index in the connection's list of subscriptions.
    id: SubscriptionId,
    /// True from the time the connection is notified of new frames until it starts to read them. While true, further
    /// frames trigger no notification.
    is_notified: AtomicBool,
}

/// Wakes a connection's task, and collects the subscriptions that have frames to read.
#[derive(Debug, Default)]
pub struct Signal {
    ready: Mutex<Vec<SubscriptionId>>,
    task: AtomicWaker,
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
    pub fn push_stored(&self, lines: impl IntoIterator<Item = Line>, held: &Arc<VersionVector>) {
        lock(&self.ring).push_stored(lines, held);
        self.wake_subscribers();
    }

    /// Adds a frame that is not stored in the log, such as a typing notice, and wakes the readers.
    pub fn push_passing(&self, line: Line) {
        lock(&self.ring).push_passing(line);
        self.wake_subscribers();
    }

    /// Passes frames from the ring buffer to `take`, beginning at `cursor`, and moves the cursor past them. Stops once
    /// `take` has received `budget` bytes or more.
    pub fn read(&self, cursor: &mut Cursor, budget: usize, take: impl FnMut(&Line)) -> Reach {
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

    /// Adds a reader, without notifying it of the frames that are already in the ring buffer.
    pub fn enter(&self, signal: &Arc<Signal>, id: SubscriptionId) -> Arc<Subscriber> {
        let subscriber = Arc::new(Subscriber {
            signal: Arc::clone(signal),
            id,
            is_notified: AtomicBool::new(false),
        });
        lock(&self.subscribers).push(Arc::clone(&subscriber));
        subscriber
    }

    pub fn leave(&self, subscriber: &Arc<Subscriber>) {
        let mut subscribers = lock(&self.subscribers);
        if let Some(at) = subscribers
            .iter()
            .position(|other| Arc::ptr_eq(other, subscriber))
        {
            subscribers.swap_remove(at);
        }
    }

    pub fn wake_subscribers(&self) {
        for subscriber in lock(&self.subscribers).iter() {
            subscriber.tell();
        }
    }
}

impl Subscriber {
    /// Notifies the connection that it has frames to read, unless it was already notified.
    pub fn tell(&self) {
        if !self.is_notified.swap(true, Ordering::AcqRel) {
            lock(&self.signal.ready).push(self.id);
            self.signal.task.wake();
        }
    }

    /// Re-arms the notification, so that the next new frame wakes the connection again. Call it before reading, so that
    /// the connection misses no frame that arrives while it reads.
    pub fn begin(&self) {
        self.is_notified.store(false, Ordering::Release);
    }
}

impl Signal {
    /// Waits until a subscription has frames to read. [`Signal::take`] then returns that subscription.
    pub async fn woken(&self) {
        poll_fn(|context| {
            self.task.register(context.waker());
            match lock(&self.ready).is_empty() {
                true => Poll::Pending,
                false => Poll::Ready(()),
            }
        })
        .await;
    }

    /// Moves the subscriptions that have frames to read into the caller's queue.
    pub fn take(&self, due: &mut VecDeque<SubscriptionId>) {
        due.extend(lock(&self.ready).drain(..));
    }
}
