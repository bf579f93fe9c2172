//! Links to messages: copying one, and going to the message that one leads to.

use chat_protocol::message_link::link_to;
use chat_protocol::{ErrorCode, MessageId, RoomRef, request};

use super::departure;
use super::membership;
use crate::model::event::Effect;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::reading::jump;
use crate::text::sanitize::sanitize_text;

/// Asks the node for the link to a message, to copy it.
pub fn copy(state: &mut State, id: MessageId) -> Outcome {
    let asking = state.ask_node(request::Locate { id });
    asking.then(|state, located| copy_located(state, &located.id, located.url))
}

/// Copies the link with which the node has answered. `url` is absent if the chat has no web app.
fn copy_located(state: &mut State, id: &MessageId, url: Option<String>) {
    let link = sanitize_text(&url.unwrap_or_else(|| link_to(None, id)), false);
    state.links.copied = Some(link.clone());
    state.effects.push(Effect::Copy(link));
}

/// Asks the node in which room a message is, to go there.
pub fn open(state: &mut State, id: MessageId) -> Outcome {
    let asking = state
        .ask_node(request::Locate { id })
        .about(Topic::Destination)
        .on_failure(|state, failure| {
            let why = match failure.code {
                Some(ErrorCode::NoSuchMessage) => {
                    "that message does not exist, or you may not read it".to_owned()
                }
                _ => failure.why,
            };
            departure::interrupt_typing(state, why);
        });
    asking.then(|state, located| go_to(state, &located.room, &located.id))
}

/// Shows a message in its room, and joins the room first if necessary.
pub fn go_to(state: &mut State, room: &str, id: &MessageId) {
    state.monitor.open = false;
    let is_entered = state.find(room).is_some_and(|room| !room.fresh);
    match RoomRef::parse(room) {
        Ok(reference) if !reference.is_direct() && !is_entered => {
            membership::enter(state, &reference);
            if let Some(room) = state.room_mut() {
                room.jump_after_join = Some(id.clone());
            }
        }
        Ok(_) | Err(_) => jump::to(state, room, id),
    }
}

/// Follows a link that has waited for the node or for its room. The client calls this after each event.
pub fn follow_waiting(state: &mut State) {
    if state.is_online()
        && let Some(id) = state.links.at_start.take()
    {
        let _ = open(state, id);
    }
    let room = state.room_mut().filter(|room| room.is_entered());
    if let Some((id, room)) =
        room.and_then(|room| Some((room.jump_after_join.take()?, room.name.clone())))
    {
        jump::resume(state, &room, &id);
    }
}
