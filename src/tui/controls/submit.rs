//! Enter in the composer: sends its text or runs its command.

use chat_common::private_file::OnDisk;
use chat_markup::signed_mentions;
use chat_protocol::MessageId;
use chat_protocol::password::Password;
use chat_protocol::typed_line::TypedLine;

use crate::commands;
use crate::files::attaching;
use crate::input::composer::Purpose;
use crate::model::event::Effect;
use crate::model::files::FileJob;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::threads::pane;
use crate::writing::sending;

/// The client converts this many full-width mentions in a text, because each one parses the text again.
const WIDE_MENTIONS_MAX: usize = 50;

/// Handles Enter: sends the composer's text or runs its command. If that fails, the text stays in the composer and the
/// user sees the reason.
pub fn submit(state: &mut State) -> Vec<Effect> {
    let room = state.room().map(|room| room.name.clone());
    let is_in_thread = state.thread.is_some();
    let has_files = state.attached().is_some();
    let composer = state.composer_mut();
    let (text, purpose) = (composer.text_with_files(), composer.purpose.clone());
    if text.trim().is_empty() && !has_files {
        return Vec::new();
    }
    let is_password = |chosen: &Password| chosen.as_str() == text.trim();
    if state
        .chosen_password
        .take()
        .as_ref()
        .is_some_and(is_password)
    {
        state.composer_mut().reset();
        state.flash_news("that was your new password: it was not sent");
        return Vec::new();
    }
    let composer = state.composer_mut();
    if matches!(purpose, Purpose::Edit(_)) && composer.is_unchanged() {
        composer.leave();
        return Vec::new();
    }
    // Take the text out of the composer first, because a command may leave the room or load another text into the
    // composer.
    let previous = composer.take();
    // Clear the flash, because it refers to the previous input.
    state.flash = None;
    let (line, queued) = (with_ascii_mentions(state, &text), state.unsent.len());
    let outcome = match purpose {
        Purpose::New => send_or_run(state, &line, None),
        Purpose::Reply(id) => send_or_run(state, &line, Some(id)),
        Purpose::Edit(id) => edit(state, id, &line),
    };
    match outcome {
        Ok(mut effects) => {
            let here = room
                .and_then(|name| state.find(&name))
                .filter(|_| !is_in_thread);
            let draft = here.and_then(|room| room.draft.take());
            effects.extend(draft.map(|_| Effect::KeepDrafts(OnDisk::Later)));
            // `/file` adds to a reply, and does not end it.
            let is_attaching = matches!(state.files.jobs.back(), Some(FileJob::Open(..)));
            if is_attaching && previous.purpose != Purpose::New {
                state.composer_mut().purpose = previous.purpose.clone();
            }
            let text = previous.text();
            if !text.is_empty() && !commands::may_contain_password(&text) {
                state.sent_lines.push(text);
            }
            // The room will not show a reply, so its thread opens.
            let answered = state.unsent.get(queued).and_then(|own| own.reply_to());
            if let Some(id) = answered.filter(|_| state.shows_folded_room()).cloned() {
                effects.extend(pane::open(state, id).unwrap_or_default());
            }
            effects
        }
        Err(why) if commands::may_contain_password(&text) => {
            state.flash_error(why);
            Vec::new()
        }
        Err(why) => {
            *state.composer_mut() = previous;
            state.refused =
                matches!(TypedLine::parse(&text), TypedLine::Command(_)).then_some(text);
            state.flash_error(why);
            Vec::new()
        }
    }
}

/// Runs a line that starts with a slash as a command. To send a message that starts with a slash, the user types
/// two slashes.
fn send_or_run(state: &mut State, text: &str, reply_to: Option<MessageId>) -> Outcome {
    match TypedLine::parse(text) {
        TypedLine::Message(text) => attaching::send(state, text, reply_to),
        TypedLine::Command(line) => {
            state.links.answered = reply_to;
            let outcome = commands::run(state, line);
            state.links.answered = None;
            outcome
        }
    }
}

/// The Up key begins an edit, which the user may not have noticed. So a command does not become the message's text.
fn edit(state: &mut State, id: MessageId, text: &str) -> Outcome {
    let before = state
        .room()
        .and_then(|room| room.timeline.message(&id)?.text.as_deref());
    if commands::named_in(text).is_some() && before.and_then(commands::named_in).is_none() {
        return Err("you are editing a message: cancel the edit to run a command".to_owned());
    }
    sending::edit(state, id, text)
}

/// Replaces the full-width `＠` of East Asian keyboards by `@` before a known name, except in code and links.
fn with_ascii_mentions(state: &State, typed: &str) -> String {
    let mut text = typed.to_owned();
    for (at, sign) in typed.rmatch_indices('＠').take(WIDE_MENTIONS_MAX) {
        let rest = &text[at + sign.len()..];
        let mention = format!("@{}", rest.split('@').next().unwrap_or_default());
        let changed = format!("{}@{rest}", &text[..at]);
        if state
            .room()
            .is_some_and(|room| state.calls_somebody(room, &mention))
            && signed_mentions(&changed).len() > signed_mentions(&text).len()
        {
            text = changed;
        }
    }
    text
}
