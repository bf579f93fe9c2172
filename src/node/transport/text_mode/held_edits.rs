//! Holds an app's edits back until the message rests, so that a streamed answer is shown once.

use std::time::Instant;

use chat_protocol::ServerFrame;
use chat_protocol::server::MessageUpdate;

use super::TextMode;

impl TextMode {
    pub(super) fn update_of_app(&mut self, update: MessageUpdate, now: Instant, out: &mut Vec<u8>) {
        if update.deleted {
            self.held_edits.take(&update.id);
        }
        let shown = if update.text.is_some() && !update.deleted {
            self.held_edits.hold(update.id.clone(), update, now)
        } else {
            Some(update)
        };
        if let Some(update) = shown {
            self.frame(&ServerFrame::MessageUpdate(update).into(), out);
        }
    }

    pub(crate) fn next_edit_at(&self) -> Option<Instant> {
        self.held_edits.deadline()
    }

    pub(crate) fn show_rested_edits(&mut self, now: Instant, out: &mut Vec<u8>) {
        for update in self.held_edits.take_due(now) {
            self.frame(&ServerFrame::MessageUpdate(update).into(), out);
        }
    }
}
