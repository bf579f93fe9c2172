//! Starts the client, and saves its state at the end.

use super::offline_file::OfflineFile;
use super::{AccountFiles, Config, Ending, KeyEvent, Runtime};
use crate::dialogs::password_prompt;
use crate::tty::terminal::{self, Guard, TerminalError};

/// Runs until the user quits or a signal ends the program.
///
/// # Errors
/// If there is no terminal, if it fails, or if the state cannot be saved for the next start.
pub async fn run(config: Config) -> Result<Ending, TerminalError> {
    let (guard, screen) = Guard::take(config.mouse)?;
    let mut runtime = Runtime::new(config, screen)?;
    runtime.state.room_list.opens_own_rooms = runtime.config.opens_own_rooms;
    let account_files = runtime.config.account_files.as_ref();
    runtime.state.account.can_sign_out =
        account_files.is_some() || runtime.config.confinement.is_ssh();
    runtime.files_owner = account_files.and_then(AccountFiles::owner);
    runtime.last_sign_out = account_files.and_then(AccountFiles::last_sign_out);
    runtime.state.shell.chat_command = runtime.config.chat_command.clone();
    runtime.state.theme.has_256_colours = terminal::has_256_colours();
    if !runtime.config.confinement.is_ssh() {
        let path = runtime.config.kept.offline_copy();
        let has_token = runtime.config.token.is_some();
        runtime.offline_file = Some(OfflineFile::open(path, has_token, &mut runtime.state));
    }
    runtime.wait_for_own_chat(runtime.config.expects_own_chat);
    runtime.state.files.has_desktop = runtime.config.confinement.has_desktop();
    runtime.state.links.at_start = runtime.config.message.take();
    for room in runtime
        .state
        .rooms
        .iter_mut()
        .filter(|room| !room.is_direct())
    {
        room.wants_membership = runtime.config.joins_rooms;
    }
    if let Some(ticket) = runtime.config.ticket.take() {
        let name = runtime.config.name.clone();
        password_prompt::use_code_at_start(&mut runtime.state, ticket, name);
        let effects = runtime.state.take_effects();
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
