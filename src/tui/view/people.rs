//! The list of the room's members, online or not, and of the guests who are in it.

use chat_protocol::requests::PersonPresence;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Borders, Widget};

use super::drawing::draw_lines;
use crate::model::room::TuiRoom;
use crate::model::state::State;
use crate::people::members::{self, Listed};
use crate::text::sanitize::{truncate, width};

/// With fewer cells than this beside a name, nothing of a full name or a status could be read.
const BESIDE_CELLS_MIN: usize = 4;

const ON_CALL: &str = "on call";

pub fn draw(state: &State, area: Rect, buffer: &mut Buffer) {
    if area.width < 4 {
        return;
    }
    let block = Block::new()
        .borders(Borders::LEFT)
        .border_style(state.theme.quiet());
    let inner = block.inner(area);
    block.render(area, buffer);
    let Some(room) = state
        .rooms
        .get(state.active)
        .filter(|room| !room.is_direct())
    else {
        return;
    };
    let cells = usize::from(inner.width);
    let heading = if state.has_node() {
        truncate(&format!(" {}", count(state, room)), cells)
    } else {
        " people".to_owned()
    };
    let heading = Line::from(Span::styled(heading, state.theme.quiet()));
    let people = members::listed(state, room);
    let rows_left = usize::from(inner.height).saturating_sub(1);
    let total = usize::try_from(room.people.total).unwrap_or(usize::MAX);
    let in_sight = if people.len() > rows_left || total > people.len() {
        rows_left.saturating_sub(1).min(people.len())
    } else {
        people.len()
    };
    let rows = people
        .iter()
        .take(in_sight)
        .map(|user| row(state, user, cells));
    let more = total.max(people.len()).saturating_sub(in_sight);
    let rest = (more > 0 || room.details.lacks_members).then(|| {
        let text = if room.details.lacks_members {
            truncate(" many more", cells)
        } else {
            truncate(&format!(" +{more} more"), cells)
        };
        Line::from(Span::styled(text, state.theme.quiet()))
    });
    let all = std::iter::once(heading).chain(rows).chain(rest);
    draw_lines(all, inner, buffer);
}

/// Returns a label such as `3 here`, or `3 of 5 here` if some members are offline.
pub fn count(state: &State, room: &TuiRoom) -> String {
    let people = members::listed(state, room);
    let offline = people
        .iter()
        .filter(|person| person.presence == PersonPresence::Offline);
    match (members::online_count(room, &people), offline.count()) {
        (here, offline) if offline == 0 || room.details.lacks_members => format!("{here} here"),
        (here, offline) => format!("{here} of {} here", here + offline),
    }
}

fn row(state: &State, person: &Listed<'_>, cells: usize) -> Line<'static> {
    let theme = state.theme;
    let is_busy = state.is_not_to_be_disturbed(person.uid);
    let (dot, dot_style, style) = match person.presence {
        // Without a connection, the client does not know who is online.
        _ if !state.is_online() => ("·", theme.quiet(), theme.quiet()),
        _ if is_busy && person.presence != PersonPresence::Offline => {
            ("⊖", theme.warning(), theme.quiet())
        }
        PersonPresence::Online => ("●", theme.good(), theme.plain()),
        PersonPresence::Away => ("◐", theme.quiet(), theme.quiet()),
        PersonPresence::Offline | PersonPresence::Removed => ("○", theme.quiet(), theme.quiet()),
    };
    let is_on_call = state.attention.groups.iter().any(|group| {
        group
            .on_call()
            .iter()
            .any(|member| member.uid == *person.uid)
    });
    let cells_for_name = cells.saturating_sub(if is_on_call { 4 + ON_CALL.len() } else { 3 });
    let name = truncate(person.name, cells_for_name);
    let beside = match person.presence {
        _ if is_on_call => ON_CALL.to_owned(),
        PersonPresence::Away if !is_busy => "away".to_owned(),
        _ if is_busy || state.directory.is_external(person.uid) => state.beside_name(person.uid),
        // The full name would only repeat the name. The person's card has it.
        _ => state
            .directory
            .people
            .get(person.uid)
            .and_then(|listed| listed.status_at(state.now).map(str::to_owned))
            .unwrap_or_default(),
    };
    let left = cells.saturating_sub(4 + width(&name));
    let beside = if left >= BESIDE_CELLS_MIN {
        truncate(&beside, left)
    } else {
        String::new()
    };
    let beside_style = if is_on_call {
        theme.warning()
    } else {
        theme.quiet()
    };
    Line::from(vec![
        Span::styled(format!(" {dot} "), dot_style),
        Span::styled(name, style),
        Span::styled(format!(" {beside}"), beside_style),
    ])
}
