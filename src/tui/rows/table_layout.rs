//! Lays out a table in rows of a given width. The texts of wide columns wrap. If the columns do not fit even then, each
//! row of the table becomes a list of `header: value` lines.

use std::borrow::Cow;

use chat_markup::Alignment;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::text::sanitize::{truncate, width};
use crate::text::wrap::wrap;

/// The text of a table's cell, in pieces of one style.
pub(super) type CellText<'a> = Vec<(Cow<'a, str>, Style)>;

const BETWEEN_COLUMNS: &str = " │ ";

/// A column is not made narrower than its longest word, unless that word is wider than this many cells.
const WHOLE_WORD_CELLS_MAX: usize = 12;

pub(super) struct TableLayout<'a> {
    /// The header comes first.
    pub rows: Vec<Vec<CellText<'a>>>,
    pub alignments: &'a [Alignment],
    /// The style of the lines between cells.
    pub rules: Style,
}

impl TableLayout<'_> {
    pub fn lines(&self, cells: usize) -> Vec<Line<'static>> {
        let Some(widths) = self.column_widths(cells) else {
            return self.as_lists(cells);
        };
        let rows: Vec<_> = self.rows.iter().map(|row| self.row(row, &widths)).collect();
        // Without rules, the reader could not tell a wrapped row from two rows.
        let has_wrapped = rows.iter().skip(1).any(|lines| lines.len() > 1);
        let dashes: Vec<String> = widths.iter().map(|cells| "─".repeat(*cells)).collect();
        let rule = Line::from(Span::styled(dashes.join("─┼─"), self.rules));
        let mut lines = Vec::new();
        for (at, row) in rows.into_iter().enumerate() {
            if at == 1 || (at > 1 && has_wrapped) {
                lines.push(rule.clone());
            }
            lines.extend(row);
        }
        lines
    }

    /// Returns `None` if the columns do not fit side by side.
    fn column_widths(&self, cells: usize) -> Option<Vec<usize>> {
        let columns = self.alignments.len();
        let mut words = vec![1; columns];
        let mut whole = vec![1; columns];
        for (column, cell) in self.rows.iter().flat_map(|row| row.iter().enumerate()) {
            let text = text_of(cell);
            words[column] = text.split(' ').map(width).fold(words[column], usize::max);
            whole[column] = whole[column].max(width(&text));
        }
        // `wrap` needs two cells.
        let least =
            |(word, whole): (&usize, &usize)| (*word).clamp(2, WHOLE_WORD_CELLS_MAX).min(*whole);
        let mut widths: Vec<usize> = words.iter().zip(&whole).map(least).collect();
        let taken = widths.iter().sum::<usize>() + width(BETWEEN_COLUMNS) * (columns - 1);
        let mut spare = cells.checked_sub(taken)?;
        // The spare cells first keep words whole, and then texts. The narrowest column gets each next one.
        for wanted in [words, whole] {
            while spare > 0
                && let Some(column) = (0..columns)
                    .filter(|at| widths[*at] < wanted[*at])
                    .min_by_key(|at| widths[*at])
            {
                widths[column] += 1;
                spare -= 1;
            }
        }
        Some(widths)
    }

    fn row(&self, row: &[CellText<'_>], widths: &[usize]) -> Vec<Line<'static>> {
        let wrapped = row.iter().zip(widths);
        let wrapped = wrapped.map(|(cell, cells)| wrap(&borrowed(cell), *cells));
        let wrapped: Vec<Vec<Line<'static>>> = wrapped.collect();
        let line = |at: usize| {
            let mut spans = Vec::new();
            for (column, cells) in widths.iter().enumerate() {
                let text = wrapped.get(column).and_then(|lines| lines.get(at));
                let gap = cells.saturating_sub(text.map_or(0, line_width));
                let before = match self.alignments[column] {
                    Alignment::Left => 0,
                    Alignment::Center => gap / 2,
                    Alignment::Right => gap,
                };
                if column > 0 {
                    spans.push(Span::styled(BETWEEN_COLUMNS, self.rules));
                }
                spans.push(Span::raw(" ".repeat(before)));
                spans.extend(text.into_iter().flat_map(|text| text.spans.clone()));
                spans.push(Span::raw(" ".repeat(gap - before)));
            }
            Line::from(spans)
        };
        let height = wrapped.iter().map(Vec::len).max().unwrap_or(1);
        (0..height).map(line).collect()
    }

    fn as_lists(&self, cells: usize) -> Vec<Line<'static>> {
        let header = &self.rows[0];
        let body = &self.rows[1..];
        if body.is_empty() {
            let names = header.iter().flat_map(|name| wrap(&borrowed(name), cells));
            return names.collect();
        }
        let label = |name: &CellText<'_>| match truncate(&text_of(name), cells) {
            name if name.is_empty() => name,
            name => name + ": ",
        };
        let labels: Vec<String> = header.iter().map(label).collect();
        let rule = Line::from(Span::styled("─".repeat(cells), self.rules));
        let mut lines = Vec::new();
        for row in body {
            lines.push(rule.clone());
            for (label, cell) in labels.iter().zip(row) {
                let mut pieces = vec![(label.as_str(), self.rules)];
                pieces.extend(borrowed(cell));
                lines.extend(wrap(&pieces, cells));
            }
        }
        lines.push(rule);
        lines
    }
}

fn text_of(cell: &CellText<'_>) -> String {
    cell.iter().map(|(text, _)| text.as_ref()).collect()
}

pub(super) fn line_width(line: &Line<'_>) -> usize {
    line.spans.iter().map(|span| width(&span.content)).sum()
}

pub(super) fn borrowed<'p>(styled: &'p [(Cow<'_, str>, Style)]) -> Vec<(&'p str, Style)> {
    let pieces = styled.iter().map(|(text, style)| (text.as_ref(), *style));
    pieces.collect()
}
