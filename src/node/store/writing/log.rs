//! Appends events to the log. This module assigns a timestamp and a `seq` to each new local event, stores peers' events
//! in order, and rejects invalid edits, deletions and reactions. The code runs on the writer's thread, inside the
//! writer's transaction.

use std::cell::Cell;
use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};

use chat_protocol::limits::CLOCK_AHEAD_MAX;
use chat_protocol::{Body, Event, MessageId, Origin, Seq, Ts, VersionVector};
use rusqlite::{Connection, OptionalExtension};

use super::clock::{Clock, HybridClock};
use super::commit::{Ingested, NewEvent, Outcome, WriteReceipt};
use super::merge::{self, Merge};
use super::registers;
use crate::store::disk::high_water_mark::HighWaterMark;
use crate::store::disk::origin;
use crate::store::error::StoreError;
use crate::store::tables::event_rows::StoredPosition;
use crate::store::tables::fact_rows;
use crate::store::tables::interner::{Interner, Oid, Rid, all_oids};
use crate::store::tables::mention_index;
use crate::store::tables::message_id_index::{MessagePosition, MessagePositions};
use crate::store::threads;
use crate::support::injected_faults::{InjectedFault, is_injected};

/// The `seq` and timestamp of the newest stored event of one origin.
#[derive(Clone, Copy, Debug, Default)]
struct LogHead {
    seq: i64,
    ts: i64,
}

/// The database of events, and the state that the writer's thread keeps in memory.
pub(crate) struct Log {
    pub(crate) conn: Connection,
    pub(crate) interner: Interner,
    pub(crate) message_positions: MessagePositions,
    heads: HashMap<Oid, LogHead>,
    own: (Oid, Origin),
    node: String,
    hybrid_clock: HybridClock,
    pub(in crate::store) clock: Arc<dyn Clock>,
    /// See `Store::set_peer_lead`.
    pub(in crate::store) peer_lead_us: Arc<AtomicI64>,
    /// See `Store::set_time_floor`.
    pub(in crate::store) time_floor: Arc<AtomicI64>,
    /// See `Store::written_before_start`.
    pub(in crate::store) written_before_start: Ts,
    /// The latest revision of the soft state, which grows by one with each change. Soft state is the rooms, names and
    /// read markers, which nodes exchange outside the log.
    pub(crate) soft_rev: i64,
    /// Whether the last transaction failed. The state in memory must then be loaded from the tables again.
    stale: bool,
    defers_sync: bool,
    /// The `seq` of the newest fact that this node has created under its current origin.
    pub(crate) last_fact: Seq,
    /// Records how many of this store's own events and facts other nodes may have received.
    high_water_mark: HighWaterMark,
    /// True from when uncommitted events are sent to peers until their commit succeeds. If it is still true when the
    /// next transaction begins, the store switches to a new origin. Otherwise new events would reuse the sequence
    /// numbers of events that peers already have.
    is_origin_abandoned: bool,
    /// Whether the open transaction has erased something.
    pub(crate) has_erased: Cell<bool>,
    /// Whether the indexes have all events, so that their cursors may move.
    pub(in crate::store) has_whole_indexes: bool,
}

/// An appended event and its visible effect.
pub(crate) type Appended = (Arc<Event>, Outcome);

/// The receipt of a new event, and the stored event. The second part is `None` if the client had sent the event before.
type Submitted = (WriteReceipt, Option<Appended>);

