//! The released methods of [`Shared`] that now belong to `RoomAccess`.

use chat_protocol::server::MemberInfo;
use chat_protocol::{Refusal, RoomKey, RoomName, RoomRef, Uid};

use crate::online::people::{People, RoomView};
use crate::rooms::ChannelKey;
use crate::shared::Shared;

impl Shared {
    pub fn may_see(&self, room: &RoomKey, uid: &Uid) -> bool {
        self.access().may_see(room, uid)
    }

    pub fn is_private(&self, room: &RoomName) -> bool {
        self.access().is_private(room)
    }

    pub fn find_room(&self, room: &RoomRef, uid: &Uid) -> Result<RoomKey, Refusal> {
        self.access().find_room(room, uid)
    }

    pub fn room_ref(&self, room: &RoomName, uid: &Uid) -> Option<RoomRef> {
        self.access().room_ref(room, uid)
    }

    pub fn members_of(&self, room: &RoomKey) -> Option<Vec<MemberInfo>> {
        self.access().members_of(room)
    }

    pub fn check_not_muted(&self, uid: &Uid, room: Option<&RoomName>) -> Result<(), Refusal> {
        self.access().check_not_muted(uid, room)
    }

    pub fn room_label(&self, room: &RoomKey, uid: &Uid) -> String {
        self.access().room_label(room, uid)
    }

    pub fn room_label_with(&self, people: &People, room: &RoomKey, uid: &Uid) -> String {
        self.access().room_label_with(people, room, uid)
    }

    pub fn channel_of(&self, room: &RoomName, uid: &Uid) -> ChannelKey {
        self.access().channel_of(room, uid)
    }

    pub fn visible_channel(&self, room: &RoomName, uid: &Uid) -> Option<ChannelKey> {
        self.access().visible_channel(room, uid)
    }

    pub fn view(&self, room: &RoomKey, uid: &Uid) -> RoomView {
        self.access().view(room, uid)
    }

    pub fn view_in(&self, key: &ChannelKey, room: &RoomKey) -> RoomView {
        self.access().view_in(key, room)
    }

    pub fn channels_of(&self, room: &RoomKey) -> Vec<(ChannelKey, RoomView)> {
        self.access().channels_of(room)
    }
}
