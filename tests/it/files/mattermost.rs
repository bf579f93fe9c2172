//! The files in an export of Mattermost.

use std::io::{Cursor, Write};

use image::ImageFormat;
use serde_json::json;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::{address_in, at_node, content, image, start_chat, stored_in};
use crate::support::programs::path_str;
use crate::support::texts;

const FOLDER: &str = "20240101/teams/noteam/channels/c/users/u/f";

/// Returns a ZIP file with one post, which also names the file `lost.txt`.
fn export(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    let mut add = |name: &str, bytes: &[u8]| {
        let options =
            SimpleFileOptions::default().compression_method(zip::CompressionMethod::Stored);
        zip.start_file(name, options).unwrap();
        zip.write_all(bytes).unwrap();
    };
    let mut attachments = vec![json!({"path": "lost.txt"})];
    for (name, bytes) in files {
        add(&format!("data/{FOLDER}/{name}"), bytes);
        attachments.push(json!({"path": format!("{FOLDER}/{name}")}));
    }
    let post = json!({"team": "t", "channel": "ops", "user": "mia", "message": "see", "create_at": 1_700_000_000_000_u64,
        "attachments": attachments});
    let lines = [
        json!({"type": "version", "version": 1}),
        json!({"type": "channel", "channel": {"team": "t", "name": "ops", "type": "O"}}),
        json!({"type": "post", "post": post}),
    ];
    add(
        "import.jsonl",
        lines.map(|line| line.to_string()).join("\n").as_bytes(),
    );
    zip.finish().unwrap().into_inner()
}

#[tokio::test]
async fn attached_files_come_once_and_those_that_cannot_are_named() {
    let chat = start_chat(&["--file-max", "2MiB"]);
    let plain = image(ImageFormat::Jpeg, 40, 30);
    let report = content(2 << 20);
    let photo = [&plain[..2], b"\xff\xe1\0\x08Berlin", &plain[2..]].concat();
    let film = content((2 << 20) + 1);
    let zip = export(&[
        ("a b.jpg", &photo),
        ("report.bin", &report),
        ("film.mp4", &film),
    ]);
    let zip = chat.write("export.zip", &zip);
    let data = chat.data();
    let import = |more: &[&str]| {
        let arguments = [
            &["import", "mattermost", &zip, "--data", path_str(&data)],
            more,
        ]
        .concat();
        chat.space.run("chat", &arguments).assert_success()
    };
    let said = import(&["--dry-run"]);
    for part in [
        "attached: 2 files",
        "lacks (their names come): 1 (lost.txt)",
        "--file-max",
        "film.mp4",
    ] {
        assert!(said.contains(part), "{said}");
    }
    assert!(stored_in(&data).is_empty());
    for stored in ["stored: 2 files", "stored: 0 files"] {
        let said = import(&[]);
        assert!(said.contains(stored), "{said}");
    }

    let mut ann = chat.user("ann").await;
    let page = ann.request(json!({"type": "history", "room": "ops"})).await;
    let text = texts(&page)[0].to_owned();
    let lines: Vec<&str> = text.lines().collect();
    assert_eq!(lines[..3], ["see", "file: `lost.txt`", "file: `film.mp4`"]);
    assert!(lines[3].ends_with("-40x30/a%20b.jpg)"), "{text}");
    for (line, bytes) in [(lines[3], plain), (lines[4], report)] {
        let path = address_in(&json!(line))
            .replace("http://localhost:8080", "")
            .replace(&chat.url(), "");
        let served = at_node::get(chat.node.address().parse().unwrap(), &path).await;
        assert!(served.body == bytes, "{line}");
    }
}
