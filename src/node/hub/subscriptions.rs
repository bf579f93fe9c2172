//! All channels that one connection reads, and their pending frames.
//!
//! The connection belongs to a client or to a web bridge. Its task owns one [`Subscriptions`], waits in
//! [`Subscriptions::woken`], and takes pending frames with [`Subscriptions::drain`], as many as its output buffer has
//! room for. Unread frames stay in the channels' ring buffers, and can be read from the log once they are overwritten.
//! So nothing piles up here for a slow connection.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::task::Waker;

use chat_protocol::VersionVector;
use smallvec::SmallVec;

use super::channel::{Channel, ChannelKey, Signal};
use super::ring::{Cursor, Reach, RingLine};

/// The index of a connection's subscription to a channel. The index is reused after the connection has left the
/// channel.
pub type SubscriptionId = usize;

/// The start of a subscription: the channel, and the position from which the connection reads it. The client gets the
/// messages before that position in the response to its `join` request.
#[derive(Clone, Debug)]
pub struct SubscriptionStart {
    pub channel: Arc<Channel>,
    pub cursor: Cursor,
    /// The reader's version vector, if the reader is ahead of this node because it was connected to another node
    /// before. Messages that this vector covers are not sent to the reader again.
    pub ahead: Option<Arc<VersionVector>>,
}

impl SubscriptionStart {
    /// Records in this entry that the reader already has the events up to `since`, perhaps from another node.
    #[must_use]
    pub fn holding(mut self, since: &VersionVector) -> SubscriptionStart {
        let is_ahead = !self.cursor.held.includes(since);
        self.ahead = is_ahead.then(|| Arc::new(since.clone()));
        self
    }
}

/// Whether [`Subscriptions::drain`] has passed on all pending frames.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Drained {
    /// No frame is pending.
    Empty,
    /// The byte budget is used up. Drain again once the output has capacity for more.
    Full,
}

/// All subscriptions of one connection.
#[derive(Debug, Default)]
pub struct Subscriptions {
    pub(crate) signal: Arc<Signal>,
    all: SubscriptionsById,
    by_key: HashMap<ChannelKey, SubscriptionId>,
    /// Subscriptions whose ring buffers have dropped lines that the connection has not read. These lines must be read
    /// from the log, and that read has not started yet.
    pub(crate) behind: VecDeque<SubscriptionId>,
}

/// The subscriptions by their index. The first two, the user's personal channel and one room, are stored inline, which
/// saves their deliveries a cache miss.
#[derive(Debug, Default)]
struct SubscriptionsById {
    slots: SmallVec<Option<Subscription>, 2>,
    free: Vec<SubscriptionId>,
}

impl SubscriptionsById {
    fn get(&self, slot: SubscriptionId) -> Option<&Subscription> {
        self.slots.get(slot)?.as_ref()
    }

    fn get_mut(&mut self, slot: SubscriptionId) -> Option<&mut Subscription> {
        self.slots.get_mut(slot)?.as_mut()
    }

    fn insert(&mut self, subscription: Subscription) -> SubscriptionId {
        let slot = self.free.pop().unwrap_or_else(|| {
            self.slots.push(None);
            self.slots.len() - 1
        });
        self.slots[slot] = Some(subscription);
        slot
    }

    fn remove(&mut self, slot: SubscriptionId) -> Option<Subscription> {
        let subscription = self.slots.get_mut(slot)?.take()?;
        self.free.push(slot);
        Some(subscription)
    }
}

#[derive(Debug)]
struct Subscription {
    channel: Arc<Channel>,
    cursor: Cursor,
    is_behind: bool,
    ahead: Option<Arc<VersionVector>>,
}

impl Subscription {
    /// Returns whether the reader has already received this message on another node.
    fn has_seen(ahead: Option<&VersionVector>, line: &RingLine) -> bool {
        let place = line.place.as_ref().filter(|_| line.is_message());
        match (ahead, place) {
            (Some(ahead), Some((origin, seq))) => ahead.covers(origin, *seq),
            (Some(_), None) | (None, _) => false,
        }
    }
}

