//! The files of one host name at one authority. Each authority has a folder of its own, so that a certificate from a
//! trial with another one is never served.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

use chat_common::private_file;

use super::settings::Settings;

#[derive(Debug)]
pub(super) struct Folder {
    pub account: PathBuf,
    /// The key and the chain in one file, so that they are replaced together.
    pub certificate: PathBuf,
    pub pause: PathBuf,
    /// An order whose certificate is issued, but not downloaded yet.
    pub issued: PathBuf,
}

#[derive(Debug, thiserror::Error)]
#[error("{} cannot be written: {error}", path.display())]
pub(super) struct Unwritten {
    path: PathBuf,
    error: io::Error,
}

impl Folder {
    pub fn of(settings: &Settings) -> Folder {
        let host = &settings.host;
        let directory = &settings.directory;
        let hash = blake3::hash(directory.as_str().as_bytes()).to_hex();
        let name = format!("{}-{}", directory.host(), &hash[..8]);
        let folder = settings.folder.join(name);
        Folder {
            account: folder.join("account.json"),
            certificate: folder.join(format!("{host}.pem")),
            pause: folder.join(format!("{host}.pause")),
            issued: folder.join(format!("{host}.issued")),
        }
    }
}

/// Returns what `parse` makes of the file. A file that cannot be used counts as absent, and the log says so.
pub(super) fn read<T, E: ToString>(
    path: &Path,
    parse: impl FnOnce(&str) -> Result<T, E>,
) -> Option<T> {
    let parsed = match fs::read_to_string(path) {
        Ok(text) => parse(&text).map_err(|error| error.to_string()),
        Err(error) if error.kind() == io::ErrorKind::NotFound => return None,
        Err(error) => Err(error.to_string()),
    };
    let warn = |why: &String| tracing::warn!("{} is not used: {why}", path.display());
    parsed.inspect_err(warn).ok()
}

pub(super) fn write(path: &Path, content: &str) -> Result<(), Unwritten> {
    private_file::replace(path, content).map_err(|error| Unwritten {
        path: path.to_owned(),
        error,
    })
}

pub(super) fn remove(path: &Path) {
    let _ = fs::remove_file(path);
}

/// Returns the host names for which `folder` has a certificate, from any authority.
pub fn certified_hosts(folder: &Path) -> BTreeSet<String> {
    let entries = |folder: &Path| fs::read_dir(folder).into_iter().flatten().flatten();
    let files = entries(folder).flat_map(|authority| entries(&authority.path()));
    let host =
        |file: fs::DirEntry| Some(file.file_name().to_str()?.strip_suffix(".pem")?.to_owned());
    files.filter_map(host).collect()
}
