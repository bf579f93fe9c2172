//! `chat page list`.

use std::path::PathBuf;

use chat_protocol::admin::Table;
use chat_protocol::requests::{Urgency, UrgentMessage};
use clap::Args;
use jiff::tz::TimeZone;

use super::{known_pages, table};
use crate::cli::connection::context::{Context, now};
use crate::cli::connection::page_list::{pages_in_seconds, pages_since, text_of};
use crate::cli::connection::requests::explain;
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::output;
use crate::cli::process::exit_error::ExitError;

/// The note below the table names this many pages, and counts the others.
const NAMED_MAX: usize = 10;

#[derive(Debug, Default, Args)]
pub(super) struct List {
    /// Also list the acknowledged, snoozed and paused pages, however old
    #[arg(long)]
    unresolved: bool,
    /// Like --unresolved, with the resolved pages of the last day
    #[arg(long)]
    all: bool,
    /// List the unresolved pages and all since this time, such as 7d or 2027-03-01, with who took each, after how long, and how long it lasted. The last line has statistics
    #[arg(long, value_name = "TIME", conflicts_with = "unresolved")]
    since: Option<String>,
    /// List the pages in the rooms of the app whose token is in this file (see `chat app create --read`), with the columns of --since [default: $CHAT_TOKEN_FILE, if you are not signed in]
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
}

pub(super) async fn run(context: &Context, asked: List) -> Result<(), ExitError> {
    let (mut client, is_app) = match &asked.token_file {
        Some(file) => (context.app(file).await?, true),
        None => match context.account().await {
            Ok(client) => (client, false),
            Err(error) => (context.app_instead(error).await?, true),
        },
    };
    let as_json = context.options.json;
    match &asked.since {
        Some(since) => print_history(&mut client, since, as_json).await,
        None if is_app => print_of_app(&mut client, &asked, as_json).await,
        None => print_own(&mut client, &asked, as_json).await,
    }
}

/// The statistics are a part of the result, so in text they go to standard output.
async fn print_history(
    client: &mut ScriptClient,
    since: &str,
    as_json: bool,
) -> Result<(), ExitError> {
    let mut table = history(client, since, as_json).await?;
    let statistics = table.notes.pop_if(|_| !as_json);
    print_table(table, as_json)?;
    output::print_lines(statistics.as_slice())
}

async fn print_of_app(
    client: &mut ScriptClient,
    asked: &List,
    as_json: bool,
) -> Result<(), ExitError> {
    let mut table = history(client, "1d", as_json).await?;
    // The statistics also count the rows that are left out here.
    table.notes.pop();
    let mut rows = std::mem::take(&mut table.rows);
    rows.retain(|row| match text_of(&table, row, "state").as_str() {
        "open" => true,
        "resolved" => asked.all,
        _ => asked.all || asked.unresolved,
    });
    table.rows = rows;
    print_table(table, as_json)
}

/// In text, the page comes last, because it is too long for the columns after it to line up.
fn print_table(mut table: Table, as_json: bool) -> Result<(), ExitError> {
    if !as_json
        && table
            .columns
            .first()
            .is_some_and(|first| first.key == "page")
    {
        table.columns.rotate_left(1);
        for row in &mut table.rows {
            row.cells.rotate_left(1);
        }
    }
    output::table(&table, as_json)
}

async fn history(
    client: &mut ScriptClient,
    since: &str,
    as_json: bool,
) -> Result<Table, ExitError> {
    let answer = if as_json {
        pages_in_seconds(client, since).await?
    } else {
        pages_since(client, since).await?
    };
    answer.map_err(explain)
}

async fn print_own(
    client: &mut ScriptClient,
    asked: &List,
    as_json: bool,
) -> Result<(), ExitError> {
    let known = known_pages(client, asked.all).await?;
    let (listed, others): (Vec<_>, Vec<_>) = known.into_iter().partition(|page| {
        asked.all || page.state.waits() || (asked.unresolved && page.state == Urgency::Acknowledged)
    });
    table::print(&listed, as_json)?;
    if !as_json {
        name_unresolved(others);
    }
    Ok(())
}

/// These pages stay out of the table, because scripts count its rows as the pages that wait.
fn name_unresolved(mut pages: Vec<UrgentMessage>) {
    pages.retain(|page| page.state == Urgency::Acknowledged);
    if pages.is_empty() {
        return;
    }
    let count = pages.len();
    output::advise(&format!(
        "Not ringing, but not resolved: {count}. `chat page list --unresolved` lists them all."
    ));
    for page in pages.iter().take(NAMED_MAX) {
        let state = page.state_text_in(&TimeZone::system(), now());
        output::advise(&format!("  {state}: {}", page.name()));
    }
}
