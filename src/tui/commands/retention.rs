//! The command `/retain`, which shows or sets how long messages are kept.

use chat_protocol::ClientFrame;
use chat_protocol::admin::Action;
use chat_protocol::times::parse_days;

use super::support::reject;
use crate::admin;
use crate::model::outcome::Outcome;
use crate::model::state::{RoomRequest, State};

/// Handles `/retain [DAYS|forever] [everywhere]`.
pub(super) fn retain(state: &mut State, arguments: &str) -> Outcome {
    let arguments = arguments.to_lowercase();
    let for_chat = arguments
        .strip_suffix("everywhere")
        .filter(|days| days.is_empty() || days.ends_with(' '));
    let days = for_chat.unwrap_or(&arguments).trim().to_owned();
    let shown = state
        .room()
        .ok_or("no room is open: /join ROOM opens one")?;
    let typed_in = shown.name.clone();
    let room = shown
        .to_room_ref()
        .filter(|room| for_chat.is_none() && !room.is_direct());
    let now = false;
    if days.is_empty() {
        let days = None;
        let asking = state.ask_node(ClientFrame::Retention { room, days, now });
        return asking.for_room(typed_in, RoomRequest::Retention { days });
    }
    if parse_days(&days).is_none() {
        return reject(
            "for how many days? /retain 30, or /retain forever; add everywhere for the whole chat",
        );
    }
    let action = match room.map(|room| room.to_string()) {
        Some(room) => Action::SetRoomRetention { room, days, now },
        None if for_chat.is_some() => Action::SetTeamRetention { days, now },
        None => return reject("direct conversations have the limit of the whole chat"),
    };
    admin::change(state, action)
}
