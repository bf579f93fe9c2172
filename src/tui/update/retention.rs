//! Handles what nodes report about how long messages are kept: the answer to `/retain`, and the notices that a room's
//! limit has changed and that messages have expired.

use chat_protocol::{ServerFrame, Ts};

use crate::dialogs::answers;
use crate::model::state::State;
use crate::reading::unread;
use crate::text::sanitize::sanitize_text;

/// Handles a `retention` frame. Ignores all other frames. `typed_in` is the room in which `/retain` was typed.
pub fn handle_frame(state: &mut State, frame: &ServerFrame, typed_in: Option<&str>) {
    let ServerFrame::Retention { room, days, .. } = frame else {
        return;
    };
    let text = sanitize_text(&answers::lines(state, frame.clone()).concat(), false);
    if let (None, Some(room)) = (typed_in, room) {
        limit_changed(state, room, *days, text);
    } else if let Some(room) = typed_in {
        state.add_note(room, text);
    }
}

/// Stores a room's new limit, and adds `text` to the room as a note.
fn limit_changed(state: &mut State, room: &str, days: u32, text: String) {
    let now = state.now;
    let Some(room) = state.find(room) else {
        return;
    };
    let limit = (days > 0).then_some(days);
    // A new limit for the whole chat also sends a notice to rooms that keep their own, shorter limit.
    if room.retention != limit {
        room.timeline.add_note(now, text, false);
    }
    room.retention = limit;
}

/// Drops the messages that were written before this time: in the room `name`, or everywhere.
pub(super) fn drop_expired(state: &mut State, name: Option<&str>, before: Ts) {
    let rooms = state.rooms_and_thread();
    for room in rooms.filter(|room| name.is_none_or(|name| room.name == name)) {
        if !room.timeline.drop_before(before).is_empty() {
            room.details.threads.is_current = false;
        }
        room.details.has_pins &= room.details.oldest_pin.is_none_or(|ts| ts >= before);
        unread::expired(room, before);
        if room.top_item().is_some_and(|top| top.ts < before) {
            room.scroll_to_newest();
        }
    }
}
