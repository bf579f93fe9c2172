//! The alarm about a page that has reached nobody. Alarms become messages and go to files, where no deletion would find
//! a copy of the page's text. So the alarm only links to the page.

use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::{MessageId, RoomKey};

use crate::features::paging::Paging;
use crate::health::AlarmRoom;
use crate::shared::own_messages;

impl Paging<'_> {
    /// Returns whether all who read alarms may know the room and its people. An alarm room may have external members.
    pub(in crate::features::paging) fn alarms_may_name(&self, room: &RoomKey) -> bool {
        self.shared.is_public(room)
            && !matches!(self.shared.health.options().room, AlarmRoom::Room(_))
    }

    /// Each message is a trouble of its own, so that the owners hear of each. `which` describes the message.
    pub(in crate::features::paging) fn nobody_paged(
        &self,
        id: &MessageId,
        room: &RoomKey,
        which: &str,
        why: &str,
    ) -> Alarm {
        let hash = &blake3::hash(id.as_str().as_bytes()).to_hex()[..6];
        let alarm = Alarm::new(
            AlarmKind::NobodyPaged,
            format!("{which} has paged nobody: {why}"),
        )
        .about(format!("message {hash}"));
        self.with_link_to(alarm, id, room)
    }

    pub(super) fn with_link_to(&self, alarm: Alarm, id: &MessageId, room: &RoomKey) -> Alarm {
        // A link has the author's id, and so would tell administrators who writes in a private room.
        if self.shared.is_public(room) {
            alarm.with_link(own_messages::link_to(self.shared, id))
        } else {
            alarm
        }
    }
}
