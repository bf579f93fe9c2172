//! Backs up a running node's event log to a single file, and restores a log from a backup.
//!
//! A backup is a compact copy of the log's database, followed by a checksum. One additional table contains the node's
//! name, the other nodes, the settings, and usually the cluster's secret; another has the files of the messages. The copy is a consistent snapshot, even if the node writes
//! meanwhile.

use std::collections::BTreeSet;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Read};
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use chat_common::private_file;
use chat_protocol::fact::Fact;
use chat_protocol::{Origin, Ts, VersionVector};
use rusqlite::{Connection, OpenFlags};
use serde::{Deserialize, Serialize};

pub use super::backup_files::SavedFiles;
use super::backup_files::{self, FilesError};
use super::checksum::{self, BLOCK_BYTES, Checksum};
use super::damage::WAY_OUT;
pub use super::data_folder::LOG_FILE;
use super::data_folder::{self, HEADER_BYTES, LOST_AND_FOUND, database_size};
use super::file_folder::FileFolder;
use super::provenance::{FolderRecord, RestoredFrom};
use super::row_copy::copy_rows;
use crate::store::error::StoreError;
use crate::store::migrations::open_unmigrated;
use crate::store::tables::schema;

/// Time between two reports of the progress.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(200);

/// The file in a node's data folder that has the time of its last backup.
const LAST_BACKUP: &str = "last-backup";

/// Advice for an operator with a damaged backup.
const OTHER_BACKUP: &str =
    "use another backup, or let an empty node fetch everything from a running one";

/// The values that a backup contains beside the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BackupInfo {
    /// The name of the node that was backed up.
    pub node: String,
    /// The secret that lets a node join the cluster; `None` if it was left out of the backup.
    pub secret: Option<Vec<u8>>,
}

/// The other nodes of the cluster at the time of a backup.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OtherNodes {
    pub names: BTreeSet<String>,
    /// Their addresses, as `--join` takes them.
    pub addresses: Vec<String>,
    /// True if the backup's creator has not looked for them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unknown: bool,
}

/// The result of [`save_contents`].
pub struct Written {
    pub node: String,
    pub files: SavedFiles,
    /// Whether the node's database has a damaged index, which the backup has rebuilt.
    pub has_rebuilt_index: bool,
}

/// The content of a backup's additional table.
pub struct Label {
    pub info: BackupInfo,
    /// `None` in a backup of version 0.2.0, which has no checksum either.
    pub others: Option<OtherNodes>,
    /// As the command line has encoded them; `None` in a backup up to version 0.3.0.
    pub settings: Option<String>,
    /// Backups up to version 0.5.0 have no date, so this is the time of their newest event.
    pub created: Ts,
}

/// The contents of a restored data folder.
pub struct Inventory {
    pub messages: u64,
    pub files: usize,
    pub facts: Vec<Arc<Fact>>,
}

