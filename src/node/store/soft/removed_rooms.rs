//! Removed rooms, and rooms that nobody has used.
//!
//! The register [`Register::room_removed`] says whether a room is removed. A room with a message exists whatever the
//! register says. So if one side of a network partition removes a room while the other side writes in it, the room
//! comes back.

use std::collections::HashSet;

use chat_protocol::register::{REMOVALS_READER, Register, Switch};
use chat_protocol::{RoomKey, RoomName, Seq};

use crate::store::error::StoreError;
use crate::store::reading::reader::Reader;
use crate::store::tables::interner::Rid;

impl Reader {
    /// Returns the removal count: how often the room was removed, plus how often it was created again. So an odd count
    /// means that the room is removed.
    pub fn removals(&self, room: &RoomKey) -> Result<Seq, StoreError> {
        Ok(self.room_removed(room)?.count())
    }

    pub(crate) fn room_removed(&self, room: &RoomKey) -> Result<Switch, StoreError> {
        self.register(&Register::room_removed(room.clone()))
    }

    /// Returns whether the room has a message that is not deleted.
    pub fn has_message(&self, room: &RoomKey) -> Result<bool, StoreError> {
        match self.rid(room)? {
            Some(rid) => self.has_message_in(rid),
            None => Ok(false),
        }
    }

    /// Returns the names of all rooms that exist, in no order. This is much cheaper than [`Reader::rooms`].
    pub(crate) fn room_names(&self) -> Result<Vec<RoomName>, StoreError> {
        let removed = self.removed_rooms()?;
        // The keys of direct conversations begin with "@", and "A" is the next character.
        let mut select = self.conn().prepare_cached(
            "SELECT rid FROM rooms r WHERE (key < '@' OR key >= 'A')
               AND (EXISTS (SELECT 1 FROM soft_rooms WHERE rid = r.rid)
                 OR EXISTS (SELECT 1 FROM events WHERE rid = r.rid))",
        )?;
        let mut names = Vec::new();
        for rid in select.query_map([], |row| row.get::<_, Rid>(0))? {
            let rid = rid?;
            if (!removed.contains(&rid) || self.has_message_in(rid)?)
                && let RoomKey::Room(room) = self.room(rid)?
            {
                names.push(room);
            }
        }
        Ok(names)
    }

    /// Returns whether more than `count` of these rooms have been joined, and are not removed.
    pub(crate) fn has_more_rooms_than(
        &self,
        count: usize,
        names: Vec<RoomName>,
    ) -> Result<bool, StoreError> {
        let removed = self.removed_rooms()?;
        let mut select = self
            .conn()
            .prepare_cached("SELECT 1 FROM soft_rooms WHERE rid = ?1")?;
        let mut found = 0;
        for name in names {
            if let Some(rid) = self.rid(&RoomKey::Room(name))?
                && !removed.contains(&rid)
                && select.exists([rid])?
            {
                found += 1;
            }
            if found > count {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the rooms that have no events and are not removed.
    pub fn unused_rooms(&self) -> Result<Vec<RoomName>, StoreError> {
        let removed = self.removed_rooms()?;
        let mut select = self.conn().prepare_cached(
            "SELECT rid FROM soft_rooms s WHERE NOT EXISTS (SELECT 1 FROM events WHERE rid = s.rid)",
        )?;
        let rids = select.query_map([], |row| row.get::<_, Rid>(0))?;
        let mut unused = Vec::new();
        for rid in rids {
            let rid = rid?;
            if !removed.contains(&rid)
                && let RoomKey::Room(room) = self.room(rid)?
            {
                unused.push(room);
            }
        }
        Ok(unused)
    }

    /// Returns the removed rooms. Some of them may still have messages.
    pub(in crate::store) fn removed_rooms(&self) -> Result<HashSet<Rid>, StoreError> {
        let mut select = self
            .conn()
            .prepare_cached("SELECT rid, seq FROM soft_reads WHERE uid = ?1")?;
        let rids = select.query_map([REMOVALS_READER.as_str()], |row| {
            let removed = Switch::from_count(row.get::<_, i64>("seq")? as Seq);
            removed.is_on().then(|| row.get("rid")).transpose()
        })?;
        Ok(rids
            .filter_map(Result::transpose)
            .collect::<Result<_, _>>()?)
    }

    pub(in crate::store) fn has_message_in(&self, rid: Rid) -> Result<bool, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT EXISTS (SELECT 1 FROM timeline t JOIN events e USING (oid, seq)
               WHERE t.rid = ?1 AND NOT EXISTS (SELECT 1 FROM changed c
                 WHERE c.uid = e.uid AND c.nonce = e.nonce AND c.deleted))",
        )?;
        Ok(select.query_row([rid], |row| row.get(0))?)
    }
}
