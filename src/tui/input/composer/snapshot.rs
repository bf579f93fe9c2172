//! Snapshots of the composer's text. The client restores unsent text after a restart, and after the user has finished
//! editing a sent message.

use serde::{Deserialize, Serialize};

use super::{Composer, Purpose};
use crate::text::file_lines;

/// The unsent text that was in the composer before the user began to edit a sent message, or recalled a line from the
/// input history.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct StashedText {
    pub(super) text: String,
    pub(super) purpose: Purpose,
}

impl StashedText {
    pub(super) fn append_line(&mut self, text: &str) {
        if !self.text.is_empty() {
            self.text.push('\n');
        }
        self.text.push_str(text);
    }
}

/// The content of a composer, to be restored at the next start.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ComposerSnapshot {
    text: String,
    purpose: Purpose,
    /// The text as it was loaded into the composer, from a message to edit or from the input history.
    #[serde(default)]
    original: String,
    /// The unsent text that was in the composer before the edit or the line from the input history replaced it.
    #[serde(default)]
    before: Option<StashedText>,
}

impl ComposerSnapshot {
    pub(crate) fn text(&self) -> &str {
        &self.text
    }

    pub(crate) fn reply_to(&self) -> Option<&chat_protocol::MessageId> {
        match &self.purpose {
            Purpose::Reply(id) => Some(id),
            Purpose::New | Purpose::Edit(_) => None,
        }
    }
}

impl Composer {
    /// Returns the user's unsent text, or `None` if there is none. Leaves out a message loaded for editing, or a
    /// recalled line of the input history, if the user has not changed it.
    pub fn snapshot(&self) -> Option<ComposerSnapshot> {
        let is_edit = matches!(self.purpose, Purpose::Edit(_));
        let changes_nothing = self.is_recalled() || (is_edit && self.is_unchanged());
        if changes_nothing || self.text_with_files().trim().is_empty() {
            let kept = self.stashed.clone();
            let kept = kept.filter(|kept| !kept.text.trim().is_empty())?;
            return Some(ComposerSnapshot {
                text: kept.text,
                purpose: kept.purpose,
                original: String::new(),
                before: None,
            });
        }
        Some(ComposerSnapshot {
            text: self.text_with_files(),
            purpose: self.purpose.clone(),
            // After an edit has ended, the old text may be that of a deleted message.
            original: match self.purpose {
                Purpose::Edit(_) => self.original.clone(),
                _ => String::new(),
            },
            before: self.stashed.clone(),
        })
    }

    /// Restores a snapshot, below any text that the composer contains already.
    pub fn restore(&mut self, written: ComposerSnapshot) {
        let ComposerSnapshot {
            text,
            purpose,
            original,
            before,
        } = written;
        match (&self.purpose, purpose) {
            // The composer is busy with the edit of a message, so stash the snapshot's text. The text appears when that
            // edit ends.
            (Purpose::Edit(_), _) => {
                let kept = self.stashed.get_or_insert_default();
                for text in before.map(|before| before.text).into_iter().chain([text]) {
                    kept.append_line(&text);
                }
            }
            (Purpose::New | Purpose::Reply(_), Purpose::Edit(id)) => {
                if let Some(before) = before {
                    self.append(&before.text, before.purpose);
                }
                let (words, files) = file_lines::split(&id, &text);
                self.edit(id, &original);
                self.set_text(words);
                self.files = files;
            }
            (Purpose::New | Purpose::Reply(_), purpose) => {
                if let Some(before) = before {
                    self.append(&before.text, before.purpose);
                }
                self.append(&text, purpose);
            }
        }
    }

    fn append(&mut self, text: &str, purpose: Purpose) {
        if self.is_empty() {
            self.purpose = purpose;
        } else {
            self.insert("\n");
        }
        self.insert(text);
    }
}
