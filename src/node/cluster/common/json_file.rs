//! Reads and writes the small JSON files in the data folder, in which a node remembers the other nodes.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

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

/// Writes a new JSON file and then renames it, so that a crash leaves either the old content or the new.
pub fn write_file(folder: &Path, name: &str, content: &impl Serialize) -> io::Result<()> {
    let (path, new) = (folder.join(name), folder.join(format!("{name}.new")));
    let mut options = OpenOptions::new();
    options.write(true).create(true).truncate(true).mode(0o600);
    let mut file = options.open(&new)?;
    file.write_all(&serde_json::to_vec(content)?)?;
    file.sync_all()?;
    fs::rename(&new, &path)?;
    File::open(folder)?.sync_all()
}
