//! Reads and writes the small JSON files in the data folder, in which a node remembers the other nodes.

use std::fs;
use std::io;
use std::path::Path;

use chat_common::private_file;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Maximum size in bytes of a saved file that the node reads. A longer file counts as damaged, and the node starts with
/// an empty list.
pub const FILE_BYTES_MAX: u64 = 64 * 1024;

/// Reads a JSON file of at most `FILE_BYTES_MAX` bytes.
pub fn read_file<T: DeserializeOwned>(path: &Path) -> io::Result<T> {
    if fs::metadata(path)?.len() > FILE_BYTES_MAX {
        return Err(io::Error::other("it is too long"));
    }
    Ok(serde_json::from_slice(&fs::read(path)?)?)
}

/// Replaces a JSON file, so that a crash leaves either the old content or the new.
pub fn write_file(folder: &Path, name: &str, content: &impl Serialize) -> io::Result<()> {
    private_file::replace_as_only_writer(&folder.join(name), &serde_json::to_string(content)?)
}
