//! `chat user`.

use chat_protocol::admin::{Action, ListName};
use chat_protocol::fact::Rank;
use clap::{Args, Subcommand};

use super::Filter;
use crate::cli::connection::context::Context;
use crate::cli::process::exit_error::ExitError;

const EXAMPLES: &str = "Examples:
  chat user list --2fa off
  chat user show bob
  chat user role bob administrator
  chat user ban bob --reason 'left the company'
  chat user unban bob
  chat user erase bob
  chat user rename bob robert
  chat user silence bob 60
  chat user reset-password bob
  chat user reset-2fa bob
  chat user sign-out bob
  chat user external cleo --add design --until 1month";

/// List people, change their role, ban them, or reset their password
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List members, banned and unclaimed people, and recent guests
    #[command(alias = "ls")]
    List {
        #[command(flatten)]
        filter: Filter,
        /// owner, administrator, member, external or guest
        #[arg(long)]
        role: Option<String>,
        /// active, banned, expired, silenced, unclaimed, locked or erased
        #[arg(long)]
        status: Option<String>,
        /// Two-factor authentication: on, off, or sso for people without a password
        #[arg(long = "2fa", value_name = "STATE", value_parser = ["on", "off", "sso"], hide_possible_values = true)]
        two_factor: Option<String>,
        /// The same as --2fa off
        #[arg(long, conflicts_with = "two_factor")]
        no_2fa: bool,
    },
    /// Show a person's role, groups, apps and devices
    Show {
        /// The person's user name
        #[arg(value_name = "NAME")]
        user: String,
    },
    /// Change a person's role; only the operator appoints owners
    Role {
        /// The person's user name
        #[arg(value_name = "NAME")]
        user: String,
        /// member, administrator or owner
        #[arg(value_parser = role)]
        role: Rank,
    },
    /// Ban (deactivate) somebody who has left; their messages stay
    #[command(alias = "deactivate")]
    Ban {
        /// The person's user name
        #[arg(value_name = "NAME")]
        user: String,
        /// The reason, for the audit log
        #[arg(long, alias = "why", value_name = "TEXT")]
        reason: Option<String>,
    },
    /// Let a banned person in again
    Unban {
        /// The person's user name
        #[arg(value_name = "NAME")]
        user: String,
    },
    /// Ban a person, and erase all their messages; this cannot be undone
    Erase {
        /// The person's user name
        #[arg(value_name = "NAME")]
        user: String,
    },
    /// Change a person's user name
    Rename {
        /// The person's user name
        #[arg(value_name = "NAME")]
        user: String,
        /// Their new user name
        new_name: String,
        /// Free the old name at once [default: it stays theirs for 90 days]
        #[arg(long)]
        free_old_name: bool,
    },
    /// Let a person only read for a while
    #[command(alias = "mute")]
    Silence {
        /// The person's user name
        #[arg(value_name = "NAME")]
        user: String,
        /// For how long, in minutes or such as 2h; 0 lets them write again
        minutes: String,
        /// The reason, which the person sees
        #[arg(long, value_name = "TEXT")]
        reason: Option<String>,
    },
    /// Print a link with which a person chooses a new password
    ResetPassword {
        /// The person's user name
        #[arg(value_name = "NAME")]
        user: String,
    },
    /// Remove a person's two-factor authentication (operator only)
    #[command(name = "reset-2fa")]
    ResetTwoFactor {
        /// The person's user name
        #[arg(value_name = "NAME")]
        user: String,
    },
    /// Sign a person out on all devices
    SignOut {
        /// The person's user name
        #[arg(value_name = "NAME")]
        user: String,
    },
    /// Make a member external, or change an external member's rooms and last day
    External {
        /// The person's user name
        #[arg(value_name = "NAME")]
        user: String,
        /// Rooms that they may see
        #[arg(long, value_name = "ROOM,…", value_delimiter = ',')]
        add: Vec<String>,
        /// Rooms that they may no longer see
        #[arg(long, value_name = "ROOM,…", value_delimiter = ',')]
        remove: Vec<String>,
        /// Their last day, which is included, such as 2027-03-31, 30d, 1month or never
        #[arg(long, value_name = "DAY")]
        until: Option<String>,
    },
}

pub(super) async fn run(context: &Context, arguments: Arguments) -> Result<(), ExitError> {
    let Some(verb) = arguments.verb else {
        return context.list(ListName::People, String::new()).await;
    };
    let action = match verb {
        Verb::List {
            filter,
            role,
            status,
            two_factor,
            no_2fa,
        } => {
            let two_factor = two_factor.or(no_2fa.then(|| "off".to_owned()));
            return context
                .list(
                    ListName::People,
                    filter.with([("role", role), ("status", status), ("2fa", two_factor)]),
                )
                .await;
        }
        Verb::Show { user } => return context.show(ListName::People, user).await,
        Verb::Role { user, role } => Action::SetRole { user, role },
        Verb::Ban { user, reason } => Action::Ban {
            user,
            reason: reason.unwrap_or_default(),
        },
        Verb::Unban { user } => Action::Unban { user },
        Verb::Erase { user } => Action::Erase { user },
        Verb::Rename {
            user,
            new_name,
            free_old_name,
        } => Action::RenameUser {
            user,
            name: new_name,
            free_old_name,
        },
        Verb::Silence {
            user,
            minutes,
            reason,
        } => Action::Silence {
            user,
            minutes,
            reason: reason.unwrap_or_default(),
        },
        Verb::ResetPassword { user } => Action::ResetPassword { user },
        Verb::ResetTwoFactor { user } => Action::ResetTwoFactor { user },
        Verb::SignOut { user } => Action::SignOut { user },
        Verb::External {
            user,
            add,
            remove,
            until,
        } => Action::SetExternal {
            user,
            add,
            remove,
            until: until.unwrap_or_default(),
        },
    };
    context.change(action).await
}

fn role(text: &str) -> Result<Rank, &'static str> {
    match text {
        "member" => Ok(Rank::Member),
        "administrator" | "admin" => Ok(Rank::Administrator),
        "owner" => Ok(Rank::Owner),
        "external" => Err("run `chat user external NAME --add ROOM`"),
        _ => Err("the role is member, administrator or owner"),
    }
}
