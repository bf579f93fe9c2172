//! Reads what `chat export` writes: for each room a `rooms` frame, and then a `new_message` frame for each message.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::path::Path;

use super::archive::{Archive, ImportedPost, ImportedReaction};
use super::files::{self, ReadError};
use super::history::Skipped;
use super::ids;
use crate::protocol::names::PRIVATE_PREFIX;
use crate::protocol::server::{Message, RoomInfo};
use crate::protocol::{RoomKey, ServerFrame, Uid};

const FORMAT_NAME: &str = "chat export --format json";

struct ExportedRoom {
    info: RoomInfo,
    messages: Vec<Message>,
}

/// The last writer who had each name. The export lists reactions by names only.
type Writers = HashMap<String, Uid>;

pub(super) fn read(path: &Path, archive: &mut Archive) -> Result<(), ReadError> {
    let mut rooms = Vec::new();
    files::for_each_line(files::open(path)?, path, |line| {
        add_frame(&mut rooms, files::json_line(line, FORMAT_NAME)?)
    })?;
    let writers = add_writers(&rooms, archive);
    for room in rooms {
        let Some(key) = add_room(&room, archive) else {
            archive.skip(Skipped::OneSidedMessages, room.messages.len());
            continue;
        };
        archive.set_topic(&key, &room.info.topic, None);
        for message in room.messages {
            add_message(message, &key, &writers, archive);
        }
    }
    Ok(())
}

fn add_frame(rooms: &mut Vec<ExportedRoom>, frame: ServerFrame) -> Result<(), String> {
    match frame {
        ServerFrame::Rooms(list) => rooms.extend(list.rooms.into_iter().map(|info| ExportedRoom {
            info,
            messages: Vec::new(),
        })),
        ServerFrame::NewMessage(message) => match rooms.last_mut() {
            Some(room) if room.info.room == message.room => room.messages.push(message),
            Some(_) | None => {
                return Err(
                    "does not follow the line that lists its room: export it again".to_owned(),
                );
            }
        },
        _ => return Err(format!("is not from {FORMAT_NAME}")),
    }
    Ok(())
}

/// Adds each writer under the name of their newest message.
fn add_writers(rooms: &[ExportedRoom], archive: &mut Archive) -> Writers {
    let mut messages: Vec<&Message> = rooms.iter().flat_map(|room| &room.messages).collect();
    messages.sort_by_key(|message| message.ts);
    let mut writers = Writers::new();
    for message in messages.into_iter().rev() {
        let uid = archive.add_person(message.uid.clone(), &message.from);
        writers.entry(message.from.clone()).or_insert(uid);
    }
    writers
}

/// Returns `None` for a direct conversation whose two sides are not known, and for a private room without messages.
fn add_room(room: &ExportedRoom, archive: &mut Archive) -> Option<RoomKey> {
    let name = room.info.room.as_str();
    let writers: BTreeSet<&Uid> = room.messages.iter().map(|message| &message.uid).collect();
    if name.starts_with('@') {
        let [one, other]: [&Uid; 2] = Vec::from_iter(writers).try_into().ok()?;
        return Some(RoomKey::direct(one, other));
    }
    if !room.info.private && !name.starts_with(PRIVATE_PREFIX) {
        return Some(archive.add_open_room(ids::uid(&["json", "open", name]), name));
    }
    // The label cannot identify the room, because different people have different rooms with the same label.
    let id = ids::uid(&["json", "private", room.messages.first()?.id.as_str()]);
    let private = archive.add_private_room(id, name.trim_start_matches(PRIVATE_PREFIX));
    for writer in writers {
        archive.add_member(&private, writer);
    }
    Some(private.key())
}

fn add_message(message: Message, room: &RoomKey, writers: &Writers, archive: &mut Archive) {
    let Some(markdown) = message.text else {
        return archive.skip(Skipped::DeletedMessages, 1);
    };
    let reactions = reactions(&message.reactions, writers, archive);
    archive.add_post(ImportedPost {
        room: room.clone(),
        author: message.uid,
        nonce: message.nonce,
        ts: message.ts,
        markdown,
        reply_to: message.reply_to,
        edited: message.edited,
        reactions,
    });
}

fn reactions(
    names_by_emoji: &BTreeMap<String, Vec<String>>,
    writers: &Writers,
    archive: &mut Archive,
) -> Vec<ImportedReaction> {
    let mut reactions = Vec::new();
    for (emoji, names) in names_by_emoji {
        for name in names {
            let author = match writers.get(name) {
                Some(writer) => writer.clone(),
                None => archive.add_person(ids::uid(&["json", "user", name]), name),
            };
            let emoji = emoji.clone();
            reactions.push(ImportedReaction { author, emoji });
        }
    }
    reactions
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::cli::admin::import::test_support::{folder_with, transcript};

    fn room(name: &str) -> Value {
        let info = json!({"room": name, "topic": "", "total": 0, "private": false, "joined": false, "last": 0, "unread": 0});
        json!({"type": "rooms", "rooms": [info]})
    }

    fn message(room: &str, from: &str, ts: i64) -> Value {
        json!({"type": "new_message", "room": room, "id": format!("id{from}.n{ts}"), "from": from,
            "uid": format!("id{from}"), "ts": ts, "origin": "n1-a", "seq": ts, "text": "hi", "nonce": format!("n{ts}")})
    }

    #[test]
    fn ids_are_kept_and_private_messages_stay_private() {
        let mut liked = message("ops", "ann", 1);
        liked["reactions"] = json!({"👍": ["bob"]});
        let lines = [
            room("ops"),
            liked,
            room("&leads"),
            message("&leads", "ann", 2),
            room("@bob"),
            message("@bob", "ann", 3),
            message("@bob", "bob", 4),
            room("@cy"),
            message("@cy", "ann", 5),
        ];
        let folder = folder_with(&[("export", lines.map(|line| format!("{line}\n")).concat())]);
        let mut archive = Archive::default();
        read(&folder.path().join("export"), &mut archive).unwrap();
        let history = archive.into_history();
        assert_eq!(
            transcript(&history),
            [
                "ops ann: hi",
                "ops bob reacts: 👍",
                "&leads[ann] ann: hi",
                "@[ann,bob] ann: hi",
                "@[ann,bob] bob: hi"
            ]
        );
        let first = &history.events[0];
        assert_eq!((first.uid.as_str(), first.nonce.as_str()), ("idann", "n1"));
        assert_eq!(history.skipped[&Skipped::OneSidedMessages], 1);
    }
}
