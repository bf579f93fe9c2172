//! Draws the composer, the field in which the user types messages.

use chat_protocol::limits::TEXT_CHARS_MAX;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use super::drawing::draw_lines;
use crate::input::composer::Purpose;
use crate::input::keys::Action;
use crate::layout::PROMPT_CELLS;
use crate::model::state::State;
use crate::text::file_lines::with_names;
use crate::text::sanitize::{pad, truncate, width};

/// The composer shows a counter of the remaining characters once this many or fewer are left.
const CHARS_LEFT_SHOWN_FROM: usize = 300;
const WRITE_HERE: &str = "write here";

/// Draws the composer, or only the rows around the cursor if the text does not fit. Returns the cursor's position on
/// the screen.
pub fn draw(state: &State, area: Rect, buffer: &mut Buffer) -> Option<Position> {
    let composer = state.composer();
    let theme = state.theme;
    let height = usize::from(area.height);
    if height == 0 || area.width <= PROMPT_CELLS {
        return None;
    }
    if state.selection.is_some() {
        let keys = super::selected_message::keys(state, usize::from(area.width));
        draw_lines([keys], area, buffer);
        return None;
    }
    let layout = composer.layout(usize::from(area.width - PROMPT_CELLS));
    let first = (layout.cursor_row + 1).saturating_sub(height);
    let prompt = match composer.purpose {
        Purpose::New => "> ",
        Purpose::Reply(_) => "↱ ",
        Purpose::Edit(_) => "✎ ",
    };
    let over = composer.chars() > TEXT_CHARS_MAX;
    let style = if over { theme.wrong() } else { theme.plain() };
    let rows = layout.rows.iter().enumerate().skip(first).take(height);
    let lines = rows.map(|(at, text)| {
        let head = if at == 0 { prompt } else { "  " };
        Line::from(vec![
            Span::styled(head, theme.strong()),
            Span::styled(text.clone(), style),
        ])
    });
    draw_lines(lines.collect::<Vec<_>>(), area, buffer);
    if composer.is_empty() && composer.purpose == Purpose::New {
        let here = match state.room() {
            Some(_) if state.shows_archived_room() => {
                if state.may_moderate() {
                    "archived: /room unarchive brings it back"
                } else {
                    "archived: you can read, but not write"
                }
            }
            Some(_) if state.attached().is_some() => "add a text, or just send",
            Some(_) if state.thread.is_some() => "reply in this thread",
            Some(_) => WRITE_HERE,
            None if state.is_external() => "commands only",
            None => "/join ROOM",
        };
        let hint = match state.keys.first(Action::Help) {
            _ if here == WRITE_HERE && state.offline.is_shown => {
                format!("{here}; sent when a server is back")
            }
            Some(key) => format!("{here}, {key} for help"),
            None => format!("{here}, /help lists the keys"),
        };
        Span::styled(hint, theme.quiet()).render(inner(area), buffer);
    }
    draw_chars_left(state, composer.chars(), area, buffer);
    let x = area.x + PROMPT_CELLS + u16::try_from(layout.cursor_cell).unwrap_or(0);
    let y = area.y + u16::try_from(layout.cursor_row - first).unwrap_or(0);
    Some(Position::new(x.min(area.right().saturating_sub(1)), y))
}

/// Draws the message that the user is replying to or editing, or that the typed command means, and the key for cancelling.
pub fn draw_context(state: &State, area: Rect, buffer: &mut Buffer) {
    let Some(room) = state.room() else { return };
    let theme = state.theme;
    let (sign, id, leave) = match &room.composer.purpose {
        Purpose::New => match state.command_target() {
            Some(id) => ("→ ", id, ""),
            None => return,
        },
        Purpose::Reply(id) => ("↱ ", id, "cancels the reply"),
        Purpose::Edit(id) => ("✎ ", id, "cancels the edit"),
    };
    let cells = usize::from(area.width).saturating_sub(width(sign));
    let key = state
        .keys
        .first(Action::Cancel)
        .filter(|_| !leave.is_empty());
    let leave = key.map_or(String::new(), |key| format!(" {key} {leave}"));
    let leave = if width(&leave) * 2 > cells {
        String::new()
    } else {
        leave
    };
    let (whose, text) = match (room.timeline.message(id), &room.composer.purpose) {
        (Some(message), Purpose::Edit(_)) => ("editing: ".to_owned(), with_names(message)),
        (Some(message), _) => (format!("{}: ", message.from), with_names(message)),
        (None, Purpose::New) if state.is_me(&id.uid()) => {
            (String::new(), Some("your message".into()))
        }
        (None, _) => (String::new(), Some("an earlier message".into())),
    };
    let left = cells.saturating_sub(width(&leave));
    let whose = truncate(&whose, left);
    let text = pad(
        text.as_deref().unwrap_or("deleted"),
        left.saturating_sub(width(&whose)),
    );
    let line = Line::from(vec![
        Span::styled(sign, theme.strong()),
        Span::styled(whose, theme.strong()),
        Span::styled(text, theme.quiet()),
        Span::styled(leave, theme.quiet()),
    ]);
    draw_lines([line], area, buffer);
}

/// Draws how many more characters fit into a message, if only a few are left.
fn draw_chars_left(state: &State, chars: usize, area: Rect, buffer: &mut Buffer) {
    if chars + CHARS_LEFT_SHOWN_FROM < TEXT_CHARS_MAX {
        return;
    }
    let (text, style) = if chars > TEXT_CHARS_MAX {
        match state.composer().purpose {
            Purpose::Edit(_) => {
                let over = chars - TEXT_CHARS_MAX;
                (format!(" {over} too many "), state.theme.wrong())
            }
            _ => (" several messages ".to_owned(), state.theme.warning()),
        }
    } else {
        let left = TEXT_CHARS_MAX - chars;
        (format!(" {left} left "), state.theme.warning())
    };
    let cells = u16::try_from(text.len()).unwrap_or(0).min(area.width);
    let corner = Rect::new(area.right() - cells, area.bottom() - 1, cells, 1);
    Line::from(Span::styled(text, style)).render(corner, buffer);
}

fn inner(area: Rect) -> Rect {
    Rect {
        x: area.x + PROMPT_CELLS,
        width: area.width - PROMPT_CELLS,
        ..area
    }
}
