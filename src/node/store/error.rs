//! The store's errors. Their messages are written for chat users and for the operator who starts the node.

use std::path::{Path, PathBuf};

use chat_protocol::{ErrorCode, Refusal};

use super::disk::damage::WAY_OUT;

/// Why the store does not open, or did not carry out a request.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    /// Another process has locked this data folder.
    #[error(
        "the data folder {} is in use by another process: stop that one, or give this node a folder of its own with --data",
        .0.display()
    )]
    InUse(PathBuf),
    /// The node may not write to the data folder.
    #[error("cannot write to the data folder {}: {reason}; make it writable, or name another with --data", path.display())]
    NotWritable {
        /// The folder or file.
        path: PathBuf,
        /// The cause, as the system or the database gives it.
        reason: String,
    },
    /// A newer version has written the database.
    #[error(
        "{} was written by a newer version of this program (schema {found}, this one knows {known}): start that version, or name another folder with --data",
        path.display()
    )]
    Newer {
        /// The folder or file.
        path: PathBuf,
        /// The data format of the file.
        found: i64,
        /// The newest format that this version reads.
        known: i64,
    },
    /// The file is no database of a chat, or is damaged.
    #[error(
        "{} is not a chat database: {reason}; name another folder with --data. If this is the right folder, the file is damaged: {}",
        path.display(),
        WAY_OUT
    )]
    NotALog {
        /// The folder or file.
        path: PathBuf,
        /// The cause, as the system or the database gives it.
        reason: String,
    },
    /// The program was built with this version of SQLite, which can corrupt the database.
    #[error(
        "SQLite {0} is too old, because versions before 3.51.3 can corrupt the database: build with the bundled SQLite"
    )]
    SqliteTooOld(String),

    /// Only the author of a message may edit or delete it.
    #[error("only its author can change a message")]
    Forbidden,
    /// This node does not have the message, or the message is in another room or deleted.
    #[error("there is no such message in this room")]
    NoSuchMessage,
    /// The queue of the store's writer is full, so the event was not stored. To wait for a free slot in the queue, call
    /// [`Store::reserve`](super::Store::reserve).
    #[error("the node is overloaded; send it again")]
    Busy,
    /// The disk is full or fails. The store acknowledged no event of the transaction. But peers may have received some
    /// of the events, so users may still see them later. The next request tries to write again.
    #[error("the node cannot store at the moment: {0}")]
    Unavailable(String),
    /// The search index cannot be written or read. Everything else keeps working.
    #[error("the node cannot search at the moment: {0}")]
    NoSearch(String),
    /// The log contains data that this program never writes, so the file is damaged.
    #[error("the log is damaged: {0}")]
    Damaged(String),
    /// The store has stopped.
    #[error("the store is closed")]
    Closed,
}

impl StoreError {
    /// For `map_err`: turns an I/O error on a path in the data folder into `NotWritable`.
    pub(crate) fn not_writable(path: &Path) -> impl Fn(std::io::Error) -> StoreError {
        let path = path.to_owned();
        move |error| StoreError::NotWritable {
            path: path.clone(),
            reason: error.to_string(),
        }
    }

    /// For `map_err`: turns a failure to parse stored data into `Damaged`. `what` names the data, such as "a nonce".
    pub(super) fn damaged<E: std::fmt::Display>(what: &'static str) -> impl Fn(E) -> StoreError {
        move |error| StoreError::Damaged(format!("{what}: {error}"))
    }
}

impl From<rusqlite::Error> for StoreError {
    fn from(error: rusqlite::Error) -> StoreError {
        use rusqlite::Error::{FromSqlConversionFailure, InvalidColumnType, Utf8Error};
        use rusqlite::ErrorCode::{DatabaseCorrupt, NotADatabase};
        let is_damage = matches!(
            error.sqlite_error_code(),
            Some(DatabaseCorrupt | NotADatabase)
        ) || matches!(
            error,
            FromSqlConversionFailure(..) | InvalidColumnType(..) | Utf8Error(..)
        );
        if is_damage {
            StoreError::Damaged(error.to_string())
        } else {
            StoreError::Unavailable(error.to_string())
        }
    }
}

impl From<StoreError> for Refusal {
    fn from(error: StoreError) -> Refusal {
        let code = match &error {
            StoreError::Forbidden => ErrorCode::Forbidden,
            StoreError::NoSuchMessage => ErrorCode::NoSuchMessage,
            StoreError::Busy
            | StoreError::Unavailable(_)
            | StoreError::NoSearch(_)
            | StoreError::Closed => ErrorCode::Unavailable,
            StoreError::InUse(_)
            | StoreError::NotWritable { .. }
            | StoreError::Newer { .. }
            | StoreError::NotALog { .. }
            | StoreError::SqliteTooOld(_)
            | StoreError::Damaged(_) => ErrorCode::Internal,
        };
        let advice = match error {
            StoreError::Damaged(_) => {
                "; use another node, and tell the operator, who can replace this node's data from another node or a backup"
            }
            _ => "",
        };
        Refusal::new(code, format!("{error}{advice}"))
    }
}
