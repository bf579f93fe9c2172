//! Reads the nodes' stores directly, for data that nodes do not send to clients.

use std::path::Path;

use anyhow::{Context, Result, bail};
use rusqlite::{Connection, OpenFlags, Row};

use crate::judge::history::{Action, Event, Position, VersionVector};

/// Returns the greatest `seq` of each origin. An origin is a log that one node writes, and `seq` counts its events.
pub fn vector(data: &Path) -> Result<VersionVector> {
    let conn = open(data)?;
    let mut select = conn.prepare(
        "SELECT name, (SELECT max(seq) FROM events e WHERE e.oid = o.oid) AS last FROM origins o WHERE last > 0",
    )?;
    let rows = select.query_map([], |row| Ok((row.get(0)?, row.get::<_, i64>(1)? as u64)))?;
    Ok(rows.collect::<Result<_, _>>()?)
}

pub fn log(data: &Path) -> Result<Vec<Event>> {
    let conn = open(data)?;
    let mut select = conn.prepare(
        "SELECT o.name, e.seq, e.ts, r.key, e.uid, e.name, e.nonce, e.kind, e.target, e.text, e.active
         FROM events e JOIN origins o USING (oid) JOIN rooms r USING (rid)",
    )?;
    let mut rows = select.query([])?;
    let mut log = Vec::new();
    while let Some(row) = rows.next()? {
        log.push(event(row)?);
    }
    Ok(log)
}

/// Returns the result of SQLite's integrity check.
pub fn integrity(data: &Path) -> Result<String> {
    let conn = open(data)?;
    Ok(conn.pragma_query_value(None, "integrity_check", |row| row.get(0))?)
}

fn open(data: &Path) -> Result<Connection> {
    let path = data.join("log.sqlite3");
    Connection::open_with_flags(&path, OpenFlags::SQLITE_OPEN_READ_ONLY)
        .with_context(|| format!("opening {}", path.display()))
}

fn event(row: &Row<'_>) -> Result<Event> {
    let target = || {
        row.get::<_, Option<String>>(8)
            .map(Option::unwrap_or_default)
    };
    let text = || {
        row.get::<_, Option<String>>(9)
            .map(Option::unwrap_or_default)
    };
    let kind: i64 = row.get(7)?;
    let action = match kind {
        0 => Action::Message { text: text()? },
        1 => Action::Edit {
            id: target()?,
            text: text()?,
        },
        2 => Action::Delete { id: target()? },
        3 => Action::React {
            id: target()?,
            emoji: text()?,
            on: row.get(10)?,
        },
        4 => Action::Topic { text: text()? },
        other => bail!("an event of kind {other}"),
    };
    Ok(Event {
        position: Position {
            origin: row.get(0)?,
            seq: row.get::<_, i64>(1)? as u64,
            ts: row.get(2)?,
        },
        room: row.get(3)?,
        uid: row.get(4)?,
        name: row.get(5)?,
        nonce: row.get(6)?,
        action,
    })
}
