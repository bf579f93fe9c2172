//! Updates the search index from the event log in batches. Each batch reads one snapshot of the log and writes one
//! transaction to the index. The transaction also records the last indexed event of each origin. For an event that
//! creates or changes a message, the indexer indexes the message's current state. So the order of events does not
//! matter, and indexing an event twice does no harm. Messages that vanish without an event are in the log's list of removed
//! messages.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use chat_protocol::limits::QUERY_PREFIX_CHARS_MIN;
use chat_protocol::{MessageId, Origin, RoomKey, Seq, UserName, VersionVector};
use rusqlite::{Connection, OptionalExtension};

use super::index_file::{self, IndexError};
use super::leftovers::remove_leftovers;
use super::merging::{self, MergeNeed};
use super::row_ids::id_ranges;
use super::wiping::WipingConnection;
use super::words::{self, words};
use crate::store::error::StoreError;
use crate::store::reading::current_message::MESSAGE_JOINS;
use crate::store::reading::reader::Reader;
use crate::store::tables::event_rows::{StoredPosition, kind};
use crate::store::tables::interner::{Oid, Rid, all_oids};

/// Greatest number of events that one transaction adds to the index, which takes about a second. Only an index that is
/// far behind gets so many, and smaller transactions would write the same pages more often.
const BATCH_EVENTS_MAX: usize = 16 * 1024;

/// Maximum edits and deletions, and maximum removed messages, of one transaction. Each can take a few milliseconds.
const BATCH_CHANGES_MAX: usize = 1024;
const BATCH_REMOVED_MAX: usize = 128;

/// The table `terms` lists words for searches by prefix. The indexer caches the words that it has written there, so
/// that it does not write them again. It clears the cache when the cache exceeds this many words.
const TERMS_REMEMBERED_MAX: usize = 64 * 1024;

/// The table `terms`, which lists words for searches by prefix, has only words with at least this many characters.
/// Searches for shorter prefixes use SQLite's own prefix index.
pub(super) const TERM_CHARS_MIN: usize = QUERY_PREFIX_CHARS_MIN + 2;

/// The search index, open for writing. `progress` holds the last indexed `seq` of each origin. `terms` caches words
/// that are already in the table `terms`, so that the indexer does not write them again.
pub(super) struct Index {
    pub(super) file: WipingConnection,
    progress: BTreeMap<Oid, i64>,
    /// How many of the log's removed messages have left the index.
    removed: i64,
    terms: HashSet<String>,
    pub(super) is_catching_up: bool,
    pub(super) merge_need: MergeNeed,
}

/// The outcome of [`Index::index_next`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    Complete,
    /// The batch was full.
    Behind,
    /// So many messages were removed that the index has to be rebuilt.
    Outdated,
}

/// The data that the index stores for a message.
struct Doc {
    rid: Rid,
    /// The words, with spaces between them. The first ones are tags, which stand for the author, the room, and the
    /// participants of a direct conversation. A search adds tags to its query to filter by person or room.
    words: String,
}

/// The content of one transaction that updates the index: the number of events that it covers, and the rows that it
/// writes for them.
#[derive(Default)]
struct IndexBatch {
    events: usize,
    /// The edits and deletions among the events.
    changes: usize,
    removed: usize,
    /// The messages to write; `None` deletes a message from the index. The key is the message's position in the log:
    /// `(ts, oid, seq)`.
    docs: BTreeMap<(i64, Oid, i64), Option<Doc>>,
    rooms: BTreeMap<Rid, String>,
    origins: Vec<OriginProgress>,
}

/// The last indexed event of one origin, as the index records it. The indexer looks for this event in the log when it
/// opens the index. If the event is missing, the index was built from a different log and is rebuilt.
struct OriginProgress {
    oid: Oid,
    origin: Origin,
    seq: i64,
    ts: i64,
    uid: String,
    nonce: String,
}

