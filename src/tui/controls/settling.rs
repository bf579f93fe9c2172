//! Keeps a key from acting on a message that the user has had no time to see.
//!
//! This concerns the keys that choose their message themselves, and whose effect reaches other people at once. A key
//! that only opens something needs no guard, and neither does one that acts on the selected message.

use chat_protocol::MessageId;

use crate::input::keys::Action;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::urgent::alerts;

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

/// Notes the keys' targets. The client calls this after each event.
pub(crate) fn follow_up(state: &mut State) {
    for key in GUARDED_KEYS {
        let target = (key.target)(state);
        let moving = state.intent.key_targets.entry(key.action).or_default();
        moving.set(target, state.now);
    }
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
