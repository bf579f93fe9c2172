//! The list of commands that appears while the user types the name of one.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::drawing::{BORDER, draw_lines, draw_panel, key_hint};
use crate::commands;
use crate::input::composer::Purpose;
use crate::input::keys::Action;
use crate::model::state::State;
use crate::text::sanitize::{pad, truncate};

/// Maximum number of commands in the list. Further letters find the others.
const ROWS_MAX: usize = 10;

/// The width of the column with the commands, in cells.
const LABEL_CELLS: usize = 25;

/// Draws the list over the lowest rows of the messages.
pub fn draw(state: &State, messages: Rect, buffer: &mut Buffer) {
    let composer = state.composer();
    let text = composer.text();
    let is_typing = state.selection.is_none()
        && state.input.refused_line.is_none()
        && !composer.is_recalled()
        && !matches!(composer.purpose, Purpose::Edit(_));
    let Some(typed) = text.strip_prefix('/').filter(|_| is_typing) else {
        return;
    };
    let found = commands::beginning_with(typed);
    let rows = found
        .len()
        .min(ROWS_MAX)
        .min(usize::from(messages.height.saturating_sub(BORDER)));
    if rows == 0 {
        return;
    }
    let height = u16::try_from(rows).unwrap_or(0) + BORDER;
    let area = Rect {
        y: messages.bottom() - height,
        height,
        ..messages
    };
    let count = if rows < found.len() {
        format!("{rows} of {} commands", found.len())
    } else {
        "commands".to_owned()
    };
    let title = format!(
        " {count}{}{} ",
        key_hint(state, Action::Complete, "completes"),
        key_hint(state, Action::Help, "lists all")
    );
    let inner = draw_panel(&title, state.theme.quiet(), area, buffer);
    let cells = usize::from(inner.width).saturating_sub(LABEL_CELLS + 1);
    let lines = found.into_iter().map(|command| {
        let label = pad(&format!("/{}", command.usage()), LABEL_CELLS);
        Line::from(vec![
            Span::styled(format!("{label} "), state.theme.inline_code()),
            Span::raw(truncate(command.help, cells)),
        ])
    });
    draw_lines(lines, inner, buffer);
}
