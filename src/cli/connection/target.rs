//! Chooses the chat that a command acts on, and whether it does so with an account or as a node's operator.
//! `chat whoami` prints the result.

use std::path::{Path, PathBuf};
use std::sync::Once;

use crate::cli::local_nodes::{self, stopped_node};
use crate::cli::process::exit_error::{ExitError, failure, print_notice, usage_error};
use crate::cli::saved_chats::identity::SavedIdentity;
use crate::cli::saved_chats::known_nodes::SavedNodes;
use crate::cli::saved_chats::names;

/// Scripts rely on where each kind of command goes, so the kinds differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CommandKind {
    /// Such as `send`, `status` and the terminal client.
    Client,
    /// Such as `user list`.
    Administration,
}

/// The data folder and the addresses from the options and the settings.
#[derive(Clone, Copy, Default)]
pub(crate) struct Named<'a> {
    pub data: Option<&'a PathBuf>,
    pub addresses: &'a [String],
    /// Whether `--chat` or `--node` has named the addresses, as opposed to a setting or `chat login`.
    pub is_typed: bool,
}

pub(crate) enum Target {
    /// The saved account at these addresses. Without any, a client looks for a node on this machine.
    Account(Vec<String>),
    /// The operator of the node with this data folder.
    Operator(PathBuf),
}

pub(crate) fn choose(kind: CommandKind, named: Named<'_>) -> Result<Target, ExitError> {
    let addresses = match named.addresses {
        [] => Vec::from_iter(SavedNodes::read().default_nodes().first().cloned()),
        addresses => addresses.to_vec(),
    };
    if kind == CommandKind::Client || named.is_typed {
        return Ok(Target::Account(addresses));
    }
    let is_unclear = named.data.is_none() && is_elsewhere(named.addresses);
    // Once a node has run here, a command may be meant for it, also while it is down.
    let is_only_chat = || {
        local_nodes::last_start_or_stop().is_none()
            && SavedIdentity::find(None, &addresses).is_member_at(&addresses)
    };
    let is_only_account = || {
        names::only_account()
            .is_some_and(|chat| named.addresses.is_empty() || chat.addresses == addresses)
    };
    match local_nodes::node_data(named.data) {
        Ok(_) if is_unclear => Err(usage_error(
            "a node runs on this machine, but `chat login` or the setting `node` names another address: choose with --chat NAME or --data DIR",
        )),
        Ok(folder) => Ok(Target::Operator(folder)),
        Err(_) if names::login_stands_in_for_node() || is_only_chat() || is_only_account() => {
            Ok(Target::Account(addresses))
        }
        Err(ExitError::Failed(why)) => Err(failure(match names::last_login() {
            Some(chat) => format!(
                "{why}; for the chat of `chat login`, add --chat {}, or log in again",
                chat.name
            ),
            None => {
                format!("{why}; to manage a chat on another machine, run `chat login URL` first")
            }
        })),
        Err(error) => Err(error),
    }
}

/// Returns the addresses that a client tries first.
pub(crate) fn client_addresses(addresses: &[String]) -> Vec<String> {
    let Ok(Target::Account(chosen)) = choose(
        CommandKind::Client,
        Named {
            addresses,
            ..Named::default()
        },
    ) else {
        return Vec::new();
    };
    if addresses.is_empty()
        && let Some(login) = login_beside_node()
    {
        let used = chosen
            .first()
            .map_or("this machine's node".to_owned(), |address| {
                format!("the chat at {address}")
            });
        tell(&format!(
            "using {used}; choose with --chat {login} or --node"
        ));
    }
    chosen
}

/// Returns the data folder for a command that only an operator can run. Its node may be stopped.
pub(crate) fn operator_folder(data: Option<&PathBuf>) -> Result<PathBuf, ExitError> {
    let folder =
        local_nodes::node_data(data).or_else(|error| stopped_node::data_folder().ok_or(error))?;
    if data.is_none() {
        name_node(&folder);
    }
    Ok(folder)
}

fn name_node(folder: &Path) {
    if let Some(login) = login_beside_node() {
        tell(&format!(
            "acting as the operator of the node in {}, not with your account in {login}; see `chat whoami`",
            folder.display()
        ));
    }
}

/// Returns the name of the chat of `chat login`, if the user may mean either that or a running node.
fn login_beside_node() -> Option<String> {
    let login = names::last_login()?;
    (local_nodes::node_data(None).is_ok() && is_elsewhere(&login.addresses)).then_some(login.name)
}

/// A command may connect several times.
fn tell(notice: &str) {
    static TOLD: Once = Once::new();
    TOLD.call_once(|| print_notice("chat", notice));
}

fn is_elsewhere(addresses: &[String]) -> bool {
    let nodes = local_nodes::registered_nodes();
    let is_local = |address: &String| {
        nodes
            .iter()
            .any(|node| node.address == address.replace("localhost:", "127.0.0.1:"))
    };
    !addresses.is_empty() && !addresses.iter().any(is_local)
}
