//! The options of `chat 2fa`, `chat end-access` and `chat test-mail`.

use chat_protocol::accounts::UserRef;
use clap::Args;

use super::people::Shell;
use crate::cli::settings::value_parsers::user;

/// Show who lacks two-factor authentication, require it, or reset a member's
#[derive(Debug, Args)]
pub(crate) struct SecondFactorArgs {
    /// Remove this member's second factor, after they have lost both the phone and the recovery codes
    #[arg(long, value_name = "NAME", value_parser = user)]
    pub reset: Option<UserRef>,
    /// Let nobody sign in with a password alone
    #[arg(long, conflicts_with = "optional")]
    pub required: bool,
    /// Leave it to each member
    #[arg(long)]
    pub optional: bool,
    #[command(flatten)]
    pub shell: Shell,
}

/// After an operator has left and the secret was rotated: sign everybody out, and revoke all links, apps and webhooks
#[derive(Debug, Args)]
pub(crate) struct EndAccessArgs {
    /// Do it; without this, the command only says what would be revoked
    #[arg(long)]
    pub yes: bool,
    #[command(flatten)]
    pub shell: Shell,
}

/// Send a mail with the settings of the running node, and show what the mail server says
#[derive(Debug, Args)]
pub(crate) struct TestMailArgs {
    /// Where the mail goes
    #[arg(value_name = "ADDRESS")]
    pub to: String,
    #[command(flatten)]
    pub shell: Shell,
}
