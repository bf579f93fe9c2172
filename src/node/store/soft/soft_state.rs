//! Soft state, which nodes exchange beside the log: which rooms exist, who has which name, how far each user has read,
//! and on which devices members have signed in.
//!
//! A row can be merged with other nodes' versions of it in any order and any number of times, with the same result. A
//! changed row gets the store's next revision number, `rev`, so that a peer can request all changes since its last
//! request. A store that was restored from a backup reuses some revision numbers, but it also gets a new origin. A peer
//! that sees the new origin goes back to the revision at which that origin began, or to 0 (see `peer_revisions`).

use chat_protocol::presence::UserRecord;
use chat_protocol::register::{self, Preference, Register, Switch, Value};
use chat_protocol::retired::{RETIRED, RetiredEntry};
use chat_protocol::soft::{SoftPage, SoftRow};
use chat_protocol::{NameKey, Origin, RoomKey, RoomName, Seq, Ts, Uid, UserName, VersionVector};
use rusqlite::{Connection, OptionalExtension, Row};

use super::device_rows;
use crate::store::erasing::meta_number;
use crate::store::error::StoreError;
use crate::store::reading::reader::Reader;
use crate::store::tables::interner::Oid;
use crate::store::writing::log::Log;

/// The key in the table `meta` of a revision number that was given, although no row may have it any more.
pub(in crate::store) const REV_FLOOR_KEY: &str = "soft_rev";

/// A large batch indexes its marks in steps of this many rows, because one long step would look like a stalled disk.
const INDEXED_AT_ONCE: i64 = 1024;

/// Returns the highest revision number (`rev`) in the soft state: rooms, names, read markers and devices.
pub(crate) fn greatest_rev(conn: &Connection) -> Result<i64, StoreError> {
    let of_devices = device_rows::greatest_rev(conn)?;
    let rev = conn.query_row(
        "SELECT max(
           coalesce((SELECT max(rev) FROM soft_rooms), 0),
           coalesce((SELECT max(rev) FROM soft_users), 0),
           coalesce((SELECT max(rev) FROM soft_reads), 0))",
        [],
        |row| row.get::<_, i64>(0),
    )?;
    Ok(rev.max(of_devices).max(meta_number(conn, REV_FLOOR_KEY)?))
}

impl Log {
    /// Merges rows of soft state from this node or a peer. Returns the rows that changed, in their new state.
    pub(crate) fn merge_soft(
        &mut self,
        rows: impl IntoIterator<Item = SoftRow>,
    ) -> Result<Vec<SoftRow>, StoreError> {
        let mut news = Vec::new();
        let mut rev = self.soft_rev;
        for row in rows {
            let changed = match row {
                SoftRow::Room { room } => self.merge_room(room)?,
                SoftRow::User(user) => self.merge_user(user)?,
                SoftRow::Device(device) => self.merge_device(device)?,
                SoftRow::Read {
                    uid,
                    room,
                    origin,
                    seq,
                } => self.merge_read(uid, room, origin, seq)?,
            };
            news.extend(changed);
            if self.soft_rev - rev >= INDEXED_AT_ONCE {
                self.index_marks_after(std::mem::replace(&mut rev, self.soft_rev))?;
            }
        }
        self.index_marks_after(rev)?;
        Ok(news)
    }

    pub(super) fn next_rev(&mut self) -> i64 {
        self.soft_rev += 1;
        self.soft_rev
    }

    fn merge_room(&mut self, room: RoomName) -> Result<Option<SoftRow>, StoreError> {
        let rid = self.rid_or_new(&RoomKey::Room(room.clone()))?;
        let rev = self.soft_rev + 1;
        let new = self
            .conn
            .prepare_cached("INSERT OR IGNORE INTO soft_rooms (rid, rev) VALUES (?1, ?2)")?
            .execute((rid, rev))?;
        if new == 0 {
            return Ok(None);
        }
        self.soft_rev = rev;
        Ok(Some(SoftRow::Room { room }))
    }

