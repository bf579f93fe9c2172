//! Starts uploads, and handles their results.

use std::time::Duration;

use chat_client::file_transfer::{TransferError, Uploaded};
use chat_protocol::files::{FileLink, MESSAGE_FILES_MAX};
use chat_protocol::{MessageId, RoomRef, Ts};

use super::attaching::describe_failure;
use crate::model::files::uploads::{Attachment, MessageFiles, Stored, Upload};
use crate::model::files::{FileJob, TransferId};
use crate::model::state::State;
use crate::model::unsent;
use crate::writing::outbox;

/// Maximum uploads at a time. A node allows a user four, on all devices together.
const UPLOADS_MAX: usize = 2;

/// An upload fails once its connection has broken this often while the client was online.
const BREAKS_MAX: u32 = 3;

/// The pause after a broken connection. It lets the session move to another node.
const PAUSE: Duration = Duration::from_secs(3);

/// Takes over the files of an earlier run. Those in composers get new nonces, because another running client may have
/// the same ones, and would send another text.
pub(crate) fn restore(state: &mut State, saved: Vec<MessageFiles>) {
    for mut message in saved {
        if message.words.is_some() {
            state.files.unsent.push(message);
            continue;
        }
        // The draft of a thread returns as a reply in its room.
        message.place.thread = None;
        for file in &mut message.files {
            file.stored = None;
        }
        let mut known = state.files.unsent.iter_mut();
        match known.find(|known| known.words.is_none() && known.place == message.place) {
            Some(known) => {
                for file in message.files {
                    let is_new = known.files.iter().all(|other| other.path != file.path);
                    if is_new && known.files.len() < MESSAGE_FILES_MAX {
                        known.files.push(file);
                    }
                }
            }
            None => {
                message.nonce = state.outbox.nonces.next(state.now);
                state.files.unsent.push(message);
            }
        }
    }
}

/// Does what any event can make due.
pub(crate) fn follow_up(state: &mut State) {
    if state.files.unsent.is_empty() {
        return;
    }
    let outbox = &state.outbox.entries;
    state.files.unsent.retain_mut(|message| {
        let own = outbox.iter().find(|own| own.nonce == message.nonce);
        if own.is_some_and(|own| own.failed.is_some()) {
            message.is_sent = false;
            for file in &mut message.files {
                file.upload = Upload::Idle;
                file.breaks = 0;
            }
        }
        own.is_some() || message.words.is_none()
    });
    start_due(state);
}

fn start_due(state: &mut State) {
    let Some(me) = state.me.as_ref().filter(|_| state.is_online()) else {
        return;
    };
    let uid = me.uid.clone();
    let now = state.now;
    let files = state.files.unsent.iter().flat_map(|message| &message.files);
    let running = files.filter(|file| matches!(file.upload, Upload::Running(_)));
    let free = UPLOADS_MAX.saturating_sub(running.count());
    let mut due = Vec::new();
    for (at, message) in state.files.unsent.iter().enumerate() {
        let Some(room) = room_of(state, message) else {
            continue;
        };
        let id = MessageId::new(&uid, &message.nonce);
        let files = message.files.iter().enumerate();
        let files = files.filter(|(_, file)| is_due(file, &id, now));
        due.extend(files.map(|(nth, _)| (at, nth, room.clone())));
    }
    for (at, nth, room) in due.into_iter().take(free) {
        let id = state.files.next_id();
        let message = &mut state.files.unsent[at];
        message.files[nth].upload = Upload::Running(id);
        let job = FileJob::Upload {
            id,
            file: message.files[nth].clone(),
            room,
            nonce: message.nonce.clone(),
        };
        state.files.jobs.push_back(job);
    }
}

/// Returns the room that the files go to; `None` if it is not open, or the message has failed.
fn room_of(state: &State, message: &MessageFiles) -> Option<RoomRef> {
    match unsent::find(state, &message.nonce) {
        Some(own) => own.room_ref().filter(|_| own.failed.is_none()),
        None => {
            let mut rooms = state.rooms.iter();
            rooms.find(|room| message.place.is_in(room))?.to_room_ref()
        }
    }
}

fn is_due(file: &Attachment, id: &MessageId, now: Ts) -> bool {
    let may_begin = match file.upload {
        Upload::Idle | Upload::NotRepeated => true,
        Upload::Paused(until) => until <= now,
        Upload::Running(_) | Upload::Failed(_) => false,
    };
    may_begin && file.line(id, now).is_none()
}

pub(crate) fn uploaded(state: &mut State, id: TransferId, result: Result<Uploaded, TransferError>) {
    let now = state.now;
    let is_online = state.is_online();
    let found = state.files.unsent.iter_mut().find_map(|message| {
        let mut files = message.files.iter_mut();
        let file = files.find(|file| file.upload == Upload::Running(id))?;
        Some((message.nonce.clone(), message.words.is_some(), file))
    });
    let (Some((nonce, is_in_outbox, file)), Some(me)) = (found, &state.me) else {
        return;
    };
    let message = MessageId::new(&me.uid, &nonce);
    let Err(why) = apply(file, result, &message, now, is_online) else {
        if let Some(warning) = &file.warning {
            let told = format!("{} {warning}", file.name);
            state.flash_news(told);
        }
        return;
    };
    let name = file.name.clone();
    if is_in_outbox {
        outbox::fail(state, &nonce, format!("{name}: {why}"));
        return;
    }
    let told = describe_failure(state, &name, &why);
    state.flash_news(told);
}

/// Notes the result of an upload. Returns an error if the user has to decide how to go on.
fn apply(
    file: &mut Attachment,
    result: Result<Uploaded, TransferError>,
    message: &MessageId,
    now: Ts,
    is_online: bool,
) -> Result<(), String> {
    let earlier = file.link().map(|link| link.key.file);
    let (why, has_changed) = match result {
        Ok(Uploaded { line, warning }) => match FileLink::all_in(&line).last() {
            None => ("the answer cannot be read".to_owned(), false),
            Some(link) if earlier.is_some_and(|earlier| earlier != link.key.file) => {
                ("it has changed since it was attached".to_owned(), true)
            }
            Some(link) if link.key.message.id() != message => {
                ("you are another user now".to_owned(), false)
            }
            Some(_) => {
                file.stored = Some(Stored { line, at: now });
                file.warning = warning;
                file.upload = Upload::Idle;
                file.breaks = 0;
                return Ok(());
            }
        },
        Err(TransferError::Connection(_)) if !is_online || file.breaks + 1 < BREAKS_MAX => {
            file.breaks += u32::from(is_online);
            file.upload = Upload::Paused(now + PAUSE);
            return Ok(());
        }
        Err(error) => (error.to_string(), false),
    };
    file.upload = Upload::NotRepeated;
    file.breaks = 0;
    if file.line(message, now).is_some() {
        return Ok(());
    }
    // The user's next try takes the file as it is then.
    file.stored.take_if(|_| has_changed);
    file.upload = Upload::Failed(why.clone());
    Err(why)
}
