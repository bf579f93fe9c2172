//! Keeps the states of urgent messages, alerts the user whom one names, and ends one.

use std::collections::HashSet;

use chat_client::Priority;
use chat_markup::headline;
use chat_protocol::requests::{NEVER_DEFERRED, URGENT_SIGN};
use chat_protocol::requests::{Paginated, Urgency, UrgentAlert, UrgentMessage};
use chat_protocol::{MessageId, request};

use crate::model::event::{OutboxChange, OutboxContent};
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::reading::attention;
use crate::threads::page_timeline;
use crate::writing::outbox;

/// The client keeps this many resolved messages, the newest, and all others.
const RESOLVED_MAX: usize = 500;

/// Asks for the list of a new session. The first answer has the pages for the user, and the others follow in the background.
pub fn request(state: &mut State, request: request::UrgentMessages) {
    let is_first = request.after.is_none();
    let priority = if is_first {
        Priority::High
    } else {
        Priority::Normal
    };
    let _ = state
        .ask_node(request.clone())
        .queued(Some(priority))
        .on_failure(|state, failure| {
            if failure.code.is_some() && failure.is_passing() {
                state.attention.refused_at = Some(state.now);
            }
        })
        .then(move |state, listed| {
            if let Some(further) = request.after(&listed) {
                self::request(state, further);
            }
            if is_first {
                // The other messages have ended, are not this user's to see, or come in a further answer.
                let ids: HashSet<_> = listed.messages.iter().map(|urgent| &urgent.id).collect();
                state
                    .attention
                    .urgent
                    .retain(|known| ids.contains(&known.id));
            }
            apply(state, listed.messages)
        });
}

/// Applies the messages that have changed, and alerts the user once for each round.
pub fn apply(state: &mut State, messages: Vec<UrgentMessage>) {
    // A pause may be set on this device only.
    let may_alert =
        state.personal.preferences.urgent_when_quiet || !state.is_silenced_at(state.now);
    // Several pages in one frame ring once, for the last of them.
    let mut alert = None;
    for urgent in messages {
        let known = state.urgent_message(&urgent.id);
        // The rounds of the shown page stand for those of all others.
        let leads = || {
            state
                .awaiting_me()
                .next()
                .is_some_and(|first| first.id == urgent.id)
        };
        if may_alert
            && urgent.alert != Some(UrgentAlert::Show)
            && state.is_awaited_by(&urgent)
            && known.is_none_or(|known| {
                (known.round < urgent.round && leads()) || has_begun_again(state, known, &urgent)
            })
        {
            let title = format!("Urgent: {}", origin(state, &urgent));
            alert = Some((title, urgent.summary().to_owned()));
        }
        page_timeline::page_changed(state, &urgent.id);
        let all = &mut state.attention.urgent;
        all.retain(|known| known.id != urgent.id);
        all.insert(
            all.partition_point(|known| known.since <= urgent.since),
            urgent,
        );
    }
    forget_oldest_resolved(&mut state.attention.urgent);
    state.note_pages_changed();
    if let Some((title, words)) = alert {
        attention::alert(state, &title, &words);
    }
}

/// Returns whether a page is new for the user, as after a snooze. If the client has missed the snooze, only the round tells.
fn has_begun_again(state: &State, known: &UrgentMessage, page: &UrgentMessage) -> bool {
    known.alert_for(|uid| state.is_me(uid)) == UrgentAlert::None || page.round < known.round
}

fn forget_oldest_resolved(all: &mut Vec<UrgentMessage>) {
    let resolved = all.iter().filter(|known| known.state == Urgency::Resolved);
    let mut too_many = resolved.count().saturating_sub(RESOLVED_MAX);
    all.retain(|known| {
        let is_forgotten = too_many > 0 && known.state == Urgency::Resolved;
        too_many -= usize::from(is_forgotten);
        !is_forgotten
    });
}

/// Returns who has written the message, and where. The text is not sanitized.
pub fn origin(state: &State, urgent: &UrgentMessage) -> String {
    if urgent.room.starts_with('@') {
        urgent.from.clone()
    } else {
        format!("{} in {}", urgent.from, state.title_of(&urgent.room))
    }
}

