//! The outbox: the user's messages and changes (such as edits and reactions) that no node has acknowledged, oldest
//! first. The client sends them, and saves them in a file. Entries that are still unsent when the program ends are sent
//! after the next start.
//!
//! Messages that were written without a connection keep their order. With a connection, a message may overtake one whose
//! files are being uploaded, so that a large file does not hold up a conversation.

use chat_client::Command;
use chat_protocol::{ClientFrame, Nonce, RoomRef, Text, Ts};

use crate::model::device_settings::{FollowUp, FollowUpKind};
use crate::model::event::OutboxChange;
use crate::model::event::{OutboxContent, OutboxEntry};
use crate::model::files::Files;
use crate::model::outcome::Outcome;
use crate::model::state::State;
use crate::model::unsent;
use crate::rooms::membership;

impl OutboxEntry {
    pub(crate) fn room_ref(&self) -> Option<RoomRef> {
        let uid = self.with.clone().map(RoomRef::DirectUid);
        uid.or_else(|| RoomRef::parse(&self.room).ok())
    }

    /// Returns `None` while the message waits for its files, or the edit is held back, and for an acknowledgement.
    pub(super) fn write_command(&mut self, files: &mut Files, now: Ts) -> Option<Command> {
        if self.is_held_edit() {
            return None;
        }
        if let (Some(files), OutboxContent::Message { text, .. }) =
            (files.of_message_mut(&self.nonce), &mut self.what)
        {
            let Ok(with_links) = Text::parse(&files.text(self.uid.as_ref()?, now)?) else {
                self.failed = Some("the links of its files do not fit into it".to_owned());
                return None;
            };
            *text = with_links;
            files.is_sent = true;
        }
        let room = self.room_ref()?;
        let nonce = Some(self.nonce.clone());
        let frame = match self.what.clone() {
            OutboxContent::Message { text, reply_to } => ClientFrame::Send {
                room,
                text,
                nonce,
                reply_to,
                after: None,
            },
            OutboxContent::Change { change } => change.frame(room, nonce)?,
        };
        Some(Command::Write(frame))
    }
}

/// Removes the message or change with this nonce from the outbox, and returns it.
pub fn remove(state: &mut State, nonce: &Nonce) -> Option<OutboxEntry> {
    let mut unsent = state.outbox.entries.iter();
    let at = unsent.position(|own| own.nonce == *nonce)?;
    let own = state.outbox.entries.remove(at);
    for follow_up in &mut state.device.follow_ups {
        follow_up.is_stored |= follow_up.nonce == *nonce && own.failed.is_none();
    }
    Some(own)
}

/// Plans a request about the message that was submitted last.
pub(crate) fn follow_last_with(state: &mut State, kind: FollowUpKind) {
    if let Some(own) = state.outbox.entries.last() {
        state.device.follow_ups.push(FollowUp {
            kind,
            nonce: own.nonce.clone(),
            room: own.room.clone(),
            is_stored: false,
            refusals: 0,
        });
    }
}

/// Submits a message or a change in the shown room.
///
/// # Errors
/// If no room is shown.
pub fn submit(state: &mut State, what: OutboxContent) -> Outcome {
    let nonce = state.outbox.nonces.next(state.now);
    submit_as(state, nonce, what)
}

/// Like [`submit`], with the nonce that the message's files were uploaded for.
pub(crate) fn submit_as(state: &mut State, nonce: Nonce, what: OutboxContent) -> Outcome {
    let room = state
        .room()
        .ok_or("no room is open: /join ROOM opens one")?;
    if state.shows_archived_room()
        && !matches!(
            what,
            OutboxContent::Change {
                change: OutboxChange::Delete { .. }
            }
        )
    {
        return Err(format!("{} is archived and read-only", room.title()));
    }
    let mut own = OutboxEntry {
        uid: state.author(),
        room: room.name.clone(),
        with: room.with.clone(),
        nonce,
        ts: state.now,
        failed: None,
        what,
    };
    let write = if has_to_queue(state, &own) {
        state.outbox.queued.insert(own.nonce.clone());
        None
    } else {
        own.write_command(&mut state.files, state.now)
    };
    state.outbox.entries.push(own);
    send_and_save(state, write);
    Ok(())
}

fn has_to_queue(state: &State, new: &OutboxEntry) -> bool {
    let mut earlier = unsent::messages_in_view(state, &new.room, None);
    let holds_up = |own: &OutboxEntry| {
        state.outbox.queued.contains(&own.nonce)
            || (!state.has_node() && awaits_upload(&state.files, own))
    };
    new.is_message() && earlier.any(holds_up)
}

fn awaits_upload(files: &Files, own: &OutboxEntry) -> bool {
    own.failed.is_none()
        && files
            .of_message(&own.nonce)
            .is_some_and(|files| !files.is_sent)
}

/// Submits a message or a change in any room, and joins that room if necessary.
pub(crate) fn submit_in(state: &mut State, room: String, what: OutboxContent) {
    let own = OutboxEntry {
        uid: state.author(),
        with: state.find(&room).and_then(|room| room.with.clone()),
        room,
        nonce: state.outbox.nonces.next(state.now),
        ts: state.now,
        failed: None,
        what,
    };
    submit_in_their_rooms(state, vec![own]);
}

/// Submits entries, and joins their rooms if necessary.
pub(crate) fn submit_in_their_rooms(state: &mut State, mut entries: Vec<OutboxEntry>) {
    let writes = entries.iter_mut();
    let writes =
        Vec::from_iter(writes.filter_map(|own| own.write_command(&mut state.files, state.now)));
    state.outbox.entries.extend(entries);
    membership::open_outbox_rooms(state);
    send_and_save(state, writes);
}

