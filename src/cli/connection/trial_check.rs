//! Keeps a message that is meant for the user's team out of a trial on this machine, where nobody would read it.

use chat_protocol::request;

use super::requests::fetch;
use super::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::saved_chats::names;
use crate::cli::settings::shared_options::Person;

/// Fails if nothing has named the chat, it is a trial, and the user has an account in another chat. Joining a team in the
/// terminal client does not change where commands go. `chat login` says where they go, so its user knows.
pub(crate) async fn check_not_meant_for_team(
    script: &mut ScriptClient,
    person: &Person,
) -> Result<(), ExitError> {
    if !person.node.is_empty() || script.is_app() || names::last_login().is_some() {
        return Ok(());
    }
    let (address, _) = script.session().await?;
    let Some(option) = names::option_for_account_elsewhere(&address) else {
        return Ok(());
    };
    if fetch(script, request::Team {}).await?.trial.is_none() {
        return Ok(());
    }
    Err(failure(format!(
        "not sent: this would go to the trial on this machine, but you have an account in another chat. \
         Add {option} for that chat, or --node {address} for the trial"
    )))
}
