//! The rows below a message that say whether it is urgent, and how many replies it has.

use chat_protocol::MessageId;
use chat_protocol::requests::Urgency;
use ratatui::text::{Line, Span};

use crate::model::room::TuiRoom;
use crate::model::state::State;
use crate::text::sanitize::{truncate, width};
use crate::text::wrap::wrap;

/// A page's state wraps up to this length, because it ends with the time at which the page rings again. A longer one is
/// a list of names.
const STATE_CELLS_MAX: usize = 80;

/// Returns the rows that say whom an urgent message waits for, or who has taken it.
pub(super) fn urgency(state: &State, id: &MessageId, cells: usize) -> Vec<Line<'static>> {
    let Some(urgent) = state.urgent_message(id) else {
        return Vec::new();
    };
    let theme = state.theme;
    let will_ring = urgent.state.waits() || urgent.rings_at.is_some();
    let text = urgent.state_text_in(&state.zone, state.now);
    let (text, style) = match urgent.state {
        _ if will_ring && state.is_acknowledging(id) => {
            ("your acknowledgement is not sent yet", theme.warning())
        }
        Urgency::Open => (text.as_str(), theme.wrong()),
        _ if will_ring => (text.as_str(), theme.warning()),
        _ => (text.as_str(), theme.good()),
    };
    let text = truncate(&format!("urgent · {text}"), cells.max(STATE_CELLS_MAX));
    wrap(&[(&text, style)], cells)
}

/// Returns the row with the number of replies to a thread's first message, the unread ones, and who wrote them.
pub(super) fn replies(
    state: &State,
    room: &TuiRoom,
    id: &MessageId,
    cells: usize,
) -> Vec<Line<'static>> {
    let Some(summary) = room.details.threads.summaries.get(id) else {
        return Vec::new();
    };
    let count = match summary.replies {
        1 => "↳ 1 reply".to_owned(),
        count => format!("↳ {count} replies"),
    };
    let unread = state
        .unread_thread(id)
        .map_or(String::new(), |thread| format!(" · {} new", thread.unread));
    let people = summary
        .people
        .iter()
        .filter(|person| !state.filters.ignored.hides(&person.uid, &person.name));
    let names: Vec<&str> = people.map(|person| person.name.as_str()).collect();
    let cells = cells.saturating_sub(width(&count) + width(&unread));
    let names = if names.is_empty() {
        String::new()
    } else {
        truncate(&format!(" · {}", names.join(", ")), cells)
    };
    vec![Line::from(vec![
        Span::styled(count, state.theme.strong()),
        Span::styled(unread, state.theme.accent()),
        Span::styled(names, state.theme.quiet()),
    ])]
}
