//! Delivers committed events to the connections that read each room.
//!
//! This module owns the channels, and the version vector of the events that were published in them. A version vector
//! contains, for each node's log, the highest sequence number. Two invariants hold:
//!
//! - Messages come only from the store, after the commit, so no restart can take back a message that a client has seen.
//! - A new reader gets every event exactly once. It reads the events that the published version vector covers from the
//!   log, and all later ones from the ring buffer. To guarantee this, [`Hub::enter`] reads the vector and the end of
//!   the buffer under one lock.
//!
//! Reading order: [`ring`] (the ring buffer), [`channel`] (a ring buffer and its readers), [`subscriptions`] (the
//! channels that one connection reads), [`render`] (converts events to frames). `publish` passes the
//! commits to this module, and `replay` reads the log for readers that have fallen behind.

pub mod channel;
pub mod render;
pub mod ring;
pub mod subscriptions;

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

pub use channel::{Channel, ChannelKey, Signal};
pub use chat_common::lock::lock;
use chat_protocol::{RoomName, ServerFrame, VersionVector};
pub use ring::{Cursor, Except, Reach, RingLine};
pub use subscriptions::{Drained, SubscriptionId, SubscriptionStart, Subscriptions};

// Programs import `lock` from here, its former place.

/// The channels of this node, and the version vector of the events that were published in them.
///
/// `docs/dev/LOCKS.md` has the order of its locks. No lock is held across an `.await`.
#[derive(Debug, Default)]
pub struct Hub {
    /// The version vector of the events that the channels have received. Its lock is held while the frames of a commit
    /// are pushed, so that nobody subscribes in between.
    published: Mutex<Arc<VersionVector>>,
    channels: Mutex<HashMap<ChannelKey, Arc<Channel>>>,
}

impl Hub {
    /// Creates a hub without channels. `stored` is the version vector of the events that are in the log already.
    pub fn new(stored: VersionVector) -> Hub {
        Hub {
            published: Mutex::new(Arc::new(stored)),
            ..Hub::default()
        }
    }

    /// Returns the version vector of the events that have been published to subscribers so far.
    pub fn published(&self) -> Arc<VersionVector> {
        Arc::clone(&lock(&self.published))
    }

    /// Returns the channel and the cursor at which a new subscription starts. The reader gets the events up to
    /// `cursor.held` from the log, and all later ones from the ring buffer. Creates the channel if it does not exist.
    pub fn enter(&self, key: &ChannelKey) -> SubscriptionStart {
        let published = lock(&self.published);
        let mut channels = lock(&self.channels);
        let channel = channels
            .entry(key.clone())
            .or_insert_with(|| Arc::new(Channel::new(key.clone())));
        let cursor = Cursor {
            next: channel.end(),
            held: Arc::clone(&published),
        };
        let channel = Arc::clone(channel);
        SubscriptionStart {
            channel,
            cursor,
            ahead: None,
        }
    }

    /// Returns the current end of a channel. A reader that has caught up can continue from there.
    pub fn now(&self, channel: &Channel) -> Cursor {
        let published = lock(&self.published);
        Cursor {
            next: channel.end(),
            held: Arc::clone(&published),
        }
    }

    /// Wakes every subscribed connection, so that it notices a node-wide change such as shutdown.
    pub fn wake_all(&self) {
        for channel in lock(&self.channels).values() {
            channel.wake_subscribers();
        }
    }

    /// Returns the keys of all channels.
    pub fn keys(&self) -> Vec<ChannelKey> {
        lock(&self.channels).keys().cloned().collect()
    }

    /// Removes the channels that have no readers. Call it every few seconds.
    pub fn sweep(&self) {
        let mut channels = lock(&self.channels);
        // The `strong_count` check keeps a channel to which a connection is about to subscribe. Nobody can get a new
        // `Arc` from the map meanwhile, because this function holds its lock.
        channels.retain(|_, channel| channel.readers() > 0 || Arc::strong_count(channel) > 1);
    }

    /// Sends a frame that is not stored in the log, such as a typing notice, to all readers of the
    /// channel.
    pub fn say(&self, key: &ChannelKey, frame: &ServerFrame, except: Option<Except>) {
        if let Some(channel) = self.find(key) {
            channel.push_passing(RingLine::passing(frame.encode(), except));
        }
    }

    /// Returns the channel, if it exists. A channel without readers is removed after some seconds.
    pub fn find(&self, key: &ChannelKey) -> Option<Arc<Channel>> {
        lock(&self.channels).get(key).cloned()
    }

    /// Returns a clone of the room's name that shares the channel's allocation, so that all sessions in the room use
    /// one copy in memory.
    pub fn shared_name(&self, room: &RoomName) -> RoomName {
        let channel = self.find(&ChannelKey::Room(room.clone()));
        match channel.as_deref().map(|channel| &channel.key) {
            Some(ChannelKey::Room(shared)) => shared.clone(),
            Some(ChannelKey::Private(_) | ChannelKey::Personal(_)) | None => room.clone(),
        }
    }

    /// Publishes committed events: `push` adds their frames to the channels, and then `stored` is merged into the
    /// published version vector. Nobody can subscribe in between. Returns the result of `push`. A result of false means
    /// that `push` added nothing, and the version vector then stays unchanged.
    pub fn try_publish(
        &self,
        stored: &VersionVector,
        push: impl FnOnce(&mut Publishing<'_>) -> bool,
    ) -> bool {
        let mut published = lock(&self.published);
        let mut held = VersionVector::clone(&published);
        held.merge(stored);
        let held = Arc::new(held);
        let is_published = push(&mut Publishing {
            hub: self,
            held: &held,
        });
        if is_published {
            *published = held;
        }
        is_published
    }
}

/// Access to the channels while [`Hub::try_publish`] adds the frames of committed events.
pub struct Publishing<'a> {
    hub: &'a Hub,
    held: &'a Arc<VersionVector>,
}

impl Publishing<'_> {
    /// Returns whether a connection reads the channel, or is about to.
    pub fn is_read(&self, key: &ChannelKey) -> bool {
        lock(&self.hub.channels).contains_key(key)
    }

    /// Adds the frames to the channel, if it exists.
    pub fn push(&mut self, key: &ChannelKey, lines: Vec<RingLine>) {
        if let Some(channel) = self.hub.find(key) {
            channel.push_stored(lines, self.held);
        }
    }
}
