//! Applies edits, deletions and reactions to messages that were received earlier.

use crate::server::{Message, MessageUpdate};

impl Message {
    /// Applies an edit, a deletion or a new list of reactions. Ignores an edit that is older than the current text. A
    /// deletion is final.
    pub fn apply(&mut self, update: &MessageUpdate) {
        if update.deleted {
            self.mark_deleted();
        }
        if self.deleted {
            return;
        }
        if let Some(text) = &update.text {
            let edited = update.edited.unwrap_or(update.ts);
            if self.edited.is_none_or(|before| before <= edited) {
                self.text = Some(text.clone());
                self.edited = Some(edited);
            }
        }
        if let Some(reactions) = &update.reactions {
            self.reactions.clone_from(reactions);
        }
    }

    /// Removes everything that a deleted message no longer shows.
    pub fn mark_deleted(&mut self) {
        self.deleted = true;
        self.text = None;
        self.edited = None;
        self.reactions.clear();
    }
}
