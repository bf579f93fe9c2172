//! Gets text to the composer, whatever covers it. If a panel swallowed the slash of `/msg`, the rest of the line would
//! be posted in the room.

use super::panel;
use crate::input::keys::typed;
use crate::model::event::Effect;
use crate::model::panel::{Panel, PanelInput};
use crate::model::state::{Overlay, State};
use crate::reading::selection;

/// Closes the help and the panels that have no use for this typed or pasted text. A slash also ends the selection.
pub(crate) fn make_way(state: &mut State, input: PanelInput<'_>) -> Vec<Effect> {
    let is_slash = match input {
        PanelInput::Key(key) if typed(key).is_some() => {
            typed(key) == Some('/') && state.keys.on_message(key).is_none()
        }
        PanelInput::Paste(text) => text.trim_start().starts_with('/'),
        PanelInput::Key(_) | PanelInput::Wheel(_) | PanelInput::Click(_) => return Vec::new(),
    };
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
    if matches!(state.overlay, Overlay::None)
        && !panel::takes(state, input)
        && let Some(Panel::KeyQuestion(..)) = state.panel.take()
    {
        state.flash_news("the key is not remembered");
    }
    match !state.has_dialog() && (had_dialog || is_slash) {
        true => selection::leave_marked(state),
        false => Vec::new(),
    }
}
