//! The options of `chat group`.

use chat_protocol::accounts::UserRef;
use clap::{Args, ValueEnum};

use super::people::Shell;
use crate::cli::settings::value_parsers::user;

/// List the groups such as @oncall, or set who is in one: `chat group set oncall ann bo`
#[derive(Debug, Args)]
pub(crate) struct GroupArgs {
    /// The action to take
    #[arg(value_enum, default_value = "list")]
    pub action: GroupAction,
    /// The group's name
    #[arg(required_if_eq_any = [("action", "set"), ("action", "remove")])]
    pub name: Option<String>,
    /// For `set`, all its members
    #[arg(value_name = "PERSON", value_parser = user, value_delimiter = ',', required_if_eq("action", "set"))]
    pub people: Vec<UserRef>,
    #[command(flatten)]
    pub shell: Shell,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum GroupAction {
    List,
    Set,
    Remove,
}
