//! The SQLite tables of the log, and the functions that open connections to it.

use std::path::Path;
use std::time::Duration;

use rusqlite::config::DbConfig;
use rusqlite::{Connection, OpenFlags};

use super::{mention_index, removed_messages};
use crate::store::disk::wal::WAL_BYTES_KEPT;
use crate::store::error::StoreError;
use crate::store::soft::mark_index;
use crate::store::threads;

/// The version of the tables. If you change a table, increase this number, and let `migrate` upgrade older logs.
pub(super) const SCHEMA_VERSION: i64 = 2;

/// SQLite stores this number in the file's header. The number marks the file as this program's log. Its bytes spell
/// "chat".
const APPLICATION_ID: i64 = 0x6368_6174;

/// The version of a log that contains expired events (see the module `expiry`). Version 3 added the table of facts.
pub(crate) const EXPIRY_VERSION: i64 = 4;

/// The version of a log whose facts have checksums and may be in the short form (see the module `fact_rows`).
pub(super) const CHECKED_FACTS_VERSION: i64 = 5;

/// The program refuses a log with a greater version. Those above 5 come with the fact that requires a version.
pub(crate) const NEWEST_VERSION: i64 = chat_protocol::version::NEWEST_FORMAT as i64;

/// Earlier versions of SQLite can corrupt a write-ahead log.
const SQLITE_VERSION_MIN: i32 = 3_051_003;

/// Timeout for a connection that waits for another connection's lock. Locks are normally released much sooner.
const BUSY_TIMEOUT: Duration = Duration::from_secs(5);

/// How long the writer waits for a lock. The writer waits for readers only to restart the write-ahead log from its
/// beginning. The restart can be retried later, so the timeout is short.
const WRITER_BUSY_TIMEOUT: Duration = Duration::from_millis(250);

/// KiB of pages that a connection caches: 32 MiB for the writer, 4 MiB for each reader.
const WRITER_CACHE_KIB: i64 = 32 * 1024;
const READER_CACHE_KIB: i64 = 4 * 1024;

/// Capacity of each connection's cache of prepared statements. All SQL statements of the store fit into it, so a
/// connection parses each statement only once.
const STATEMENT_CACHE_SIZE: usize = 224;

