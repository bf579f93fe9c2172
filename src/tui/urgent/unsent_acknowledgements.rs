//! Sends the acknowledgements that wait in the outbox, and tells the user whether they have counted.

use std::time::Duration;

use chat_protocol::{Nonce, request};

use super::alerts;
use crate::model::event::OutboxChange;
use crate::model::state::State;
use crate::model::unsent;
use crate::writing::{changes, outbox};

/// After a failure, the next attempt waits for this long.
const RETRY_AFTER: Duration = Duration::from_secs(1);

/// The client calls this after each event.
pub fn send(state: &mut State) {
    let failed_at = state.attention.acknowledgement_failed_at;
    if !state.has_node() || failed_at.is_some_and(|at| at.is_within_last(RETRY_AFTER, state.now)) {
        return;
    }
    let due = unsent::changes(state).filter_map(|(own, change)| match change {
        OutboxChange::Acknowledge { id, deferred_at }
            if own.failed.is_none()
                && !state.attention.sent_acknowledgements.contains(&own.nonce) =>
        {
            let request = request::Acknowledge {
                id: Some(id.clone()),
                deferred_at: Some(*deferred_at),
            };
            Some((own.nonce.clone(), own.room.clone(), request))
        }
        _ => None,
    });
    for (nonce, room, request) in Vec::from_iter(due) {
        send_one(state, nonce, room, request);
    }
}

fn send_one(state: &mut State, nonce: Nonce, room: String, request: request::Acknowledge) {
    let failed = nonce.clone();
    let answered = nonce.clone();
    let asked = state
        .ask_node(request)
        .on_failure(move |state, failure| {
            if failure.is_passing() {
                state
                    .attention
                    .sent_acknowledgements
                    .retain(|sent| *sent != failed);
                state.attention.acknowledgement_failed_at = Some(state.now);
            } else {
                remove(state, &failed);
                changes::report_dropped(state, room, &failure.why);
            }
        })
        .then(move |state, answer| {
            remove(state, &answered);
            if let Some(page) = answer.messages.first() {
                state.show_flash(format!("acknowledged: {}", page.name()));
            }
            alerts::apply(state, answer.messages);
        });
    if asked.is_ok() {
        state.attention.sent_acknowledgements.push(nonce);
    }
}

fn remove(state: &mut State, nonce: &Nonce) {
    state
        .attention
        .sent_acknowledgements
        .retain(|sent| sent != nonce);
    outbox::remove(state, nonce);
    state.save_outbox();
}
