//! The middle of the screen: topic, messages, and the line below them.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use super::drawing::draw_lines;
use super::rooms::room_unread_label;
use crate::protocol::account_text::kept_for;
use crate::tui::input::keys::Action;
use crate::tui::model::room::{Membership, ScrollPosition, TuiRoom};
use crate::tui::model::state::{Completion, ConnectionState, State};
use crate::tui::model::timeline::HistoryEdge;
use crate::tui::rows::screen::{screen_regions, timeline_view};
use crate::tui::rows::viewport::Row;
use crate::tui::text::sanitize::{truncate, width};
use crate::tui::text::theme::Theme;

/// Maximum number of typing users whose names are shown. If there are more, only their number is shown.
const TYPING_NAMES_MAX: usize = 3;

pub fn draw_topic(state: &State, area: Rect, buffer: &mut Buffer) {
    let Some(room) = state.room() else { return };
    let theme = state.theme;
    let cells = usize::from(area.width);
    let (aside, aside_style) = match people_count(state, room) {
        Some(here) => (here, theme.quiet()),
        None => (unread_rooms(state, cells / 2), theme.accent()),
    };
    let cells = cells.saturating_sub(width(&aside) + 1);
    let right = Line::from(Span::styled(aside, aside_style)).right_aligned();
    right.render(area, buffer);
    draw_lines([topic_line(room, theme, cells)], area, buffer);
}

/// Returns the room's title, topic and retention in a line of at most `cells`. If they do not fit, shortens first the
/// topic, then the retention, then the title.
fn topic_line(room: &TuiRoom, theme: Theme, cells: usize) -> Line<'static> {
    let title = room.title();
    let retention = room.retention.map(|days| match kept_for(days) {
        long if width(&title) + 2 + width(&long) <= cells => long,
        _ => format!("kept {days}d"),
    });
    let reserved = |gap: usize| retention.as_ref().map_or(0, |text| gap + width(text));
    let title = truncate(&title, cells.saturating_sub(reserved(2)));
    let left = cells.saturating_sub(width(&title) + 2 + reserved(3));
    let has_topic = !room.topic.is_empty() && left > 3;
    let mut spans = vec![Span::styled(title, theme.strong())];
    if has_topic {
        spans.push(Span::raw("  "));
        spans.push(Span::styled(truncate(&room.topic, left), theme.plain()));
    }
    if let Some(retention) = retention {
        let gap = if has_topic { " · " } else { "  " };
        spans.push(Span::styled(format!("{gap}{retention}"), theme.quiet()));
    }
    Line::from(spans)
}

/// Returns a label such as `12 here`, if the screen has space for the list of rooms but not for the list of people.
fn people_count(state: &State, room: &TuiRoom) -> Option<String> {
    let parts = screen_regions(state);
    let is_missing = parts.rooms.width > 0 && parts.people.width == 0 && !room.is_direct();
    is_missing.then(|| format!("{} here ", room.people.total))
}

/// Returns a one-line summary of the rooms with unread messages. It is empty if the screen shows the list of rooms.
fn unread_rooms(state: &State, cells_max: usize) -> String {
    if screen_regions(state).rooms.width > 0 {
        return String::new();
    }
    let rooms = state.rooms.iter().enumerate();
    let unread = rooms.filter(|(at, room)| *at != state.active && room.attention_count() > 0);
    let named: Vec<String> = unread
        .map(|(at, room)| {
            format!(
                "{} {} {}",
                at + 1,
                room.title(),
                room_unread_label(room, true)
            )
        })
        .collect();
    truncate(&named.join(", "), cells_max)
}

pub fn draw(state: &State, area: Rect, buffer: &mut Buffer) {
    let (Some(room), Some(sheet)) = (state.room(), timeline_view(state)) else {
        let way = match state.keys.first(Action::Switcher) {
            Some(key) => format!("no room: {key} goes to one"),
            None => "no room: /join ROOM enters one".to_owned(),
        };
        return draw_empty(&way, state, area, buffer);
    };
    let rows = sheet.visible_rows();
    if rows.iter().all(Row::is_blank) {
        return draw_empty(empty_reason(state, room), state, area, buffer);
    }
    draw_lines(rows.into_iter().map(|row| row.line), area, buffer);
}

