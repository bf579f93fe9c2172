//! The table of facts: decisions about accounts, ranks and removed users. The table is in the same file as the log of
//! events. But facts are not stored as events, because events go to clients and facts contain password hashes.
//!
//! A row has the fact's JSON, with a checksum as its first field.

use std::sync::Arc;

use chat_protocol::fact::index::FactIndex;
use chat_protocol::fact::{Change, Fact};
use chat_protocol::{Origin, Seq};
use rusqlite::Connection;

use super::interner::Oid;
use super::schema::raise_version;
use crate::store::error::StoreError;
use crate::store::reading::reader::Reader;
use crate::store::writing::log::Log;

/// A row begins with this text, the checksum of what follows it, and `",`.
const CHECKSUM_START: &str = r#"{"checksum":""#;
const CHECKSUM_DIGITS: usize = 16;

/// The rows of the table.
#[derive(Debug, Default)]
pub(crate) struct StoredFacts {
    /// The facts in any order, in the long or the short form.
    pub(crate) intact: Vec<Arc<Fact>>,
    /// The facts whose rows have changed since they were written.
    pub(crate) damaged: Vec<(Origin, Seq)>,
}

impl Log {
    /// Stores facts. If `is_own` is false, each replaces the stored copy, if that differs.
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
        let mut has_replaced = false;
        for fact in facts {
            for change in &fact.changes {
                if let Change::VersionRequired(requirement) = change {
                    raise_version(&self.conn, requirement.format.into())?;
                }
            }
            let oid = self.interner.oid_or_new(&self.conn, &fact.origin)?;
            let json = encode(fact)?;
            let row = (oid, fact.seq as i64, json.as_str());
            let insert = "INSERT OR IGNORE INTO facts (oid, seq, json) VALUES (?1, ?2, ?3)";
            if self.conn.prepare_cached(insert)?.execute(row)? == 0 {
                if is_own {
                    return Ok(false);
                }
                let update =
                    "UPDATE facts SET json = ?3 WHERE oid = ?1 AND seq = ?2 AND json IS NOT ?3";
                has_replaced |= self.conn.prepare_cached(update)?.execute(row)? > 0;
            }
            if fact.origin == *self.origin() {
                self.last_fact = self.last_fact.max(fact.seq);
            }
        }
        if has_replaced {
            self.note_erasure()?;
        }
        Ok(true)
    }
}

impl Reader {
    /// Returns all stored facts, in any order.
    pub fn facts(&self) -> Result<Vec<Arc<Fact>>, StoreError> {
        let stored = self.stored_facts()?;
        if let Some((origin, seq)) = stored.damaged.first() {
            return Err(changed_on_disk(origin, *seq));
        }
        let mut index = FactIndex::default();
        for fact in index.select_new(stored.intact.iter().cloned()) {
            index.insert(fact);
        }
        let long_form = |fact: Arc<Fact>| {
            let indexed = index.get(&fact.origin, fact.seq);
            indexed.map_or(fact, |indexed| Arc::clone(&indexed.fact))
        };
        Ok(stored.intact.into_iter().map(long_form).collect())
    }

    /// Reads and checks all rows.
    ///
    /// # Errors
    /// `Damaged`, if the key of a row has changed, so that writing the fact again would not mend it.
    pub(crate) fn stored_facts(&self) -> Result<StoredFacts, StoreError> {
        self.stored_facts_with(|_| {})
    }

    pub(crate) fn fact(&self, origin: &Origin, seq: Seq) -> Result<Fact, StoreError> {
        let mut select = self
            .conn()
            .prepare_cached("SELECT CAST(json AS BLOB) FROM facts WHERE oid = ?1 AND seq = ?2")?;
        let json: Vec<u8> = select.query_row(
            (self.interner().oid(self.conn(), origin)?, seq as i64),
            |row| row.get(0),
        )?;
        decode(&json).ok_or_else(|| changed_on_disk(origin, seq))
    }

