//! `chat-tui`: finds the user's identity and the nodes, and starts the terminal client.

mod monitor_access;
mod monitor_output;
pub(crate) mod options;
pub(super) mod state_files;

use std::ffi::OsString;
use std::io::{BufRead, IsTerminal, Write};

use chat_protocol::accounts::TicketCode;
use chat_protocol::{MessageId, UserName, message_link};
use chat_tui::{AccountFiles, Ending, Keymap};

use self::options::Tui;
use crate::cli::connection::node_choice;
use crate::cli::local_nodes;
use crate::cli::process::exit_error::{ExitError, failure, usage_error};
use crate::cli::process::how_to_run;
use crate::cli::saved_chats::identity::{SavedIdentity, login_name};
use crate::cli::saved_chats::{folders, names, sign_out};
use crate::cli::settings::dirs;

/// Runs the program. `ticket` is the one-time sign-in code from a link on the command line, and `message` the message
/// that such a link leads to.
pub(crate) async fn run(
    args: &Tui,
    ticket: Option<TicketCode>,
    message: Option<MessageId>,
) -> Result<(), ExitError> {
    if args.once || args.json {
        return monitor_output::run(args).await;
    }
    let keys = check_terminal_and_keys(args)?;
    let earlier = node_choice::usual_nodes();
    // A link's code signs in as somebody else.
    if args.monitor && ticket.is_none() {
        monitor_access::check_before_pane(&args.person).await?;
    }
    let mut search = node_choice::choose_nodes(&args.person.node).await;
    // Determines the user's name first, because the paths of the saved files contain it.
    let name = match args
        .person
        .name
        .clone()
        .or(search.saved_user())
        .or_else(login_name)
    {
        Some(name) => name,
        None => prompt_name(&mut std::io::stdin().lock(), std::io::stdin().is_terminal())?,
    };

    let mut identity = SavedIdentity::find(Some(name.clone()), &search.cluster_nodes());
    identity.check_files().map_err(failure)?;
    // Only a new user is asked for an address if no node answers. For a returning user, the client starts anyway, and
    // sends messages once a node answers.
    if identity.token.is_none() {
        search.prompt_if_unreachable().await?;
        identity = SavedIdentity::find(Some(name.clone()), &search.cluster_nodes());
    }
    search.admin = true;
    let key = identity.saved_as.key();
    let server = search.identify().await;
    let folder = folders::find(
        &dirs::state_dir()?,
        server.as_ref(),
        &search.cluster_nodes(),
        &earlier,
    );
    folders::prune_offline_copies(None);
    let saved = state_files::load(&folder, key.as_str(), name, &args.room);
    let keep_chat = names::keeper(&identity, &search.start_nodes, args.save_as.clone())?;
    search.identity = Some(identity.clone());
    let expects_own_chat = identity.is_member_at(&search.cluster_nodes());
    let mut keeper = identity.clone();
    let is_monitor = args.monitor;
    let config = chat_tui::Config {
        nodes: search.start_nodes.clone(),
        seek: Some(Box::new(search)),
        token: identity.token.clone(),
        admin: local_nodes::admin_tokens(),
        keep_session: Box::new(move |session| {
            if is_monitor && keeper.would_displace_member(session) {
                Ok(())
            } else {
                keeper.store_token(&session.token)
            }
        }),
        words: args.highlight.clone(),
        plain: args.plain,
        hides_joins: args.no_joins,
        ground: args.theme,
        emoji: args.emoji,
        mouse: !args.no_mouse,
        monitor: args.monitor,
        keys,
        ticket,
        message,
        images: args.images,
        keep_chat: Some(keep_chat),
        account_files: Some(AccountFiles::new(&folder, key.as_str())),
        keyring: Some(Box::new(identity)),
        expects_own_chat,
        chat_command: Some(how_to_run::chat_command()),
        ..saved
    };
    finish(&chat_tui::run(config).await.map_err(failure)?)
}

fn finish(ending: &Ending) -> Result<(), ExitError> {
    if let Ending::SignedOut { user, .. } = ending {
        sign_out::forget(user, false)?;
    }
    sign_out::report(ending)
}

/// Returns the one-time code if one of the arguments is a link with a code, such as `https://chat.example/#code=K7QF2M4Z`.
pub(crate) fn ticket_of_link(arguments: &[OsString]) -> Result<Option<TicketCode>, ExitError> {
    let mut links = arguments.iter().filter_map(|argument| argument.to_str());
    let Some(link) = links.find(|text| text.contains("#code=")) else {
        return Ok(None);
    };
    let ticket = TicketCode::parse(link).map_err(|refusal| usage_error(refusal.message))?;
    Ok(Some(ticket))
}

/// Returns the message to which one of the arguments links. The link stays among them as the address of the chat, unless
/// it has no address or `--node` names another.
pub(crate) fn take_message_link(
    arguments: &mut Vec<OsString>,
) -> Result<Option<MessageId>, ExitError> {
    let has = |test: fn(&str) -> bool| {
        arguments
            .iter()
            .position(|argument| argument.to_str().is_some_and(test))
    };
    let Some(at) = has(|text| text.contains("#message=")) else {
        return Ok(None);
    };
    let has_node = has(|text| text == "--node" || text.starts_with("--node=")).is_some();
    let link = arguments[at].to_string_lossy().into_owned();
    if has_node || link.starts_with('#') {
        arguments.remove(at);
    }
    let id = message_link::message_of(&link);
    id.map(Some)
        .ok_or_else(|| usage_error("this link to a message is incomplete: copy it again"))
}

/// Asks for a name until one is valid.
fn prompt_name(input: &mut impl BufRead, terminal: bool) -> Result<UserName, ExitError> {
    let nobody = || failure("say who you are: chat-tui --name NAME");
    if !terminal {
        return Err(nobody());
    }
    loop {
        print!("Your name: ");
        std::io::stdout().flush().map_err(failure)?;
        let mut line = String::new();
        if input.read_line(&mut line).map_err(failure)? == 0 {
            return Err(nobody());
        }
        match UserName::parse(line.trim()) {
            Ok(name) => return Ok(name),
            Err(refusal) => println!("{}", refusal.message),
        }
    }
}

fn check_terminal_and_keys(args: &Tui) -> Result<Keymap, ExitError> {
    if args.monitor && !std::io::stdout().is_terminal() {
        return Err(failure(
            "the pane needs a terminal; for scripts there are --once and --json",
        ));
    }
    let keys = Keymap::rebound(&args.keys).map_err(|why| usage_error(format!("--keys: {why}")))?;
    if !chat_tui::is_here() {
        return Err(failure(chat_tui::TerminalError::NotATerminal));
    }
    Ok(keys)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_prompt_repeats_until_the_name_is_valid() {
        let mut typed: &[u8] = b"\nno good\nyves\n";
        assert_eq!(prompt_name(&mut typed, true).unwrap().as_str(), "yves");
        assert!(prompt_name(&mut &b""[..], true).is_err());
        assert!(prompt_name(&mut &b"yves\n"[..], false).is_err());
    }
}
