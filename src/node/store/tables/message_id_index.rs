//! Finds the position of a message by its author and nonce, `(uid, nonce)`.
//!
//! The table `identity` holds the positions of all messages except the newest ones, which are only in memory. After
//! some thousands of new events, the next commits write the positions from memory to the table in batches, sorted by
//! `(uid, nonce)`. This is called a flush. If each commit wrote its positions to the table immediately, it would dirty
//! one database page per author, and write more than twice as much to disk.
//!
//! For each origin, the column `origins.identified` holds the `seq` up to which the table is complete. Only the last
//! batch of a flush raises this value. So the cache can always be rebuilt from the messages after that `seq`. Each
//! database reader builds its own cache in this way, from its snapshot of the log. If several nodes accepted the same
//! message, the cache has only the copy that the table `timeline` lists.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, HashMap};
use std::ops::Bound;

use rusqlite::{Connection, OptionalExtension};

use super::event_rows::StoredPosition;
use super::interner::{Oid, Rid};
use crate::store::error::StoreError;
use crate::support::injected_faults::{InjectedFault, is_injected};

/// Once this many events have accumulated in memory, the next commits start to flush their positions to the table
/// `identity`. The value bounds the startup time, because a starting node must reread all unflushed events. That is at
/// most 1.5 times this number plus one transaction, and takes some tens of milliseconds. Only a kill during an import
/// leaves more.
const FLUSH_AT_EVENTS: usize = 4 * 1024;

/// The events of an import's large steps start a flush only from this number on, because each flush of hashed nonces writes
/// nearly the whole table. The writer and each reader need about 8 MiB for so many positions.
const POSTPONED_EVENTS_MAX: usize = 64 * 1024;

/// During a flush, which moves positions from memory to the table, each commit writes at least this many positions.
/// This takes 0.05 ms. A commit that adds n events writes at least 2n positions, so that the backlog shrinks with each
/// commit.
const FLUSH_BATCH_MIN: usize = 32;

/// A flush, which moves positions from memory to the table, takes at most this many commits.
const FLUSH_BATCHES_MAX: usize = 128;

/// Number of positions written by a transaction that only flushes. Such transactions run when the store opens or
/// closes, and after an import.
const IDLE_FLUSH_BATCH: usize = 1024;

/// The room of a message, and the message's position in the log.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MessagePosition {
    pub(crate) rid: Rid,
    pub(crate) position: StoredPosition,
}

/// A database connection's cache of the newest messages' positions, which the table `identity` lacks.
#[derive(Debug)]
pub(crate) struct MessagePositions {
    state: RefCell<PositionCache>,
    /// Whether the cache has all events that the open transaction sees. Only readers use this.
    is_current: Cell<bool>,
    flush_at: Cell<usize>,
    flush_batch_min: Cell<usize>,
}

#[derive(Debug, Default)]
struct PositionCache {
    /// The positions that are missing or outdated in the table `identity`, keyed by `uid.nonce`.
    recent: BTreeMap<String, MessagePosition>,
    /// For each origin, the `seq` up to which the table `identity` has all messages.
    flushed: HashMap<Oid, i64>,
    /// For each origin, the `seq` up to which all messages are in the table `identity` or in `recent`.
    seen: HashMap<Oid, i64>,
    /// Number of events whose messages may still be missing in the table `identity`.
    unflushed: usize,
    /// Number of unflushed events that count only towards [`POSTPONED_EVENTS_MAX`].
    postponed: usize,
    /// Number of events that the open transaction has appended so far.
    added: usize,
    flush: Option<Flush>,
    /// Set if `recent` lacks messages that are unreadable. Nothing is flushed then, because the table would
    /// pass them off as unknown.
    damage: Option<StoreError>,
}

/// A flush in progress. It writes the cached positions that the version vector `up_to` covers to the table `identity`,
/// in key order.
#[derive(Debug)]
struct Flush {
    up_to: HashMap<Oid, i64>,
    /// The key of the last message whose position this flush has written to the table so far.
    after: Option<String>,
}

impl Default for MessagePositions {
    fn default() -> MessagePositions {
        MessagePositions {
            state: RefCell::default(),
            is_current: Cell::new(false),
            flush_at: Cell::new(FLUSH_AT_EVENTS),
            flush_batch_min: Cell::new(FLUSH_BATCH_MIN),
        }
    }
}