impl Subscriptions {
    /// Subscribes to a channel at the entry's cursor. An existing subscription continues where it was. A new one
    /// wakes the connection, because frames may have arrived since the entry was created.
    pub fn enter(&mut self, entry: SubscriptionStart) -> SubscriptionId {
        if let Some(slot) = self.slot(&entry.channel.key) {
            return slot;
        }
        let slot = self.all.insert(Subscription {
            channel: Arc::clone(&entry.channel),
            cursor: entry.cursor,
            is_behind: false,
            ahead: entry.ahead,
        });
        self.by_key.insert(entry.channel.key.clone(), slot);
        self.signal.push(slot);
        entry.channel.subscribe(&self.signal, slot);
        slot
    }

    /// Makes a subscription read the events after `held` from the log, before it continues in the
    /// ring buffer.
    pub fn go_back(&mut self, slot: SubscriptionId, held: Arc<VersionVector>) {
        if let Some(subscription) = self.all.get_mut(slot) {
            subscription.cursor.held = held;
            subscription.is_behind = true;
            self.behind.push_back(slot);
        }
    }

    /// Returns whether a subscription has fallen behind its ring buffer and must catch up from the log.
    pub fn is_behind(&self, slot: SubscriptionId) -> bool {
        self.all.get(slot).is_some_and(|m| m.is_behind)
    }

    /// Returns whether the subscription's reader has already received this message on another node.
    pub fn knows(&self, slot: SubscriptionId, line: &RingLine) -> bool {
        let subscription = self.all.get(slot);
        subscription.is_some_and(|m| Subscription::has_seen(m.ahead.as_deref(), line))
    }

    /// Stops reading a channel. Returns the index of the subscription, which is free again.
    pub fn leave(&mut self, key: &ChannelKey) -> Option<SubscriptionId> {
        let slot = self.by_key.remove(key)?;
        let subscription = self.all.remove(slot)?;
        subscription.channel.unsubscribe(&self.signal);
        Some(slot)
    }

    /// Returns the index of the subscription to the channel.
    pub fn slot(&self, key: &ChannelKey) -> Option<SubscriptionId> {
        self.by_key.get(key).copied()
    }

    /// Returns a subscription's channel, and the position from which the subscription reads next.
    pub fn at(&self, slot: SubscriptionId) -> Option<(&Arc<Channel>, &Cursor)> {
        let subscription = self.all.get(slot)?;
        Some((&subscription.channel, &subscription.cursor))
    }

    /// Passes all pending frames of one channel to `take`. When a client rejoins a room, call this before writing the
    /// `join` response. The response contains newer messages, so the pending frames must go out first.
    pub fn drain_channel(&mut self, key: &ChannelKey, mut take: impl FnMut(&RingLine)) {
        let slot = self.slot(key);
        let Some(subscription) = slot.and_then(|slot| self.all.get_mut(slot)) else {
            return;
        };
        if !subscription.is_behind {
            let cursor = &mut subscription.cursor;
            let ahead = subscription.ahead.as_deref();
            // If the ring buffer has already dropped some of these frames, the next `drain` detects that the
            // subscription is behind.
            let _ = subscription.channel.read(cursor, usize::MAX, |line| {
                if !Subscription::has_seen(ahead, line) {
                    take(line);
                }
            });
        }
    }

    /// Waits until a frame is pending. Cancel-safe.
    pub async fn woken(&self) {
        self.signal.woken().await;
    }

    /// Makes the next frame wake `waker`. Call [`Subscriptions::drain`] afterwards, because frames that are already
    /// pending wake nobody.
    pub(crate) fn register_waker(&self, waker: &Waker) {
        self.signal.task.register(waker);
    }

