//! Prints tables, details and the results of changes, as text or as JSON. Neither lets control characters through.

pub(super) mod message_format;
pub(super) mod private_output;
pub(super) mod progress;
pub(super) mod qr_code;

use std::io::{IsTerminal, Write};

use chat_protocol::Ts;
use chat_protocol::admin::{Action, Cell, ChangeReport, Column, Row, RowDetails, Table};
use chat_protocol::text::clean;
use jiff::tz::TimeZone;
use serde_json::{Map, Value, json};
use unicode_width::UnicodeWidthStr;

use self::message_format::escape_json;
use self::private_output::keep_output_private;
use crate::cli::process::exit_error::{ExitError, print_output};
use crate::cli::process::how_to_run::shell_word;

/// A longer cell moves the rest of its own row, and does not widen the column.
const COLUMN_WIDTH_MAX: usize = 40;

/// Builds a table that no node has sent.
pub(crate) fn local_table<const N: usize>(
    columns: [(&str, &str); N],
    rows: impl Iterator<Item = [Cell; N]>,
) -> Table {
    Table {
        rows: rows
            .map(|cells| Row {
                id: None,
                cells: cells.into(),
            })
            .collect(),
        ..Table::new(&columns)
    }
}

pub(crate) fn table(table: &Table, as_json: bool) -> Result<(), ExitError> {
    table_with_times(table, as_json, local_time)
}

/// A person sees weekdays, and each group's present shift first. Scripts find fields and rows by their position, so they
/// get no weekdays, and one group after the other.
pub(crate) fn shifts(mut table: Table, as_json: bool) -> Result<(), ExitError> {
    if std::io::stdout().is_terminal() && !as_json {
        return table_with_times(&table, as_json, |time| {
            time.format(&TimeZone::system(), "%a %Y-%m-%d %H:%M")
        });
    }
    let group = table
        .columns
        .iter()
        .position(|column| column.key == "group");
    table
        .rows
        .sort_by_cached_key(|row| Some(text(row.cells.get(group?)?, local_time)));
    table_with_times(&table, as_json, local_time)
}

fn table_with_times(
    table: &Table,
    as_json: bool,
    format_time: fn(Ts) -> String,
) -> Result<(), ExitError> {
    if as_json {
        let rows = table.rows.iter().map(|row| {
            let mut fields = object(table.columns.iter().zip(&row.cells));
            fields.extend(row.id.iter().map(|id| ("id".to_owned(), json!(id))));
            fields
        });
        print_json(&rows.collect())?;
    } else {
        let heading = table
            .columns
            .iter()
            .map(|column| clean(&column.title, false).to_uppercase())
            .collect();
        let rows = table.rows.iter().map(|row| {
            row.cells
                .iter()
                .map(|cell| text(cell, format_time))
                .collect()
        });
        print_output(&aligned(&Vec::from_iter(
            std::iter::once(heading).chain(rows),
        )))?;
    }
    table.notes.iter().for_each(|note| advise(note));
    Ok(())
}

pub(crate) fn details(item: &RowDetails, as_json: bool) -> Result<(), ExitError> {
    if as_json {
        return print_json(
            &object(
                item.details
                    .iter()
                    .map(|detail| (&detail.column, &detail.value)),
            )
            .into(),
        );
    }
    let rows = item.details.iter().map(|detail| {
        vec![
            clean(&detail.column.title, false) + ":",
            text(&detail.value, local_time),
        ]
    });
    print_output(&aligned(&Vec::from_iter(rows))).map(drop)
}

