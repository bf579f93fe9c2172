//! `chat team`.

use chat_protocol::admin::{Action, ListName};
use chat_protocol::control::{EndedAccess, request};
use clap::{Args, Subcommand};

use crate::cli::connection::context::Context;
use crate::cli::output;
use crate::cli::process::exit_error::{ExitError, usage_error};

const EXAMPLES: &str = "Examples:
  chat team show
  chat team set --name 'Acme Labs' --rooms general,ops
  chat team set --access invite-only
  chat team set --2fa required
  chat team set --retention 365
  chat team sign-out-all";

/// Show or set the team's name, access, two-factor rule and retention
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Show the team's settings
    Show,
    /// Change the team's settings
    Set(Set),
    /// After an operator has left and the secret was rotated: sign everybody out, and revoke all links and tokens (operator only)
    SignOutAll,
}

#[derive(Debug, Args)]
#[group(required = true, multiple = true)]
#[command(override_usage = "chat team set [OPTIONS]")]
struct Set {
    /// The team's name; '' removes it
    #[arg(long)]
    name: Option<String>,
    /// The rooms that new members join besides the lobby; '' for none
    #[arg(long, value_name = "ROOM,…", value_delimiter = ',', num_args = 1..)]
    rooms: Option<Vec<String>>,
    /// Whether people need an invitation to join
    #[arg(long, value_parser = ["invite-only", "open"])]
    access: Option<String>,
    /// With --access invite-only: guests who may stay
    #[arg(
        long,
        value_name = "NAME,…",
        value_delimiter = ',',
        requires = "access"
    )]
    keep: Vec<String>,
    /// Whether everybody needs two-factor authentication
    #[arg(long = "2fa", value_name = "RULE", value_parser = ["required", "optional"])]
    two_factor: Option<String>,
    /// Days after which all messages are deleted, also direct messages; or forever
    #[arg(long, value_name = "DAYS")]
    retention: Option<String>,
    /// With --retention: delete at once, without the hour in which you can undo a mistake (operator only)
    #[arg(long, requires = "retention")]
    now: bool,
    /// Whether members' devices store messages, to read them during an outage
    #[arg(long, value_parser = ["on", "off"])]
    offline_copies: Option<String>,
}

pub(super) async fn run(context: &Context, arguments: Arguments) -> Result<(), ExitError> {
    match arguments.verb.unwrap_or(Verb::Show) {
        Verb::Show => context.list(ListName::Settings, String::new()).await,
        Verb::Set(asked) => set(context, asked).await,
        Verb::SignOutAll => {
            let ended = context
                .control(request::EndAccess { dry_run: true })
                .await?;
            context
                .confirm(
                    &ended_access_lines(&ended, "This will revoke:"),
                    "Sign everybody out",
                    true,
                )
                .await?;
            context
                .control(request::EndAccess { dry_run: false })
                .await?;
            output::done(
                ended_access_lines(&ended, "Signed everybody out, and revoked:").join("\n"),
                context.options.json,
            )
        }
    }
}

/// Reports each change by itself, and stops at the first that fails. Those that may ask come first.
async fn set(context: &Context, asked: Set) -> Result<(), ExitError> {
    let access = match asked.access.as_deref() {
        Some("open") if !asked.keep.is_empty() => {
            return Err(usage_error("--keep needs --access invite-only"));
        }
        Some("open") => Some(Action::OpenChat {}),
        other => other.map(|_| Action::MakeInviteOnly { keep: asked.keep }),
    };
    let actions = [
        access,
        asked.retention.map(|days| Action::SetTeamRetention {
            days,
            now: asked.now,
        }),
        asked.two_factor.map(|rule| Action::RequireTwoFactor {
            on: rule == "required",
        }),
        asked
            .offline_copies
            .map(|rule| Action::AllowOfflineCopies { on: rule == "on" }),
        asked.rooms.map(|rooms| Action::SetTeamRooms {
            rooms: rooms.into_iter().filter(|room| !room.is_empty()).collect(),
        }),
        asked.name.map(|name| Action::SetTeamName { name }),
    ];
    for action in actions.into_iter().flatten() {
        context.change(action).await?;
    }
    Ok(())
}

fn ended_access_lines(ended: &EndedAccess, head: &str) -> Vec<String> {
    let list = |names: &[chat_protocol::UserName]| {
        Vec::from_iter(names.iter().map(|name| name.as_str())).join(", ")
    };

    let mut lines = vec![
        head.to_owned(),
        format!(
            "- the devices, SSH keys and notification targets of all {} members, who sign in again",
            ended.members
        ),
        "- all invitations and codes; `chat invitation create --team` makes a new link for the team".to_owned(),
    ];
    if ended.second_factors > 0 {
        let count = ended.second_factors;
        lines.push(format!(
            "- the authenticator apps of {count} members, who sign in with a recovery code"
        ));
    }
    if ended.sign_on_links > 0 {
        let count = ended.sign_on_links;
        lines.push(format!("- the single sign-on of {count} members who have linked it by password, and have to again"));
    }
    if !ended.apps.is_empty() {
        lines.push(format!(
            "- these apps and webhooks, each an alarm until it is made again or revoked: {}",
            list(&ended.apps)
        ));
    }
    lines.extend(
        ended
            .outgoing_webhooks
            .iter()
            .map(|webhook| format!("- the outgoing webhook {webhook}")),
    );
    lines.push(format!(
        "passwords and ranks stay; check these owners and administrators: {}",
        list(&ended.administrators)
    ));
    lines.extend(
        ended
            .nodes
            .iter()
            .map(|node| format!("{node} has not confirmed; it follows when it is reached")),
    );
    lines
}
