//! The names by which `chat-tui CHAT` and `--node CHAT` open one of several chats. A chat gets its team's
//! name, or the one of `--save-as`.

use chat_common::nearest_word::nearest;
use chat_protocol::UserName;
use chat_tui::KeepChat;

use super::identity::SavedIdentity;
use super::{ChatName, KnownChat, KnownChats, known_nodes};
use crate::cli::local_nodes;
use crate::cli::process::exit_error::{ExitError, print_output, usage_error};
use crate::cli::settings::{dirs, value_parsers};

/// Maximum characters of a name.
const NAME_CHARS_MAX: usize = 32;

/// The file in the state folder that names the chat of `chat login`.
const LOGIN_FILE: &str = "login";

/// The same for a login that has not become the default, because a node was running.
const LOGIN_BESIDE_NODE_FILE: &str = "login-beside-node";

#[derive(Debug)]
pub(crate) struct NamedChat {
    pub name: ChatName,
    /// See [`KnownChat::signed_in_at`].
    pub signed_in_at: Vec<String>,
}

/// Parses the value of `--save-as`. A name has no dot or colon, so it hides no address but a host of the local network.
pub(crate) fn parse_name(text: &str) -> Result<String, String> {
    let name = text.to_lowercase();
    match name_of(text) {
        Some(simple) if simple == name => Ok(name),
        Some(_) | None => Err(format!(
            "a chat's name has at most {NAME_CHARS_MAX} letters, digits and hyphens, and cannot be a port number or localhost"
        )),
    }
}

/// Returns `acme-ops` for the team "ACME Ops".
fn name_of(team: &str) -> Option<String> {
    let team = team.to_lowercase();
    let words = team.split(|c: char| !c.is_alphanumeric());
    let name = Vec::from_iter(words.filter(|word| !word.is_empty())).join("-");
    let name: String = name.chars().take(NAME_CHARS_MAX).collect();
    (name != "localhost" && !name.chars().all(|c| c.is_ascii_digit())).then_some(name)
}

/// Returns whether the word is a host at which the user has had a node. It then stays that host.
fn is_known_host(word: &str) -> bool {
    value_parsers::address(word).is_ok_and(|address| known_nodes::is_known(&address))
}

/// Returns the chat whose name the user has typed in place of an address. `addresses` have the default port already.
pub(crate) fn typed_as(addresses: &[String]) -> Option<NamedChat> {
    let word = typed_word(addresses)?;
    all().into_iter().find(|chat| chat.name.name == word)
}

/// Fails if the typed address is nearly the name of a chat.
pub(crate) fn check_spelling(addresses: &[String]) -> Result<(), ExitError> {
    let names = Vec::from_iter(all().into_iter().map(|chat| chat.name.name));
    if let Some(word) = typed_word(addresses).filter(|word| !names.contains(word))
        && let Some(near) = nearest(&word, names.iter().map(String::as_str))
    {
        return Err(usage_error(format!(
            "there is no chat {word}. Did you mean {near}? For a host of that name, write {}",
            addresses[0]
        )));
    }
    Ok(())
}

fn typed_word(addresses: &[String]) -> Option<String> {
    let arguments = std::env::args_os()
        .skip(1)
        .filter_map(|argument| argument.into_string().ok());
    let mut words = arguments.filter_map(|argument| {
        let word = argument.strip_prefix("--node=").unwrap_or(&argument);
        (addresses == [value_parsers::address(word).ok()?]).then(|| parse_name(word).ok())
    });
    // `acme:9001` is a host, even if `acme` is a word of the message too.
    let word = words.next()??;
    (words.all(|other| other.is_some()) && !is_known_host(&word)).then_some(word)
}

/// Returns the chat of `--chat`.
pub(crate) fn find(name: &str) -> Result<ChatName, ExitError> {
    let chats = Vec::from_iter(all().into_iter().map(|chat| chat.name));
    let known = Vec::from_iter(chats.iter().map(|chat| chat.name.as_str())).join(", ");
    let advice = if known.is_empty() {
        "run `chat login URL` first".to_owned()
    } else {
        format!("the known chats are: {known}")
    };
    chats
        .into_iter()
        .find(|chat| chat.name == name.to_lowercase())
        .ok_or_else(|| usage_error(format!("there is no chat {name}; {advice}")))
}

/// Returns the chat of the last `chat login`. A chat that the terminal client has only opened does not count, because
/// commands for a local node that is down must not go to it.
pub(crate) fn logged_in() -> Option<ChatName> {
    named_in(LOGIN_FILE)
}

