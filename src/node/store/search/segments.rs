//! Reads and writes FTS5's list of segments, whose format SQLite describes in `fts5_index.c`.
//!
//! The list begins with the numbers of levels, segments and written pages. A level has the numbers of its merging segments
//! and of all its segments. A segment has its id, its first page and its last page.

use rusqlite::{Connection, OptionalExtension};

use super::index_file::IndexError;

/// The row of `docs_data` that has the list.
const STRUCTURE_ROW: i64 = 10;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SegmentList {
    /// FTS5 counts the changes of its settings in these bytes, which come before the list.
    header: [u8; 4],
    written_pages: usize,
    pub(super) levels: Vec<Level>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Level {
    /// So many of the first segments are being merged into the last segment of the next level.
    pub(super) merging: usize,
    pub(super) segments: Vec<Segment>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Segment {
    pub(super) id: usize,
    first_page: usize,
    last_page: usize,
}

impl SegmentList {
    pub(super) fn read(conn: &Connection) -> Result<SegmentList, IndexError> {
        let bytes = read_block(conn, STRUCTURE_ROW)?.unwrap_or_default();
        SegmentList::parse(&bytes)
            .ok_or_else(|| IndexError::Damaged("its list of segments cannot be read".to_owned()))
    }

    /// Replaces the list. The open transaction must not have changed `docs`.
    pub(super) fn write(&self, conn: &Connection) -> Result<(), IndexError> {
        // A merge of no pages makes FTS5 forget its copy of the list.
        conn.prepare_cached("INSERT INTO docs (docs, rank) VALUES ('merge', 0)")?
            .execute([])?;
        conn.prepare_cached("UPDATE docs_data SET block = ?2 WHERE id = ?1")?
            .execute((STRUCTURE_ROW, self.encode()))?;
        Ok(())
    }

    pub(super) fn segments(&self) -> impl Iterator<Item = &Segment> {
        self.levels.iter().flat_map(|level| &level.segments)
    }

    fn parse(bytes: &[u8]) -> Option<SegmentList> {
        let (header, mut bytes) = bytes.split_first_chunk()?;
        let [level_count, segment_count, written_pages] = take_numbers(&mut bytes)?;
        let mut list = SegmentList {
            header: *header,
            written_pages,
            levels: Vec::new(),
        };
        for _ in 0..level_count {
            let [merging, in_level] = take_numbers(&mut bytes)?;
            let mut segments = Vec::new();
            for _ in 0..in_level {
                let [id, first_page, last_page] = take_numbers(&mut bytes)?;
                segments.push(Segment {
                    id,
                    first_page,
                    last_page,
                });
            }
            list.levels.push(Level { merging, segments });
        }
        (list.segments().count() == segment_count && bytes.is_empty()).then_some(list)
    }

    fn encode(&self) -> Vec<u8> {
        let mut numbers = vec![
            self.levels.len(),
            self.segments().count(),
            self.written_pages,
        ];
        for level in &self.levels {
            numbers.extend([level.merging, level.segments.len()]);
            for segment in &level.segments {
                numbers.extend([segment.id, segment.first_page, segment.last_page]);
            }
        }
        let mut bytes = self.header.to_vec();
        for number in numbers {
            put_number(&mut bytes, number);
        }
        bytes
    }
}

impl Segment {
    pub(super) fn pages(&self) -> usize {
        (self.last_page + 1).saturating_sub(self.first_page)
    }

    /// Returns whether a merge has copied the segment to its end.
    pub(super) fn is_copied(&self) -> bool {
        self.first_page == 0
    }
}

pub(super) fn read_block(conn: &Connection, id: i64) -> Result<Option<Vec<u8>>, IndexError> {
    let mut select = conn.prepare_cached("SELECT block FROM docs_data WHERE id = ?1")?;
    Ok(select.query_row([id], |row| row.get(0)).optional()?)
}

/// Reads SQLite's numbers of variable length: seven bits in each byte, whose highest bit says that another follows.
pub(super) fn take_numbers<const COUNT: usize>(bytes: &mut &[u8]) -> Option<[usize; COUNT]> {
    let mut numbers = [0; COUNT];
    for number in &mut numbers {
        let length = 1 + bytes.iter().position(|byte| byte & 0x80 == 0)?;
        for byte in bytes.split_off(..length)? {
            *number = *number << 7 | usize::from(byte & 0x7f);
        }
    }
    Some(numbers)
}

fn put_number(bytes: &mut Vec<u8>, number: usize) {
    let further_bytes = number.max(1).ilog2() / 7;
    for following in (0..=further_bytes).rev() {
        let bits = (number >> (7 * following) & 0x7f) as u8;
        bytes.push(if following > 0 { bits | 0x80 } else { bits });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_written_number_is_read_again() {
        for number in [0, 1, 127, 128, 16_383, 16_384, 1 << 31] {
            let mut bytes = Vec::new();
            put_number(&mut bytes, number);
            assert_eq!(take_numbers(&mut bytes.as_slice()), Some([number]));
        }
    }
}
