//! Lists the guests without a look at each member.

use chat_protocol::Uid;
use chat_protocol::presence::UserRecord;

use super::Names;

impl Names {
    /// Returns the records of all guests but scripts. Some new members may be among them.
    pub(crate) fn guest_records(&self) -> impl Iterator<Item = &UserRecord> {
        self.guests.iter().filter_map(|uid| self.record(uid))
    }

    pub(super) fn note_guest(&mut self, uid: &Uid) {
        if !self.members.contains_key(uid) && !self.is_script(uid) {
            self.guests.insert(uid.clone());
        }
    }

    pub(super) fn find_guests(&mut self) {
        let is_guest = |uid: &&Uid| !self.members.contains_key(*uid) && !self.is_script(uid);
        self.guests = self.users.keys().filter(is_guest).cloned().collect();
    }
}