/// Returns the page that is shown above the room, or else one in the room that the user may acknowledge.
pub fn shown_page(state: &State) -> Option<&UrgentMessage> {
    state
        .awaiting_me()
        .chain(state.offered_in_shown_room())
        .next()
}

/// Returns whether the user may acknowledge a page that does not ring for them: it has not escalated to them yet, or it
/// is snoozed or paused.
pub fn is_offered(page: &UrgentMessage) -> bool {
    page.may_acknowledge == Some(true) || (page.rings_at.is_some() && page.may_snooze == Some(true))
}

/// Acknowledges this message, or else the one that is shown above the room.
pub fn acknowledge(state: &mut State, id: Option<MessageId>) -> Outcome {
    acknowledge_among(state, id, 1)
}

pub fn acknowledge_all(state: &mut State, ids: Vec<MessageId>) -> Outcome {
    let count = ids.len();
    for id in ids {
        acknowledge_among(state, Some(id), count)?;
    }
    Ok(())
}

pub fn why_none_waits(state: &State) -> String {
    match state.me {
        None => "no server has answered yet; select the page to acknowledge it".to_owned(),
        Some(_) => "no page waits for you".to_owned(),
    }
}

/// Returns the words by which a confirmation names `count` pages, one of which has this name.
pub(super) fn name_among(name: &str, count: usize) -> String {
    match count {
        1 => name.to_owned(),
        count => format!("{count} pages, such as {name}"),
    }
}

/// `count` is the number of pages that the same command acknowledges.
fn acknowledge_among(state: &mut State, id: Option<MessageId>, count: usize) -> Outcome {
    let waiting = match &id {
        Some(id) => state
            .urgent_message(id)
            .filter(|urgent| state.is_awaited_by(urgent) || is_offered(urgent)),
        None => shown_page(state),
    };
    // Without a server, a page that the offline copy does not list is known only by its sign.
    let copied = id
        .as_ref()
        .filter(|id| state.me.is_none() && !state.is_acknowledging(id))
        .and_then(|id| state.offline.copy.message(id));
    let copied = copied.filter(|message| message.reactions.contains_key(URGENT_SIGN));
    let deferred_at = waiting.map_or(NEVER_DEFERRED, UrgentMessage::seen_deferral);
    let (room, id, name) = match (waiting, copied, id) {
        (Some(urgent), ..) => (
            urgent.room.clone(),
            urgent.id.clone(),
            urgent.name().to_owned(),
        ),
        (_, Some(message), _) => {
            let name = headline(message.text.as_deref().unwrap_or_default());
            (message.room.clone(), message.id.clone(), name)
        }
        (.., Some(_)) => return Err("this message does not wait for you".to_owned()),
        (.., None) => return Err(why_none_waits(state)),
    };
    let named = name_among(&name, count);
    let change = OutboxChange::Acknowledge {
        id: id.clone(),
        deferred_at,
    };
    if !state.has_node() {
        acknowledge_later(state, room, change, &named);
        return Ok(());
    }
    let done = format!("acknowledged: {named}");
    state
        .ask_node(request::Acknowledge {
            id: Some(id),
            deferred_at: Some(deferred_at),
        })
        .on_failure(move |state, failure| {
            if failure.is_passing() {
                state.attention.acknowledgement_failed_at = Some(state.now);
                acknowledge_later(state, room, change, &named);
                Ok(())
            } else {
                Err(failure.why)
            }
        })
        .then(|state, answer| {
            state.show_flash(done);
            apply(state, answer.messages)
        })
}

fn acknowledge_later(state: &mut State, room: String, change: OutboxChange, named: &str) {
    state.flash_news(format!(
        "your acknowledgement will be sent when a server answers: {named}"
    ));
    outbox::submit_in(state, room, OutboxContent::Change { change });
}

/// The node decides whether the user may.
pub fn resolve(state: &mut State, id: MessageId) -> Outcome {
    let on = Some(false);
    state
        .ask_node(request::Urgent {
            id,
            on,
            continued: None,
        })
        .then(|state, answer| {
            match answer.messages.first() {
                Some(urgent) => state.show_flash(format!("resolved: {}", urgent.name())),
                None => state.show_flash("nothing changed, because this message is not urgent"),
            }
            apply(state, answer.messages)
        })
}
