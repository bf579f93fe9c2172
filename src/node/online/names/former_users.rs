//! Guests who now use another account.

use chat_protocol::Uid;

use super::Names;
use crate::online::presence::Presence;

impl Names {
    /// Returns the account that the guest `uid` uses now. Returns `None` while anybody is signed in as the guest,
    /// because the guest account is then treated as a separate user.
    pub fn successor(&self, uid: &Uid, presence: &Presence) -> Option<&Uid> {
        self.former_users
            .successor(uid, |uid| presence.is_here(uid))
    }

    /// Returns the guests who now use the account `uid`. Leaves out guest accounts that are online.
    pub fn former_users_of(&self, uid: &Uid, presence: &Presence) -> Vec<&Uid> {
        self.former_users.former(uid, |uid| presence.is_here(uid))
    }
}
