//! Opens connections to the log, and checks its format. The module `migrations` defines the tables.

use std::path::Path;
use std::time::Duration;

use rusqlite::config::DbConfig;
use rusqlite::{Connection, OpenFlags};

use crate::store::disk::wal::WAL_BYTES_KEPT;
use crate::store::error::StoreError;
use crate::store::migrations;

/// SQLite stores this number in the file's header. The number marks the file as this program's log. Its bytes spell
/// "chat".
const APPLICATION_ID: i64 = 0x6368_6174;

/// The program refuses a log with a greater format. A fact that requires a later program raises the format.
pub(crate) const NEWEST_VERSION: i64 = chat_protocol::version::NEWEST_FORMAT as i64;

/// The value of `PRAGMA auto_vacuum` with which a file can shrink step by step.
pub(in crate::store) const INCREMENTAL_VACUUM: i64 = 2;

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

/// Opens the log for the writer's thread, and creates or upgrades its tables.
///
/// # Errors
/// `SqliteTooOld`, `NotALog`, `Newer`, `Unavailable`.
pub(crate) fn open_writer(path: &Path) -> Result<Connection, StoreError> {
    if rusqlite::version_number() < SQLITE_VERSION_MIN {
        return Err(StoreError::SqliteTooOld(rusqlite::version().to_owned()));
    }
    let conn = open(path)?;
    check_and_prepare(&conn, path)?;
    conn.pragma_update(None, "secure_delete", true)?;
    migrations::run(&conn)?;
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
    migrations::rewrite_if_needed(&conn);
    // Once a statement's journal has outgrown 64 KiB, SQLite would write those of the whole transaction to a file.
    conn.pragma_update(None, "temp_store", "MEMORY")?;
    Ok(conn)
}

/// Rewrites the writer's database. The copy is too large for the memory, so it goes to a temporary file.
pub(in crate::store) fn vacuum(conn: &Connection) -> Result<(), StoreError> {
    conn.pragma_update(None, "temp_store", "FILE")?;
    let result = conn.execute_batch("VACUUM");
    conn.pragma_update(None, "temp_store", "MEMORY")?;
    Ok(result?)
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

/// Refuses a file that this program must not change, and sets the options that SQLite keeps in the file's header.
fn check_and_prepare(conn: &Connection, path: &Path) -> Result<(), StoreError> {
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
    if tables == 0 {
        conn.pragma_update(None, "auto_vacuum", INCREMENTAL_VACUUM)?;
        conn.pragma_update(None, "application_id", APPLICATION_ID)?;
    }
    // The journal mode must be set before the tables are created. Otherwise a crash in between could leave tables in a
    // file without a write-ahead log.
    conn.pragma_update(None, "journal_mode", "WAL")?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_writer_keeps_the_journals_of_statements_in_memory_also_after_a_rewrite() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("log");
        std::fs::write(&path, "").unwrap();
        let conn = open_writer(&path).unwrap();
        let is_in_memory =
            || conn.pragma_query_value(None, "temp_store", |row| row.get(0)) == Ok(2);
        assert!(is_in_memory());
        vacuum(&conn).unwrap();
        assert!(is_in_memory());
    }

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
