//! Requests the messages that the screen quotes and the room has not loaded: linked ones, and the first ones of threads.

use std::time::Duration;

use chat_protocol::MessageId;
use chat_protocol::request;
use chat_protocol::server::Message;

use crate::model::live_list::ListChange;
use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::model::timeline::Item;
use crate::text::message_links;

/// Maximum number of remembered answers. One screen asks for half as many at most.
const QUOTED_MAX: usize = 200;
/// A room that the user is not in sends no changes, so a quote from there is fetched again after this time.
const FRESH_FOR: Duration = Duration::from_mins(1);

/// Requests one missing message. The client calls this after each event.
pub fn request(state: &mut State) {
    if !state.has_node() || !state.counting.has_answer || state.is_asking(Topic::LinkedMessage) {
        return;
    }
    let Some(id) = missing_on_screen(state) else {
        return;
    };
    if state.links.quoted.len() >= QUOTED_MAX {
        state.links.quoted.clear();
        state.links.quoted_at.clear();
    }
    state.links.quoted.entry(id.clone()).or_default();
    state.links.quoted_at.insert(id.clone(), state.now);
    let same = id.clone();
    let asking = state
        .ask_in_background(request::LinkedMessage { id: id.clone() })
        .about(Topic::LinkedMessage)
        .on_failure(move |state, failure| {
            if !failure.is_passing() {
                apply_change(state, ListChange::Gone(&same));
            }
        });
    let _ = asking.then(move |state, answer| {
        if let Some(waiting) = state.links.quoted.get_mut(&id) {
            *waiting = Some(*answer.message);
        }
    });
}

pub(crate) fn apply_change(state: &mut State, change: ListChange<'_>) {
    let quoted = &mut state.links.quoted;
    match change {
        ListChange::Unknown => quoted.clear(),
        // An answer that is on its way may be older than the update, so the client asks again.
        ListChange::Updated(update) => match quoted.get_mut(&update.id) {
            Some(Some(message)) => message.apply(update),
            Some(None) => drop(quoted.remove(&update.id)),
            None => {}
        },
        ListChange::Gone(_) | ListChange::Expired { .. } | ListChange::RoomLost(_) => {
            for message in quoted.values_mut() {
                message.take_if(|message| !change.apply(message));
            }
        }
    }
}

fn missing_on_screen(state: &State) -> Option<MessageId> {
    let room = state.room()?;
    let timeline = &room.timeline;
    let rows = usize::from(state.window.size.1).min(QUOTED_MAX / 2);
    let missing = |(_, item): (_, &Item)| {
        let message = &item.post()?.message;
        let id = match timeline.pointer(&message.id) {
            Some(pointer) => pointer.root.clone(),
            None => message_links::first_in(message.text.as_deref()?)?,
        };
        (timeline.post(&id).is_none() && is_due(state, &id)).then_some(id)
    };
    match room.top_item() {
        Some(top) => timeline.from(top).take(rows).find_map(missing),
        None => timeline.iter().rev().take(rows).find_map(missing),
    }
}

fn is_due(state: &State, id: &MessageId) -> bool {
    let Some(quoted) = state.links.quoted.get(id) else {
        return true;
    };
    let is_entered = |message: &Message| {
        state
            .index_of(&message.room)
            .is_some_and(|at| state.rooms[at].is_entered())
    };
    let is_fresh = state
        .links
        .quoted_at
        .get(id)
        .is_some_and(|at| at.is_within_last(FRESH_FOR, state.now));
    !is_fresh && quoted.as_ref().is_some_and(|message| !is_entered(message))
}
