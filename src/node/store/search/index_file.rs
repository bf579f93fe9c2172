//! The file of the search index: its tables, and the check that it belongs to the log beside it.
//!
//! The index holds nothing that is not in the log, so it can be rebuilt after any damage.

use std::collections::BTreeMap;
use std::fs::{self, OpenOptions};
use std::io;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use chat_protocol::RoomKey;
use rusqlite::config::DbConfig;
use rusqlite::{Connection, ErrorCode, OpenFlags, OptionalExtension};

use super::merging;
use crate::store::disk::wal::preallocate_wal_index;
use crate::store::error::StoreError;
use crate::store::reading::reader::Reader;
use crate::store::tables::interner::{Oid, Rid};

/// The name of the index's file in the data folder.
pub(super) const INDEX_FILE: &str = "search.sqlite3";
/// Only the OS user who runs the node may read the file, because it holds the words of private conversations.
const FILE_MODE: u32 = 0o600;

/// Increase this number if you change the tables or the way in which texts are split into words. The node then rebuilds
/// indexes of other versions, so going back to an earlier release works too.
const INDEX_VERSION: i64 = 4;

/// SQLite stores this number in the file's header. It marks the file as this program's search index.
const APPLICATION_ID: i64 = 0x6368_6173;

/// How long a connection waits for a lock. Waits are rare and short, because readers and the one writer do not block
/// each other.
const BUSY_TIMEOUT: Duration = Duration::from_secs(5);

/// KiB of pages that a connection caches: 8 MiB for the writer, 4 MiB for each reader.
const WRITER_CACHE_KIB: i64 = 8 * 1024;
const READER_CACHE_KIB: i64 = 4 * 1024;

/// All SQL statements of the index fit into a cache of this size.
const STATEMENT_CACHE_SIZE: usize = 32;

/// Beside whole words, `docs` has their first characters, in these lengths.
pub(super) const PREFIX_CHARS: [usize; 2] = [2, 3];

/// - `docs`: the messages that have each word. The module `row_ids` chooses its `rowid`.
/// - `places`: for each `rowid` of `docs`, the event in the log, its time, and the words. `docs` needs these to delete the message
///   when the log no longer has its text.
/// - `terms`: the words in the index, except short ones, for searches by prefix.
/// - `progress`: the last indexed event of each origin. These events also show whether the index belongs to this log.
/// - `rooms`: the log's numbers for the rooms in `docs`.
/// - `state`: how many of the log's removed messages have left the index, and whether the files have copies of deleted rows.
///
/// Each merge of FTS5's segments writes their words again. So a batch becomes one segment (`hashsize`).
const TABLES: &str = "
CREATE VIRTUAL TABLE docs USING fts5(words, content='', columnsize=0, prefix='{PREFIX_CHARS}', tokenize='ascii');
INSERT INTO docs (docs, rank) VALUES ('secure-delete', 1), ('hashsize', 8388608);
CREATE TABLE places (
  id INTEGER PRIMARY KEY, ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL, words TEXT NOT NULL);
CREATE TABLE state (removed INTEGER NOT NULL, needs_wipe INTEGER NOT NULL);
CREATE TABLE terms (term TEXT PRIMARY KEY) WITHOUT ROWID;
CREATE TABLE progress (
  oid INTEGER PRIMARY KEY, name TEXT NOT NULL, seq INTEGER NOT NULL, ts INTEGER NOT NULL,
  uid TEXT NOT NULL, nonce TEXT NOT NULL);
CREATE TABLE rooms (rid INTEGER PRIMARY KEY, key TEXT NOT NULL);
";