    /// Passes the intact facts whose JSON contains this text to `visit`.
    pub(crate) fn visit_facts_containing(
        &self,
        text: &str,
        mut visit: impl FnMut(Fact),
    ) -> Result<(), StoreError> {
        let mut select = self
            .conn()
            .prepare("SELECT CAST(json AS BLOB) FROM facts WHERE instr(json, ?1)")?;
        for json in select.query_map([text], |row| row.get::<_, Vec<u8>>(0))? {
            decode(&json?).into_iter().for_each(&mut visit);
        }
        Ok(())
    }

    /// Like [`Reader::stored_facts`], but lets `shorten` drop parts of each fact before the next one is read.
    pub(crate) fn stored_facts_with(
        &self,
        mut shorten: impl FnMut(&mut Fact),
    ) -> Result<StoredFacts, StoreError> {
        let mut stored = StoredFacts::default();
        let select = "SELECT o.name, f.seq, f.json FROM facts f LEFT JOIN origins o USING (oid)";
        let mut select = self.conn().prepare(select)?;
        let mut rows = select.query([])?;
        while let Some(row) = rows.next()? {
            let name = row.get_ref(0)?.as_str().unwrap_or_default();
            let seq = row.get_ref(1)?.as_i64().unwrap_or_default() as Seq;
            let json = row.get_ref(2)?.as_bytes().unwrap_or_default();
            match decode(json) {
                Some(mut fact) if fact.origin.as_str() == name && fact.seq == seq => {
                    shorten(&mut fact);
                    stored.intact.push(Arc::new(fact));
                }
                Some(_) => return Err(damaged_key()),
                None => {
                    let origin = Origin::parse(name).map_err(|_| damaged_key())?;
                    stored.damaged.push((origin, seq));
                }
            }
        }
        Ok(stored)
    }
}

fn encode(fact: &Fact) -> Result<String, StoreError> {
    let json = serde_json::to_string(fact).map_err(StoreError::damaged("a fact"))?;
    Ok(with_checksum(&json))
}

/// Returns the row for a fact's JSON.
pub(in crate::store) fn with_checksum(json: &str) -> String {
    let fields = json.strip_prefix('{').unwrap_or(json);
    format!("{}{fields}", checksum_field(fields.as_bytes()))
}

/// Returns `None` if the row is damaged.
fn decode(row: &[u8]) -> Option<Fact> {
    let (start, fields) = row.split_at_checked(CHECKSUM_START.len() + CHECKSUM_DIGITS + 2)?;
    if start != checksum_field(fields).as_bytes() {
        return None;
    }
    serde_json::from_slice(row).ok()
}

fn checksum_field(fields: &[u8]) -> String {
    let hash = blake3::hash(fields).to_hex();
    format!("{CHECKSUM_START}{}\",", &hash[..CHECKSUM_DIGITS])
}

fn changed_on_disk(origin: &Origin, seq: Seq) -> StoreError {
    StoreError::Damaged(format!(
        "account change {seq} of {origin} does not match its checksum"
    ))
}

fn damaged_key() -> StoreError {
    StoreError::Damaged("an account change is missing from the database".to_owned())
}

/// Returns the highest `seq` among the stored facts of the origin `oid`, or 0 if there are none.
pub(crate) fn last_seq(conn: &Connection, oid: Oid) -> Result<Seq, StoreError> {
    let select = "SELECT max(seq) FROM facts WHERE oid = ?1";
    let last: Option<i64> = conn.query_row(select, [oid], |row| row.get(0))?;
    Ok(last.unwrap_or(0) as Seq)
}

#[cfg(test)]
mod tests {
    use super::*;

    const REMOVAL: &str = r#"{"origin":"n1-a","seq":1,"ts":5,"by":{"as":"machine"},"changes":[{"kind":"removed","uid":"carol","removed":true}]}"#;

    #[test]
    fn no_changed_bit_of_a_row_changes_the_fact_unnoticed() {
        let fact: Fact = serde_json::from_str(REMOVAL).unwrap();
        let row = encode(&fact).unwrap().into_bytes();
        assert_eq!(decode(&row).as_ref(), Some(&fact));
        for bit in 0..row.len() * 8 {
            let mut damaged = row.clone();
            damaged[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(decode(&damaged), None, "bit {bit}");
        }
    }
}