impl Index {
    /// Opens the index. If it is missing, damaged, outdated or made from another log, replaces it with an empty one.
    pub(super) fn open(path: &std::path::Path, log: &Reader) -> Result<Index, IndexError> {
        let conn = log.in_snapshot(|log| Ok(index_file::open_writer(path, log)))??;
        Ok(Index {
            progress: index_file::progress(&conn)?,
            removed: conn.query_row("SELECT removed FROM state", [], |row| row.get(0))?,
            file: WipingConnection::new(conn, path)?,
            terms: HashSet::new(),
            is_catching_up: false,
            merge_need: MergeNeed::Possible,
        })
    }

    /// Returns the version vector of the indexed events.
    pub(super) fn version_vector(&self, log: &Reader) -> Result<VersionVector, StoreError> {
        let places = self.progress.iter();
        places
            .map(|(oid, seq)| Ok((log.origin(*oid)?, *seq as Seq)))
            .collect()
    }

    /// Returns whether the index still has messages that have left the log.
    pub(super) fn has_removed_messages(&self, log: &Reader) -> Result<bool, StoreError> {
        Ok(log.removed_count()? != self.removed)
    }

    /// Indexes the next changes of the log.
    pub(super) fn index_next(&mut self, log: &Reader) -> Result<Step, IndexError> {
        let Some(batch) = log.in_snapshot(|log| self.read_batch(log))? else {
            return Ok(Step::Outdated);
        };
        if batch.events + batch.removed == 0 {
            return Ok(Step::Complete);
        }
        if self.terms.len() > TERMS_REMEMBERED_MAX {
            self.terms.clear();
        }
        let written = self
            .file
            .write(|conn| write_batch(conn, &batch, &mut self.terms));
        // The table has lost the terms of a failed transaction.
        written.inspect_err(|_| self.terms.clear())?;
        self.merge_need = MergeNeed::Possible;
        self.progress
            .extend(batch.origins.iter().map(|read| (read.oid, read.seq)));
        self.removed += batch.removed as i64;
        let is_full = batch.events == BATCH_EVENTS_MAX
            || batch.changes == BATCH_CHANGES_MAX
            || batch.removed == BATCH_REMOVED_MAX;
        Ok(if is_full {
            Step::Behind
        } else {
            Step::Complete
        })
    }

    /// Does the next step of a merge, if one is needed.
    pub(super) fn merge_next(&mut self) -> Result<(), IndexError> {
        self.merge_need = self.file.write(merging::merge_step)?;
        Ok(())
    }

    /// The newest logs come first, so that a rebuilt index soon has the messages for which people search most. A node that
    /// catches up follows the time instead, because rows that are appended write far fewer pages.
    fn logs_in_order(&self, log: &Reader) -> Result<Vec<Oid>, StoreError> {
        let mut select = log
            .conn()
            .prepare_cached("SELECT ts FROM events WHERE oid = ?1 AND seq = ?2")?;
        let mut waiting = Vec::new();
        for oid in all_oids(log.conn())? {
            let next = self.progress.get(&oid).map_or(1, |seq| seq + 1);
            let ts: Option<i64> = select.query_row((oid, next), |row| row.get(0)).optional()?;
            waiting.extend(ts.map(|ts| (if self.is_catching_up { ts } else { -ts }, oid)));
        }
        waiting.sort_unstable();
        Ok(waiting.into_iter().map(|(_, oid)| oid).collect())
    }

    fn read_batch(&self, log: &Reader) -> Result<Option<IndexBatch>, StoreError> {
        let Some(removed) = log.removed_after(self.removed, BATCH_REMOVED_MAX)? else {
            return Ok(None);
        };
        let mut batch = IndexBatch {
            removed: removed.len(),
            docs: removed
                .iter()
                .map(|at| ((at.ts, at.oid, at.seq), None))
                .collect(),
            ..IndexBatch::default()
        };
        for oid in self.logs_in_order(log)? {
            let after = self.progress.get(&oid).copied().unwrap_or(0);
            read_origin(log, oid, after, &mut batch)?;
        }
        Ok(Some(batch))
    }
}

