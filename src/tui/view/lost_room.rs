//! The notice that the user has lost access to the shown room, for example by being removed from it.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Rect};

use super::drawing::{BORDER, draw_lines, draw_panel};
use crate::input::keys::Action;
use crate::model::state::State;
use crate::text::wrap::wrap;

/// Maximum number of columns that the notice takes.
const COLUMNS_MAX: u16 = 60;

pub fn draw(state: &State, text: &str, screen: Rect, buffer: &mut Buffer) {
    let width = screen.width.min(COLUMNS_MAX);
    let inner_width = usize::from(width.saturating_sub(BORDER));
    let lines = wrap(&[(text, state.theme.plain())], inner_width);
    let rows = u16::try_from(lines.len()).unwrap_or(u16::MAX);
    let height = rows.saturating_add(BORDER);
    let area = screen.centered(Constraint::Length(width), Constraint::Length(height));
    let goes_on = state.keys.first(Action::Send);
    let title = goes_on.map_or(String::new(), |key| format!(" {key} continues "));
    let inner = draw_panel(&title, state.theme.quiet(), area, buffer);
    draw_lines(lines, inner, buffer);
}
