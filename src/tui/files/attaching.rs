//! Puts files into the composer, takes them out again, and sends them with its text.

use chat_protocol::files::{FileLink, MESSAGE_FILES_MAX};
use chat_protocol::limits::TEXT_CHARS_MAX;
use chat_protocol::{MessageId, Nonce};

use crate::input::composer::{self, Purpose};
use crate::input::keys::Action;
use crate::model::files::uploads::{Attachment, MessageFiles, Upload};
use crate::model::files::{FileJob, Pasted, Source, Trigger};
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::unsent;
use crate::text::{dragged_paths, file_lines};
use crate::writing::{outbox, sending};

/// Handles `/file PATH`.
pub(crate) fn attach_typed(state: &mut State, typed: &str) -> Outcome {
    if typed.is_empty() && !state.ssh.is_in_use {
        let key = key_of(state, Action::Attach);
        return Err(format!(
            "which file? /file PATH; {key} attaches a dragged file, or the clipboard's image"
        ));
    }
    let source = Source::Paths(dragged_paths::parse_typed(typed));
    open(state, source, Trigger::Command(format!("/file {typed}")))
}

/// Handles the attach key. It takes the paste just before it, a text that is only paths or too long for a message, or
/// else the clipboard's image.
pub(crate) fn attach(state: &mut State) -> Outcome {
    let text = state.composer().text();
    let pasted = state.files.pasted.take();
    let (source, trigger) = match pasted.filter(|pasted| pasted.text_after == text) {
        Some(pasted) if pasted.is_inserted => (pasted.source, Trigger::Paste),
        Some(pasted) => (pasted.source, Trigger::Key),
        None => match source_of(&text) {
            Some(source) => (source, Trigger::WholeText),
            None => (Source::Clipboard, Trigger::Key),
        },
    };
    open(state, source, trigger)
}

fn source_of(text: &str) -> Option<Source> {
    let is_long = text.chars().count() > TEXT_CHARS_MAX;
    let long = || is_long.then(|| text.replace("\r\n", "\n").replace('\r', "\n"));
    let paths = dragged_paths::parse(text).map(Source::Paths);
    paths.or_else(|| long().map(Source::Text))
}

/// Offers to attach a paste. No paste uploads anything by itself.
pub(crate) fn offer_paste(state: &mut State, text: &str, is_inserted: bool) {
    state.files.pasted = None;
    check_links(state, text);
    let Some(source) = source_of(text).filter(|_| can_offer(state)) else {
        return;
    };
    let key = key_of(state, Action::Attach);
    match &source {
        Source::Paths(paths) => state.files.jobs.push_back(FileJob::Look(paths.clone())),
        _ if is_inserted => state.show_flash(format!("{key} attaches this long text as a file")),
        _ => {}
    }
    state.files.pasted = Some(Pasted {
        source,
        is_inserted,
        text_after: state.composer().text(),
    });
}

/// Has a node check that the readers of the shown room can open the files to which a text links.
fn check_links(state: &mut State, text: &str) {
    let links: Vec<FileLink> = FileLink::all_in(text).collect();
    let room = state.room().and_then(|room| room.to_room_ref());
    if let Some(room) = room.filter(|_| !links.is_empty()) {
        state.files.jobs.push_back(FileJob::CheckLinks(links, room));
    }
}

pub(crate) fn links_checked(state: &mut State, closed: Option<FileLink>) {
    if let Some(FileLink { name, .. }) = closed {
        state.flash_news(format!(
            "not everybody here can open {name}: /forward its message instead"
        ));
    }
}

/// Says that a text does not fit into the composer.
pub(crate) fn refuse_long_text(state: &mut State) {
    let key = key_of(state, Action::Attach);
    let way = if can_offer(state) {
        format!("; {key} attaches it as a file")
    } else {
        String::new()
    };
    state.flash_news(format!(
        "that is too long to write here, {} characters at most{way}",
        composer::CHARS_MAX
    ));
}

pub(crate) fn paths_found(state: &mut State, count: usize) {
    let key = key_of(state, Action::Attach);
    state.show_flash(match count {
        1 => format!("{key} attaches this file"),
        _ => format!("{key} attaches these {count} files"),
    });
}

fn open(state: &mut State, source: Source, trigger: Trigger) -> Outcome {
    check_takes_files(state)?;
    let attached = state.attached().map_or(0, |message| message.files.len());
    let more = match &source {
        Source::Paths(paths) => paths.len(),
        Source::Text(_) | Source::Clipboard => 1,
    };
    if attached + more > MESSAGE_FILES_MAX {
        return Err(format!(
            "a message can have {MESSAGE_FILES_MAX} files at most"
        ));
    }
    state.files.jobs.push_back(FileJob::Open(source, trigger));
    Ok(())
}

fn can_offer(state: &State) -> bool {
    !state.ssh.is_in_use && check_takes_files(state).is_ok()
}

fn check_takes_files(state: &State) -> Result<(), &'static str> {
    if state.room().is_none() {
        Err("no room is open: /join ROOM opens one")
    } else if matches!(state.composer().purpose, Purpose::Edit(_)) {
        Err("an edit cannot add files: send them in a new message")
    } else {
        Ok(())
    }
}

