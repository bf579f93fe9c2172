//! One SSH session, from the client's request to the exit code.

use std::io::{self, ErrorKind};
use std::process::ExitStatus;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use chat_common::private_file::{self, OnDisk, create_private_dir};
use chat_gateway::switchboard::LinkState;
use chat_protocol::bridge::ssh_session::{KeyFingerprint, Start, TOKEN_FILE, Task};
use futures_util::future::{join, join3};
use russh::server::Msg;
use russh::{Channel, ChannelReadHalf};
use tokio::net::UnixListener;

use super::authentication::Visitor;
use super::child::{self, Child};
use super::command::{self, Command, HELP};
use super::connection::Connection;
use super::key_folders::{KeyFolders, OpenFolder};
use super::open_count::OpenCount;
use super::output::{Output, Stream};
use super::request::Request;
use super::session_limits::StrangerPermit;
use super::socket::{Relay, Sockets};
use super::temporary_folder::{MEMORY_FOLDER, TemporaryFolder};

pub(super) const STOPPING: &str = "the bridge is being stopped";

/// How long a child may run without being signed in, while a node is there to sign it in.
const SIGN_IN_DEADLINE: Duration = Duration::from_secs(120);

const NO_KEY: &str = "ssh has offered no usable key, and commands need one";

const NEW_KEY: &str = "ssh-keygen -t ed25519 creates a new key";

const UNREAD_INPUT: &str = "chat: only the text in the command was sent, and not standard input: leave the text out \
                            to send that, or use ssh -n\n";

const FAILURE: u32 = 1;
const WRONG_USE: u32 = 2;

/// A child with its sockets and folders. The fields are dropped in this order.
struct Started {
    child: Child,
    sockets: Sockets,
    _key_folder: Option<OpenFolder>,
    _temporary: TemporaryFolder,
}

pub(super) async fn serve(connection: Arc<Connection>, visitor: Visitor, channel: Channel<Msg>) {
    let (mut input, output) = channel.split();
    let request = connection
        .ended
        .run_until_cancelled(Request::read(&mut input));
    let Some(Some(request)) = request.await else {
        return;
    };
    let _counted = connection.sessions.enter();
    let has_terminal = request.window.is_some();
    let output = Output::new(output, has_terminal, &connection.ended);
    // Without a child, `input` is dropped first, so that nothing piles up in it while the client does not read.
    let code = match command::parse(&request.command, has_terminal) {
        Ok(Command::Help) => {
            drop(input);
            output.print(Stream::Stdout, HELP).await;
            0
        }
        Ok(Command::Run(task)) if task != Task::Terminal && visitor.key.is_none() => {
            drop(input);
            let why = visitor.key_problem().unwrap_or_else(|| NO_KEY.to_owned());
            let line = format!("chat: {why}; {NEW_KEY}\n");
            output.print(Stream::Stderr, &line).await;
            FAILURE
        }
        Ok(Command::Run(task)) => {
            match run(&connection, visitor, request, task, input, &output).await {
                Ok(code) => code,
                Err(reason) => {
                    output
                        .print(Stream::Stderr, &format!("chat: {reason}\n"))
                        .await;
                    FAILURE
                }
            }
        }
        Err(reason) => {
            drop(input);
            output
                .print(Stream::Stderr, &format!("chat: {reason}\n\n{HELP}"))
                .await;
            WRONG_USE
        }
    };
    output.exit(code).await;
}

/// Runs the task in a child, and returns the child's exit code.
///
/// # Errors
/// Why the child did not start, or did not end by itself.
async fn run(
    connection: &Connection,
    visitor: Visitor,
    request: Request,
    task: Task,
    input: ChannelReadHalf,
    output: &Output,
) -> Result<u32, &'static str> {
    let server = &connection.server;
    let _permit = server.limits.admit_session()?;
    let key = visitor.key.clone();
    let draws_screen = task == Task::Terminal;
    let has_own_text = matches!(task, Task::Send { text: Some(_), .. });
    // A connection can outlast a token, so each session asks for its own.
    let token = match &key {
        Some(key) => server.entrance.gateway.ssh_key_token(key).await,
        None => None,
    };
    // A token in the key's folder may be that of a banned user, so only a node's word counts here.
    let stranger = token
        .is_none()
        .then(|| server.limits.admit_stranger(connection.address));
    let stranger = stranger.transpose()?;
    let _counted = server.entrance.count_session();
    let folders = Arc::clone(&server.folders);
    let starting =
        tokio::task::spawn_blocking(move || start(&folders, visitor, token, &request, task));
    let started = starting.await.unwrap_or_else(|panic| Err(panic.into()));
    let mut started = started.map_err(|error| {
        tracing::warn!(%error, "cannot start the process of an SSH session");
        "the server cannot start a session; its log says why"
    })?;
    let child = &mut started.child;
    let relay = Relay {
        server,
        address: connection.address,
        key,
        child_id: child.process.id(),
        signed_in: OpenCount::default(),
    };
    let child_input = std::mem::replace(&mut child.input, child::Input::Closed);
    let has_unread_input = AtomicBool::new(false);
    let feeding = async {
        child_input.feed(input, &has_unread_input).await;
        output.closed.cancel();
    };
    let serving = join3(
        feeding,
        relay.serve(&started.sockets),
        release_when_signed_in(stranger, &relay),
    );
    let printing = join(
        output.copy(Stream::Stdout, &mut child.stdout),
        output.copy(Stream::Stderr, &mut child.stderr),
    );
    let ending = async {
        let reason = tokio::select! {
            // The child may end by itself when the bridge stops. The visitor is told the cause in any case.
            biased;
            () = server.entrance.stop.cancelled() => STOPPING,
            status = child.process.wait() => return (status, None),
            () = output.closed.cancelled() => "the connection was closed",
            () = nobody_signs_in(&relay) => "nobody has signed in for two minutes",
        };
        (child::hang_up(&mut child.process).await, Some(reason))
    };
    let (status, reason) = tokio::select! {
        (_, ended) = join(printing, ending) => ended,
        (_, never, ()) = serving => match never {},
    };
    let code = status.as_ref().ok().and_then(|status| status.code());
    if code.is_none() && draws_screen {
        output.restore_terminal().await;
    }
    if code == Some(0) && has_own_text && has_unread_input.into_inner() {
        output.print(Stream::Stderr, UNREAD_INPUT).await;
    }
    exit_code(status, reason)
}

