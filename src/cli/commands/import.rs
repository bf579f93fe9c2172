//! `chat import`.

use chat_protocol::accounts::UserRef;
use chat_protocol::admin::Cell;
use chat_protocol::control::{ControlAnswer, ControlRequest};
use clap::{Args, Subcommand};

use super::{Context, ExitError, output};
use crate::cli::admin::control_client::ControlClient;
use crate::cli::admin::{claim, import};
use crate::cli::args::{ClaimArgs, ClaimOptions};
use crate::cli::exit_error::failure;
use crate::cli::process::asking::OLDER_NODE;
use crate::cli::settings::value_parsers::user;

pub(super) const CLAIM_JOINED: &str = "Each member will get the private rooms and direct messages of the imported person with the same name.";
const CLAIM_LINKS: &str =
    "Whoever opens a person's link can read that person's private rooms and direct messages.";

const EXAMPLES: &str = "Examples:
  chat import slack export.zip --dry-run
  chat import mattermost export.zip
  chat import irc logs/ --zone Europe/Berlin
  chat import json ops.jsonl
  chat import list
  chat import undo k7q2m4
  chat import claim --links >links.csv
  chat import claim bob --by robert";

/// Import history from Slack, Mattermost or IRC (operator only)
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List the imports that can be undone
    #[command(alias = "ls")]
    List,
    /// Remove the messages of an import
    Undo {
        /// Its ID in the list
        id: String,
        /// Only say what would be removed
        #[arg(long)]
        dry_run: bool,
    },
    /// List the imported people, or give them their accounts and messages
    Claim {
        /// The person's name in the other chat
        #[arg(value_parser = user)]
        name: Option<UserRef>,
        /// Their account in this chat [default: print a link with which they set a password]
        #[arg(long, value_name = "USER", value_parser = user, requires = "name")]
        by: Option<UserRef>,
        #[command(flatten)]
        options: ClaimOptions,
    },
}

pub(super) async fn run(context: &Context, arguments: Arguments) -> Result<(), ExitError> {
    let shell = context.operator()?;
    match arguments.verb.unwrap_or(Verb::List) {
        Verb::List => list_imports(context).await,
        Verb::Undo { id, dry_run } => {
            let ControlAnswer::Undone(counts) = context
                .control(&ControlRequest::UndoImport {
                    run: id.clone(),
                    dry_run: true,
                })
                .await?
            else {
                return Err(failure(OLDER_NODE));
            };
            let what = format!(
                "messages: {}, rooms: {}, unclaimed people: {}",
                counts.messages, counts.rooms, counts.people
            );
            if dry_run {
                return output::done(format!("This would remove {what}."), shell.json);
            }
            context
                .confirm(
                    &[format!("All nodes will remove {what}.")],
                    "Undo the import",
                    true,
                )
                .await?;
            let mut node = ControlClient::connect(shell.data.as_ref()).await?;
            chat_import::undo::undo(&mut node, &id, false)
                .await
                .map_err(import::exit_error)?;
            output::done(
                format!("Removed {what}.\nYou can import the files again."),
                shell.json,
            )
        }
        Verb::Claim { name, by, options } => {
            let effect = match (&name, &by) {
                (Some(name), _) if options.undo => format!(
                    "Whoever has claimed {name} will lose that person's messages and rooms."
                ),
                (Some(name), Some(by)) => format!(
                    "{by} will get the messages of {name}, and can read their private rooms and direct messages."
                ),
                (None, _) if options.joined => CLAIM_JOINED.to_owned(),
                (None, _) if !options.links && !options.mail => return list_people(context).await,
                _ => CLAIM_LINKS.to_owned(),
            };
            // With `--joined`, the readers are chosen by names that they have picked themselves.
            context
                .confirm(&[effect], "Continue", options.joined)
                .await?;
            claim::run(&ClaimArgs { name, by, shell }, &options).await
        }
    }
}

async fn list_imports(context: &Context) -> Result<(), ExitError> {
    let ControlAnswer::ImportRuns { runs } = context.control(&ControlRequest::ImportRuns).await?
    else {
        return Err(failure(OLDER_NODE));
    };
    let columns = [
        ("id", "ID"),
        ("messages", "Messages"),
        ("oldest", "Oldest"),
        ("newest", "Newest"),
        ("rooms", "Rooms"),
        ("public_rooms", "Public rooms"),
    ];
    let rows = runs.into_iter().map(|run| {
        [
            Cell::Text(run.id),
            Cell::Count(run.messages as u64),
            Cell::time(run.first),
            Cell::time(run.last),
            Cell::Count(run.rooms as u64),
            Cell::Names(run.open_rooms.iter().map(ToString::to_string).collect()),
        ]
    });
    output::table(&output::local_table(columns, rows), context.options.json)
}

async fn list_people(context: &Context) -> Result<(), ExitError> {
    let ControlAnswer::ImportedPeople { people } =
        context.control(&ControlRequest::ImportedPeople).await?
    else {
        return Err(failure(OLDER_NODE));
    };
    let columns = [
        ("name", "Name"),
        ("id", "ID"),
        ("full_name", "Full name"),
        ("email", "E-mail"),
        ("imported", "Imported"),
        ("status", "Status"),
    ];
    let rows = people.into_iter().map(|person| {
        let mut status = vec![
            person
                .claimed_by
                .map_or("unclaimed".to_owned(), |by| format!("claimed by {by}")),
        ];
        let flags = [
            (person.guest, "guest"),
            (person.inactive, "inactive"),
            (person.has_code, "has a link"),
            (person.is_name_taken, "name is taken"),
        ];
        status.extend(
            flags
                .into_iter()
                .filter(|flag| flag.0)
                .map(|flag| flag.1.to_owned()),
        );
        status.extend(
            person
                .namesake
                .map(|name| format!("may be the member {name}")),
        );
        [
            Cell::text(person.name.as_str()),
            Cell::Text(format!("={}", person.uid)),
            Cell::text(person.full_name.unwrap_or_default()),
            Cell::text(person.email.unwrap_or_default()),
            Cell::time(person.imported_at),
            Cell::Names(status),
        ]
    });
    output::table(&output::local_table(columns, rows), context.options.json)
}
