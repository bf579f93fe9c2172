//! Saves messages for later, with or without a reminder.

use chat_protocol::requests::Paginated;
use chat_protocol::{MessageId, Ts, request};

use crate::model::device_settings::FollowUpKind;
use crate::model::event::OutboxContent;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::intent::Removal;
use crate::writing::{outbox, sending};

/// Saves a message, or forgets it if it is saved. Only the node's list tells which. A reminder is never cancelled
/// without a question.
pub fn toggle(state: &mut State, id: MessageId) -> Outcome {
    // On a selected message, a plain letter does this.
    let asks = state.selection.is_some();
    toggle_from(state, id, asks, request::Saved { before: None })
}

fn toggle_from(state: &mut State, id: MessageId, asks: bool, asked: request::Saved) -> Outcome {
    state.ask_node(asked.clone()).then(move |state, page| {
        let done = "saved for later; /saved lists it";
        let entry = page.entries.iter().find(|entry| entry.message.id == id);
        match (entry.map(|entry| entry.remind_at), asked.after(&page)) {
            (Some(_), _) if asks => state.ask_to_remove(Removal::Saved, id),
            (Some(Some(at)), _) => {
                let saved = reminder_text(state, at);
                state.show_flash(format!("already {saved}; remove it in /saved"));
                Ok(())
            }
            (Some(None), _) => forget(state, id),
            (None, Some(next)) => toggle_from(state, id, asks, next),
            (None, None) => save(state, id, true, None, done.to_owned()),
        }
    })
}

pub fn forget(state: &mut State, id: MessageId) -> Outcome {
    save(
        state,
        id,
        false,
        None,
        "removed from your saved messages".to_owned(),
    )
}

pub fn remind(state: &mut State, id: MessageId, at: Ts) -> Outcome {
    save(state, id, true, Some(at), reminder_text(state, at))
}

/// Sends a text as a note to oneself, and sets a reminder for that note.
pub fn remind_of_text(state: &mut State, text: &str, at: Ts) -> Outcome {
    let me = state.reader().ok_or("you are not connected")?;
    if !me.member {
        return Err("reminders need an account: /password sets a password".to_owned());
    }
    let room = format!("@{}", me.name);
    let note = OutboxContent::Message {
        text: sending::parse(text)?,
        reply_to: None,
    };
    outbox::submit_in(state, room, note);
    outbox::follow_last_with(state, FollowUpKind::Reminder(at));
    if !state.has_node() {
        state.show_flash("the reminder will be set when the connection is back");
    }
    Ok(())
}

pub fn reminder_text(state: &State, at: Ts) -> String {
    format!(
        "saved, with a reminder on {}",
        state.format_time(at, "%a %-d %b at %H:%M")
    )
}

fn save(
    state: &mut State,
    id: MessageId,
    on: bool,
    remind_at: Option<Ts>,
    text: String,
) -> Outcome {
    let on = Some(on);
    let asking = state.ask_node(request::Save { id, on, remind_at });
    asking.then(|state, _| state.show_flash(text))
}
