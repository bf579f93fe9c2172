//! Confirms the removal of a pin, a saved message or a followed thread. Their keys are plain letters, which may just be
//! the beginning of a sentence.

use crossterm::event::KeyEvent;

use crate::dialogs::message_list;
use crate::input::keys::{Action, typed};
use crate::model::state::State;
use crate::model::state::intent::Removal;
use crate::threads::following;
use crate::writing::pins;

/// Handles the key after the question. Returns false if the key keeps its usual meaning.
pub(crate) fn answer(state: &mut State, key: &KeyEvent) -> bool {
    let Some((removal, id)) = state.intent.removal.take() else {
        return false;
    };
    state.flash = None;
    if typed(key).is_some() {
        super::typing::close_list(state, typed(key) != Some('/'));
        return false;
    }
    state.intent.letters.0.clear();
    if state.keys.message_action(key) != Some(Action::Confirm) {
        return state.keys.action(key) == Some(Action::Cancel);
    }
    let outcome = match removal {
        Removal::Pin => pins::unpin(state, id),
        Removal::Saved => message_list::forget(state, id),
        Removal::Following => following::follow(state, id, false),
    };
    state.flash_if_failed(outcome);
    true
}
