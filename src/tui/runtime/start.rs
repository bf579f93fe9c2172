//! Starts the client with the options of this project's own programs, and saves its state at the end.

use chat_client::keyring::Keyring;
use chat_protocol::MessageId;
use chat_protocol::accounts::TicketCode;

use super::offline_file::OfflineFile;
use super::{AccountFiles, Config, Confinement, Ending, KeyEvent, Runtime};
use crate::dialogs::password_prompt;
use crate::tty::graphics::ImageSetting;
use crate::tty::terminal::{self, Guard, TerminalError};

/// Additional startup options. They are not in [`Config`], because adding a field to that public struct would break
/// other programs that construct it.
#[derive(Default)]
pub struct StartOptions {
    /// Whether to open the rooms that the user has joined on other devices while this client was not running.
    pub opens_own_rooms: bool,
    /// The one-time code to sign in with, from another device or from an invitation.
    pub ticket: Option<TicketCode>,
    /// Whether the user has named the rooms, and so wants to be a member even of those that the user has left.
    pub joins_rooms: bool,
    /// The message to show, from a link.
    pub message: Option<MessageId>,
    pub images: ImageSetting,
    pub confinement: Confinement,
    pub keep_chat: Option<KeepChat>,
    pub account_files: Option<AccountFiles>,
    pub keyring: Option<Box<dyn Keyring>>,
    /// Whether the token is known to belong to the chat at these addresses. Otherwise the user may be new there.
    pub expects_own_chat: bool,
    /// The command that runs `chat` in the user's shell, for the examples in an empty lobby.
    pub chat_command: Option<String>,
}

/// Called once the client is connected, and again with each name of the team, to save how this chat is found.
pub type KeepChat = Box<dyn FnMut(Option<&str>) -> std::io::Result<()> + Send>;

/// Runs until the user quits or a signal ends the program, as [`run`](super::run) does, but with more options.
///
/// # Errors
/// If there is no terminal, if it fails, or if the state cannot be saved for the next start.
pub async fn run_with(config: Config, options: StartOptions) -> Result<Ending, TerminalError> {
    let (guard, screen) = Guard::take(config.mouse)?;
    let mut runtime = Runtime::new(
        config,
        screen,
        options.images,
        options.confinement,
        options.keyring,
    )?;
    runtime.state.opens_own_rooms = options.opens_own_rooms;
    runtime.keep_chat = options.keep_chat;
    runtime.state.account.can_sign_out =
        options.account_files.is_some() || runtime.confinement.is_ssh();
    runtime.files_owner = options.account_files.as_ref().and_then(AccountFiles::owner);
    runtime.last_sign_out = options
        .account_files
        .as_ref()
        .and_then(AccountFiles::last_sign_out);
    runtime.account_files = options.account_files;
    runtime.state.shell.chat_command = options.chat_command;
    runtime.state.theme.has_256_colours = terminal::has_256_colours();
    if !runtime.confinement.is_ssh() {
        let path = runtime.config.kept.offline_copy();
        let has_token = runtime.config.token.is_some();
        runtime.offline_file = Some(OfflineFile::open(path, has_token, &mut runtime.state));
    }
    runtime.wait_for_own_chat(options.expects_own_chat);
    runtime.state.files.has_desktop = runtime.confinement.has_desktop();
    runtime.state.links.at_start = options.message;
    for room in runtime
        .state
        .rooms
        .iter_mut()
        .filter(|room| !room.is_direct())
    {
        room.wants_membership = options.joins_rooms;
    }
    if let Some(ticket) = options.ticket {
        let name = runtime.config.name.clone();
        let effects = password_prompt::use_code_at_start(&mut runtime.state, ticket, name);
        runtime.run_effects(effects);
    }
    runtime.client.start();
    let result = runtime.run(&guard).await;
    runtime.stop_editor().await;
    // Restore the terminal first, because closing the connection may take a moment.
    drop(guard);
    runtime.notice_sign_out();
    let ending = runtime.state.account.ending.clone();
    let mut kept = Ok(());
    match ending {
        Ending::Quit => kept = runtime.save_all(),
        Ending::SignedOut { .. } | Ending::SignedOutElsewhere => {
            runtime.state.offline.copy.clear();
            runtime.tell_of_key(KeyEvent::SignedOut);
        }
    }
    if let Some(file) = &mut runtime.offline_file {
        file.flush(&mut runtime.state).await;
    }
    // An unfinished download removes its file when its task ends.
    runtime.files.tasks.shutdown().await;
    runtime.client.close().await;
    match (result, kept) {
        (result, Ok(())) => result.map(|()| ending),
        (Ok(()), Err(word)) => Err(TerminalError::NotKept(word)),
        (Err(error), Err(word)) => Err(TerminalError::NotKept(format!("{error}; but {word}"))),
    }
}