fn read_origin(
    log: &Reader,
    oid: Oid,
    after: i64,
    batch: &mut IndexBatch,
) -> Result<(), StoreError> {
    let mut select = log.conn().prepare_cached(
        "SELECT ts, oid, seq, kind, uid, nonce, target FROM events
         WHERE oid = ?1 AND seq > ?2 ORDER BY seq",
    )?;
    let mut rows = select.query((oid, after))?;
    let mut last = None;
    while batch.events < BATCH_EVENTS_MAX
        && batch.changes < BATCH_CHANGES_MAX
        && let Some(row) = rows.next()?
    {
        batch.events += 1;
        let place = StoredPosition::read(row, 0)?;
        let changed = match row.get::<_, i64>(3)? {
            kind::MESSAGE => Some(place),
            kind::EDIT | kind::DELETE => {
                batch.changes += 1;
                let target: String = row.get(6)?;
                let id = MessageId::parse(&target).map_err(StoreError::damaged("a target"))?;
                log.message_position(&id)?.map(|standing| standing.position)
            }
            _ => None,
        };
        if let Some(place) = changed {
            let doc = read_doc(log, place)?;
            if let Some(doc) = &doc {
                batch.rooms.insert(doc.rid, log.room(doc.rid)?.stored());
            }
            batch.docs.insert((place.ts, place.oid, place.seq), doc);
        }
        last = Some((place, row.get(4)?, row.get(5)?));
    }
    if let Some((place, uid, nonce)) = last {
        batch.origins.push(OriginProgress {
            oid,
            origin: log.origin(oid)?,
            seq: place.seq,
            ts: place.ts,
            uid,
            nonce,
        });
    }
    Ok(())
}

/// Returns what the index should store for the message at this position of the log. Returns `None` if the message is
/// deleted. Also returns `None` for a duplicate: two nodes accepted the same message, and the other copy won.
fn read_doc(log: &Reader, place: StoredPosition) -> Result<Option<Doc>, StoreError> {
    let found: Option<(Rid, String, Option<bool>, String)> = log
        .conn()
        .prepare_cached(&format!(
            "SELECT e.rid, e.name, c.deleted, coalesce(x.text, e.text) FROM events e
             CROSS JOIN timeline t ON t.rid = e.rid AND t.ts = e.ts AND t.oid = e.oid AND t.seq = e.seq
             {MESSAGE_JOINS} WHERE e.oid = ?1 AND e.seq = ?2"
        ))?
        .query_row((place.oid, place.seq), |row| {
            Ok((row.get(0)?, row.get(1)?, row.get(2)?, row.get(3)?))
        })
        .optional()?;
    let Some((rid, name, None | Some(false), text)) = found else {
        return Ok(None);
    };
    let name = UserName::from_stored(&name).map_err(StoreError::damaged("a user's name"))?;
    let mut all = vec![words::writer_tag(name.key().as_str()), words::room_tag(rid)];
    if let RoomKey::Direct(one, other) = log.room(rid)? {
        let sides = BTreeSet::from([one, other]);
        all.extend(sides.iter().map(|uid| words::participant_tag(uid.as_str())));
    }
    all.extend(words(&text));
    Ok(Some(Doc {
        rid,
        words: all.join(" "),
    }))
}

