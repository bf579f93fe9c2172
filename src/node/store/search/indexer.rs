//! Updates the search index from the event log in batches. Each batch reads one snapshot of the log and writes one
//! transaction to the index. The transaction also records the last indexed event of each origin. For an event that
//! creates or changes a message, the indexer indexes the message's current state. So the order of events does not
//! matter, and indexing an event twice does no harm.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::time::Duration;

use chat_protocol::limits::QUERY_PREFIX_CHARS_MIN;
use chat_protocol::{
    MessageId, Origin, RoomKey, RoomKeyExt, Seq, UserName, UserNameExt, VersionVector,
};
use rusqlite::{Connection, OptionalExtension, Transaction, TransactionBehavior};

use super::index_file::{self, IDS_PER_TS, IndexError, first_id_at};
use super::purge::purge;
use super::words::{self, words};
use crate::store::error::StoreError;
use crate::store::reading::current_message::MESSAGE_JOINS;
use crate::store::reading::reader::Reader;
use crate::store::tables::event_rows::{StoredPosition, kind};
use crate::store::tables::interner::{Oid, Rid, all_oids};

/// Greatest number of events that one transaction adds to the index. This takes some tens of milliseconds, so a search
/// that waits for the indexer is hardly delayed.
pub(super) const BATCH_EVENTS_MAX: usize = 1024;

/// The table `terms` lists words for searches by prefix. The indexer caches the words that it has written there, so
/// that it does not write them again. It clears the cache when the cache exceeds this many words.
const TERMS_REMEMBERED_MAX: usize = 64 * 1024;

/// The table `terms`, which lists words for searches by prefix, has only words with at least this many characters.
/// Searches for shorter prefixes use SQLite's own prefix index.
pub(super) const TERM_CHARS_MIN: usize = QUERY_PREFIX_CHARS_MIN + 2;

/// The search index, open for writing. `progress` holds the last indexed `seq` of each origin. `terms` caches words
/// that are already in the table `terms`, so that the indexer does not write them again.
pub(super) struct Index {
    conn: Connection,
    progress: BTreeMap<Oid, i64>,
    terms: HashSet<String>,
}

/// The data that the index stores for a message.
struct Doc {
    rid: Rid,
    /// Artificial words that stand for the author, the room, and the participants of a direct conversation. A search
    /// adds such words to its query to filter by person or room.
    tags: Vec<String>,
    words: Vec<String>,
}

/// The content of one transaction that updates the index: the number of events that it covers, and the rows that it
/// writes for them.
#[derive(Default)]
struct IndexBatch {
    events: usize,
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
            conn,
            terms: HashSet::new(),
        })
    }

    /// Returns the version vector of the indexed events.
    pub(super) fn version_vector(&self, log: &Reader) -> Result<VersionVector, StoreError> {
        let places = self.progress.iter();
        places
            .map(|(oid, seq)| Ok((log.origin(*oid)?, *seq as Seq)))
            .collect()
    }

    /// Indexes the next events of the log, and returns how many there were.
    pub(super) fn index_next(&mut self, log: &Reader) -> Result<usize, IndexError> {
        let batch = log.in_snapshot(|log| read_batch(log, &self.progress))?;
        if batch.events == 0 {
            return Ok(0);
        }
        let transaction = Transaction::new_unchecked(&self.conn, TransactionBehavior::Immediate)?;
        let new_terms = write_batch(&self.conn, &batch, &self.terms)?;
        transaction.commit()?;
        for read in &batch.origins {
            self.progress.insert(read.oid, read.seq);
        }
        if self.terms.len() > TERMS_REMEMBERED_MAX {
            self.terms.clear();
        }
        self.terms.extend(new_terms);
        Ok(batch.events)
    }

    /// See [`purge`].
    pub(super) fn purge(&mut self, log: &Reader, erasures: i64) -> Result<Duration, IndexError> {
        self.terms.clear();
        purge(&self.conn, log, erasures)
    }
}

fn read_batch(log: &Reader, progress: &BTreeMap<Oid, i64>) -> Result<IndexBatch, StoreError> {
    let mut batch = IndexBatch::default();
    for oid in all_oids(log.conn())? {
        if batch.events >= BATCH_EVENTS_MAX {
            break;
        }
        read_origin(
            log,
            oid,
            progress.get(&oid).copied().unwrap_or(0),
            &mut batch,
        )?;
    }
    Ok(batch)
}

