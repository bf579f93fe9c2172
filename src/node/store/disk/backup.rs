//! Backs up a running node's event log to a single file, and restores a log from a backup.
//!
//! A backup is a copy of the log's database. One additional table contains the node's name and usually the cluster's
//! secret. The copy is a consistent snapshot, even if the node writes meanwhile.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use rusqlite::backup::{Backup, StepResult};
use rusqlite::{Connection, OpenFlags, OptionalExtension};

use super::data_folder;
pub(crate) use super::data_folder::LOG_FILE;
use crate::node::store::error::StoreError;
use crate::node::store::tables::schema;
use crate::protocol::Origin;

/// Database pages that are copied between two reports of the progress: a few megabytes.
const PAGES_PER_STEP: i32 = 1024;

/// How many bytes of the SQLite file header are read: enough to include the page count.
const HEADER_BYTES: usize = 32;

/// The values that a backup contains beside the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BackupInfo {
    /// The name of the node that was backed up.
    pub node: String,
    /// The secret that lets a node join the cluster; `None` if it was left out of the backup.
    pub secret: Option<Vec<u8>>,
}

/// Why a backup was not made, or cannot be restored.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    #[error("{} exists already: choose another name", .0.display())]
    Exists(PathBuf),
    #[error("{} cannot be written: {reason}", path.display())]
    NotWritable { path: PathBuf, reason: String },
    #[error("{} cannot be read: {reason}", path.display())]
    NotReadable { path: PathBuf, reason: String },
    #[error("{} is not a node's data folder: it has no {LOG_FILE}", .0.display())]
    NoNode(PathBuf),
    #[error("{} is no backup of a chat: {reason}", path.display())]
    NoBackup { path: PathBuf, reason: &'static str },
    #[error("{} was cut short: it has {bytes} of {expected} bytes", path.display())]
    CutShort {
        path: PathBuf,
        bytes: u64,
        expected: u64,
    },
    #[error("{} is damaged: {reason}", path.display())]
    Damaged { path: PathBuf, reason: String },
    #[error("{} is not empty: move it away, or name another folder with --data", .0.display())]
    FolderInUse(PathBuf),
}

impl BackupError {
    fn not_writable<E: std::fmt::Display>(path: &Path) -> impl Fn(E) -> BackupError {
        let path = path.to_owned();
        move |error| BackupError::NotWritable {
            path: path.clone(),
            reason: error.to_string(),
        }
    }

    fn not_readable<E: std::fmt::Display>(path: &Path) -> impl Fn(E) -> BackupError {
        let path = path.to_owned();
        move |error| BackupError::NotReadable {
            path: path.clone(),
            reason: error.to_string(),
        }
    }
}

/// A function that receives the progress: the fraction copied so far, from 0 to 1.
pub type Progress<'a> = &'a mut dyn FnMut(f64);

/// Copies the log from the data folder `folder` to the new file `file`, and returns the node's name. Only the OS user
/// who owns the file may read it. The file appears under its name only when it is complete and on the disk.
///
/// # Errors
/// `Exists`, `NoNode`, `NotReadable`, `NotWritable`.
pub fn save(
    folder: &Path,
    file: &Path,
    secret: Option<&[u8]>,
    progress: Progress<'_>,
) -> Result<String, BackupError> {
    let log = folder.join(LOG_FILE);
    if !log.exists() {
        return Err(BackupError::NoNode(folder.to_owned()));
    }
    if file.exists() {
        return Err(BackupError::Exists(file.to_owned()));
    }
    let source = schema::open_reader(&log).map_err(BackupError::not_readable(&log))?;
    let node = node_name(&source).map_err(BackupError::not_readable(&log))?;
    let draft = PrivateDraft::create(file)?;
    let copied = copy_log(&source, &draft.path, progress);
    let labelled = copied.and_then(|copy| add_label(copy, &node, secret));
    labelled.map_err(BackupError::not_writable(file))?;
    draft.finish(file)?;
    Ok(node)
}

/// Returns the name of the node that writes this log. The log's origin consists of this name, a hyphen and random
/// characters.
fn node_name(log: &Connection) -> Result<String, StoreError> {
    let select = "SELECT value FROM meta WHERE key = 'origin'";
    let origin: String = log.query_row(select, [], |row| row.get(0))?;
    let origin = Origin::parse(&origin).map_err(StoreError::damaged("the origin"))?;
    let node = origin.as_str().rsplit_once('-');
    Ok(node.map_or_else(|| origin.to_string(), |(node, _)| node.to_owned()))
}

fn copy_log(
    source: &Connection,
    draft: &Path,
    progress: Progress<'_>,
) -> rusqlite::Result<Connection> {
    let mut copy = Connection::open_with_flags(draft, OpenFlags::SQLITE_OPEN_READ_WRITE)?;
    // With an open transaction, all steps read the same snapshot. Otherwise SQLite would restart the copy each time the
    // node writes.
    source.execute_batch("BEGIN")?;
    source.query_row("SELECT count(*) FROM sqlite_schema", [], |_| Ok(()))?;
    let backup = Backup::new(source, &mut copy)?;
    while backup.step(PAGES_PER_STEP)? != StepResult::Done {
        let (left, all) = (backup.progress().remaining, backup.progress().pagecount);
        progress(1.0 - f64::from(left) / f64::from(all.max(1)));
    }
    drop(backup);
    source.execute_batch("COMMIT")?;
    Ok(copy)
}

