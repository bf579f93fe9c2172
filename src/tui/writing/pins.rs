//! Pins. A pin is a reaction, and the room's heading counts the messages that have one.

use chat_protocol::requests::PIN;
use chat_protocol::server::{Message, MessageUpdate};
use chat_protocol::{MessageId, request};

use super::changes;
use crate::model::event::OutboxChange;
use crate::model::outcome::Outcome;
use crate::model::room::TuiRoom;
use crate::model::state::State;
use crate::model::state::asking::Topic;

pub fn is_pinned(message: &Message) -> bool {
    message.reactions.contains_key(PIN)
}

/// Returns whether an update leaves its message with a pin.
pub(crate) fn has_pin(update: &MessageUpdate) -> bool {
    let reactions = update.reactions.as_ref();
    reactions.is_some_and(|reactions| reactions.contains_key(PIN))
}

/// Pins a message of the shown room.
pub fn pin(state: &mut State, id: MessageId) -> Outcome {
    let emoji = PIN.to_owned();
    changes::submit(
        state,
        OutboxChange::React {
            id,
            emoji,
            on: true,
        },
    )
}

/// Takes everybody's pin off a message of the shown room.
pub fn unpin(state: &mut State, id: MessageId) -> Outcome {
    let room = state.room().and_then(TuiRoom::to_room_ref);
    let room = room.ok_or("no room is open: /join ROOM opens one")?;
    state.ask_node(request::Unpin { room, id }).then(|_, _| ())
}

/// Requests the pins of the shown room, unless they are known. The client calls this after each event.
pub fn request(state: &mut State) {
    let is_due =
        |room: &&TuiRoom| !room.details.has_pins && room.is_entered() && !room.is_loading();
    let Some(room) = state.rooms.get(state.active).filter(is_due) else {
        return;
    };
    let is_asking = state.is_asking(Topic::Pins);
    if let Some(reference) = room
        .to_room_ref()
        .filter(|_| state.counting.has_answer && !is_asking)
    {
        let name = room.name.clone();
        let room = reference;
        state.rooms[state.active].details.has_pins = true;
        let _ = state
            .ask_in_background(request::Pins { room, before: None })
            .about(Topic::Pins)
            .quietly()
            .then(move |state, page| apply(state, &name, page.messages, page.more));
    }
}

fn apply(state: &mut State, room: &str, messages: Vec<Message>, more: bool) {
    if let Some(room) = state.find(room) {
        room.details.oldest_pin = messages.iter().map(|message| message.ts).min();
        room.details.pins = messages.into_iter().map(|message| message.id).collect();
        room.details.has_more_pins = more;
    }
}

/// Makes the client ask again if an update has added or removed a pin.
pub fn message_changed(room: &mut TuiRoom, update: &MessageUpdate) {
    let was_pinned = room.details.pins.contains(&update.id);
    let is_pinned = update
        .reactions
        .as_ref()
        .map_or(was_pinned, |reactions| reactions.contains_key(PIN));
    room.details.has_pins &= was_pinned == (is_pinned && !update.deleted);
}
