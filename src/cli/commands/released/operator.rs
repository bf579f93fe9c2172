//! The commands that send one request to a node on this machine, and print the answer: `chat forward`, `signon`,
//! `2fa`, `end-access` and `test-mail`.

use chat_protocol::control::{ControlAnswer, ControlRequest, ForwardInfo, SignOnInfo, SignOnState};
use chat_protocol::request;
use chat_protocol::requests::{ExtensionBody, ExtensionRequest, TypedRequest};

use super::rooms::{ask, show};
use crate::cli::admin::control_client::ControlClient;
use crate::cli::admin::printing::{local_time, print_lines};
use crate::cli::args::{
    EndAccessArgs, ForwardArgs, GroupAction, GroupArgs, SecondFactorArgs, Shell, SignOnLinksArgs,
    TestMailArgs,
};
use crate::cli::commands::app::{CREATE_OUTGOING, outgoing_effect};
use crate::cli::commands::prompt;
use crate::cli::commands::team::ended_access_lines;
use crate::cli::process::exit_error::{ExitError, failure, print_output, usage_error};
use crate::cli::process::private_output::keep_output_private;

pub(crate) async fn forward(args: &ForwardArgs, is_confirmed: bool) -> Result<(), ExitError> {
    if let Some(room) = args.room.as_ref().filter(|_| !is_confirmed) {
        prompt::confirm(&[outgoing_effect(room)], CREATE_OUTGOING, true).await?;
    }
    let request = match (args.name.clone(), args.room.clone(), args.to.clone()) {
        (None, ..) => ControlRequest::Forwards,
        (Some(name), Some(room), Some(url)) => ControlRequest::Forward {
            name,
            room,
            url,
            word: args.word.clone(),
            allow: args.allow.clone(),
        },
        (Some(name), ..) => ControlRequest::EndForward { name },
    };
    run(&args.shell, &request).await
}

pub(crate) async fn sign_on_links(args: &SignOnLinksArgs) -> Result<(), ExitError> {
    let request = match args.unlink.as_ref().map(ToString::to_string) {
        None if let (Some(from), Some(to)) = (&args.from, &args.to) => ControlRequest::MoveIssuer {
            from: from.clone(),
            to: to.clone(),
        },
        None => ControlRequest::SignOns,
        Some(user) => ControlRequest::Unlink { user },
    };
    run(&args.shell, &request).await
}

pub(crate) async fn second_factor(args: &SecondFactorArgs) -> Result<(), ExitError> {
    let request = request::SecondFactorPolicy {
        required: (args.required || args.optional).then_some(args.required),
        reset: args.reset.clone(),
    };
    run_extension(&args.shell, request).await?;
    if let Some(name) = args.reset.as_ref().filter(|_| !args.shell.json) {
        print_output(&format!("{name} has no second factor now\n"))?;
    }
    Ok(())
}

pub(crate) async fn group(args: &GroupArgs) -> Result<(), ExitError> {
    let request: ExtensionRequest = match (args.action, args.name.clone()) {
        (GroupAction::Set, Some(name)) => request::SetGroup {
            name,
            users: args.people.clone(),
        }
        .into(),
        (GroupAction::Remove, Some(name)) if args.people.is_empty() => request::SetGroup {
            name,
            users: Vec::new(),
        }
        .into(),
        (GroupAction::List, None) => request::Groups {}.into(),
        _ => {
            return Err(usage_error(
                "use chat group, chat group set NAME PERSON…, or chat group remove NAME",
            ));
        }
    };
    run_extension(&args.shell, request).await
}

pub(crate) async fn end_access(args: &EndAccessArgs) -> Result<(), ExitError> {
    let request = ControlRequest::EndAccess { dry_run: !args.yes };
    run_with(&args.shell, &request, |answer| match answer {
        ControlAnswer::AccessEnded(ended) => ended_access_lines(
            &ended,
            if args.yes {
                "ended:"
            } else {
                "with --yes, this ends:"
            },
            "chat team invite",
        ),
        other => lines(other),
    })
    .await
}