impl MessagePositions {
    /// Rebuilds the cache of the newest messages' positions from the tables. The writer calls this at its start and
    /// after a failed transaction.
    pub(crate) fn load(&self, conn: &Connection) -> Result<(), StoreError> {
        let mut state = PositionCache::default();
        state.catch_up(conn)?;
        if is_injected(InjectedFault::ForgetsNewIdentities) {
            state.recent.clear();
        }
        *self.state.borrow_mut() = state;
        Ok(())
    }

    /// Returns the position of the message, if this node has it. Only the writer may call this, because only
    /// its cache is always up to date.
    pub(crate) fn position(
        &self,
        conn: &Connection,
        uid: &str,
        nonce: &str,
    ) -> Result<Option<MessagePosition>, StoreError> {
        let found = match self.state.borrow().recent.get(&message_key(uid, nonce)) {
            Some(standing) => Some(*standing),
            None => find_in_table(conn, uid, nonce)?,
        };
        unless_expired(conn, found)
    }

    /// Records the position of a message that the writer has just added or moved.
    pub(crate) fn insert(&self, uid: &str, nonce: &str, standing: MessagePosition) {
        let mut state = self.state.borrow_mut();
        state.recent.insert(message_key(uid, nonce), standing);
    }

    /// Counts an event that the writer has appended. After some thousands of events, the store begins to write the
    /// positions from memory to the table.
    pub(crate) fn record_event(&self, place: StoredPosition) {
        let mut state = self.state.borrow_mut();
        state.seen.insert(place.oid, place.seq);
        state.unflushed += 1;
        state.added += 1;
    }

    /// Writes one batch of message positions from memory to the table `identity`, if a flush is due or in progress.
    /// This happens within the writer's transaction. If this call or the transaction fails, the caller must call
    /// [`MessagePositions::load`].
    pub(crate) fn flush_some(&self, conn: &Connection) -> Result<(), StoreError> {
        let mut state = self.state.borrow_mut();
        let slice = 2 * std::mem::take(&mut state.added);
        let slice = slice.max(self.flush_batch_min.get());
        // Enlarges the batch if the backlog is large. A backlog builds up after failed transactions, because each
        // failure restarts the flush.
        let slice = slice.max(state.unflushed / FLUSH_BATCHES_MAX);
        let is_due = state.unflushed >= state.postponed + self.flush_at.get()
            || state.postponed >= POSTPONED_EVENTS_MAX;
        if state.damage.is_none() && (state.flush.is_some() || is_due) {
            state.flush_batch(conn, slice)?;
        }
        Ok(())
    }

    /// Lets so many of the events that the writer has just appended wait longer for their flush.
    pub(crate) fn postpone_flush(&self, events: usize) {
        self.state.borrow_mut().postponed += events;
    }

    /// Like [`MessagePositions::flush_rest`], but only while enough postponed events for a flush are left.
    pub(crate) fn flush_postponed(&self, conn: &Connection) -> Result<bool, StoreError> {
        let is_due = self.state.borrow().postponed >= self.flush_at.get();
        Ok(is_due && self.flush_rest(conn)?)
    }

    /// Returns whether enough message positions have accumulated in memory for a flush to the table to be due.
    pub(crate) fn needs_flush(&self) -> bool {
        self.state.borrow().unflushed >= self.flush_at.get()
    }

    /// Writes one large batch of message positions from memory to the table `identity`, even if no flush is due.
    /// Returns false if there was nothing to write.
    pub(crate) fn flush_rest(&self, conn: &Connection) -> Result<bool, StoreError> {
        let mut state = self.state.borrow_mut();
        let is_behind = state.unflushed > 0 && state.damage.is_none();
        if is_behind {
            state.flush_batch(conn, IDLE_FLUSH_BATCH)?;
        }
        Ok(is_behind)
    }

    /// Marks the cache as outdated. A reader calls this when it begins a transaction, because its new snapshot of the
    /// log may contain newer events.
    pub(crate) fn begin_read(&self) {
        self.is_current.set(false);
    }

