//! Passes the user's input to the open [`Panel`].

use crate::dialogs::password_prompt;
use crate::dialogs::{card, factor_prompt, key_question, message_list, thread_list};
use crate::files::{opening, reading};
use crate::input::keys::{Action, ListAction};
use crate::input::keys::{MessageAction, typed};
use crate::model::event::Effect;
use crate::model::message_list::ListKind;
use crate::model::panel::{Panel, PanelInput};
use crate::model::state::State;

/// Returns whether the open panel has a use for this input. Other text closes the panel, and goes to the composer.
pub(crate) fn takes(state: &State, input: PanelInput<'_>) -> bool {
    use Action as A;
    use MessageAction as M;
    let (character, action) = match input {
        PanelInput::Key(key) if typed(key).is_some() => {
            (typed(key), state.keys.message_action(key))
        }
        PanelInput::Paste(_) => (None, None),
        PanelInput::Key(_) | PanelInput::Wheel(_) | PanelInput::Click(_) => return true,
    };
    let is_among = |moves: &[M], others: &[Action]| match action {
        Some(Action::Message(action)) => {
            matches!(action, M::Up | M::Down) || moves.contains(&action)
        }
        Some(action) => others.contains(&action),
        None => false,
    };
    match &state.panel {
        Some(Panel::SecondFactor(_) | Panel::Links(_)) => true,
        // A slash begins a command, unless it is part of a text.
        Some(Panel::Admin(panel)) => {
            character != Some('/') || !panel.screens.is_empty() || !panel.filter.is_empty()
        }
        Some(Panel::KeyQuestion(..)) => matches!(character, Some('y' | 'Y' | 'n' | 'N')),
        Some(Panel::Image(_)) => is_among(&[M::Leave], &[A::Save, A::View]),
        Some(Panel::Text(..)) => {
            let moves = [M::Leave, M::First, M::Last, M::PageUp, M::PageDown];
            character == Some(' ') || is_among(&moves, &[A::Save, A::View, A::Bare])
        }
        Some(Panel::Threads(_)) => is_among(&[], &[A::Follow]),
        Some(Panel::Messages(list)) => match list.kind {
            ListKind::Pins(_) if is_among(&[], &[A::Pin]) => true,
            ListKind::Saved if is_among(&[], &[A::SaveForLater]) => true,
            _ => is_among(&[], &[A::Save, A::View, A::Open, A::Bare]),
        },
        Some(Panel::Card(_)) | None => false,
    }
}

/// Handles the keys that close, quit and redraw in every panel, and leaves all other input to the panel's handler.
pub(crate) fn handle(state: &mut State, input: PanelInput<'_>) {
    if let PanelInput::Key(key) = input
        && !matches!(state.panel, Some(Panel::SecondFactor(_) | Panel::Admin(_)))
    {
        match (state.keys.choice(key), state.keys.action(key)) {
            (Some(ListAction::Leave), _) | (None, Some(Action::Cancel | Action::Interrupt)) => {
                state.panel = state.panel.take().and_then(Panel::below);
                return;
            }
            (None, Some(Action::Quit)) => {
                state.effects.push(Effect::Quit);
                return;
            }
            (None, Some(Action::Redraw)) => {
                state.effects.push(Effect::Redraw);
                return;
            }
            _ => {}
        }
    }
    match &state.panel {
        None => {}
        Some(Panel::Admin(_)) => crate::admin::input::handle(state, input),
        Some(Panel::Image(_)) => reading::handle_in_viewer(state, input),
        Some(Panel::KeyQuestion(..)) => key_question::handle(state, input),
        Some(Panel::SecondFactor(_)) => {
            factor_prompt::handle(state, input, password_prompt::send_new)
        }
        Some(Panel::Threads(_)) => thread_list::handle(state, input),
        Some(Panel::Text(..)) => opening::handle_in_text(state, input),
        Some(Panel::Links(_)) => opening::handle_in_list(state, input),
        Some(Panel::Card(_)) => card::handle(state, input),
        Some(Panel::Messages(_)) => message_list::handle(state, input),
    }
}
