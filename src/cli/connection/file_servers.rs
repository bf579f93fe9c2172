//! Finds the nodes from and to which `chat send --file`, `chat get` and `chat export --files` transfer files. These
//! commands sign in as every command does, and then transfer over a second connection.

use std::time::Duration;

use chat_client::file_transfer::FileServers;
use chat_client::machine::is_reachable;
use chat_common::dial::is_loopback;
use chat_protocol::request;
use tokio::time::timeout;

use super::asking::Ask;
use super::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::settings::shared_options::Person;

/// How long a command waits for its session, and for the list of nodes.
const SIGN_IN_TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) async fn find_servers(
    script: &mut ScriptClient,
    person: &Person,
) -> Result<FileServers, ExitError> {
    let found = timeout(SIGN_IN_TIMEOUT, servers_of_session(script, person)).await;
    found.map_err(|_| failure("no node answers any more"))?
}

async fn servers_of_session(
    script: &mut ScriptClient,
    person: &Person,
) -> Result<FileServers, ExitError> {
    let (address, session) = script.session().await?;
    let mut servers = FileServers::of_session(&address, session.node_key, session.token).await;
    let every = None;
    let node = None;
    if servers.takes_other_nodes()
        && let Ok(stats) = script.ask(request::Stats { every, node }).await?
    {
        let others = stats.nodes.iter().filter(|node| node.name != stats.node);
        let others = others.map(|node| &node.address);
        let others = others.filter(|other| is_reachable(other, is_loopback(&address)));
        servers.add_nodes(others.chain(&person.node));
    }
    Ok(servers)
}
