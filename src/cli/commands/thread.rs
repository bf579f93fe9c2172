//! `chat thread`.

use chat_protocol::MessageId;
use clap::Args;

use crate::cli::connection::context::Context;
use crate::cli::connection::requests::parse_message;
use crate::cli::process::exit_error::ExitError;
use crate::cli::reading::options::{AppToken, Length, print_listing};

const EXAMPLES: &str = "Examples:
  chat thread 'https://chat.example.org/#message=k7q2m4zt5a3c.5b1c'
  chat thread k7q2m4zt5a3c.5b1c --json";

/// Print a message's whole thread; nothing is marked as read
///
/// A page's timeline stands between the replies: who was paged, who answered, and the end. With --json, the page's message has it as `timeline`.
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    /// Any message of the thread
    #[arg(value_name = "LINK | ID", value_parser = parse_message)]
    message: MessageId,
    #[command(flatten)]
    length: Length,
    #[command(flatten)]
    app: AppToken,
}

pub(super) async fn run(context: &Context, asked: Arguments) -> Result<(), ExitError> {
    let mut script = asked.app.connect("chat thread", context).await?;
    let listing = asked
        .length
        .reader(&mut script)
        .thread(&asked.message, None)
        .await?;
    print_listing(listing, context.options.json, "--all")
}
