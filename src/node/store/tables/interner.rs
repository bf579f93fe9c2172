//! Maps rooms and origins to small integer ids, which the tables store instead of the names. An id never changes its
//! meaning, but is valid only in this database, not on other nodes.

use std::cell::RefCell;
use std::collections::HashMap;

use chat_protocol::{Origin, RoomKey};
use rusqlite::{Connection, OptionalExtension};

use crate::store::error::StoreError;

/// This database's integer id for an origin, which identifies one node's log.
pub(crate) type Oid = i64;
/// This database's integer id for a room.
pub(crate) type Rid = i64;

/// Maximum rooms in the cache of one database connection. Adding a room to a full cache clears the cache first.
const CACHED_ROOMS_MAX: usize = 16 * 1024;

/// One database connection's cache of the integer ids of rooms and origins.
#[derive(Debug, Default)]
pub(crate) struct Interner(RefCell<Maps>);

#[derive(Debug, Default)]
struct Maps {
    origins: HashMap<Oid, Origin>,
    oids: HashMap<Origin, Oid>,
    rooms: HashMap<Rid, RoomKey>,
    rids: HashMap<RoomKey, Rid>,
}

impl Interner {
    /// Clears the cache. This is necessary after a failed transaction, because the ids assigned in that transaction
    /// were rolled back.
    pub(crate) fn clear(&self) {
        *self.0.borrow_mut() = Maps::default();
    }

    pub(crate) fn origin(&self, conn: &Connection, oid: Oid) -> Result<Origin, StoreError> {
        if let Some(origin) = self.0.borrow().origins.get(&oid) {
            return Ok(origin.clone());
        }
        let name: String = conn
            .prepare_cached("SELECT name FROM origins WHERE oid = ?1")?
            .query_row([oid], |row| row.get(0))?;
        let origin = Origin::parse(&name).map_err(StoreError::damaged("an origin"))?;
        self.0.borrow_mut().cache_origin(oid, &origin);
        Ok(origin)
    }

    /// Returns the origin's integer id in this database, if it has one.
    pub(crate) fn oid(
        &self,
        conn: &Connection,
        origin: &Origin,
    ) -> Result<Option<Oid>, StoreError> {
        if let Some(oid) = self.0.borrow().oids.get(origin) {
            return Ok(Some(*oid));
        }
        let oid = conn
            .prepare_cached("SELECT oid FROM origins WHERE name = ?1")?
            .query_row([origin.as_str()], |row| row.get(0))
            .optional()?;
        if let Some(oid) = oid {
            self.0.borrow_mut().cache_origin(oid, origin);
        }
        Ok(oid)
    }

    /// Returns the origin's integer id in this database, and assigns one if it has none.
    pub(crate) fn oid_or_new(&self, conn: &Connection, origin: &Origin) -> Result<Oid, StoreError> {
        if let Some(oid) = self.oid(conn, origin)? {
            return Ok(oid);
        }
        conn.prepare_cached("INSERT INTO origins (name) VALUES (?1)")?
            .execute([origin.as_str()])?;
        let oid = conn.last_insert_rowid();
        self.0.borrow_mut().cache_origin(oid, origin);
        Ok(oid)
    }

    pub(crate) fn room(&self, conn: &Connection, rid: Rid) -> Result<RoomKey, StoreError> {
        if let Some(room) = self.0.borrow().rooms.get(&rid) {
            return Ok(room.clone());
        }
        let key: String = conn
            .prepare_cached("SELECT key FROM rooms WHERE rid = ?1")?
            .query_row([rid], |row| row.get(0))
            // The index has the same rows. Without this, one bad page would make all messages of its rooms unreadable.
            .or_else(|error| {
                let in_index =
                    "SELECT key FROM rooms INDEXED BY sqlite_autoindex_rooms_1 WHERE +rid = ?1";
                conn.query_row(in_index, [rid], |row| row.get(0))
                    .or(Err(error))
            })?;
        let room = RoomKey::from_stored(&key).map_err(StoreError::damaged("a room"))?;
        self.0.borrow_mut().cache_room(rid, &room);
        Ok(room)
    }

    /// Returns the room's integer id in this database, if it has one.
    pub(crate) fn rid(&self, conn: &Connection, room: &RoomKey) -> Result<Option<Rid>, StoreError> {
        if let Some(rid) = self.0.borrow().rids.get(room) {
            return Ok(Some(*rid));
        }
        let rid = conn
            .prepare_cached("SELECT rid FROM rooms WHERE key = ?1")?
            .query_row([room.stored()], |row| row.get(0))
            .optional()?;
        if let Some(rid) = rid {
            self.0.borrow_mut().cache_room(rid, room);
        }
        Ok(rid)
    }

    /// Returns the room's integer id in this database, and assigns one if it has none.
    pub(crate) fn rid_or_new(&self, conn: &Connection, room: &RoomKey) -> Result<Rid, StoreError> {
        if let Some(rid) = self.rid(conn, room)? {
            return Ok(rid);
        }
        conn.prepare_cached("INSERT INTO rooms (key) VALUES (?1)")?
            .execute([room.stored()])?;
        let rid = conn.last_insert_rowid();
        if let RoomKey::Direct(one, other) = room {
            let mut insert =
                conn.prepare_cached("INSERT OR IGNORE INTO directs (uid, rid) VALUES (?1, ?2)")?;
            insert.execute((one.as_str(), rid))?;
            insert.execute((other.as_str(), rid))?;
        }
        self.0.borrow_mut().cache_room(rid, room);
        Ok(rid)
    }
}

impl Maps {
    fn cache_origin(&mut self, oid: Oid, origin: &Origin) {
        self.origins.insert(oid, origin.clone());
        self.oids.insert(origin.clone(), oid);
    }

    fn cache_room(&mut self, rid: Rid, room: &RoomKey) {
        if self.rooms.len() >= CACHED_ROOMS_MAX {
            self.rooms.clear();
            self.rids.clear();
        }
        self.rooms.insert(rid, room.clone());
        self.rids.insert(room.clone(), rid);
    }
}

/// Returns the integer ids of all origins in this database.
pub(crate) fn all_oids(conn: &Connection) -> Result<Vec<Oid>, StoreError> {
    let mut select = conn.prepare_cached("SELECT oid FROM origins ORDER BY oid")?;
    let oids = select.query_map([], |row| row.get(0))?;
    Ok(oids.collect::<Result<_, _>>()?)
}
