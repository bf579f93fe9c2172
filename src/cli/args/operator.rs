//! The options of `chat forward` and `chat claim`.

use chat_protocol::accounts::UserRef;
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
    /// The open room whose messages are posted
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
    /// End the webhook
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