/// Adds a table with the node's name and the cluster's secret to a copied log, which makes it a backup. Then closes the
/// copy.
fn add_label(copy: Connection, node: &str, secret: Option<&[u8]>) -> rusqlite::Result<()> {
    // Turns off the write-ahead log, so that the backup is a single file.
    copy.pragma_update(None, "journal_mode", "DELETE")?;
    copy.execute_batch("CREATE TABLE backup (node TEXT NOT NULL, secret BLOB)")?;
    let insert = "INSERT INTO backup (node, secret) VALUES (?1, ?2)";
    copy.execute(insert, (node, secret))?;
    copy.close().map_err(|(_, error)| error)
}

/// Checks that a backup is complete, and returns the node's name and the secret that it contains.
///
/// # Errors
/// `NotReadable`, `NoBackup`, `CutShort`, `Damaged`.
pub fn check(file: &Path) -> Result<BackupInfo, BackupError> {
    let path = file.to_owned();
    let mut opened = File::open(file).map_err(BackupError::not_readable(file))?;
    let metadata = opened.metadata().map_err(BackupError::not_readable(file))?;
    let mut header = [0; HEADER_BYTES];
    if opened.read_exact(&mut header).is_err() {
        let reason = "it is too short";
        return Err(BackupError::NoBackup { path, reason });
    }
    let Some(expected) = database_bytes(&header) else {
        let reason = "it is no database";
        return Err(BackupError::NoBackup { path, reason });
    };
    let bytes = metadata.len();
    if bytes < expected {
        return Err(BackupError::CutShort {
            path,
            bytes,
            expected,
        });
    }
    let conn = Connection::open_with_flags(file, OpenFlags::SQLITE_OPEN_READ_ONLY);
    let conn = conn.map_err(BackupError::not_readable(file))?;
    let select = "SELECT node, secret FROM backup";
    let info = conn.query_row(select, [], |row| {
        let (node, secret) = (row.get(0)?, row.get(1)?);
        Ok(BackupInfo { node, secret })
    });
    let Some(info) = info.optional().ok().flatten() else {
        let reason = "`chat backup` has not written it";
        return Err(BackupError::NoBackup { path, reason });
    };
    let check = "PRAGMA quick_check(1)";
    match conn.query_row(check, [], |row| row.get::<_, String>(0)) {
        Ok(found) if found == "ok" => Ok(info),
        Ok(reason) => Err(BackupError::Damaged { path, reason }),
        Err(error) => Err(BackupError::not_readable(file)(error)),
    }
}

/// Calculates the size of a database in bytes from SQLite's header. Returns `None` if the header is not SQLite's.
fn database_bytes(header: &[u8; HEADER_BYTES]) -> Option<u64> {
    if !header.starts_with(b"SQLite format 3\0") {
        return None;
    }
    let page_bytes = match u16::from_be_bytes([header[16], header[17]]) {
        1 => 65_536,
        bytes => u64::from(bytes),
    };
    let pages = u32::from_be_bytes([header[28], header[29], header[30], header[31]]);
    Some(page_bytes * u64::from(pages))
}

/// Creates the data folder `folder` with a log from a backup that [`check`] has accepted.
///
/// # Errors
/// `FolderInUse`, `NotReadable`, `NotWritable`.
pub fn restore(file: &Path, folder: &Path) -> Result<(), BackupError> {
    let not_writable = BackupError::not_writable(folder);
    data_folder::create(folder).map_err(BackupError::not_writable(folder))?;
    let mut entries = fs::read_dir(folder).map_err(&not_writable)?;
    // The folder must be empty: a leftover file, such as an old SQLite write-ahead log, would corrupt the restored
    // database.
    if entries.next().is_some() {
        return Err(BackupError::FolderInUse(folder.to_owned()));
    }
    let log = folder.join(LOG_FILE);
    let draft = PrivateDraft::create(&log)?;
    let mut backup = File::open(file).map_err(BackupError::not_readable(file))?;
    let written = OpenOptions::new().write(true).open(&draft.path);
    written
        .and_then(|mut copy| io::copy(&mut backup, &mut copy))
        .map_err(&not_writable)?;
    remove_label(&draft.path).map_err(BackupError::not_writable(folder))?;
    draft.finish(&log)
}

fn remove_label(copy: &Path) -> rusqlite::Result<()> {
    let copy = Connection::open_with_flags(copy, OpenFlags::SQLITE_OPEN_READ_WRITE)?;
    // Overwrites the dropped table, so that the cluster's secret does not remain in the database's free pages.
    copy.pragma_update(None, "secure_delete", "ON")?;
    copy.execute_batch("DROP TABLE backup")?;
    copy.close().map_err(|(_, error)| error)
}

/// A file that is still being written. It has a temporary name until it is complete, and is removed if it is never
/// finished.
struct PrivateDraft {
    path: PathBuf,
}

impl PrivateDraft {
    fn create(file: &Path) -> Result<PrivateDraft, BackupError> {
        let mut name = file.as_os_str().to_owned();
        name.push(".part");
        let path = PathBuf::from(name);
        // Removes any temporary file that an interrupted earlier attempt left behind.
        let _ = fs::remove_file(&path);
        OpenOptions::new()
            .write(true)
            .create_new(true)
            .mode(0o600)
            .open(&path)
            .map_err(BackupError::not_writable(file))?;
        Ok(PrivateDraft { path })
    }

    fn finish(self, file: &Path) -> Result<(), BackupError> {
        let finished = File::open(&self.path)
            .and_then(|draft| draft.sync_all())
            .and_then(|()| fs::rename(&self.path, file));
        finished.map_err(BackupError::not_writable(file))
    }
}

impl Drop for PrivateDraft {
    fn drop(&mut self) {
        // If the draft was finished, it has its final name now, so this removes nothing.
        let _ = fs::remove_file(&self.path);
    }
}
