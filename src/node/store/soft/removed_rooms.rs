//! Removed rooms, and rooms that nobody has used.
//!
//! A room's removal count rises by 1 when the room is removed, and by 1 when it is created again. So the count is odd
//! while the room is removed. The count is not in the event log: nodes replicate it as the read marker of a dummy user
//! ([`REMOVALS_READER`]), and the greatest count wins. A room with a message exists whatever its count. So if one side
//! of a network partition removes a room while the other side writes in it, the room comes back.

use std::collections::HashSet;

use crate::node::store::error::StoreError;
use crate::node::store::reading::reader::Reader;
use crate::node::store::tables::interner::Rid;
use crate::protocol::soft::{REMOVALS, REMOVALS_READER};
use crate::protocol::{RoomKey, RoomName, Seq};

impl Reader {
    /// Returns the removal count: how often the room was removed, plus how often it was created again. So an odd count
    /// means that the room is removed.
    pub fn removals(&self, room: &RoomKey) -> Result<Seq, StoreError> {
        let marker = self.read_marker(&REMOVALS_READER, room)?;
        Ok(marker.get(&REMOVALS))
    }

    /// Returns whether the room has a message that is not deleted.
    pub fn has_message(&self, room: &RoomKey) -> Result<bool, StoreError> {
        match self.rid(room)? {
            Some(rid) => self.has_message_in(rid),
            None => Ok(false),
        }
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

    /// Returns the removed rooms. Removing a room and creating it again each add 1 to its removal count (`seq`), so the
    /// count is odd while the room is removed. Some removed rooms may still have messages.
    pub(in crate::node::store) fn removed_rooms(&self) -> Result<HashSet<Rid>, StoreError> {
        let mut select = self
            .conn()
            .prepare_cached("SELECT rid FROM soft_reads WHERE uid = ?1 AND seq % 2 = 1")?;
        let rids = select.query_map([REMOVALS_READER.as_str()], |row| row.get(0))?;
        Ok(rids.collect::<Result<_, _>>()?)
    }

    pub(in crate::node::store) fn has_message_in(&self, rid: Rid) -> Result<bool, StoreError> {
        let mut select = self.conn().prepare_cached(
            "SELECT EXISTS (SELECT 1 FROM timeline t JOIN events e USING (oid, seq)
               WHERE t.rid = ?1 AND NOT EXISTS (SELECT 1 FROM changed c
                 WHERE c.uid = e.uid AND c.nonce = e.nonce AND c.deleted))",
        )?;
        Ok(select.query_row([rid], |row| row.get(0))?)
    }
}
