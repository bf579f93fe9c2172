//! Requests the messages that the screen quotes and the room has not loaded: linked ones, and the first ones of threads.

use chat_protocol::MessageId;
use chat_protocol::request;
use chat_protocol::server::{Message, MessageUpdate};

use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::model::timeline::Item;
use crate::text::message_links;

/// Maximum number of remembered answers. One screen asks for half as many at most.
const QUOTED_MAX: usize = 200;

/// Requests one missing message. The client calls this after each event.
pub fn request(state: &mut State) {
    if !state.has_node() || !state.has_calls() || state.is_asking(Topic::LinkedMessage) {
        return;
    }
    let Some(id) = missing_on_screen(state) else {
        return;
    };
    if state.links.quoted.len() >= QUOTED_MAX {
        state.links.quoted.clear();
    }
    state.links.quoted.insert(id.clone(), None);
    let asking = state
        .ask_node(request::LinkedMessage { id: id.clone() })
        .about(Topic::LinkedMessage);
    let _ = asking.quietly().then(move |state, answer| {
        if let Some(waiting) = state.links.quoted.get_mut(&id) {
            *waiting = Some(*answer.message);
        }
    });
}

/// An answer that is on its way may be older than the update, so the client then asks again.
pub fn message_changed(state: &mut State, update: &MessageUpdate) {
    match state.links.quoted.get_mut(&update.id) {
        Some(Some(message)) => message.apply(update),
        Some(None) => drop(state.links.quoted.remove(&update.id)),
        None => {}
    }
}

pub fn forget(state: &mut State, is_gone: impl Fn(&Message) -> bool) {
    for quoted in state.links.quoted.values_mut() {
        quoted.take_if(|message| is_gone(message));
    }
}

fn missing_on_screen(state: &State) -> Option<MessageId> {
    let room = state.room()?;
    let (timeline, rows) = (
        &room.timeline,
        usize::from(state.size.1).min(QUOTED_MAX / 2),
    );
    let missing = |(_, item): (_, &Item)| {
        let message = &item.post()?.message;
        let id = match timeline.pointer(&message.id) {
            Some(pointer) => pointer.root.clone(),
            None => message_links::first_in(message.text.as_deref()?)?,
        };
        (timeline.post(&id).is_none() && !state.links.quoted.contains_key(&id)).then_some(id)
    };
    match room.top_item() {
        Some(top) => timeline.from(top).take(rows).find_map(missing),
        None => timeline.iter().rev().take(rows).find_map(missing),
    }
}
