//! Tells the node that the user has noticed a notification here, so that no phone has to ring for it.

use chat_protocol::{RoomRef, request};

use crate::model::state::State;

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
            let asking = state.ask_node(request::Seen { room, since });
            let _ = asking.quietly().then(|_, _| ());
        }
    }
}
