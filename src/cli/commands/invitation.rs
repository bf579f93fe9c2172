//! `chat invitation`.

use chat_protocol::admin::{Action, ChangeReport, Credential, ListName};
use chat_protocol::control::{answer, request};
use clap::{Args, Subcommand};

use super::Filter;
use crate::cli::connection::context::Context;
use crate::cli::output::{self, local_time};
use crate::cli::process::exit_error::ExitError;

const EXAMPLES: &str = "Examples:
  chat invitation list
  chat invitation create
  chat invitation create --room ops --uses 20 --days 3
  chat invitation create --external --room design --until 1month
  chat invitation create --team
  chat invitation show 3fa2c91b
  chat invitation revoke 3fa2c91b";

/// Invite members and external members, and list or revoke invitations
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List the valid invitations and password reset links, the newest first
    #[command(alias = "ls")]
    List(Filter),
    /// Show an invitation, and who has used it
    Show {
        /// Its ID in the list
        id: String,
    },
    /// Create an invitation, and print its link
    Create(Create),
    /// Revoke an invitation; people who have used it stay
    #[command(alias = "delete")]
    Revoke {
        /// Its ID in the list, or its link
        id: String,
    },
}

#[derive(Debug, Args)]
#[command(group = clap::ArgGroup::new("terms").args(["rooms", "more_rooms", "external", "until", "days", "uses"]).multiple(true))]
struct Create {
    /// Rooms that the person joins; an external member sees only these
    #[arg(
        long = "room",
        alias = "rooms",
        value_name = "ROOM,…",
        value_delimiter = ','
    )]
    rooms: Vec<String>,
    #[arg(hide = true)]
    more_rooms: Vec<String>,
    /// Invite an external member, such as a contractor
    #[arg(long)]
    external: bool,
    /// The external member's last day, which is included, such as 2027-03-31, 30d or 1month
    #[arg(long, value_name = "DAY", requires = "external")]
    until: Option<String>,
    /// Days until the link expires; --until limits the person's access [default: 7]
    #[arg(long, value_name = "COUNT")]
    days: Option<String>,
    /// How many people can use the link [default: 1]
    #[arg(long, value_name = "COUNT")]
    uses: Option<String>,
    /// Print the one link for the whole team, and create it if there is none
    #[arg(long, conflicts_with = "terms")]
    team: bool,
    /// With --team: revoke the current link, and create another
    #[arg(long, requires = "team", conflicts_with_all = ["terms", "owner"])]
    replace: bool,
    /// Print a link for the first owner of a chat that has none (operator only)
    #[arg(long, conflicts_with_all = ["terms", "team"])]
    owner: bool,
}

pub(super) async fn run(context: &Context, arguments: Arguments) -> Result<(), ExitError> {
    match arguments.verb.unwrap_or(Verb::List(Filter::default())) {
        Verb::List(filter) => context.list(ListName::Invitations, filter.with([])).await,
        Verb::Show { id } => context.show(ListName::Invitations, id).await,
        Verb::Revoke { id } => context.change(Action::RevokeInvitation { id }).await,
        Verb::Create(Create { owner: true, .. }) => owner_link(context).await,
        Verb::Create(Create {
            team: true,
            replace,
            ..
        }) => context.change(Action::InviteTeam { replace }).await,
        Verb::Create(asked) => {
            let rooms = [asked.rooms, asked.more_rooms].concat();
            let [until, days, uses] =
                [asked.until, asked.days, asked.uses].map(Option::unwrap_or_default);
            context
                .change(if asked.external {
                    Action::InviteExternal {
                        rooms,
                        until,
                        days,
                        uses,
                    }
                } else {
                    Action::Invite { rooms, days, uses }
                })
                .await
        }
    }
}

async fn owner_link(context: &Context) -> Result<(), ExitError> {
    context.operator()?;
    context
        .confirm(
            &["The first person who opens the link becomes the owner of this chat.".to_owned()],
            "Create the link",
            false,
        )
        .await?;
    let answer::Ticket { ticket } = context.control(request::OwnerLink {}).await?;
    let value = ticket.ticket.unwrap_or_default();
    let link = Credential {
        label: "Link".to_owned(),
        path: Some(format!("#code={value}")),
        value,
        url: ticket.url,
    };
    let lines = vec![format!(
        "Open it in a browser, or with chat-tui. It works until {}.",
        local_time(ticket.expires)
    )];
    output::report(
        &ChangeReport {
            lines,
            credentials: vec![link],
            ..ChangeReport::default()
        },
        context.options.json,
    )
}
