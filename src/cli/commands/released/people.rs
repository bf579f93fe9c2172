//! The commands of `chat` that manage people, such as `chat people`, `chat owner` and `chat close`. They send their
//! requests to a node through the Unix socket in the node's data folder.

use std::collections::HashSet;
use std::io::{ErrorKind, Write};

use chat_protocol::accounts::{Access, AccountAnswer, AccountRequest, NewTicket};
use chat_protocol::fact::Rank;
use chat_protocol::requests::ExtensionBody;
use chat_protocol::text::clean;
use chat_protocol::{RoomRef, ServerFrame, Uid, account_text, answer, request};

use crate::cli::admin::catch_up::warn_if_incomplete;
use crate::cli::admin::control_client::ControlClient;
use crate::cli::admin::forget;
use crate::cli::admin::printing::{local_time, print_lines};
use crate::cli::args::PeopleCommand;
use crate::cli::commands::prompt;
use crate::cli::discovery::target::operator_folder;
use crate::cli::process::asking::{Ask, refused, unless_too_old};
use crate::cli::process::exit_error::{ExitError, failure, print_notice};
use crate::cli::process::private_output::keep_output_private;
use crate::cli::scripts::message_format::frame_line;

const HOOK_NEEDS_HTTPS: &str = "the address is a secret, so other machines can use it only by https; on the machine of a \
     bridge, http://127.0.0.1:PORT works too";

const NOBODY_GETS_IN: &str = "nobody can get in yet: `chat invitation create --owner` prints a link whose \
     first user becomes the owner";

/// The most entries of the audit log that a node sends at once.
const AUDIT_PAGE: usize = 200;

pub(crate) async fn run(command: &PeopleCommand, is_confirmed: bool) -> Result<(), ExitError> {
    let shell = command.shell();
    let mut node = ControlClient::connect(shell.data.as_ref()).await?;
    reject_guessed_verbs(&mut node, command).await?;
    if let PeopleCommand::Audit { .. } = command {
        let data = operator_folder(shell.data.as_ref())?;
        warn_if_incomplete("chat audit-log", "the list", &data).await;
    }
    if let PeopleCommand::Audit { lines, .. } = command
        && !shell.json
        && let Some(log) = audit_sentences(&mut node, *lines).await?
    {
        return print_lines(&log.lines(local_time));
    }
    if !shell.json
        && let Some(ban) = as_ban(request(command))
        && let Some(answer) = unless_too_old(node.ask(ban).await?)?
    {
        print_lines(&ExtensionBody::from(answer).lines(local_time))?;
        warn_if_no_owner_is_left(&mut node).await;
        return Ok(());
    }
    let before = match command {
        PeopleCommand::Forget { .. } => node.checkup().await.ok(),
        _ => None,
    };
    if let PeopleCommand::Forget { node: name, .. } = command {
        if !is_confirmed && let Some(effects) = forget::severe_effects(name, before.as_ref()) {
            prompt::confirm(&effects, &format!("Forget {name}"), true).await?;
        }
        // The node closes a connection that was idle during a long prompt, and a failed checkup may have left its answer.
        node = ControlClient::connect(shell.data.as_ref()).await?;
    }
    let answer = match request(command) {
        AccountRequest::Audit {
            limit: Some(count), ..
        } => audit_log(&mut node, count).await?,
        request => node.ask(request).await?.map_err(refused)?,
    };
    let text = match &answer {
        ServerFrame::Account(AccountAnswer::App {
            name, token, url, ..
        }) if matches!(command, PeopleCommand::Hook { .. }) && !shell.json => {
            print_hook_advice(name, url.as_deref());
            // Standard output has only the webhook's URL, so that a script can use it.
            account_text::hook_address(token, url.as_deref()) + "\n"
        }
        answer if shell.json => frame_line(answer),
        ServerFrame::Account(answer) => {
            let team = match command {
                PeopleCommand::Invite { .. } => super::team::name(&mut node).await,
                _ => None,
            };
            let mut lines = account_text::lines_in_team(answer, team.as_deref(), local_time);
            if matches!(command, PeopleCommand::People { .. }) {
                let externals = external_members(&mut node).await?;
                account_text::mark_external(&mut lines, answer, |uid| externals.contains(uid));
            }
            lines.iter().map(|line| clean(line, false) + "\n").collect()
        }
        _ => match &before {
            Some(before) => format!(
                "done\n{}",
                forget::dns_advice(before, &node.checkup().await?).await
            ),
            None => "done\n".to_owned(),
        },
    };
    if matches!(
        answer,
        ServerFrame::Account(AccountAnswer::Ticket(_) | AccountAnswer::App { .. })
    ) {
        keep_output_private();
    }
    match std::io::stdout().write_all(text.as_bytes()) {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => {
            return Err(failure(format!("cannot write the node's answer: {error}")));
        }
        _ => {}
    }
    match (command, answer) {
        (PeopleCommand::Owner { .. }, ServerFrame::Account(AccountAnswer::Ticket(_))) => {
            Err(failure(
                "no owner yet, because owners need a password: run the same command again after they have set a password",
            ))
        }
        (PeopleCommand::Close { .. }, _) if has_nobody(&mut node).await => {
            print_notice("chat", NOBODY_GETS_IN);
            Ok(())
        }
        _ => Ok(()),
    }
}

