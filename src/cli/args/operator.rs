//! The options of `chat forward` and `chat claim`.

use chat_protocol::accounts::UserRef;
use chat_protocol::limits::INVITATION_DAYS_MAX;
use chat_protocol::{RoomName, UserName};
use clap::Args;

use super::people::Shell;
use crate::cli::settings::value_parsers::{room_name, user};

/// Post the messages of a room to a URL (an outgoing webhook); without NAME, list these webhooks
#[derive(Debug, Args)]
#[command(group = clap::ArgGroup::new("action").args(["to", "off"]))]
pub struct ForwardArgs {
    /// The webhook's name; messages of an app with this name are not posted
    #[arg(value_parser = UserName::parse, requires = "action")]
    pub name: Option<UserName>,
    /// The public room whose messages are posted
    #[arg(long, value_name = "ROOM", value_parser = room_name, requires = "to")]
    pub room: Option<RoomName>,
    /// The http or https URL; with USER:PASSWORD@ before the host for Basic authentication
    #[arg(long, value_name = "URL", requires_all = ["name", "room"])]
    pub to: Option<String>,
    /// Post only messages that begin with this word, such as '!deploy'
    #[arg(long, value_name = "WORD", requires = "to")]
    pub word: Option<String>,
    /// Let the URL lead to this private address or network, such as 127.0.0.1 or 10.0.0.0/8
    #[arg(long, value_name = "NETWORK", value_delimiter = ',', requires = "to")]
    pub allow: Vec<String>,
    /// Revoke the webhook
    #[arg(long, requires = "name")]
    pub off: bool,
    #[command(flatten)]
    pub shell: Shell,
}

/// Hand the messages of an imported person to their owner; without NAME, list the imported people
#[derive(Debug, Args)]
pub struct ClaimArgs {
    /// The person's name in the other chat
    #[arg(value_parser = user)]
    pub name: Option<UserRef>,
    /// The owner's user in this chat [default: print a code with which the owner signs in for the first time]
    #[arg(long, value_name = "USER", value_parser = user, requires = "name")]
    pub by: Option<UserRef>,
    #[command(flatten)]
    pub shell: Shell,
}

// It has no doc comment, which would replace the command's help.
#[derive(Debug, Default, Args)]
pub(crate) struct ClaimOptions {
    /// Create a link for each active person whom nobody has claimed, and print them as a table (CSV)
    #[arg(long, conflicts_with = "name")]
    pub links: bool,
    /// Mail these links to the addresses in the export; the table has the links that were not mailed
    #[arg(long, conflicts_with = "name")]
    pub mail: bool,
    /// Hand each person to the member with the same name or full name; the list of people shows who that is
    #[arg(long, conflicts_with = "name")]
    pub joined: bool,
    /// How long the codes are valid [default: 1 for one person, 14 for all]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=i64::from(INVITATION_DAYS_MAX)))]
    pub days: Option<u32>,
    /// Undo the claim of this person, or revoke their links
    #[arg(long, requires = "name", conflicts_with = "by")]
    pub undo: bool,
}
