//! Functions that the tests of the readers share.

use std::fs;
use std::io::{Cursor, Write};

use chat_protocol::control::ImportedEvent;
use chat_protocol::{Body, RoomKey};
use flate2::Compression;
use flate2::write::GzEncoder;
use tempfile::TempDir;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::history::ImportedHistory;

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
    events(history).iter().map(line).collect()
}

pub(super) fn events(history: &ImportedHistory) -> Vec<ImportedEvent> {
    history.events().unwrap().flat_map(Result::unwrap).collect()
}

pub(super) fn first_id(history: &ImportedHistory) -> String {
    let first = &events(history)[0];
    format!("{}.{}", first.uid, first.nonce)
}

/// Returns a tar file with these files, compressed with gzip.
pub(super) fn tar_gz(files: &[(&str, impl AsRef<[u8]>)]) -> Vec<u8> {
    let mut tar = tar::Builder::new(Vec::new());
    tar.append_dir_all(".", folder_with(files).path()).unwrap();
    gzip(&tar.into_inner().unwrap())
}

pub(super) fn gzip(content: &[u8]) -> Vec<u8> {
    let mut packed = GzEncoder::new(Vec::new(), Compression::fast());
    packed.write_all(content).unwrap();
    packed.finish().unwrap()
}

pub(super) fn zip(files: &[(&str, impl AsRef<[u8]>)]) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in files {
        zip.start_file(*name, SimpleFileOptions::default()).unwrap();
        zip.write_all(content.as_ref()).unwrap();
    }
    zip.finish().unwrap().into_inner()
}

fn room(history: &ImportedHistory, key: &RoomKey) -> String {
    let mut prefix = "@".to_owned();
    let mut members = Vec::new();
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
    if members.is_empty() {
        key.to_string()
    } else {
        format!("{prefix}[{}]", members.join(","))
    }
}
