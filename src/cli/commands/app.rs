//! `chat app`.

use std::path::PathBuf;

use chat_protocol::UserName;
use chat_protocol::admin::{Action, AppKind, Cell, ChangeReport, Credential, ListName};
use chat_protocol::control::{ForwardInfo, answer, request};
use clap::{Args, Subcommand};

use super::Filter;
use crate::cli::connection::asking::refused;
use crate::cli::connection::context::Context;
use crate::cli::output;
use crate::cli::process::exit_error::{ExitError, failure, usage_error};
use crate::cli::programs::web::options::signon::read_secret;
use crate::cli::settings::value_parsers::room_name;

const EXAMPLES: &str = "Examples:
  chat app list
  chat app show grafana
  chat app create grafana --room alerts --webhook
  chat app create cron --room ops >cron.token
  chat app create deploybot --room ops --read
  chat app create archive --room ops --post-to https://example.org/in
  chat app rooms deploybot --add incident-42
  chat app expect alerts 5m --page oncall
  chat app pause monitor 2h --matching db1 --from 'saturday 22:00'
  chat app pause monitor off
  chat app replace grafana
  chat app revoke grafana";

/// List, create and revoke webhooks, bots and tokens for scripts
#[derive(Debug, Args)]
#[command(after_help = EXAMPLES)]
pub(in crate::cli) struct Arguments {
    #[command(subcommand)]
    verb: Option<Verb>,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List the apps and webhooks with their rooms, creator and status
    #[command(alias = "ls")]
    List {
        #[command(flatten)]
        filter: Filter,
        /// Only those that this person has created
        #[arg(long, value_name = "NAME")]
        creator: Option<String>,
    },
    /// Show one app or webhook
    Show {
        /// The name of the app or webhook
        name: String,
    },
    /// Create an app or a webhook, and print its token or URL
    Create(Create),
    /// Change an app's rooms; if somebody other than its creator adds a room, the token is replaced
    ///
    /// A webhook's URL posts only to the first room.
    Rooms {
        /// The name of the app or webhook
        name: String,
        /// Rooms to add
        #[arg(long, value_name = "ROOM,…", value_delimiter = ',')]
        add: Vec<String>,
        /// Rooms to remove
        #[arg(long, value_name = "ROOM,…", value_delimiter = ',')]
        remove: Vec<String>,
    },
    /// Page somebody if the app stops sending heartbeats (a dead man's switch)
    ///
    /// A heartbeat is a GET, HEAD or POST to the webhook's URL, followed by /alive.
    #[command(alias = "heartbeat")]
    Expect {
        /// The name of the app or webhook
        name: String,
        /// The longest silence, such as 5m, or 25h for a nightly job; or off
        #[arg(value_name = "DURATION")]
        every: String,
        /// The groups or people to page
        #[arg(long, alias = "urgent", value_name = "NAME,…")]
        page: Vec<String>,
    },
    /// Pause an app's pages for maintenance; administrators and the people in a rotation can
    ///
    /// Its alerts still appear, and whatever still fires at the end pages then. The app's rooms are told.
    Pause {
        /// The name of the app or webhook
        name: String,
        /// The length or the end, such as 2h or 23:30, and 24 hours at most; or off, which also cancels planned pauses
        #[arg(value_name = "TIME")]
        until: String,
        /// Only alerts that have all these words, such as db1 [default: all alerts, and the heartbeat]
        #[arg(long, value_name = "WORDS")]
        matching: Option<String>,
        /// The start, such as 'saturday 22:00' [default: now]
        #[arg(long, value_name = "TIME")]
        from: Option<String>,
    },
    /// Replace (rotate) the token, and print a webhook's new URL or a bot's new token
    #[command(alias = "rotate")]
    Replace {
        /// The name of the app or webhook
        name: String,
        /// Print the token, not the URL
        #[arg(long)]
        token: bool,
    },
    /// Revoke an app's token and URL; its messages stay
    #[command(alias = "delete")]
    Revoke {
        /// The name of the app or webhook
        name: String,
        /// Revoke the outgoing webhook of this name, not the app (operator only)
        #[arg(long)]
        outgoing: bool,
    },
}

#[derive(Debug, Args)]
#[command(group = clap::ArgGroup::new("outgoing").args(["post_to", "post_to_file"]))]
struct Create {
    /// The name under which its messages appear
    #[arg(value_parser = UserName::parse)]
    name: UserName,
    /// Its rooms; a webhook's URL posts to the first
    #[arg(
        long = "room",
        alias = "rooms",
        value_name = "ROOM,…",
        value_delimiter = ',',
        required = true
    )]
    rooms: Vec<String>,
    /// An incoming webhook for Alertmanager, Grafana, GitHub and others: print its URL
    #[arg(long, group = "kind")]
    webhook: bool,
    /// A bot, which also reads these rooms and gets direct messages
    #[arg(long, group = "kind")]
    read: bool,
    /// An outgoing webhook: post the room's messages to this URL, and print the signing secret (operator only)
    #[arg(long, value_name = "URL", group = "kind")]
    post_to: Option<String>,
    /// Like --post-to, with the URL in this file, which keeps a password in it off the command line
    #[arg(long, value_name = "FILE", group = "kind")]
    post_to_file: Option<PathBuf>,
    /// With --post-to: only messages that begin with this word, such as '!deploy'
    #[arg(long, requires = "outgoing", conflicts_with_all = ["read", "webhook"])]
    word: Option<String>,
    /// With --post-to: allow this private address or network, such as 10.0.0.0/8
    #[arg(long, value_name = "NETWORK", value_delimiter = ',', requires = "outgoing", conflicts_with_all = ["read", "webhook"])]
    allow: Vec<String>,
}

