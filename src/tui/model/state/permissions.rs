//! Which messages the user may change.

use chat_protocol::fact::Rank;
use chat_protocol::names::PRIVATE_PREFIX;
use chat_protocol::server::Message;

use super::State;

impl State {
    /// Returns whether the user can edit the message. Messages from the user's earlier guest account are shown as the
    /// user's own, but nodes let only that guest account edit them. Those of a claimed person are the user's to edit.
    pub fn can_edit(&self, message: &Message) -> bool {
        self.is_me(&message.id.uid()) || (self.is_me(&message.uid) && message.origin.is_of_import())
    }

    /// Returns whether the user may try to delete others' messages in the shown room. Nodes allow this to
    /// administrators in public rooms, and to managers in private ones. The client's list of managers may be out of
    /// date, so in a private room it lets every member try.
    pub fn may_moderate(&self) -> bool {
        let room = self.room();
        let is_private =
            room.is_some_and(|room| room.name.starts_with(PRIVATE_PREFIX) && room.group.is_none());
        is_private || self.rank >= Rank::Administrator
    }
}
