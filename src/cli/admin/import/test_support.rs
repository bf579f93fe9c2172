//! Functions that the tests of the readers share.

use std::fs;

use tempfile::TempDir;

use super::history::ImportedHistory;
use crate::protocol::control::ImportedEvent;
use crate::protocol::{Body, RoomKey};

/// Creates a folder with these files, each given by its path and its content.
pub(super) fn folder_with(files: &[(&str, impl AsRef<[u8]>)]) -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    for (name, content) in files {
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
    }
    folder
}

/// Returns a line for each event. A private room appears with its label and its members: `&leads[ann,bob]`.
pub(super) fn transcript(history: &ImportedHistory) -> Vec<String> {
    let line = |event: &ImportedEvent| {
        let action = match &event.body {
            Body::Message {
                text,
                reply_to: None,
            } => format!(": {}", text.as_str()),
            Body::Message { text, .. } => format!(" replies: {}", text.as_str()),
            Body::Edit { text, .. } => format!(" edits: {}", text.as_str()),
            Body::React { emoji, .. } => format!(" reacts: {emoji}"),
            Body::Topic { topic } => format!(" sets the topic: {topic}"),
            Body::Delete { .. } => " deletes".to_owned(),
        };
        format!("{} {}{action}", room(history, &event.room), event.name)
    };
    history.events.iter().map(line).collect()
}

fn room(history: &ImportedHistory, key: &RoomKey) -> String {
    let (mut prefix, mut members) = ("@".to_owned(), Vec::new());
    for person in &history.people {
        let mut rooms = person.rooms.iter();
        if let Some((_, label)) = rooms.find(|(room, _)| RoomKey::Room(room.clone()) == *key) {
            prefix = format!("&{label}");
            members.push(person.name.as_str());
        } else if key.other_side(&person.uid).is_some() {
            members.push(person.name.as_str());
        }
    }
    members.sort_unstable();
    match members.is_empty() {
        true => key.to_string(),
        false => format!("{prefix}[{}]", members.join(",")),
    }
}
