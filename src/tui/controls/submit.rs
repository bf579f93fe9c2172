//! Enter in the composer: sends its text or runs its command.

use chat_common::private_file::OnDisk;
use chat_markup::signed_mentions;
use chat_protocol::password::Password;
use chat_protocol::slash_commands::TerminalCommand;
use chat_protocol::typed_line::TypedLine;
use chat_protocol::{MessageId, request};

use crate::commands;
use crate::files::attaching;
use crate::input::composer::Purpose;
use crate::model::event::Effect;
use crate::model::files::FileJob;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::state::asking::Topic;
use crate::model::state::intent::SubmittedCommand;
use crate::people::{directory, full_names};
use crate::rooms::departure;
use crate::threads::pane;
use crate::urgent::correcting;
use crate::writing::sending;

/// The client converts this many full-width mentions in a text, because each one parses the text again.
const WIDE_MENTIONS_MAX: usize = 50;

const EMPTY_EDIT: &str =
    "a message cannot be empty: to remove it, cancel the edit, then select and delete it";

/// The commands that write in the shown room or change it, and so may be meant for one that has not opened.
const ROOM_COMMANDS: [TerminalCommand; 12] = [
    TerminalCommand::Me,
    TerminalCommand::Also,
    TerminalCommand::Urgent,
    TerminalCommand::Reply,
    TerminalCommand::File,
    TerminalCommand::Topic,
    TerminalCommand::Add,
    TerminalCommand::Invite,
    TerminalCommand::Hook,
    TerminalCommand::Retain,
    TerminalCommand::Room,
    TerminalCommand::Private,
];

/// Handles Enter: sends the composer's text or runs its command. If that fails, the text stays in the composer and the
/// user sees the reason.
pub fn submit(state: &mut State) {
    let room = state.room().map(|room| room.name.clone());
    let is_in_thread = state.thread.is_some();
    let has_files = state.attached().is_some();
    let composer = state.composer_mut();
    let text = composer.text_with_files();
    let purpose = composer.purpose.clone();
    if text.trim().is_empty() && !has_files {
        if matches!(purpose, Purpose::Edit(_)) {
            state.flash_error(EMPTY_EDIT);
        }
        return;
    }
    let is_password = |chosen: &Password| chosen.as_str() == text.trim();
    if state
        .sign_in
        .chosen_password
        .take()
        .as_ref()
        .is_some_and(is_password)
    {
        state.composer_mut().reset();
        state.flash_news("that was your new password: it was not sent");
        return;
    }
    let composer = state.composer_mut();
    if matches!(purpose, Purpose::Edit(_)) && composer.is_unchanged() {
        composer.leave();
        return;
    }
    if asks_before_overwriting(state) || looks_up_full_name(state, &text) {
        return;
    }
    let Some(line) = with_user_names(state, &text) else {
        return;
    };
    // Take the text out of the composer first, because a command may leave the room or load another text into the
    // composer.
    let previous = state.composer_mut().take();
    // Clear the flash, because it refers to the previous input.
    state.flash = None;
    state.intent.submitted = None;
    let place = state.composer_place();
    let first_request = state.requests.next_id();
    let queued = state.outbox.entries.len();
    let outcome = match purpose {
        Purpose::New => send_or_run(state, &line, None),
        Purpose::Reply(id) => send_or_run(state, &line, Some(id)),
        Purpose::Edit(id) => edit(state, id, &line),
    };
    match outcome {
        Ok(()) => {
            let here = room
                .and_then(|name| state.find(&name))
                .filter(|_| !is_in_thread);
            if here.and_then(|room| room.draft.take()).is_some() {
                state.effects.push(Effect::KeepDrafts(OnDisk::Later));
            }
            // `/file` adds to a reply, and does not end it.
            let is_attaching = matches!(state.files.jobs.back(), Some(FileJob::Open(..)));
            if is_attaching && previous.purpose != Purpose::New {
                state.composer_mut().purpose = previous.purpose.clone();
            }
            let text = previous.text();
            if !text.is_empty() && !commands::may_contain_password(&text) {
                let is_command = commands::named_in(&text).is_some();
                state.intent.submitted = is_command.then(|| SubmittedCommand {
                    request_ids: first_request..state.requests.next_id(),
                    place,
                    composer: previous,
                });
                state.input.sent_lines.push(text);
            }
            // The room will not show a reply, so its thread opens.
            let answered = state
                .outbox
                .entries
                .get(queued)
                .and_then(|own| own.reply_to());
            if let Some(id) = answered.filter(|_| state.shows_folded_room()).cloned() {
                let _ = pane::open(state, id);
            }
        }
        Err(why) if commands::may_contain_password(&text) => state.flash_error(why),
        Err(why) => {
            *state.composer_mut() = previous;
            // People type on without looking, and their next word must not join the last one of the unsent text.
            let is_direct = commands::named_in(&text) == Some(TerminalCommand::Msg);
            if is_direct
                && text.split_whitespace().count() > 2
                && state.composer().before_cursor() == text.trim_end()
            {
                state.composer_mut().insert(" ");
            }
            let is_command = matches!(TypedLine::parse(&text), TypedLine::Command(_));
            state.input.refused_line = is_command.then(|| state.composer().text_with_files());
            state.flash_error(why);
        }
    }
}

