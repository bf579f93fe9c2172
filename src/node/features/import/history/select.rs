//! Finds the events of an export that the chat lacks, and those that bring its earlier messages up to date: their files,
//! their pins, and their room. The edits, deletions, pins and topics of people in this chat stay.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use chat_markup::signed_names;
use chat_protocol::control::{ImportCounts, ImportedEvent, ImportedPin};
use chat_protocol::files::{FileLink, FileMessage, FileName, NAMED_FILE_PREFIX};
use chat_protocol::limits::TEXT_CHARS_MAX;
use chat_protocol::requests::PIN;
use chat_protocol::{Body, MessageId, RoomKey, RoomName, Text, Ts, Uid, UserName, is_name_char};

use super::ids::{ImportIds, derived_nonce};
use crate::store::{Reader, StoreError};

/// An imported event is stored at most this far from its time, because a log has no two with the same.
const SHIFT_MAX: Duration = Duration::from_secs(1);

/// A message moves by a copy that is this much older, because of two copies the older counts on every node. The
/// difference leaves room for the moved messages that have the same time.
const MOVE_BY: Duration = Duration::from_micros(100);

pub(super) struct Selection {
    pub ids: ImportIds,
    pub now: Ts,
    pub cutoffs: Vec<(Option<RoomKey>, Ts)>,
    /// False for an export that is older than one that the chat has.
    pub sets_pins: bool,
    /// The pairs of rooms between which messages move.
    pub moves: HashSet<(RoomName, RoomName)>,
    pub former_names: Arc<HashSet<String>>,
}

#[derive(Default)]
pub(super) struct Selected {
    /// They have their ids in this chat.
    pub events: Vec<ImportedEvent>,
    /// The copies by which stored messages get another room.
    pub moved: Vec<ImportedEvent>,
    pub counts: ImportCounts,
    /// The number of earlier messages that get files.
    pub completed: usize,
    pub pins: usize,
    /// The room, the author and the time of each message that loses its pin.
    pub unpinned: Vec<(RoomKey, UserName, Ts)>,
    /// The number of edits and topics that would replace those of people in this chat.
    pub overruled: usize,
    /// The messages that earlier runs have stored.
    pub known: Vec<MessageId>,
    seen: HashSet<(MessageId, bool)>,
}

impl Selection {
    pub(super) fn select(
        &self,
        reader: &Reader,
        events: Vec<ImportedEvent>,
    ) -> Result<Selected, StoreError> {
        let mut selected = Selected::default();
        for event in events {
            self.add(reader, event, &mut selected)?;
        }
        Ok(selected)
    }

    fn add(
        &self,
        reader: &Reader,
        mut event: ImportedEvent,
        selected: &mut Selected,
    ) -> Result<(), StoreError> {
        let is_message = matches!(event.body, Body::Message { .. });
        let count = usize::from(is_message);
        let own_id = MessageId::new(&event.uid, &event.nonce);
        let source = match &event.body {
            Body::Edit { id, .. } => id.clone(),
            _ => own_id.clone(),
        };
        if event.ts > self.now {
            selected.counts.future += count;
            return Ok(());
        }
        if self.has_expired(&event)
            || !link_target(reader, &self.ids, &mut event.body, &selected.seen)?
        {
            selected.counts.expired += count;
            return Ok(());
        }
        let stored = match &event.body {
            Body::Message { .. } => self.ids.find_message(reader, &own_id)?,
            _ => None,
        };
        let is_known = stored.is_some() || is_known_update(reader, &self.ids, &event)?;
        if !selected.seen.insert((own_id.clone(), is_message)) {
            selected.counts.known += count;
            return Ok(());
        }
        let id = match (&event.body, stored) {
            (Body::Edit { id, .. }, _) => id.clone(),
            (_, Some((id, room))) => {
                selected.known.push(id.clone());
                match self.moved_copy(reader, &event, &id, &room)? {
                    Some(copy) => selected.moved.push(copy),
                    None => event.room = room,
                }
                id
            }
            _ => self.ids.new_id(&own_id),
        };
        move_links(&mut event.body, &source, &id);
        let pins = self.pin_changes(reader, &event, &id, is_known)?;
        if is_known {
            selected.counts.known += count;
            let edit = completion(reader, &event, &id, &self.former_names)?;
            selected.completed += usize::from(edit.is_some());
            selected.events.extend(edit);
        } else if may_replace(reader, &mut event)? {
            selected.counts.new += count;
            event.nonce = self.ids.new_nonce(&event.nonce);
            selected.events.push(event.clone());
        } else {
            selected.overruled += 1;
        }
        match (&event.pin, pins.is_empty()) {
            (_, true) => {}
            (ImportedPin::By(..), _) => selected.pins += 1,
            _ => selected.unpinned.push((event.room, event.name, event.ts)),
        }
        selected.events.extend(pins);
        Ok(())
    }

