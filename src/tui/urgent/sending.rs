//! Sends a message, and makes it urgent once a node has stored it. The wish is saved with the device's settings, so it
//! outlasts a lost connection and a restart.

use chat_protocol::{ErrorCode, MessageId, Nonce, request};

use crate::files::attaching;
use crate::model::device_settings::UnsentUrgency;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::model::state::calls::Support;
use crate::model::unsent;
use crate::text::sanitize::{sanitize_text, truncate};
use crate::writing::sending;

/// After a failure, the next attempt waits for this many microseconds.
const RETRY_US: i64 = 2_000_000;

/// The client gives up after this many passing refusals, so that the author soon learns that nobody is alerted.
const REFUSALS_MAX: u8 = 10;

const QUOTED_CELLS: usize = 24;

pub fn send(state: &mut State, text: &str) -> Outcome {
    state.check_has_calls()?;
    // Only one message can be the urgent one, so the text must not be split.
    sending::parse(text)?;
    let is_conversation = state.room().is_some_and(|room| room.is_conversation());
    if !is_conversation && chat_markup::signed_mentions(text).is_empty() {
        return Err("an urgent message must mention a person or a group with @".to_owned());
    }
    let effects = attaching::send(state, text, state.links.answered.clone())?;
    if let Some(own) = state.unsent.last() {
        state.device.unsent_urgency.push(UnsentUrgency {
            nonce: own.nonce.clone(),
            room: own.room.clone(),
            is_stored: false,
            refusals: 0,
        });
    }
    Ok(effects)
}

/// Sends the `urgent` that is due, if any. The client calls this after each event.
pub fn request(state: &mut State) {
    let mut wishes = std::mem::take(&mut state.device.unsent_urgency);
    // The user may have dropped a message that has failed.
    wishes.retain(|wish| wish.is_stored || unsent::find(state, &wish.nonce).is_some());
    let due = wishes
        .iter()
        .find(|wish| wish.is_stored)
        .map(|wish| wish.nonce.clone());
    state.device.unsent_urgency = wishes;
    let (Some(nonce), Some(me)) = (due, &state.me) else {
        return;
    };
    let has_just_failed = state
        .calls
        .urgent_failed_at
        .is_some_and(|at| at.is_within(RETRY_US, state.now));
    let is_asking = state.is_asking(Topic::Urgency);
    if !has_just_failed && !is_asking && state.calls.support != Support::Unknown {
        let id = MessageId::new(&me.uid, &nonce);
        let same = nonce.clone();
        let _ = state
            .ask_node(request::Urgent {
                id,
                on: Some(true),
                continued: None,
            })
            .about(Topic::Urgency)
            .on_failure(move |state, it| failed(state, &same, it.code, &it.why))
            .then(move |state, it| {
                succeeded(state, &nonce);
                super::alerts::apply(state, it.messages)
            });
    }
}

fn succeeded(state: &mut State, nonce: &Nonce) {
    if let Some((_, first)) = state.calls.replacing.take_if(|it| it.0 == *nonce) {
        let _ = super::alerts::resolve(state, Some(first));
    }
    state
        .device
        .unsent_urgency
        .retain(|wish| wish.nonce != *nonce);
}

/// Handles a request that has failed. `code` is absent if the answer was lost.
pub fn failed(state: &mut State, nonce: &Nonce, code: Option<ErrorCode>, why: &str) {
    let former_failure = state.calls.urgent_failed_at.replace(state.now);
    let wishes = &mut state.device.unsent_urgency;
    let (Some(at), Some(code)) = (wishes.iter().position(|wish| wish.nonce == *nonce), code) else {
        return;
    };
    wishes[at].refusals = wishes[at].refusals.saturating_add(1);
    // After a change of nodes, the message may still be on its way to this one.
    let is_passing = code.is_passing() || code == ErrorCode::NoSuchMessage;
    if is_passing && wishes[at].refusals < REFUSALS_MAX {
        return;
    }
    let (room, now) = (wishes.remove(at).room, state.now);
    // The next message may be the corrected one, and must not wait.
    state.calls.urgent_failed_at = former_failure;
    state.calls.not_urgent = state.me.as_ref().map(|me| MessageId::new(&me.uid, nonce));
    let text = format!(
        "{} was sent, but is not urgent: {why}",
        quoted(state, &room, nonce)
    );
    for room in state.rooms_and_thread().filter(|open| open.name == room) {
        room.timeline.add_note(now, text.clone(), true);
    }
    if state.room().is_none_or(|shown| shown.name != room) {
        state.flash_news(text);
    }
}

/// Names a message of the user by its beginning, because later ones may stand between it and the note.
fn quoted(state: &mut State, room: &str, nonce: &Nonce) -> String {
    let id = state.me.as_ref().map(|me| MessageId::new(&me.uid, nonce));
    let text = id.and_then(|id| state.find(room)?.timeline.message(&id)?.text.clone());
    text.map_or("your message".to_owned(), |text| {
        format!("“{}”", truncate(&sanitize_text(&text, false), QUOTED_CELLS))
    })
}
