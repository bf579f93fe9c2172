//! The files in a backup: the table `backup_files` has them in parts.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Read, Write};
use std::path::Path;

use chat_protocol::files::FileKey;
use rusqlite::{Connection, OpenFlags};

use super::file_folder::FileFolder;
use crate::store::error::StoreError;
use crate::store::reading::attachments::Attachments;
use crate::store::reading::reader::Reader;
use crate::store::tables::schema;

/// Bytes of a file in one row, so that a large file needs little memory.
const PART_BYTES: u64 = 1024 * 1024;

/// Says which files a backup has.
#[derive(Debug, Default)]
pub struct SavedFiles {
    pub count: usize,
    pub bytes: u64,
    /// The files that messages link to, and that the backup lacks.
    pub lacking: Vec<FileKey>,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum FilesError {
    #[error(transparent)]
    Log(#[from] StoreError),
    #[error(transparent)]
    Table(#[from] rusqlite::Error),
    #[error("the folder of the files: {0}")]
    Folder(#[from] io::Error),
    #[error("the file {0} is not what its name says")]
    Damaged(String),
}

/// Adds to a copy of the log the files of its messages, and the uploads whose messages may still come.
pub(super) fn add(
    copy: &Path,
    folder: &FileFolder,
    progress: &mut dyn FnMut(f64),
) -> Result<SavedFiles, FilesError> {
    let (linked, waiting) = files_of(copy, folder)?;
    let mut saved = SavedFiles::default();
    if linked.is_empty() && waiting.is_empty() {
        return Ok(saved);
    }
    let mut conn = Connection::open_with_flags(copy, OpenFlags::SQLITE_OPEN_READ_WRITE)?;
    let mut all = conn.transaction()?;
    // The log has the table already if version 0.2.0 has restored it.
    all.execute_batch(
        "DROP TABLE IF EXISTS backup_files;
         CREATE TABLE backup_files (file TEXT NOT NULL, part INTEGER NOT NULL, bytes BLOB NOT NULL,
           PRIMARY KEY (file, part))",
    )?;
    for (done, key) in linked.iter().chain(&waiting).enumerate() {
        progress(done as f64 / (linked.len() + waiting.len()) as f64);
        let one = all.savepoint()?;
        if let Some(file) = folder.open(key)?
            && insert(&one, key, &file)?
        {
            one.commit()?;
            saved.count += 1;
            saved.bytes += key.file.size;
        } else if linked.contains(key) {
            saved.lacking.push(key.clone());
        }
    }
    all.commit()?;
    conn.close().map_err(|(_, error)| error)?;
    Ok(saved)
}

/// Returns the files that messages link to, and those of which the log cannot tell yet.
fn files_of(
    copy: &Path,
    folder: &FileFolder,
) -> Result<(BTreeSet<FileKey>, Vec<FileKey>), FilesError> {
    let log = Reader::new(schema::open_reader(copy)?);
    let linked = BTreeSet::from_iter(log.all_attachments()?);
    let mut waiting = Vec::new();
    for key in folder.list_all()?.0 {
        let is_waiting = !linked.contains(&key)
            && match log.attachments(&key.message)? {
                Attachments::Unknown => !folder.list(&key.message)?.was_sent,
                Attachments::Changing => true,
                Attachments::Deleted | Attachments::Current { .. } => false,
            };
        waiting.extend(is_waiting.then_some(key));
    }
    Ok((linked, waiting))
}

/// Returns whether the file has the size and the hash of its name. An empty file has one empty part.
fn insert(conn: &Connection, key: &FileKey, file: &File) -> Result<bool, FilesError> {
    let mut insert = conn.prepare_cached("INSERT INTO backup_files VALUES (?1, ?2, ?3)")?;
    let mut hasher = blake3::Hasher::new();
    let mut bytes = Vec::new();
    for part in 0..=key.file.size / PART_BYTES {
        bytes.clear();
        file.take(PART_BYTES).read_to_end(&mut bytes)?;
        hasher.update(&bytes);
        insert.execute((key.to_string(), part as i64, &bytes))?;
    }
    Ok(key.file.matches(&hasher))
}

/// Moves the files out of a copy of a backup, which then is a plain log.
pub(super) fn unpack(copy: &Path, folder: &FileFolder) -> Result<(), FilesError> {
    let conn = Connection::open_with_flags(copy, OpenFlags::SQLITE_OPEN_READ_WRITE)?;
    if !conn.table_exists(None, "backup_files")? {
        return Ok(());
    }
    let names: Vec<String> = conn
        .prepare("SELECT DISTINCT file FROM backup_files")?
        .query_map([], |row| row.get(0))?
        .collect::<Result<_, _>>()?;
    for name in names {
        unpack_one(&conn, name, folder)?;
    }
    // A journal would be as large as the files, and a failed restore discards the copy in any case.
    conn.pragma_update(None, "journal_mode", "OFF")?;
    conn.execute_batch("DROP TABLE backup_files; VACUUM")?;
    Ok(conn.close().map_err(|(_, error)| error)?)
}

fn unpack_one(conn: &Connection, name: String, folder: &FileFolder) -> Result<(), FilesError> {
    let mut select =
        conn.prepare_cached("SELECT bytes FROM backup_files WHERE file = ?1 ORDER BY part")?;
    let mut parts = select.query([&name])?;
    let mut draft = folder.draft()?;
    while let Some(part) = parts.next()? {
        draft.write_all(&part.get::<_, Vec<u8>>(0)?)?;
    }
    let key = FileKey::parse(&name).filter(|key| draft.is(&key.file));
    let key = key.ok_or(FilesError::Damaged(name))?;
    Ok(folder.install(draft, &key)?)
}
