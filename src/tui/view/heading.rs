//! The line above the messages: the room's title and topic, its pins, and who is here.

use chat_protocol::account_text::kept_for;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use super::drawing::{draw_lines, key_hint};
use super::rooms::room_unread_label;
use super::{attention, people, status};
use crate::input::keys::Action;
use crate::model::room::TuiRoom;
use crate::model::room::total_attention;
use crate::model::state::State;
use crate::model::unsent::topic_of;
use crate::rows::screen::screen_regions;
use crate::text::sanitize::{truncate, width};
use crate::text::theme::Theme;

/// The smallest width, in cells, at which the heading says how many people are here, and names the key for the pins.
const DETAILS_FROM_CELLS: usize = 60;
/// The space between the topic and its neighbours.
const GAP_CELLS: usize = 2;

pub fn draw(state: &State, area: Rect, buffer: &mut Buffer) {
    let Some(room) = state.room() else { return };
    let theme = state.theme;
    buffer.set_style(area, theme.heading());
    let threads = attention::thread_count_area(state, area);
    draw_lines(
        [Line::from(Span::styled(
            attention::thread_count(state),
            theme.accent(),
        ))],
        threads,
        buffer,
    );
    let area = Rect {
        width: area.width - threads.width,
        ..area
    };
    let cells = usize::from(area.width);
    let aside = match unread_rooms(state, cells / 2) {
        unread if unread.is_empty() => Span::styled(details(state, room, cells), theme.quiet()),
        unread => Span::styled(unread, theme.count(total_attention(&state.rooms).1)),
    };
    let gap = if aside.content.is_empty() {
        1
    } else {
        GAP_CELLS
    };
    let cells = cells.saturating_sub(width(&aside.content) + gap);
    Line::from(aside).right_aligned().render(area, buffer);
    let mut line = match (&state.thread, &room.with) {
        (Some(_), _) => thread_line(state, room, cells),
        (None, Some(other)) => topic_line(room, &state.beside_name(other), theme, cells),
        (None, None) => topic_line(room, &topic_of(state, room), theme, cells),
    };
    // The title marks the pane that has the focus.
    line.spans[0].style = theme.strong().patch(theme.chosen());
    draw_lines([line], area, buffer);
}

/// Draws the heading of the room whose thread stands beside it.
pub fn draw_beside_thread(state: &State, area: Rect, buffer: &mut Buffer) {
    if let Some(room) = state.rooms.get(state.active) {
        let topic = room.with.as_ref().map_or_else(
            || topic_of(state, room).into_owned(),
            |other| state.beside_name(other),
        );
        let cells = usize::from(area.width).saturating_sub(2);
        draw_lines([topic_line(room, &topic, state.theme, cells)], area, buffer);
        let row = Rect::new(area.x, area.y, area.width.saturating_sub(1), 1);
        buffer.set_style(row, state.theme.heading().patch(state.theme.quiet()));
    }
}

fn thread_line(state: &State, room: &TuiRoom, cells: usize) -> Line<'static> {
    let title = truncate(&format!("thread in {}", room.title()), cells);
    let following = match state.thread.as_ref().and_then(|pane| pane.is_followed) {
        Some(true) => " · followed (/unfollow)",
        Some(false) => " · /follow",
        None => "",
    };
    let hint = key_hint(state, Action::Cancel, "closes") + following;
    let hint = truncate(&hint, cells - width(&title));
    Line::from(vec![
        Span::styled(title, state.theme.strong()),
        Span::styled(hint, state.theme.quiet()),
    ])
}

/// Returns the room's title, topic and retention in a line of at most `cells`. If they do not fit, shortens first the
/// topic, then the retention, then the title.
fn topic_line(room: &TuiRoom, topic: &str, theme: Theme, cells: usize) -> Line<'static> {
    let mark = if room.is_archived { " (archived)" } else { "" };
    let title = room.title() + mark;
    let retention = room.retention.map(|days| match kept_for(days) {
        long if width(&title) + 2 + width(&long) <= cells => long,
        _ => format!("kept {days}d"),
    });
    let reserved = |gap: usize| retention.as_ref().map_or(0, |text| gap + width(text));
    let title = truncate(&title, cells.saturating_sub(reserved(2)));
    let left = cells.saturating_sub(width(&title) + 2 + reserved(3));
    let has_topic = !topic.is_empty() && left > 3;
    let mut spans = vec![Span::styled(title, theme.strong())];
    if has_topic {
        spans.push(Span::raw("  "));
        spans.push(Span::styled(truncate(topic, left), theme.plain()));
    }
    if let Some(retention) = retention {
        let gap = if has_topic { " · " } else { "  " };
        spans.push(Span::styled(format!("{gap}{retention}"), theme.quiet()));
    }
    Line::from(spans)
}

/// Returns the text at the right end, without the hints if they would shorten the topic.
fn details(state: &State, room: &TuiRoom, cells: usize) -> String {
    let full = counts(state, room, cells >= DETAILS_FROM_CELLS);
    let topic = topic_of(state, room);
    let needed = topic_line(room, &topic, state.theme, cells).width() + GAP_CELLS + width(&full);
    if needed <= cells {
        full
    } else {
        counts(state, room, false)
    }
}

/// Returns the number of pins, and that of the people if the screen has no list of them.
fn counts(state: &State, room: &TuiRoom, is_wide: bool) -> String {
    let pins = room.details.pins.len();
    let key = state.keys.first(Action::Pins);
    let key = key
        .filter(|_| is_wide)
        .map_or(String::new(), |key| format!(" ({key})"));
    let more = if room.details.has_more_pins { "+" } else { "" };
    let pins = (pins > 0).then(|| format!("{pins}{more} pinned{key}"));
    let has_list = screen_regions(state).people.width > 0;
    let lacks_list =
        is_wide && !has_list && !room.is_direct() && state.thread.is_none() && state.has_node();
    let parts: Vec<String> = pins
        .into_iter()
        .chain(lacks_list.then(|| people::count(state, room)))
        .collect();
    if parts.is_empty() {
        String::new()
    } else {
        format!("{} ", parts.join(" · "))
    }
}

/// Returns a one-line summary of the rooms with unread messages. It is empty if the screen lists the rooms.
fn unread_rooms(state: &State, cells_max: usize) -> String {
    let parts = screen_regions(state);
    if parts.rooms.width > 0 || status::tabs_area(state, parts.status).is_some() {
        return String::new();
    }
    let mut unread = state.listed_rooms();
    unread.retain(|at| *at != state.active && state.rooms[*at].attention_count() > 0);
    unread.sort_by_key(|at| state.rooms[*at].personal_unread() == 0);
    let named = unread.into_iter().map(|at| {
        let room = &state.rooms[at];
        let number = state
            .number_of(at)
            .map_or(String::new(), |number| format!("{number} "));
        format!("{number}{} {}", room.title(), room_unread_label(room, true))
    });
    truncate(&named.collect::<Vec<_>>().join(", "), cells_max)
}