impl Log {
    /// Opens the log. The store switches to a new origin if the log may have lost events or facts. It keeps its origin
    /// only if two conditions hold: the file's device, inode and boot id (`identity`) are unchanged, and the log
    /// reaches up to the high-water `mark`.
    pub(crate) fn open(
        conn: Connection,
        node: &str,
        identity: &str,
        mark: HighWaterMark,
        clock: Arc<dyn Clock>,
    ) -> Result<Log, StoreError> {
        let names = Interner::default();
        let previous = origin::load(&conn, &names)?;
        let own = origin::load_or_create(&conn, &names, node, identity, &mark)?;
        let mut log = Log {
            conn,
            interner: names,
            message_positions: MessagePositions::default(),
            heads: HashMap::new(),
            own,
            node: node.to_owned(),
            hybrid_clock: HybridClock::default(),
            clock,
            peer_lead_us: Arc::default(),
            time_floor: Arc::default(),
            written_before_start: Ts(0),
            soft_rev: 0,
            stale: true,
            defers_sync: false,
            last_fact: 0,
            high_water_mark: mark,
            is_origin_abandoned: false,
            has_erased: Cell::new(false),
            has_whole_indexes: false,
        };
        log.begin()?;
        let head = previous.and_then(|(oid, _)| log.heads.get(&oid));
        log.written_before_start = Ts(head.map_or(0, |head| head.ts));
        // With a full disk, the node can still serve what it has.
        match log.complete_indexes().and_then(|()| log.commit()) {
            Ok(()) => log.has_whole_indexes = true,
            Err(error) => {
                tracing::warn!(%error, "the store cannot complete its indexes; mentions, threads and saved messages may be missing until the next start");
                log.roll_back();
                // The attempt may have filled the disk with a write-ahead log.
                let _ = log.conn.execute_batch("PRAGMA wal_checkpoint(TRUNCATE)");
                log.begin()?;
                log.conn.execute_batch("ROLLBACK")?;
            }
        }
        log.record_high_water_mark();
        Ok(log)
    }

    fn complete_indexes(&self) -> Result<(), StoreError> {
        self.index_missing_mentions()?;
        self.index_missing_threads()?;
        self.index_missing_marks()
    }

    /// Begins a transaction. If the last transaction failed, first loads the state in memory from the tables again.
    pub(crate) fn begin(&mut self) -> Result<(), StoreError> {
        self.begin_with(false)
    }

    /// Like [`Log::begin`]. With `defers_sync`, the commit does not wait for the disk.
    pub(super) fn begin_with(&mut self, defers_sync: bool) -> Result<(), StoreError> {
        if self.defers_sync != defers_sync {
            let level = if defers_sync { "NORMAL" } else { "FULL" };
            self.conn.pragma_update(None, "synchronous", level)?;
            self.defers_sync = defers_sync;
        }
        self.conn.prepare_cached("BEGIN IMMEDIATE")?.execute([])?;
        if self.stale {
            self.load()?;
            self.stale = false;
        }
        if self.is_origin_abandoned && !is_injected(InjectedFault::KeepsItsOrigin) {
            self.begin_new_origin()?;
        }
        Ok(())
    }

    /// Writes a batch of cached message positions to the table `identity`, within the open transaction. This write can
    /// fail, so call it before `reserve_positions`: any failure after that call forces the store to begin a new origin.
    pub(crate) fn flush_positions(&self) -> Result<(), StoreError> {
        self.message_positions.flush_some(&self.conn)
    }

    /// Called when the store opens: if many message positions are only in memory, writes them all to the table
    /// `identity`. Otherwise a node in a crash loop would never write them, and would have to rebuild more of them from
    /// the log at each start. If the disk is full, only logs a warning, because the node can still read the log.
    pub(crate) fn flush_if_due(&mut self) {
        if self.message_positions.needs_flush()
            && let Err(error) = self.flush_all()
        {
            tracing::warn!(%error, "the store cannot write the positions of the newest messages yet");
        }
    }

    /// Marks the sequence numbers of the open transaction's events as used, because the node is about to send these
    /// events to peers. The numbers are never reused, even if the commit fails.
    pub(crate) fn reserve_positions(&mut self) {
        self.record_high_water_mark();
        self.is_origin_abandoned = true;
    }

    /// Commits the transaction. After this its events are on stable storage.
    pub(crate) fn commit(&mut self) -> Result<(), StoreError> {
        self.conn.prepare_cached("COMMIT")?.execute([])?;
        self.is_origin_abandoned = false;
        self.record_high_water_mark();
        Ok(())
    }

    /// Moves all message positions from memory to their table. Otherwise the next start would have to read events to
    /// find these positions.
    pub(super) fn flush_all(&mut self) -> Result<(), StoreError> {
        loop {
            self.begin()?;
            let settled = match self.message_positions.flush_rest(&self.conn) {
                Ok(more) => self.commit().map(|()| !more),
                Err(error) => Err(error),
            };
            match settled {
                Ok(false) => {}
                Ok(true) => return Ok(()),
                Err(error) => {
                    self.roll_back();
                    return Err(error);
                }
            }
        }
    }

