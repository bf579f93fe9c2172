//! `chat machine`: lists, adds and forgets nodes and bridges.

mod add;
mod add_progress;
mod export;
mod files;
mod forget;

use std::path::PathBuf;

use chat_protocol::admin::ListName;
use chat_protocol::requests::TrialStep;
use chat_protocol::{control, request};
use chat_web::acme::HostName;
use clap::{Args, Subcommand};
use jiff::tz::TimeZone;

use super::Filter;
use crate::cli::connection::asking::{Ask, refused};
use crate::cli::connection::context::Context;
use crate::cli::local_nodes::service;
use crate::cli::output;
use crate::cli::process::exit_error::{ExitError, failure, usage_error};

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

#[derive(Debug, Subcommand)]
enum MachineCommand {
    /// Print what a new machine needs: the secret, the nodes' addresses and the settings
    Export,
    /// Make this machine part of the chat: take the export, start the services, and wait until the node has caught up
    Add {
        /// The output of `chat machine export`, or - for standard input
        #[arg(value_name = "FILE")]
        file: PathBuf,
        /// A host name that leads to this machine alone, such as b.chat.example.org
        #[arg(long, value_name = "HOST")]
        own_name: Option<HostName>,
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
        Verb::Setup(command) => set_up(&command).await,
        Verb::Forget { name } => forget::run(context, name).await,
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
        Verb::Files { all } => files::run(context, all),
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

/// A new machine gets the secret, the peers and the settings through a pipe, so that the chat needs no way to join over
/// the network.
async fn set_up(command: &MachineCommand) -> Result<(), ExitError> {
    if !service::is_root_with_package() {
        return Err(failure(
            "this is for root on a machine with the package; without one, see \"Run nodes and bridges by hand\" in OPERATING.md",
        ));
    }
    match command {
        MachineCommand::Export => export::run().await,
        MachineCommand::Add { file, own_name } => add::run(file, own_name.as_ref()).await,
    }
}