/// Returns the account with which the user has signed in by the terminal client, if a command can mean no other: they
/// know one chat, have one account there, and have never run a node.
pub(crate) fn only_account() -> Option<ChatName> {
    let chats = KnownChats::read(&dirs::state_dir().ok()?).0;
    let ([chat], None) = (&chats[..], local_nodes::last_start_or_stop()) else {
        return None;
    };
    let addresses = chat.signed_in_at.clone();
    let [user] = members_of(chat).try_into().ok()?;
    Some(ChatName {
        name: addresses.first()?.clone(),
        user,
        addresses,
    })
}

/// Returns the options that choose a chat in which the user has an account, other than the chat at this address.
pub(crate) fn option_for_account_elsewhere(address: &str) -> Option<String> {
    let mut chats = KnownChats::read(&dirs::state_dir().ok()?);
    if let Some(at) = chats.last_at(address) {
        chats.0.remove(at);
    }
    chats.0.iter().find_map(|chat| {
        let user = members_of(chat).into_iter().next()?;
        Some(match chat.names.iter().find(|name| name.user == user) {
            Some(named) => format!("--chat {}", named.name),
            None => format!("--node {} --name {user}", chat.signed_in_at.first()?),
        })
    })
}

/// Returns the names under which sign-ins of this chat's members are saved.
fn members_of(chat: &KnownChat) -> Vec<UserName> {
    let addresses = &chat.signed_in_at;
    let files = chat.tokens.iter().filter_map(|token| token.file.as_deref());
    files
        .filter_map(|file| UserName::parse(file.split('@').next()?).ok())
        .filter(|user| SavedIdentity::find(Some(user.clone()), addresses).is_member_at(addresses))
        .collect()
}

/// Returns a named chat with a saved account at these nodes. If the terminal client has signed in with `--name`, commands
/// use that account only with `--chat`.
pub(crate) fn with_account_at(nodes: &[String]) -> Option<ChatName> {
    all().into_iter().map(|chat| chat.name).find(|chat| {
        chat.addresses.iter().any(|address| nodes.contains(address))
            && SavedIdentity::find(Some(chat.user.clone()), nodes).is_member_at(nodes)
    })
}

/// Like [`logged_in`], but also returns a chat that commands use only with `--chat`.
pub(crate) fn last_login() -> Option<ChatName> {
    logged_in().or_else(|| named_in(LOGIN_BESIDE_NODE_FILE))
}

fn named_in(file: &str) -> Option<ChatName> {
    let name = std::fs::read_to_string(dirs::state_dir().ok()?.join(file)).ok()?;
    find(name.trim()).ok()
}

/// Returns whether commands go to that chat while no node runs here. Once a node has run since the login, they may be
/// meant for that node.
pub(crate) fn login_stands_in_for_node() -> bool {
    let login = || {
        dirs::state_dir()
            .ok()?
            .join(LOGIN_FILE)
            .metadata()
            .ok()?
            .modified()
            .ok()
    };
    logged_in().is_some() && login() > local_nodes::last_start_or_stop()
}

pub(crate) fn save_login(name: Option<&str>) -> Result<(), ExitError> {
    save_name(LOGIN_FILE, name.unwrap_or_default())?;
    save_name(LOGIN_BESIDE_NODE_FILE, "")
}

pub(crate) fn save_login_beside_node(name: &str) -> Result<(), ExitError> {
    save_name(LOGIN_FILE, "")?;
    save_name(LOGIN_BESIDE_NODE_FILE, name)
}

fn save_name(file: &str, name: &str) -> Result<(), ExitError> {
    let file = dirs::state_dir()?.join(file);
    std::fs::write(&file, name)
        .map_err(|error| ExitError::Failed(format!("cannot write {}: {error}", file.display())))
}

/// Returns the name under which this identity knows the chat that it has reached, or else the one that `signed_in` has
/// given it in the terminal client.
pub(crate) fn name_for(identity: &SavedIdentity, signed_in: &str) -> Option<String> {
    let chats = KnownChats::read(&dirs::state_dir().ok()?);
    let names = &chats.0[chats.position(&identity.first_server()?)?].names;
    let of = |user: &str| names.iter().find(|known| known.user.as_str() == user);
    Some(
        of(identity.saved_as.as_str())
            .or(of(signed_in))?
            .name
            .clone(),
    )
}

pub(crate) fn all() -> Vec<NamedChat> {
    let chats = dirs::state_dir().map_or(Vec::new(), |state| KnownChats::read(&state).0);
    let mut named = Vec::from_iter(chats.iter().flat_map(|chat| {
        chat.names.iter().map(|name| NamedChat {
            name: name.clone(),
            signed_in_at: chat.signed_in_at.clone(),
        })
    }));
    named.retain(|chat| !chat.name.addresses.is_empty());
    named.sort_by(|one, other| one.name.name.cmp(&other.name.name));
    named
}

