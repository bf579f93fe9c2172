//! Removes what FTS5's option `secure-delete` leaves of a deleted word. There are two such places, both in tables whose
//! format SQLite describes in `fts5_index.c`:
//!
//! - `docs_idx` finds a page by the beginning of the word that was first on it, which can be the whole word. SQLite
//!   3.55 renews that key itself, but an index may have been written by an earlier version.
//! - While segments are merged, one that has been copied to its end keeps its last pages in `docs_data`.

use std::collections::BTreeSet;

use rusqlite::{Connection, OptionalExtension};

use super::index_file::{IndexError, PREFIX_CHARS};
use super::segments::{SegmentList, read_block, take_numbers};

/// The id of a page in `docs_data` has the segment above this many bits, and the page's number in them.
const SEGMENT_SHIFT: u32 = 37;

/// Call this after FTS5 has written the deletion of messages with these words.
pub(super) fn remove_leftovers(
    conn: &Connection,
    words: &BTreeSet<&str>,
) -> Result<(), IndexError> {
    let keys: BTreeSet<Vec<u8>> = words.iter().flat_map(|word| keys_of(word)).collect();
    for segment in SegmentList::read(conn)?.segments() {
        let id = segment.id as i64;
        if segment.is_copied() {
            conn.prepare_cached("DELETE FROM docs_data WHERE id >= ?1 AND id < ?2")?
                .execute((id << SEGMENT_SHIFT, (id + 1) << SEGMENT_SHIFT))?;
            conn.prepare_cached("DELETE FROM docs_idx WHERE segid = ?1")?
                .execute([id])?;
        } else {
            keys.iter()
                .try_for_each(|key| renew_page_key(conn, id, key))?;
        }
    }
    Ok(())
}

/// Returns the keys under which FTS5 has the word: a digit for the index, and the word or its first characters.
fn keys_of(word: &str) -> impl Iterator<Item = Vec<u8>> {
    let lengths = [usize::MAX].into_iter().chain(PREFIX_CHARS);
    ('0'..).zip(lengths).map(|(index, chars)| {
        let key: String = [index]
            .into_iter()
            .chain(word.chars().take(chars))
            .collect();
        key.into_bytes()
    })
}

/// If the segment finds a page by the beginning of the deleted key, lets it use the key that is first on the page now.
fn renew_page_key(conn: &Connection, segment: i64, deleted: &[u8]) -> Result<(), IndexError> {
    let found: Option<(Vec<u8>, i64)> = conn
        .prepare_cached(
            "SELECT CAST(term AS BLOB), pgno / 2 FROM docs_idx
             WHERE segid = ?1 AND term <= ?2 ORDER BY term DESC LIMIT 1",
        )?
        .query_row((segment, deleted), |row| row.try_into())
        .optional()?;
    let Some((key, number)) = found.filter(|(key, _)| !key.is_empty() && deleted.starts_with(key))
    else {
        return Ok(());
    };
    let Some(page) = read_block(conn, (segment << SEGMENT_SHIFT) + number)? else {
        // A merge has moved the page to another segment.
        conn.prepare_cached("DELETE FROM docs_idx WHERE segid = ?1 AND term = ?2")?
            .execute((segment, key))?;
        return Ok(());
    };
    if let Some(first) = first_key(&page).filter(|first| !first.starts_with(&key)) {
        conn.prepare_cached("UPDATE docs_idx SET term = ?3 WHERE segid = ?1 AND term = ?2")?
            .execute((segment, &key, first))?;
    }
    Ok(())
}

/// The third and fourth byte of a page say where its footer begins, and that says where the first key's length stands.
fn first_key(page: &[u8]) -> Option<&[u8]> {
    let footer = u16::from_be_bytes([*page.get(2)?, *page.get(3)?]);
    let [at] = take_numbers(&mut page.get(usize::from(footer)..)?)?;
    let bytes = &mut page.get(at..)?;
    let [length] = take_numbers(bytes)?;
    bytes.get(..length)
}
