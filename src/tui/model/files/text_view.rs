//! A text that fills the screen without names or borders: an attached file, a message, or an address.

use chat_protocol::files::FileLink;
use chat_protocol::text::clean_to_edit;
use unicode_segmentation::UnicodeSegmentation;

use crate::model::live_list::ViewedMessage;
use crate::text::sanitize::{expand_tabs, grapheme_width, sanitize_text};

/// The client reads this much of a file, and says so if there is more. Over SSH, the server's memory holds it.
pub(crate) const READ_BYTES_MAX: usize = 4 << 20;

pub(crate) const NOT_TEXT: &str = "the file is not text";

#[derive(Clone, Debug, Default)]
pub(crate) struct TextView {
    /// It is not sanitized.
    pub title: String,
    pub file: Option<FileLink>,
    /// The message that has the text, or the file.
    pub source: Option<ViewedMessage>,
    /// The index of the topmost row.
    pub top: usize,
    /// The sanitized text, in which each line ends with a line break.
    text: String,
    /// The index of each row's first byte, on a screen of `columns`.
    starts: Vec<usize>,
    columns: usize,
}

impl TextView {
    pub(crate) fn set_text(&mut self, text: &str) {
        // Line by line, so that an escape sequence without an end takes no more than its line.
        let clean = |line| sanitize_text(&expand_tabs(&clean_to_edit(line), &mut 0), true) + "\n";
        self.text = text.lines().map(clean).collect();
        self.starts = Vec::new();
        self.columns = 0;
        self.top = 0;
    }

    /// Breaks the lines where a terminal of this width does. The same text stays at the top.
    pub(crate) fn fit(&mut self, columns: u16) {
        let columns = usize::from(columns).max(2);
        if std::mem::replace(&mut self.columns, columns) == columns {
            return;
        }
        let top = self.starts.get(self.top).copied().unwrap_or(0);
        self.starts.clear();
        let mut start = 0;
        for line in self.text.split_terminator('\n') {
            self.starts.push(start);
            if line.is_ascii() {
                let further = (columns..line.len()).step_by(columns);
                self.starts.extend(further.map(|at| start + at));
            } else {
                let mut cells = 0;
                for (at, grapheme) in line.grapheme_indices(true) {
                    let width = grapheme_width(grapheme);
                    cells += width;
                    if cells > columns && at > 0 {
                        self.starts.push(start + at);
                        cells = width;
                    }
                }
            }
            start += line.len() + 1;
        }
        self.top = self
            .starts
            .partition_point(|start| *start <= top)
            .saturating_sub(1);
    }

    pub(crate) fn row_count(&self) -> usize {
        self.starts.len()
    }

    /// Scrolls by this many rows, on a screen that shows `height` of them.
    pub(crate) fn scroll(&mut self, by: isize, height: usize) {
        let last = self.row_count().saturating_sub(height);
        self.top = self.top.saturating_add_signed(by).min(last);
    }

    /// Returns the visible rows. One that ends its line has the line break.
    pub(crate) fn rows(&self, height: usize) -> impl Iterator<Item = &str> {
        (self.top..self.row_count()).take(height).map(|row| {
            let end = self.starts.get(row + 1).copied();
            &self.text[self.starts[row]..end.unwrap_or(self.text.len())]
        })
    }
}
