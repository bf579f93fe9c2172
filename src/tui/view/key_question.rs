//! The question whether to remember an SSH key.

use chat_protocol::bridge::ssh_session::KeyFingerprint;
use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Rect};

use super::drawing::{BORDER, draw_lines, draw_panel};
use crate::model::state::State;
use crate::text::sanitize::sanitize_text;
use crate::text::wrap::wrap;

/// Maximum number of columns that the question takes. A fingerprint fits into one row.
const COLUMNS_MAX: u16 = 60;

pub(super) fn draw(state: &State, key: &KeyFingerprint, screen: Rect, buffer: &mut Buffer) {
    let theme = state.theme;
    let width = screen.width.min(COLUMNS_MAX);
    let name = sanitize_text(state.me.as_ref().map_or("", |me| &me.name), false);
    let effect = format!(
        "\n\nIt then signs you in as {name} without a password. Say no if other people use this key too."
    );
    let pieces = [
        ("Remember this SSH key?\n", theme.strong()),
        (key.as_str(), theme.accent()),
        (&effect, theme.plain()),
    ];
    let lines = wrap(&pieces, usize::from(width.saturating_sub(BORDER)));
    let rows = u16::try_from(lines.len()).unwrap_or(u16::MAX);
    let height = Constraint::Length(rows.saturating_add(BORDER));
    let area = screen.centered(Constraint::Length(width), height);
    let inner = draw_panel(
        " y remembers it · n does not ",
        theme.strong(),
        area,
        buffer,
    );
    draw_lines(lines, inner, buffer);
}