fn read_origin(
    log: &Reader,
    oid: Oid,
    after: i64,
    batch: &mut IndexBatch,
) -> Result<(), StoreError> {
    let left = BATCH_EVENTS_MAX - batch.events;
    let mut select = log.conn().prepare_cached(
        "SELECT ts, oid, seq, kind, uid, nonce, target FROM events
         WHERE oid = ?1 AND seq > ?2 ORDER BY seq LIMIT ?3",
    )?;
    let mut rows = select.query((oid, after, left as i64))?;
    let mut last = None;
    while let Some(row) = rows.next()? {
        batch.events += 1;
        let place = StoredPosition::read(row, 0)?;
        let changed = match row.get::<_, i64>(3)? {
            kind::MESSAGE => Some(place),
            kind::EDIT | kind::DELETE => {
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
    let mut signs = vec![words::writer_tag(name.key().as_str()), words::room_tag(rid)];
    if let RoomKey::Direct(one, other) = log.room(rid)? {
        let sides = BTreeSet::from([one, other]);
        signs.extend(sides.iter().map(|uid| words::participant_tag(uid.as_str())));
    }
    Ok(Some(Doc {
        rid,
        tags: signs,
        words: words(&text),
    }))
}

/// Writes the messages in order of time, which is fastest for the index. Returns the words that this call has added to
/// the table `terms`, so that the caller can remember them.
fn write_batch(
    conn: &Connection,
    batch: &IndexBatch,
    known: &HashSet<String>,
) -> Result<HashSet<String>, IndexError> {
    let mut terms = HashSet::new();
    for ((ts, oid, seq), doc) in &batch.docs {
        write_doc(conn, (*ts, *oid, *seq), doc.as_ref())?;
        for word in doc.iter().flat_map(|doc| &doc.words) {
            let counts = word.len() >= TERM_CHARS_MIN && word.chars().count() >= TERM_CHARS_MIN;
            if counts && !known.contains(word) && !terms.contains(word) {
                conn.prepare_cached("INSERT OR IGNORE INTO terms (term) VALUES (?1)")?
                    .execute([word])?;
                terms.insert(word.clone());
            }
        }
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
    Ok(terms)
}

fn write_doc(
    conn: &Connection,
    (ts, oid, seq): (i64, Oid, i64),
    doc: Option<&Doc>,
) -> Result<(), IndexError> {
    let first = first_id_at(ts);
    // The messages with the same timestamp have their own range of row ids, which begins with `first`. `own` is the row
    // id that this message already has in the index, and `free` is the first row id of the range that no message uses.
    let (mut own, mut free) = (None, first);
    {
        let mut select = conn.prepare_cached(
            "SELECT id, oid, seq FROM places WHERE id BETWEEN ?1 AND ?2 ORDER BY id",
        )?;
        let mut rows = select.query((first, first + (IDS_PER_TS - 1)))?;
        while let Some(row) = rows.next()? {
            let id: i64 = row.get(0)?;
            if (row.get::<_, Oid>(1)?, row.get::<_, i64>(2)?) == (oid, seq) {
                own = Some(id);
            }
            if id == free {
                free = free.saturating_add(1);
            }
        }
    }
    if let Some(id) = own {
        conn.prepare_cached("DELETE FROM docs WHERE rowid = ?1")?
            .execute([id])?;
        if doc.is_none() {
            conn.prepare_cached("DELETE FROM places WHERE id = ?1")?
                .execute([id])?;
        }
    }
    let Some(doc) = doc else { return Ok(()) };
    if own.is_none() && free - first >= IDS_PER_TS {
        tracing::warn!(
            ts,
            "more messages of one moment than the index can tell apart"
        );
        return Ok(());
    }
    let id = own.unwrap_or(free);
    let text = [doc.tags.join(" "), doc.words.join(" ")].join(" ");
    conn.prepare_cached("INSERT INTO docs (rowid, words) VALUES (?1, ?2)")?
        .execute((id, text))?;
    if own.is_none() {
        conn.prepare_cached("INSERT INTO places (id, oid, seq) VALUES (?1, ?2, ?3)")?
            .execute((id, oid, seq))?;
    }
    Ok(())
}
