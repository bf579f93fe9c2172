//! The middle of the screen: the messages, and the line below them.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Borders, Widget};

use super::drawing::draw_lines;
use crate::files::attaching::key_of;
use crate::input::keys::Action;
use crate::model::room::{Membership, ScrollPosition, TuiRoom};
use crate::model::selection::MessageTarget;
use crate::model::state::{Completion, ConnectionState, State};
use crate::model::timeline::HistoryEdge;
use crate::reading::first_unread;
use crate::reading::selection;
use crate::rows::screen::{timeline_view, view_beside_thread};
use crate::rows::viewport::Row;
use crate::text::sanitize::{truncate, width};
use crate::text::theme::Theme;
use crate::text::unread_label::unread_label;

mod welcome;

/// Maximum number of typing users whose names are shown. If there are more, only their number is shown.
const TYPING_NAMES_MAX: usize = 3;

pub fn draw(state: &State, area: Rect, buffer: &mut Buffer) {
    let (Some(room), Some(sheet)) = (state.room(), timeline_view(state)) else {
        let way = match state.keys.first(Action::Switcher) {
            _ if state.is_external() && state.room_list.names.is_empty() => {
                "you are in no room: somebody has to add you".to_owned()
            }
            Some(key) => format!("no room: {key} goes to one"),
            None => "no room: /join ROOM joins one".to_owned(),
        };
        return draw_empty(&way, state, area, buffer);
    };
    let rows = sheet.visible_rows();
    let height = rows.iter().take_while(|row| row.is_blank()).count() as u16;
    let has_welcome = welcome::draw(state, room, Rect { height, ..area }, buffer);
    if !has_welcome && rows.iter().all(Row::is_blank) {
        return draw_empty(empty_reason(state, room), state, area, buffer);
    }
    draw_lines(rows.into_iter().map(|row| row.line), area, buffer);
}

/// Draws the room whose thread stands beside it, and in place of its composer the way back.
pub fn draw_beside_thread(state: &State, area: Rect, buffer: &mut Buffer) {
    let Some((view, messages)) = view_beside_thread(state, area) else {
        return;
    };
    let quiet = state.theme.quiet();
    Block::new()
        .borders(Borders::RIGHT)
        .border_style(quiet)
        .render(area, buffer);
    draw_lines(
        view.visible_rows().into_iter().map(|row| row.line),
        messages,
        buffer,
    );
    let key = state.keys.first(Action::Cancel);
    let mut hint = format!("  {}: write in the room", key.as_deref().unwrap_or("click"));
    if view.room.new_below > 0 {
        hint += &format!(" · {} new ↓", view.room.new_below);
    }
    let y = area.bottom().saturating_sub(1);
    draw_lines(
        [Line::styled(hint, quiet)],
        Rect {
            y,
            height: 1,
            ..messages
        },
        buffer,
    );
}

fn empty_reason(state: &State, room: &TuiRoom) -> &'static str {
    let waiting = room.timeline.older != HistoryEdge::End;
    let is_own = room.with.as_ref().is_some_and(|uid| state.is_me(uid));
    match (&state.connection.status, room.membership) {
        (ConnectionState::Online { .. }, _) if is_own && !waiting => {
            "your notes: only you can read them"
        }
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

/// Returns what a writer has to know about the shown room.
fn standing_notice(state: &State) -> Option<String> {
    let not_loaded = state
        .room()
        .filter(|_| !state.is_online())
        .map(TuiRoom::unread_not_loaded);
    let unread = not_loaded
        .filter(|count| *count > 0)
        .map(|count| format!("{count} more unread when connected"));
    let age = state.offline.is_shown.then(|| state.copy_label()).flatten();
    if age.is_some() || unread.is_some() {
        return Some(Vec::from_iter(age.into_iter().chain(unread)).join(" · "));
    }
    if state.composer().is_idle()
        && selection::marked(state).is_some()
        && let Some(key) = state.keys.first(Action::Select)
    {
        return Some(format!(
            "{key}: reply to the marked message, react, and more"
        ));
    }
    if state.shows_archived_room() {
        return (!state.composer().is_empty()).then(|| "this room is archived".to_owned());
    }
    let names = crate::people::members::external_readers(state).join(", ");
    (!names.is_empty()).then(|| format!("external members read this: {names}"))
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
        new_below_text(state, room, key.as_deref().unwrap_or("↓"))
    });
    let left = cells.saturating_sub(width(&below) + 1);
    let words = match &state.input.completion {
        Some(completion) if completion.words.len() > 1 => candidates(theme, completion, left),
        Some(_) | None if state.selection.is_some() => super::selected_message::detail(state, left),
        Some(_) | None => {
            let names = state
                .rooms
                .get(state.active)
                .map_or(Vec::new(), |room| room.typing_names(state.now));
            let saving = super::files::saving(state)
                .map(|saving| format!("{saving} · {} cancels", key_of(state, Action::Detach)));
            let standing = standing_notice(state).filter(|_| names.is_empty());
            let text = saving.or(standing).unwrap_or_else(|| typing_text(&names));
            let writers = truncate(&text, left);
            let style = if state.offline.is_shown {
                theme.strong()
            } else {
                theme.quiet()
            };
            Line::from(Span::styled(writers, style))
        }
    };
    draw_lines([words], area, buffer);
    let below = Line::from(Span::styled(
        below,
        if room.is_some_and(|room| room.personal_unread() > 0) {
            theme.accent()
        } else {
            theme.strong()
        },
    ));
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

/// Returns how many unread messages are below the visible ones.
fn unread_below(state: &State, room: &TuiRoom) -> u32 {
    if room.unread == 0 || room.position == ScrollPosition::Newest {
        return room.new_below;
    }
    let targets = timeline_view(state).map_or(Vec::new(), |view| view.visible_targets());
    let last = targets
        .into_iter()
        .flatten()
        .rev()
        .find_map(|target| match target {
            MessageTarget::Post(id) => room.timeline.position(&id),
            MessageTarget::Pending(_) => None,
        });
    last.map_or(room.unread, |last| {
        first_unread::count_after(state, room, last)
    })
}

fn new_below_text(state: &State, room: &TuiRoom, key: &str) -> String {
    match (unread_below(state, room), &room.position) {
        (0, ScrollPosition::Newest) => skipped_text(state),
        (0, ScrollPosition::At { .. }) => format!("{key}: newest ↓"),
        (count, _) => format!("{} new ↓ ({key})", unread_label(count, 0, false)),
    }
}

/// Points to the unread messages that a jump to the end has skipped.
fn skipped_text(state: &State) -> String {
    match state.skipped_unread() {
        0 => String::new(),
        count => format!(
            "{} unread ↑ ({})",
            unread_label(count, 0, false),
            key_of(state, Action::FirstUnread)
        ),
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