    fn record_high_water_mark(&mut self) {
        let own = self.heads.get(&self.own.0).copied().unwrap_or_default();
        self.high_water_mark.record(
            &self.own.1,
            own.seq as Seq,
            self.last_fact,
            self.soft_rev as Seq,
        );
    }

    /// Rolls back the open transaction, if any. The next `begin` reloads the state in memory.
    pub(crate) fn roll_back(&mut self) {
        self.stale = true;
        if !self.conn.is_autocommit()
            && let Err(error) = self.conn.execute_batch("ROLLBACK")
        {
            tracing::error!(%error, "the store cannot roll a transaction back");
        }
    }

    fn load(&mut self) -> Result<(), StoreError> {
        self.interner.clear();
        self.heads.clear();
        self.hybrid_clock = HybridClock::default();
        self.own = origin::load(&self.conn, &self.interner)?
            .ok_or_else(|| StoreError::Damaged("the database has no origin".to_owned()))?;
        self.soft_rev = crate::store::soft::soft_state::greatest_rev(&self.conn)?;
        self.last_fact = fact_rows::last_seq(&self.conn, self.own.0)?;
        for oid in all_oids(&self.conn)? {
            self.load_head(oid)?;
        }
        self.message_positions.load(&self.conn)
    }

    /// Loads the newest event of an origin into `heads`, and advances the clock past its timestamp. The clock ignores
    /// another node's timestamp that is more than 10 s in the future. In that case the function walks back through the
    /// origin's events until the clock accepts one.
    fn load_head(&mut self, oid: Oid) -> Result<(), StoreError> {
        let now = self.clock.now();
        let mut select = self
            .conn
            .prepare_cached("SELECT seq, ts FROM events WHERE oid = ?1 ORDER BY seq DESC")?;
        let mut rows = select.query([oid])?;
        let mut head = LogHead::default();
        while let Some(row) = rows.next()? {
            let seq = row.get(0)?;
            let ts = row.get(1)?;
            if head.seq == 0 {
                head = LogHead { seq, ts };
            }
            if oid == self.own.0 {
                self.hybrid_clock.resume(Ts(ts));
                break;
            }
            self.hybrid_clock.observe(Ts(ts), now);
            if Ts(ts) <= now + CLOCK_AHEAD_MAX {
                break;
            }
        }
        self.heads.insert(oid, head);
        Ok(())
    }

    /// Returns the store's current origin.
    pub(crate) fn origin(&self) -> &Origin {
        &self.own.1
    }

    /// Returns the timestamp of the newest event with this node's current origin, or 0 if there is none.
    pub(crate) fn last_written(&self) -> Ts {
        let own = self.heads.get(&self.own.0).copied().unwrap_or_default();
        Ts(own.ts)
    }

    pub(in crate::store) fn last_seq(&self, oid: Oid) -> i64 {
        self.heads.get(&oid).map_or(0, |head| head.seq)
    }

    /// Returns the highest stored `seq` of each origin.
    pub(crate) fn held(&self) -> Result<VersionVector, StoreError> {
        let places = self.heads.iter().filter(|(_, head)| head.seq > 0);
        places
            .map(|(oid, head)| Ok((self.interner.origin(&self.conn, *oid)?, head.seq as Seq)))
            .collect()
    }

    /// Stores a new event of a user of this node. The outer `Err` fails the whole transaction; the inner `Err` rejects
    /// only this event.
    pub(crate) fn submit(
        &mut self,
        event: NewEvent,
    ) -> Result<Result<Submitted, StoreError>, StoreError> {
        if let Some(placed) = self.find_duplicate(&event)? {
            return Ok(Ok((placed, None)));
        }
        if let Err(refusal) = self.check_allowed(&event)? {
            return Ok(Err(refusal));
        }
        let now = self.clock.now();
        let rid = self.interner.rid_or_new(&self.conn, &event.room)?;
        let oid = self.own.0;
        let origin = self.own.1.clone();
        let head = self.heads.get(&oid).copied().unwrap_or_default();
        let floor = Ts(self.time_floor.load(Ordering::Relaxed));
        if floor > now {
            self.hybrid_clock.resume(floor);
        }
        self.follow_room(rid, event.after, now)?;
        let ts = self.hybrid_clock.next(now, event.after);
        let event = Event {
            origin,
            seq: head.seq as Seq + 1,
            ts,
            room: event.room,
            uid: event.uid,
            name: event.name,
            nonce: event.nonce,
            body: event.body,
        };
        // The last argument is `None`, because `find_duplicate` has found no copy of this event in the log.
        let outcome = self.append(&event, oid, rid, now, None)?;
        let placed = WriteReceipt {
            place: position_of(&event),
            id: target_message(&event),
            room: event.room.clone(),
            repeated: false,
        };
        Ok(Ok((placed, Some((Arc::new(event), outcome)))))
    }

