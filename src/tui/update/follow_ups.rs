//! Makes a message urgent, sends it to the room too, or sets its reminder, once a node has stored it. The wish is saved with
//! the device's settings, so it outlasts a lost connection and a restart.

use std::time::Duration;

use chat_protocol::requests::TypedRequest;
use chat_protocol::{ErrorCode, MessageId, Nonce, request};

use crate::model::device_settings::{FollowUp, FollowUpKind};
use crate::model::state::State;
use crate::model::state::asking::{Handled, Keepable, Topic};
use crate::model::unsent;
use crate::personal::saved;
use crate::text::sanitize::{sanitize_text, truncate};
use crate::threads::summaries;
use crate::urgent::alerts;

/// After a failure, the next attempt waits for this long.
const RETRY_AFTER: Duration = Duration::from_secs(2);

/// The client gives up after this many passing refusals, so that the author soon learns that nobody is alerted.
const REFUSALS_MAX: u8 = 10;

const QUOTED_CELLS: usize = 24;

/// A node rejects a reminder in the past, so one that an outage has delayed comes after this time.
const LATE_REMINDER: Duration = Duration::from_secs(30);

/// Sends the request that is due, if any; an urgent message goes first. The client calls this after each event.
pub(super) fn request(state: &mut State) {
    let mut wishes = std::mem::take(&mut state.device.follow_ups);
    // The user may have dropped a message that has failed.
    wishes.retain(|wish| wish.is_stored || unsent::find(state, &wish.nonce).is_some());
    let due = wishes
        .iter()
        .filter(|wish| wish.is_stored)
        .min_by_key(|wish| wish.kind != FollowUpKind::Urgent)
        .cloned();
    state.device.follow_ups = wishes;
    let (Some(wish), Some(me)) = (due, &state.me) else {
        return;
    };
    let has_just_failed = state
        .attention
        .follow_up_failed_at
        .is_some_and(|at| at.is_within_last(RETRY_AFTER, state.now));
    if has_just_failed || state.is_asking(Topic::FollowUp) {
        return;
    }
    let id = MessageId::new(&me.uid, &wish.nonce);
    let on = Some(true);
    match wish.kind {
        FollowUpKind::Urgent => {
            let request = request::Urgent {
                id,
                on,
                continued: None,
            };
            ask(state, wish.clone(), request, move |state, answer| {
                if let Some((_, first)) = state
                    .attention
                    .replacing
                    .take_if(|replacing| replacing.0 == wish.nonce)
                {
                    let _ = alerts::resolve(state, first);
                }
                alerts::apply(state, answer.messages)
            });
        }
        FollowUpKind::Broadcast => {
            let request = request::BroadcastReply { id: id.clone() };
            ask(state, wish.clone(), request, move |state, _| {
                summaries::broadcast(state, &wish.room, id)
            });
        }
        FollowUpKind::Reminder(at) => {
            let at = at.max(state.now + LATE_REMINDER);
            let request = request::Save {
                id,
                on,
                remind_at: Some(at),
            };
            ask(state, wish, request, move |state, _| {
                state.flash_news(saved::reminder_text(state, at))
            });
        }
    }
}

fn ask<R: TypedRequest, H: Handled>(
    state: &mut State,
    wish: FollowUp,
    request: R,
    handle: impl FnOnce(&mut State, R::Answer) -> H + Keepable,
) {
    let same = wish.clone();
    let _ = state
        .ask_node(request)
        .about(Topic::FollowUp)
        .on_failure(move |state, failure| failed(state, &same, failure.code, &failure.why))
        .then(move |state, answer| {
            state.device.follow_ups.retain(|other| *other != wish);
            handle(state, answer)
        });
}

/// Handles a request that has failed. `code` is absent if the answer was lost.
fn failed(state: &mut State, wish: &FollowUp, code: Option<ErrorCode>, why: &str) {
    let former_failure = state.attention.follow_up_failed_at.replace(state.now);
    let wishes = &mut state.device.follow_ups;
    let (Some(at), Some(code)) = (wishes.iter().position(|other| other == wish), code) else {
        return;
    };
    wishes[at].refusals = wishes[at].refusals.saturating_add(1);
    // After a change of nodes, the message may still be on its way to this one.
    let is_passing = code.is_passing() || code == ErrorCode::NoSuchMessage;
    if is_passing && wishes[at].refusals < REFUSALS_MAX {
        return;
    }
    let room = wishes.remove(at).room;
    let now = state.now;
    // The next message may be the corrected one, and must not wait.
    state.attention.follow_up_failed_at = former_failure;
    let lack = match wish.kind {
        FollowUpKind::Urgent => {
            state.attention.not_urgent = state
                .me
                .as_ref()
                .map(|me| MessageId::new(&me.uid, &wish.nonce));
            "is not urgent"
        }
        FollowUpKind::Broadcast => "only to its thread",
        FollowUpKind::Reminder(_) => "has no reminder",
    };
    let text = format!(
        "{} was sent, but {lack}: {why}",
        quoted(state, &room, &wish.nonce)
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
