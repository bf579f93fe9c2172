//! Removes what FTS5's option `secure-delete` leaves of a deleted word. There are two such places, both in tables whose
//! format SQLite describes in `fts5_index.c`:
//!
//! - `docs_idx` finds a page by the beginning of the word that was first on it, which can be the whole word. SQLite
//!   3.55 renews that key itself, but an index may have been written by an earlier version.
//! - While segments are merged, one that has been copied to its end keeps its last pages in `docs_data`.

use std::collections::BTreeSet;

use rusqlite::{Connection, OptionalExtension};

use super::index_file::{IndexError, PREFIX_CHARS};

/// The row of `docs_data` that lists the segments. The list follows a counter of this many bytes.
const STRUCTURE_ROW: i64 = 10;
const STRUCTURE_HEADER_BYTES: usize = 4;

/// The id of a page in `docs_data` has the segment above this many bits, and the page's number in them.
const SEGMENT_SHIFT: u32 = 37;

struct Segment {
    id: i64,
    is_copied: bool,
}

/// Call this after FTS5 has written the deletion of messages with these words.
pub(super) fn remove_leftovers(
    conn: &Connection,
    words: &BTreeSet<&str>,
) -> Result<(), IndexError> {
    let keys: BTreeSet<Vec<u8>> = words.iter().flat_map(|word| keys_of(word)).collect();
    let structure = read_block(conn, STRUCTURE_ROW)?.unwrap_or_default();
    let segments = segments(&structure)
        .ok_or_else(|| IndexError::Damaged("its list of segments cannot be read".to_owned()))?;
    for Segment { id, is_copied } in segments {
        if is_copied {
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

fn read_block(conn: &Connection, id: i64) -> Result<Option<Vec<u8>>, IndexError> {
    let mut select = conn.prepare_cached("SELECT block FROM docs_data WHERE id = ?1")?;
    Ok(select.query_row([id], |row| row.get(0)).optional()?)
}

/// The list begins with the numbers of levels, segments and written pages. A level has the numbers of its merging segments
/// and of all its segments. A segment has its id, its first page and its last page.
fn segments(structure: &[u8]) -> Option<Vec<Segment>> {
    let bytes = &mut structure.get(STRUCTURE_HEADER_BYTES..)?;
    let [levels, count, _] = take_numbers(bytes)?;
    let mut segments = Vec::new();
    for _ in 0..levels {
        let [_, in_level] = take_numbers(bytes)?;
        for _ in 0..in_level {
            let [id, first_page, _] = take_numbers(bytes)?;
            segments.push(Segment {
                id: id as i64,
                is_copied: first_page == 0,
            });
        }
    }
    (segments.len() == count && bytes.is_empty()).then_some(segments)
}

/// The third and fourth byte of a page say where its footer begins, and that says where the first key's length stands.
fn first_key(page: &[u8]) -> Option<&[u8]> {
    let footer = u16::from_be_bytes([*page.get(2)?, *page.get(3)?]);
    let [at] = take_numbers(&mut page.get(usize::from(footer)..)?)?;
    let bytes = &mut page.get(at..)?;
    let [length] = take_numbers(bytes)?;
    bytes.get(..length)
}

/// Reads SQLite's numbers of variable length: seven bits in each byte, whose highest bit says that another follows.
fn take_numbers<const COUNT: usize>(bytes: &mut &[u8]) -> Option<[usize; COUNT]> {
    let mut numbers = [0; COUNT];
    for number in &mut numbers {
        let length = 1 + bytes.iter().position(|byte| byte & 0x80 == 0)?;
        for byte in bytes.split_off(..length)? {
            *number = *number << 7 | usize::from(byte & 0x7f);
        }
    }
    Some(numbers)
}
