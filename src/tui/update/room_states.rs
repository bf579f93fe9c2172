//! Shows the answers to `/room`, `/external` and `/invite … external`.

use chat_protocol::Ts;
use chat_protocol::requests::{ExtensionBody as Body, ExtensionRequest};

use crate::model::event::Effect;
use crate::model::room::room_title;
use crate::model::state::purposes::Purpose;
use crate::model::state::{NewLink, Overlay, State};
use crate::rooms::room_states;
use crate::text::sanitize::sanitize_text;

/// Returns whether [`answer`] handles this answer.
pub(super) fn is_answer(purpose: &Purpose, body: &Body) -> bool {
    matches!(
        (purpose, body),
        (Purpose::ArchivedRooms { .. }, _)
            | (Purpose::ExternalMembers { .. }, _)
            | (_, Body::RoomState(_) | Body::RoomArchived(_))
            | (_, Body::ExternalInvitation(_))
    )
}

pub(super) fn answer(state: &mut State, purpose: Purpose, body: Body) -> Vec<Effect> {
    let day = |ts: Ts| state.format_time(ts, "%Y-%m-%d %H:%M");
    let mut lines = body.lines(day);
    match (purpose, body) {
        (_, Body::RoomState(told)) => {
            let former = Vec::from_iter(told.former.iter().map(|name| room_title(name)));
            let mut text = format!("the room is called {}", room_title(&told.room));
            if !former.is_empty() {
                text += &format!("; links and webhooks with {} still work", former.join(", "));
            }
            show(state, &[text]);
            return room_states::apply(state, &told);
        }
        (_, Body::RoomArchived(told)) if told.needs_confirmation() => {
            lines.push(format!(
                "to do it, type /room archive {} confirm",
                told.room
            ));
        }
        (_, Body::ExternalInvitation(invitation)) => {
            if let Some(url) = &invitation.ticket.url
                && !state.has_dialog()
                && state.composer().is_empty()
            {
                let (text, url) = (lines.join("\n"), sanitize_text(url, false));
                let text = sanitize_text(&text, true);
                state.overlay = Overlay::Link(Box::new(NewLink { text, url }));
            }
        }
        (Purpose::ArchivedRooms { mut so_far }, Body::RoomsPage { rooms, next }) => {
            let line = |name: &str, topic: &str| format!("{}  {topic}", room_title(name));
            so_far.extend(rooms.iter().map(|info| line(&info.room, &info.topic)));
            if next.is_some() {
                let request = ExtensionRequest::ArchivedRooms { after: next };
                state.ask_in_background(Purpose::ArchivedRooms { so_far }, request);
                return Vec::new();
            }
            lines = match so_far.is_empty() {
                true => vec!["no room is archived".to_owned()],
                false => [
                    vec!["archived rooms; /join ROOM reads one:".to_owned()],
                    so_far,
                ]
                .concat(),
            };
        }
        (Purpose::ExternalMembers { mut so_far }, Body::ExternalMembers { next, .. }) => {
            so_far.append(&mut lines);
            if next.is_some() {
                let request = ExtensionRequest::ExternalMembers { after: next };
                state.ask_in_background(Purpose::ExternalMembers { so_far }, request);
                return Vec::new();
            }
            so_far.sort_by_cached_key(|line| line.to_lowercase());
            let hint = match so_far.is_empty() {
                true => "nobody is external; /invite ROOM… external invites somebody",
                false => "/external NAME add ROOM…, remove ROOM…, until DATE|never, or off",
            };
            lines = [so_far, vec![hint.to_owned()]].concat();
        }
        _ => {}
    }
    show(state, &lines);
    Vec::new()
}

fn show(state: &mut State, lines: &[String]) {
    let room = state.room().map(|room| room.name.clone());
    let text = sanitize_text(&lines.join("\n"), true);
    state.add_note(&room.unwrap_or_default(), text);
}
