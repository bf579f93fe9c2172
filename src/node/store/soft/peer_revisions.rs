//! Up to which revision the store has each peer's soft rows, so that a restart fetches only the later ones. The numbers are
//! in the same file as the rows, and are written after them. So no rollback leaves a number without its rows.
//!
//! The store also remembers at which revisions its own former origins ended. Up to there, its peers' numbers still hold.

use chat_protocol::Origin;
use chat_protocol::health::OriginHistory;
use rusqlite::Connection;

use super::soft_state::greatest_rev;
use crate::store::disk::origin::{meta, set_meta};
use crate::store::erasing::set_meta_number;
use crate::store::writing::writer::WriteRequest;
use crate::store::{Reader, Store, StoreError};

const FORMER_KEY: &str = "former_origins";

/// A peer that has missed more reboots fetches all rows again.
const FORMER_MAX: usize = 8;

impl Store {
    pub(crate) fn origin_history(&self) -> OriginHistory {
        self.shared.origin_history.clone()
    }

    pub(crate) async fn save_peer_revision(
        &self,
        peer: Origin,
        rev: u64,
    ) -> Result<(), StoreError> {
        self.send_request(|reply| WriteRequest::SavePeerRevision(peer, rev, reply))
            .await
    }
}

impl Reader {
    pub(crate) fn peer_revisions(&self) -> Result<Vec<(Origin, u64)>, StoreError> {
        let mut select = self.conn().prepare("SELECT substr(key, length('fetched/') + 1), CAST(value AS INTEGER) FROM meta WHERE key GLOB 'fetched/*'")?;
        let all = select.query_and_then([], |row| {
            let peer = Origin::parse(&row.get::<_, String>(0)?)
                .map_err(StoreError::damaged("an origin"))?;
            Ok((peer, row.get::<_, i64>(1)? as u64))
        })?;
        all.collect()
    }
}

pub(in crate::store) fn save(conn: &Connection, peer: &Origin, rev: u64) -> Result<(), StoreError> {
    set_meta_number(conn, &format!("fetched/{peer}"), rev as i64)
}

/// Makes the node fetch all rows again.
pub(in crate::store) fn forget_all(conn: &Connection) -> Result<(), StoreError> {
    Ok(conn.execute_batch("DELETE FROM meta WHERE key GLOB 'fetched/*'")?)
}

pub(in crate::store) fn origin_history(
    conn: &Connection,
    origin: &Origin,
) -> Result<OriginHistory, StoreError> {
    let former = meta(conn, FORMER_KEY)?.and_then(|text| serde_json::from_str(&text).ok());
    Ok(OriginHistory {
        origin: origin.clone(),
        former: former.unwrap_or_default(),
    })
}

pub(in crate::store) fn end_origin(conn: &Connection, origin: &Origin) -> Result<(), StoreError> {
    let mut former = origin_history(conn, origin)?.former;
    former.insert(0, (origin.clone(), greatest_rev(conn)? as u64));
    former.truncate(FORMER_MAX);
    set_meta(conn, FORMER_KEY, &serde_json::json!(former).to_string())
}