/// Why the index cannot be used.
#[derive(Debug, thiserror::Error)]
pub(super) enum IndexError {
    /// The content is unusable, so the index must be rebuilt.
    #[error("the index is damaged: {0}")]
    Damaged(String),
    /// An unexpected error, such as a table with the wrong columns, or another version. If the indexing thread gets this error, it rebuilds
    /// the index. A search only reports the error.
    #[error("{0}")]
    Unexpected(String),
    /// The disk is full, fails, or is not writable.
    #[error("{0}")]
    Unavailable(String),
    /// The log could not be read.
    #[error(transparent)]
    Log(#[from] StoreError),
}

impl IndexError {
    /// Returns whether the writer should rebuild the index after this error.
    pub(super) fn needs_rebuild(&self) -> bool {
        matches!(self, IndexError::Damaged(_) | IndexError::Unexpected(_))
    }
}

impl From<rusqlite::Error> for IndexError {
    fn from(error: rusqlite::Error) -> IndexError {
        match error.sqlite_error_code() {
            Some(ErrorCode::NotADatabase | ErrorCode::DatabaseCorrupt) => {
                IndexError::Damaged(error.to_string())
            }
            Some(ErrorCode::Unknown) | None => IndexError::Unexpected(error.to_string()),
            Some(_) => IndexError::Unavailable(error.to_string()),
        }
    }
}

impl From<io::Error> for IndexError {
    fn from(error: io::Error) -> IndexError {
        IndexError::Unavailable(error.to_string())
    }
}

/// Opens the index for writing. If the index is missing or damaged, has another version, or belongs to another log than
/// `log`, replaces it with an empty one.
pub(super) fn open_writer(path: &Path, log: &Reader) -> Result<Connection, IndexError> {
    match try_open(path, log) {
        Err(fault) if fault.needs_rebuild() => {
            tracing::info!(why = %fault, "the search index is being rebuilt");
            remove(path)?;
            try_open(path, log)
        }
        opened => opened,
    }
}

fn try_open(path: &Path, log: &Reader) -> Result<Connection, IndexError> {
    create_if_missing(path)?;
    let conn = open(path, WRITER_CACHE_KIB)?;
    // Reading these pragmas fails if the file is not a database, so read them before anything modifies the file.
    let number = |name: &str| conn.pragma_query_value(None, name, |row| row.get::<_, i64>(0));
    let version = number("user_version")?;
    let application = number("application_id")?;
    let tables: i64 = conn.query_row("SELECT count(*) FROM sqlite_schema", [], |row| row.get(0))?;
    conn.pragma_update(None, "journal_mode", "WAL")?;
    // A power cut may lose the newest changes but never corrupts the index. The indexing thread then adds the lost part
    // again.
    conn.pragma_update(None, "synchronous", "NORMAL")?;
    conn.pragma_update(None, "secure_delete", true)?;
    if tables == 0 {
        let prefixes = PREFIX_CHARS.map(|chars| chars.to_string()).join(" ");
        let tables = TABLES.replace("{PREFIX_CHARS}", &prefixes) + &merging::settings();
        let removed = log.removed_count()?;
        conn.execute_batch(&format!(
            "BEGIN IMMEDIATE; {tables} INSERT INTO state VALUES ({removed}, FALSE);
             PRAGMA application_id = {APPLICATION_ID}; PRAGMA user_version = {INDEX_VERSION}; COMMIT;"
        ))?;
    } else if application != APPLICATION_ID || version != INDEX_VERSION {
        return Err(IndexError::Unexpected(
            "it is of another version".to_owned(),
        ));
    }
    if !matches_log(&conn, log)? {
        return Err(IndexError::Unexpected("it is of another log".to_owned()));
    }
    preallocate_wal_index(path);
    Ok(conn)
}

/// If the file does not exist, creates an empty one that only the node's OS user may read. This function must not open
/// an existing file: when a process closes any descriptor of a file, it loses all its locks on that file, including
/// those of SQLite.
fn create_if_missing(path: &Path) -> io::Result<()> {
    let created = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(FILE_MODE)
        .open(path);
    match created {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => Err(error),
        Ok(_) | Err(_) => Ok(()),
    }
}

/// Opens the index for searches.
pub(super) fn open_reader(path: &Path) -> Result<Connection, IndexError> {
    let conn = open(path, READER_CACHE_KIB)?;
    conn.pragma_update(None, "query_only", true)?;
    Ok(conn)
}

fn open(path: &Path, cache_kib: i64) -> Result<Connection, IndexError> {
    let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let conn = Connection::open_with_flags(path, flags)?;
    #[cfg(test)]
    let conn = crate::store::work_meter::count_steps(conn, path);
    conn.busy_timeout(BUSY_TIMEOUT)?;
    // On macOS, a plain `fsync` leaves the data in the drive's cache.
    conn.pragma_update(None, "fullfsync", true)?;
    conn.pragma_update(None, "cache_size", -cache_kib)?;
    // Without this option, SQLite plans a statement again whenever a bound value might change the plan.
    conn.set_db_config(DbConfig::SQLITE_DBCONFIG_ENABLE_QPSG, true)?;
    conn.set_prepared_statement_cache_capacity(STATEMENT_CACHE_SIZE);
    Ok(conn)
}

/// Removes the index's file and the files that SQLite keeps beside it.
pub(super) fn remove(path: &Path) -> io::Result<()> {
    for end in ["", "-wal", "-shm", "-journal"] {
        let mut file = path.as_os_str().to_owned();
        file.push(end);
        match fs::remove_file(PathBuf::from(file)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
            Ok(()) | Err(_) => {}
        }
    }
    Ok(())
}

/// Returns the last indexed `seq` of each origin.
pub(super) fn progress(conn: &Connection) -> Result<BTreeMap<Oid, i64>, IndexError> {
    let mut select = conn.prepare("SELECT oid, seq FROM progress")?;
    let rows = select.query_map([], |row| Ok((row.get(0)?, row.get(1)?)))?;
    Ok(rows.collect::<Result<_, _>>()?)
}

/// Returns whether the index was built from this log, and uses the same numeric ids for rooms and origins as the log.
/// Logged events keep their time and nonce, so of each origin's events only the last indexed one needs to be compared.
fn matches_log(conn: &Connection, log: &Reader) -> Result<bool, IndexError> {
    let mut select = conn.prepare("SELECT oid, name, seq, ts, uid, nonce FROM progress")?;
    let mut rows = select.query([])?;
    while let Some(row) = rows.next()? {
        let oid: Oid = row.get(0)?;
        let indexed: (String, i64, String, String) =
            (row.get(1)?, row.get(3)?, row.get(4)?, row.get(5)?);
        let logged = log
            .conn()
            .prepare_cached(
                "SELECT o.name, e.ts, e.uid, e.nonce FROM events e JOIN origins o ON o.oid = e.oid
                 WHERE e.oid = ?1 AND e.seq = ?2",
            )
            .and_then(|mut select| {
                let seq: i64 = row.get(2)?;
                select
                    .query_row((oid, seq), |row| {
                        Ok((row.get(0)?, row.get(1)?, row.get(2)?, row.get(3)?))
                    })
                    .optional()
            })
            .map_err(StoreError::from)?;
        if logged != Some(indexed) {
            return Ok(false);
        }
    }
    let mut select = conn.prepare("SELECT rid, key FROM rooms")?;
    let mut rows = select.query([])?;
    while let Some(row) = rows.next()? {
        let rid: Rid = row.get(0)?;
        let Ok(key) = RoomKey::from_stored(&row.get::<_, String>(1)?) else {
            return Ok(false);
        };
        if log.rid(&key)? != Some(rid) {
            return Ok(false);
        }
    }
    Ok(true)
}
