//! `chat team`, and `chat owner` without a name.

use std::io::{IsTerminal, Write};

use chat_protocol::accounts::AccountAnswer;
use chat_protocol::control::{ControlAnswer, ControlRequest};
use chat_protocol::requests::{ExtensionBody, ExtensionFrame, team_request};
use chat_protocol::text::clean;
use chat_protocol::{ServerFrame, request};

use crate::cli::admin::control_client::ControlClient;
use crate::cli::admin::printing::local_time;
use crate::cli::args::{Shell, TeamCommandArgs};
use crate::cli::process::asking::{Ask, OLDER_NODE, refused};
use crate::cli::process::exit_error::{ExitError, failure, usage_error};
use crate::cli::process::private_output::keep_output_private;
use crate::cli::process::qr_code;
use crate::cli::programs::access_notice::owner_link_text;

pub(crate) async fn run(args: &TeamCommandArgs) -> Result<(), ExitError> {
    let words: Vec<&str> = args.words.iter().map(String::as_str).collect();
    let request = team_request("chat team", &words).map_err(usage_error)?;
    let mut node = ControlClient::connect(args.shell.data.as_ref()).await?;
    let body = node.ask(request).await?.map_err(refused)?;
    if matches!(body, ExtensionBody::TeamInvitation(_)) {
        keep_output_private();
    }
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
    keep_output_private();
    if shell.json {
        print(&ServerFrame::Account(AccountAnswer::Ticket(ticket)).encode());
    } else {
        print(owner_link_text(&ticket, name(&mut node).await.as_deref()).as_bytes());
    }
    Ok(())
}

/// A closed pipe, as after `| head`, is no failure.
fn print(bytes: &[u8]) {
    let _ = std::io::stdout().write_all(bytes);
}
