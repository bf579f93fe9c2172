//! `chat signon`.

use chat_protocol::admin::Cell;
use chat_protocol::control::{SignOnState, answer, request};
use clap::{Args, Subcommand};

use crate::cli::connection::context::Context;
use crate::cli::output;
use crate::cli::process::exit_error::ExitError;

const EXAMPLES: &str = "Examples:
  chat signon list
  chat signon unlink bob
  chat signon move https://old.example.org https://id.example.org";

/// List, unlink or move the members who use single sign-on (operator only)
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List the members who use single sign-on
    #[command(alias = "ls")]
    List,
    /// Disconnect a member's account from the provider
    Unlink {
        /// The person's user name
        #[arg(value_name = "NAME")]
        user: String,
    },
    /// Move all members to the provider's new issuer URL
    Move {
        /// The old issuer
        from: String,
        /// The new issuer
        to: String,
    },
}

pub(super) async fn run(context: &Context, arguments: Arguments) -> Result<(), ExitError> {
    context.operator()?;
    let report = match arguments.verb.unwrap_or(Verb::List) {
        Verb::List => return list(context).await,
        Verb::Unlink { user } => unlink(context, user).await?,
        Verb::Move { from, to } => move_issuer(context, from, to).await?,
    };
    output::done(report, context.options.json)
}

async fn unlink(context: &Context, user: String) -> Result<String, ExitError> {
    let effect =
        format!("The account of {user} will stay signed in, even if the provider disables them.");
    context.confirm(&[effect], "Unlink", false).await?;
    let user = context.control(request::Unlink { user }).await?.user;
    Ok(format!(
        "Unlinked {user}.\nTo give them a password, run `chat user reset-password {user}`."
    ))
}

async fn move_issuer(context: &Context, from: String, to: String) -> Result<String, ExitError> {
    let effect = format!(
        "People who sign on at {to} will get the accounts that have the same subject at {from}."
    );
    context.confirm(&[effect], "Move", false).await?;
    let answer::IssuerMoved { moved, skipped } =
        context.control(request::MoveIssuer { from, to }).await?;
    let mut report = format!("Members moved: {moved}.");
    if !skipped.is_empty() {
        report += &format!(
            "\nNot moved, because they are linked at the new issuer already: {}.",
            skipped.join(", ")
        );
    }
    Ok(report)
}

async fn list(context: &Context) -> Result<(), ExitError> {
    let answer::SignOns { links } = context.control(request::SignOns {}).await?;
    let columns = [
        ("name", "Name"),
        ("status", "Status"),
        ("last_sign_on", "Last sign-on"),
        ("expires", "Expires"),
        ("subject", "Subject"),
        ("issuer", "Issuer"),
    ];
    let rows = links.into_iter().map(|link| {
        let status = match link.state {
            SignOnState::Active => "active",
            SignOnState::Lapsed => "expired",
            SignOnState::Unlinked => "has to link again",
            SignOnState::Banned => "banned",
        };
        [
            Cell::text(link.name.as_str()),
            Cell::text(status),
            Cell::time(link.last),
            Cell::time(link.until),
            Cell::text(link.subject),
            Cell::text(link.issuer),
        ]
    });
    output::table(&output::local_table(columns, rows), context.options.json)
}
