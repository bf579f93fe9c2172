//! The options of `chat import claim`.

use chat_protocol::accounts::UserRef;
use chat_protocol::limits::INVITATION_DAYS_MAX;
use clap::Args;

use crate::cli::settings::value_parsers::user;

/// List the imported people, or give them their accounts and messages
#[derive(Debug, Args)]
pub(crate) struct ClaimArgs {
    /// The person's name in the other chat
    #[arg(value_parser = user)]
    pub name: Option<UserRef>,
    /// Their account in this chat [default: print a link with which they set a password]
    #[arg(long, value_name = "USER", value_parser = user, requires = "name")]
    pub by: Option<UserRef>,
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