/// Changes `docs` in the order of the row ids, because FTS5 begins a new segment whenever an id is smaller than the last.
/// `terms` are words that the table `terms` has.
fn write_batch(
    conn: &Connection,
    batch: &IndexBatch,
    terms: &mut HashSet<String>,
) -> Result<(), IndexError> {
    let mut obsolete = Vec::new();
    let mut new = Vec::new();
    for (place, doc) in &batch.docs {
        let stored = stored_doc(conn, *place)?;
        let words = doc.as_ref().map(|doc| &doc.words);
        if stored.as_ref().map(|(_, words)| words) != words {
            obsolete.extend(stored);
            new.extend(words.map(|words| (*place, words)));
        }
    }
    if !obsolete.is_empty() {
        obsolete.sort_unstable_by_key(|(id, _)| *id);
        delete_docs(conn, &obsolete, terms)?;
    }
    let mut placed = BTreeMap::new();
    for (place, words) in new {
        placed.extend(insert_place(conn, place, words)?.map(|id| (id, words)));
    }
    for (id, words) in placed {
        conn.prepare_cached("INSERT INTO docs (rowid, words) VALUES (?1, ?2)")?
            .execute((id, words))?;
        for word in words.split(' ').filter(|word| is_term(word)) {
            if !terms.contains(word) {
                conn.prepare_cached("INSERT OR IGNORE INTO terms (term) VALUES (?1)")?
                    .execute([word])?;
                terms.insert(word.to_owned());
            }
        }
    }
    if batch.removed > 0 {
        conn.prepare_cached("UPDATE state SET removed = removed + ?1")?
            .execute([batch.removed as i64])?;
    }
    for (rid, key) in &batch.rooms {
        conn.prepare_cached("INSERT OR IGNORE INTO rooms (rid, key) VALUES (?1, ?2)")?
            .execute((rid, key))?;
    }
    for read in &batch.origins {
        conn.prepare_cached(
            "INSERT OR REPLACE INTO progress (oid, name, seq, ts, uid, nonce)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
        )?
        .execute((
            read.oid,
            read.origin.as_str(),
            read.seq,
            read.ts,
            &read.uid,
            &read.nonce,
        ))?;
    }
    Ok(())
}

fn is_term(word: &str) -> bool {
    word.chars().nth(TERM_CHARS_MIN - 1).is_some() && !words::is_tag(word)
}

/// Returns the row id and the words of the message, if the index has it.
fn stored_doc(
    conn: &Connection,
    (ts, oid, seq): (i64, Oid, i64),
) -> Result<Option<(i64, String)>, IndexError> {
    let mut select = conn.prepare_cached(
        "SELECT id, words FROM places WHERE id BETWEEN ?1 AND ?2 AND oid = ?3 AND seq = ?4",
    )?;
    for ids in id_ranges(ts..=ts) {
        let found = select.query_row((ids.start(), ids.end(), oid, seq), |row| row.try_into());
        if let Some(doc) = found.optional()? {
            return Ok(Some(doc));
        }
    }
    Ok(None)
}

fn delete_docs(
    conn: &Connection,
    docs: &[(i64, String)],
    terms: &mut HashSet<String>,
) -> Result<(), IndexError> {
    for (id, words) in docs {
        conn.prepare_cached("INSERT INTO docs (docs, rowid, words) VALUES ('delete', ?1, ?2)")?
            .execute((id, words))?;
    }
    // FTS5 would merge a pending deletion with a new row of the same id, and then only hide the former words.
    conn.execute_batch(
        "INSERT INTO docs (docs) VALUES ('flush'); UPDATE state SET needs_wipe = TRUE",
    )?;
    for (id, _) in docs {
        conn.prepare_cached("DELETE FROM places WHERE id = ?1")?
            .execute([id])?;
    }
    let words: BTreeSet<&str> = docs
        .iter()
        .flat_map(|(_, words)| words.split(' '))
        .collect();
    remove_leftovers(conn, &words)?;
    let mut select = conn.prepare_cached("SELECT 1 FROM docs WHERE docs MATCH ?1")?;
    for word in words.into_iter().filter(|word| is_term(word)) {
        if !select.exists([format!("\"{word}\"")])? {
            conn.prepare_cached("DELETE FROM terms WHERE term = ?1")?
                .execute([word])?;
            terms.remove(word);
        }
    }
    Ok(())
}

/// Adds the message to `places`, and returns its row id; `None` if no id is free.
fn insert_place(
    conn: &Connection,
    (ts, oid, seq): (i64, Oid, i64),
    words: &str,
) -> Result<Option<i64>, IndexError> {
    let mut insert = conn.prepare_cached(
        "INSERT OR IGNORE INTO places (id, ts, oid, seq, words) VALUES (?1, ?2, ?3, ?4, ?5)",
    )?;
    for id in id_ranges(ts..=ts).into_iter().flatten() {
        if insert.execute((id, ts, oid, seq, words))? > 0 {
            return Ok(Some(id));
        }
    }
    tracing::warn!(
        ts,
        "more messages of one moment than the index can tell apart"
    );
    Ok(None)
}
