//! `chat mcp`: serves the chat to an AI agent. [`server`] speaks the protocol, and [`tools`] does the work.

mod arguments;
mod kept_connection;
mod open_questions;
mod server;
mod tools;

use clap::Args;

use self::tools::Tools;
use crate::cli::connection::context::Context;
use crate::cli::connection::script_client::{SignIn, read_app_token};
use crate::cli::process::exit_error::ExitError;
use crate::cli::reading::options::AppToken;

const EXAMPLES: &str = "Examples:
  chat mcp
  chat mcp --node https://chat.example.org --token-file agent.token";

/// Serve the chat to an AI agent, by the Model Context Protocol on standard input and output
///
/// With your account, the agent only reads. With an app's token, it reads, sends and asks in that app's rooms.
/// Whoever can write a message that the agent reads can try to steer it.
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    /// With your account, also read your private rooms and direct messages
    #[arg(long)]
    private: bool,
    #[command(flatten)]
    app: AppToken,
}

pub(super) async fn run(context: &Context, asked: Arguments) -> Result<(), ExitError> {
    let sign_in = asked.app.sign_in(context)?;
    // The agent's client shows a failed start to the user, and a failed tool only to the agent.
    if let SignIn::App(file) = &sign_in {
        read_app_token(file)?;
    }
    server::serve(&Tools::new(
        &context.settings.person,
        sign_in,
        asked.private,
    ))
    .await
}
