//! The table of facts: decisions about accounts, ranks and removed users. The table is in the same file as the log of
//! events. But facts are not stored as events, because events go to clients and facts contain password hashes.
//!
//! The table is created with the first fact. Until then the file has format version 2, which earlier versions of this
//! program can open too.

use std::sync::Arc;

use rusqlite::Connection;

use super::interner::Oid;
use super::schema::{FACTS_VERSION, raise_version};
use crate::node::store::error::StoreError;
use crate::node::store::reading::reader::Reader;
use crate::node::store::writing::log::Log;
use crate::protocol::Seq;
use crate::protocol::fact::Fact;

impl Log {
    /// Stores facts. If `is_own` is false, the facts come from other nodes, and those already stored are skipped.
    ///
    /// If `is_own` is true, `facts` holds a single fact that this node has made. The function stores nothing and
    /// returns false if the fact's `seq` is already used, or if the store's origin has changed since the fact was made.
    /// This is not an error, because an error would also roll back other users' messages in the same transaction.
    pub(crate) fn store_facts(
        &mut self,
        facts: &[Arc<Fact>],
        is_own: bool,
    ) -> Result<bool, StoreError> {
        if is_own && facts.iter().any(|fact| fact.origin != *self.origin()) {
            return Ok(false);
        }
        if !has_facts(&self.conn)? {
            self.conn.execute_batch(
                "CREATE TABLE facts (oid INTEGER NOT NULL, seq INTEGER NOT NULL, json TEXT NOT NULL,
                   PRIMARY KEY (oid, seq)) WITHOUT ROWID",
            )?;
            raise_version(&self.conn, FACTS_VERSION)?;
        }
        for fact in facts {
            let oid = self.interner.oid_or_new(&self.conn, &fact.origin)?;
            let json = serde_json::to_string(&**fact)
                .map_err(|error| StoreError::Damaged(format!("a fact: {error}")))?;
            let stored = self
                .conn
                .prepare_cached("INSERT OR IGNORE INTO facts (oid, seq, json) VALUES (?1, ?2, ?3)")?
                .execute((oid, fact.seq as i64, json))?;
            if stored == 0 && is_own {
                return Ok(false);
            }
            if fact.origin == *self.origin() {
                self.last_fact = self.last_fact.max(fact.seq);
            }
        }
        Ok(true)
    }
}

impl Reader {
    /// Returns all stored facts, in any order.
    pub fn facts(&self) -> Result<Vec<Arc<Fact>>, StoreError> {
        if !has_facts(self.conn())? {
            return Ok(Vec::new());
        }
        let mut select = self.conn().prepare("SELECT json FROM facts")?;
        let facts = select.query_and_then([], |row| {
            let json = row.get_ref(0)?;
            let json = json.as_str().map_err(StoreError::damaged("a fact"))?;
            serde_json::from_str(json).map_err(StoreError::damaged("a fact"))
        })?;
        facts.collect()
    }
}

/// Returns the highest `seq` among the stored facts of the origin `oid`, or 0 if there are none.
pub(crate) fn last_seq(conn: &Connection, oid: Oid) -> Result<Seq, StoreError> {
    if !has_facts(conn)? {
        return Ok(0);
    }
    let select = "SELECT max(seq) FROM facts WHERE oid = ?1";
    let last: Option<i64> = conn.query_row(select, [oid], |row| row.get(0))?;
    Ok(last.unwrap_or(0) as Seq)
}

fn has_facts(conn: &Connection) -> Result<bool, StoreError> {
    let count: i64 = conn.query_row(
        "SELECT count(*) FROM sqlite_schema WHERE name = 'facts'",
        [],
        |row| row.get(0),
    )?;
    Ok(count > 0)
}