/// Puts the last command back into the composer if this rejected request is one of its own, unless the user has turned
/// to something else. The flash, which has the reason, then stays as for a command that has failed at once.
pub(crate) fn return_rejected(state: &mut State, request_id: i64) {
    let submitted = &mut state.intent.submitted;
    let Some(command) = submitted.take_if(|command| command.request_ids.contains(&request_id))
    else {
        return;
    };
    let is_waiting = state.composer_place() == command.place
        && state.composer().is_idle()
        && state.selection.is_none()
        && !state.has_dialog();
    if let Some(flash) = state.flash.take_if(|_| is_waiting) {
        state.input.refused_line = Some(command.composer.text_with_files());
        *state.composer_mut() = command.composer;
        state.flash_error(flash.text);
    }
}

/// Runs a line that starts with a slash as a command. To send a message that starts with a slash, the user types
/// two slashes.
fn send_or_run(state: &mut State, text: &str, reply_to: Option<MessageId>) -> Outcome {
    let has_stayed = state.intent.stayed_in.take() == state.composer_place();
    let is_one_of = |wanted: &[TerminalCommand]| {
        commands::named_in(text).is_some_and(|command| wanted.contains(&command))
    };
    let typed = TypedLine::parse(text);
    if matches!(typed, TypedLine::Message(_)) || is_one_of(&ROOM_COMMANDS) {
        departure::check_arrived(state)?;
        // A slash has replaced the failed command. Any other line shows that the user has deleted it.
        if let Some(room) = state.room().filter(|_| has_stayed && text.starts_with('/')) {
            let question = format!(
                "you are still in {}: Enter again runs it here",
                room.title()
            );
            state.intent.to_confirm = Some(question.clone());
            return Err(question);
        }
    }
    match typed {
        TypedLine::Message(text) => attaching::send(state, text, reply_to),
        TypedLine::Command(line) => {
            state.links.answered = reply_to;
            let outcome = commands::run(state, line);
            state.links.answered = None;
            if outcome.is_err()
                && is_one_of(&[
                    TerminalCommand::Msg,
                    TerminalCommand::Join,
                    TerminalCommand::Create,
                    TerminalCommand::Open,
                ])
            {
                state.intent.stayed_in = state.composer_place();
            }
            outcome
        }
    }
}

