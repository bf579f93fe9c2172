//! The messages that the chat has lost in a restore from a backup. This device may have their last copy.

use chat_protocol::Ts;
use chat_protocol::requests::offline_copy::EXPIRY_DAYS;
use chat_protocol::requests::restore::Restore;
use chat_protocol::server::Message;
use serde::{Deserialize, Serialize};

use super::DAY_US;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct LostMessages {
    /// The times of the last restore of which the client has heard.
    pub backup_at: Ts,
    pub restored_at: Ts,
    /// The oldest comes first.
    pub messages: Vec<Message>,
}

impl LostMessages {
    /// Keeps those of the messages that this restore has lost.
    pub fn collect<'a>(&mut self, restore: &Restore, held: impl Iterator<Item = &'a Message>) {
        (self.backup_at, self.restored_at) = (restore.backup_at, restore.restored_at);
        let lost = held.filter(|it| !it.deleted && restore.has_lost(it));
        self.messages.extend(lost.cloned());
        self.messages
            .sort_by(|a, b| (a.ts, &a.id).cmp(&(b.ts, &b.id)));
        self.messages.dedup_by(|a, b| a.id == b.id);
    }

    /// Returns whether there were any such messages.
    pub fn remove(&mut self, is_gone: impl Fn(&Message) -> bool) -> bool {
        let count = self.messages.len();
        self.messages.retain(|it| !is_gone(it));
        self.messages.len() < count
    }

    /// No node can delete these messages, so they do not stay for good.
    pub fn have_expired(&self, now: Ts) -> bool {
        now.0.saturating_sub(self.restored_at.0) >= i64::from(EXPIRY_DAYS) * DAY_US
    }
}