/// - `meta`: the store's own origin, and the identity of the log's file.
/// - `origins`, `rooms`: a number for each origin (`oid`) and for each room (`rid`). The other tables use these numbers
///   instead of names.
/// - `directs`: the direct conversations of each user.
/// - `events`: every event. `target` is the id of the message that the event changes or replies to. For a topic,
///   `target` is `/` followed by the room's name.
/// - `timeline`: the position (`ts`, `oid`, `seq`) of each message in a room, in order of time. `late` marks messages
///   that arrived more than 5 s after their timestamp, when the room already had newer messages.
/// - `identity`: the position of each message, by the author's id and the nonce. The newest messages may be missing:
///   those whose `seq` is greater than `origins.identified` (see the module `message_id_index`).
/// - `updates`: the position of each edit, deletion, reaction and topic, by the user's id and the nonce.
/// - `changed`: for each message with updates, the position of the latest edit, whether the message is deleted, and the
///   position of its last update. A row can exist before the message itself arrives.
/// - `reactions`: for each message, emoji and user, the user's last reaction. `active` is 0 if the user has removed the
///   reaction.
/// - `topics`: the position of each room's current topic.
/// - `soft_*`: rooms, names and read markers, which nodes exchange outside the log. Each time a row changes, the store
///   gives it the next number `rev`, so that other nodes can request the changes since their last request.
const TABLES: &str = "
CREATE TABLE meta (key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;
CREATE TABLE origins (oid INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE,
  identified INTEGER NOT NULL DEFAULT 0);
CREATE TABLE rooms (rid INTEGER PRIMARY KEY, key TEXT NOT NULL UNIQUE);
CREATE TABLE directs (uid TEXT NOT NULL, rid INTEGER NOT NULL, PRIMARY KEY (uid, rid)) WITHOUT ROWID;
CREATE TABLE events (
  oid INTEGER NOT NULL, seq INTEGER NOT NULL, ts INTEGER NOT NULL, rid INTEGER NOT NULL,
  uid TEXT NOT NULL, name TEXT NOT NULL, nonce TEXT NOT NULL,
  kind INTEGER NOT NULL, target TEXT, text TEXT, active INTEGER,
  PRIMARY KEY (oid, seq)) WITHOUT ROWID;
CREATE INDEX events_by_room ON events (rid, oid, seq, kind);
CREATE TABLE timeline (
  rid INTEGER NOT NULL, ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL,
  late INTEGER NOT NULL,
  PRIMARY KEY (rid, ts, oid, seq)) WITHOUT ROWID;
CREATE TABLE identity (
  uid TEXT NOT NULL, nonce TEXT NOT NULL,
  rid INTEGER NOT NULL, ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL,
  PRIMARY KEY (uid, nonce)) WITHOUT ROWID;
CREATE TABLE updates (
  uid TEXT NOT NULL, nonce TEXT NOT NULL,
  ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL, target TEXT NOT NULL,
  PRIMARY KEY (uid, nonce)) WITHOUT ROWID;
CREATE INDEX updates_by_target ON updates (target);
CREATE TABLE changed (
  uid TEXT NOT NULL, nonce TEXT NOT NULL,
  edit_ts INTEGER, edit_oid INTEGER, edit_seq INTEGER, deleted INTEGER NOT NULL,
  last_ts INTEGER NOT NULL, last_oid INTEGER NOT NULL, last_seq INTEGER NOT NULL,
  PRIMARY KEY (uid, nonce)) WITHOUT ROWID;
CREATE TABLE reactions (
  uid TEXT NOT NULL, nonce TEXT NOT NULL, emoji TEXT NOT NULL, by TEXT NOT NULL,
  name TEXT NOT NULL, active INTEGER NOT NULL,
  ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL,
  PRIMARY KEY (uid, nonce, emoji, by)) WITHOUT ROWID;
CREATE TABLE topics (
  rid INTEGER PRIMARY KEY, ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL);
CREATE TABLE soft_rooms (rid INTEGER PRIMARY KEY, rev INTEGER NOT NULL UNIQUE);
CREATE TABLE soft_users (
  uid TEXT PRIMARY KEY, name TEXT NOT NULL, key TEXT NOT NULL,
  claimed_at INTEGER NOT NULL, last_seen INTEGER NOT NULL, rev INTEGER NOT NULL UNIQUE) WITHOUT ROWID;
CREATE INDEX soft_users_by_key ON soft_users (key);
CREATE TABLE soft_reads (
  uid TEXT NOT NULL, rid INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL,
  rev INTEGER NOT NULL UNIQUE,
  PRIMARY KEY (uid, rid, oid)) WITHOUT ROWID;
";

/// The replies to each message, its edits that still have a text, the pins, the users with a read marker in each room, and the open alerts.
/// SQLite keeps these indexes up to date for older programs too, so they need no version.
const LATER_INDEXES: &str = "
CREATE INDEX IF NOT EXISTS replies ON events (target) WHERE kind = 0 AND target IS NOT NULL;
CREATE INDEX IF NOT EXISTS unerased_edits ON events (target) WHERE kind = 1 AND text <> ' ';
CREATE INDEX IF NOT EXISTS pins ON reactions (emoji) WHERE emoji = '📌' AND active;
CREATE INDEX IF NOT EXISTS readers ON soft_reads (rid);
CREATE INDEX IF NOT EXISTS open_alerts ON soft_reads (uid) WHERE substr(uid, 1, 2) = '0a' AND length(uid) = 32 AND seq < 1 << 60;
";

/// Opens the log for the writer's thread, and creates or upgrades its tables.
///
/// # Errors
/// `SqliteTooOld`, `NotALog`, `Newer`, `Unavailable`.
pub(crate) fn open_writer(path: &Path) -> Result<Connection, StoreError> {
    if rusqlite::version_number() < SQLITE_VERSION_MIN {
        return Err(StoreError::SqliteTooOld(rusqlite::version().to_owned()));
    }
    let conn = open(path)?;
    check_or_create(&conn, path)?;
    conn.pragma_update(None, "secure_delete", true)?;
    // Older programs ignore these tables, so they need no version either. The threads come first, because the mention
    // index removes the trace of version 0.3.0.
    let tables = [
        threads::TABLES,
        mention_index::TABLE,
        removed_messages::TABLE,
        mark_index::TABLE,
    ]
    .concat();
    conn.execute_batch(&format!("BEGIN; {LATER_INDEXES} {tables} COMMIT;"))?;
    conn.pragma_update(None, "synchronous", "FULL")?;
    conn.pragma_update(None, "cache_size", -WRITER_CACHE_KIB)?;
    conn.pragma_update(None, "journal_size_limit", WAL_BYTES_KEPT)?;
    conn.busy_timeout(WRITER_BUSY_TIMEOUT)?;
    // Turns off SQLite's own checkpoints, because the `wal` module runs them.
    conn.pragma_update(None, "wal_autocheckpoint", 0)?;
    let full: i64 = conn.pragma_query_value(None, "synchronous", |row| row.get(0))?;
    let journal: String = conn.pragma_query_value(None, "journal_mode", |row| row.get(0))?;
    if full != 2 || journal != "wal" {
        return Err(StoreError::Unavailable(format!(
            "SQLite would not write durably (synchronous={full}, journal_mode={journal})"
        )));
    }
    Ok(conn)
}

/// Opens the log for reading only.
///
/// # Errors
/// `Unavailable`.
pub(crate) fn open_reader(path: &Path) -> Result<Connection, StoreError> {
    let conn = open(path)?;
    conn.pragma_update(None, "query_only", true)?;
    conn.pragma_update(None, "cache_size", -READER_CACHE_KIB)?;
    Ok(conn)
}

/// Opens the connection that runs checkpoints. A checkpoint copies SQLite's write-ahead log into the database file.
///
/// # Errors
/// `Unavailable`.
pub(crate) fn open_checkpointer(path: &Path) -> Result<Connection, StoreError> {
    let conn = open(path)?;
    conn.pragma_update(None, "synchronous", "FULL")?;
    Ok(conn)
}

fn open(path: &Path) -> Result<Connection, StoreError> {
    let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let conn = Connection::open_with_flags(path, flags)?;
    #[cfg(test)]
    let conn = crate::store::work_meter::count_steps(conn, path);
    conn.busy_timeout(BUSY_TIMEOUT)?;
    // On macOS, a plain `fsync` leaves the data in the drive's cache.
    conn.pragma_update(None, "fullfsync", true)?;
    // Without this option, SQLite parses and plans a statement again whenever a bound value might change the plan.
    conn.set_db_config(DbConfig::SQLITE_DBCONFIG_ENABLE_QPSG, true)?;
    conn.set_prepared_statement_cache_capacity(STATEMENT_CACHE_SIZE);
    Ok(conn)
}

/// Raises the log's version, so that programs that cannot read its new content refuse it. Never lowers the version.
pub(crate) fn raise_version(conn: &Connection, version: i64) -> Result<(), StoreError> {
    let current: i64 = conn.pragma_query_value(None, "user_version", |row| row.get(0))?;
    if current < version {
        conn.pragma_update(None, "user_version", version)?;
    }
    Ok(())
}

/// Upgrades the tables from version 1 by adding the column `origins.identified`. This column holds the `seq` up to
/// which the table `identity` lists all messages of an origin. In version 1 that table is always complete, so the
/// column starts at each origin's last `seq`.
fn migrate(conn: &Connection) -> Result<(), StoreError> {
    conn.execute_batch(&format!(
        "BEGIN IMMEDIATE;
         ALTER TABLE origins ADD COLUMN identified INTEGER NOT NULL DEFAULT 0;
         UPDATE origins SET identified =
           coalesce((SELECT max(seq) FROM events e WHERE e.oid = origins.oid), 0);
         PRAGMA user_version = {SCHEMA_VERSION}; COMMIT;"
    ))?;
    Ok(())
}

fn check_or_create(conn: &Connection, path: &Path) -> Result<(), StoreError> {
    let number = |name: &str| -> Result<i64, StoreError> {
        conn.pragma_query_value(None, name, |row| row.get(0))
            .map_err(|error| match error.sqlite_error_code() {
                Some(rusqlite::ErrorCode::NotADatabase | rusqlite::ErrorCode::DatabaseCorrupt) => {
                    StoreError::NotALog {
                        path: path.to_owned(),
                        reason: error.to_string(),
                    }
                }
                Some(_) | None => error.into(),
            })
    };
    let version = number("user_version")?;
    let application = number("application_id")?;
    let tables: i64 = conn.query_row("SELECT count(*) FROM sqlite_schema", [], |row| row.get(0))?;
    if version > NEWEST_VERSION {
        return Err(StoreError::Newer {
            path: path.to_owned(),
            found: version,
            known: NEWEST_VERSION,
        });
    }
    if tables > 0 && (application != APPLICATION_ID || version < 1) {
        return Err(StoreError::NotALog {
            path: path.to_owned(),
            reason: "it is another program's database".to_owned(),
        });
    }
    // The journal mode must be set before the tables are created. Otherwise a crash in between could leave tables in a
    // file without a write-ahead log.
    conn.pragma_update(None, "journal_mode", "WAL")?;
    if tables == 0 {
        conn.execute_batch(&format!(
            "BEGIN IMMEDIATE; {TABLES}
             PRAGMA application_id = {APPLICATION_ID}; PRAGMA user_version = {SCHEMA_VERSION}; COMMIT;"
        ))?;
    } else if version < SCHEMA_VERSION {
        migrate(conn)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commits_and_checkpoints_ask_macos_to_flush_the_cache_of_the_drive() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("log");
        std::fs::write(&path, "").unwrap();
        for conn in [open_writer(&path), open_checkpointer(&path)] {
            let is_on = conn
                .unwrap()
                .pragma_query_value(None, "fullfsync", |row| row.get(0));
            assert_eq!(is_on, Ok(true));
        }
    }
}
