//! Brings the files of an import to the node, and finds those that `chat export --files` has saved. They follow their
//! messages, so the node takes none that belongs to a skipped, deleted or expired message.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chat_node::store::file_folder::is_intact;
use chat_protocol::control::{answer, request};
use chat_protocol::files::FileKey;
use chat_protocol::requests::Either;

use crate::host::{Host, ImportError, Node, failure};
use crate::options::Import;
use chat_protocol::files::count;

/// Bytes of a file in one request.
const PART_BYTES: u64 = 1024 * 1024;

/// Lists and checks the files before anything is stored.
pub(crate) fn find(args: &Import) -> Result<Vec<(FileKey, PathBuf)>, ImportError> {
    let Some(root) = &args.files_folder else {
        return Ok(Vec::new());
    };
    let mut found = Vec::new();
    for message in entries(root)?.iter().filter(|path| path.is_dir()) {
        for folder in entries(message)?.iter().filter(|path| path.is_dir()) {
            let name = folder
                .strip_prefix(root)
                .unwrap_or(folder)
                .to_string_lossy();
            let key = FileKey::parse(&name);
            let key = key.ok_or_else(|| about(folder, "chat export has not written it"))?;
            let is_wanted_entry = |path: &PathBuf| {
                let checked = File::open(path).and_then(|file| is_intact(&file, &key.file));
                checked.unwrap_or(false)
            };
            let path = entries(folder)?.into_iter().find(is_wanted_entry);
            let path =
                path.ok_or_else(|| about(folder, "its file is damaged or cannot be read"))?;
            found.push((key, path));
        }
    }
    Ok(found)
}

pub(crate) async fn send(
    args: &Import,
    found: &[(FileKey, PathBuf)],
    host: &impl Host,
) -> Result<(), ImportError> {
    let keys: Vec<&FileKey> = found.iter().map(|(key, _)| key).collect();
    let open = |at: usize| File::open(&found[at].1).map_err(|error| about(&found[at].1, error));
    send_all(args, &keys, open, host).await
}

/// Sends the files, and prints how many the node has taken. `open` opens the file with an index of `keys`.
pub(super) async fn send_all(
    args: &Import,
    keys: &[&FileKey],
    mut open: impl FnMut(usize) -> Result<File, ImportError>,
    host: &impl Host,
) -> Result<(), ImportError> {
    if keys.is_empty() {
        return Ok(());
    }
    if args.dry_run {
        let bytes = keys.iter().map(|key| key.file.size).sum();
        return host.print(&format!("attached: {}\n", count(keys.len(), bytes)));
    }
    let mut node = host.connect().await?;
    let mut files = 0;
    let mut bytes = 0;
    for (at, key) in keys.iter().enumerate() {
        let sent = send_one(&mut node, key, open(at)?).await;
        if sent.map_err(incomplete)? {
            files += 1;
            bytes += key.file.size;
        }
    }
    let stored = count(files, bytes);
    let others = keys.len() - files;
    host.print(&format!(
        "stored: {stored}; here already, or without a message: {others}\n"
    ))
}

/// Returns whether the node has taken the file.
async fn send_one(node: &mut impl Node, key: &FileKey, file: File) -> Result<bool, ImportError> {
    for offset in (0..key.file.size.max(1)).step_by(PART_BYTES as usize) {
        let mut part = Vec::new();
        let read = (&file).take(PART_BYTES).read_to_end(&mut part);
        read.map_err(|error| failure(format!("the file {key} cannot be read ({error})")))?;
        let request = request::ImportFile {
            file: key.clone(),
            offset,
            bytes: STANDARD.encode(part),
        };
        if let Either::Second(answer::FileNotWanted {}) = node.control(request).await? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Tells the operator how to go on after a failure in the middle of an import.
pub(super) fn incomplete(error: ImportError) -> ImportError {
    match error {
        ImportError::Failed(why) => failure(format!(
            "{why}; the import is incomplete, and the same command continues it"
        )),
        error @ ImportError::Wrong(_) => error,
    }
}

fn entries(folder: &Path) -> Result<Vec<PathBuf>, ImportError> {
    let list = |all: fs::ReadDir| -> io::Result<Vec<PathBuf>> {
        all.map(|entry| Ok(entry?.path())).collect()
    };
    fs::read_dir(folder)
        .and_then(list)
        .map_err(|error| about(folder, error))
}

fn about(path: &Path, problem: impl std::fmt::Display) -> ImportError {
    failure(format!("{}: {problem}", path.display()))
}
