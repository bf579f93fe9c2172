//! Resumes sessions that move here from another node. Such a session has already received events of its rooms, perhaps
//! even some that this node lacks. So this node reads only the missed events from its event log, and sends them.

use std::collections::BTreeSet;
use std::sync::Arc;

use chat_protocol::bridge::{SessionId, ToBridge};
use chat_protocol::server::Gap;
use chat_protocol::{RoomName, RoomRef, ServerFrame, VersionVector};

use super::channels::{AheadSessions, link_position};
use super::link::BridgeLink;
use super::sessions::Resumption;
use crate::features::{rooms, sign_in};
use crate::hub::{ChannelKey, SubscriptionId};
use crate::transport::replay::ReplayPage;

impl BridgeLink {
    /// Puts sessions that were in a room on another node into the same room here. All of these sessions have already
    /// received the room's events up to `since`.
    pub(super) fn resume(&mut self, ids: &[SessionId], name: &RoomName, since: VersionVector) {
        let (room, label) = name.split_label();
        let held = self.shared.retirement().expand(since.clone());
        for id in ids {
            let Some(bridged) = self.sessions.get_mut(id) else {
                continue;
            };
            let Some(user) = bridged.session.user() else {
                let waits = Resumption::Room(name.clone(), since.clone());
                bridged.to_resume.push(waits);
                continue;
            };
            let asked = RoomRef::parse(label).ok();
            let channel =
                asked.map(|asked| self.shared.access().channel_named(&room, &asked, &user.uid));
            let readable = channel.filter(|channel| {
                channel.room_label().as_deref() == Some(label)
                    && self.shared.access().may_read_channel(channel, &user.uid)
            });
            let Some(channel) = readable else {
                // Since the session entered the room on the other node, its user has been removed from the private
                // room, or the room has become private and has a different name now.
                let visible = self.shared.access().visible_channel(&room, &user.uid);
                let room = label.to_owned();
                let now = visible.and_then(|channel| channel.room_label());
                let expelled = ServerFrame::Expelled { room, now };
                self.send_frame(*id, &expelled);
                continue;
            };
            let Some(entry) = rooms::resume(&self.shared, user, &room, channel) else {
                continue;
            };
            let (slot, new) = match self.subscriptions.slot(&entry.channel.key) {
                Some(slot) => (slot, false),
                None => (self.subscriptions.enter(entry.clone()), true),
            };
            if new {
                let held = Arc::new(held.clone());
                self.subscriptions.go_back(slot, Arc::clone(&held));
                let heard = self.channels.insert(slot, entry.channel.key.clone());
                heard.write_handle(
                    &self.shared.retirement().shorten(&held),
                    self.output.buffer(),
                );
                heard.ahead = Some(AheadSessions::new(held));
            }
            let Some(heard) = self.channels.join(slot, *id) else {
                continue;
            };
            if let Some(handle) = heard.handle() {
                let id = *id;
                ToBridge::Entered { handle, id }.write(self.output.buffer());
            }
            let same = heard.ahead.as_mut().filter(|ahead| *ahead.held == held);
            let misses_nothing = same.is_some_and(|ahead| {
                ahead.members.insert(*id);
                !ahead.is_replay_begun
            });
            // The link already reads this room for other sessions, perhaps beyond `held`. The `Gap` frame tells the
            // client to request the messages in between.
            if !misses_nothing {
                let room = label.to_owned();
                let since = self.shared.retirement().shorten(&held);
                self.send_frame(*id, &ServerFrame::Gap(Gap { room, since }));
            }
        }
    }

    /// Once the session has signed in, resumes the rooms and direct conversations that it was reading on another node.
    pub(super) fn resume_waiting(&mut self, id: SessionId) {
        let Some(bridged) = self
            .sessions
            .get_mut(&id)
            .filter(|bridged| bridged.uid.is_some())
        else {
            return;
        };
        for waiting in std::mem::take(&mut bridged.to_resume) {
            match waiting {
                Resumption::Room(name, held) => self.resume(&[id], &name, held),
                Resumption::Direct(held) => self.resume_direct(id, held),
            }
        }
    }

