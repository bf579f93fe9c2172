//! Keeps borders aligned although terminals measure some texts differently. Vowel signs of Hindi, Tamil or Bengali take
//! a cell on most terminals and none on others, and no library can tell which kind the user's terminal is. If a row has
//! such text, this backend therefore writes the whole row again on every change, and moves the cursor to the exact
//! position before it draws a border. It also writes the hyperlinks.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::sync::{Arc, Mutex, PoisonError};

use crossterm::cursor::MoveTo;
use crossterm::queue;
use crossterm::terminal::{self, Clear};
use ratatui::backend::{Backend, ClearType, CrosstermBackend, WindowSize};
use ratatui::buffer::{Buffer, Cell, CellDiffOption};
use ratatui::layout::{Position, Size};
use unicode_normalization::char::is_combining_mark;

use super::hyperlinks;
use crate::text::hyperlinks::LinkedCells;

/// The rows of the last drawn screen that contain text of terminal-dependent width, keyed by row number.
#[derive(Debug, Default)]
pub struct AmbiguousRows(BTreeMap<u16, Vec<Cell>>);

impl AmbiguousRows {
    /// Makes ratatui redraw every cell of a changed row if the row has, or had, text of terminal-dependent width.
    /// Ratatui would otherwise write only the changed cells, at positions that may differ from where the terminal has
    /// drawn the old text.
    pub fn force_redraw(&mut self, buffer: &mut Buffer) {
        let width = usize::from(buffer.area.width).max(1);
        let before = std::mem::take(&mut self.0);
        for (y, row) in (0..).zip(buffer.content.chunks_mut(width)) {
            let now = row.iter().any(has_ambiguous_width).then(|| row.to_vec());
            if before.get(&y) != now.as_ref() {
                for cell in row {
                    cell.set_diff_option(CellDiffOption::AlwaysUpdate);
                }
            }
            if let Some(now) = now {
                self.0.insert(y, now);
            }
        }
    }
}

/// Returns whether a cell holds a combining mark, which a terminal may draw beside its letter or onto it.
fn has_ambiguous_width(cell: &Cell) -> bool {
    let symbol = cell.symbol();
    !symbol.is_ascii() && symbol.chars().any(is_combining_mark)
}

fn is_border(cell: &Cell) -> bool {
    matches!(cell.symbol().chars().next(), Some('\u{2500}'..='\u{257f}'))
}

/// A terminal backend that keeps borders aligned even if the terminal measures some texts differently than this
/// program.
#[derive(Debug)]
pub struct AlignedBackend<W: Write>(CrosstermBackend<W>, Arc<Mutex<LinkedCells>>);

impl<W: Write> AlignedBackend<W> {
    pub fn new(out: W) -> AlignedBackend<W> {
        AlignedBackend(CrosstermBackend::new(out), Arc::default())
    }

    /// Returns the hyperlinks of the next draw. They are shared, because ratatui holds the backend while views draw.
    pub(crate) fn links(&self) -> Arc<Mutex<LinkedCells>> {
        Arc::clone(&self.1)
    }
}

impl<W: Write> Backend for AlignedBackend<W> {
    type Error = io::Error;

    fn draw<'a, I>(&mut self, content: I) -> io::Result<()>
    where
        I: Iterator<Item = (u16, u16, &'a Cell)>,
    {
        let mut cells = Vec::new();
        let mut uneven_row = None;
        let links = self.1.lock().unwrap_or_else(PoisonError::into_inner);
        let mut link = None;
        for (x, y, cell) in content {
            if links.get(&(x, y)) != link {
                link = links.get(&(x, y));
                self.0.draw(cells.drain(..))?;
                self.0.write_all(hyperlinks::sequence(link).as_bytes())?;
            }
            // Start a new draw call at each border, because a call first moves the cursor to the exact position.
            if uneven_row == Some(y) && is_border(cell) {
                self.0.draw(cells.drain(..))?;
            }
            if has_ambiguous_width(cell) && uneven_row.replace(y) != Some(y) {
                // The terminal may draw the rest of the row narrower than expected and leave old text at the end, so
                // clear to the end of the row first.
                self.0.draw(cells.drain(..))?;
                queue!(
                    self.0,
                    MoveTo(x, y),
                    Clear(terminal::ClearType::UntilNewLine)
                )?;
            }
            cells.push((x, y, cell));
        }
        self.0.draw(cells.into_iter())?;
        match link {
            Some(_) => self.0.write_all(hyperlinks::sequence(None).as_bytes()),
            None => Ok(()),
        }
    }

    fn append_lines(&mut self, lines: u16) -> io::Result<()> {
        self.0.append_lines(lines)
    }

    fn hide_cursor(&mut self) -> io::Result<()> {
        self.0.hide_cursor()
    }

    fn show_cursor(&mut self) -> io::Result<()> {
        self.0.show_cursor()
    }

    fn get_cursor_position(&mut self) -> io::Result<Position> {
        self.0.get_cursor_position()
    }

    fn set_cursor_position<P: Into<Position>>(&mut self, position: P) -> io::Result<()> {
        self.0.set_cursor_position(position)
    }

    fn clear(&mut self) -> io::Result<()> {
        self.0.clear()
    }

    fn clear_region(&mut self, region: ClearType) -> io::Result<()> {
        self.0.clear_region(region)
    }

    fn size(&self) -> io::Result<Size> {
        self.0.size()
    }

    fn window_size(&mut self) -> io::Result<WindowSize> {
        self.0.window_size()
    }

    fn flush(&mut self) -> io::Result<()> {
        Backend::flush(&mut self.0)
    }
}

impl<W: Write> Write for AlignedBackend<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Write::flush(&mut self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use ratatui::style::Style;

    /// Draws each text as a screen of one row, and returns the terminal output for each, without colours.
    fn written(screens: &[&str]) -> Vec<String> {
        let mut uneven = AmbiguousRows::default();
        let mut before = Buffer::empty(ratatui::layout::Rect::new(0, 0, 10, 1));
        let screens = screens.iter().map(|text| {
            let mut next = Buffer::empty(before.area);
            next.set_string(0, 0, text, Style::new());
            uneven.force_redraw(&mut next);
            let mut out = Vec::new();
            let changes = before.diff(&next);
            AlignedBackend::new(&mut out)
                .draw(changes.into_iter())
                .unwrap();
            before = next;
            let out = String::from_utf8(out).unwrap();
            out.replace("\x1b[39m", "")
                .replace("\x1b[49m", "")
                .replace("\x1b[59m", "")
                .replace("\x1b[0m", "")
                // With NO_COLOR, the colours are empty.
                .replace("\x1b[m", "")
        });
        screens.collect()
    }

    #[test]
    fn rows_with_letters_of_ambiguous_width_keep_the_frame_aligned() {
        let tamil = "\u{b95}\u{bbe} x   │ab";
        // A changed row that has, or had, Tamil text is written twice, although once would do. The first draw sets
        // `AlwaysUpdate` on its cells and the next draw does not, and ratatui treats that difference as another change.
        let rows = [
            tamil,
            tamil,
            tamil,
            "more   │ab",
            "more   │ab",
            "mere   │ab",
        ];
        let whole = "\x1b[1;1H\x1b[K\x1b[1;1H\u{b95}\u{bbe} x   \x1b[1;7H│ab ";
        let more = "\x1b[1;1Hmore   │ab";
        assert_eq!(written(&rows), [whole, whole, "", more, more, "\x1b[1;2He"]);
    }
}