    /// While another node's clock is ahead and may be right, continues after the room's newest event, so that a reply
    /// follows its question. Rooms in which that node has not written are no reason to leave the node's own time.
    fn follow_room(&mut self, rid: Rid, after: Option<Ts>, now: Ts) -> Result<(), StoreError> {
        let lead_us = self.peer_lead_us.load(Ordering::Relaxed);
        if lead_us == 0 {
            return Ok(());
        }
        let limit = now.shifted(lead_us) + CLOCK_AHEAD_MAX;
        let sql = "SELECT ts FROM events WHERE rid = ?1 AND oid = ?2 ORDER BY seq DESC LIMIT 1";
        let mut select = self.conn.prepare_cached(sql)?;
        let mut times = Vec::from_iter(after);
        for (oid, _) in self.heads.iter().filter(|(_, head)| head.ts > now.0) {
            let newest = select.query_row((rid, oid), |row| row.get(0));
            times.extend(newest.optional()?.map(Ts));
        }
        if let Some(newest) = times.into_iter().filter(|ts| *ts <= limit).max() {
            self.hybrid_clock.resume(newest);
        }
        Ok(())
    }

    /// If the client has sent this event before, returns the receipt of the event that was stored then.
    fn find_duplicate(&self, event: &NewEvent) -> Result<Option<WriteReceipt>, StoreError> {
        let uid = event.uid.as_str();
        let nonce = event.nonce.as_str();
        let is_message = matches!(event.body, Body::Message { .. });
        let place = if is_message {
            self.message_position(uid, nonce)?
                .map(|standing| standing.position)
        } else {
            merge::update_position(&self.conn, uid, nonce)?.map(|(place, _)| place)
        };
        let Some(place) = place else { return Ok(None) };
        let event = self.event_at(place)?;
        Ok(Some(WriteReceipt {
            place: position_of(&event),
            id: target_message(&event),
            room: event.room,
            repeated: true,
        }))
    }

    fn message_position(
        &self,
        uid: &str,
        nonce: &str,
    ) -> Result<Option<MessagePosition>, StoreError> {
        self.message_positions.position(&self.conn, uid, nonce)
    }

    fn event_at(&self, place: StoredPosition) -> Result<Event, StoreError> {
        crate::store::reading::reader::event_at(&self.conn, &self.interner, place.oid, place.seq)?
            .ok_or_else(|| StoreError::Damaged(format!("no event at {place:?}")))
    }

    /// For an edit, a deletion or a reaction, checks that the target message exists in this room and that the user is
    /// allowed to do this. A deleted message counts as missing, even for its author.
    fn check_allowed(&self, event: &NewEvent) -> Result<Result<(), StoreError>, StoreError> {
        let id = match &event.body {
            Body::Edit { id, .. } | Body::Delete { id } | Body::React { id, .. } => id,
            Body::Message { .. } | Body::Topic { .. } => return Ok(Ok(())),
        };
        let uid = id.uid();
        let nonce = id.nonce();
        let Some(standing) = self.message_position(uid.as_str(), nonce.as_str())? else {
            return Ok(Err(StoreError::NoSuchMessage));
        };
        if self.interner.rid(&self.conn, &event.room)? != Some(standing.rid) {
            return Ok(Err(StoreError::NoSuchMessage));
        }
        if !matches!(event.body, Body::React { .. }) && uid != event.uid {
            return Ok(Err(StoreError::Forbidden));
        }
        let changed = registers::message_changes(&self.conn, uid.as_str(), nonce.as_str())?;
        if changed.is_some_and(|changed| changed.deleted) {
            return Ok(Err(StoreError::NoSuchMessage));
        }
        Ok(Ok(()))
    }

