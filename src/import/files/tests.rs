use serde_json::Value;

use super::*;
use crate::test_support::{folder_with, gzip, tar_gz};

const FORMAT: JsonFormat = JsonFormat {
    name: "a test",
    object_bytes_max: MIB,
};

/// Calls `read` with each file in a file of this content.
fn with_files(
    content: &[u8],
    mut read: impl FnMut(text::TextFile<'_>) -> Result<(), ReadError>,
) -> Result<(), String> {
    let folder = folder_with(&[("input", content)]);
    let result = for_each_bundle(&folder.path().join("input"), &mut |mut bundle| {
        let files = bundle.files();
        files.iter().try_for_each(|file| read(bundle.text(file)?))
    });
    result.map_err(|error| error.to_string())
}

/// Returns the field `text` of each object.
fn texts(content: &[u8]) -> Result<Vec<Value>, String> {
    let mut texts = Vec::new();
    with_files(content, |file| {
        file.for_each_object(FORMAT, |json, _| {
            texts.push(FORMAT.parse::<Value>(json)?["text"].take());
            Ok(())
        })
    })?;
    Ok(texts)
}

fn lines(content: &[u8]) -> Result<Vec<String>, String> {
    let mut lines = Vec::new();
    with_files(content, |file| {
        file.for_each_line(|line, _| {
            lines.push(String::from_utf8_lossy(line).into_owned());
            Ok(())
        })
    })?;
    Ok(lines)
}

fn as_saved(text: &str) -> Vec<Vec<u8>> {
    let marked = format!("\u{feff}{text}");
    vec![
        text.trim_end().into(),
        marked.replace('\n', "\r\n").into(),
        text.replace('\n', "\r").into(),
        format!("\n{text}\n\x1a").into(),
        marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        gzip(text.as_bytes()),
        tar_gz(&[("inner", text)]),
    ]
}

#[test]
fn a_file_reads_the_same_however_it_was_saved() {
    let long = "é😀".repeat(5000);
    for saved in as_saved(&format!("one\n{long}\n")) {
        assert_eq!(lines(&saved).unwrap(), ["one", &long]);
    }
    let each_on_its_line = format!("{{\"text\": \"}}\\\"\"}}\n{{\"text\": \"{long}\"}}\n");
    let indented = format!("[\n {{\n  \"text\": \"}}\\\"\"\n }},\n {{\"text\": \"{long}\"}}\n]\n");
    for saved in [each_on_its_line, indented]
        .iter()
        .flat_map(|text| as_saved(text))
    {
        assert_eq!(texts(&saved).unwrap(), ["}\"", &long]);
    }
}

#[test]
fn half_an_emoji_becomes_the_replacement_character() {
    let json = br#"{"text": "\ud83d\ude00 \ud83d \\ud83d"}"#;
    assert_eq!(texts(json).unwrap(), ["😀 \u{fffd} \\ud83d"]);
}

#[test]
fn an_error_names_the_cause_and_the_line() {
    let too_long = format!("{{\"text\": \"{}\"}}", "x".repeat(MIB - 11));
    let packed = tar_gz(&[("inner", "{}")]);
    for (content, expected) in [
        (
            &b"{}\n{\"text\": \"caf\xe9\"}"[..],
            "line 2: is not in UTF-8",
        ),
        (
            b"{}\n{\"text\": \"cut\n{}",
            "line 2: is damaged, or not from a test",
        ),
        (b"[{},\n{}\n", "is truncated"),
        (b"{\n}\n{\"text\": \"cu", "line 3: is truncated"),
        (b"<html>", "line 1: is damaged"),
        (b"\n", "is empty"),
        (b"\xff\xfe\0\0{\0\0\0", "is in UTF-32"),
        (b"{\0}\0", "UTF-16 without a byte order mark"),
        (b"\xfd7zXZ\0", "is packed with xz: unpack it first"),
        (&gzip(&packed), "is packed with gzip: unpack it first"),
        (&packed[..packed.len() - 9], "input: "),
        (too_long.as_bytes(), "is too long, with more than 1 MiB"),
    ] {
        let error = texts(content).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
    let russian = "09:01\tанна\tздравствуйте, коллеги, как продвигается работа?\n";
    let unmarked = Vec::from_iter(russian.encode_utf16().flat_map(u16::to_le_bytes));
    assert!(
        lines(&unmarked)
            .unwrap_err()
            .contains("UTF-16 without a byte order mark")
    );
    assert!(texts(too_long.replacen('x', "", 1).as_bytes()).is_ok());
    assert!(lines(&vec![b'x'; MIB]).is_ok());
    assert!(
        lines(&vec![b'x'; MIB + 1])
            .unwrap_err()
            .contains("too long")
    );
}

#[test]
fn attached_files_are_ignored_but_a_channel_called_users_is_not() {
    let day = "data/export/teams/acme/users/2024-03-01.json";
    let attached = "data/20240301/teams/noteam/channels/c1/users/u1/f1/notes.jsonl";
    let folder = folder_with(&[(day, "[]"), (attached, "{}")]);
    let mut names = Vec::new();
    for_each_bundle(folder.path(), &mut |bundle| {
        names.extend(bundle.files().into_iter().map(|file| file.name));
        Ok(())
    })
    .unwrap();
    assert_eq!(names, [day]);
}

#[test]
fn a_file_in_a_tar_that_would_fill_the_disk_is_not_unpacked() {
    let mut header = tar::Header::new_gnu();
    header.set_path("huge.json").unwrap();
    header.set_size(1 << 60);
    header.set_cksum();
    let error = texts(header.as_bytes()).unwrap_err();
    assert!(error.contains("would fill the disk"), "{error}");
}
