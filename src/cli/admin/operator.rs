//! `chat forward`, `chat claim` and `chat signon`. Each sends one request to a node on this machine, and prints the answer.

use chat_protocol::account_text;
use chat_protocol::accounts::AccountAnswer;
use chat_protocol::control::{
    ControlAnswer, ControlRequest, ForwardInfo, ImportedPersonInfo, SignOnInfo, SignOnState,
};
use chat_protocol::text::clean;

use super::control_client::ControlClient;
use super::manage_people::local_time;
use crate::cli::args::{ClaimArgs, ForwardArgs, Shell, SignOnLinksArgs};
use crate::cli::process::exit_error::{ExitError, failure, print_output};

pub(crate) async fn forward(args: &ForwardArgs) -> Result<(), ExitError> {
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

pub(crate) async fn claim(args: &ClaimArgs) -> Result<(), ExitError> {
    let request = match &args.name {
        None => ControlRequest::ImportedPeople,
        Some(name) => ControlRequest::Claim {
            person: name.to_string(),
            by: args.by.as_ref().map(ToString::to_string),
        },
    };
    run(&args.shell, &request).await
}

pub(crate) async fn sign_on_links(args: &SignOnLinksArgs) -> Result<(), ExitError> {
    let request = match args.unlink.as_ref().map(ToString::to_string) {
        None => ControlRequest::SignOns,
        Some(user) => ControlRequest::Unlink { user },
    };
    run(&args.shell, &request).await
}

async fn run(shell: &Shell, request: &ControlRequest) -> Result<(), ExitError> {
    let mut node = ControlClient::connect(shell.data.as_ref()).await?;
    let answer = node.ask(request).await?;
    let text: String = match shell.json {
        true => serde_json::to_string(&answer).map_err(failure)? + "\n",
        false => lines(answer)
            .iter()
            .map(|line| clean(line, false) + "\n")
            .collect(),
    };
    print_output(&text).map(drop)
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
        ControlAnswer::ImportedPeople { people } if people.is_empty() => {
            vec!["nobody was imported; see chat import --help".to_owned()]
        }
        ControlAnswer::ImportedPeople { people } => people.iter().map(person_line).collect(),
        ControlAnswer::SignOns { links } if links.is_empty() => {
            vec!["nobody uses single sign-on".to_owned()]
        }
        ControlAnswer::SignOns { links } => links.iter().map(sign_on_line).collect(),
        ControlAnswer::Unlinked { user } => vec![
            format!("{user} no longer uses single sign-on; the account's devices stay signed in"),
            format!("a new password signs them out: chat reset-password {user}"),
        ],
        ControlAnswer::Ticket { ticket } => {
            account_text::lines(&AccountAnswer::Ticket(ticket), local_time)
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
        (SignOnState::Lapsed, _) => "has run out".to_owned(),
        (SignOnState::Banned, _) => "banned".to_owned(),
    };
    let (name, last) = (link.name.as_str(), local_time(link.last));
    let (subject, issuer) = (&link.subject, &link.issuer);
    format!("{name:<20} signed on {last}  {state:<22}  {subject} at {issuer}")
}

fn person_line(person: &ImportedPersonInfo) -> String {
    let state = match &person.claimed_by {
        Some(owner) => format!("claimed by {owner}"),
        None => "not claimed".to_owned(),
    };
    let (name, imported) = (person.name.as_str(), local_time(person.imported_at));
    format!("{name:<20} ={}  imported {imported}  {state}", person.uid)
}
