//! Keeps track of the pages that have become unclean, so that a wipe need not search the whole file for them. Only a
//! write makes a page unclean, and each write passes through the write-ahead log.

use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::path::Path;

use rusqlite::Connection;

use super::pages::{clean_pages, looks_unclean, pragma};
use crate::store::disk::wal::{FRAME_HEADER_BYTES, WAL_HEADER_BYTES, frame_count, wal_path};
use crate::store::error::StoreError;

/// A transaction cleans the noted pages once they are this many, so that few are left for a wipe.
const CLEANED_FROM_PAGES: usize = 32;

/// Maximum frames of one read from the write-ahead log.
const FRAMES_READ_MAX: usize = 16;

/// The place in the write-ahead log's header of a number that changes whenever the file begins anew.
/// See <https://www.sqlite.org/fileformat.html#wal_file_format>.
const SALT_AT: u64 = 16;

/// The unclean pages among those that one connection has written. It must be the only one that writes to the file.
pub(in crate::store) struct UncleanPages {
    wal: File,
    frame_bytes: usize,
    salt: [u8; 8],
    frames_read: usize,
    frames_synced: usize,
    /// Whether the last commit could not be read, so that the two numbers may be of an earlier state of the file.
    has_lost_track: bool,
    pages: BTreeSet<u32>,
}

impl UncleanPages {
    pub(in crate::store) fn open(
        conn: &Connection,
        database: &Path,
    ) -> Result<UncleanPages, StoreError> {
        Ok(UncleanPages {
            wal: File::open(wal_path(database)).map_err(unavailable)?,
            frame_bytes: (FRAME_HEADER_BYTES + pragma(conn, "page_size")?) as usize,
            salt: [0; 8],
            frames_read: 0,
            frames_synced: 0,
            has_lost_track: false,
            pages: BTreeSet::new(),
        })
    }

    /// Cleans the noted pages within the open transaction: if they are many, or if a wipe needs it.
    pub(in crate::store) fn clean(&self, conn: &Connection, is_wipe: bool) -> rusqlite::Result<()> {
        if is_wipe || self.pages.len() >= CLEANED_FROM_PAGES {
            clean_pages(conn, self.pages.iter().copied())
        } else {
            Ok(())
        }
    }

    /// Notes the pages of a transaction that called [`UncleanPages::clean`] and has just been committed. This cannot wait,
    /// because the next transaction may overwrite the write-ahead log. After an error, only a scan finds all unclean pages.
    pub(in crate::store) fn note_commit(&mut self, conn: &Connection) -> Result<(), StoreError> {
        if self.pages.len() >= CLEANED_FROM_PAGES {
            // Some of them have no new frame: they were cut off the file, or only looked unclean.
            self.pages.clear();
        }
        self.has_lost_track = true;
        match frame_count(conn)? {
            0 => {}
            frames => self.read_frames(frames).map_err(unavailable)?,
        }
        self.has_lost_track = false;
        Ok(())
    }

    pub(in crate::store) fn note_sync(&mut self) {
        self.frames_synced = self.frames_read;
    }

    /// Returns where the commits since [`UncleanPages::note_sync`] are in the write-ahead log.
    pub(in crate::store) fn unsynced_bytes(&self) -> Range<u64> {
        if self.has_lost_track {
            0..u64::MAX
        } else {
            self.position_of(self.frames_synced)..self.position_of(self.frames_read)
        }
    }

    fn position_of(&self, frame: usize) -> u64 {
        WAL_HEADER_BYTES as u64 + frame as u64 * self.frame_bytes as u64
    }

    fn read_frames(&mut self, frames: usize) -> io::Result<()> {
        let mut salt = [0; 8];
        self.wal.read_exact_at(&mut salt, SALT_AT)?;
        if salt != self.salt {
            self.salt = salt;
            self.frames_read = 0;
            self.frames_synced = 0;
        }
        while self.frames_read < frames {
            let count = FRAMES_READ_MAX.min(frames - self.frames_read);
            let mut bytes = vec![0; count * self.frame_bytes];
            let at = self.position_of(self.frames_read);
            self.wal.read_exact_at(&mut bytes, at)?;
            for frame in bytes.chunks(self.frame_bytes) {
                let (header, page) = frame.split_at(FRAME_HEADER_BYTES as usize);
                let number = u32::from_be_bytes([header[0], header[1], header[2], header[3]]);
                if looks_unclean(page) {
                    self.pages.insert(number);
                } else {
                    self.pages.remove(&number);
                };
            }
            self.frames_read += count;
        }
        Ok(())
    }
}

fn unavailable(error: io::Error) -> StoreError {
    StoreError::Unavailable(format!("the write-ahead log cannot be read: {error}"))
}
