//! Merges the segments of the index in small steps, and only with segments of a similar size.
//!
//! FTS5 merges a level once it has eight segments, and puts segments into levels by how often they were merged. So the large
//! segments of a build would share a level with those of single messages, and be written again with them. This module puts
//! each segment into the level of its size instead. That changes their order, by which FTS5 decides between two entries for the
//! same word and row. There are no such pairs, because `secure-delete` removes an entry where it stands.

use rusqlite::Connection;

use super::index_file::IndexError;
use super::segments::SegmentList;

/// A level is merged once it has this many segments.
const LEVEL_SEGMENTS: usize = 8;

/// A step writes about so many pages of 4 KiB.
const STEP_PAGES: i64 = 256;

/// With more segments, merging comes before new messages. The levels of 4 GiB hold fewer once they are merged.
const SEGMENTS_MAX: usize = 64;

/// FTS5 merges a level with this many segments in one transaction, which needs twice its size again.
const CRISIS_SEGMENTS: usize = 500;

/// How much merging is left.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MergeNeed {
    None,
    /// The next step shows whether there is any.
    Possible,
    /// The segments have come faster than they were merged.
    Urgent,
}

/// Leaves all merging of a new index to [`merge_step`].
pub(super) fn settings() -> String {
    format!(
        "INSERT INTO docs (docs, rank) VALUES
           ('automerge', 0), ('usermerge', {LEVEL_SEGMENTS}), ('crisismerge', {CRISIS_SEGMENTS});"
    )
}

/// Call this in a transaction of its own.
pub(super) fn merge_step(conn: &Connection) -> Result<MergeNeed, IndexError> {
    let list = SegmentList::read(conn)?;
    let sorted = sorted_by_size(list.clone());
    if sorted != list {
        sorted.write(conn)?;
    }
    let before = conn.total_changes();
    conn.prepare_cached("INSERT INTO docs (docs, rank) VALUES ('merge', ?1)")?
        .execute([STEP_PAGES])?;
    // The command itself counts as one change.
    let has_merged = conn.total_changes() - before > 1;
    Ok(if !has_merged {
        MergeNeed::None
    } else if list.segments().count() > SEGMENTS_MAX {
        MergeNeed::Urgent
    } else {
        MergeNeed::Possible
    })
}

/// The inputs of an unfinished merge stay first in their level, and its output stays last in the next one.
fn sorted_by_size(mut list: SegmentList) -> SegmentList {
    let mut movable = Vec::new();
    let mut outputs = Vec::new();
    let mut has_output = false;
    for level in &mut list.levels {
        outputs.push(level.segments.pop_if(|_| has_output));
        movable.extend(
            level
                .segments
                .drain(level.merging.min(level.segments.len())..),
        );
        has_output = level.merging > 0;
    }
    for segment in movable {
        let level = level_of(segment.pages());
        if list.levels.len() <= level {
            list.levels.resize_with(level + 1, Default::default);
        }
        list.levels[level].segments.push(segment);
    }
    for (level, output) in list.levels.iter_mut().zip(outputs) {
        level.segments.extend(output);
    }
    list
}

/// Level 0 is for single pages, and the next ones begin at 2, 16, 128 and 1,024 pages.
fn level_of(pages: usize) -> usize {
    let above_first = (pages / 2).checked_ilog(LEVEL_SEGMENTS);
    above_first.map_or(0, |level| level as usize + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn empty_index() -> Connection {
        let conn = Connection::open_in_memory().unwrap();
        conn.execute_batch("CREATE VIRTUAL TABLE docs USING fts5(text, content = '')")
            .unwrap();
        conn.execute_batch(&settings()).unwrap();
        conn
    }

    /// A thousand texts have about 30 pages.
    fn add_batch(conn: &Connection, texts: usize) {
        let insert = format!(
            "WITH RECURSIVE n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < {texts})
             INSERT INTO docs (text) SELECT 'all ' || hex(randomblob(60)) FROM n"
        );
        conn.execute_batch(&insert).unwrap();
    }

    fn merge_all(conn: &Connection) {
        while merge_step(conn).unwrap() != MergeNeed::None {}
    }

    fn count(conn: &Connection, select: &str) -> i64 {
        conn.query_row(select, [], |row| row.get(0)).unwrap()
    }

    fn count_texts(conn: &Connection) -> i64 {
        count(conn, "SELECT count(*) FROM docs WHERE docs MATCH 'all'")
    }

    #[test]
    fn small_batches_after_large_ones_are_merged_without_rewriting_those() {
        let conn = empty_index();
        for _ in 0..3 {
            add_batch(&conn, 5_000);
        }
        let large = Vec::from_iter(SegmentList::read(&conn).unwrap().segments().copied());
        for _ in 0..100 {
            add_batch(&conn, 1);
            // A query makes FTS5 keep a copy of the list of segments.
            assert!(count_texts(&conn) > 15_000);
            merge_all(&conn);
        }
        let list = SegmentList::read(&conn).unwrap();
        let segments = Vec::from_iter(list.segments().copied());
        assert!(large.iter().all(|segment| segments.contains(segment)));
        assert!(segments.len() < 24, "{list:?}");
    }

    #[test]
    fn a_large_merge_goes_on_in_small_steps_between_new_batches() {
        let conn = empty_index();
        for _ in 0..LEVEL_SEGMENTS {
            add_batch(&conn, 5_000);
        }
        let mut steps = 0;
        loop {
            conn.execute_batch("CREATE TEMP TABLE old AS SELECT id FROM docs_data")
                .unwrap();
            if merge_step(&conn).unwrap() == MergeNeed::None {
                break;
            }
            add_batch(&conn, 1_000);
            let new = count(&conn, "SELECT count(*) FROM docs_data WHERE id NOT IN old");
            assert!(new < 2 * STEP_PAGES, "{new}");
            conn.execute_batch("DROP TABLE old").unwrap();
            steps += 1;
        }
        assert!(steps > 3, "{steps}");
        assert_eq!(count_texts(&conn), 40_000 + 1_000 * steps);
        conn.execute_batch("INSERT INTO docs (docs) VALUES ('integrity-check')")
            .unwrap();
    }

    #[test]
    fn merging_is_urgent_once_the_segments_pile_up() {
        for (batches, need) in [
            (SEGMENTS_MAX, MergeNeed::Possible),
            (SEGMENTS_MAX + 1, MergeNeed::Urgent),
        ] {
            let conn = empty_index();
            for _ in 0..batches {
                add_batch(&conn, 1);
            }
            assert_eq!(merge_step(&conn).unwrap(), need);
        }
    }
}
