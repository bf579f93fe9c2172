//! Cursor movement and deletion by graphemes: what a reader sees as one character may be several in Unicode.

use ratatui_textarea::CursorMove;
use unicode_segmentation::UnicodeSegmentation;

use super::Composer;
use crate::input::keys::{Action, TextEdit};

impl Composer {
    /// Applies an edit of the text, or a movement of the cursor.
    pub fn apply(&mut self, edit: TextEdit) {
        match edit {
            TextEdit::NewLine => self.insert("\n"),
            TextEdit::Left => self.left(),
            TextEdit::Right => self.right(),
            TextEdit::WordLeft => self.word_left(),
            TextEdit::WordRight => self.word_right(),
            TextEdit::LineStart => self.line_start(),
            TextEdit::LineEnd => self.line_end(),
            TextEdit::Backspace => self.backspace(),
            TextEdit::Delete => self.delete(),
            TextEdit::DeleteWordBack => self.delete_word_back(),
            TextEdit::DeleteWordForward => self.delete_word_forward(),
            TextEdit::KillToStart => self.kill_to_start(),
            TextEdit::KillToEnd => self.kill_to_end(),
            TextEdit::Yank => self.yank(),
            TextEdit::Undo => self.undo(),
            TextEdit::Redo => self.redo(),
        }
    }

    /// Applies an edit to a single-line input; ignores line breaks and keys that do not edit.
    pub fn apply_single_line(&mut self, action: Action) {
        match action {
            Action::Edit(TextEdit::NewLine) => {}
            Action::Edit(edit) => self.apply(edit),
            Action::NewestOrEnd => self.line_end(),
            _ => {}
        }
    }

    pub fn left(&mut self) {
        let (line, col) = self.cursor_line();
        let row = self.cursor().0;
        match grapheme_before(&line, col) {
            0 if row > 0 => self.go_to(row - 1, usize::MAX),
            chars => self.go_to(row, col - chars),
        }
    }

    pub fn right(&mut self) {
        let (line, col) = self.cursor_line();
        let row = self.cursor().0;
        match grapheme_after(&line, col) {
            0 if row + 1 < self.lines() => self.go_to(row + 1, 0),
            chars => self.go_to(row, col + chars),
        }
    }

    pub fn word_left(&mut self) {
        self.area.move_cursor(CursorMove::WordBack);
    }

    pub fn word_right(&mut self) {
        self.area.move_cursor(CursorMove::WordForward);
    }

    pub fn line_start(&mut self) {
        self.area.move_cursor(CursorMove::Head);
    }

    pub fn line_end(&mut self) {
        self.area.move_cursor(CursorMove::End);
    }

    /// Moves the cursor up one line of the text; returns false if it is in the first line.
    pub fn up(&mut self) -> bool {
        self.go_to_row(self.cursor().0.checked_sub(1))
    }

    /// Moves the cursor down one line of the text; returns false if it is in the last line.
    pub fn down(&mut self) -> bool {
        let row = self.cursor().0 + 1;
        self.go_to_row((row < self.lines()).then_some(row))
    }

    pub fn backspace(&mut self) {
        let (line, col) = self.cursor_line();
        match grapheme_before(&line, col) {
            0 | 1 => {
                self.area.delete_char();
            }
            chars => {
                self.left();
                self.delete_chars(chars);
            }
        }
    }

    pub fn delete(&mut self) {
        let (line, col) = self.cursor_line();
        match grapheme_after(&line, col) {
            0 | 1 => {
                self.area.delete_next_char();
            }
            chars => self.delete_chars(chars),
        }
    }

    /// Deletes back to the previous white space, as shells do.
    pub fn delete_word_back(&mut self) {
        let (line, col) = self.cursor_line();
        let before: Vec<char> = line.chars().take(col).collect();
        if before.is_empty() {
            self.area.delete_char();
            return;
        }
        let word_end = before.iter().rposition(|c| !c.is_whitespace());
        let start = before[..word_end.map_or(0, |end| end + 1)]
            .iter()
            .rposition(|c| c.is_whitespace())
            .map_or(0, |space| space + 1);
        self.go_to(self.cursor().0, start);
        self.area.delete_str(col - start);
    }

    pub fn delete_word_forward(&mut self) {
        self.area.delete_next_word();
    }

    pub fn kill_to_end(&mut self) {
        self.area.delete_line_by_end();
    }

    pub fn kill_to_start(&mut self) {
        self.area.delete_line_by_head();
    }

    /// Inserts the text that was cut last, as Ctrl+Y does in shells.
    pub fn yank(&mut self) {
        self.area.paste();
    }

    /// Undoes the last change. If the change has replaced text, undoes both the insertion and the deletion.
    pub fn undo(&mut self) {
        self.area.undo();
        let text = self.text();
        if let Some(half) = self.replacement_midpoints.pop_if(|half| *half == text) {
            self.area.undo();
            self.undone_midpoints.push(half);
        }
    }

    pub fn redo(&mut self) {
        self.area.redo();
        let text = self.text();
        if let Some(half) = self.undone_midpoints.pop_if(|half| *half == text) {
            self.area.redo();
            self.replacement_midpoints.push(half);
        }
    }

    /// Deletes characters after the cursor without overwriting the yank buffer.
    pub(super) fn delete_chars(&mut self, chars: usize) {
        let killed = self.area.yank_text();
        self.area.delete_str(chars);
        self.area.set_yank_text(killed);
    }

    /// Moves the cursor to the start of the grapheme that contains character `col` of line `row`. The built-in cursor
    /// movements of `ratatui-textarea` count screen cells, and get stuck before zero-width characters.
    pub(super) fn go_to(&mut self, row: usize, col: usize) {
        let col = grapheme_boundary(&self.area.lines()[row], col);
        let place = |at: usize| u16::try_from(at).unwrap_or(u16::MAX);
        self.area
            .move_cursor(CursorMove::Jump(place(row), place(col)));
    }

    fn go_to_row(&mut self, row: Option<usize>) -> bool {
        let Some(row) = row else { return false };
        self.go_to(row, self.cursor().1);
        true
    }
}

/// Returns the last grapheme boundary at or before `col`. Both are counted in `char`s.
fn grapheme_boundary(line: &str, col: usize) -> usize {
    let mut at = 0;
    for grapheme in line.graphemes(true) {
        let chars = grapheme.chars().count();
        if at + chars > col {
            break;
        }
        at += chars;
    }
    at
}

/// Returns the number of `char`s in the grapheme that ends at `col`; 0 at the start of the line.
fn grapheme_before(line: &str, col: usize) -> usize {
    col - grapheme_boundary(line, col.saturating_sub(1))
}

/// Returns the number of `char`s in the grapheme that begins at `col`; 0 at the end of the line.
fn grapheme_after(line: &str, col: usize) -> usize {
    let rest: String = line.chars().skip(col).collect();
    rest.graphemes(true)
        .next()
        .map_or(0, |grapheme| grapheme.chars().count())
}
