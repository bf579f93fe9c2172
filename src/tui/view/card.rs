//! Draws the card of a person.

use chat_protocol::requests::{Person, PersonPresence};
use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Margin, Rect};
use ratatui::style::{Modifier, Style};
use ratatui::text::Line;

use super::drawing::{BORDER, draw_lines, draw_panel, key_hint};
use crate::input::keys::{Action, ListAction};
use crate::model::panel::Card;
use crate::model::state::{Overlay, State};
use crate::text::sanitize::sanitize_text;
use crate::text::wrap::wrap;

const COLUMNS_MAX: u16 = 72;

/// With fewer cells than this beside it, the picture gives way to the text.
const TEXT_CELLS_MIN: u16 = 20;

/// The card names this many shared rooms, and counts the others.
const ROOMS_MAX: usize = 5;

pub fn draw(state: &State, card: &Card, screen: Rect, buffer: &mut Buffer) {
    let columns = screen.width.min(COLUMNS_MAX);
    let inside = columns.saturating_sub(BORDER + 2);
    let beside = card
        .picture
        .first()
        .map_or(0, |row| row.spans.len() as u16 + 2);
    let has_picture = inside >= beside + TEXT_CELLS_MIN && matches!(state.overlay, Overlay::None);
    let (beside, picture) = if has_picture {
        (beside, &card.picture[..])
    } else {
        (0, &[][..])
    };
    let facts = match state.directory.people.get(&card.uid) {
        Some(person) => facts(state, card, person),
        None => vec![("they have left the chat".to_owned(), state.theme.quiet())],
    };
    let cells = usize::from(inside - beside).max(2);
    let lines = facts
        .iter()
        .flat_map(|(text, style)| wrap(&[(&sanitize_text(text, false), *style)], cells));
    let lines: Vec<Line<'static>> = lines.collect();
    let rows = u16::try_from(lines.len().max(picture.len()))
        .unwrap_or(u16::MAX)
        .saturating_add(BORDER);
    let area = screen.centered(
        Constraint::Length(columns),
        Constraint::Length(rows.min(screen.height)),
    );
    let writes = key_hint(state, Action::Choice(ListAction::Take), "writes to them");
    let closes = key_hint(state, Action::Choice(ListAction::Leave), "closes");
    let inner = draw_panel(
        &format!(" person{writes}{closes} "),
        state.theme.quiet(),
        area,
        buffer,
    );
    let inner = inner.inner(Margin::new(1, 0));
    draw_lines(picture.iter().cloned(), inner, buffer);
    draw_lines(
        lines,
        Rect {
            x: inner.x + beside,
            width: inner.width.saturating_sub(beside),
            ..inner
        },
        buffer,
    );
}

fn facts(state: &State, card: &Card, person: &Person) -> Vec<(String, Style)> {
    let theme = state.theme;
    let mut facts = vec![(
        format!("@{}", person.name),
        theme.name(&person.uid).add_modifier(Modifier::BOLD),
    )];
    let profile = person
        .full_name
        .iter()
        .cloned()
        .chain(state.status_of(person));
    facts.extend(profile.map(|text| (text, theme.plain())));
    facts.push(match person.presence {
        _ if state.is_not_to_be_disturbed(&person.uid) => {
            ("⊖ do not disturb".to_owned(), theme.warning())
        }
        PersonPresence::Online => ("● online".to_owned(), theme.good()),
        PersonPresence::Away => ("◐ away".to_owned(), theme.quiet()),
        PersonPresence::Offline | PersonPresence::Removed => {
            ("○ offline".to_owned(), theme.quiet())
        }
    });
    let groups = state
        .attention
        .groups
        .iter()
        .filter(|group| group.members.iter().any(|member| member.uid == person.uid));
    let (rotations, groups): (Vec<_>, Vec<_>) =
        groups.partition(|group| group.rotates == Some(true));
    let [rotations, groups] = [rotations, groups]
        .map(|all| Vec::from_iter(all.iter().map(|group| format!("@{}", group.name))));
    let shared = state.ordered_rooms().into_iter().map(|at| &state.rooms[at]);
    let shared =
        shared.filter(|room| !room.is_conversation() && room.people.list.contains_key(&person.uid));
    let mut shared = Vec::from_iter(shared.map(|room| room.title()));
    if shared.len() > ROOMS_MAX {
        let more = shared.split_off(ROOMS_MAX).len();
        shared.push(format!("and {more} more"));
    }
    let details = [
        person
            .external
            .then(|| "external: sees only the rooms to which they were added".to_owned()),
        person
            .guest
            .then(|| "a guest, without an account".to_owned()),
        (!rotations.is_empty()).then(|| format!("on call for {}", rotations.join(", "))),
        (!groups.is_empty()).then(|| format!("notified by {}", groups.join(", "))),
        (!shared.is_empty()).then(|| format!("in {}", shared.join(", "))),
        card.last_wrote.as_ref().map(|(room, ts)| {
            format!(
                "last wrote in {} on {}",
                state.title_of(room),
                state.format_time(*ts, "%-d %b %Y at %H:%M")
            )
        }),
        state
            .filters
            .ignored
            .hides(&person.uid, &person.name)
            .then(|| "you ignore them".to_owned()),
    ];
    facts.extend(
        details
            .into_iter()
            .flatten()
            .map(|text| (text, theme.quiet())),
    );
    facts
}
