//! Asks a member who has signed in over SSH whether their key shall do that from now on. The client cannot assume it,
//! because the first key of an agent may be one that several people share.

use chat_protocol::Uid;
use chat_protocol::bridge::ssh_session::KeyFingerprint;
use crossterm::event::{KeyCode, KeyModifiers};

use crate::model::panel::{Panel, PanelInput};
use crate::model::state::State;

pub(crate) fn ask(state: &mut State, key: KeyFingerprint, uid: Uid) {
    state.panel = Some(Panel::KeyQuestion(key, uid));
}

/// Only `y` agrees. Enter does nothing,
/// because the user has just pressed it behind the password.
pub(crate) fn handle(state: &mut State, input: PanelInput<'_>) {
    let (PanelInput::Key(key), Some(Panel::KeyQuestion(_, uid))) = (input, &state.panel) else {
        return;
    };
    let is_plain = key.modifiers.difference(KeyModifiers::SHIFT).is_empty();
    match key.code {
        KeyCode::Char('y' | 'Y') if is_plain => state.ssh.key_accepted_by = Some(uid.clone()),
        KeyCode::Char(_) if is_plain => state.show_flash("the key is not remembered"),
        _ => return,
    }
    state.panel = None;
}
