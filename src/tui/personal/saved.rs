//! Saves messages for later, with or without a reminder.

use chat_protocol::requests::{ExtensionRequest, SavedMessage};
use chat_protocol::{MessageId, Ts};

use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::personal::PersonalRequest;

/// Saves a message, or forgets it if it is saved. Only the node's list tells which.
pub fn toggle(state: &mut State, id: MessageId) -> Outcome {
    look_up(state, id, None)
}

fn look_up(state: &mut State, id: MessageId, before: Option<Ts>) -> Outcome {
    state.request(
        PersonalRequest::ToggleSaved { id, before },
        ExtensionRequest::Saved { before },
    )
}

/// Goes on with [`toggle`] after the page before this time.
pub fn page_arrived(
    state: &mut State,
    id: MessageId,
    before: Option<Ts>,
    page: &[SavedMessage],
    next: Option<Ts>,
) -> Outcome {
    if page.iter().any(|entry| entry.message.id == id) {
        return forget(state, id);
    }
    match next.filter(|next| before.is_none_or(|before| *next < before)) {
        None => save(
            state,
            id,
            true,
            None,
            "saved for later; /saved lists it".to_owned(),
        ),
        next => look_up(state, id, next),
    }
}

pub fn forget(state: &mut State, id: MessageId) -> Outcome {
    save(
        state,
        id,
        false,
        None,
        "it is not saved any more".to_owned(),
    )
}

pub fn remind(state: &mut State, id: MessageId, at: Ts) -> Outcome {
    let text = format!(
        "saved, with a reminder on {}",
        state.format_time(at, "%a %-d %b at %H:%M")
    );
    save(state, id, true, Some(at), text)
}

fn save(
    state: &mut State,
    id: MessageId,
    on: bool,
    remind_at: Option<Ts>,
    text: String,
) -> Outcome {
    state.request(
        PersonalRequest::Save(text),
        ExtensionRequest::Save {
            id,
            on: Some(on),
            remind_at,
        },
    )
}
