//! The composer: the text field in which the user writes.
//!
//! `ratatui-textarea` holds the text, the cursor and the undo history. It works on single `char`s, and would split an
//! emoji made of several `char`s. So the module `editing` moves the cursor and deletes by whole grapheme clusters, and
//! the module `rows` wraps the lines.

use std::cell::RefCell;

use chat_protocol::MessageId;
use chat_protocol::text::clean_to_edit;
use ratatui_textarea::TextArea;
use serde::{Deserialize, Serialize};

use self::rows::RowCountCache;
use self::snapshot::StashedText;
use crate::text::file_lines::{self, FileLine};

mod editing;
mod rows;
mod snapshot;

pub use self::snapshot::ComposerSnapshot;

/// Maximum number of Unicode scalar values in the composer. It is above the limit of a message, so that the user can
/// paste an overlong text and then shorten it.
pub const CHARS_MAX: usize = 20_000;

/// The purpose of the text, which decides what Enter does.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Purpose {
    #[default]
    New,
    Reply(MessageId),
    Edit(MessageId),
}

#[derive(Clone, Debug, Default)]
pub struct Composer {
    area: TextArea<'static>,
    pub purpose: Purpose,
    /// The files of the message that is being edited. Their links are not part of the text.
    pub(crate) files: Vec<FileLine>,
    /// The user's unsent text, set aside while the composer shows a message to edit or a line of the input history.
    /// [`reset`](Composer::reset) restores it.
    stashed: Option<StashedText>,
    /// The text as it was loaded into the composer, from a message to edit or from the input history.
    original: String,
    /// Lets undo treat a replacement as one change, although it has two steps: delete, then insert. For each
    /// replacement, the list holds the composer's intermediate text, after the deletion. If an undo results in one of
    /// these texts, the composer undoes one more step. `undone_midpoints` does the same for redo.
    replacement_midpoints: Vec<String>,
    undone_midpoints: Vec<String>,
    row_count: RefCell<RowCountCache>,
}

impl Composer {
    pub fn text(&self) -> String {
        self.area.lines().join("\n")
    }

    /// Returns the text with the links of `files`.
    pub(crate) fn text_with_files(&self) -> String {
        file_lines::join(&self.text(), self.files.iter().map(|file| &*file.line))
    }

    /// Returns whether the composer is empty, no reply or edit has begun, and no unsent text is set aside.
    pub fn is_idle(&self) -> bool {
        self.is_empty() && self.purpose == Purpose::New && self.stashed.is_none()
    }

    /// Returns whether the text is still as it was loaded for an edit or from the input history.
    pub fn is_unchanged(&self) -> bool {
        self.text_with_files() == self.original
    }

    pub fn is_empty(&self) -> bool {
        self.area.is_empty()
    }

    /// Returns the number of Unicode scalar values, newlines included.
    pub fn chars(&self) -> usize {
        let lines = self.area.lines();
        let in_lines: usize = lines.iter().map(|line| line.chars().count()).sum();
        in_lines + lines.len() - 1
    }

    pub fn lines(&self) -> usize {
        self.area.lines().len()
    }

    /// Resets the composer with [`reset`](Composer::reset), and returns its earlier content.
    pub fn take(&mut self) -> Composer {
        let taken = self.clone();
        self.reset();
        taken
    }

    /// Removes the text and the undo history, so that undo does not restore a sent message. Then restores the unsent
    /// text that an edit or a line of the input history had replaced, if any. Keeps the yank buffer, which holds the
    /// text that was cut last.
    pub fn reset(&mut self) {
        let kept = self.stashed.take();
        let killed = self.area.yank_text();
        *self = Composer::default();
        self.area.set_yank_text(killed);
        if let Some(kept) = kept {
            self.purpose = kept.purpose;
            self.insert(&kept.text);
        }
    }

    /// Makes the text a reply to this message.
    pub fn reply(&mut self, to: MessageId) {
        self.leave();
        self.purpose = Purpose::Reply(to);
    }

    /// Loads one of the user's messages to edit it.
    pub fn edit(&mut self, id: MessageId, text: &str) {
        let (words, files) = file_lines::split(&id, text);
        self.stash_and_show(Purpose::Edit(id), words);
        self.files = files;
        self.original = self.text_with_files();
    }

    /// Returns whether the edit has begun with this text of the message.
    pub(crate) fn has_begun_with(&self, id: &MessageId, text: &str) -> bool {
        // Loading cleans the text.
        let mut loaded = Composer::default();
        loaded.edit(id.clone(), text);
        loaded.original == self.original
    }

