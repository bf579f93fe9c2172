//! Finds out whether the user may watch the nodes, so that a monitor without rights ends with the reason.

use std::time::Duration;

use chat_protocol::fact::Rank;
use chat_protocol::request;
use chat_protocol::server::{Role, Session};
use chat_protocol::stats::Stats;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use crate::cli::connection::asking::Ask;
use crate::cli::connection::script_client::{ScriptClient, SignIn};
use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::settings::shared_options::Person;

const ON_A_SERVER: &str = "run chat monitor on a node's machine, as the user who runs the node";

/// The pane opens after this time without an answer, because it is needed most during an outage.
const CHECK_TIMEOUT: Duration = Duration::from_secs(5);

/// Fails only if a node refuses. The pane itself shows an outage, and asks for a password.
pub(super) async fn check_before_pane(person: &Person) -> Result<(), ExitError> {
    let stop = CancellationToken::new();
    let mut script = ScriptClient::connect_until("chat-tui", person, SignIn::Monitor, stop).await?;
    let checking = async {
        let Ok((_, session)) = script.session().await else {
            return Ok(());
        };
        check_session(&session)?;
        if session.role == Role::Admin {
            return Ok(());
        }
        let request = request::Stats {
            every: None,
            node: Some(session.node.clone()),
        };
        match script.ask(request).await {
            Ok(Ok(stats)) => check_stats(&session, &stats),
            Ok(Err(_)) | Err(_) => Ok(()),
        }
    };
    let checked = timeout(CHECK_TIMEOUT, checking).await;
    script.client.close().await;
    checked.unwrap_or(Ok(()))
}

pub(super) fn check_session(session: &Session) -> Result<(), ExitError> {
    if session.role == Role::Admin || session.rank == Rank::Owner {
        return Ok(());
    }
    Err(failure(format!(
        "{}: the monitor is for owners and operators, and {} is neither. Sign in as an owner with `chat login URL`, or {ON_A_SERVER}",
        session.node, session.user
    )))
}

/// A node that refuses an owner leaves the figures out, and reports no error.
pub(super) fn check_stats(session: &Session, stats: &Stats) -> Result<(), ExitError> {
    if session.role == Role::Admin || !stats.figures.is_empty() {
        return Ok(());
    }
    Err(failure(format!(
        "{} sends you no statistics: it is older than 0.8.0, or you are no longer an owner. You can {ON_A_SERVER}",
        session.node
    )))
}