    /// Continues the direct conversations of a session that comes from another node. The session already has the events
    /// up to `held`.
    pub(super) fn resume_direct(&mut self, id: SessionId, held: VersionVector) {
        let Some(bridged) = self.sessions.get_mut(&id) else {
            return;
        };
        let Some(uid) = bridged.uid.clone() else {
            bridged.to_resume.push(Resumption::Direct(held));
            return;
        };
        let held = self.shared.retirement().expand(held);
        let Some(slot) = self.subscriptions.slot(&ChannelKey::Personal(uid)) else {
            return;
        };
        let Some(heard) = self.channels.get_mut(slot) else {
            return;
        };
        let held = Arc::new(held);
        // If the replay for the user's other sessions has ended already, this session needs another one.
        if heard.ahead.is_none() || !self.subscriptions.is_behind(slot) {
            self.subscriptions.go_back(slot, Arc::clone(&held));
        }
        // Merging the version vectors loses no event that a session needs. All sessions of a user on one web bridge have
        // received the same frames, so their vectors differ only by events that did not concern the user.
        let ahead = heard
            .ahead
            .get_or_insert_with(|| AheadSessions::new(Arc::clone(&held)));
        Arc::make_mut(&mut ahead.held).merge(&held);
        ahead.members.insert(id);
    }

    /// Sends a page of missed events, which `self.replays[at]` has read from the node's event log.
    pub(super) fn send_page(&mut self, at: usize, page: ReplayPage) {
        let Some(slot) = self.replays.get(at).map(|replay| replay.slot()) else {
            return;
        };
        if let Some(ahead) = self
            .channels
            .get_mut(slot)
            .and_then(|heard| heard.ahead.as_mut())
        {
            ahead.is_replay_begun = true;
        }
        let output = self.output.buffer();
        let heard = &self.channels;
        for line in &page.lines {
            self.shared
                .metrics
                .deliveries
                .inc_by(heard.write(slot, line, output) as u64);
        }
        let Some(cursor) = page.caught_up else { return };
        self.replays.swap_remove(at);
        self.finish_replay(slot, &cursor.held);
        self.subscriptions.resume(slot, cursor);
        if let Some(key) = self.channels.get(slot).map(|heard| heard.key.clone()) {
            self.release_stalled(&key);
        }
    }

    /// Finishes a channel's replay from the node's event log. The channel's sessions have now received all events up to
    /// `held`.
    fn finish_replay(&mut self, slot: SubscriptionId, held: &VersionVector) {
        let Some(heard) = self.channels.get_mut(slot) else {
            return;
        };
        heard.write_held(
            &self.shared.retirement().shorten(held),
            self.output.buffer(),
        );
        let moved = heard.ahead.is_some();
        if heard
            .ahead
            .as_ref()
            .is_some_and(|ahead| held.includes(&ahead.held))
        {
            heard.ahead = None;
        }
        if moved && let ChannelKey::Personal(uid) = &heard.key {
            // The replay has skipped the warning that the sessions got when they opened here.
            sign_in::warn_of_sign_on_limit(&self.shared, uid);
        }
        if moved
            && let Some(room) = heard.key.room()
            && let Some(label) = heard.key.room_label()
        {
            // Users may have joined or left while these sessions moved here, and the sessions got no notice of it. So
            // all sessions in the room get the current list of users.
            let present = self.shared.lock_people().present(room, label).encode();
            if let Ok(json) = std::str::from_utf8(&present) {
                let nobody = BTreeSet::new();
                heard.write(
                    json.trim_end(),
                    &nobody,
                    link_position(None),
                    self.output.buffer(),
                );
            }
        }
    }

    /// Sends the responses that were held back while the link caught up on this channel from the node's event log.
    pub(super) fn release_stalled(&mut self, key: &ChannelKey) {
        let ready = self.stalled.extract_if(|_, answer| answer.enters(key));
        for (id, answer) in ready.collect::<Vec<_>>() {
            self.send_response(id, answer);
            self.process_session(id);
        }
    }
}
