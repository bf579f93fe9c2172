//! The messages that the chat has lost in a restore from a backup. This device may have their last copy.

use chat_protocol::Ts;
use chat_protocol::requests::offline_copy::EXPIRY_DAYS;
use chat_protocol::server::Message;
use chat_protocol::time::DAY;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct LostMessages {
    /// The times of the last restore of which the client has heard.
    pub backup_at: Ts,
    pub restored_at: Ts,
    /// True while the node serves a backup, and another node may still bring the messages.
    #[serde(default)]
    pub is_provisional: bool,
    /// The oldest comes first.
    pub messages: Vec<Message>,
}

impl LostMessages {
    pub fn add<'a>(&mut self, lost: impl Iterator<Item = &'a Message>) {
        self.messages
            .extend(lost.filter(|message| !message.deleted).cloned());
        self.messages
            .sort_by(|a, b| (a.ts, &a.id).cmp(&(b.ts, &b.id)));
        self.messages.dedup_by(|a, b| a.id == b.id);
    }

    /// Returns whether there were any such messages.
    pub fn remove(&mut self, is_gone: impl Fn(&Message) -> bool) -> bool {
        let count = self.messages.len();
        self.messages.retain(|message| !is_gone(message));
        self.messages.len() < count
    }

    /// No node can delete these messages, so they do not stay for good.
    pub fn have_expired(&self, now: Ts) -> bool {
        now.since(self.restored_at) >= EXPIRY_DAYS * DAY
    }
}
