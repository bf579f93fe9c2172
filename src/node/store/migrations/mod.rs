//! Brings the log of any release into today's form, so that the rest of the store knows only that form.
//!
//! The numbered steps run when the store opens, and the table `meta` counts those that a file has had. A new log is made by
//! the same steps. A backup carries its count with it, so a restored log gets the steps that it lacks at the node's start.
//! All missing steps share one transaction: after a failure, the program that wrote the file can still open it.
//!
//! To change a table, append a step, and leave the others as they are. The previous release may take the file back and
//! write to it, and no step runs again afterwards. If that release would break what a step has done, the step has to raise
//! the format (`user_version`).
//!
//! Only the [rewrite](rewrite_if_needed) is not counted. It cannot run in a transaction and may fail, and SQLite's header
//! shows whether it has been done.
//!
//! Events, facts and tokens are not migrated, because they are hashed, replicated or signed. Their readers understand all
//! earlier forms, and `tests/releases/` has samples of them.

mod rewrite;
mod step3_later_columns;
mod step5_fact_checksums;
mod step6_first_wipe;

use std::path::Path;

use rusqlite::{Connection, Transaction, TransactionBehavior};

pub(super) use self::rewrite::rewrite_if_needed;
use super::erasing::{meta_number, set_meta_number};
use super::error::StoreError;
use super::reading::reader::Reader;
use super::tables::schema;

/// The key in `meta` of the number of steps that have run.
const COUNT_KEY: &str = "migrations";

enum Step {
    Sql(&'static str),
    Code(fn(&Connection) -> Result<(), StoreError>),
}

/// Versions up to 0.7.0 count no steps, so the first seven also run on files that need only some of them.
const STEPS: &[Step] = &[
    Step::Sql(include_str!("step1_log_tables.sql")),
    Step::Sql(include_str!("step2_later_tables.sql")),
    Step::Code(step3_later_columns::run),
    Step::Sql(include_str!("step4_stale_indexes.sql")),
    Step::Code(step5_fact_checksums::run),
    Step::Code(step6_first_wipe::run),
    Step::Sql(include_str!("step7_format_9.sql")),
    Step::Sql(include_str!("step8_firing_alerts.sql")),
];

/// Runs the steps that the log has not had.
pub(super) fn run(conn: &Connection) -> Result<(), StoreError> {
    let done = if conn.table_exists(None, "meta")? {
        meta_number(conn, COUNT_KEY)? as usize
    } else {
        0
    };
    // A later release may have counted more.
    if done >= STEPS.len() {
        return Ok(());
    }
    let transaction = Transaction::new_unchecked(conn, TransactionBehavior::Immediate)?;
    for step in &STEPS[done..] {
        match step {
            Step::Sql(sql) => conn.execute_batch(sql)?,
            Step::Code(run) => run(conn)?,
        }
    }
    set_meta_number(conn, COUNT_KEY, STEPS.len() as i64)?;
    Ok(transaction.commit()?)
}

/// Opens the log of any release to read its events and facts, and leaves the file as it is. So a backup that is made or
/// restored before an upgrade still suits the earlier program.
pub(super) fn open_unmigrated(path: &Path) -> Result<Reader, StoreError> {
    let conn = schema::open_reader(path)?;
    // The temporary table hides the one in the file from all statements.
    conn.execute_batch(
        "PRAGMA query_only = OFF; PRAGMA temp_store = MEMORY;
         CREATE TEMP TABLE facts (oid INTEGER, seq INTEGER, json TEXT, PRIMARY KEY (oid, seq))",
    )?;
    if conn.table_exists(Some("main"), "facts")? {
        conn.execute_batch("INSERT INTO temp.facts SELECT oid, seq, json FROM main.facts")?;
    }
    step5_fact_checksums::add_checksums(&conn)?;
    Ok(Reader::new(conn))
}
