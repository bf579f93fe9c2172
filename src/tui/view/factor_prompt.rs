//! The prompt for the code of two-factor authentication. During a setup, it has the QR code and the recovery codes too.

use chat_protocol::requests::FactorSetup;
use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Position, Rect};
use ratatui::text::{Line, Span};

use super::drawing::{BORDER, columns_for, draw_lines, draw_panel, key_hint};
use super::link::QrPicture;
use super::name_prompt::draw_prompt;
use crate::input::keys::Action;
use crate::model::factor_prompt::{FactorPrompt, FactorPurpose};
use crate::model::state::State;
use crate::text::sanitize::{sanitize_text, truncate, width};
use crate::text::wrap::wrap;

const TITLE: &str = "two-factor authentication";

/// The text beside the QR code has this many columns at least, which the key needs, and at most.
const TEXT_COLUMNS: (u16, u16) = (32, 42);

/// Returns the cursor's position on the screen.
pub fn draw(
    state: &State,
    prompt: &FactorPrompt,
    screen: Rect,
    buffer: &mut Buffer,
) -> Option<Position> {
    let shown = match prompt.purpose {
        FactorPurpose::Password => "•".repeat(prompt.typed.chars().count()),
        _ => sanitize_text(&prompt.typed, false),
    };
    let shown = truncate(&shown, 28);
    let why = sanitize_text(&prompt.why, false);
    let cells = width(&shown);
    let Some(setup) = prompt
        .setup
        .as_ref()
        .filter(|_| !matches!(prompt.purpose, FactorPurpose::Password))
    else {
        let titles = (TITLE, "continues", "cancels");
        return draw_prompt(
            state,
            titles,
            &why,
            (Span::raw(shown), cells),
            screen,
            buffer,
        );
    };
    let columns = screen.width.saturating_sub(BORDER);
    let rows = screen.height.saturating_sub(BORDER);
    let fits = |picture: &QrPicture| {
        picture.columns() + 1 + TEXT_COLUMNS.0 <= columns && picture.rows() <= rows
    };
    let picture = QrPicture::new(&setup.url).filter(|picture| state.theme.colour && fits(picture));
    let left = picture.as_ref().map_or(0, |picture| picture.columns() + 1);
    let title = title(state);
    let wanted = TEXT_COLUMNS
        .1
        .max(columns_for(&title).saturating_sub(left + BORDER));
    let text_columns = (columns - left).min(wanted);
    let text = instructions(setup, picture.is_some(), state.theme.colour);
    let mut lines = wrap(
        &[(&text, state.theme.plain()), (&why, state.theme.accent())],
        text_columns.into(),
    );
    lines.push(Line::from(vec![
        Span::styled("> ", state.theme.strong()),
        Span::raw(shown),
    ]));
    lines.drain(..lines.len().saturating_sub(rows.into()));
    let text_rows = u16::try_from(lines.len()).unwrap_or(rows);
    let height = text_rows.max(picture.as_ref().map_or(0, QrPicture::rows));
    let area = screen.centered(
        Constraint::Length(left + text_columns + BORDER),
        Constraint::Length(height + BORDER),
    );
    let inner = draw_panel(&title, state.theme.strong(), area, buffer);
    if let Some(picture) = picture {
        picture.draw(inner.x, inner.y, buffer);
    }
    let beside = Rect {
        x: inner.x + left,
        width: inner.width.saturating_sub(left),
        ..inner
    };
    draw_lines(lines, beside, buffer);
    let x = beside.x + 2 + u16::try_from(cells).unwrap_or(0);
    (text_rows > 0).then(|| {
        Position::new(
            x.min(inner.right().saturating_sub(1)),
            inner.y + text_rows - 1,
        )
    })
}

fn title(state: &State) -> String {
    let turns_on = key_hint(state, Action::Send, "turns it on");
    let cancels = key_hint(state, Action::Interrupt, "cancels");
    format!(" {TITLE}{turns_on}{cancels} ")
}

fn instructions(setup: &FactorSetup, has_picture: bool, has_colour: bool) -> String {
    let how = if has_picture {
        "Scan this with an authenticator app, or give it this key:"
    } else if has_colour {
        "A larger window shows a QR code. Or give an authenticator app this key:"
    } else {
        "Give an authenticator app this key:"
    };
    let key = &setup.key;
    let codes = setup.recovery_codes.join("  ");
    let text = format!(
        "{how}\n{key}\nSave these recovery codes. Each works once, without the app:\n{codes}\n"
    );
    sanitize_text(&text, true).trim_end().to_owned() + "\n"
}
