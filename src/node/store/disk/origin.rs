//! The store's origin: the name under which it numbers its own events. It consists of the node's name and random
//! characters. If the log may have lost events that peers have received, the store begins a new origin, so that no new
//! event gets the number of a lost one.

use chat_protocol::{Origin, Seq};
use rusqlite::{Connection, OptionalExtension, Transaction, TransactionBehavior};

use super::high_water_mark::HighWaterMark;
use crate::store::error::StoreError;
use crate::store::soft::{peer_revisions, soft_state};
use crate::store::tables::fact_rows;
use crate::store::tables::interner::{Interner, Oid};
use crate::support::injected_faults::{InjectedFault, is_injected};

/// Number of random base32 characters at the end of an origin's name. Each character encodes five bits.
const RANDOM_CHARS: usize = 8;
const BASE32: &[u8; 32] = b"abcdefghijklmnopqrstuvwxyz234567";

/// Returns the store's origin, the name under which it numbers its events. Creates a new origin if the log may have
/// lost events or facts that peers have received. There are three signs of such a loss: the database file's `identity`
/// differs from the one recorded in it, the high-water `mark` is missing, or the log ends before the event or fact that
/// the mark records.
pub(crate) fn load_or_create(
    conn: &Connection,
    names: &Interner,
    node: &str,
    identity: &str,
    mark: &HighWaterMark,
) -> Result<(Oid, Origin), StoreError> {
    let transaction = Transaction::new_unchecked(conn, TransactionBehavior::Immediate)?;
    let former = meta(conn, "file")?.unwrap_or_default();
    let is_same_file = former == identity;
    let own = match load(conn, names)? {
        Some(own) if is_injected(InjectedFault::KeepsItsOrigin) => own,
        Some(own) if is_same_file && reaches_mark(conn, &own, mark)? => own,
        ended => {
            if let Some((_, origin)) = ended {
                peer_revisions::end_origin(conn, &origin)?;
            }
            // An identity is the file's place and the boot. A reboot, or a new container, leaves the place and loses the mark.
            let is_in_place = former.split(' ').next() == identity.split(' ').next();
            if !is_in_place || mark.recorded().is_some() {
                peer_revisions::forget_all(conn)?;
            }
            set_meta(conn, "file", identity)?;
            create(conn, names, node)?
        }
    };
    transaction.commit()?;
    Ok(own)
}

/// Returns whether the log has all of its own events, facts and soft rows that peers may have received.
fn reaches_mark(
    conn: &Connection,
    (oid, origin): &(Oid, Origin),
    mark: &HighWaterMark,
) -> Result<bool, StoreError> {
    let Some(sent) = mark.recorded() else {
        return Ok(false);
    };
    Ok(sent.origin == *origin
        && sent.event <= last_seq(conn, *oid)?
        && sent.fact <= fact_rows::last_seq(conn, *oid)?
        && sent.soft_rev <= soft_state::greatest_rev(conn)? as Seq)
}

/// Reads the store's current origin from the database.
pub(crate) fn load(
    conn: &Connection,
    names: &Interner,
) -> Result<Option<(Oid, Origin)>, StoreError> {
    let Some(name) = meta(conn, "origin")? else {
        return Ok(None);
    };
    let origin = Origin::parse(&name).map_err(StoreError::damaged("the origin"))?;
    Ok(Some((names.oid_or_new(conn, &origin)?, origin)))
}

/// Creates a new origin for the store, and writes it to the database.
pub(crate) fn create(
    conn: &Connection,
    names: &Interner,
    node: &str,
) -> Result<(Oid, Origin), StoreError> {
    let random = random_bytes()?.map(|byte| char::from(BASE32[usize::from(byte % 32)]));
    let name = format!("{node}-{}", String::from_iter(random));
    let origin = Origin::parse(&name).map_err(StoreError::damaged("the node's name"))?;
    set_meta(conn, "origin", &name)?;
    Ok((names.oid_or_new(conn, &origin)?, origin))
}

fn random_bytes() -> Result<[u8; RANDOM_CHARS], StoreError> {
    #[cfg(test)]
    if let Some(chosen) = chosen::next() {
        return Ok(chosen);
    }
    let mut random = [0u8; RANDOM_CHARS];
    getrandom::fill(&mut random)
        .map_err(|error| StoreError::Unavailable(format!("no random numbers: {error}")))?;
    Ok(random)
}

fn last_seq(conn: &Connection, oid: Oid) -> Result<Seq, StoreError> {
    let last: Option<i64> = conn
        .prepare_cached("SELECT max(seq) FROM events WHERE oid = ?1")?
        .query_row([oid], |row| row.get(0))?;
    Ok(last.unwrap_or(0) as Seq)
}

pub(in crate::store) fn meta(conn: &Connection, key: &str) -> Result<Option<String>, StoreError> {
    let found = conn
        .prepare_cached("SELECT value FROM meta WHERE key = ?1")?
        .query_row([key], |row| row.get(0))
        .optional()?;
    Ok(found)
}

pub(in crate::store) fn set_meta(
    conn: &Connection,
    key: &str,
    value: &str,
) -> Result<(), StoreError> {
    conn.prepare_cached("INSERT OR REPLACE INTO meta (key, value) VALUES (?1, ?2)")?
        .execute((key, value))?;
    Ok(())
}

/// Lets a simulation derive the random characters of new origins from a seed, so that a run can be repeated.
#[cfg(test)]
pub(crate) mod chosen {
    use std::cell::Cell;

    thread_local! {
        static NEXT: Cell<Option<u64>> = const { Cell::new(None) };
    }

    /// Makes this thread derive the random characters of new origins from `seed`.
    pub(crate) fn set_seed(seed: u64) {
        NEXT.set(Some(seed));
    }

    pub(crate) fn next() -> Option<[u8; super::RANDOM_CHARS]> {
        let number = NEXT.get()?;
        NEXT.set(Some(
            number
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1),
        ));
        Some(number.to_be_bytes())
    }
}
