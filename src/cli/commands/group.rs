//! `chat group`.

use chat_protocol::admin::{Action, ListName};
use clap::{Args, Subcommand};

use super::{Context, ExitError, Filter};

const EXAMPLES: &str = "Examples:
  chat group list
  chat group set oncall ann bob
  chat group add oncall carol
  chat group drop oncall bob
  chat group delete oncall";

/// List and change groups such as @oncall
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List the groups with their members
    #[command(alias = "ls")]
    List(Filter),
    /// Create a group, or replace all its members
    #[command(alias = "create")]
    Set {
        /// The group's name
        name: String,
        /// Their user names
        #[arg(value_name = "PERSON", required = true)]
        people: Vec<String>,
    },
    /// Add people to a group
    Add {
        /// The group's name
        name: String,
        /// Their user names
        #[arg(value_name = "PERSON", required = true)]
        people: Vec<String>,
    },
    /// Remove people from a group
    Drop {
        /// The group's name
        name: String,
        /// Their user names
        #[arg(value_name = "PERSON", required = true)]
        people: Vec<String>,
    },
    /// Delete a group
    Delete {
        /// The group's name
        name: String,
    },
}

pub(super) async fn run(it: &Context, arguments: Arguments) -> Result<(), ExitError> {
    let action = match arguments.verb.unwrap_or(Verb::List(Filter::default())) {
        Verb::List(filter) => return it.list(ListName::Groups, filter.with([])).await,
        Verb::Set { name, people } => Action::SetGroup {
            name,
            members: people,
        },
        Verb::Add { name, people } => Action::ChangeGroup {
            name,
            add: people,
            remove: Vec::new(),
        },
        Verb::Drop { name, people } => Action::ChangeGroup {
            name,
            add: Vec::new(),
            remove: people,
        },
        Verb::Delete { name } => Action::DeleteGroup { name },
    };
    it.change(action).await
}
