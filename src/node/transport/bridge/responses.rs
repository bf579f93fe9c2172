//! Sends the node's responses to the sessions on a web bridge, and subscribes these sessions to channels. A channel
//! carries the frames for one room or for one user.

use chat_protocol::ServerFrame;
use chat_protocol::bridge::{SessionId, ToBridge};
use chat_protocol::presence::LeaveReason;
use chat_protocol::server::Gap;
use tokio::time::Instant;

use super::channels::link_position;
use super::link::BridgeLink;
use crate::features::sign_in;
use crate::hub::{Cursor, Reach, SubscriptionId, SubscriptionStart};
use crate::session::{Answer, Effect};
use crate::transport::replay::LogReplay;

impl BridgeLink {
    /// Sends a response. A response that makes the session enter a room is held back if the link has fallen behind in
    /// that room, until the link has caught up from the node's event log.
    pub(super) fn send_response(&mut self, id: SessionId, answer: Answer) {
        let answer = match self.sessions.get(&id) {
            Some(bridged) => bridged.session.check_entry(answer),
            None => answer,
        };
        for effect in &answer.effects {
            if let Effect::Enter(entry) = effect
                && !self.subscribe_link(entry)
            {
                if self.sessions.contains_key(&id) {
                    self.stalled.insert(id, answer);
                }
                return;
            }
        }
        for response in &answer.frames {
            self.send_line(id, &response.encode());
        }
        self.record_user(id);
        for effect in answer.effects {
            self.apply_effect(id, effect);
        }
        self.resume_waiting(id);
    }

    fn apply_effect(&mut self, id: SessionId, effect: Effect) {
        match effect {
            Effect::Enter(entry) => self.subscribe_session(id, &entry),
            Effect::Leave(key) => {
                if let Some(slot) = self.subscriptions.slot(&key) {
                    self.unsubscribe_session(slot, id);
                }
            }
            Effect::Every(Some(every)) => {
                let first = Instant::now() + every.interval;
                self.repeated_stats.insert(id, (every, first));
            }
            Effect::Every(None) => {
                self.repeated_stats.remove(&id);
            }
            Effect::SignIn(sign_in) => {
                if let Some(bridged) = self.sessions.get_mut(&id) {
                    let answer = sign_in::sign_in(&mut bridged.session, *sign_in);
                    self.send_response(id, answer);
                }
            }
            Effect::Close => {
                ToBridge::Closed { id }.write(self.output.buffer());
                self.close_session(id, LeaveReason::Quit);
            }
        }
    }

    /// Records the session's user after the sign-in. The link needs the user to filter out frames that are meant for
    /// everybody else, such as the user's own typing notices.
    fn record_user(&mut self, id: SessionId) {
        if let Some(bridged) = self.sessions.get_mut(&id)
            && bridged.uid.is_none()
            && let Some(user) = bridged.session.user()
        {
            bridged.uid = Some(user.uid.clone());
            self.channels
                .add_session(id, bridged.session.id(), &user.uid);
        }
    }

    /// Prepares the link for a new session that starts to read a channel at `entry.cursor`. If the link does not read
    /// the channel yet, subscribes it. Otherwise writes the link's pending frames up to `entry.cursor`. Returns false if
    /// the link must first catch up from the node's event log.
    fn subscribe_link(&mut self, entry: &SubscriptionStart) -> bool {
        let key = &entry.channel.key;
        let Some(slot) = self.subscriptions.slot(key) else {
            let slot = self.subscriptions.enter(SubscriptionStart {
                // With `ahead` set, the subscription would skip the messages that this session has received on another
                // node. But the room's other sessions share the subscription and need these messages. This session's
                // browser drops the duplicates.
                ahead: None,
                ..entry.clone()
            });
            let heard = self.channels.insert(slot, key.clone());
            let held = self.shared.retirement().shorten(&entry.cursor.held);
            heard.write_handle(&held, self.output.buffer());
            return true;
        };
        let level = |link: &BridgeLink| {
            let at = link.subscriptions.at(slot);
            at.is_some_and(|(_, cursor)| cursor.next >= entry.cursor.next)
        };
        if !level(self) && !self.subscriptions.is_behind(slot) {
            // Needs no limit, because the pending frames are in a ring buffer of limited size.
            self.drain(usize::MAX);
        }
        !self.subscriptions.is_behind(slot) && level(self)
    }

    /// Subscribes the session to the channel of a room or a user, starting at `entry.cursor`. If the link is already
    /// past that position, it sends the frames in between again, to this session alone.
    fn subscribe_session(&mut self, id: SessionId, entry: &SubscriptionStart) {
        let Some(slot) = self.subscriptions.slot(&entry.channel.key) else {
            return;
        };
        self.send_missed_lines(id, slot, entry);
        let Some(heard) = self.channels.join(slot, id) else {
            return;
        };
        let retirement = self.shared.retirement();
        if retirement.is_active() && heard.handle().is_some() {
            // The bridge compares the session's vector with the room's, so both must leave out the same logs.
            heard.write_held(
                &retirement.shorten(&entry.cursor.held),
                self.output.buffer(),
            );
        }
        match heard.handle() {
            Some(handle) => ToBridge::Entered { handle, id }.write(self.output.buffer()),
            None => {
                let held = retirement.shorten(&entry.cursor.held);
                ToBridge::HeldDirect { id, held }.write(self.output.buffer());
            }
        }
    }

    fn send_missed_lines(
        &mut self,
        id: SessionId,
        slot: SubscriptionId,
        entry: &SubscriptionStart,
    ) {
        let Some((channel, at)) = self.subscriptions.at(slot) else {
            return;
        };
        let mut lines = at.next.saturating_sub(entry.cursor.next);
        if lines == 0 {
            return;
        }
        let mut cursor: Cursor = entry.cursor.clone();
        let heard = &self.channels;
        let output = self.output.buffer();
        let reach = channel.read(&mut cursor, usize::MAX, |line| {
            if lines == 0 {
                return;
            }
            lines -= 1;
            if let Ok(json) = std::str::from_utf8(&line.bytes)
                && !heard.excepted(line.except.as_ref()).contains(&id)
            {
                ToBridge::Direct {
                    ids: vec![id],
                    place: link_position(line.place.as_ref()),
                    json: json.trim_end(),
                }
                .write(output);
            }
        });
        if reach == Reach::Behind
            && let Some(room) = channel.key.room_label()
        {
            // The ring buffer has dropped frames that the session missed, so the client must request them.
            let since = self.shared.retirement().shorten(&entry.cursor.held);
            self.send_frame(id, &ServerFrame::Gap(Gap { room, since }));
        }
    }

    /// Unsubscribes the session from a channel. If no other session reads the channel, unsubscribes the link too.
    pub(super) fn unsubscribe_session(&mut self, slot: SubscriptionId, id: SessionId) {
        let handle = self.channels.get(slot).and_then(|heard| heard.handle());
        let Some(empty) = self.channels.leave(slot, id) else {
            return;
        };
        if let Some(handle) = handle {
            ToBridge::Left { handle, id }.write(self.output.buffer());
        }
        if empty && let Some(heard) = self.channels.remove(slot) {
            self.subscriptions.leave(&heard.key);
            self.behind.retain(|behind| *behind != slot);
            self.replays
                .retain(|replay: &LogReplay| replay.slot() != slot);
            self.left_channels.push(heard.key);
        }
    }
}
