//! The options of `chat signon`.

use chat_protocol::accounts::UserRef;
use clap::Args;

use super::people::Shell;
use crate::cli::settings::value_parsers::user;

/// List the members who use single sign-on, disconnect a member from it, or move all members to a new issuer
#[derive(Debug, Args)]
pub(crate) struct SignOnLinksArgs {
    /// Disconnect this member from single sign-on. They stay signed in, and their sessions no longer expire
    #[arg(long, value_name = "NAME", value_parser = user)]
    pub unlink: Option<UserRef>,
    /// The provider has a new issuer, and the same people: move the links from this one
    #[arg(
        long = "move",
        value_name = "ISSUER",
        requires = "to",
        conflicts_with = "unlink"
    )]
    pub from: Option<String>,
    /// The new issuer, for --move
    #[arg(long, value_name = "ISSUER", requires = "from")]
    pub to: Option<String>,
    #[command(flatten)]
    pub shell: Shell,
}