    /// Passes the pending frames to `take`, one by one, until they make up about `budget` bytes.
    pub fn drain(
        &mut self,
        budget: usize,
        mut take: impl FnMut(SubscriptionId, &RingLine),
    ) -> Drained {
        let mut left = budget;
        while let Some(slot) = self.signal.pop() {
            let Some(subscription) = self.all.get_mut(slot).filter(|m| !m.is_behind) else {
                continue;
            };
            let ahead = subscription.ahead.as_deref();
            let reach = subscription
                .channel
                .read(&mut subscription.cursor, left, |line| {
                    left = left.saturating_sub(line.bytes.len());
                    if !Subscription::has_seen(ahead, line) {
                        take(slot, line);
                    }
                });
            let held = &subscription.cursor.held;
            subscription.ahead.take_if(|ahead| held.includes(ahead));
            match reach {
                Reach::End => {}
                Reach::Part => {
                    self.signal.push_front(slot);
                    return Drained::Full;
                }
                Reach::Behind => {
                    subscription.is_behind = true;
                    self.behind.push_back(slot);
                }
            }
        }
        Drained::Empty
    }

    /// Returns the next subscription that has fallen behind, which means that its ring buffer has dropped frames that
    /// the connection has not read. The caller must read these frames from the log. The subscription gets no frames
    /// until [`Subscriptions::resume`].
    pub fn next_behind(&mut self) -> Option<SubscriptionId> {
        while let Some(slot) = self.behind.pop_front() {
            if self.is_behind(slot) {
                return Some(slot);
            }
        }
        None
    }

    /// Continues a subscription that has received everything up to `cursor` from the log.
    pub fn resume(&mut self, slot: SubscriptionId, cursor: Cursor) {
        if let Some(subscription) = self.all.get_mut(slot) {
            subscription.cursor = cursor;
            subscription.is_behind = false;
            let held = &subscription.cursor.held;
            subscription.ahead.take_if(|ahead| held.includes(ahead));
            // A channel notifies a connection only once until the connection reads from it. The connection ignored this
            // notification while it read the log, so it must check for new lines now.
            self.signal.push(slot);
        }
    }

    /// Ends all subscriptions, and returns the keys of their channels.
    pub fn leave_all(&mut self) -> Vec<ChannelKey> {
        for subscription in std::mem::take(&mut self.all).slots.into_iter().flatten() {
            subscription.channel.unsubscribe(&self.signal);
        }
        self.by_key.drain().map(|(key, _)| key).collect()
    }
}