    fn merge_user(&mut self, said: UserRecord) -> Result<Option<SoftRow>, StoreError> {
        let known = user(&self.conn, &said.uid)?;
        let merged = match &known {
            None => said,
            Some(known) => {
                let last_seen = known.last_seen.max(said.last_seen);
                let later = (said.claimed_at, &said.name) > (known.claimed_at, &known.name);
                let claim = if later { said } else { known.clone() };
                UserRecord { last_seen, ..claim }
            }
        };
        if known.as_ref() == Some(&merged) {
            return Ok(None);
        }
        let rev = self.next_rev();
        self.conn
            .prepare_cached(
                "INSERT OR REPLACE INTO soft_users (uid, name, key, claimed_at, last_seen, rev)
                 VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
            )?
            .execute((
                merged.uid.as_str(),
                merged.name.stored(),
                merged.name.key().as_str(),
                merged.claimed_at.0,
                merged.last_seen.0,
                rev,
            ))?;
        Ok(Some(SoftRow::User(merged)))
    }

    fn merge_read(
        &mut self,
        uid: Uid,
        room: RoomKey,
        origin: Origin,
        seq: Seq,
    ) -> Result<Option<SoftRow>, StoreError> {
        let rid = self.rid_or_new(&room)?;
        let oid = self.interner.oid_or_new(&self.conn, &origin)?;
        let rev = self.soft_rev + 1;
        let changed = self
            .conn
            .prepare_cached(
                "INSERT INTO soft_reads (uid, rid, oid, seq, rev) VALUES (?1, ?2, ?3, ?4, ?5)
                 ON CONFLICT (uid, rid, oid)
                 DO UPDATE SET seq = excluded.seq, rev = excluded.rev WHERE excluded.seq > seq",
            )?
            .execute((uid.as_str(), rid, oid, seq as i64, rev))?;
        if changed == 0 {
            return Ok(None);
        }
        self.soft_rev = rev;
        if origin == *RETIRED {
            self.delete_retired_rows(&uid, rid, RetiredEntry::from_seq(seq))?;
        }
        Ok(Some(SoftRow::Read {
            uid,
            room,
            origin,
            seq,
        }))
    }
}

impl Reader {
    /// Returns at most `limit` rows of soft state that changed after revision `rev`.
    pub fn soft_since(&self, rev: u64, limit: usize) -> Result<SoftPage, StoreError> {
        let rooms = "SELECT rid, rev FROM soft_rooms WHERE rev > ?1 ORDER BY rev LIMIT ?2";
        let users = "SELECT uid, name, claimed_at, last_seen, rev FROM soft_users
                     WHERE rev > ?1 ORDER BY rev LIMIT ?2";
        let reads =
            "SELECT uid, rid, oid, seq, rev FROM soft_reads WHERE rev > ?1 ORDER BY rev LIMIT ?2";
        let mut found = self.rows_since(rooms, rev, limit, |row| self.read_room_row(row))?;
        found.extend(self.rows_since(users, rev, limit, |row| read_user(row).map(SoftRow::User))?);
        found.extend(self.rows_since(reads, rev, limit, |row| self.read_marker_row(row))?);
        found.extend(self.soft_devices_since(rev, limit)?);
        found.sort_unstable_by_key(|(rev, _)| *rev);
        let more = found.len() > limit;
        found.truncate(limit);
        Ok(SoftPage {
            // The row with the newest revision may have been deleted.
            rev: match found.last() {
                Some((last, _)) => *last,
                None => rev.max(meta_number(self.conn(), REV_FLOOR_KEY)? as u64),
            },
            rows: found.into_iter().map(|(_, row)| row).collect(),
            more,
        })
    }

    pub(crate) fn users(&self) -> Result<Vec<UserRecord>, StoreError> {
        let mut select = self.conn().prepare(
            "SELECT uid, name, claimed_at, last_seen FROM soft_users WHERE rev > 0 ORDER BY rev",
        )?;
        self.until_damage(select.query_and_then([], read_user)?)
    }

    /// Returns everybody's preferences. A damaged page hides some, but the node can start.
    pub(crate) fn preferences(&self) -> Result<Vec<(Uid, Preference)>, StoreError> {
        let mut select = self.conn().prepare(
            "SELECT uid, rid, oid, seq FROM soft_reads WHERE uid > ?1 AND uid < ?1 || '~'",
        )?;
        let mut found = Vec::new();
        for prefix in Preference::PREFIXES {
            let rows = select.query_and_then([prefix], |row| self.read_marker_row(row))?;
            found.extend(
                self.until_damage(rows)?
                    .iter()
                    .filter_map(Preference::in_row),
            );
        }
        Ok(found)
    }

