//! The process that a bridge starts for one SSH session: the terminal client, `send` or `tail`. It runs on the server for
//! a visitor, so it parses no options, reads no configuration, and knows no server but its bridge.
//!
//! - [`sandbox`] has the kernel take away what the process does not need.
//! - [`key_folder`] keeps the token and the client's files of the visitor's key.
//! - [`key_keeper`] decides whose token that is, and asks a member first.

mod key_folder;
mod key_keeper;
mod sandbox;

use std::ffi::OsString;
use std::path::Path;
use std::process::ExitCode;

use chat_client::ssh_bridge::{self, SshBridge};
use chat_protocol::bridge::ssh_session::{PROGRAM_NAME, START_VARIABLE, Start, TOKEN_FILE, Task};
use chat_tui::Confinement;
use nix::sys::signal::Signal;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::mpsc;

use self::key_folder::KeyFolder;
use self::key_keeper::KeyKeeper;
pub(super) use self::sandbox::has_landlock;
use super::tui::state_files;
use crate::cli::commands::send::{self, RoomSource, stdin};
use crate::cli::commands::tail;
use crate::cli::connection::script_client::ScriptClient;
use crate::cli::process::exit_error::{ExitError, failure, usage_error};
use crate::cli::process::ready_notice::ReadyNotifier;
use crate::cli::saved_chats::identity::SavedIdentity;
use crate::cli::saved_chats::sign_out;

/// The name in front of the messages that a visitor gets.
const PROGRAM: &str = "chat";

/// Maximum bytes of the standard input of `send`.
const INPUT_BYTES_MAX: u64 = 256 * 1024;

/// Capacity of the channels between the terminal client and the [`KeyKeeper`]. Each sign-in brings an entry or two.
const KEY_EVENTS_MAX: usize = 64;

/// The session's folder, once it is the working directory. So no error message tells a path of the server.
const FOLDER: &str = ".";

pub(crate) fn is_called(arguments: &[OsString]) -> bool {
    arguments.first().is_some_and(|name| name == PROGRAM_NAME)
}

pub(crate) fn run() -> ExitCode {
    match set_up_and_serve() {
        Ok(()) => ExitCode::SUCCESS,
        Err(stop) => stop.report(PROGRAM),
    }
}

fn set_up_and_serve() -> Result<(), ExitError> {
    let start = std::env::var(START_VARIABLE).ok();
    let start: Start =
        (start.and_then(|json| serde_json::from_str(&json).ok())).ok_or_else(|| {
            usage_error(
                "the bridge has not described this session; after an upgrade, it needs a restart",
            )
        })?;
    let cannot_start = |error| failure(format!("the session cannot start: {error}"));
    std::env::set_current_dir(&start.folder).map_err(cannot_start)?;
    // The sandbox holds only for threads that start afterwards.
    sandbox::enter(&start).map_err(cannot_start)?;
    let frames = start.socket.clone();
    let files = start.files_socket();
    SshBridge { frames, files }.use_only();
    // The worker keeps the connection alive while this thread waits for the visitor's input or terminal.
    let mut runtime = tokio::runtime::Builder::new_multi_thread();
    let runtime = runtime.worker_threads(1).enable_all().build();
    let runtime = runtime.map_err(cannot_start)?;
    let result = runtime.block_on(serve(start));
    runtime.shutdown_background();
    result
}

async fn serve(start: Start) -> Result<(), ExitError> {
    // With a handler, a write beyond the sandbox's limit on files fails, and does not end the process.
    let _too_large = signal(SignalKind::from_raw(Signal::SIGXFSZ as i32)).map_err(failure)?;
    let identity = SavedIdentity::in_file(Path::new(FOLDER).join(TOKEN_FILE), start.name.clone());
    if let (Some(problem), None) = (&start.key_problem, &identity.token)
        && start.task != Task::Terminal
    {
        return Err(failure(problem));
    }
    match start.task {
        Task::Terminal => run_terminal(start, identity).await,
        Task::Send {
            room,
            is_bare_name,
            text,
            markdown,
            plain,
        } => {
            let mut script = ScriptClient::sign_in_over_ssh(PROGRAM, identity).await?;
            let source = if is_bare_name {
                RoomSource::BareName
            } else {
                RoomSource::Explicit
            };
            send::check_room(&mut script, &room, source).await?;
            let texts = match text.filter(|text| text != "-") {
                Some(text) => send::into_messages(&text, true, !plain, false),
                None => send::into_messages(
                    &stdin::read_unicode(INPUT_BYTES_MAX)?,
                    false,
                    markdown,
                    false,
                ),
            };
            if texts.is_empty() {
                return Err(send::nothing_to_send());
            }
            let outgoing = send::Outgoing {
                texts,
                ..Default::default()
            };
            let delivered =
                send::deliver(&mut script, &room, outgoing, &mut send::print_warning).await;
            script.client.close().await;
            delivered.map(drop)
        }
        Task::Tail {
            room,
            lines,
            follow,
            json,
        } => {
            let script = ScriptClient::sign_in_over_ssh(PROGRAM, identity).await?;
            let wanted = tail::Wanted {
                room,
                lines,
                follow,
                json,
            };
            tail::print_room(script, &wanted, ReadyNotifier::Disabled).await
        }
    }
}

async fn run_terminal(start: Start, identity: SavedIdentity) -> Result<(), ExitError> {
    let folder = KeyFolder::open(Path::new(FOLDER), identity.token.clone());
    let (events, told) = mpsc::channel(KEY_EVENTS_MAX);
    let (tell, notices) = mpsc::channel(KEY_EVENTS_MAX);
    let config = chat_tui::Config {
        nodes: vec![ssh_bridge::ADDRESS.to_owned()],
        token: identity.token,
        expects_own_chat: true,
        confinement: Confinement::Ssh { events, notices },
        ..state_files::load(&folder.client_files(), "client", identity.name, &[])
    };
    let keeper = KeyKeeper::new(start, folder, tell);
    let (result, ()) = tokio::join!(chat_tui::run(config), keeper.run(told));
    sign_out::report(&result.map_err(failure)?)
}
