//! `chat machine`.

use chat_protocol::admin::{Cell, ListName};
use chat_protocol::control;
use chat_protocol::request;
use chat_protocol::requests::TrialStep;
use clap::{Args, Subcommand};
use jiff::tz::TimeZone;

use super::{Context, ExitError, Filter, output};
use crate::cli::admin::{files, forget, machine};
use crate::cli::args::MachineCommand;
use crate::cli::exit_error::usage_error;
use crate::cli::process::asking::{Ask, refused};

const EXAMPLES: &str = "Examples:
  chat machine list
  chat machine export >machine.json
  chat machine add machine.json --own-name b.chat.example.org
  chat machine forget n3
  chat machine stop n1
  chat machine confirm-time
  chat machine files";

/// List, add and forget the chat's nodes and bridges
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List the nodes and bridges, and the alarms
    #[command(alias = "ls")]
    List(Filter),
    #[command(flatten)]
    Setup(MachineCommand),
    /// Forget a node or a bridge that is gone for good (operator only)
    Forget {
        /// Its name, or `all` for all that are down
        name: String,
    },
    /// Stop a node of a trial for 30 seconds, to see a failover (operator only)
    Stop {
        /// Its name, such as n1
        name: String,
    },
    /// Confirm that the clock is right after it has jumped forward, so that retention continues (operator only)
    ConfirmTime,
    /// List the largest uploaded files on this node, and those that it lacks (operator only)
    Files {
        /// List all files, not only the ten largest
        #[arg(long)]
        all: bool,
    },
}

pub(super) async fn run(context: &Context, arguments: Arguments) -> Result<(), ExitError> {
    match arguments.verb.unwrap_or(Verb::List(Filter::default())) {
        Verb::List(filter) => context.list(ListName::Status, filter.with([])).await,
        Verb::Setup(_) if context.options.chat.is_some() || context.options.data.is_some() => {
            Err(usage_error(
                "this command is about the package on this machine, so it takes neither --chat nor --data",
            ))
        }
        Verb::Setup(command) => machine::run(&command).await,
        Verb::Forget { name } => {
            let before = context.connect_as_operator().await?.checkup().await?;
            let effects = forget::effects(&name, &before);
            let is_severe = forget::gives_up_data(&name, &before);
            context
                .confirm(&effects, &format!("Forget {name}"), is_severe)
                .await?;
            let mut node = context.connect_as_operator().await?;
            node.ask(request::Forget { node: name.clone() })
                .await?
                .map_err(refused)?;
            let advice = forget::dns_advice(&before, &node.checkup().await?).await;
            output::done(format!("Forgot {name}.\n{advice}"), context.options.json)
        }
        Verb::Stop { name } => {
            let stop = request::Trial {
                step: TrialStep::Stop,
                node: Some(name.clone()),
            };
            context
                .connect_as_operator()
                .await?
                .ask(stop)
                .await?
                .map_err(refused)?;
            output::done(
                format!("Stopping {name} for 30 seconds."),
                context.options.json,
            )
        }
        Verb::ConfirmTime => confirm_time(context).await,
        Verb::Files { all } => {
            list_files(context, if all { usize::MAX } else { files::LISTED_MAX })
        }
    }
}

async fn confirm_time(context: &Context) -> Result<(), ExitError> {
    let checkup = context.connect_as_operator().await?.checkup().await?;
    let time = checkup.health.time;
    let date = time.format(&TimeZone::UTC, "%Y-%m-%d %H:%M UTC");
    let effect = format!(
        "The node's time is {date}. Messages and sign-ins that have expired by then will be deleted for good."
    );
    context.confirm(&[effect], "Confirm the time", true).await?;
    let request = control::request::ConfirmTime { time };
    context.control(request).await?;
    output::done(format!("Confirmed the time {date}."), context.options.json)
}

fn list_files(context: &Context, limit: usize) -> Result<(), ExitError> {
    let (stored, missing, free) = files::read(context.operator()?)?;
    let rows = [("stored", &stored), ("missing", &missing)]
        .into_iter()
        .flat_map(|(status, files)| {
            files.iter().take(limit).map(move |key| {
                [
                    Cell::Count(key.file.size),
                    Cell::text(status),
                    Cell::Text(key.to_string()),
                ]
            })
        });
    let mut table = output::local_table(
        [("bytes", "Bytes"), ("status", "Status"), ("file", "File")],
        rows,
    );
    table.notes.push(format!(
        "Stored: {}. Missing: {}. Free on the disk: {free}.",
        files::total(&stored),
        files::total(&missing)
    ));
    table.notes.extend(
        (stored.len().max(missing.len()) > limit)
            .then(|| "These are the largest files; --all lists all.".to_owned()),
    );
    output::table(&table, context.options.json)
}