    /// Shows a line of the input history.
    pub fn recall(&mut self, line: &str) {
        self.stash_and_show(Purpose::New, line);
    }

    /// Shows `text` in the composer, and sets the user's current text aside until the composer is reset.
    fn stash_and_show(&mut self, purpose: Purpose, text: &str) {
        if matches!(self.purpose, Purpose::Edit(_)) {
            self.leave();
        }
        let is_own = match self.purpose {
            // Keep a reply even if it has no text yet, because the user has already chosen the message to reply to.
            Purpose::Reply(_) => true,
            Purpose::New | Purpose::Edit(_) => !self.is_empty() && !self.is_recalled(),
        };
        let mut kept = self.stashed.take();
        if is_own {
            let kept = kept.get_or_insert_with(|| StashedText {
                text: String::new(),
                purpose: std::mem::take(&mut self.purpose),
            });
            kept.append_line(&self.text());
        }
        let killed = self.area.yank_text();
        *self = Composer {
            purpose,
            stashed: kept,
            ..Composer::default()
        };
        self.area.set_yank_text(killed);
        self.insert(text);
        self.original = self.text();
    }

    /// Returns whether the composer shows an unchanged line of the input history.
    pub fn is_recalled(&self) -> bool {
        self.purpose == Purpose::New && !self.original.is_empty() && self.is_unchanged()
    }

    /// Returns whether the stashed text is the user's only unsent text. The composer itself is then empty, or shows an
    /// unchanged line of the input history.
    pub fn has_only_stashed_text(&self) -> bool {
        self.stashed.is_some() && (self.is_empty() || self.is_recalled())
    }

    /// Cancels the edit of a message, or turns a reply into an ordinary message.
    pub fn leave(&mut self) {
        match self.purpose {
            Purpose::New => {}
            Purpose::Reply(_) => self.purpose = Purpose::New,
            Purpose::Edit(_) => self.reset(),
        }
    }

    /// Replaces the text; undo restores the old one.
    pub fn set_text(&mut self, text: &str) {
        let before = self.text();
        let killed = self.area.yank_text();
        self.area.select_all();
        self.area.cut();
        self.area.set_yank_text(killed);
        self.replace_with(text, &before);
    }

    /// Returns whether `text` fits in the composer.
    pub fn has_room_for(&self, text: &str) -> bool {
        self.chars() + text.chars().count() <= CHARS_MAX
    }

    /// Inserts text at the cursor as a single undo step. Drops control characters except tabs and line breaks.
    pub fn insert(&mut self, text: &str) {
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        let text = clean_to_edit(&text);
        let room = CHARS_MAX.saturating_sub(self.chars());
        let fitting: String = text.chars().take(room).collect();
        self.area.insert_str(fitting);
    }

    /// Returns the text of the cursor's line up to the cursor.
    pub fn before_cursor(&self) -> String {
        let (line, col) = self.cursor_line();
        line.chars().take(col).collect()
    }

    /// Puts the cursor behind this beginning of the text.
    pub(crate) fn move_behind(&mut self, start: &str) {
        let last_line = start.rsplit('\n').next().unwrap_or_default();
        self.go_to(start.matches('\n').count(), last_line.chars().count());
    }

    pub fn in_first_line(&self) -> bool {
        self.cursor().0 == 0
    }

    /// Replaces the `chars` scalar values before the cursor with `text`.
    pub fn replace_before(&mut self, chars: usize, text: &str) {
        let before = self.text();
        let (row, col) = self.cursor();
        self.go_to(row, col.saturating_sub(chars));
        self.delete_chars(chars);
        self.replace_with(text, &before);
    }

    /// Inserts `text` after a deletion, so that a single undo reverts both. `before` is the whole text before the
    /// deletion.
    fn replace_with(&mut self, text: &str, before: &str) {
        let half = self.text();
        if !text.is_empty() && half != before {
            self.replacement_midpoints.push(half);
        }
        self.insert(text);
    }

    /// Returns the index of the cursor's line, and the character index of the cursor in this line.
    fn cursor(&self) -> (usize, usize) {
        let cursor = self.area.cursor();
        (cursor.0, cursor.1)
    }

    /// Returns the text of the cursor's line, and the character index of the cursor in it.
    fn cursor_line(&self) -> (String, usize) {
        let (row, col) = self.cursor();
        let line = self.area.lines().get(row).cloned().unwrap_or_default();
        (line, col)
    }
}

#[cfg(test)]
mod tests;