    /// Returns the copy that takes the message `id` out of `room`, and into the room of `event`. It has the same id, so
    /// edits, reactions and files follow it. People's replies cannot, so their threads stay.
    fn moved_copy(
        &self,
        reader: &Reader,
        event: &ImportedEvent,
        id: &MessageId,
        room: &RoomKey,
    ) -> Result<Option<ImportedEvent>, StoreError> {
        let (RoomKey::Room(from), RoomKey::Room(to)) = (room, &event.room) else {
            return Ok(None);
        };
        if from == to
            || !self.moves.contains(&(from.clone(), to.clone()))
            || reader.is_answered_here(room, id)?
        {
            return Ok(None);
        }
        let stored = reader.message_event(id)?;
        let stored = stored.filter(|stored| stored.origin.is_of_import());
        Ok(stored.map(|stored| ImportedEvent {
            ts: stored.ts.min(event.ts) - MOVE_BY,
            room: event.room.clone(),
            uid: stored.uid,
            name: stored.name,
            nonce: stored.nonce,
            body: stored.body,
            pin: ImportedPin::Unknown,
            is_broadcast: false,
        }))
    }

    fn has_expired(&self, event: &ImportedEvent) -> bool {
        let mut limits = self.cutoffs.iter().filter(|(_, cutoff)| event.ts < *cutoff);
        !matches!(event.body, Body::Topic { .. })
            && limits.any(|(room, _)| room.as_ref().is_none_or(|room| *room == event.room))
    }

    /// Returns the reactions that pin or unpin the message `id` as the export says, unless people have done either here.
    fn pin_changes(
        &self,
        reader: &Reader,
        message: &ImportedEvent,
        id: &MessageId,
        is_known: bool,
    ) -> Result<Vec<ImportedEvent>, StoreError> {
        if message.pin == ImportedPin::Unknown || (is_known && !self.sets_pins) {
            return Ok(Vec::new());
        }
        let pins = if is_known {
            reader.pin_states(id)?
        } else {
            Vec::new()
        };
        let last = pins.iter().map(|pin| pin.ts).fold(message.ts, Ts::max);
        let reaction = |uid: &Uid, name: &UserName, after: Ts, on| ImportedEvent {
            ts: after.just_after(),
            room: message.room.clone(),
            uid: uid.clone(),
            name: name.clone(),
            nonce: self
                .ids
                .new_nonce(&derived_nonce(&format!("pin {id} {on} {}", after.0))),
            body: Body::React {
                id: id.clone(),
                emoji: PIN.to_owned(),
                on,
            },
            pin: ImportedPin::Unknown,
            is_broadcast: false,
        };
        Ok(match &message.pin {
            ImportedPin::By(uid, name) if pins.iter().all(|pin| pin.is_imported && !pin.is_on) => {
                vec![reaction(uid, name, last, true)]
            }
            ImportedPin::No => {
                let imported = pins.iter().filter(|pin| pin.is_imported && pin.is_on);
                imported
                    .map(|pin| reaction(&pin.uid, &pin.name, pin.ts, false))
                    .collect()
            }
            _ => Vec::new(),
        })
    }
}

/// Replaces the id of the message that the event answers or changes by its id in this chat. Returns false if the event
/// changes a message that is neither stored nor among the `selected` events, for example because the message has expired.
/// An edit would otherwise bring the expired text along.
fn link_target(
    reader: &Reader,
    ids: &ImportIds,
    body: &mut Body,
    selected: &HashSet<(MessageId, bool)>,
) -> Result<bool, StoreError> {
    let (target, is_reply) = match body {
        Body::Message {
            reply_to: Some(id), ..
        } => (id, true),
        Body::Edit { id, .. } | Body::Delete { id } | Body::React { id, .. } => (id, false),
        Body::Message { reply_to: None, .. } | Body::Topic { .. } => return Ok(true),
    };
    *target = match ids.find_message(reader, target)? {
        Some((stored, _)) => stored,
        None if is_reply || selected.contains(&(target.clone(), true)) => ids.new_id(target),
        None => return Ok(false),
    };
    Ok(true)
}

/// A room's current topic counts as known too, because the author of an imported topic is only a stand-in.
fn is_known_update(
    reader: &Reader,
    ids: &ImportIds,
    event: &ImportedEvent,
) -> Result<bool, StoreError> {
    let source = (&event.uid, &event.nonce);
    match &event.body {
        Body::Message { .. } => Ok(false),
        Body::Edit { id, .. } | Body::Delete { id } | Body::React { id, .. } => {
            ids.has_update(reader, source, Some(id))
        }
        Body::Topic { topic } => {
            let is_current = reader.topic(&event.room)?.is_some_and(|current| {
                current.topic == *topic && !ids.undone.contains(&current.place.origin)
            });
            Ok(is_current || ids.has_update(reader, source, None)?)
        }
    }
}