fn empty_reason(state: &State, room: &TuiRoom) -> &'static str {
    let waiting = room.timeline.older != HistoryEdge::End;
    match (&state.link, room.membership) {
        (ConnectionState::Online { .. }, Membership::Joined) if !waiting => {
            "nobody has said anything yet"
        }
        (ConnectionState::Online { .. }, _) if room.is_direct() && !waiting => {
            "nobody has said anything yet"
        }
        (ConnectionState::Online { .. }, _) if room.timeline.has_skipped_many() => {
            "only messages of people you ignore so far: scroll up for older ones"
        }
        (ConnectionState::Online { .. }, _) => "loading …",
        (ConnectionState::NeedsName, _) => "",
        (
            ConnectionState::Connecting { .. }
            | ConnectionState::Offline { .. }
            | ConnectionState::Closed { .. },
            _,
        ) => "not connected",
    }
}

fn draw_empty(text: &str, state: &State, area: Rect, buffer: &mut Buffer) {
    let text = truncate(text, usize::from(area.width));
    let line = Line::from(Span::styled(text, state.theme.quiet())).centered();
    let middle = area.centered_vertically(Constraint::Max(1));
    line.render(middle, buffer);
}

/// Draws the line below the messages. Its left part shows the completions that Tab cycles through, the details of the
/// selected message, or who is typing. Its right part shows the number of messages below the visible ones.
pub fn draw_notice(state: &State, area: Rect, buffer: &mut Buffer) {
    let theme = state.theme;
    let cells = usize::from(area.width);
    let key = state.keys.first(Action::NewestOrEnd);
    // Selecting a message pins the scroll position, so the room counts as scrolled up even if the newest message is
    // visible. So during a selection, show the hint about messages below only if new ones have arrived.
    let room = state.room();
    let further = room.filter(|room| state.selection.is_none() || room.new_below > 0);
    let below = further.map_or(String::new(), |room| {
        new_below_text(room, key.as_deref().unwrap_or("↓"))
    });
    let left = cells.saturating_sub(width(&below) + 1);
    let words = match &state.completion {
        Some(completion) if completion.words.len() > 1 => candidates(theme, completion, left),
        Some(_) | None if state.selection.is_some() => super::selected_message::detail(state, left),
        Some(_) | None => {
            let names = room.map_or(Vec::new(), |room| room.typing_names(state.now));
            let writers = truncate(&typing_text(&names), left);
            Line::from(Span::styled(writers, theme.quiet()))
        }
    };
    draw_lines([words], area, buffer);
    let below = Line::from(Span::styled(below, theme.accent()));
    below.right_aligned().render(area, buffer);
}

/// Returns a line with the current completion, followed by the ones that further presses of Tab insert.
fn candidates(theme: Theme, completion: &Completion, cells: usize) -> Line<'static> {
    let count = completion.words.len();
    let mut left = cells;
    let mut spans = Vec::new();
    for by in 0..count {
        let at = (completion.at + by) % count;
        let label = truncate(&completion.words[at].label, left);
        let style = if by == 0 {
            theme.chosen()
        } else {
            theme.quiet()
        };
        let used = width(&label) + 2;
        spans.extend([Span::styled(label, style), Span::raw("  ")]);
        if used >= left {
            break;
        }
        left -= used;
    }
    Line::from(spans)
}

fn new_below_text(room: &TuiRoom, key: &str) -> String {
    match (room.new_below, &room.position) {
        (0, ScrollPosition::Newest) => String::new(),
        (0, ScrollPosition::At { .. }) => format!("{key}: newest ↓"),
        (count, _) => format!("{count} new ↓ ({key})"),
    }
}

fn typing_text(names: &[&str]) -> String {
    match names {
        [] => String::new(),
        [one] => format!("{one} is writing …"),
        many if many.len() <= TYPING_NAMES_MAX => {
            format!("{} are writing …", many.join(", "))
        }
        many => format!("{} people are writing …", many.len()),
    }
}
