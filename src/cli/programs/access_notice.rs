//! The notices about access that a program prints at its start: a warning if the chat is open to other machines, and the owner's link.

use std::time::Duration;

use chat_client::query::{self, QUERY_TIMEOUT};
use chat_common::output::Stream;
use chat_node::Shared;
use chat_node::accounts::facts::Accounts;
use chat_node::features::{sign_in, team};
use chat_protocol::accounts::{TicketCode, TicketInfo};
use chat_protocol::public_url::PublicUrl;
use chat_protocol::request;
use chat_protocol::requests::OPEN_WARNING;
use chat_protocol::text::clean;
use tokio::time::{sleep, timeout};

use super::node::options::team::TeamArgs;
use crate::cli::output::{local_time, qr_code};
use crate::cli::process::how_to_run::chat_command;

/// How long a node waits for a bridge to tell it the public address, before it prints the owner's link without one.
const PUBLIC_URL_WAIT: Duration = Duration::from_secs(3);

/// Pause between two looks whether a node serves, or knows the public address.
const POLL: Duration = Duration::from_millis(250);

/// Says so if strangers can get in, or if `--open` has no effect. The node must be current.
pub(super) fn warning(node: &Shared, options: &TeamArgs) -> Option<String> {
    if options.open && team::is_invite_only(node) {
        return Some(stays_closed());
    }
    let chat = chat_command();
    team::is_exposed(node).then(|| {
        format!(
            "{OPEN_WARNING}\n`{chat} team set --access invite-only` ends that, and `{chat} invitation create --owner` prints a link for its first owner."
        )
    })
}

fn stays_closed() -> String {
    let chat = chat_command();
    format!("--open does not reopen an invite-only chat; `{chat} team set --access open` does.")
}

/// Says who gets in, and makes the owner's link if there is no owner. The node must be current.
pub(super) async fn of_team(
    node: &Shared,
    options: &TeamArgs,
    public_url: Option<&PublicUrl>,
) -> String {
    let (kept, has_owner) = node.accounts.read(|accounts| {
        let kept = accounts.kept().filter(|uid| accounts.is_guest(uid));
        (kept.count() + accounts.member_count(), accounts.has_owner())
    });
    let chat = chat_command();
    let name = node.team_name();
    let team = clean(name.as_deref().unwrap_or("This chat"), false);
    let mut text = if !team::is_invite_only(node) {
        format!(
            "{team} was in use before, so --team leaves it open; `{chat} team set --access invite-only` changes that.\n"
        )
    } else if kept > 0 && !has_owner {
        format!(
            "{team} is invite-only. People who were here before and may stay: {kept}; `{chat} user list` lists them.\n"
        )
    } else {
        format!("{team} is invite-only.\n")
    };
    if options.team.is_some() && name != options.team {
        text += &format!("--team does not rename a team; `{chat} team set --name NAME` does.\n");
    }
    if has_owner {
        return text;
    }
    match sign_in::owner_link(node).await {
        Ok(mut ticket) => {
            let code = ticket.ticket.as_deref().map(TicketCode::parse);
            if let (Some(public_url), Some(Ok(code))) = (public_url, code) {
                ticket.url = Some(public_url.link_to(&code));
            }
            text += "\n";
            text += &link_text(&ticket, name.as_deref());
            if !ticket.url.is_some_and(|url| url.starts_with("https:")) {
                text += "Over plain http, the link works only on this machine and in an --encrypted-network.\n\
                         For https, use --https HOST, tailscale serve, --tls-cert, or a proxy with --public-url.\n";
                if options.team.is_none() && !options.open {
                    text += &format!(
                        "To let everybody in without a password, run `{chat} team set --access open`; a new chat starts that way with --open.\n"
                    );
                }
            }
            text
        }
        Err(refusal) => format!(
            "{text}There is no link for the owner: {}. `{chat} invitation create --owner` tries again.\n",
            refusal.message
        ),
    }
}

/// Leads to the trial's guide, by the owner's link if there is no owner.
pub(super) async fn of_trial(node: &Shared, public_url: Option<&PublicUrl>) -> String {
    let steps = "a failover, an alert, and reading offline";
    if node.accounts.read(Accounts::has_owner) {
        return format!("\nThe owner can type /trial to see {steps}.\n");
    }
    match sign_in::owner_link(node)
        .await
        .and_then(|link| TicketCode::parse(&link.ticket.unwrap_or_default()))
    {
        Ok(code) => {
            let link = public_url
                .map(|url| format!("  {}\n", url.link_to(&code)))
                .unwrap_or_default();
            format!(
                "\nStart here to become the owner, and see {steps}:\n\n{link}  In the terminal client: /code {}\n",
                code.as_str()
            )
        }
        Err(refusal) => format!("\nThere is no link for the owner: {}\n", refusal.message),
    }
}

/// Prints the notices of `chat-node`, once the node has the other nodes' decisions. The owner's link also comes later, if a
/// bridge makes the chat invite-only.
pub(super) async fn at_node(node: &Shared, options: &TeamArgs) {
    node.accounts.current().await;
    if let Some(warning) = warning(node, options) {
        tracing::warn!("{}", warning.replace('\n', " "));
    }
    loop {
        let revision = node.accounts.revision();
        if options.team.is_some() || team::awaits_owner(node) {
            break;
        }
        node.accounts.changed_since(revision).await;
    }
    let has_address = async {
        while node.public_url().is_none() && !node.accounts.read(Accounts::has_owner) {
            sleep(POLL).await;
        }
    };
    let _ = timeout(PUBLIC_URL_WAIT, has_address).await;
    let text = of_team(node, options, None).await;
    Stream::Stdout.print(&text);
}

/// Warns if the `--open` of a `chat-web` has no effect, once one of its nodes serves.
pub(super) async fn at_bridge(stays_open: bool, nodes: Vec<String>) {
    if !stays_open {
        return;
    }
    for node in nodes.iter().cycle() {
        let state = query::ask(node, request::NodeState {}, QUERY_TIMEOUT).await;
        let waits = state.is_some_and(|state| !state.serves);
        if !waits && let Ok(connect) = query::greeting(node).await {
            if !connect.access.is_open() {
                tracing::warn!("{}", stays_closed());
            }
            return;
        }
        sleep(POLL).await;
    }
}

/// Explains the owner's link. The link stands below its QR code, so that a small terminal still shows it.
fn link_text(ticket: &TicketInfo, team: Option<&str>) -> String {
    let team = clean(team.unwrap_or("this chat"), false);
    let code = ticket.ticket.as_deref().unwrap_or_default();
    let chat = chat_command();
    let until = local_time(ticket.expires);
    let placeholder = format!("ADDRESS-OF-THE-PAGE/#code={code}");
    let link = ticket.url.as_deref().unwrap_or(&placeholder);
    let picture = ticket.url.as_deref().map(qr_code::draw).unwrap_or_default();
    format!(
        "{picture}\nThe first who opens this link becomes the owner of {team}:\n\n  {link}\n\n\
         In the terminal client, type /code {code}\n\
         It works until {until}; `{chat} invitation create --owner` prints another one.\n"
    )
}
