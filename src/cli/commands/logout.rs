//! `chat logout`: revokes this device's token if a server answers, and in any case deletes the account's files.
//! Keeping the token for a later attempt would leave it to the machine's next user.

use std::io::{IsTerminal, stdin};
use std::time::Duration;

use chat_client::token_verdict::TokenVerdict;
use chat_protocol::{Uid, request};
use tokio::time::timeout;

use crate::cli::connection::asking::{Ask, refused};
use crate::cli::connection::context::Context;
use crate::cli::connection::node_choice;
use crate::cli::connection::script_client::{ScriptClient, SignIn};
use crate::cli::output;
use crate::cli::process::exit_error::{ExitError, failure, print_notice, usage_error};
use crate::cli::process::stop_signal::stop_signal;
use crate::cli::saved_chats::identity::{SavedIdentity, decode_payload};
use crate::cli::saved_chats::{names, sign_out};
use crate::cli::settings::shared_options::Person;

/// A server that hangs must not keep the user signed in.
const SERVER_TIMEOUT: Duration = Duration::from_secs(10);

const GUEST_TOKEN_STAYS: &str = "A guest cannot revoke a token, so a copy of it is still valid.";

pub(super) async fn run(context: &Context) -> Result<(), ExitError> {
    let person = choose_account(context)?;
    let interrupted = stop_signal()?;
    let nodes = node_choice::choose_nodes(&person.node)
        .await
        .cluster_nodes();
    let saved = SavedIdentity::find(person.name.clone(), &nodes);
    let mut was_revoked = false;
    let connecting = async {
        let mut client = ScriptClient::connect("chat", &person, SignIn::Member).await?;
        let session = client.session().await;
        was_revoked = client.token_verdict == Some(TokenVerdict::Revoked);
        Ok((session?, client))
    };
    let (user, name, address, client) = match in_time(connecting).await {
        Ok(((address, session), client)) => (session.uid, session.user, address, Ok(client)),
        // Without a server, only the records tell that the token is this chat's.
        Err(error) => match saved
            .token_at(&nodes)
            .filter(|_| !interrupted.is_cancelled())
            .and_then(decode_payload)
        {
            Some(token) => (
                token.uid,
                token.name.as_ref().unwrap_or(&saved.name).to_string(),
                nodes[0].clone(),
                Err(error),
            ),
            None => return Err(error),
        },
    };
    let is_guest = client.is_err() && !saved.is_member_at(&nodes);
    if is_guest {
        context
            .confirm(
                &[format!("{name} has no password, and cannot sign in again.")],
                "Sign out",
                true,
            )
            .await?;
    }
    let keeps_unsent = keeps_unsent(context, &user).await?;
    let revoked = in_time(async {
        let this_device = request::SignOut {
            device: None,
            others: false,
        };
        client?.ask(this_device).await?.map_err(refused)
    })
    .await;
    sign_out::forget(&user, keeps_unsent)?;
    match revoked {
        Ok(_) => {}
        Err(_) if was_revoked => {}
        // No server could do more for a guest.
        Err(_) if is_guest => output::advise(GUEST_TOKEN_STAYS),
        Err(error) => {
            if let ExitError::Failed(why) = error {
                print_notice("chat", &why);
            }
            let advice = sign_out::HOW_TO_REVOKE;
            return Err(failure(format!(
                "{name} is signed out only on this machine. {advice}"
            )));
        }
    }
    output::done(
        format!("Signed {name} out of {address}."),
        context.options.json,
    )
}

fn choose_account(context: &Context) -> Result<Person, ExitError> {
    let usual = &context.settings.person;
    let (node, name) = match &names::all()[..] {
        [only] if usual.node.is_empty() => {
            (only.name.addresses.clone(), Some(only.name.user.clone()))
        }
        [_, _, ..] if usual.node.is_empty() => {
            return Err(usage_error(
                "name the chat with --chat; `chat login` lists them",
            ));
        }
        _ => (usual.node.clone(), usual.name.clone()),
    };
    Ok(Person {
        node,
        name,
        ca: None,
    })
}

/// Asks before unsent messages are dropped. Without a terminal nobody can answer, so they stay.
async fn keeps_unsent(context: &Context, user: &Uid) -> Result<bool, ExitError> {
    let count: usize = sign_out::files_of(user)?
        .iter()
        .map(|files| files.unsent_count(user))
        .sum();
    if count == 0 || context.options.yes {
        return Ok(false);
    }
    let unsent = format!("Unsent messages of the terminal client: {count}.");
    if stdin().is_terminal() {
        return context
            .confirm(
                &[
                    unsent,
                    "One that is already on its way may still arrive.".to_owned(),
                ],
                "Drop them and sign out",
                true,
            )
            .await
            .map(|()| false);
    }
    output::advise(&format!(
        "{unsent} They are kept until this account signs in here again. To drop them, run `chat login` and `chat logout --yes`."
    ));
    Ok(true)
}

async fn in_time<T>(work: impl Future<Output = Result<T, ExitError>>) -> Result<T, ExitError> {
    timeout(SERVER_TIMEOUT, work)
        .await
        .map_err(|_| failure("the server does not answer"))?
}
