//! The alarm about a page that has reached nobody. Alarms become messages and go to files, where no deletion would find
//! a copy of the page's text. So the alarm only links to the page.

use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::{MessageId, RoomKey};

use crate::health::AlarmRoom;
use crate::shared::Shared;

impl Shared {
    /// Returns whether all who read alarms may know the room and its people. An alarm room may have external members.
    pub(crate) fn alarms_may_name(&self, room: &RoomKey) -> bool {
        self.is_public(room) && !matches!(self.health.options().room, AlarmRoom::Room(_))
    }

    /// Each message is a trouble of its own, so that the owners hear of each. `which` describes the message.
    pub(crate) fn nobody_paged(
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
        // A link has the author's id, and so would tell administrators who writes in a private room.
        if self.is_public(room) {
            alarm.with_link(self.link_to(id))
        } else {
            alarm
        }
    }
}
