//! The rows below a message that say whether it is urgent, and how many replies it has.

use chat_protocol::MessageId;
use chat_protocol::requests::Urgency;
use ratatui::text::{Line, Span};

use crate::model::room::TuiRoom;
use crate::model::state::State;
use crate::text::sanitize::{truncate, width};

/// Returns the row that says whom an urgent message waits for, or who has taken it.
pub(super) fn urgency(state: &State, id: &MessageId, cells: usize) -> Vec<Line<'static>> {
    let Some(urgent) = state.urgent_message(id) else {
        return Vec::new();
    };
    let theme = state.theme;
    let (text, style) = match urgent.state {
        Urgency::Open if state.is_acknowledging(id) => (
            "your acknowledgement is not sent yet".to_owned(),
            theme.warning(),
        ),
        Urgency::Open => (urgent.state_text(), theme.wrong()),
        Urgency::Unanswered => (urgent.state_text(), theme.warning()),
        Urgency::Acknowledged | Urgency::Resolved => (urgent.state_text(), theme.good()),
    };
    vec![Line::from(Span::styled(
        truncate(&format!("urgent · {text}"), cells),
        style,
    ))]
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
