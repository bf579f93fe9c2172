//! The commands that keep messages for later.

use super::support::split_time;
use super::target::picked_or_newest;
use crate::dialogs::message_list;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::personal::saved;

pub(super) fn save(state: &mut State, _: &str) -> Outcome {
    saved::toggle(state, picked_or_newest(state)?)
}

pub(super) fn remind(state: &mut State, arguments: &str) -> Outcome {
    let (at, text) = split_time(state, arguments)
        .ok_or("when? /remind 30m, 2h, 3d, 14:00, tomorrow, or a later date")?;
    match text {
        "" => saved::remind(state, picked_or_newest(state)?, at),
        text => saved::remind_of_text(state, text, at),
    }
}

pub(super) fn list(state: &mut State, _: &str) -> Outcome {
    message_list::open_saved(state)
}