pub(super) async fn run(context: &Context, arguments: Arguments) -> Result<(), ExitError> {
    let Some(verb) = arguments.verb else {
        return context.list(ListName::Apps, String::new()).await;
    };
    match verb {
        Verb::List { filter, creator } => {
            context
                .list(ListName::Apps, filter.with([("creator", creator)]))
                .await
        }
        Verb::Show { name } => show(context, name).await,
        Verb::Create(asked) if asked.post_to.is_some() || asked.post_to_file.is_some() => {
            create_outgoing(context, asked).await
        }
        Verb::Create(Create {
            name,
            rooms,
            read,
            webhook,
            ..
        }) => {
            let kind = match (read, webhook) {
                (true, _) => AppKind::Bot,
                (_, true) => AppKind::Webhook,
                _ => AppKind::Script,
            };
            context
                .change(Action::CreateApp {
                    name: name.to_string(),
                    rooms,
                    kind,
                })
                .await
        }
        Verb::Rooms { name, add, remove } if add.is_empty() && remove.is_empty() => {
            context.show(ListName::Apps, name).await
        }
        Verb::Rooms { name, add, remove } => {
            context
                .change(Action::ChangeAppRooms { name, add, remove })
                .await
        }
        Verb::Expect { name, every, page } => {
            context
                .change(Action::ExpectHeartbeat {
                    name,
                    every,
                    urgent: page.join(","),
                })
                .await
        }
        Verb::Pause {
            name,
            until,
            matching,
            from,
        } => {
            context
                .change(Action::PauseApp {
                    name,
                    until,
                    from: from.unwrap_or_default(),
                    matching: matching.unwrap_or_default(),
                })
                .await
        }
        Verb::Replace { name, token } => {
            let mut report = context.apply(Action::ReplaceToken { name }).await?;
            report
                .credentials
                .sort_by_key(|credential| token && credential.path.is_some());
            output::report(&report, context.options.json)
        }
        Verb::Revoke { name, outgoing } if outgoing || is_only_outgoing(context, &name).await? => {
            revoke_outgoing(context, UserName::parse(&name).map_err(refused)?).await
        }
        Verb::Revoke { name, .. } => context.change(Action::RevokeApp { name }).await,
    }
}

/// For the operator, this adds why an outgoing webhook waits, which only the control socket tells.
async fn show(context: &Context, id: String) -> Result<(), ExitError> {
    let name = UserName::parse(id.trim_end_matches("/outgoing"));
    let mut item = context.item(ListName::Apps, id).await?;
    let is_outgoing = item
        .details
        .iter()
        .any(|detail| detail.column.key == "posts_to");
    if is_outgoing
        && context.is_operator()
        && let Ok(name) = name
    {
        let found = find_outgoing(context, &name).await?;
        if let Some(problem) = found.and_then(|forward| forward.problem) {
            item.add("waiting", "Waiting", Cell::Text(problem));
        }
    }
    output::details(&item, context.options.json)
}

async fn is_only_outgoing(context: &Context, name: &str) -> Result<bool, ExitError> {
    let rows = context
        .table(ListName::Apps, format!("name:{name}"), 2)
        .await?
        .rows;
    Ok(matches!(&rows[..], [only] if only.id.as_ref().is_some_and(|id| id.ends_with("/outgoing"))))
}

async fn find_outgoing(
    context: &Context,
    name: &UserName,
) -> Result<Option<ForwardInfo>, ExitError> {
    let answer::Forwards { forwards } = context.control(request::Forwards {}).await?;
    Ok(forwards
        .into_iter()
        .find(|forward| forward.name.key() == name.key()))
}

async fn create_outgoing(
    context: &Context,
    Create {
        name,
        rooms,
        post_to,
        post_to_file,
        word,
        allow,
        ..
    }: Create,
) -> Result<(), ExitError> {
    let url = match post_to_file {
        Some(file) => Some(read_secret("--post-to-file", &file).map_err(usage_error)?),
        None => post_to,
    };
    let ([room], Some(url)) = (&rooms[..], url) else {
        return Err(usage_error("an outgoing webhook has one room"));
    };
    let room = room_name(room).map_err(usage_error)?;
    let before = find_outgoing(context, &name).await?;
    let mut effects = vec![format!("New messages in {room} will be sent to that URL.")];
    effects.extend(before.iter().map(|replaced| {
        format!(
            "This replaces {name}, which posts {} to {}.",
            replaced.room, replaced.to
        )
    }));
    context
        .confirm(&effects, "Create the outgoing webhook", true)
        .await?;
    let lines = vec![format!(
        "Created the outgoing webhook {name}. Its receiver checks the signatures with this secret."
    )];
    let answer::Forwarding { secret } = context
        .control(request::Forward {
            name,
            room,
            url,
            word,
            allow,
        })
        .await?;
    let secret = Credential {
        label: "Signing secret".to_owned(),
        value: secret,
        path: None,
        url: None,
    };
    output::report(
        &ChangeReport {
            lines,
            credentials: vec![secret],
            ..ChangeReport::default()
        },
        context.options.json,
    )
}

async fn revoke_outgoing(context: &Context, name: UserName) -> Result<(), ExitError> {
    let found = find_outgoing(context, &name)
        .await?
        .ok_or_else(|| failure(format!("there is no outgoing webhook {name}")))?;
    context
        .confirm(
            &[format!(
                "Messages in {} will no longer be sent to {}, not even those that are waiting.",
                found.room, found.to
            )],
            &format!("Revoke {name}"),
            false,
        )
        .await?;
    context.control(request::EndForward { name }).await?;
    output::done(
        format!("Revoked the outgoing webhook {}.", found.name),
        context.options.json,
    )
}
