//! `chat team`, and `chat owner` without a name.

use std::io::{IsTerminal, Write};

use chat_protocol::accounts::{AccountAnswer, TicketInfo};
use chat_protocol::control::{ControlAnswer, ControlRequest};
use chat_protocol::requests::{ExtensionBody, ExtensionFrame, team_request};
use chat_protocol::text::clean;
use chat_protocol::{ServerFrame, request};

use super::control_client::ControlClient;
use super::manage_people::local_time;
use crate::cli::args::{Shell, TeamCommandArgs};
use crate::cli::process::asking::{Ask, OLDER_NODE, refused};
use crate::cli::process::exit_error::{ExitError, failure, usage_error};
use crate::cli::process::{how_to_run, qr_code};

pub(crate) async fn run(args: &TeamCommandArgs) -> Result<(), ExitError> {
    let words: Vec<&str> = args.words.iter().map(String::as_str).collect();
    let request = team_request("chat team", &words).map_err(usage_error)?;
    let mut node = ControlClient::connect(args.shell.data.as_ref()).await?;
    let body = node.ask(request).await?.map_err(refused)?;
    if args.shell.json {
        print(&ExtensionFrame { body, re: None }.encode());
        return Ok(());
    }
    let (lines, link) = match body {
        ExtensionBody::TeamInvitation(invitation) => {
            let team = name(&mut node).await;
            (
                invitation.lines(team.as_deref(), local_time),
                invitation.url,
            )
        }
        body => (body.lines(local_time), None),
    };
    let mut text: String = lines.iter().map(|line| clean(line, false) + "\n").collect();
    if let Some(link) = link.filter(|_| std::io::stdout().is_terminal()) {
        text += &qr_code::draw(&link);
    }
    print(text.as_bytes());
    Ok(())
}

/// Returns the team's name; `None` if it has none, or the node is too old to know it.
pub(super) async fn name(node: &mut ControlClient) -> Option<String> {
    node.ask(request::Team {}).await.ok()?.ok()?.name
}

pub(crate) async fn print_owner_link(shell: &Shell) -> Result<(), ExitError> {
    let mut node = ControlClient::connect(shell.data.as_ref()).await?;
    let ControlAnswer::Ticket { ticket } = node.control(&ControlRequest::OwnerLink).await? else {
        return Err(failure(OLDER_NODE));
    };
    match shell.json {
        true => print(&ServerFrame::Account(AccountAnswer::Ticket(ticket)).encode()),
        false => print(owner_link_text(&ticket, name(&mut node).await.as_deref()).as_bytes()),
    }
    Ok(())
}

/// Explains the owner's link. The link stands below its QR code, so that a small terminal still shows it.
pub(crate) fn owner_link_text(ticket: &TicketInfo, team: Option<&str>) -> String {
    let team = clean(team.unwrap_or("this chat"), false);
    let code = ticket.ticket.as_deref().unwrap_or_default();
    let (chat, until) = (how_to_run::chat_command(), local_time(ticket.expires));
    let placeholder = format!("ADDRESS-OF-THE-PAGE/#code={code}");
    let link = ticket.url.as_deref().unwrap_or(&placeholder);
    let picture = ticket.url.as_deref().map(qr_code::draw).unwrap_or_default();
    let mut text = format!(
        "{picture}\nThe first who opens this link becomes the owner of {team}:\n\n  {link}\n\n\
         In the terminal client, type /code {code}\n\
         It works until {until}; `{chat} owner` prints another one.\n"
    );
    if !link.starts_with("https:") {
        text += "Browsers on other machines cannot use it, because passwords need https there.\n\
                 For them, start the bridge with --https HOST, or behind a proxy with --public-url.\n";
    }
    text
}

/// A closed pipe, as after `| head`, is no failure.
fn print(bytes: &[u8]) {
    let _ = std::io::stdout().write_all(bytes);
}
