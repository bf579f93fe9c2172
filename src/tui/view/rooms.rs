//! The list of rooms and conversations. Each has a number, by which the user can switch to it, and the count of its
//! unread messages.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Borders, Widget};

use super::drawing::draw_lines;
use crate::tui::model::room::{Membership, TuiRoom, total_attention};
use crate::tui::model::state::State;
use crate::tui::text::sanitize::{pad, width};
use crate::tui::text::unread_label::unread_label;

/// Marks a room with an unsent draft.
const DRAFT: &str = "✎";

pub fn draw(state: &State, area: Rect, buffer: &mut Buffer) {
    if area.width < 4 {
        return;
    }
    let block = Block::new()
        .borders(Borders::RIGHT)
        .border_style(state.theme.quiet());
    let inner = block.inner(area);
    block.render(area, buffer);
    let heading = Line::from(Span::styled(" rooms", state.theme.quiet()));
    let first = first_in_sight(state, area.height);
    let rooms = state.rooms.iter().enumerate().skip(first);
    let rows = rooms.map(|(at, room)| row(state, at, room, usize::from(inner.width)));
    draw_lines(std::iter::once(heading).chain(rows), inner, buffer);
    let last = first + usize::from(inner.height).saturating_sub(1);
    for (rooms, sign, y) in [
        (state.rooms.get(..first), "↑", inner.y),
        (
            state.rooms.get(last..),
            "↓",
            inner.bottom().saturating_sub(1),
        ),
    ] {
        if let Some(word) = rooms.and_then(|rooms| hidden_unread(rooms, sign)) {
            let area = Rect {
                y,
                height: 1,
                ..inner
            };
            let word = Line::from(Span::styled(word, state.theme.accent()));
            word.right_aligned().render(area, buffer);
        }
    }
}

/// Returns the unread counts of rooms that are above or below the visible part of the list.
fn hidden_unread(rooms: &[TuiRoom], sign: &str) -> Option<String> {
    let (unread, urgent) = total_attention(rooms);
    let counts = unread_label(unread, urgent, false);
    (!counts.is_empty()).then(|| format!(" {sign} {counts}"))
}

/// Returns the index of the topmost room in a list of this height. The list scrolls so that the active room is visible.
pub fn first_in_sight(state: &State, height: u16) -> usize {
    let rows = usize::from(height.saturating_sub(1));
    (state.active + 1).saturating_sub(rows)
}

/// Formats the number of a room's unread messages. `!2 5` means five unread messages, of which two are mentions or
/// direct messages; a plain `5` means five ordinary ones. If `short` is true, `!2 5` becomes `!2`.
pub fn room_unread_label(room: &TuiRoom, short: bool) -> String {
    unread_label(room.attention_count(), room.personal_unread(), short)
}

fn row(state: &State, at: usize, room: &TuiRoom, cells: usize) -> Line<'static> {
    let theme = state.theme;
    let number = match at {
        0..9 => (at + 1).to_string(),
        _ => " ".to_owned(),
    };
    let title = room.title();
    // If the room's name does not fit beside a label such as `!2 5`, shorten the label to `!2`.
    let mut tail = room_unread_label(room, false);
    if width(&tail) + 3 + width(&title) > cells {
        tail = room_unread_label(room, true);
    }
    if at != state.active && room.composer.snapshot().is_some() {
        tail = format!("{DRAFT}{tail}");
    }
    let tail_cells = width(&tail);
    let name_cells = cells.saturating_sub(2 + tail_cells + usize::from(tail_cells > 0));
    let name = pad(&title, name_cells);
    let style = if at == state.active {
        theme.chosen()
    } else if room.attention_count() > 0 {
        theme.strong()
    } else if room.membership == Membership::Refused || room.muted {
        theme.quiet()
    } else {
        theme.plain()
    };
    let gap = cells.saturating_sub(2 + width(&name) + tail_cells);
    Line::from(vec![
        Span::styled(format!("{number} "), theme.quiet()),
        Span::styled(name, style),
        Span::raw(" ".repeat(gap)),
        Span::styled(tail, theme.accent()),
    ])
}