fn print_hook_advice(name: &str, url: Option<&str>) {
    for line in hook_advice(name, url.is_some()) {
        print_notice("chat webhook", &line);
    }
    if !url.is_some_and(|url| url.starts_with("https:")) {
        print_notice("chat webhook", HOOK_NEEDS_HTTPS);
    }
}

/// `chat invite revoke ID` must not create an invitation to the rooms `revoke` and `ID`.
async fn reject_guessed_verbs(
    node: &mut ControlClient,
    command: &PeopleCommand,
) -> Result<(), ExitError> {
    let PeopleCommand::Invite { rooms, .. } = command else {
        return Ok(());
    };
    for verb in rooms
        .iter()
        .filter(|word| ["list", "revoke", "help"].contains(&word.as_str()))
    {
        let lookup = request::Retention {
            room: Some(RoomRef::Room(verb.clone())),
            days: None,
            now: false,
        };
        if node.ask(lookup).await?.is_err() {
            return Err(ExitError::Wrong(format!(
                "there is no room {verb}, so no invitation was created. Did you mean `chat invitation {verb}`?"
            )));
        }
    }
    Ok(())
}

/// Returns the request that bans as this one does, and whose answer says more.
fn as_ban(request: AccountRequest) -> Option<request::Ban> {
    let AccountRequest::Remove {
        user,
        on: true,
        why,
    } = request
    else {
        return None;
    };
    let why = Some(why);
    Some(request::Ban { user, why })
}

/// A node that does not know the request has no external members.
async fn external_members(node: &mut ControlClient) -> Result<HashSet<Uid>, ExitError> {
    let all = node.ask_all_pages(request::ExternalMembers { after: None });
    let people = unless_too_old(all.await?)?.map_or(Vec::new(), |all| all.people);
    Ok(people.into_iter().map(|person| person.uid).collect())
}

async fn warn_if_no_owner_is_left(node: &mut ControlClient) {
    let Ok(Ok(answer::People { mut people })) = node.ask(request::People {}).await else {
        return;
    };
    people.retain(|person| person.rank == Rank::Owner);
    if let Some(owner) = people
        .first()
        .filter(|_| people.iter().all(|person| person.removed))
    {
        let name = &owner.name;
        let warning = format!(
            "the chat has no owner now, so nobody gets its alarms. Appoint one with `chat user role NAME owner`, \
             or run `chat user unban {name}`"
        );
        print_notice("chat", &warning);
    }
}

async fn has_nobody(node: &mut ControlClient) -> bool {
    matches!(node.ask(request::People {}).await, Ok(Ok(all)) if all.people.is_empty())
}

/// Returns the lines that explain a new webhook's address.
fn hook_advice(name: &str, has_url: bool) -> Vec<String> {
    let mut lines = vec![
        format!(
            "Alertmanager, Grafana, GitHub and Slack-compatible tools can post to this address as {name}"
        ),
        "try it: curl ADDRESS -d '{\"text\":\"hello\"}'".to_owned(),
        format!("it is shown only now; `chat app revoke {name}` revokes it"),
    ];
    if !has_url {
        lines.push("replace ADDRESS-OF-THE-PAGE by the chat's address in the browser".to_owned());
    }
    lines
}

/// Returns the newest `count` entries of the audit log, from as many pages as that takes; `None` if the node refuses.
async fn audit_sentences(
    node: &mut ControlClient,
    count: usize,
) -> Result<Option<ExtensionBody>, ExitError> {
    let page = |before, read: usize| request::AuditLog {
        room: None,
        before,
        limit: Some((count - read).min(AUDIT_PAGE) as u32),
    };
    let log = node.ask_pages(page(None, 0), |next, all| {
        (all.entries.len() < count).then(|| page(next.before, all.entries.len()))
    });
    Ok(log.await?.ok().map(ExtensionBody::from))
}

/// Like [`audit_sentences`], in the released form, which `--json` prints and every node knows.
async fn audit_log(node: &mut ControlClient, count: usize) -> Result<ServerFrame, ExitError> {
    let page = |before, read: usize| request::Audit {
        room: None,
        before,
        limit: Some((count - read).min(AUDIT_PAGE)),
    };
    let log = node.ask_pages(page(None, 0), |next, all| {
        (all.entries.len() < count).then(|| page(next.before, all.entries.len()))
    });
    Ok(ServerFrame::Account(
        log.await?.map_err(refused)?.into_released(),
    ))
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
        PeopleCommand::Forget { node, .. } => AccountRequest::Forget { node: node.clone() },
        PeopleCommand::Audit { lines, .. } => AccountRequest::Audit {
            room: None,
            before: None,
            limit: Some(*lines),
        },
    }
}