/// Asks for a second Enter if the message has got another text since its edit began.
fn asks_before_overwriting(state: &mut State) -> bool {
    let composer = state.composer();
    let Purpose::Edit(id) = &composer.purpose else {
        return false;
    };
    let Some(present) = sending::present_text(state, id)
        .filter(|present| !composer.has_begun_with(id, present))
        .map(str::to_owned)
    else {
        return false;
    };
    // A further edit that arrives before the second Enter brings a new question.
    if state.intent.to_confirm.replace(present.clone()) == Some(present) {
        return false;
    }
    state.flash_error("this message was edited elsewhere meanwhile: Enter again overwrites that");
    true
}

/// The Up key begins an edit, which the user may not have noticed. So a command does not become the message's text.
fn edit(state: &mut State, id: MessageId, text: &str) -> Outcome {
    let before = state
        .room()
        .and_then(|room| room.timeline.message(&id)?.text.as_deref());
    if commands::named_in(text).is_some() && before.and_then(commands::named_in).is_none() {
        return Err("you are editing a message: cancel the edit to run a command".to_owned());
    }
    sending::edit(state, id.clone(), text).inspect(|_| correcting::offer(state, &id, text))
}

/// In a large chat, loads the people whom `/msg Anna Berg` or `@Anna Berg` may mean, and then submits again.
fn looks_up_full_name(state: &mut State, text: &str) -> bool {
    let names_person = matches!(
        commands::named_in(text),
        Some(TerminalCommand::Msg | TerminalCommand::Urgent)
    );
    let done = std::mem::take(&mut state.intent.names_looked_up);
    if !state.directory.on_demand.lacks_people {
        return false;
    }
    let line = with_signs(state, text);
    let names = line
        .split('@')
        .skip(1)
        .map(|rest| Vec::from_iter(rest.split(' ').take(2)).join(" "));
    // An ordinary message waits only for words that look like a full name, and never for a lost connection.
    let is_wanted = |name: &String| {
        names_person
            || (state.has_node()
                && name
                    .split(' ')
                    .all(|word| word.starts_with(char::is_uppercase)))
    };
    let Some(name) = names
        .filter(|name| name.contains(' ') && is_wanted(name))
        .nth(done)
    else {
        return false;
    };
    if state.is_asking(Topic::FullName) {
        return true;
    }
    let typed = (state.composer().text(), state.composer_place());
    let asking = state.ask_node(request::Directory {
        prefix: Some(name.trim_end_matches([',', ':', '.']).to_owned()),
        ..Default::default()
    });
    let asked = asking.about(Topic::FullName).then(move |state, found| {
        directory::update(state, found.people);
        if (state.composer().text(), state.composer_place()) != typed {
            return Err("not sent, because the line has changed".to_owned());
        }
        state.intent.names_looked_up = done + 1;
        submit(state);
        Ok(())
    });
    asked.is_ok()
}

/// Returns the text with mentions that a node understands, or `None` after asking whom a full name means.
fn with_user_names(state: &mut State, text: &str) -> Option<String> {
    let typed = with_signs(state, &state.composer().text());
    if let Err(name) = full_names::resolve(state, &typed) {
        full_names::ask(state, &typed, &name);
        return None;
    }
    let text = with_signs(state, text);
    Some(full_names::resolve(state, &text).unwrap_or(text))
}

/// Also adds the `@` in `/msg Anna Berg hello`, which would otherwise send "Berg hello" to another Anna.
pub(super) fn with_signs(state: &State, text: &str) -> String {
    let text = with_ascii_mentions(state, text);
    let is_direct = commands::named_in(&text) == Some(TerminalCommand::Msg);
    match text.trim_start().split_once(' ') {
        Some((command, rest))
            if is_direct
                && rest.starts_with(char::is_alphabetic)
                && !rest
                    .split(' ')
                    .next()
                    .is_some_and(|word| word.contains(',')) =>
        {
            format!("{command} @{rest}")
        }
        Some(_) | None => text,
    }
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
            .is_some_and(|room| state.mentions_somebody(room, &mention))
            && signed_mentions(&changed).len() > signed_mentions(&text).len()
        {
            text = changed;
        }
    }
    text
}
