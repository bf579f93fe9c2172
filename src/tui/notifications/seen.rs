//! Tells the node that the user has noticed a notification here, so that no phone has to ring for it.

use chat_protocol::RoomRef;
use chat_protocol::requests::ExtensionRequest;

use crate::model::state::State;
use crate::model::state::purposes::Asked;

/// Confirms all notifications so far, because the user has just made an input.
pub fn confirm(state: &mut State) {
    if !state.is_online() {
        return;
    }
    let unconfirmed = std::mem::take(&mut state.notifications.unconfirmed);
    if state.notifications.targets.is_empty() {
        return;
    }
    for (room, since) in unconfirmed {
        if let Ok(room) = RoomRef::parse(&room) {
            state.ask_in_background(Asked::Seen, ExtensionRequest::Seen { room, since });
        }
    }
}
