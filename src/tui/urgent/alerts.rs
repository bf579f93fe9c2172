//! Keeps the states of urgent messages, alerts the user whom one names, and ends one.

use chat_markup::headline;
use chat_protocol::requests::{ACKNOWLEDGED, URGENT_SIGN};
use chat_protocol::requests::{UrgentAlert, UrgentMessage};
use chat_protocol::{MessageId, request};

use crate::model::event::Effect;
use crate::model::event::{OutboxChange, OutboxContent};
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::reading::attention;
use crate::writing::outbox;

/// The client keeps this many urgent messages. The oldest that is over goes first.
const KEPT_MAX: usize = 500;

/// Applies the whole list of a new session. What it lacks has ended, or is not this user's to see.
pub fn replace(state: &mut State, messages: Vec<UrgentMessage>) -> Vec<Effect> {
    state
        .attention
        .urgent
        .retain(|known| messages.iter().any(|urgent| urgent.id == known.id));
    apply(state, messages)
}

/// Applies the messages that have changed, and alerts the user once for each round.
pub fn apply(state: &mut State, messages: Vec<UrgentMessage>) -> Vec<Effect> {
    // A pause may be set on this device only.
    let may_alert =
        state.personal.preferences.urgent_when_quiet || !state.is_silenced_at(state.now);
    let mut effects = Vec::new();
    for urgent in messages {
        let known = state.urgent_message(&urgent.id);
        // The rounds of the shown page stand for those of all others.
        let leads = state
            .awaiting_me()
            .next()
            .is_some_and(|first| first.id == urgent.id);
        if may_alert
            && urgent.alert != Some(UrgentAlert::Show)
            && state.is_awaited_by(&urgent)
            && known.is_none_or(|known| {
                (leads && known.round < urgent.round) || known.alert == Some(UrgentAlert::None)
            })
        {
            let title = format!("Urgent: {}", origin(state, &urgent));
            effects = attention::alert(state, &title, &urgent.text);
        }
        let all = &mut state.attention.urgent;
        all.retain(|known| known.id != urgent.id);
        all.insert(
            all.partition_point(|known| known.since <= urgent.since),
            urgent,
        );
        if all.len() > KEPT_MAX {
            all.remove(
                all.iter()
                    .position(|known| !known.state.waits())
                    .unwrap_or(0),
            );
        }
    }
    effects
}

/// Returns who has written the message, and where. The text is not sanitized.
pub fn origin(state: &State, urgent: &UrgentMessage) -> String {
    if urgent.room.starts_with('@') {
        urgent.from.clone()
    } else {
        format!("{} in {}", urgent.from, state.title_of(&urgent.room))
    }
}

/// Acknowledges this message, or else the one that is shown above the room.
pub fn acknowledge(state: &mut State, id: Option<MessageId>) -> Outcome {
    acknowledge_among(state, id, 0)
}

pub fn acknowledge_all(state: &mut State, ids: Vec<MessageId>) -> Outcome {
    let others = ids.len().saturating_sub(1);
    let mut effects = Vec::new();
    for id in ids {
        effects.extend(acknowledge_among(state, Some(id), others)?);
    }
    Ok(effects)
}

/// `others` is the number of further pages that the same command acknowledges.
fn acknowledge_among(state: &mut State, id: Option<MessageId>, others: usize) -> Outcome {
    let waiting = match &id {
        Some(id) => state
            .urgent_message(id)
            .filter(|urgent| state.is_awaited_by(urgent) || urgent.may_acknowledge == Some(true)),
        None => state
            .awaiting_me()
            .chain(state.offered_in_shown_room())
            .next(),
    };
    // A client that has started without a server knows an urgent message only by its sign.
    let copied = id
        .as_ref()
        .filter(|id| state.me.is_none() && !state.is_acknowledging(id))
        .and_then(|id| state.offline.copy.message(id));
    let copied = copied.filter(|message| message.reactions.contains_key(URGENT_SIGN));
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
        (.., None) if state.me.is_none() => {
            return Err("no server has answered yet; select the page to acknowledge it".to_owned());
        }
        (.., None) => return Err("no page waits for you".to_owned()),
    };
    let named = match others {
        0 => name,
        others => format!("{} pages, such as {name}", others + 1),
    };
    if !state.has_node() {
        return Ok(acknowledge_later(state, room, id, &named));
    }
    let done = format!("acknowledged: {named}");
    // Unlike the reaction, this request stops the repeats even at a node that cannot store.
    state
        .ask_node(request::Acknowledge {
            id: Some(id.clone()),
        })
        .on_failure(move |state, failure| {
            if failure.is_passing() {
                Ok(acknowledge_later(state, room, id, &named))
            } else {
                Err(failure.why)
            }
        })
        .then(|state, answer| {
            state.show_flash(done);
            apply(state, answer.messages)
        })
}

fn acknowledge_later(state: &mut State, room: String, id: MessageId, named: &str) -> Vec<Effect> {
    state.flash_news(format!(
        "your acknowledgement will be sent when a server answers: {named}"
    ));
    let change = OutboxChange::React {
        id,
        emoji: ACKNOWLEDGED.to_owned(),
        on: true,
    };
    outbox::submit_in(state, room, OutboxContent::Change { change })
}

/// Ends this urgent message, or else the user's newest that waits. The node lets administrators end those of others.
pub fn resolve(state: &mut State, id: Option<MessageId>) -> Outcome {
    let newest = state.own_waiting_pages().last();
    let id = id.or(newest.map(|urgent| urgent.id.clone()));
    let id = id.ok_or("you have no open page")?;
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
