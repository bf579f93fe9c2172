//! The options of `chat erase`.

use chat_protocol::accounts::UserRef;
use clap::Args;

use super::people::Shell;
use crate::cli::settings::value_parsers::user;

/// Ban a person, and erase their messages, reactions, devices and settings on all nodes; this cannot be undone
#[derive(Debug, Args)]
pub(crate) struct EraseArgs {
    /// The person's name in the chat, as `chat user list` lists it
    #[arg(value_parser = user)]
    pub name: UserRef,
    /// Only say how much would be erased
    #[arg(long)]
    pub dry_run: bool,
    #[command(flatten)]
    pub shell: Shell,
}
