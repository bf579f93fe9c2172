//! The options of `chat signon`.

use chat_protocol::accounts::UserRef;
use clap::Args;

use super::people::Shell;
use crate::cli::settings::value_parsers::user;

/// List the members who use single sign-on, or end a member's link with their provider
#[derive(Debug, Args)]
pub(crate) struct SignOnLinksArgs {
    /// End this member's link; the account and its devices stay, and no longer run out
    #[arg(long, value_name = "NAME", value_parser = user)]
    pub unlink: Option<UserRef>,
    #[command(flatten)]
    pub shell: Shell,
}
