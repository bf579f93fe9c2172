//! The list of rooms and conversations. Each has a number, by which the user can switch to it, and the count of its
//! unread messages.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Borders, Padding, Widget};

use super::drawing::draw_lines;
use crate::model::device_settings::RoomSection;
use crate::model::room::{JoinPlan, Membership, TuiRoom};
use crate::model::state::State;
use crate::rooms::list::{self, ListRow};
use crate::text::sanitize::{pad, truncate, width};
use crate::text::unread_label::unread_label;

/// Marks a room with an unsent draft.
const DRAFT: &str = "✎";

/// The largest width of a title in a tab, in cells.
const TAB_TITLE_CELLS: usize = 16;

/// The width in cells of the number of rooms that have no tab, such as ` +120 `.
const OTHERS_CELLS: usize = 6;
/// A narrower list needs every cell for the names.
const PADDED_FROM_COLUMNS: u16 = 20;

pub fn draw(state: &State, area: Rect, buffer: &mut Buffer) {
    if area.width < 4 {
        return;
    }
    let block = Block::new()
        .borders(Borders::RIGHT)
        .padding(Padding::right(u16::from(area.width >= PADDED_FROM_COLUMNS)))
        .border_style(state.theme.quiet());
    let inner = block.inner(area);
    block.render(area, buffer);
    let heading = Line::from(match &state.directory.team.name {
        _ if state.device.lists_only_unread => Span::styled(" only unread", state.theme.quiet()),
        Some(team) => Span::styled(
            truncate(&format!(" {team}"), usize::from(inner.width)),
            state.theme.strong(),
        ),
        None => Span::styled(" rooms", state.theme.quiet()),
    });
    let mut all = list::rows(state, area.height);
    let hidden = list::scrolled_out(state, &all, area.height);
    // The sign for the rooms above stands beside their heading, if that is in sight.
    let has_heading = all[..hidden.start].last() == Some(&ListRow::Heading(RoomSection::Rooms));
    let above_y = inner.y + if has_heading { hidden.start as u16 } else { 0 };
    let above = Vec::from_iter(all.drain(hidden));
    let cells = usize::from(inner.width);
    let in_sight = all.iter().take(usize::from(inner.height));
    let rows = in_sight.map(|listed| match *listed {
        ListRow::Heading(section) => section_heading(state, section, cells),
        ListRow::Room { at } => row(state, at, cells),
    });
    draw_lines(std::iter::once(heading).chain(rows), inner, buffer);
    let last = usize::from(inner.height).saturating_sub(1);
    // The sign for the rooms below covers the count of the last visible one.
    let below = all
        .get(last.saturating_sub(1)..)
        .filter(|_| all.len() > last);
    for (rooms, sign, y) in [
        (Some(&above[..]), "↑", above_y),
        (below, "↓", inner.bottom().saturating_sub(1)),
    ] {
        if let Some(word) = rooms.and_then(|rooms| hidden_unread(state, rooms, sign)) {
            let area = Rect {
                y,
                height: 1,
                ..inner
            };

            word.right_aligned().render(area, buffer);
        }
    }
}

/// Returns the unread counts of rooms that are above or below the visible part of the list.
fn hidden_unread(state: &State, rows: &[ListRow], sign: &str) -> Option<Line<'static>> {
    let rooms = rows.iter().filter_map(|row| match row {
        ListRow::Room { at, .. } => Some(&state.rooms[*at]),
        ListRow::Heading(_) => None,
    });
    let unread = rooms.clone().map(TuiRoom::attention_count).sum();
    let urgent = rooms.map(TuiRoom::personal_unread).sum();
    let counts = unread_label(unread, urgent, false);
    (!counts.is_empty()).then(|| {
        let mut line = Line::from(count_spans(state, &counts));
        line.spans
            .insert(0, Span::styled(format!(" {sign} "), state.theme.quiet()));
        // The sign must not inherit the style of the row that it covers.
        for span in &mut line.spans {
            span.style = Style::reset().patch(span.style);
        }
        line
    })
}

/// Returns a section's name, with the unread messages of the rooms that it hides.
fn section_heading(state: &State, section: RoomSection, cells: usize) -> Line<'static> {
    let rooms = state.rooms.iter().enumerate();
    let hidden =
        rooms.filter(|(at, room)| state.section_of(room) == section && !state.is_listed(*at));
    let unread = unread_label(
        hidden.map(|(_, room)| room.attention_count()).sum(),
        0,
        false,
    );
    let sign = if state.is_folded(section) {
        "▸"
    } else {
        "▾"
    };
    let name = pad(
        &format!("{sign} {}", section.title()),
        cells.saturating_sub(width(&unread)),
    );
    Line::from(vec![
        Span::styled(name, state.theme.quiet()),
        Span::styled(unread, state.theme.quiet()),
    ])
}

/// Formats the number of a room's unread messages. `!2 5` means five unread messages, of which two are mentions or
/// direct messages; a plain `5` means five ordinary ones. If `short` is true, `!2 5` becomes `!2`.
pub fn room_unread_label(room: &TuiRoom, short: bool) -> String {
    unread_label(room.attention_count(), room.personal_unread(), short)
}