/// A link names its message, whose id differs from the source's once an import was undone.
fn move_links(body: &mut Body, source: &MessageId, id: &MessageId) {
    if let Body::Message { text, .. } | Body::Edit { text, .. } = body
        && source != id
    {
        let moved = text
            .as_str()
            .replace(&format!("files/{source}/"), &format!("files/{id}/"));
        *text = Text::stored(moved);
    }
}

/// Returns whether a new edit or topic may replace what the chat has. An edit keeps the files that only an earlier run had.
fn may_replace(reader: &Reader, event: &mut ImportedEvent) -> Result<bool, StoreError> {
    match &mut event.body {
        Body::Edit { id, .. } if reader.is_changed_here(id)? => Ok(false),
        Body::Edit { id, text } => {
            let stored = reader
                .message(id)?
                .and_then(|message| message.text)
                .unwrap_or_default();
            let merged = with_stored_files(text.as_str(), &stored);
            Ok(merged.map(|merged| *text = Text::stored(merged)).is_some())
        }
        Body::Topic { .. } => Ok(reader
            .topic(&event.room)?
            .is_none_or(|topic| topic.place.origin.is_of_import())),
        _ => Ok(true),
    }
}

/// Returns the edit that repairs a stored message, if `event` has its current text with more or other files, or with the
/// present names of the people whom it mentions.
fn completion(
    reader: &Reader,
    event: &ImportedEvent,
    id: &MessageId,
    former_names: &HashSet<String>,
) -> Result<Option<ImportedEvent>, StoreError> {
    let (Body::Message { text, .. } | Body::Edit { text, .. }) = &event.body else {
        return Ok(None);
    };
    let may_differ =
        text.as_str().contains("http") || (!former_names.is_empty() && text.as_str().contains('@'));
    let Some(message) = FileMessage::parse(id.as_str()).filter(|_| may_differ) else {
        return Ok(None);
    };
    let Some(stored) = reader
        .message(id)?
        .filter(|stored| stored.origin.is_of_import())
    else {
        return Ok(None);
    };
    let last = stored.edited.unwrap_or(stored.ts);
    let before = stored.text.unwrap_or_default();
    if last.abs_diff(event.ts) > SHIFT_MAX || reader.is_changed_here(id)? {
        return Ok(None);
    }
    let named = |text: &str| text.lines().filter_map(named_file).count();
    let has_more = |new: &String| {
        named(new) < named(&before)
            || message
                .attachments(new)
                .iter()
                .any(|link| !before.contains(&link.key.to_string()))
            || has_new_names(new, &before, former_names)
    };
    let text = with_stored_files(text.as_str(), &before).filter(has_more);
    Ok(text.map(|text| ImportedEvent {
        ts: last.just_after(),
        nonce: derived_nonce(&format!("files {id} {}", last.0)),
        body: Body::Edit {
            id: id.clone(),
            text: Text::stored(text),
        },
        pin: ImportedPin::Unknown,
        is_broadcast: false,
        ..event.clone()
    }))
}

/// Returns whether two texts differ only in mentions, of which `before` has a former name.
fn has_new_names(new: &str, before: &str, former_names: &HashSet<String>) -> bool {
    let is_former =
        |piece: &str| signed_names(&format!("@{piece}")).any(|name| former_names.contains(name));
    let mut changed = new
        .split('@')
        .zip(before.split('@'))
        .filter(|(new, old)| new != old)
        .peekable();
    new.matches('@').count() == before.matches('@').count()
        && changed.peek().is_some()
        && changed.all(|(new, old)| {
            is_former(old)
                && new.trim_start_matches(is_name_char) == old.trim_start_matches(is_name_char)
        })
}

/// Replaces each line that only names a file by the stored link to it. Returns `None` if the text gets too long.
fn with_stored_files(text: &str, stored: &str) -> Option<String> {
    let links = stored
        .lines()
        .filter_map(|line| Some((FileLink::of_line(line)?.0, line)));
    let mut links = Vec::from_iter(links.filter(|(link, _)| !text.contains(&link.key.to_string())));
    let lines = text.split('\n').map(|line| {
        let name = named_file(line).map(FileName::nearest);
        let at = links
            .iter()
            .position(|(link, _)| Some(&link.name) == name.as_ref());
        at.map_or(line, |at| links.remove(at).1)
    });
    let merged = Vec::from_iter(lines).join("\n");
    (merged == text || merged.chars().count() <= TEXT_CHARS_MAX).then_some(merged)
}

fn named_file(line: &str) -> Option<&str> {
    line.strip_prefix(NAMED_FILE_PREFIX)?.strip_suffix('`')
}
