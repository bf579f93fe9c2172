//! Layout of the composer's text in screen rows.

use unicode_segmentation::UnicodeSegmentation;

use super::Composer;
use crate::text::sanitize::{TAB, sanitize_text, width};

/// The composer's text broken into screen rows, and the position of the cursor in them.
#[derive(Debug, PartialEq, Eq)]
pub struct Layout {
    pub rows: Vec<String>,
    pub cursor_row: usize,
    pub cursor_cell: usize,
}

/// A cached row count, with the text, cursor and width that it is valid for.
#[derive(Clone, Debug, Default)]
pub(super) struct RowCountCache {
    lines: Vec<String>,
    cursor: (usize, usize),
    cells_max: usize,
    rows: usize,
}

impl Composer {
    /// Returns how many rows of `cells_max` cells the text takes. The count is cached, because the client needs it for
    /// the layout of the screen at every event, and few events change the text.
    pub fn row_count(&self, cells_max: usize) -> usize {
        let mut counted = self.row_count.borrow_mut();
        let cursor = self.cursor();
        let same = counted.cells_max == cells_max
            && counted.cursor == cursor
            && counted.lines == self.area.lines();
        if !same {
            *counted = RowCountCache {
                lines: self.area.lines().to_vec(),
                cursor,
                cells_max,
                rows: self.layout(cells_max).rows.len(),
            };
        }
        counted.rows
    }

    /// Breaks the text into rows of at most `cells_max` cells, and finds the cursor's place in them.
    pub fn layout(&self, cells_max: usize) -> Layout {
        let cells_max = cells_max.max(2);
        let (cursor_line, cursor_col) = self.cursor();
        let mut layout = Layout {
            rows: Vec::new(),
            cursor_row: 0,
            cursor_cell: 0,
        };
        for (at, line) in self.area.lines().iter().enumerate() {
            let cursor = (at == cursor_line).then_some(cursor_col);
            lay_out_line(line, cursor, cells_max, &mut layout);
        }
        layout
    }
}

/// Breaks one line of the text into screen rows of at most `cells_max` cells, and appends them to `layout`.
fn lay_out_line(line: &str, cursor: Option<usize>, cells_max: usize, layout: &mut Layout) {
    let mut row = String::new();
    let mut cells = 0;
    let mut col = 0;
    for grapheme in line.graphemes(true) {
        let shown = match grapheme {
            "\t" => TAB.to_owned(),
            _ => sanitize_text(grapheme, false),
        };
        let more = width(&shown);
        if cells + more > cells_max {
            layout.rows.push(std::mem::take(&mut row));
            cells = 0;
        }
        if cursor == Some(col) {
            layout.cursor_row = layout.rows.len();
            layout.cursor_cell = cells;
        }
        row.push_str(&shown);
        cells += more;
        col += grapheme.chars().count();
    }
    layout.rows.push(row);
    if cursor == Some(col) {
        // If the text fills the last row, the cursor stands on an extra row.
        if cells == cells_max {
            layout.rows.push(String::new());
            cells = 0;
        }
        layout.cursor_row = layout.rows.len() - 1;
        layout.cursor_cell = cells;
    }
}
