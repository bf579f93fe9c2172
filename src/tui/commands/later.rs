//! The commands that keep messages for later.

use chat_protocol::times::split_reminder;

use super::target::picked_or_newest;
use crate::dialogs::message_list;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::personal::saved;

pub(super) fn save(state: &mut State) -> Outcome {
    saved::toggle(state, picked_or_newest(state)?)
}

pub(super) fn remind(state: &mut State, arguments: &str) -> Outcome {
    let (at, text) = split_reminder(arguments, &state.zone, state.now)
        .ok_or("when? /remind 30m, 2 hours, 14:00, tomorrow, monday 09:00, or a later date")?;
    match text {
        "" => saved::remind(state, picked_or_newest(state)?, at),
        text => saved::remind_of_text(state, text, at),
    }
}

pub(super) fn list(state: &mut State) -> Outcome {
    message_list::open_saved(state)
}
