//! Removes the topics of erased people. They become tombstones, which all versions copy and compare.

use chat_protocol::Ts;

use super::log::Log;
use crate::store::error::StoreError;
use crate::store::tables::event_rows::StoredPosition;

impl Log {
    /// If one of the topics is a room's current one, the event that clears it must be stored already. Otherwise the
    /// topic before it would come back.
    pub(in crate::store) fn remove_topics(
        &self,
        topics: &[StoredPosition],
    ) -> Result<(), StoreError> {
        for at in topics {
            for event in self.candidates(None, at.oid, at.seq - 1, Ts(i64::MAX), 1)? {
                self.remove_update(&event)?;
            }
        }
        self.replace_by_tombstones(topics).map(drop)
    }
}
