//! The names that open rooms have or had in the log, in their order. The table `rooms` has another order, and has the private
//! rooms and conversations too. It never loses a row, so the index only has to add the new ones.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::Mutex;

use chat_common::lock::lock;
use chat_protocol::{RoomKey, RoomName};

use crate::store::tables::interner::Rid;
use crate::store::{Reader, StoreError};

#[derive(Default)]
pub(crate) struct RoomIndex(Mutex<(Rid, BTreeMap<String, RoomName>)>);

impl RoomIndex {
    /// Returns the first `limit` names from `start` on. Their rooms may be removed, renamed, archived or closed.
    pub(crate) fn names(
        &self,
        reader: &Reader,
        start: Bound<&str>,
        limit: usize,
    ) -> Result<Vec<RoomName>, StoreError> {
        let (last, names) = &mut *lock(&self.0);
        let mut select = reader
            .conn()
            .prepare_cached("SELECT rid, key FROM rooms WHERE rid > ?1 ORDER BY rid")?;
        for row in select.query_map([*last], |row| <(Rid, String)>::try_from(row))? {
            let (rid, key) = row?;
            if let RoomKey::Room(name) =
                RoomKey::from_stored(&key).map_err(StoreError::damaged("a room"))?
                && !name.is_of_private_room()
            {
                names.insert(name.to_string(), name);
            }
            *last = rid;
        }
        Ok(names
            .range::<str, _>((start, Bound::Unbounded))
            .take(limit)
            .map(|(_, name)| name.clone())
            .collect())
    }
}