    fn append(
        &mut self,
        event: &Event,
        oid: Oid,
        rid: Rid,
        now: Ts,
        before: Option<MessagePosition>,
    ) -> Result<Outcome, StoreError> {
        let place = StoredPosition {
            ts: event.ts.0,
            oid,
            seq: event.seq as i64,
        };
        let merge = Merge {
            conn: &self.conn,
            interner: &self.interner,
            message_positions: &self.message_positions,
            now,
        };
        let outcome = merge.append(event, place, rid, before)?;
        if self.has_whole_indexes {
            mention_index::CURSOR.advance(&self.conn, place)?;
            threads::CURSOR.advance(&self.conn, place)?;
        }
        let head = LogHead {
            seq: place.seq,
            ts: place.ts,
        };
        self.heads.insert(oid, head);
        Ok(outcome)
    }

    /// Stores events from peers. An event is accepted only if its `seq` is the next one for its origin. Skips an event
    /// if it is already stored, or if earlier events of its origin are missing.
    pub(crate) fn ingest(
        &mut self,
        events: impl IntoIterator<Item = Arc<Event>>,
        appended: &mut Vec<Appended>,
    ) -> Result<Ingested, StoreError> {
        let now = self.clock.now();
        let mut report = Ingested::default();
        for event in events {
            if event.origin == self.own.1 {
                let own = self.heads.get(&self.own.0).copied().unwrap_or_default();
                report.own_ahead |= event.seq > own.seq as Seq;
                report.held.advance(&event.origin, own.seq as Seq);
                continue;
            }
            let oid = self.interner.oid_or_new(&self.conn, &event.origin)?;
            let head = self.heads.get(&oid).copied().unwrap_or_default();
            let next = event.seq == head.seq as Seq + 1
                || (event.seq > head.seq as Seq && is_injected(InjectedFault::StoresAcrossGaps));
            let follows = next && event.ts.0 > head.ts;
            if next && !follows {
                let origin = &event.origin;
                let seq = event.seq;
                tracing::error!(%origin, seq, "an event is not later than the one before it");
            }
            if !follows {
                if event.seq > head.seq as Seq && !report.gaps.contains(&event.origin) {
                    report.gaps.push(event.origin.clone());
                }
                report.held.advance(&event.origin, head.seq as Seq);
                continue;
            }
            let rid = self.interner.rid_or_new(&self.conn, &event.room)?;
            self.hybrid_clock.observe(event.ts, now);
            let before = match event.body {
                Body::Message { .. } => {
                    self.message_position(event.uid.as_str(), event.nonce.as_str())?
                }
                Body::Edit { .. }
                | Body::Delete { .. }
                | Body::React { .. }
                | Body::Topic { .. } => None,
            };
            let outcome = self.append(&event, oid, rid, now, before)?;
            report.held.advance(&event.origin, event.seq);
            report.stored += 1;
            appended.push((event, outcome));
        }
        Ok(report)
    }

    /// Switches this store to a new origin. The next event gets `seq` 1, and the old events stay.
    pub(crate) fn begin_new_origin(&mut self) -> Result<Origin, StoreError> {
        origin::create(&self.conn, &self.interner, &self.node)?;
        // Reloading also resets the hybrid clock. That is intended: if the old origin's last event has a time far in
        // the future, new events need not come after it.
        self.load()?;
        Ok(self.own.1.clone())
    }

    /// Returns the room's integer id in this database, and assigns one if it has none.
    pub(crate) fn rid_or_new(&self, room: &chat_protocol::RoomKey) -> Result<Rid, StoreError> {
        self.interner.rid_or_new(&self.conn, room)
    }

    /// For tests: lets the database grow by only this many pages; `None` removes the limit.
    #[cfg(test)]
    pub(crate) fn limit_pages(&self, more: Option<i64>) -> Result<(), StoreError> {
        let pages: i64 = self
            .conn
            .pragma_query_value(None, "page_count", |row| row.get(0))?;
        let max = more.map_or(i64::from(u32::MAX - 1), |more| pages + more);
        let _: i64 = self
            .conn
            .query_row(&format!("PRAGMA max_page_count = {max}"), [], |row| {
                row.get(0)
            })?;
        Ok(())
    }
}

fn position_of(event: &Event) -> chat_protocol::server::Place {
    chat_protocol::server::Place {
        ts: event.ts,
        origin: event.origin.clone(),
        seq: event.seq,
    }
}

fn target_message(event: &Event) -> MessageId {
    event
        .message_id()
        .unwrap_or_else(|| MessageId::new(&event.uid, &event.nonce))
}
