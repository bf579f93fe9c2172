//! The outbox: the user's messages and changes (such as edits and reactions) that no node has acknowledged, oldest
//! first. The client sends them, and saves them in a file. Entries that are still unsent when the program ends are sent
//! after the next start.

use crate::client::Command;
use crate::protocol::{ClientFrame, MessageId, Nonce, RoomRef};
use crate::tui::model::event::{Effect, OutboxChange, OutboxContent, OutboxEntry};
use crate::tui::model::state::State;
use crate::tui::rooms::conversation::{self, OtherUser};
use crate::tui::rooms::membership;
use crate::tui::runtime::state_files::SavedItem;

impl SavedItem for OutboxEntry {
    fn key(&self) -> &str {
        self.nonce.as_str()
    }

    fn is_valid(&self) -> bool {
        let is_change = match &self.what {
            OutboxContent::Message { .. } => true,
            OutboxContent::Change { change } => change.is_valid(),
        };
        is_change && RoomRef::parse(&self.room).is_ok()
    }
}

impl OutboxEntry {
    /// Returns whether this entry is a new message. The other entries are changes such as edits, which are shown on the
    /// affected message instead of as a separate row.
    pub fn is_message(&self) -> bool {
        matches!(self.what, OutboxContent::Message { .. })
    }

    pub fn text(&self) -> &str {
        match &self.what {
            OutboxContent::Message { text, .. } => text.as_str(),
            OutboxContent::Change { .. } => "",
        }
    }

    pub fn reply_to(&self) -> Option<&MessageId> {
        match &self.what {
            OutboxContent::Message { reply_to, .. } => reply_to.as_ref(),
            OutboxContent::Change { .. } => None,
        }
    }

    fn send_effect(&self) -> Option<Effect> {
        let uid = self.with.clone().map(RoomRef::DirectUid);
        let room = uid.or_else(|| RoomRef::parse(&self.room).ok())?;
        let nonce = Some(self.nonce.clone());
        let frame = match self.what.clone() {
            OutboxContent::Message { text, reply_to } => ClientFrame::Send {
                room,
                text,
                nonce,
                reply_to,
                after: None,
            },
            OutboxContent::Change { change } => change.frame(room, nonce),
        };
        Some(Effect::Net(Command::Write(frame)))
    }
}

/// Returns the messages that this user has written in `room` and that no node has acknowledged.
pub fn messages_in<'a>(
    state: &'a State,
    room: &'a str,
) -> impl DoubleEndedIterator<Item = &'a OutboxEntry> {
    let unsent = state.unsent.iter();
    unsent.filter(move |own| own.room == room && own.is_message())
}

/// Returns the changes that this user has made, in all rooms, and that no node has acknowledged.
pub fn changes(state: &State) -> impl DoubleEndedIterator<Item = (&OutboxEntry, &OutboxChange)> {
    state.unsent.iter().filter_map(|own| match &own.what {
        OutboxContent::Change { change } => Some((own, change)),
        OutboxContent::Message { .. } => None,
    })
}

pub fn find<'a>(state: &'a State, nonce: &Nonce) -> Option<&'a OutboxEntry> {
    state.unsent.iter().find(|own| own.nonce == *nonce)
}

/// Removes the message or change with this nonce (a unique id) from the outbox, and returns it.
pub fn remove(state: &mut State, nonce: &Nonce) -> Option<OutboxEntry> {
    let mut unsent = state.unsent.iter();
    let at = unsent.position(|own| own.nonce == *nonce)?;
    Some(state.unsent.remove(at))
}

/// Submits a message or a change in the shown room.
///
/// # Errors
/// If no room is shown.
pub fn submit(state: &mut State, what: OutboxContent) -> Result<Vec<Effect>, String> {
    let nonce = state.nonces.next(state.now);
    let room = state.room().ok_or("there is no room")?;
    let own = OutboxEntry {
        uid: state.me.as_ref().map(|me| me.uid.clone()),
        room: room.name.clone(),
        with: room.with.clone(),
        nonce,
        ts: state.now,
        failed: None,
        what,
    };
    let write = own.send_effect();
    state.unsent.push(own);
    let effects = write.into_iter().chain([state.save_outbox()]).collect();
    Ok(hold_until_first_session(state, effects))
}

/// Resends the shown room's failed outbox entries for which `wanted` returns true. They keep their nonces, so that no
/// node stores them twice.
pub fn resend(state: &mut State, wanted: impl Fn(&OutboxEntry) -> bool) -> Vec<Effect> {
    let room = state.room().map(|room| room.name.clone());
    let uid = state.me.as_ref().map(|me| me.uid.clone());
    let mut effects = Vec::new();
    for own in &mut state.unsent {
        if own.failed.is_some() && Some(&own.room) == room.as_ref() && wanted(own) {
            own.failed = None;
            // Before the first sign-in of this run, `uid` is `None`, so keep the author's id that was saved with the
            // entry.
            own.uid = uid.clone().or(own.uid.take());
            effects.extend(own.send_effect());
        }
    }
    if effects.is_empty() {
        state.show_flash("nothing has failed here");
        return effects;
    }
    effects.push(state.save_outbox());
    hold_until_first_session(state, effects)
}

/// Drops the shown room's failed outbox entries for which `dropped` returns true, and tells the user how many.
pub fn discard(state: &mut State, dropped: impl Fn(&OutboxEntry) -> bool) -> Vec<Effect> {
    let Some(room) = state.room().map(|room| room.name.clone()) else {
        return Vec::new();
    };
    let before = state.unsent.len();
    let stays = |own: &OutboxEntry| own.failed.is_none() || own.room != room || !dropped(own);
    state.unsent.retain(stays);
    let count = before - state.unsent.len();
    if count == 0 {
        state.show_flash("nothing has failed here");
        return Vec::new();
    }
    state.show_flash(format!("{count} dropped"));
    vec![state.save_outbox()]
}