/// Standard output gets the first credential or, without one, the first line.
pub(crate) fn report(report: &ChangeReport, as_json: bool) -> Result<(), ExitError> {
    if !report.credentials.is_empty() {
        keep_output_private();
    }
    if as_json {
        let first = report.credentials.first();
        let url = report
            .credentials
            .iter()
            .find_map(|credential| credential.url.as_ref());
        return print_json(
            &json!({ "message": report.lines.join("\n"), "secret": first.map(|credential| &credential.value), "url": url }),
        );
    }
    let mut lines = report
        .credentials
        .iter()
        .take(1)
        .map(|credential| credential.text())
        .chain(report.lines.iter().map(String::as_str));
    print_output(&(clean(lines.next().unwrap_or_default(), false) + "\n"))?;
    lines.for_each(advise);
    // A script's standard error often goes to a log, so only a terminal gets the other credentials.
    for (at, credential) in report
        .credentials
        .iter()
        .enumerate()
        .filter(|_| std::io::stdout().is_terminal())
    {
        match (&credential.path, &credential.url) {
            (Some(path), None) => advise(&format!(
                "{}: the web app's address, followed by /{path}",
                credential.label
            )),
            _ if at > 0 => advise(&format!("{}: {}", credential.label, credential.text())),
            _ => {}
        }
    }
    if !std::io::stdout().is_terminal()
        && let Some(credential) = report
            .credentials
            .first()
            .filter(|credential| credential.url.is_none())
        && let Some(start) = credential
            .path
            .as_ref()
            .and_then(|path| path.strip_suffix(&credential.value))
    {
        advise(&format!(
            "{}: the web app's address, followed by /{start} and what was printed.",
            credential.label
        ));
    }
    for form in &report.actions {
        match form.change.parse() {
            Ok(Action::ReplaceToken { name }) => {
                advise(&format!("  chat app replace {}", shell_word(&name)))
            }
            Ok(Action::InviteTeam { .. }) => advise("  chat invitation create --team"),
            _ => {}
        }
    }
    Ok(())
}

/// Prints the result of a change that has no credential.
pub(crate) fn done(text: impl AsRef<str>, as_json: bool) -> Result<(), ExitError> {
    report(
        &ChangeReport {
            lines: text.as_ref().lines().map(str::to_owned).collect(),
            ..ChangeReport::default()
        },
        as_json,
    )
}

/// Ignores errors, because standard error may be closed.
pub(crate) fn advise(line: &str) {
    let _ = writeln!(std::io::stderr(), "{}", clean(line, false));
}

fn text(cell: &Cell, format_time: fn(Ts) -> String) -> String {
    Some(clean(&cell.display(format_time), false))
        .filter(|text| !text.is_empty())
        .unwrap_or_else(|| "-".to_owned())
}

/// Returns the rows as lines, with their cells in columns.
pub(crate) fn aligned(rows: &[Vec<String>]) -> String {
    let width_of = |column: usize| {
        rows.iter()
            .filter_map(|row| row.get(column))
            .map(|cell| cell.width())
            .filter(|width| *width <= COLUMN_WIDTH_MAX)
            .max()
            .unwrap_or(0)
    };
    let widths = Vec::from_iter((0..rows.first().map_or(0, Vec::len)).map(width_of));
    let line = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths).map(|(cell, width)| {
            cell.clone() + &" ".repeat(width.saturating_sub(cell.width()) + 2)
        });
        String::from_iter(cells).trim_end().to_owned() + "\n"
    };
    rows.iter().map(line).collect()
}

fn object<'a>(cells: impl Iterator<Item = (&'a Column, &'a Cell)>) -> Map<String, Value> {
    let value = |cell: &Cell| match cell {
        Cell::Time { time } => json!(time.format(&TimeZone::UTC, "%Y-%m-%dT%H:%M:%SZ")),
        Cell::Warning { warning } => json!(warning),
        plain => json!(plain),
    };
    cells
        .map(|(column, cell)| (column.key.clone(), value(cell)))
        .collect()
}

fn print_json(value: &Value) -> Result<(), ExitError> {
    print_output(&(escape_json(&value.to_string()) + "\n")).map(drop)
}

pub(crate) fn print_lines(lines: &[String]) -> Result<(), ExitError> {
    print_output(&String::from_iter(
        lines.iter().map(|line| clean(line, false) + "\n"),
    ))
    .map(drop)
}

/// Formats a time in this machine's time zone.
pub(crate) fn local_time(ts: Ts) -> String {
    ts.format(&TimeZone::system(), "%Y-%m-%d %H:%M")
}
