//! Tells people that a room has another name, or is archived.

use std::collections::BTreeSet;
use std::sync::Arc;

use chat_protocol::fact::{Change, Fact};
use chat_protocol::requests::RoomState;
use chat_protocol::{RoomKey, RoomName, ServerFrame, Uid};

use super::Shared;
use crate::rooms::{ChannelKey, RingLine};

impl Shared {
    /// Counts the open rooms for the node's figures, which cannot wait for the store. The number must not tell
    /// administrators that a private room exists. Keeps the last count if the store fails.
    pub(crate) async fn count_open_rooms(&self) {
        let Ok(mut rooms) = self.store.read(|reader| reader.room_names()).await else {
            return;
        };
        rooms.retain(|room| !self.access().is_private(room));
        let count = i64::try_from(rooms.len()).unwrap_or(i64::MAX);
        self.metrics.open_rooms.set(count);
    }

    pub(crate) fn room_state(&self, room: &RoomName, uid: &Uid) -> RoomState {
        let name = self.access().room_label(&RoomKey::Room(room.clone()), uid);
        let channels = self.access().channels_for(room, uid);
        let names = channels.iter().filter_map(ChannelKey::room_label);
        RoomState {
            former: names.filter(|former| *former != name).collect(),
            room: name,
            archived: self.access().is_archived(room),
        }
    }

    /// Tells the user what the answer to `join` has no fields for, if there is anything.
    pub(crate) fn show_state_on_entry(&self, channel: &ChannelKey, uid: &Uid) {
        if let Some(room) = channel.room()
            && (self.access().is_archived(room) || *channel != self.access().channel_of(room, uid))
        {
            self.show_room_state(room, uid);
        }
    }

    pub(super) fn announce_room_states(&self, facts: &[Arc<Fact>]) {
        let changes = facts.iter().flat_map(|fact| &fact.changes);
        let rooms = changes.filter_map(|change| match change {
            Change::RoomRenamed { room, .. } | Change::RoomArchived { room, .. } => {
                Some(room.clone())
            }
            _ => None,
        });
        let mut concerned = BTreeSet::new();
        for room in BTreeSet::from_iter(rooms) {
            let online = self.people().presence.users(&room, usize::MAX);
            for user in online {
                self.show_room_state(&room, &user.uid);
            }
            let key = RoomKey::Room(room);
            let watchers = self.watchers.all();
            concerned.extend(
                watchers
                    .into_iter()
                    .filter(|uid| self.access().may_see(&key, uid)),
            );
        }
        self.show_rooms_changed(&concerned);
        for uid in &concerned {
            self.show_unread_changed(uid, None);
            // Both name rooms.
            self.announce_preferences(uid);
            self.announce_notify_settings(uid);
        }
    }

    fn show_room_state(&self, room: &RoomName, uid: &Uid) {
        if let Some(channel) = self.hub.find(&ChannelKey::Personal(uid.clone()))
            && self.access().visible_channel(room, uid).is_some()
        {
            let body = ServerFrame::RoomState(self.room_state(room, uid));
            let line = body.encode();
            channel.push_passing(RingLine::passing(line, None));
        }
    }
}
