//! Edits that the user has made without a connection. The latest edit to reach a node wins, so the client first reads
//! the message, in case another device has edited it meanwhile.

use std::collections::BTreeSet;

use chat_protocol::{MessageId, request};

use crate::model::event::{OutboxChange, OutboxContent, OutboxEntry};
use crate::model::state::State;
use crate::model::unsent;

pub(super) struct HeldEdit<'a> {
    id: &'a MessageId,
    text: &'a str,
    replaces: &'a str,
}

impl OutboxEntry {
    pub(super) fn held_edit(&self) -> Option<HeldEdit<'_>> {
        let OutboxContent::Change {
            change: OutboxChange::Edit { id, text, replaces },
        } = &self.what
        else {
            return None;
        };
        Some(HeldEdit {
            id,
            text: text.as_str(),
            replaces: replaces.as_deref()?,
        })
    }

    fn is_held_edit_of(&self, id: &MessageId) -> bool {
        self.held_edit().is_some_and(|edit| edit.id == id)
    }
}

/// A new edit goes the way of an earlier one that still waits. It must not overtake a held one, and one that the network
/// client has already would change the text that it is compared with.
pub(super) fn has_to_wait(state: &State, id: &MessageId) -> bool {
    let mut entries = state.outbox.entries.iter();
    if unsent::pending_text(state, id).is_some() {
        entries.any(|own| own.is_held_edit_of(id))
    } else {
        !state.is_online()
    }
}

/// Call this when a session has begun.
pub fn compare_all(state: &mut State) {
    let held = state
        .outbox
        .entries
        .iter()
        .filter_map(OutboxEntry::held_edit);
    for id in BTreeSet::from_iter(held.map(|edit| edit.id.clone())) {
        let unread = id.clone();
        let _ = state
            .ask_node(request::LinkedMessage { id: id.clone() })
            .on_failure(move |state, failure| {
                // After a lost connection, the next session asks again. Any other error is for the edit's own answer to tell.
                if failure.code.is_some() {
                    release(state, &unread);
                }
            })
            .then(move |state, answer| compare(state, &id, answer.message.text));
    }
}

fn compare(state: &mut State, id: &MessageId, present: Option<String>) {
    let held = state
        .outbox
        .entries
        .iter()
        .filter_map(OutboxEntry::held_edit);
    let edits = Vec::from_iter(held.filter(|edit| edit.id == id));
    let Some(typed) = edits.last().map(|edit| edit.text.to_owned()) else {
        return;
    };
    let was_seen = |text: &str| {
        edits
            .iter()
            .any(|edit| [edit.replaces, edit.text].contains(&text))
    };
    let reason = match present {
        Some(text) if was_seen(&text) => return release(state, id),
        Some(_) => "edited elsewhere",
        None => "deleted",
    };
    state.outbox.entries.retain(|own| !own.is_held_edit_of(id));
    state.save_outbox();
    state.input.sent_lines.push(typed);
    state.flash_news(format!(
        "your edit was not sent, because the message was {reason} meanwhile: the input history has your text"
    ));
}

fn release(state: &mut State, id: &MessageId) {
    let mut writes = Vec::new();
    for own in state
        .outbox
        .entries
        .iter_mut()
        .filter(|own| own.is_held_edit_of(id))
    {
        if let OutboxContent::Change {
            change: OutboxChange::Edit { replaces, .. },
        } = &mut own.what
        {
            *replaces = None;
        }
        writes.extend(own.write_command(&mut state.files, state.now));
    }
    state.tell_client(writes);
    state.save_outbox();
}