/// The parts of a new backup beside the log.
pub struct Contents<'a> {
    pub secret: Option<&'a [u8]>,
    pub others: OtherNodes,
    pub settings: Option<String>,
    pub with_files: bool,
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
    #[error("{} is not a backup of a chat: {reason}", path.display())]
    NoBackup { path: PathBuf, reason: &'static str },
    #[error("{} was cut short: it has {bytes} of {expected} bytes; {}", path.display(), OTHER_BACKUP)]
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

/// Copies the log and the files from the data folder `folder` to the new file `file`, and returns the node's name. Only the OS user
/// who owns the file may read it. The file appears under its name only when it is complete, verified and on the disk.
///
/// # Errors
/// `Exists`, `NoNode`, `NotReadable`, `NotWritable`; `Damaged`, if the log is.
pub fn save(
    folder: &Path,
    file: &Path,
    secret: Option<&[u8]>,
    progress: Progress<'_>,
) -> Result<String, BackupError> {
    let contents = Contents {
        secret,
        others: OtherNodes {
            is_unknown: true,
            ..OtherNodes::default()
        },
        settings: None,
        with_files: true,
    };
    let Written { node, files, .. } = save_contents(folder, file, &contents, progress)?;
    for file in files.lacking {
        tracing::warn!(%file, "the backup lacks a file, because the node does");
    }
    Ok(node)
}

/// Like [`save`], with more contents.
pub fn save_contents(
    folder: &Path,
    file: &Path,
    contents: &Contents<'_>,
    progress: Progress<'_>,
) -> Result<Written, BackupError> {
    let log = folder.join(LOG_FILE);
    if !log.exists() {
        return Err(BackupError::NoNode(folder.to_owned()));
    }
    if file.exists() {
        return Err(BackupError::Exists(file.to_owned()));
    }
    let damaged = |what: String| BackupError::Damaged {
        path: log.clone(),
        reason: format!("{what}; no backup was made. Back up another node; {WAY_OUT}"),
    };
    let not_read = |error| match error {
        StoreError::Damaged(what) => damaged(what),
        error => BackupError::not_readable(&log)(error),
    };
    let not_stored = |error: StoreError| match error {
        StoreError::Damaged(what) => damaged(what),
        StoreError::Unavailable(reason) => BackupError::not_writable(file)(reason),
        error => BackupError::not_writable(file)(error),
    };
    let not_written = |error: rusqlite::Error| not_stored(error.into());
    if fs::metadata(&log).is_ok_and(|log| log.len() == 0) {
        return Err(damaged("it is empty".to_owned()));
    }
    let source = schema::open_reader(&log).map_err(not_read)?;
    let node = node_name(&source).map_err(not_read)?;
    let draft = PrivateDraft::create(file)?;
    let created = now();
    let label_and_check = || {
        add_label(&draft.path, &node, created, contents)?;
        // This check also compares the tables with their indexes. With the checksum, a restore need not repeat it.
        let fault = find_fault(&draft.path, "integrity_check")?;
        fault.map_or(Ok(()), |what| Err(StoreError::Damaged(what)))
    };
    let copied = copy_log(source, &draft.path, progress).map_err(StoreError::from);
    let mut copied = copied.and_then(|()| label_and_check());
    let has_rebuilt_index = matches!(copied, Err(StoreError::Damaged(_)));
    if has_rebuilt_index {
        fs::write(&draft.path, []).map_err(BackupError::not_writable(file))?;
        copied = copy_rows(&log, &draft.path).and_then(|()| label_and_check());
    }
    copied.map_err(not_stored)?;
    // A node would not serve with a damaged fact, so such a backup could not replace it.
    let facts = open_unmigrated(&draft.path).and_then(|copy| copy.facts());
    facts.map_err(not_read)?;
    let files = if contents.with_files {
        backup_files::add(&draft.path, &FileFolder::in_data(folder), progress)
    } else {
        Ok(SavedFiles::default())
    };
    let files = files.map_err(|error| match error {
        FilesError::Log(error) => not_read(error),
        FilesError::Table(error) => not_written(error),
        error => BackupError::not_readable(folder)(error),
    })?;
    checksum::append(&draft.path).map_err(BackupError::not_writable(file))?;
    read_label(&draft.path).map_err(BackupError::not_writable(file))?;
    draft.finish(file)?;
    Ok(Written {
        node,
        files,
        has_rebuilt_index,
    })
}

fn now() -> Ts {
    Ts(jiff::Timestamp::now().as_microsecond())
}

/// Records that the node with this data folder has just been saved.
///
/// # Errors
/// The system's error.
pub fn record_time(folder: &Path) -> io::Result<()> {
    let now = format!("{}\n", jiff::Timestamp::now());
    private_file::replace(&folder.join(LAST_BACKUP), &now)?;
    // Root may have made the backup, and the node has to read this.
    fs::set_permissions(
        folder.join(LAST_BACKUP),
        std::os::unix::fs::PermissionsExt::from_mode(0o644),
    )
}

/// Returns when the node with this data folder was last saved.
pub fn last_time(folder: &Path) -> Option<Ts> {
    let text = fs::read_to_string(folder.join(LAST_BACKUP)).ok()?;
    let time: jiff::Timestamp = text.trim().parse().ok()?;
    Some(Ts(time.as_microsecond()))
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

/// Copies the rows of one snapshot into the empty file `draft`. A copy of the pages would include deleted rows.
fn copy_log(source: Connection, draft: &Path, progress: Progress<'_>) -> rusqlite::Result<()> {
    let used = "SELECT (page_count - freelist_count) * page_size \
                FROM pragma_page_count, pragma_freelist_count, pragma_page_size";
    let expected: f64 = source.query_row(used, [], |row| row.get(0))?;
    // SQLite counts the copy as a write, although it does not change the log.
    source.pragma_update(None, "query_only", false)?;
    // SQLite would take a relative path that begins with `file:` for a URL.
    let target = Path::new(".").join(draft);
    let (running, ended) = mpsc::sync_channel::<()>(0);
    std::thread::scope(|scope| {
        let copying = scope.spawn(move || {
            let _running = running;
            source.execute(
                "VACUUM INTO CAST(?1 AS TEXT)",
                [target.as_os_str().as_bytes()],
            )
        });
        while ended.recv_timeout(PROGRESS_INTERVAL) == Err(RecvTimeoutError::Timeout) {
            let written = fs::metadata(draft).map_or(0, |draft| draft.len());
            progress((written as f64 / expected.max(1.0)).min(1.0));
        }
        let copied = copying.join();
        copied.unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
        Ok(())
    })
}

/// Adds the table that makes a copied log a backup.
fn add_label(
    copy: &Path,
    node: &str,
    created: Ts,
    contents: &Contents<'_>,
) -> rusqlite::Result<()> {
    let copy = Connection::open_with_flags(copy, OpenFlags::SQLITE_OPEN_READ_WRITE)?;
    // Turns off the write-ahead log, so that the backup is a single file.
    copy.pragma_update(None, "journal_mode", "DELETE")?;
    copy.execute_batch(
        "CREATE TABLE backup (node TEXT NOT NULL, secret BLOB, others TEXT, settings TEXT, created INTEGER)",
    )?;
    let others = serde_json::json!(contents.others).to_string();
    let row = (node, contents.secret, others, &contents.settings, created.0);
    copy.execute("INSERT INTO backup VALUES (?1, ?2, ?3, ?4, ?5)", row)?;
    copy.close().map_err(|(_, error)| error)
}

/// Runs one of SQLite's checks, and returns the first fault that it finds, as one line.
fn find_fault(file: &Path, check: &str) -> rusqlite::Result<Option<String>> {
    let conn = Connection::open_with_flags(file, OpenFlags::SQLITE_OPEN_READ_ONLY)?;
    let found: String = conn.query_row(&format!("PRAGMA {check}(1)"), [], |row| row.get(0))?;
    Ok((found != "ok").then(|| found.replace('\n', " ")))
}

/// Checks that a backup is complete and unchanged, and returns the node's name and the secret that it contains. A backup
/// of version 0.2.0 has no checksum, so only the structure of its database is checked.
///
/// # Errors
/// `NotReadable`, `NoBackup`, `CutShort`, `Damaged`.
pub fn check(file: &Path) -> Result<BackupInfo, BackupError> {
    read_label(file).map(|label| label.info)
}

/// Like [`check`], and returns the whole label.
pub fn read_label(file: &Path) -> Result<Label, BackupError> {
    let path = file.to_owned();
    let damaged = |what: &str| BackupError::Damaged {
        path: file.to_owned(),
        reason: format!("{what}; {OTHER_BACKUP}"),
    };
    let checksum = checksum::verify(file).map_err(BackupError::not_readable(file))?;
    if checksum == Checksum::Wrong {
        return Err(damaged("its checksum is wrong"));
    }
    let (bytes, expected) = sizes(file)?;
    let cut_short = |expected| BackupError::CutShort {
        path: file.to_owned(),
        bytes,
        expected,
    };
    if bytes < expected {
        return Err(cut_short(expected));
    }
    let label = match select_label(file).map_err(StoreError::from) {
        Ok(label) => label,
        Err(StoreError::Damaged(what)) => return Err(damaged(&what)),
        Err(_) => {
            let reason = "`chat backup` has not written it";
            return Err(BackupError::NoBackup { path, reason });
        }
    };
    if checksum == Checksum::Right {
        return Ok(label);
    }
    // The label and the length each show whether the backup had a checksum, so one fault cannot hide it.
    if label.others.is_some() && bytes < expected + BLOCK_BYTES {
        return Err(cut_short(expected + BLOCK_BYTES));
    }
    if bytes > expected {
        return Err(damaged("it does not end with its checksum"));
    }
    match find_fault(file, "quick_check") {
        Ok(None) => Ok(label),
        Ok(Some(what)) => Err(damaged(&what)),
        Err(error) => Err(damaged(&error.to_string())),
    }
}

/// Returns the length of the file, and that of the database in it, in bytes.
fn sizes(file: &Path) -> Result<(u64, u64), BackupError> {
    let no_backup = |reason| BackupError::NoBackup {
        path: file.to_owned(),
        reason,
    };
    let mut opened = File::open(file).map_err(BackupError::not_readable(file))?;
    let metadata = opened.metadata().map_err(BackupError::not_readable(file))?;
    let mut header = [0; HEADER_BYTES];
    let read = opened.read_exact(&mut header);
    read.map_err(|_| no_backup("it is too short"))?;
    let size = database_size(&header).ok_or_else(|| no_backup("it is not a database"))?;
    Ok((metadata.len(), size.bytes()))
}

fn select_label(file: &Path) -> rusqlite::Result<Label> {
    let conn = Connection::open_with_flags(file, OpenFlags::SQLITE_OPEN_READ_ONLY)?;
    conn.query_row("SELECT * FROM backup", [], |row| {
        let node = row.get("node")?;
        let secret = row.get("secret")?;
        let others = row.get::<_, String>("others").ok();
        let newest = "SELECT coalesce(max(ts), 0) FROM events";
        let created = row
            .get("created")
            .or_else(|_| conn.query_row(newest, [], |row| row.get(0)))?;
        Ok(Label {
            created: Ts(created),
            info: BackupInfo { node, secret },
            others: others.map(|json| serde_json::from_str(&json).unwrap_or_default()),
            settings: row.get("settings").ok(),
        })
    })
}

/// Returns the backups in a folder, each with the name of its node, in the order of their file names. Does not verify them.
pub fn list(folder: &Path) -> Vec<(PathBuf, String)> {
    let node_of = |file: &Path| {
        let conn = Connection::open_with_flags(file, OpenFlags::SQLITE_OPEN_READ_ONLY)?;
        conn.query_row("SELECT node FROM backup", [], |row| row.get(0))
    };
    let files = fs::read_dir(folder)
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.path());
    let files = BTreeSet::from_iter(files.filter(|path| path.is_file())).into_iter();
    files
        .filter_map(|file| node_of(&file).ok().map(|node| (file, node)))
        .collect()
}

/// Counts what [`restore`] has put into this folder.
///
/// # Errors
/// `NotReadable`.
pub fn inventory(folder: &Path) -> Result<Inventory, BackupError> {
    let files = FileFolder::in_data(folder).list_all();
    let files = files.map_err(BackupError::not_readable(folder))?.0.len();
    let read = || -> Result<Inventory, StoreError> {
        let log = open_unmigrated(&folder.join(LOG_FILE))?;
        let messages: i64 = log
            .conn()
            .query_row("SELECT count(*) FROM timeline", [], |row| row.get(0))?;
        Ok(Inventory {
            messages: messages as u64,
            files,
            facts: log.facts()?,
        })
    };
    read().map_err(BackupError::not_readable(folder))
}

/// Returns whether the log in `folder` has all events and facts of the log in `other`; false if either cannot be read.
pub fn includes(folder: &Path, other: &Path) -> bool {
    let held = |folder: &Path| -> Result<_, StoreError> {
        let log = open_unmigrated(&folder.join(LOG_FILE))?;
        let mut facts = VersionVector::new();
        for fact in log.facts()? {
            facts.advance(&fact.origin, fact.seq);
        }
        Ok((log.held()?, facts))
    };
    let (Ok((events, facts)), Ok((other_events, other_facts))) = (held(folder), held(other)) else {
        return false;
    };
    events.includes(&other_events) && facts.includes(&other_facts)
}

/// Creates the data folder `folder` with the log and the files from a backup, and records there that the log is restored.
///
/// # Errors
/// `FolderInUse`, `NotWritable`, and those of [`check`].
pub fn restore(file: &Path, folder: &Path) -> Result<(), BackupError> {
    let not_writable = BackupError::not_writable(folder);
    data_folder::create(folder).map_err(BackupError::not_writable(folder))?;
    let mut entries = fs::read_dir(folder).map_err(&not_writable)?;
    // The folder must be empty: a leftover file, such as an old SQLite write-ahead log, would corrupt the restored
    // database.
    if entries.any(|entry| !entry.is_ok_and(|entry| entry.file_name() == LOST_AND_FOUND)) {
        return Err(BackupError::FolderInUse(folder.to_owned()));
    }
    let log = folder.join(LOG_FILE);
    let draft = PrivateDraft::create(&log)?;
    let mut backup = File::open(file).map_err(BackupError::not_readable(file))?;
    let copy = OpenOptions::new().write(true).open(&draft.path);
    let mut copy = copy.map_err(&not_writable)?;
    io::copy(&mut backup, &mut copy).map_err(&not_writable)?;
    // This checks the bytes that the node will get, even if the backup's disk returns others with each read.
    let label = read_label(&draft.path)?;
    copy.set_len(sizes(&draft.path)?.1).map_err(&not_writable)?;
    drop(copy);
    remove_label(&draft.path).map_err(BackupError::not_writable(folder))?;
    let files = FileFolder::in_data(folder);
    if let Err(error) = backup_files::unpack(&draft.path, &files) {
        // The next attempt needs an empty folder.
        let _ = fs::remove_dir_all(files.root());
        return Err(BackupError::not_writable(folder)(error));
    }
    let others = label.others.filter(|others| !others.is_unknown);
    let mut record = FolderRecord::restored(BTreeSet::new());
    record.knows_its_nodes = others.is_some();
    record.others = others.unwrap_or_default().names;
    // The only node of a chat may move under another name. In a cluster, the backup's node may still run elsewhere.
    if record.others.iter().any(|other| *other != label.info.node) {
        record.others.insert(label.info.node);
    } else {
        record.others.clear();
    }
    record.restore = Some(RestoredFrom {
        backup_at: label.created,
        restored_at: now(),
        had_survivor: false,
    });
    record.save(folder).map_err(&not_writable)?;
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
        let folder = Path::new(".").join(file).with_file_name(".");
        let finished = File::open(&self.path)
            .and_then(|draft| draft.sync_all())
            .and_then(|()| fs::rename(&self.path, file));
        finished.map_err(BackupError::not_writable(file))?;
        // Some file systems for backups cannot sync a folder, and some folders can be written but not read.
        let _ = File::open(folder).and_then(|folder| folder.sync_all());
        Ok(())
    }
}

impl Drop for PrivateDraft {
    fn drop(&mut self) {
        // If the draft was finished, it has its final name now, so this removes nothing.
        let _ = fs::remove_file(&self.path);
    }
}
