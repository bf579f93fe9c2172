//! Adds checksums to the facts that formats 3 and 4 stored without one.
//!
//! A row that shows any sign of damage gets none. So it counts as damaged, and the node fetches it from a peer.

use std::collections::HashSet;

use chat_protocol::fact::index::named;
use chat_protocol::fact::{Change, Fact};
use rusqlite::Connection;

use crate::store::erasing::ask_for_wipe;
use crate::store::error::StoreError;
use crate::store::tables::fact_rows::with_checksum;

/// The kinds of change that those formats knew.
const KINDS: &str = "password password_undone name rank removed access ticket ticket_revoked ticket_used app \
    device_signed_out other_devices_signed_out room_role room_closed message_deleted muted successor retention forward \
    imported";

/// The origin and the `seq` of a row.
type Key = (String, i64);

pub(super) fn run(conn: &Connection) -> Result<(), StoreError> {
    if add_checksums(conn)? {
        // The replaced rows leave copies of password hashes in the file.
        ask_for_wipe(conn)?;
    }
    Ok(())
}

/// Returns whether it has changed a row.
pub(super) fn add_checksums(conn: &Connection) -> Result<bool, StoreError> {
    let rows: Vec<(String, i64, Vec<u8>)> = conn
        .prepare(
            r#"SELECT o.name, f.seq, CAST(f.json AS BLOB) FROM facts f JOIN origins o USING (oid)
               WHERE f.json GLOB '{"origin":*'"#,
        )?
        .query_map([], |row| row.try_into())?
        .collect::<Result<_, _>>()?;
    if rows.is_empty() {
        return Ok(false);
    }
    let keys: HashSet<Key> = conn
        .prepare("SELECT o.name, f.seq FROM facts f JOIN origins o USING (oid)")?
        .query_map([], |row| row.try_into())?
        .collect::<Result<_, _>>()?;
    let mut update = conn.prepare(
        "UPDATE facts SET json = ?3 WHERE oid = (SELECT oid FROM origins WHERE name = ?1) AND seq = ?2",
    )?;
    let mut has_changed = false;
    for (origin, seq, json) in rows {
        let key = (origin, seq);
        if let Ok(json) = str::from_utf8(&json)
            && is_intact(json, &key, &keys)
        {
            update.execute((&key.0, key.1, with_checksum(json)))?;
            has_changed = true;
        }
    }
    Ok(has_changed)
}

/// Returns whether the JSON is a fact that belongs in its row, and names only facts that have a row.
fn is_intact(json: &str, key: &Key, keys: &HashSet<Key>) -> bool {
    serde_json::from_str::<Fact>(json).is_ok_and(|fact| {
        *key == (fact.origin.to_string(), fact.seq as i64)
            && named(&fact.knew)
                .all(|(origin, seq)| keys.contains(&(origin.to_string(), seq as i64)))
            && !fact.changes.iter().any(looks_damaged)
    })
}

/// Returns whether an unknown change is a damaged one rather than one from a newer node: its kind is missing, known, or one
/// letter from a known one.
fn looks_damaged(change: &Change) -> bool {
    let Change::Unknown(fields) = change else {
        return false;
    };
    let is_alike = |kind: &str| {
        let mut known = KINDS.split_whitespace();
        known.any(|known| strsim::hamming(known, kind).is_ok_and(|letters| letters <= 1))
    };
    fields["kind"].as_str().is_none_or(is_alike)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_unreadable_change_of_those_formats_looks_damaged() {
        for line in include_str!("../../../../tests/cases/changes.jsonl").lines() {
            assert!(
                !looks_damaged(&serde_json::from_str(line).unwrap()),
                "{line}"
            );
            let fields: serde_json::Value = serde_json::from_str(line).unwrap();
            let is_old = KINDS.split_whitespace().any(|kind| fields["kind"] == kind);
            assert_eq!(looks_damaged(&Change::Unknown(fields)), is_old, "{line}");
        }
    }
}