    /// Returns the user's name, and when the user was last online; `None` if this node does not know the user.
    pub fn user(&self, uid: &Uid) -> Result<Option<UserRecord>, StoreError> {
        user(self.conn(), uid)
    }

    /// Returns all users whose name has this key, the most recently seen user first. Names that look the same have the
    /// same key.
    pub fn users_named(&self, key: &NameKey) -> Result<Vec<UserRecord>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT uid, name, claimed_at, last_seen FROM soft_users WHERE key = ?1",
        )?;
        let found = select.query_and_then([key.as_str()], read_user)?;
        let mut found: Vec<UserRecord> = found.collect::<Result<_, _>>()?;
        found.sort_by_key(|user| std::cmp::Reverse(user.last_seen));
        Ok(found)
    }

    /// Returns how far the user has read in the room.
    pub fn read_marker(&self, uid: &Uid, room: &RoomKey) -> Result<VersionVector, StoreError> {
        Ok(self.read_marker_and_own_room(uid, room)?.0)
    }

    /// Returns the user's read marker in the room, and the counter of [`SoftRow::own_room`]. The counter becomes odd
    /// when the user first joins the room, and even when the user leaves it. While it is odd, every device of the user
    /// opens the room automatically.
    pub fn read_marker_and_own(
        &self,
        uid: &Uid,
        room: &RoomKey,
    ) -> Result<(VersionVector, Seq), StoreError> {
        let (marker, own) = self.read_marker_and_own_room(uid, room)?;
        Ok((marker, own.count()))
    }

    /// Returns the user's read marker in the room and the value of [`Register::own_room`], with one query.
    pub(crate) fn read_marker_and_own_room(
        &self,
        uid: &Uid,
        room: &RoomKey,
    ) -> Result<(VersionVector, Switch), StoreError> {
        let mut marker = VersionVector::new();
        let mut own = Switch::default();
        self.visit_marker_rows(uid, room, |origin, seq| {
            if origin == *register::OWN_ROOMS {
                own = Switch::from_count(seq);
            } else {
                marker.advance(&origin, seq);
            }
        })?;
        Ok((marker, own))
    }

    /// Passes each user after this id who has been in the room to `visit`, while it returns true, with
    /// [`Register::own_room`]. If that was never on, the user has a read marker. Some dummy users of registers are among them.
    pub(crate) fn visit_visitors(
        &self,
        room: &RoomKey,
        after: &str,
        mut visit: impl FnMut(&str, Switch) -> bool,
    ) -> Result<(), StoreError> {
        let own = self.interner().oid(self.conn(), &register::OWN_ROOMS)?;
        // Each step skips the other rows of a marker.
        let mut select = self.conn().prepare_cached(
            "SELECT uid, (SELECT seq FROM soft_reads o WHERE o.uid = r.uid AND o.rid = r.rid AND o.oid = ?3)
             FROM soft_reads r INDEXED BY readers WHERE rid = ?1 AND uid > ?2 AND length(uid) < 26 ORDER BY uid LIMIT 1",
        )?;
        // The dummy users of marks begin with a zero, and no user does.
        let rid = self.rid(room)?;
        let mut after = after.max("1").to_owned();
        while let Some((uid, count)) = select
            .query_row((rid, &after, own), |row| {
                <(String, Option<i64>)>::try_from(row)
            })
            .optional()?
            && visit(&uid, Switch::from_count(count.unwrap_or(0) as Seq))
        {
            after = uid;
        }
        Ok(())
    }

    /// Returns the rooms in which the user has a read marker, or has ever had [`Register::own_room`] on.
    pub(crate) fn visited_rooms(&self, uid: &Uid) -> Result<Vec<RoomKey>, StoreError> {
        // Each step skips the other rows of a marker.
        let mut select = self.conn().prepare_cached(
            "SELECT rid FROM soft_reads WHERE uid = ?1 AND rid > ?2 ORDER BY rid LIMIT 1",
        )?;
        let mut rooms = Vec::new();
        let mut after = i64::MIN;
        while let Some(rid) = select
            .query_row((uid.as_str(), after), |row| row.get(0))
            .optional()?
        {
            rooms.push(self.room(rid)?);
            after = rid;
        }
        Ok(rooms)
    }

    /// Counts the rooms in which the user's [`Register::own_room`] is on, without conversations.
    pub(crate) fn own_room_count(&self, uid: &Uid) -> Result<usize, StoreError> {
        let oid = self.interner().oid(self.conn(), &register::OWN_ROOMS)?;
        let mut select = self.conn().prepare_cached(
            "SELECT rid FROM soft_reads WHERE uid = ?1 AND oid = ?2 AND seq % 2 = 1",
        )?;
        let mut count = 0;
        for rid in select.query_map((uid.as_str(), oid), |row| row.get(0))? {
            count += usize::from(
                matches!(self.room(rid?)?, RoomKey::Room(name) if !name.is_of_conversation()),
            );
        }
        Ok(count)
    }

    /// Returns the value of a register.
    pub(crate) fn register<V: Value>(&self, register: &Register<V>) -> Result<V, StoreError> {
        let mut rows = VersionVector::new();
        self.visit_marker_rows(&register.uid, &register.room, |origin, seq| {
            rows.advance(&origin, seq)
        })?;
        Ok(V::from_rows(register, rows))
    }

    fn visit_marker_rows(
        &self,
        uid: &Uid,
        room: &RoomKey,
        mut visit: impl FnMut(Origin, Seq),
    ) -> Result<(), StoreError> {
        for (oid, seq) in self.marker_rows(uid, room)? {
            visit(self.origin(oid)?, seq);
        }
        Ok(())
    }

    pub(super) fn marker_rows(
        &self,
        uid: &Uid,
        room: &RoomKey,
    ) -> Result<Vec<(Oid, Seq)>, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT oid, seq FROM soft_reads WHERE uid = ?1 AND rid = ?2 ORDER BY oid",
        )?;
        let rows = select.query_and_then((uid.as_str(), self.rid(room)?), |row| {
            Ok((row.get(0)?, row.get::<_, i64>(1)? as Seq))
        })?;
        rows.collect()
    }

    /// Runs `select`, a query for the rows of one table that changed after `rev`. Returns each row with its revision,
    /// and one row beyond `limit` if there are more.
    pub(super) fn rows_since(
        &self,
        select: &str,
        rev: u64,
        limit: usize,
        read: impl Fn(&Row<'_>) -> Result<SoftRow, StoreError>,
    ) -> Result<Vec<(u64, SoftRow)>, StoreError> {
        let mut select = self.conn().prepare_cached(select)?;
        let rows = select.query_and_then((rev as i64, limit as i64 + 1), |row| {
            Ok((row.get::<_, i64>("rev")? as u64, read(row)?))
        })?;
        rows.collect()
    }

    fn read_room_row(&self, row: &Row<'_>) -> Result<SoftRow, StoreError> {
        match self.room(row.get(0)?)? {
            RoomKey::Room(room) => Ok(SoftRow::Room { room }),
            RoomKey::Direct(..) => Err(StoreError::Damaged(
                "a conversation among the rooms".to_owned(),
            )),
        }
    }

    fn read_marker_row(&self, row: &Row<'_>) -> Result<SoftRow, StoreError> {
        Ok(SoftRow::Read {
            uid: Uid::parse(&row.get::<_, String>(0)?)
                .map_err(StoreError::damaged("a user's id"))?,
            room: self.room(row.get(1)?)?,
            origin: self.origin(row.get(2)?)?,
            seq: row.get::<_, i64>(3)? as Seq,
        })
    }
}

fn user(conn: &Connection, uid: &Uid) -> Result<Option<UserRecord>, StoreError> {
    let mut select = conn
        .prepare_cached("SELECT uid, name, claimed_at, last_seen FROM soft_users WHERE uid = ?1")?;
    let found = select.query_row([uid.as_str()], |row| Ok(read_user(row)));
    found.optional()?.transpose()
}

fn read_user(row: &Row<'_>) -> Result<UserRecord, StoreError> {
    Ok(UserRecord {
        uid: Uid::parse(&row.get::<_, String>(0)?).map_err(StoreError::damaged("a user's id"))?,
        name: UserName::from_stored(&row.get::<_, String>(1)?)
            .map_err(StoreError::damaged("a user's name"))?,
        claimed_at: Ts(row.get(2)?),
        last_seen: Ts(row.get(3)?),
    })
}