/// Sends the messages whose files have all been uploaded by now, and the queued ones whose turn has come. The client
/// calls this after each event.
pub(crate) fn send_ready(state: &mut State) {
    let Some(me) = &state.me else {
        return;
    };
    let queued = std::mem::take(&mut state.outbox.queued);
    if queued.is_empty() && state.files.unsent.is_empty() {
        return;
    }
    // A page does not wait for a file.
    let is_page = |own: &OutboxEntry| {
        let mut follow_ups = state.device.follow_ups.iter();
        follow_ups.any(|follow_up| {
            follow_up.nonce == own.nonce && matches!(follow_up.kind, FollowUpKind::Urgent)
        })
    };
    let mut writes = Vec::new();
    let mut has_failed = false;
    let mut uploading_rooms = Vec::new();
    for own in &mut state.outbox.entries {
        let is_queued = own.failed.is_none() && queued.contains(&own.nonce);
        if is_queued && uploading_rooms.contains(&own.room) && !is_page(own) {
            state.outbox.queued.insert(own.nonce.clone());
            continue;
        }
        if !is_queued && !awaits_upload(&state.files, own) {
            continue;
        }
        if own.uid.as_ref() == Some(&me.uid) {
            writes.extend(own.write_command(&mut state.files, state.now));
        } else {
            own.failed = Some("you are another user now".to_owned());
        }
        has_failed |= own.failed.is_some();
        if awaits_upload(&state.files, own) {
            uploading_rooms.push(own.room.clone());
        }
    }
    if !has_failed && writes.is_empty() {
        return;
    }
    send_and_save(state, writes);
}

/// Marks a message as failed before any node has seen it.
pub(crate) fn fail(state: &mut State, nonce: &Nonce, why: String) {
    if let Some(own) = state
        .outbox
        .entries
        .iter_mut()
        .find(|own| own.nonce == *nonce)
    {
        own.failed = Some(why);
    }
    state.save_outbox();
}

/// Resends the shown room's failed outbox entries for which `wanted` returns true. They keep their nonces, so that no
/// node stores them twice.
pub fn resend(state: &mut State, wanted: impl Fn(&OutboxEntry) -> bool) {
    let room = state.room().map(|room| room.name.clone());
    let uid = state.me.as_ref().map(|me| me.uid.clone());
    let mut writes = Vec::new();
    for own in &mut state.outbox.entries {
        if own.failed.is_some() && Some(&own.room) == room.as_ref() && wanted(own) {
            own.failed = None;
            // Before the first sign-in of this run, `uid` is `None`, so keep the author's id that was saved with the
            // entry.
            own.uid = uid.clone().or(own.uid.take());
            writes.extend(own.write_command(&mut state.files, state.now));
        }
    }
    if writes.is_empty() {
        state.show_flash("there are no failed messages here");
        return;
    }
    send_and_save(state, writes);
}

/// Drops the shown room's failed outbox entries for which `dropped` returns true, and tells the user how many.
pub fn discard(state: &mut State, dropped: impl Fn(&OutboxEntry) -> bool) {
    let Some(room) = state.room().map(|room| room.name.clone()) else {
        return;
    };
    let before = state.outbox.entries.len();
    let stays = |own: &OutboxEntry| own.failed.is_none() || own.room != room || !dropped(own);
    state.outbox.entries.retain(stays);
    let count = before - state.outbox.entries.len();
    if count == 0 {
        state.show_flash("there are no failed messages here");
        return;
    }
    state.show_flash(format!("{count} dropped"));
    state.save_outbox();
}

/// Before the first sign-in, it only saves the outbox. At sign-in, [`send_all`] sends the whole outbox in order, so that
/// the entries of earlier runs go first.
fn send_and_save(state: &mut State, writes: impl IntoIterator<Item = Command>) {
    if state.me.is_some() {
        state.tell_client(writes);
    }
    state.save_outbox();
}

/// Sends all entries, oldest first. The client calls this when the first session starts.
///
/// Entries that were written under a different account are not sent. Changes such as edits are dropped. New messages
/// are marked as failed, so that the user decides whether to resend them: nodes deduplicate only messages of the same
/// author, so resending could create a duplicate.
pub fn send_all(state: &mut State) {
    membership::open_outbox_rooms(state);
    let mut writes = Vec::new();
    let uid = state.me.as_ref().map(|me| me.uid.clone());
    let is_anothers = |own: &OutboxEntry| own.uid.is_some() && own.uid != uid;
    let before = state.outbox.entries.len();
    state
        .outbox
        .entries
        .retain(|own| own.is_message() || !is_anothers(own));
    if state.outbox.entries.len() < before {
        state.flash_news("changes that were not sent are dropped: you are another user now");
        state.save_outbox();
    }
    state.outbox.queued.clear();
    let mut uploading_rooms = Vec::new();
    for own in &mut state.outbox.entries {
        if is_anothers(own) {
            own.failed = Some("you are another user now".to_owned());
        } else if own.failed.is_none() {
            own.uid.clone_from(&uid);
            if own.is_message() && uploading_rooms.contains(&own.room) {
                state.outbox.queued.insert(own.nonce.clone());
                continue;
            }
            writes.extend(own.write_command(&mut state.files, state.now));
            if awaits_upload(&state.files, own) {
                uploading_rooms.push(own.room.clone());
            }
        }
    }
    state.tell_client(writes);
}
