//! `chat room`.

use chat_protocol::admin::{Action, ListName};
use clap::{Args, Subcommand};

use super::Filter;
use crate::cli::connection::context::Context;
use crate::cli::process::exit_error::ExitError;

const EXAMPLES: &str = "Examples:
  chat room list --archived
  chat room show ops
  chat room create launch
  chat room members launch --add ann,bob
  chat room rename desgin design
  chat room archive launch
  chat room unarchive launch
  chat room retention alerts 30";

/// List, create, rename and archive rooms (channels), and set their retention
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List the public rooms, and the private rooms that you are in
    #[command(alias = "ls")]
    List {
        #[command(flatten)]
        filter: Filter,
        /// Only the archived rooms
        #[arg(long)]
        archived: bool,
    },
    /// Show a room's members, apps and retention
    Show {
        /// The room; a private one in quotes, as '&leads'
        room: String,
    },
    /// Create a room
    Create {
        /// The room; a private one in quotes, as '&leads'
        room: String,
    },
    /// List, add or remove a room's members
    Members {
        /// The room; a private one in quotes, as '&leads'
        room: String,
        /// People to add
        #[arg(long, value_name = "NAME,…", value_delimiter = ',')]
        add: Vec<String>,
        /// People to remove; from a public room, only external members
        #[arg(long, value_name = "NAME,…", value_delimiter = ',')]
        remove: Vec<String>,
    },
    /// Rename a room; links and scripts with the old name keep working
    Rename {
        /// The room; a private one in quotes, as '&leads'
        room: String,
        /// Its new name
        new_name: String,
    },
    /// Make a room read-only, and hide it from the lists
    Archive {
        /// The room; a private one in quotes, as '&leads'
        room: String,
    },
    /// Bring an archived room back
    Unarchive {
        /// The room; a private one in quotes, as '&leads'
        room: String,
    },
    /// Show or set after how many days a room's messages are deleted
    Retention {
        /// The room; a private one in quotes, as '&leads'
        room: String,
        /// A number, or forever
        days: Option<String>,
        /// Delete at once, without the hour in which you can undo a mistake (operator only)
        #[arg(long, requires = "days")]
        now: bool,
    },
}

pub(super) async fn run(context: &Context, arguments: Arguments) -> Result<(), ExitError> {
    let Some(verb) = arguments.verb else {
        return context.list(ListName::Rooms, String::new()).await;
    };
    let action = match verb {
        Verb::List { filter, archived } => {
            return context
                .list(
                    ListName::Rooms,
                    filter.with([("status", archived.then(|| "archived".to_owned()))]),
                )
                .await;
        }
        Verb::Show { room }
        | Verb::Retention {
            room, days: None, ..
        } => return context.show(ListName::Rooms, room).await,
        Verb::Members { room, add, remove } if add.is_empty() && remove.is_empty() => {
            return context.list(ListName::People, format!("room:{room}")).await;
        }
        Verb::Members { room, add, remove } => Action::ChangeMembers { room, add, remove },
        Verb::Create { room } => Action::CreateRoom { room },
        Verb::Rename { room, new_name } => Action::RenameRoom {
            room,
            name: new_name,
        },
        Verb::Archive { room } => Action::ArchiveRoom { room },
        Verb::Unarchive { room } => Action::UnarchiveRoom { room },
        Verb::Retention {
            room,
            days: Some(days),
            now,
        } => Action::SetRoomRetention { room, days, now },
    };
    context.change(action).await
}