pub(crate) fn opened(state: &mut State, trigger: Trigger, files: Result<Vec<Attachment>, String>) {
    let files = match files {
        Ok(files) => files,
        Err(why) => {
            if let Trigger::Command(line) = trigger
                && state.composer().is_empty()
            {
                state.composer_mut().insert(&line);
                state.input.refused_line = Some(line);
            }
            return state.flash_error(why);
        }
    };
    match trigger {
        Trigger::Paste => state.composer_mut().undo(),
        Trigger::WholeText => state.composer_mut().set_text(""),
        Trigger::Command(_) | Trigger::Key => {}
    }
    state.flash = None;
    add(state, files);
}

/// Puts files into the shown composer.
pub(crate) fn add(state: &mut State, files: Vec<Attachment>) {
    if let (None, Some(place)) = (state.attached(), state.composer_place()) {
        state.files.unsent.push(MessageFiles {
            nonce: state.outbox.nonces.next(state.now),
            place,
            files: Vec::new(),
            words: None,
            is_sent: false,
        });
    }
    for file in files {
        let Some(message) = state.attached_mut() else {
            return;
        };
        if message.files.iter().any(|known| known.path == file.path) {
            state.show_flash(format!("{} is attached already", file.name));
        } else {
            message.files.push(file);
        }
    }
}

/// Sends the composer's text with its files. The message waits in the outbox until nodes have all of them.
pub(crate) fn send(state: &mut State, text: &str, reply_to: Option<MessageId>) -> Outcome {
    check_links(state, text);
    let Some(message) = state.attached() else {
        return sending::send(state, text, reply_to);
    };
    let mut files = message.files.iter();
    if let Some((file, why)) = files.find_map(|file| Some((file, file.failure()?))) {
        return Err(describe_failure(state, &file.name, why));
    }
    let mut parts = if text.trim().is_empty() {
        Vec::new()
    } else {
        sending::split(text)?
    };
    let chars_max = TEXT_CHARS_MAX.saturating_sub(message.link_chars());
    let last = parts.pop_if(|last| last.as_str().chars().count() <= chars_max);
    let words = last.map_or(String::new(), |last| last.as_str().to_owned());
    // The names stand in for the links.
    let names = message.files.iter().map(|file| file.name.as_str());
    parts.push(sending::parse(&file_lines::join(&words, names))?);
    let nonce = message.nonce.clone();
    if let Some(message) = state.attached_mut() {
        message.words = Some(words);
    }
    sending::send_parts(state, parts, reply_to, Some(nonce))
}

pub(super) fn describe_failure(state: &State, name: &str, why: &str) -> String {
    let again = state.keys.first(Action::Resend);
    let again = again.unwrap_or_else(|| "/resend".to_owned());
    let remove = key_of(state, Action::Detach);
    format!("{name}: {why} ({again} tries again, {remove} removes it)")
}

/// Lets the composer's failed uploads begin again. Without any, sends the room's failed messages again.
pub(crate) fn resend(state: &mut State) {
    let files = state.attached_mut().into_iter();
    let files = files.flat_map(|message| &mut message.files);
    let mut has_failed = false;
    for file in files.filter(|file| file.failure().is_some()) {
        file.upload = Upload::Idle;
        has_failed = true;
    }
    if !has_failed {
        outbox::resend(state, |_| true);
    }
}

/// Handles the key that removes a file from the composer. Without one, the key cancels a transfer.
pub(crate) fn detach(state: &mut State) -> Outcome {
    let name = match state.attached_mut() {
        Some(message) => {
            let failed = message
                .files
                .iter()
                .rposition(|file| file.failure().is_some());
            let at = failed.or(message.files.len().checked_sub(1));
            at.map(|at| message.files.remove(at).name)
        }
        None => (state.composer_mut().files.pop()).map(|file| file.link.name.to_string()),
    };
    state
        .files
        .unsent
        .retain(|message| !message.files.is_empty());
    match name {
        Some(name) => state.show_flash(format!("{name} is removed")),
        None => return cancel_transfer(state),
    }
    Ok(())
}

fn cancel_transfer(state: &mut State) -> Outcome {
    if let Some((_, link)) = state.files.saving.pop_front() {
        state.files.saving.clear();
        state.show_flash(format!("{} is not saved", link.name));
        return Ok(());
    }
    let room = state.room().map_or("", |room| &room.name);
    let uploading = unsent::messages_in(state, room).rfind(|own| {
        let files = state.files.of_message(&own.nonce);
        own.failed.is_none() && files.is_some_and(|files| !files.is_sent)
    });
    let nonce = uploading.ok_or("no file is attached here")?.nonce.clone();
    outbox::fail(state, &nonce, "cancelled".to_owned());
    Ok(())
}

/// Moves the files of a failed message back into the composer. Returns the message's text without them.
pub(crate) fn take_back(state: &mut State, nonce: &Nonce) -> Option<String> {
    let place = state.composer_place()?;
    let message = state.files.of_message_mut(nonce)?;
    message.place = place;
    message.is_sent = false;
    message.words.take()
}

/// Handles Tab behind `/file` and `/picture`. Returns false anywhere else.
pub(crate) fn complete_path(state: &mut State) -> bool {
    let composer = state.composer();
    let before = composer.before_cursor();
    let typed = before
        .strip_prefix("/file ")
        .or(before.strip_prefix("/picture "));
    let Some(typed) = typed.filter(|_| composer.in_first_line()) else {
        return false;
    };
    let job = FileJob::Complete(typed.trim_start().to_owned());
    state.files.jobs.push_back(job);
    true
}

pub(crate) fn key_of(state: &State, action: Action) -> String {
    let key = state.keys.first(action);
    key.unwrap_or_else(|| "an unbound key".to_owned())
}
