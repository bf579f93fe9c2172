//! Finds the messages that a restore has lost before the client reloads its rooms, and sends the user's own again.

use std::time::Duration;

use chat_protocol::Text;
use chat_protocol::requests::restore::{BackupCoverage, Restore};
use chat_protocol::server::Message;

use crate::dialogs::message_list;
use crate::model::event::{OutboxContent, OutboxEntry};
use crate::model::offline_copy::{OfflineCopy, Unsaved};
use crate::model::outcome::Outcome;
use crate::model::room::Membership;
use crate::model::state::State;
use crate::text::file_lines;
use crate::writing::outbox;

/// The notice and the answer to `offline_copy` both tell of a restore, in either order.
pub(super) fn on_restore(state: &mut State, restore: &Restore) {
    let lost = &mut state.offline.copy.lost;
    let is_news = lost.restored_at != restore.restored_at;
    lost.backup_at = restore.backup_at;
    lost.restored_at = restore.restored_at;
    lost.is_provisional = false;
    lost.remove(|message| restore.kept.covers(&message.origin, message.seq));
    collect(state, |message| restore.has_lost(message));
    if !is_news {
        return;
    }
    let rest = if !state.offline.copy.lost.messages.is_empty() {
        "/lost shows the messages that it has lost"
    } else if !restore.had_survivor {
        "later changes may be missing"
    } else {
        return;
    };
    let backup = state.format_time(restore.backup_at, "%-d %b %H:%M");
    state.flash_news(format!(
        "the chat was restored from a backup of {backup}; {rest}"
    ));
}

/// The node repeats this notice. That must not bring back what the user has sent again or dismissed.
pub(super) fn on_backup(state: &mut State, coverage: &BackupCoverage) {
    let copy = &mut state.offline.copy;
    if copy.lost.is_provisional && copy.dropped.is_empty() {
        return;
    }
    copy.lost.restored_at = coverage.until;
    copy.lost.is_provisional = true;
    collect(state, |message| coverage.lacks(message));
    state.offline.copy.dropped.clear();
}

fn collect(state: &mut State, is_lost: impl Fn(&Message) -> bool) {
    let OfflineCopy {
        lost,
        rooms,
        dropped,
        ..
    } = &mut state.offline.copy;
    let shown = state
        .rooms
        .iter()
        .chain(state.thread.as_ref().map(|pane| &pane.room));
    let shown = shown.flat_map(|room| room.timeline.messages_newest_first());
    let copied = rooms
        .values()
        .chain(&*dropped)
        .flat_map(|room| &room.messages);
    lost.add(shown.chain(copied).filter(|message| is_lost(message)));
    state.offline.copy.mark(Unsaved::Urgent);
}

/// `/lost`
pub(crate) fn command(state: &mut State, arguments: &str) -> Outcome {
    if state.offline.copy.lost.messages.is_empty() {
        return Err("this device has no messages that a restore has lost".into());
    }
    match arguments {
        "" => message_list::open_lost(state),
        "resend" => resend_own(state),
        "dismiss" => {
            state.offline.copy.drop_lost(|_| true);
            state.show_flash("the lost messages are deleted from this device");
            Ok(())
        }
        _ => Err("use /lost, /lost resend or /lost dismiss".into()),
    }
}

/// The messages keep their nonces, so the chat has each once, even if another device or a returning node has it too.
/// Only open rooms get any, because the name of another one may stand for something else since the restore.
fn resend_own(state: &mut State) -> Outcome {
    let me = state
        .me
        .as_ref()
        .ok_or("you are not connected")?
        .uid
        .clone();
    let lost = &state.offline.copy.lost.messages;
    let own = Vec::from_iter(lost.iter().filter(|message| message.uid == me));
    let stays_lost = |id: &_| {
        lost.iter()
            .any(|message| message.id == *id && message.uid != me)
    };
    let entries = own.iter().zip(0..).filter_map(|(message, nth)| {
        let room = &state.rooms[state.index_of(&message.room)?];
        (room.is_direct() || room.membership == Membership::Joined).then_some(OutboxEntry {
            uid: Some(me.clone()),
            room: message.room.clone(),
            with: room.with.clone(),
            nonce: message.nonce.clone(),
            ts: state.now + Duration::from_micros(nth),
            failed: None,
            what: OutboxContent::Message {
                // The files are lost too.
                text: Text::parse(&file_lines::with_names(message)?).ok()?,
                reply_to: message.reply_to.clone().filter(|id| !stays_lost(id)),
            },
        })
    });
    let entries = Vec::from_iter(entries);
    let text = match (entries.len(), own.len() - entries.len()) {
        (0, 0) => return Err("none of the lost messages is yours".into()),
        (sent, 0) => format!("sending {sent} again, without files and pins"),
        (sent, left) => {
            format!("sending {sent} again; for the other {left}, open or create their rooms first")
        }
    };
    state.show_flash(text);
    let copy = &mut state.offline.copy;
    copy.drop_lost(|message| {
        message.uid == me && entries.iter().any(|own| own.nonce == message.nonce)
    });
    outbox::submit_in_their_rooms(state, entries);
    Ok(())
}
