//! Gets text to the composer, whatever covers it. If a panel swallowed the slash of `/msg`, the rest of the line would
//! be posted in the room.

use std::time::Duration;

use crossterm::event::KeyCode;

use super::panel;
use crate::input::keys::{Action, MessageAction, typed};
use crate::model::panel::{Panel, PanelInput};
use crate::model::state::{Overlay, State};
use crate::reading::selection;

/// Letters belong to one word if they follow each other within this time.
const LETTER_PAUSE: Duration = Duration::from_millis(1500);

/// Closes the help and the panels that have no use for this typed or pasted text. A slash also ends the selection.
pub(crate) fn make_way(state: &mut State, input: PanelInput<'_>) {
    let is_slash = match input {
        PanelInput::Key(key) if typed(key).is_some() => {
            typed(key) == Some('/') && state.keys.message_action(key).is_none()
        }
        PanelInput::Paste(text) => text.trim_start().starts_with('/'),
        PanelInput::Key(_) | PanelInput::Wheel(_) | PanelInput::Click(_) => {
            state.intent.letters.0.clear();
            return;
        }
    };
    state.intent.removal = None;
    let had_dialog = state.has_dialog();
    // Letters search the help. The monitoring pane has no composer, and a letter that closes a dialog must not quit it.
    let closes = match (&state.overlay, input) {
        (Overlay::Help { .. }, PanelInput::Key(key)) => typed(key) == Some('/'),
        (Overlay::Help { .. } | Overlay::Link(_), _) => is_slash || !state.monitor.open,
        _ => false,
    };
    if closes {
        state.overlay = Overlay::None;
    }
    if !state
        .intent
        .letters
        .1
        .is_within_last(LETTER_PAUSE, state.now)
    {
        state.intent.letters.0.clear();
    }
    if matches!(state.overlay, Overlay::None) {
        if panel::takes(state, input) {
            note_letter(state, input);
        } else if let Some(Panel::KeyQuestion(..)) = close_list(state, !is_slash) {
            state.flash_news("the key is not remembered");
        }
    }
    if !state.has_dialog() && (had_dialog || is_slash) {
        selection::leave_marked(state);
    }
}

/// Closes the panel. If the user is writing a sentence, the letters that a list has taken become its beginning.
pub(super) fn close_list(state: &mut State, is_sentence: bool) -> Option<Panel> {
    let letters = std::mem::take(&mut state.intent.letters.0);
    let panel = state.panel.take()?;
    if is_sentence && !letters.is_empty() {
        state.composer_mut().insert(&letters);
    }
    Some(panel)
}

fn note_letter(state: &mut State, input: PanelInput<'_>) {
    let (PanelInput::Key(key), Some(Panel::Messages(_) | Panel::Threads(_))) =
        (input, &state.panel)
    else {
        return state.intent.letters.0.clear();
    };
    let moves = |key| {
        matches!(
            state.keys.message_action(&key),
            Some(Action::Message(MessageAction::Up | MessageAction::Down))
        )
    };
    let (letters, at) = &mut state.intent.letters;
    // Several steps through the list are no word.
    if moves(*key) && letters.chars().all(|c| moves(KeyCode::Char(c).into())) {
        letters.clear();
    }
    letters.extend(typed(key));
    *at = state.now;
}
