//! The commands of `chat` that manage people, such as `chat people`, `chat owner` and `chat close`. They send their
//! requests to a node through the Unix socket in the node's data folder.

use std::io::Write;

use jiff::tz::TimeZone;

use super::control_client::ControlClient;
use crate::cli::args::PeopleCommand;
use crate::cli::process::exit_error::{ExitError, failure, print_notice};
use crate::cli::scripts::message_format::frame_line;
use crate::protocol::accounts::{Access, AccountAnswer, AccountRequest, NewTicket};
use crate::protocol::fact::Rank;
use crate::protocol::text::clean;
use crate::protocol::{ServerFrame, Ts, account_text};

const HOOK_NEEDS_HTTPS: &str = "the address is a secret, so other machines can use it only by https; on the machine of a \
     bridge, http://127.0.0.1:PORT works too";

pub(crate) async fn run(command: &PeopleCommand) -> Result<(), ExitError> {
    let shell = command.shell();
    let mut node = ControlClient::connect(shell.data.as_ref()).await?;
    let answer = node.ask_about_people(request(command)).await?;
    let text = match &answer {
        ServerFrame::Error(error) => return Err(failure(&error.message)),
        ServerFrame::Account(AccountAnswer::App { token, url, .. })
            if matches!(command, PeopleCommand::Hook { .. }) && !shell.json =>
        {
            if !url.as_ref().is_some_and(|url| url.starts_with("https:")) {
                print_notice("chat hook", HOOK_NEEDS_HTTPS);
            }
            // Standard output has only the webhook's URL, so that a script can use it.
            account_text::hook_address(token, url.as_deref()) + "\n"
        }
        ServerFrame::Account(answer @ AccountAnswer::Ticket(_))
            if matches!(command, PeopleCommand::Owner { .. }) && !shell.json =>
        {
            let lines = account_text::lines(answer, local_time);
            let next = "owners need a password: type the same command again once there is one";
            let lines = lines.iter().map(|line| clean(line, false));
            lines
                .chain([next.to_owned()])
                .map(|line| line + "\n")
                .collect()
        }
        answer if shell.json => frame_line(answer),
        ServerFrame::Account(answer) => {
            let lines = account_text::lines(answer, local_time);
            lines.iter().map(|line| clean(line, false) + "\n").collect()
        }
        _ => "done\n".to_owned(),
    };
    let _ = std::io::stdout().write_all(text.as_bytes());
    Ok(())
}

fn request(command: &PeopleCommand) -> AccountRequest {
    match command {
        PeopleCommand::People { .. } => AccountRequest::People,
        PeopleCommand::Owner { name, off, .. } => AccountRequest::Rank {
            user: name.clone(),
            rank: if *off { Rank::Member } else { Rank::Owner },
        },
        PeopleCommand::Remove {
            name, why, undo, ..
        } => AccountRequest::Remove {
            user: name.clone(),
            on: !undo,
            why: why.clone(),
        },
        PeopleCommand::Close { keep, .. } => AccountRequest::Access {
            access: Some(Access::Closed),
            keep: keep.clone(),
        },
        PeopleCommand::Open { .. } => AccountRequest::Access {
            access: Some(Access::Open),
            keep: Vec::new(),
        },
        PeopleCommand::Invite {
            rooms, days, uses, ..
        } => AccountRequest::Ticket(NewTicket::Invite {
            rooms: rooms.clone(),
            days: Some(*days),
            uses: Some(*uses),
        }),
        PeopleCommand::Codes { revoke, .. } => AccountRequest::Tickets {
            revoke: revoke.clone(),
        },
        PeopleCommand::Reset { name, .. } => {
            let user = name.clone();
            AccountRequest::Ticket(NewTicket::Password { user })
        }
        PeopleCommand::App {
            name,
            rooms,
            read,
            revoke,
            ..
        } => AccountRequest::App {
            name: name.clone(),
            rooms: rooms.clone(),
            read: *read,
            on: !revoke,
        },
        PeopleCommand::Hook { name, room, .. } => AccountRequest::App {
            name: name.clone(),
            rooms: vec![room.clone()],
            read: false,
            on: true,
        },
        PeopleCommand::Retain {
            days, room, now, ..
        } => AccountRequest::Retention {
            room: room.clone(),
            days: *days,
            now: *now,
        },
        PeopleCommand::Forget { node, .. } => AccountRequest::Forget { node: node.clone() },
        PeopleCommand::Audit { lines, .. } => AccountRequest::Audit {
            room: None,
            before: None,
            limit: Some(*lines),
        },
    }
}

/// Formats a time in this machine's time zone.
pub(super) fn local_time(ts: Ts) -> String {
    ts.format(&TimeZone::system(), "%Y-%m-%d %H:%M")
}
