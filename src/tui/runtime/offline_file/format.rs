//! The files of an offline copy. `NAME` has a line with the [`Stamp`] and a line with the [`Index`]; in version 0.5.0, the
//! second line was the whole copy. Each room is in a file `NAME~room-HASH`.
//!
//! A changed room gets a new file, and replacing the index commits all of them. So a crash leaves either the former copy
//! or the new one.

use std::collections::{BTreeMap, HashSet};
use std::fs::{self, File};
use std::hash::{DefaultHasher, Hasher};
use std::io::{self, BufRead, BufReader, Read};
use std::path::{Path, PathBuf};

use chat_common::private_file;
use serde::{Deserialize, Serialize};

use crate::model::offline_copy::{OfflineCopy, Stamp};

pub(super) const ROOM_INFIX: &str = "~room-";
/// A longer file cannot have been written by this client.
const BYTES_MAX: u64 = 256 * 1024 * 1024;

#[derive(Serialize, Deserialize)]
struct Index {
    /// The hash in the name of each room's file.
    files: BTreeMap<String, u64>,
    /// The copy without its rooms.
    rest: OfflineCopy,
}

pub(super) fn write(path: &Path, stamp: &Stamp, mut copy: OfflineCopy) -> io::Result<()> {
    let mut files = BTreeMap::new();
    let mut kept = HashSet::new();
    for (name, room) in std::mem::take(&mut copy.rooms) {
        let json = serde_json::to_string(&room)?;
        let mut hasher = DefaultHasher::new();
        hasher.write(json.as_bytes());
        let file = room_file(path, hasher.finish());
        // Comparing the content also repairs a damaged file.
        if read_text(&file).as_ref() != Some(&json) {
            private_file::replace(&file, &json)?;
        }
        files.insert(name, hasher.finish());
        kept.insert(file);
    }
    let stamp = serde_json::to_string(stamp)?;
    let index = serde_json::to_string(&Index { files, rest: copy })?;
    private_file::replace(path, &format!("{stamp}\n{index}\n"))?;
    remove_rooms(path, &kept)
}

/// Leaves out a room whose file is unreadable. The next request then lacks its key, and the node sends it again.
pub(super) fn read(path: &Path) -> Option<OfflineCopy> {
    let (
        stamp,
        Index {
            files,
            rest: mut copy,
        },
    ) = read_index(path)?;
    copy.stamp = Some(stamp);
    copy.rooms
        .extend(files.into_iter().filter_map(|(name, hash)| {
            let json = read_text(&room_file(path, hash))?;
            Some((name, serde_json::from_str(&json).ok()?))
        }));
    Some(copy)
}

/// Returns the files that the index names.
pub(super) fn room_files(path: &Path) -> Vec<PathBuf> {
    let files = read_index(path)
        .into_iter()
        .flat_map(|(_, index)| index.files);
    files.map(|(_, hash)| room_file(path, hash)).collect()
}

/// Returns the stamp and the rest of the file.
pub(super) fn read_stamp(path: &Path) -> Option<(Stamp, impl Read + use<>)> {
    let mut file = BufReader::new(File::open(path).ok()?.take(BYTES_MAX));
    let mut line = String::new();
    file.read_line(&mut line).ok()?;
    Some((serde_json::from_str(&line).ok()?, file))
}

pub(super) fn remove(path: &Path) -> io::Result<()> {
    remove_rooms(path, &HashSet::new()).and(remove_file(path))
}

/// Removes the file, or empties it if its folder is read-only.
pub(super) fn remove_file(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            File::options().write(true).open(path)?.set_len(0)
        }
        Ok(()) | Err(_) => Ok(()),
    }
}

pub(super) fn files_in(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.map(|entry| entry.path())
}

/// Also removes the unfinished files of a killed client, and goes on after a failure.
fn remove_rooms(path: &Path, kept: &HashSet<PathBuf>) -> io::Result<()> {
    let prefix = room_prefix(path);
    let mut result = Ok(());
    for file in files_in(path.parent().unwrap_or(path)).filter(|file| !kept.contains(file)) {
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        if name.trim_start_matches('.').starts_with(&prefix) {
            result = result.and(remove_file(&file));
        }
    }
    result
}

fn read_index(path: &Path) -> Option<(Stamp, Index)> {
    let (stamp, rest) = read_stamp(path)?;
    let json = io::read_to_string(rest).ok()?;
    let files = BTreeMap::new();
    let single_file = |_| serde_json::from_str(&json).map(|rest| Index { files, rest });
    Some((
        stamp,
        serde_json::from_str(&json).or_else(single_file).ok()?,
    ))
}

fn read_text(path: &Path) -> Option<String> {
    io::read_to_string(File::open(path).ok()?.take(BYTES_MAX)).ok()
}

fn room_file(path: &Path, hash: u64) -> PathBuf {
    path.with_file_name(format!("{}{hash:016x}", room_prefix(path)))
}

fn room_prefix(path: &Path) -> String {
    format!(
        "{}{ROOM_INFIX}",
        path.file_name().unwrap_or_default().display()
    )
}
