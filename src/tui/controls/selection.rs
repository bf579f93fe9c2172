//! The selected message, on which single keys perform actions.

use crossterm::event::KeyEvent;

use super::actions::{interrupt_twice, perform};
use super::message_actions;
use crate::input::keys::{Action, MessageAction, typed};
use crate::input::keys::{HelpSection, ListAction};
use crate::model::state::State;
use crate::reading::selection::{chosen_pointer, follow, leave};
use crate::threads::pane;

const LEAVE: Action = Action::Message(MessageAction::Leave);

/// Handles a key while a message is selected.
pub fn press(state: &mut State, key: &KeyEvent) {
    let action = state.keys.message_action(key);
    if let Some(id) = chosen_pointer(state)
        .filter(|_| opens_thread(state, key))
        .cloned()
    {
        let outcome = pane::open(state, id);
        state.flash_if_failed(outcome);
        return;
    }
    let Some(selection) = &mut state.selection else {
        return;
    };
    let sure = std::mem::take(&mut selection.deleting);
    let outcome = match action {
        Some(Action::Confirm) if sure => message_actions::delete(state),
        // While a deletion waits for confirmation, any other key only cancels it.
        _ if sure => Ok(()),
        Some(Action::Message(message_action)) => message_actions::perform(state, message_action),
        Some(Action::Cancel | Action::Select) => {
            leave(state);
            Ok(())
        }
        Some(Action::Interrupt) => {
            leave(state);
            interrupt_twice(state);
            Ok(())
        }
        Some(Action::Newest | Action::NewestOrEnd) => {
            message_actions::perform(state, MessageAction::Last)
        }
        // An unfolded message may not fit the view, and has to stay selected.
        Some(action @ Action::Unfold) => {
            perform(state, action);
            Ok(())
        }
        Some(action) => {
            perform(state, action);
            follow(state);
            Ok(())
        }
        None => match (typed(key), state.keys.first(LEAVE)) {
            (Some(c), Some(back)) => Err(format!(
                "{c} does nothing here: {back} goes back to writing"
            )),
            (None, _) | (_, None) => Ok(()),
        },
    };
    state.flash_if_failed(outcome);
}

/// On a pointer, Enter and all actions for a message open the thread, so that none acts on a reply that is not shown.
fn opens_thread(state: &State, key: &KeyEvent) -> bool {
    use MessageAction::{Down, First, Last, Leave, PageDown, PageUp, Up};
    match state
        .keys
        .find_action(key, |topic| topic == HelpSection::Selecting)
    {
        _ if state.keys.choice(key) == Some(ListAction::Take) => true,
        Some(Action::Message(Up | Down | PageUp | PageDown | First | Last | Leave)) | None => false,
        Some(_) => true,
    }
}
