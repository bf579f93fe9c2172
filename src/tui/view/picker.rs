//! Draws a dialog with an input line and a list below it.

use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::text::{Line, Span};

use super::drawing::draw_lines;
use crate::input::composer::Composer;
use crate::layout::PickerParts;
use crate::model::picker::Picker;
use crate::model::state::State;
use crate::text::sanitize::truncate;

/// Draws the input line and the visible entries, one per row. `hint` appears after the typed text. Returns the cursor's
/// position on the screen.
pub fn draw<'a, T>(
    state: &State,
    picker: &'a Picker<T>,
    hint: &str,
    parts: &PickerParts,
    row: impl Fn(usize, &'a T) -> Line<'static>,
    buffer: &mut Buffer,
) -> Option<Position> {
    let rows = usize::from(parts.list.height);
    let entries = picker.found.iter().enumerate();
    let in_sight = entries.skip(picker.visible_start(rows)).take(rows);
    draw_lines(
        in_sight.map(|(at, entry)| row(at, entry)),
        parts.list,
        buffer,
    );
    if picker.found.is_empty() {
        let words = truncate("  nothing has that name", usize::from(parts.list.width));
        let words = Span::styled(words, state.theme.quiet());
        draw_lines([Line::from(words)], parts.list, buffer);
    }
    draw_input(state, &picker.input, hint, parts.input, buffer)
}

/// Draws an input line; returns the cursor's position on the screen.
pub fn draw_input(
    state: &State,
    line: &Composer,
    hint: &str,
    area: Rect,
    buffer: &mut Buffer,
) -> Option<Position> {
    let cells = usize::from(area.width.saturating_sub(2));
    let layout = line.layout(cells);
    // If the text is longer than the screen is wide, only the row with the cursor is shown.
    let text = layout.rows.get(layout.cursor_row).cloned();
    let line = Line::from(vec![
        Span::styled("› ", state.theme.strong()),
        Span::raw(text.unwrap_or_default()),
        Span::styled(truncate(hint, cells), state.theme.quiet()),
    ]);
    draw_lines([line], area, buffer);
    let x = area.x + 2 + u16::try_from(layout.cursor_cell).unwrap_or(0);
    (!area.is_empty()).then(|| Position::new(x.min(area.right() - 1), area.y))
}