impl Drop for Subscriptions {
    fn drop(&mut self) {
        self.leave_all();
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::{Origin, RoomName};

    use super::*;

    fn channel(name: &str) -> Arc<Channel> {
        let room = RoomName::parse(name).unwrap();
        Arc::new(Channel::new(ChannelKey::Room(room)))
    }

    fn entry(channel: &Arc<Channel>) -> SubscriptionStart {
        SubscriptionStart {
            channel: Arc::clone(channel),
            cursor: Cursor {
                next: channel.end(),
                held: Arc::default(),
            },
            ahead: None,
        }
    }

    fn say(channel: &Channel, seq: u64) {
        let origin = Origin::parse("n1-aaaa").unwrap();
        let held: VersionVector = [(origin.clone(), seq)].into_iter().collect();
        let line = RingLine {
            bytes: format!("{seq}\n").into_bytes().into(),
            place: Some((origin, seq)),
            received_at: None,
            except: None,
        };
        channel.push_stored([line], &Arc::new(held));
    }

    fn drain(
        subscriptions: &mut Subscriptions,
        budget: usize,
    ) -> (Vec<(SubscriptionId, String)>, Drained) {
        let mut lines = Vec::new();
        let drained = subscriptions.drain(budget, |slot, line| {
            let text = String::from_utf8(line.bytes.to_vec()).unwrap();
            lines.push((slot, text.trim_end().to_owned()));
        });
        (lines, drained)
    }

    #[tokio::test]
    async fn a_woken_link_reads_the_new_lines_of_all_its_rooms() {
        let lobby = channel("lobby");
        let ops = channel("ops");
        let mut subscriptions = Subscriptions::default();
        let a = subscriptions.enter(entry(&lobby));
        let b = subscriptions.enter(entry(&ops));
        for seq in 1..=3 {
            say(&lobby, seq);
            say(&ops, seq + 10);
        }
        subscriptions.woken().await;
        let (lines, drained) = drain(&mut subscriptions, usize::MAX);
        let all = |slot, seqs: [&str; 3]| seqs.map(|seq| (slot, seq.to_owned()));
        let expected = [all(a, ["1", "2", "3"]), all(b, ["11", "12", "13"])].concat();
        assert_eq!((lines, drained), (expected, Drained::Empty));
    }

    #[test]
    fn a_reader_does_not_get_messages_that_it_already_has() {
        let lobby = channel("lobby");
        let mut subscriptions = Subscriptions::default();
        let since = [(Origin::parse("n1-aaaa").unwrap(), 2)]
            .into_iter()
            .collect();
        subscriptions.enter(entry(&lobby).holding(&since));
        for seq in 1..=3 {
            lobby_says(&lobby, seq, "new_message");
        }
        lobby_says(&lobby, 2, "message_update");
        let (lines, _) = drain(&mut subscriptions, 1000);
        let lines: Vec<&str> = lines.iter().map(|(_, line)| line.as_str()).collect();
        assert_eq!(
            lines,
            [
                r#"{"type":"new_message",3}"#,
                r#"{"type":"message_update",2}"#
            ]
        );
    }

    fn lobby_says(channel: &Channel, seq: u64, kind: &str) {
        let origin = Origin::parse("n1-aaaa").unwrap();
        let held: VersionVector = [(origin.clone(), seq)].into_iter().collect();
        let line = RingLine {
            bytes: format!("{{\"type\":\"{kind}\",{seq}}}\n")
                .into_bytes()
                .into(),
            place: Some((origin, seq)),
            received_at: None,
            except: None,
        };
        channel.push_stored([line], &Arc::new(held));
    }

    #[test]
    fn lines_that_do_not_fit_are_delivered_with_the_next_read() {
        let lobby = channel("lobby");
        let mut subscriptions = Subscriptions::default();
        subscriptions.enter(entry(&lobby));
        for seq in 1..=5 {
            say(&lobby, seq);
        }
        let (lines, drained) = drain(&mut subscriptions, 3);
        assert_eq!((lines.len(), drained), (2, Drained::Full));
        let (lines, drained) = drain(&mut subscriptions, 100);
        assert_eq!((lines.len(), drained), (3, Drained::Empty));
    }

    #[test]
    fn a_reader_that_fell_behind_gets_no_lines_until_it_is_resumed() {
        let lobby = channel("lobby");
        let mut subscriptions = Subscriptions::default();
        let slot = subscriptions.enter(entry(&lobby));
        for seq in 1..=2000 {
            say(&lobby, seq);
        }
        assert_eq!(drain(&mut subscriptions, 100), (vec![], Drained::Empty));
        assert_eq!(subscriptions.next_behind(), Some(slot));
        say(&lobby, 2001);
        assert_eq!(drain(&mut subscriptions, 100), (vec![], Drained::Empty));
        let (_, cursor) = subscriptions.at(slot).unwrap();
        let next = lobby.end() - 1;
        let cursor = Cursor {
            next,
            ..cursor.clone()
        };
        subscriptions.resume(slot, cursor);
        let (lines, drained) = drain(&mut subscriptions, 100);
        assert_eq!(
            (lines, drained),
            (vec![(slot, "2001".to_owned())], Drained::Empty)
        );
    }

    #[test]
    fn leaving_members_are_removed_from_a_room_in_any_order() {
        let lobby = channel("lobby");
        let mut links: Vec<Subscriptions> = (0..5).map(|_| Subscriptions::default()).collect();
        for link in &mut links {
            link.enter(entry(&lobby));
        }
        links.remove(0);
        links.pop();
        links.remove(1);
        assert_eq!(lobby.readers(), 2);
        drop(links);
        assert_eq!(lobby.readers(), 0);
    }

    #[test]
    fn messages_sent_while_a_reader_is_joining_are_delivered_at_once() {
        let lobby = channel("lobby");
        let before = entry(&lobby);
        say(&lobby, 1);
        let mut subscriptions = Subscriptions::default();
        subscriptions.enter(before);
        assert_eq!(drain(&mut subscriptions, 100).0, [(0, "1".to_owned())]);
    }
}