pub(crate) async fn test_mail(args: &TestMailArgs) -> Result<(), ExitError> {
    let request = ControlRequest::TestMail {
        to: args.to.clone(),
    };
    let taken = format!(
        "the mail server has taken a mail to {}; see whether it arrives, also among the spam",
        args.to
    );
    run_with(&args.shell, &request, |_| vec![taken]).await
}

async fn run(shell: &Shell, request: &ControlRequest) -> Result<(), ExitError> {
    run_with(shell, request, lines).await
}

async fn run_with(
    shell: &Shell,
    request: &ControlRequest,
    lines: impl FnOnce(ControlAnswer) -> Vec<String>,
) -> Result<(), ExitError> {
    let mut node = ControlClient::connect(shell.data.as_ref()).await?;
    let answer = node.control(request).await?;
    if matches!(answer, ControlAnswer::Forwarding { .. }) {
        keep_output_private();
    }
    if shell.json {
        print_output(&(serde_json::to_string(&answer).map_err(failure)? + "\n")).map(drop)
    } else {
        print_lines(&lines(answer))
    }
}

async fn run_extension(
    shell: &Shell,
    request: impl TypedRequest<Answer: Into<ExtensionBody>>,
) -> Result<(), ExitError> {
    show(shell, ask(shell, request).await?, "")
}

fn lines(answer: ControlAnswer) -> Vec<String> {
    match answer {
        ControlAnswer::Forwarding { secret } => {
            vec![format!(
                "{secret} is the secret with which the receiver checks the signatures"
            )]
        }
        ControlAnswer::Forwards { forwards } if forwards.is_empty() => {
            vec!["there are no outgoing webhooks".to_owned()]
        }
        ControlAnswer::Forwards { forwards } => forwards.iter().map(forward_line).collect(),
        ControlAnswer::SignOns { links } if links.is_empty() => {
            vec!["nobody uses single sign-on".to_owned()]
        }
        ControlAnswer::SignOns { links } => links.iter().map(sign_on_line).collect(),
        ControlAnswer::Unlinked { user } => vec![
            format!("{user} no longer uses single sign-on; the account's devices stay signed in"),
            format!("a new password signs them out: chat reset-password {user}"),
        ],
        ControlAnswer::IssuerMoved { moved, skipped } => {
            let skipped = skipped.iter().map(|name| {
                format!("{name} stays behind: the account or the person is linked at the new issuer already; chat signon --unlink NAME ends that link")
            });
            std::iter::once(format!("members moved: {moved}"))
                .chain(skipped)
                .collect()
        }
        _ => {
            vec!["done".to_owned()]
        }
    }
}

fn forward_line(webhook: &ForwardInfo) -> String {
    let ForwardInfo {
        name,
        room,
        to,
        node,
        ..
    } = webhook;
    let mut line = format!("{name}: {node} posts {room} to {to}");
    if let Some(word) = &webhook.word {
        line += &format!(", if a message begins with {word}");
    }
    if let Some(problem) = &webhook.problem {
        line += &format!("; waiting: {problem}");
    }
    line
}

fn sign_on_line(link: &SignOnInfo) -> String {
    let state = match (link.state, link.until) {
        (SignOnState::Active, Some(until)) => format!("until {}", local_time(until)),
        (SignOnState::Active, None) => "no limit".to_owned(),
        (SignOnState::Unlinked, _) => "has to link again".to_owned(),
        (SignOnState::Lapsed, _) => "has run out".to_owned(),
        (SignOnState::Banned, _) => "banned".to_owned(),
    };
    let name = link.name.as_str();
    let last = local_time(link.last);
    let subject = &link.subject;
    let issuer = &link.issuer;
    format!("{name:<20} signed on {last}  {state:<22}  {subject} at {issuer}")
}