/// `reason` is why the bridge has ended the child, if it has.
fn exit_code(
    status: io::Result<ExitStatus>,
    reason: Option<&'static str>,
) -> Result<u32, &'static str> {
    match (reason, status.as_ref().ok().and_then(ExitStatus::code)) {
        (Some(reason), _) => Err(reason),
        (None, Some(code)) => Ok(code.unsigned_abs()),
        (None, None) => {
            tracing::debug!(?status, "the process of an SSH session was killed");
            Err("the session's process was killed")
        }
    }
}

async fn release_when_signed_in(stranger: Option<StrangerPermit<'_>>, relay: &Relay<'_>) {
    relay.signed_in.wait_for_any().await;
    drop(stranger);
}

/// Makes the child's sockets and folder, and starts it. `token` is that of the device to which the key is tied. Blocks.
fn start(
    folders: &Arc<KeyFolders>,
    visitor: Visitor,
    token: Option<String>,
    request: &Request,
    task: Task,
) -> io::Result<Started> {
    let key = visitor.key.as_ref();
    let token = token.as_deref();
    let (temporary, key_folder) = match folders_on_disk(folders, key, token) {
        Err(error)
            if matches!(
                error.kind(),
                ErrorKind::StorageFull | ErrorKind::QuotaExceeded
            ) =>
        {
            tracing::warn!(
                "the disk is full; an SSH session starts without its saved drafts and rooms"
            );
            (TemporaryFolder::create_in(MEMORY_FOLDER.as_ref())?, None)
        }
        other => other?,
    };
    let folder = match &key_folder {
        Some(folder) => folder.path.clone(),
        None => temporary.path().join("files"),
    };
    create_private_dir(&folder)?;
    if let (None, Some(token)) = (&key_folder, token) {
        private_file::replace_with_sync(&folder.join(TOKEN_FILE), token, OnDisk::Later)?;
    }
    let start = Start {
        socket: temporary.path().join("socket"),
        folder,
        key_problem: visitor.key_problem(),
        name: visitor.name,
        key: visitor.key,
        task,
    };
    Ok(Started {
        sockets: Sockets {
            frames: UnixListener::bind(&start.socket)?,
            files: UnixListener::bind(start.files_socket())?,
        },
        child: Child::start(&start, request)?,
        _key_folder: key_folder,
        _temporary: temporary,
    })
}

/// Prefers the system's temporary folder, because the path of a socket must be short. A container may have none.
fn folders_on_disk(
    folders: &Arc<KeyFolders>,
    key: Option<&KeyFingerprint>,
    token: Option<&str>,
) -> io::Result<(TemporaryFolder, Option<OpenFolder>)> {
    let temporary = TemporaryFolder::create_in(&std::env::temp_dir()).or_else(|_| {
        create_private_dir(folders.root())?;
        TemporaryFolder::create_in(folders.root())
    })?;
    let key_folder = key.map(|key| folders.open(key, token)).transpose()?;
    if key_folder.is_none() {
        create_private_dir(&temporary.path().join("files"))?;
    }
    Ok((temporary, key_folder))
}

/// An outage does not count, so that a visitor waits through it as in `chat-tui`.
async fn nobody_signs_in(relay: &Relay<'_>) {
    let mut link = relay.server.entrance.gateway.switchboard.link.subscribe();
    let is_up = |link: &LinkState| matches!(link, LinkState::Up { .. });
    loop {
        drop(link.wait_for(is_up).await);
        tokio::select! {
            () = relay.signed_in.wait_for_none_during(SIGN_IN_DEADLINE) => return,
            Ok(()) = async { link.wait_for(|link| !is_up(link)).await.map(drop) } => {}
        }
    }
}