/// Holds back new outbox entries until the first sign-in, by removing their send commands from `effects`. At sign-in,
/// [`send_all`] sends the whole outbox in order, so that the entries of earlier runs go first.
fn hold_until_first_session(state: &State, mut effects: Vec<Effect>) -> Vec<Effect> {
    if state.me.is_none() {
        effects.retain(|effect| !matches!(effect, Effect::Net(Command::Write(_))));
    }
    effects
}

/// Opens the rooms that have unsent messages or changes from an earlier run.
pub fn open_rooms(state: &mut State) -> Vec<Effect> {
    let mut joins = Vec::new();
    for mut own in std::mem::take(&mut state.unsent) {
        let is_open = state.index_of(&own.room).is_some();
        let at = match own.with.take() {
            Some(uid) => {
                let other = OtherUser { uid, name: None };
                conversation::open(state, &own.room, Some(&other))
            }
            None => state.open(&own.room),
        };
        let room = &mut state.rooms[at];
        (own.room, own.with) = (room.name.clone(), room.with.clone());
        if let (false, Ok(name)) = (is_open, RoomRef::parse(&own.room))
            && !name.is_direct()
        {
            joins.push(membership::join(room, &name));
        }
        state.unsent.push(own);
    }
    joins
}

/// Sends all entries, oldest first. The client calls this when the first session starts.
///
/// Entries that were written under a different account are not sent. Changes such as edits are dropped. New messages
/// are marked as failed, so that the user decides whether to resend them: nodes deduplicate only messages of the same
/// author, so resending could create a duplicate.
pub fn send_all(state: &mut State) -> Vec<Effect> {
    let mut effects = open_rooms(state);
    let uid = state.me.as_ref().map(|me| me.uid.clone());
    let is_anothers = |own: &OutboxEntry| own.uid.is_some() && own.uid != uid;
    let before = state.unsent.len();
    state
        .unsent
        .retain(|own| own.is_message() || !is_anothers(own));
    if state.unsent.len() < before {
        state.flash_news("changes that were not sent are dropped: you are another user now");
        effects.push(state.save_outbox());
    }
    for own in &mut state.unsent {
        if is_anothers(own) {
            own.failed = Some("you are another user now".to_owned());
        } else if own.failed.is_none() {
            own.uid.clone_from(&uid);
            effects.extend(own.send_effect());
        }
    }
    effects
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::{Text, Ts};
    use crate::tui::runtime::state_files::SavedItems;
    use crate::tui::test_support::uid;

    fn open(path: &std::path::Path) -> (SavedItems<OutboxEntry>, Vec<OutboxEntry>) {
        let (kept, unsent, word) = SavedItems::open(path);
        assert_eq!(word, None);
        (kept, unsent)
    }

    #[test]
    fn every_kind_of_unsent_message_is_read_back_as_it_was_saved() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("unsent");
        let nonce = |n: usize| Nonce::parse(&format!("n{n}")).unwrap();
        let id = MessageId::new(&uid("bob"), &nonce(9));
        let text = Text::parse("two\nlines \u{1b}").unwrap();
        let on = true;
        let emoji = "👍".to_owned();
        let changes = [
            OutboxChange::Edit {
                id: id.clone(),
                text: text.clone(),
            },
            OutboxChange::Delete { id: id.clone() },
            OutboxChange::React {
                id: id.clone(),
                emoji,
                on,
            },
            OutboxChange::Topic {
                topic: String::new(),
            },
        ];
        let mut all = vec![OutboxContent::Message {
            text,
            reply_to: Some(id),
        }];
        all.extend(changes.map(|change| OutboxContent::Change { change }));
        let unsent = |(n, what): (usize, OutboxContent)| OutboxEntry {
            failed: (n == 0).then(|| "no".to_owned()),
            uid: Some(uid("alice")),
            room: "lobby".to_owned(),
            with: None,
            nonce: nonce(n),
            ts: Ts(5),
            what,
        };
        let all: Vec<OutboxEntry> = all.into_iter().enumerate().map(unsent).collect();
        let (mut kept, _) = open(&path);
        kept.save(&all).unwrap();
        assert_eq!(open(&path).1, all);
    }

    #[test]
    fn an_outbox_file_of_an_earlier_version_can_be_read() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("unsent");
        let line = r#"{"uid":null,"room":"lobby","nonce":"a","text":"x","reply_to":null,"ts":1}"#;
        std::fs::write(&path, format!("{line}\n")).unwrap();
        let (_, unsent) = open(&path);
        assert!(
            matches!(&unsent[..], [OutboxEntry { what: OutboxContent::Message { text, .. }, .. }] if text.as_str() == "x"),
            "{unsent:?}"
        );
    }

    #[test]
    fn invalid_entries_in_the_outbox_file_are_ignored_with_a_warning() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("unsent");
        for wrong in [
            r#"{"uid":null,"room":"no such name","nonce":"a","text":"x","reply_to":null,"ts":1}"#,
            r#"{"uid":null,"room":"lobby","nonce":"a","change":{"type":"topic","topic":"\u001b[2J"},"ts":1}"#,
        ] {
            std::fs::write(&path, format!("{wrong}\n")).unwrap();
            let (_, unsent, word) = SavedItems::<OutboxEntry>::open(&path);
            assert!(unsent.is_empty() && word.is_some(), "{wrong}");
        }
    }
}