fn row(state: &State, at: usize, cells: usize) -> Line<'static> {
    let theme = state.theme;
    let room = &state.rooms[at];
    let number = state
        .number_of(at)
        .map_or(" ".to_owned(), |number| number.to_string());
    let title = room.title();
    // If the room's name does not fit beside a label such as `!2 5`, shorten the label to `!2`.
    let mut tail = room_unread_label(room, false);
    if width(&tail) + 3 + width(&title) > cells {
        tail = room_unread_label(room, true);
    }
    if has_hidden_draft(state, at) {
        tail = format!("{DRAFT}{tail}");
    }
    let tail_cells = width(&tail);
    let name_cells = cells.saturating_sub(2 + tail_cells + usize::from(tail_cells > 0));
    let name = pad(&title, name_cells);
    let style = title_style(state, at);
    let gap = cells.saturating_sub(2 + width(&name) + tail_cells);
    let head = vec![
        Span::styled(format!("{number} "), theme.quiet()),
        Span::styled(name, style),
        Span::raw(" ".repeat(gap)),
    ];
    Line::from([head, count_spans(state, &tail)].concat())
}

/// Styles a label such as `!2 5`: the mentions get the accent, and the rest is dim.
fn count_spans(state: &State, label: &str) -> Vec<Span<'static>> {
    let words = label.split_inclusive([' ', '✎']);
    words
        .map(|word| {
            Span::styled(
                word.to_owned(),
                state.theme.count(word.starts_with('!').into()),
            )
        })
        .collect()
}

fn has_hidden_draft(state: &State, at: usize) -> bool {
    let room = &state.rooms[at];
    let in_thread = state
        .drafts
        .threads
        .iter()
        .any(|pane| pane.room.name == room.name);
    let has_files = state.has_attached_in(at) && (at != state.active || state.attached().is_none());
    in_thread || has_files || (at != state.active && room.composer.snapshot().is_some())
}

fn title_style(state: &State, at: usize) -> Style {
    let theme = state.theme;
    let room = &state.rooms[at];
    if at == state.active {
        theme.chosen()
    } else if room.join_plan == JoinPlan::WhenShown {
        theme.quiet()
    } else if room.attention_count() > 0 {
        theme.strong()
    } else if room.membership == Membership::Refused || room.muted {
        theme.quiet()
    } else {
        theme.plain()
    }
}

/// Returns the rooms side by side, for a screen without the list, each with its index. If not all fit into `cells`, the
/// shown room and those with unread messages stay, and a last entry without an index counts the others.
pub fn tabs(state: &State, cells: usize) -> Vec<(Option<usize>, Line<'static>)> {
    let mut rooms: Vec<(usize, usize)> = state.listed_rooms().into_iter().enumerate().collect();
    rooms.sort_by_key(|(_, at)| {
        let room = &state.rooms[*at];
        (
            *at != state.active,
            room.personal_unread() == 0,
            room.attention_count() == 0,
        )
    });
    let mut left = cells;
    let mut fitting = Vec::new();
    for (nth, (place, at)) in rooms.iter().copied().enumerate() {
        let line = tab(state, at);
        let reserved = match &rooms[nth + 1..] {
            [] => 0,
            others => OTHERS_CELLS + width(&mentions_among(state, others)),
        };
        if line.width() + reserved > left {
            break;
        }
        left -= line.width();
        fitting.push((place, at, line));
    }
    let others = &rooms[fitting.len()..];
    let others = (!others.is_empty()).then(|| {
        let label = format!(" +{}{} ", others.len(), mentions_among(state, others));
        (None, Line::from(count_spans(state, &label)))
    });
    fitting.sort_by_key(|(place, ..)| *place);
    fitting
        .into_iter()
        .map(|(_, at, line)| (Some(at), line))
        .chain(others)
        .collect()
}

/// Returns a label such as ` !3` for the mentions in rooms that have no tab.
fn mentions_among(state: &State, rooms: &[(usize, usize)]) -> String {
    match rooms
        .iter()
        .map(|(_, at)| state.rooms[*at].personal_unread())
        .sum()
    {
        0 => String::new(),
        mentions => format!(" {}", unread_label(mentions, mentions, true)),
    }
}

fn tab(state: &State, at: usize) -> Line<'static> {
    let theme = state.theme;
    let room = &state.rooms[at];
    let number = state
        .number_of(at)
        .map_or(" ".to_owned(), |number| format!(" {number} "));
    let draft = if has_hidden_draft(state, at) {
        DRAFT
    } else {
        ""
    };
    let tail = format!("{draft}{}", room_unread_label(room, false));
    let tail = if tail.is_empty() {
        " ".to_owned()
    } else {
        format!(" {tail} ")
    };
    let head = vec![
        Span::styled(number, theme.quiet()),
        Span::styled(
            truncate(&room.title(), TAB_TITLE_CELLS),
            title_style(state, at),
        ),
    ];
    Line::from([head, count_spans(state, &tail)].concat())
}