/// Handles `--chats`.
pub(crate) fn print() -> Result<(), ExitError> {
    let chats = Vec::from_iter(all().into_iter().map(|chat| chat.name));
    let cells = chats.iter().map(|chat| chat.name.chars().count()).max();
    let Some(cells) = cells else {
        return print_output(
            "no chat has a name yet: chat-tui ADDRESS --save-as CHAT gives it one\n",
        )
        .map(drop);
    };
    let line = |chat: &ChatName| {
        let identity = SavedIdentity::find(Some(chat.user.clone()), &chat.addresses);
        let user = identity.name_in_token().unwrap_or(identity.name);
        format!(
            "{:cells$}  {} as {user}\n",
            chat.name,
            chat.addresses.join(" ")
        )
    };
    print_output(&String::from_iter(chats.iter().map(line))).map(drop)
}

/// Returns the function that names the chat once the client has reached it.
pub(crate) fn keeper(
    identity: &SavedIdentity,
    addresses: &[String],
    chosen: Option<String>,
) -> Result<KeepChat, ExitError> {
    if let Some(name) = chosen.as_deref().filter(|name| is_known_host(name)) {
        return Err(usage_error(format!(
            "--save-as: {name} is the host of a node; choose another name"
        )));
    }
    let state = dirs::state_dir()?;
    let identity = identity.clone();
    let addresses = addresses.to_vec();
    Ok(Box::new(move |team| {
        let Some(server) = identity.first_server() else {
            return Ok(());
        };
        let team = team.and_then(name_of).filter(|name| !is_known_host(name));
        KnownChats::change(&state, |chats| {
            if let Some(at) = chats.position(&server) {
                let opened = ChatName {
                    name: chosen.clone().unwrap_or_default(),
                    user: identity.saved_as.clone(),
                    addresses: addresses.clone(),
                };
                give_name(&mut chats.0, at, opened, team);
            }
            Ok(())
        })
    }))
}

/// Only the user changes what a name opens. Without a chosen name in `opened`, a new chat gets that of its team, with a
/// number if it is taken.
fn give_name(chats: &mut [KnownChat], at: usize, opened: ChatName, team: Option<String>) {
    if !opened.name.is_empty() {
        chats
            .iter_mut()
            .for_each(|chat| chat.names.retain(|known| known.name != opened.name));
        chats[at].names.retain(|known| known.user != opened.user);
        chats[at].names.push(opened);
    } else if let Some(team) = team.filter(|_| chats[at].names.is_empty()) {
        let stem: String = team.chars().take(NAME_CHARS_MAX - 4).collect();
        let numbered = (2..).map(|number| format!("{}-{number}", stem.trim_end_matches('-')));
        let mut names = std::iter::once(team.trim_end_matches('-').to_owned()).chain(numbered);
        let free = names.find(|name| {
            chats
                .iter()
                .flat_map(|chat| &chat.names)
                .all(|known| known.name != *name)
        });
        chats[at]
            .names
            .extend(free.map(|name| ChatName { name, ..opened }));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_chat_keeps_its_name_and_no_team_takes_it() {
        let mut chats = vec![KnownChat::default(); 2];
        let mut visit = |at: usize, chosen: &str, team: &str| {
            let opened = ChatName {
                name: chosen.to_owned(),
                user: chat_protocol::UserName::parse("alice").unwrap(),
                addresses: Vec::new(),
            };
            give_name(&mut chats, at, opened, name_of(team));
            Vec::from_iter(
                chats
                    .iter()
                    .flat_map(|chat| &chat.names)
                    .map(|it| it.name.as_str()),
            )
            .join(" ")
        };
        assert_eq!(visit(0, "", ""), "");
        assert_eq!(visit(0, "", "ACME Ops!"), "acme-ops");
        assert_eq!(visit(0, "", "Renamed"), "acme-ops");
        assert_eq!(visit(1, "", "acme.ops"), "acme-ops acme-ops-2");
        assert_eq!(visit(1, "club", "acme.ops"), "acme-ops club");
    }

    #[test]
    fn a_name_hides_no_address() {
        assert_eq!(parse_name("Büro-2").unwrap(), "büro-2");
        for address in [
            "localhost",
            "9001",
            "chat.example",
            "a:1",
            "",
            "a b",
            "-a",
            "\x1b[2J",
        ] {
            assert!(parse_name(address).is_err(), "{address}");
        }
    }
}
