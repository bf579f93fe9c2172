//! The prompts for a name and for a password.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Position, Rect};
use ratatui::text::{Line, Span};

use super::drawing::{columns_for, draw_lines, draw_panel, key_hint};
use crate::input::composer::Composer;
use crate::input::keys::Action;
use crate::model::password_prompt::{PasswordPrompt, PasswordPurpose};
use crate::model::state::State;
use crate::text::sanitize::width;
use crate::text::wrap::wrap;

/// Maximum number of columns that the prompt takes.
const COLUMNS_MAX: u16 = 56;

/// The number of rows that the prompt needs in addition to its explanatory text: a blank row, the input line, and two
/// for the border.
const OTHER_ROWS: u16 = 4;

/// Minimum number of rows for the explanatory text, so that the prompt keeps its size when one short text replaces
/// another.
const REASON_ROWS_MIN: u16 = 3;

/// Draws the prompt for a name; returns the cursor's position on the screen.
pub fn draw(
    state: &State,
    input: &Composer,
    is_suggestion: bool,
    why: &str,
    screen: Rect,
    buffer: &mut Buffer,
) -> Option<Position> {
    let columns = usize::from(screen.width.min(COLUMNS_MAX).saturating_sub(4));
    let layout = input.layout(columns);
    let typed = layout.rows.first().cloned().unwrap_or_default();
    let titles = match state.offline.other_server {
        Some(_) => ("your name", "joins", "cancels"),
        None => ("your name", "joins", "quits"),
    };
    let style = if is_suggestion {
        state.theme.chosen()
    } else {
        state.theme.plain()
    };
    draw_prompt(
        state,
        titles,
        why,
        (Span::styled(typed, style), layout.cursor_cell),
        screen,
        buffer,
    )
}

/// Draws the prompt for a password. It shows a dot for each character, unless the user has chosen to reveal the
/// password. Returns the cursor's position on the screen.
pub fn draw_password(
    state: &State,
    prompt: &PasswordPrompt,
    screen: Rect,
    buffer: &mut Buffer,
) -> Option<Position> {
    let titles = match prompt.purpose {
        _ if prompt.first.is_some() => ("once more", "continues", "cancels"),
        PasswordPurpose::SignIn { .. } => ("password", "signs in", "cancels"),
        PasswordPurpose::Current => ("current password", "continues", "cancels"),
        PasswordPurpose::Ticket { .. } => ("choose a password", "joins", "cancels"),
        PasswordPurpose::New { .. } => ("new password", "saves it", "cancels"),
    };
    let columns = usize::from(screen.width.min(COLUMNS_MAX).saturating_sub(5));
    let shown = prompt.shown(columns);
    let cells = width(&shown);
    let typed = (Span::raw(shown), cells);
    draw_prompt(state, titles, &prompt.why, typed, screen, buffer)
}

/// Draws a prompt with the explanation `why` above the input line. The parameters `send` and `interrupt` describe what
/// Enter and Ctrl+C do. `cursor_cell` is the cursor's position in the text `typed`.
pub(super) fn draw_prompt(
    state: &State,
    (title, send, interrupt): (&str, &str, &str),
    why: &str,
    (typed, cursor_cell): (Span<'static>, usize),
    screen: Rect,
    buffer: &mut Buffer,
) -> Option<Position> {
    let theme = state.theme;
    let send = key_hint(state, Action::Send, send);
    let interrupt = key_hint(state, Action::Interrupt, interrupt);
    let title = format!(" {title}{send}{interrupt} ");
    let columns = screen.width.min(COLUMNS_MAX.max(columns_for(&title)));
    let mut lines = wrap(
        &[(why, theme.accent())],
        usize::from(columns.saturating_sub(2)),
    );
    let reason_rows = u16::try_from(lines.len()).unwrap_or(u16::MAX);
    let rows = reason_rows.max(REASON_ROWS_MIN).saturating_add(OTHER_ROWS);
    let area = screen.centered(Constraint::Max(columns), Constraint::Max(rows));

    let inner = draw_panel(&title, theme.strong(), area, buffer);
    lines.truncate(usize::from(inner.height).saturating_sub(2));
    lines.push(Line::default());
    let row = u16::try_from(lines.len()).unwrap_or(0);
    lines.push(Line::from(vec![Span::styled("> ", theme.strong()), typed]));
    draw_lines(lines, inner, buffer);
    let x = inner.x + 2 + u16::try_from(cursor_cell).unwrap_or(0);
    (row < inner.height)
        .then(|| Position::new(x.min(inner.right().saturating_sub(1)), inner.y + row))
}
