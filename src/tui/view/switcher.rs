//! Draws the switcher: the input line and the entries.

use ratatui::buffer::Buffer;
use ratatui::layout::Position;
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Clear, Widget};
use unicode_segmentation::UnicodeSegmentation;

use super::picker;
use crate::input::keys::{Action, ListAction};
use crate::layout::switcher;
use crate::model::state::State;
use crate::model::switcher::{Switcher, SwitcherEntry};
use crate::text::sanitize::{truncate, width};
use crate::text::unread_label::unread_label;

/// The minimum width of the names in cells, so that the descriptions to their right are aligned.
const LABEL_CELLS: usize = 22;

/// The smallest width in cells at which the list also shows the entries' descriptions.
const NOTES_FROM_CELLS: usize = 50;

/// Draws the switcher; returns the cursor's position on the screen.
pub fn draw(state: &State, over: &Switcher, buffer: &mut Buffer) -> Option<Position> {
    let theme = state.theme;
    let parts = switcher(state.window.size);
    Clear.render(parts.frame, buffer);
    let leave = state.keys.first(Action::Choice(ListAction::Leave));
    let leave = leave.map_or(String::new(), |key| format!("· {key} closes "));
    Block::bordered()
        .border_style(theme.quiet())
        .title(" go to · > actions · / commands ")
        .title_bottom(Line::from(leave.trim_start_matches("· ").to_owned()).right_aligned())
        .render(parts.frame, buffer);
    let cells = usize::from(parts.list.width);
    let row = |at, entry| row(state, entry, at == over.list.at, cells);
    picker::draw(state, &over.list, "", &parts, row, buffer)
}

fn row(state: &State, entry: &SwitcherEntry, chosen: bool, cells: usize) -> Line<'static> {
    let theme = state.theme;
    let on = |style: Style| {
        if chosen {
            style.patch(theme.chosen())
        } else {
            style
        }
    };
    let count = unread_label(entry.unread, entry.urgent, false);
    let tail = if count.is_empty() {
        &entry.keys
    } else {
        &count
    };
    let tail_cells = width(tail) + usize::from(!tail.is_empty()) * 2;
    let room = cells.saturating_sub(2 + tail_cells);
    let strong = entry.unread > 0;
    let plain = if strong {
        theme.strong()
    } else {
        theme.plain()
    };
    let sign = if chosen { "▸ " } else { "  " };
    let mut spans = vec![Span::styled(sign, on(theme.plain()))];
    let (label, mut used) = highlight_label(entry, room, on(plain), on(theme.matched()));
    spans.extend(label);
    if cells >= NOTES_FROM_CELLS && !entry.note.is_empty() {
        let gap = LABEL_CELLS.saturating_sub(used).max(2).min(room - used);
        let note = truncate(&entry.note, room - used - gap);
        used += gap + width(&note);
        spans.push(Span::styled(" ".repeat(gap), on(theme.plain())));
        spans.push(Span::styled(note, on(theme.quiet())));
    }
    if !tail.is_empty() {
        let gap = cells.saturating_sub(2 + used + width(tail) + 1);
        let tail_style = theme.count(entry.urgent);
        spans.push(Span::styled(" ".repeat(gap), on(theme.plain())));
        spans.push(Span::styled(truncate(tail, cells), on(tail_style)));
        spans.push(Span::styled(" ", on(theme.plain())));
    } else {
        let gap = cells.saturating_sub(2 + used);
        spans.push(Span::styled(" ".repeat(gap), on(theme.plain())));
    }
    Line::from(spans)
}

/// Returns the label in at most `cells_max` cells, with the matching characters highlighted, and its width.
fn highlight_label(
    entry: &SwitcherEntry,
    cells_max: usize,
    plain: Style,
    matched: Style,
) -> (Vec<Span<'static>>, usize) {
    let label = truncate(&entry.label, cells_max);
    let spans = label.graphemes(true).enumerate().map(|(at, grapheme)| {
        let is_marked = grapheme != "…" && entry.marks.binary_search(&at).is_ok();
        Span::styled(grapheme.to_owned(), if is_marked { matched } else { plain })
    });
    (spans.collect(), width(&label))
}
