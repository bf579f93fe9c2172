//! The keys of the help: letters search it, and arrows scroll it.

use crossterm::event::KeyEvent;

use crate::input::keys::{Action, TextEdit, typed};
use crate::model::event::Effect;
use crate::model::state::{Overlay, State};
use crate::view::help;

const QUERY_CHARS_MAX: usize = 200;

pub(crate) fn press(state: &mut State, key: &KeyEvent) {
    let page = help::page_rows(state);
    let last = help::last_row(state);
    let Overlay::Help { row } = &mut state.overlay else {
        return;
    };
    let query = &mut state.input.help_query;
    match (state.keys.action(key), typed(key)) {
        (Some(Action::PageDown), _) => *row = (*row + page).min(last),
        (Some(Action::PageUp), _) => *row = row.saturating_sub(page),
        (Some(Action::Down | Action::ScrollDown), _) => *row = (*row + 1).min(last),
        (Some(Action::Up | Action::ScrollUp), _) => *row = row.saturating_sub(1),
        (Some(Action::Quit), _) => state.effects.push(Effect::Quit),
        (Some(Action::Edit(TextEdit::Backspace)), _) => {
            query.pop();
            *row = 0;
        }
        (Some(Action::Edit(TextEdit::KillToStart | TextEdit::DeleteWordBack)), _) => {
            state.open_help("")
        }
        // People end a search with Enter, and its results must stay.
        (Some(Action::Send), _) if !query.is_empty() => {}
        (None, Some(c)) if !state.monitor.open => {
            query.extend((query.chars().count() < QUERY_CHARS_MAX).then_some(c));
            *row = 0;
        }
        _ => state.overlay = Overlay::None,
    }
}
