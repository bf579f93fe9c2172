//! Handles a direct conversation with a user name that does not exist: closes the conversation, and returns the
//! command to the composer of the room that was shown before.

use chat_common::private_file::OnDisk;

use super::departure::Departure;
use super::{membership, unknown_room};
use crate::input::composer::Composer;
use crate::model::event::{Effect, OutboxEntry};
use crate::model::state::State;
use crate::model::unsent;

/// Closes a direct conversation after the node has reported that the recipient does not exist. Moves the unsent text to
/// the composer of the previously shown room. Returns false and does nothing if that composer is not empty, or if the
/// conversation has other messages or a draft.
pub fn close_conversation(state: &mut State, room: &str) -> bool {
    let Some(at) = state.index_of(room) else {
        return false;
    };
    let is_shown = at == state.active;
    let closing = &state.rooms[at];
    // The client has the other user's id, so that user exists, whatever the node's error says.
    if closing.with.is_some() {
        return false;
    }
    let Some(name) = closing.name.strip_prefix('@').map(str::to_owned) else {
        return false;
    };
    let way_back = closing.way_back.clone();
    let waiting: Vec<&OutboxEntry> = unsent::messages_in(state, room).collect();
    let text = match &waiting[..] {
        [] => None,
        [one] if one.failed.is_some() => Some(one.text().to_owned()),
        _ => return false,
    };
    let was_said = closing.timeline.messages_newest_first().next().is_some();
    if was_said || !closing.composer.is_idle() {
        return false;
    }
    let back = way_back.as_deref().and_then(|back| state.find(back));
    let line = match back {
        Some(room) => Some(&room.composer),
        None => (state.rooms.len() == 1).then_some(&state.input.roomless_composer),
    };
    if (text.is_some() && !is_shown) || (is_shown && !line.is_some_and(Composer::is_idle)) {
        return false;
    }
    membership::close(state, at, way_back.as_deref());
    let why = match unknown_room::did_you_mean(state, &format!("@{name}")).as_str() {
        "" => format!("there is no user {name}: /who lists who is in a room"),
        meant => format!("there is no user {name}.{meant}"),
    };
    if is_shown {
        Departure::begin(state, &format!("/msg {name}")).fail(
            state,
            &text.unwrap_or_default(),
            why,
        );
    } else {
        state.flash_news(why);
    }
    state.effects.push(Effect::KeepDrafts(OnDisk::Now));
    state.save_outbox();
    true
}
