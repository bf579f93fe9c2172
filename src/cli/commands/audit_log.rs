//! `chat audit-log`.

use chat_protocol::admin::ListName;
use clap::Args;

use super::Filter;
use crate::cli::connection::catch_up::warn_if_incomplete;
use crate::cli::connection::context::Context;
use crate::cli::output;
use crate::cli::process::exit_error::ExitError;

const EXAMPLES: &str = "Examples:
  chat audit-log --person bob
  chat audit-log --kind ban --since 2027-01-01";

/// Show who has invited, banned or appointed whom, the newest first
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(flatten)]
    filter: Filter,
    /// Only changes by this person, or about them
    #[arg(long, alias = "user", value_name = "NAME")]
    person: Option<String>,
    /// account, app, ban, group, import, invitation, moderation, retention, role, room or team
    #[arg(long)]
    kind: Option<String>,
    /// The first day, such as 2027-01-01
    #[arg(long, value_name = "DATE")]
    since: Option<String>,
    /// The last day, which is included
    #[arg(long, value_name = "DATE")]
    until: Option<String>,
    /// Number of entries
    #[arg(short = 'n', long, value_name = "COUNT", default_value_t = 50)]
    lines: usize,
}

pub(super) async fn run(context: &Context, mut asked: Arguments) -> Result<(), ExitError> {
    // The other nouns have these verbs, so people will type them.
    if asked
        .filter
        .words
        .first()
        .is_some_and(|word| ["list", "ls", "show"].contains(&word.as_str()))
    {
        asked.filter.words.remove(0);
    }
    let filter = asked.filter.with([
        ("person", asked.person),
        ("kind", asked.kind),
        ("since", asked.since),
        ("until", asked.until),
    ]);
    let mut table = context
        .table(ListName::AuditLog, filter, asked.lines)
        .await?;
    if table.next.is_some() || table.rows.len() > asked.lines {
        table.rows.truncate(asked.lines);
        table
            .notes
            .push("There are older entries; -n COUNT shows more.".to_owned());
    }
    if let Ok(data) = context.operator() {
        warn_if_incomplete("chat audit-log", "the list", &data).await;
    }
    output::table(&table, context.options.json)
}