    /// Returns the position of the message, if this node has it. Only database readers use this. It looks in the
    /// reader's cache and in the table `identity`. If both entries are missing or outdated, it takes the slower path: it
    /// refreshes the cache.
    pub(crate) fn position_for_reader(
        &self,
        conn: &Connection,
        uid: &str,
        nonce: &str,
    ) -> Result<Option<MessagePosition>, StoreError> {
        let mut state = self.state.borrow_mut();
        let key = message_key(uid, nonce);
        if let Some(standing) = unless_expired(conn, state.recent.get(&key).copied())? {
            return Ok(Some(standing));
        }
        if let Some(standing) = unless_expired(conn, find_in_table(conn, uid, nonce)?)? {
            return Ok(Some(standing));
        }
        if !self.is_current.get() || conn.is_autocommit() {
            state.catch_up(conn)?;
            self.is_current.set(true);
        }
        match unless_expired(conn, state.recent.get(&key).copied())? {
            None => state.damage.clone().map_or(Ok(None), Err),
            found => Ok(found),
        }
    }

    /// For tests: sets the number of events at which a flush to the table begins, and makes its batches as small as
    /// possible.
    #[cfg(test)]
    pub(crate) fn set_flush_at(&self, events: usize) {
        self.flush_at.set(events);
        self.flush_batch_min.set(1);
    }

    /// For tests: returns the number of messages whose position is in memory, and whether the store is writing these
    /// positions to their table.
    #[cfg(test)]
    pub(crate) fn unflushed(&self) -> (usize, bool) {
        let state = self.state.borrow();
        (state.recent.len(), state.flush.is_some())
    }
}

impl PositionCache {
    /// Adds the events that were appended since the last call to the cache. If the writer has finished a flush in the
    /// meantime, the cache is rebuilt instead, so that it drops the positions that are now in the table `identity`.
    fn catch_up(&mut self, conn: &Connection) -> Result<(), StoreError> {
        let identified: HashMap<Oid, i64> = conn
            .prepare_cached("SELECT oid, identified FROM origins")?
            .query_map([], |row| Ok((row.get(0)?, row.get(1)?)))?
            .collect::<Result<_, _>>()?;
        if identified != self.flushed {
            *self = PositionCache {
                seen: identified.clone(),
                flushed: identified,
                ..PositionCache::default()
            };
        }
        for oid in Vec::from_iter(self.seen.keys().copied()) {
            while let Err(error) = self.add_new_events(conn, oid) {
                let StoreError::Damaged(_) = error else {
                    return Err(error);
                };
                // One bad page must not hide the messages behind it.
                let last: Option<i64> = conn
                    .prepare_cached("SELECT max(seq) FROM events WHERE oid = ?1")?
                    .query_row([oid], |row| row.get(0))?;
                let seen = self.seen.entry(oid).or_default();
                if Some(*seen) >= last {
                    return Err(error);
                }
                *seen += 1;
                self.damage = Some(error);
            }
        }
        Ok(())
    }

    fn add_new_events(&mut self, conn: &Connection, oid: Oid) -> Result<(), StoreError> {
        // `t.rid` is null unless the event is the copy of a message that the table `timeline` lists. The cache skips
        // the events with a null `t.rid`, such as edits and duplicates.
        let mut select = conn.prepare_cached(
            "SELECT e.uid, e.nonce, e.rid, e.ts, e.oid, e.seq, t.rid FROM events e
             LEFT JOIN timeline t ON t.rid = e.rid AND t.ts = e.ts AND t.oid = e.oid AND t.seq = e.seq
             WHERE e.oid = ?1 AND e.seq > ?2 ORDER BY e.seq",
        )?;
        let seen = self.seen.entry(oid).or_default();
        let mut rows = select.query((oid, *seen))?;
        while let Some(row) = rows.next()? {
            let position = StoredPosition::read(row, 3)?;
            if row.get::<_, Option<Rid>>(6)?.is_some() {
                let column = |at| row.get_ref(at)?.as_str().map_err(rusqlite::Error::from);
                let id = message_key(column(0)?, column(1)?);
                let rid = row.get(2)?;
                self.recent.insert(id, MessagePosition { rid, position });
            }
            *seen = position.seq;
            self.unflushed += 1;
        }
        Ok(())
    }

