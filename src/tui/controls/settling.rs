//! Keeps a key or a click from acting on something that the user has had no time to see.
//!
//! This concerns the keys that choose their message themselves, and whose effect reaches other people at once. A key
//! that only opens something needs no guard, and neither does one that acts on the selected message.
//!
//! Enter has a guard too: after it has closed a dialog, raised a question or brought up another draft, a second press
//! would send that draft or answer the question unseen.
//!
//! A terminal does not tell where the mouse rests, so the guard for clicks watches the cell of the last one.

use std::mem::discriminant;
use std::time::Duration;

use chat_protocol::MessageId;
use crossterm::event::KeyEvent;
use ratatui::layout::Position;

use crate::admin;
use crate::input::keys::{Action, ListAction};
use crate::model::outcome::Outcome;
use crate::model::panel::Panel;
use crate::model::state::intent::{
    ClickTarget, ClickedCell, DialogKind, PressedEnter, SendableDraft,
};
use crate::model::state::{Overlay, State};
use crate::rows::screen;
use crate::urgent::alerts;

/// The result of a click can take a while to arrive, so its cell is watched for this long.
const WATCH_CLICKED_CELL: Duration = Duration::from_secs(5);

/// Two presses of Enter within this time are a double press. It is shorter than the time to read a question.
const DOUBLE_ENTER: Duration = Duration::from_millis(400);

struct GuardedKey {
    action: Action,
    /// The word for the target.
    noun: &'static str,
    target: fn(&State) -> Option<MessageId>,
}

const GUARDED_KEYS: &[GuardedKey] = &[GuardedKey {
    action: Action::AcknowledgeShown,
    noun: "page",
    target: |state| alerts::shown_page(state).map(|page| page.id.clone()),
}];

/// Notes the targets of the keys and of the clicked cell. The client calls this after each event.
pub(crate) fn follow_up(state: &mut State) {
    for key in GUARDED_KEYS {
        let target = (key.target)(state);
        let moving = state.intent.key_targets.entry(key.action).or_default();
        moving.set(target, state.now);
    }
    let clicked = state.intent.clicked.take();
    if let Some(mut clicked) =
        clicked.filter(|clicked| clicked.at.is_within_last(WATCH_CLICKED_CELL, state.now))
    {
        let target = click_target(state, clicked.cell);
        clicked.target.set(Some(target), state.now);
        state.intent.clicked = Some(clicked);
    }
}

/// Notes a key. Returns true if it is the second half of a double Enter whose first half has changed what Enter
/// does.
pub(crate) fn ignores_key(state: &mut State, key: &KeyEvent) -> bool {
    let is_enter = state.keys.action(key) == Some(Action::Send)
        || (state.has_dialog() && state.keys.choice(key) == Some(ListAction::Take));
    let is_too_recent = |last: &PressedEnter| {
        last.at.is_within_last(DOUBLE_ENTER, state.now) && has_changed_meaning(state, last)
    };
    let last = state.intent.last_enter.as_ref();
    if is_enter && last.is_some_and(is_too_recent) {
        return true;
    }
    state.intent.last_enter = is_enter.then(|| PressedEnter {
        at: state.now,
        dialog: dialog_kind(state),
        question: state.intent.to_confirm.clone(),
        draft: sendable_draft(state),
    });
    false
}

/// The screen may change only when the node answers. So this compares at the second press.
fn has_changed_meaning(state: &State, last: &PressedEnter) -> bool {
    let has_changed_dialog =
        last.dialog != dialog_kind(state) && (last.dialog.is_some() || shows_prompt(state));
    let question = &state.intent.to_confirm;
    let has_raised_question = question.is_some() && *question != last.question;
    let draft = sendable_draft(state);
    let has_other_draft = draft.is_some() && draft != last.draft;
    has_changed_dialog || has_raised_question || has_other_draft
}

/// Returns whether Enter would answer or dismiss the open dialog. In a list, it only opens an entry.
fn shows_prompt(state: &State) -> bool {
    match state.overlay {
        Overlay::Name { .. }
        | Overlay::Password(_)
        | Overlay::Link(_)
        | Overlay::LostRoom { .. } => true,
        Overlay::Help { .. } | Overlay::Switcher(_) | Overlay::Search | Overlay::Reactions(_) => {
            false
        }
        Overlay::None => matches!(dialog_kind(state), Some(DialogKind::AdminScreen(_))),
    }
}

fn sendable_draft(state: &State) -> Option<SendableDraft> {
    let text = state.composer().text();
    let has_files = state.attached().is_some();
    let is_sendable = (has_files || !text.is_empty()) && !state.has_dialog();
    is_sendable.then(|| SendableDraft {
        place: state.composer_place(),
        text,
        has_files,
    })
}

fn dialog_kind(state: &State) -> Option<DialogKind> {
    match (&state.overlay, &state.panel) {
        (Overlay::None, None) => None,
        (Overlay::None, Some(Panel::Admin(panel))) if let Some(screen) = panel.screens.last() => {
            Some(DialogKind::AdminScreen(screen.serial))
        }
        (Overlay::None, Some(panel)) => Some(DialogKind::Panel(discriminant(panel))),
        (overlay, _) => Some(DialogKind::Overlay(discriminant(overlay))),
    }
}

/// Notes a click. Fails if it would change something, and the last click on this cell had another target.
pub(crate) fn check_click(state: &mut State, cell: Position) -> Outcome {
    let now = state.now;
    state.intent.last_enter = None;
    let present = click_target(state, cell);
    let is_harmless = present == ClickTarget::Harmless;
    let last = state.intent.clicked.take().filter(|last| last.cell == cell);
    let mut target = last.map(|last| last.target).unwrap_or_default();
    target.set(Some(present), now);
    let has_just_changed = target.has_just_changed(now);
    state.intent.clicked = Some(ClickedCell {
        cell,
        at: now,
        target,
    });
    if has_just_changed && !is_harmless {
        return Err("something else is here now: read it, and click again".to_owned());
    }
    Ok(())
}

fn click_target(state: &State, cell: Position) -> ClickTarget {
    let target = match &state.panel {
        Some(Panel::Admin(panel)) => admin::input::button_at(state, panel, cell)
            .map(|label| ClickTarget::AdminButton(panel.screens.len(), label)),
        _ if state.has_dialog() || state.monitor.open => None,
        _ => screen::reaction_at(state, cell).map(|(id, emoji)| ClickTarget::Reaction(id, emoji)),
    };
    target.unwrap_or(ClickTarget::Harmless)
}

/// Fails if the action's target has just changed.
pub(super) fn check(state: &State, action: Action) -> Outcome {
    let moving = state.intent.key_targets.get(&action);
    match GUARDED_KEYS.iter().find(|key| key.action == action) {
        Some(key) if moving.is_some_and(|moving| moving.has_just_changed(state.now)) => {
            Err(format!(
                "this is another {}: read it, and press the key again",
                key.noun
            ))
        }
        Some(_) | None => Ok(()),
    }
}