    /// Writes up to `slice` message positions to the table `identity`. After the last batch, also updates
    /// `origins.identified`, which says up to which `seq` the table has all messages.
    fn flush_batch(&mut self, conn: &Connection, slice: usize) -> Result<(), StoreError> {
        let merging = self.flush.get_or_insert_with(|| Flush {
            up_to: self.seen.clone(),
            after: None,
        });
        let mut insert = conn.prepare_cached(
            "INSERT OR REPLACE INTO identity (uid, nonce, rid, ts, oid, seq)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
        )?;
        let from = match &merging.after {
            Some(after) => Bound::Excluded(after.as_str()),
            None => Bound::Unbounded,
        };
        let due = self.recent.range::<str, _>((from, Bound::Unbounded));
        let mut due = due.filter(|(_, standing)| is_covered(&merging.up_to, standing.position));
        let mut last = None;
        for (
            id,
            MessagePosition {
                rid,
                position: place,
            },
        ) in due.by_ref().take(slice)
        {
            let (uid, nonce) = id.split_once('.').unwrap_or((id, ""));
            insert.execute((uid, nonce, rid, place.ts, place.oid, place.seq))?;
            last = Some(id);
        }
        if due.next().is_some() {
            merging.after = last.cloned();
            return Ok(());
        }
        let up_to = std::mem::take(&mut merging.up_to);
        self.flush = None;
        self.finish_flush(conn, up_to)
    }

    fn finish_flush(
        &mut self,
        conn: &Connection,
        up_to: HashMap<Oid, i64>,
    ) -> Result<(), StoreError> {
        let mut update =
            conn.prepare_cached("UPDATE origins SET identified = ?2 WHERE oid = ?1")?;
        for (oid, seq) in &up_to {
            let before = self.flushed.insert(*oid, *seq).unwrap_or(0);
            if before != *seq {
                update.execute((oid, seq))?;
            }
        }
        let moved = |standing: &MessagePosition| is_covered(&up_to, standing.position);
        self.recent.retain(|_, standing| !moved(standing));
        let behind = self.seen.iter().map(|(oid, seen)| {
            let identified = self.flushed.get(oid).copied().unwrap_or(0);
            usize::try_from(seen - identified).unwrap_or(0)
        });
        self.unflushed = behind.sum();
        self.postponed = self.postponed.min(self.unflushed);
        Ok(())
    }
}

fn message_key(uid: &str, nonce: &str) -> String {
    let mut id = String::with_capacity(uid.len() + 1 + nonce.len());
    id.push_str(uid);
    id.push('.');
    id.push_str(nonce);
    id
}

fn is_covered(vector: &HashMap<Oid, i64>, place: StoredPosition) -> bool {
    vector.get(&place.oid).is_some_and(|seq| place.seq <= *seq)
}

fn find_in_table(
    conn: &Connection,
    uid: &str,
    nonce: &str,
) -> Result<Option<MessagePosition>, StoreError> {
    let found = conn
        .prepare_cached("SELECT rid, ts, oid, seq FROM identity WHERE uid = ?1 AND nonce = ?2")?
        .query_row((uid, nonce), |row| {
            Ok(MessagePosition {
                rid: row.get(0)?,
                position: StoredPosition::read(row, 1)?,
            })
        })
        .optional()?;
    Ok(found)
}

/// The cache and the table `identity` keep the positions of expired messages. This drops such a position, so that the id
/// is free again, as it is on a node that has received only the tombstone.
fn unless_expired(
    conn: &Connection,
    found: Option<MessagePosition>,
) -> Result<Option<MessagePosition>, StoreError> {
    match found {
        Some(standing) if is_in_timeline(conn, standing)? => Ok(Some(standing)),
        Some(_) | None => Ok(None),
    }
}

/// Returns whether the table `timeline` has a message at this position. This is false for the old position of a message
/// that has moved.
pub(crate) fn is_in_timeline(
    conn: &Connection,
    standing: MessagePosition,
) -> Result<bool, StoreError> {
    let MessagePosition {
        rid,
        position: place,
    } = standing;
    let is = conn
        .prepare_cached(
            "SELECT EXISTS (SELECT 1 FROM timeline
             WHERE rid = ?1 AND ts = ?2 AND oid = ?3 AND seq = ?4)",
        )?
        .query_row((rid, place.ts, place.oid, place.seq), |row| row.get(0))?;
    Ok(is)
}
