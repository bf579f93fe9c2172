//! A Unix socket in the data folder, with which the person who runs the node manages users, for example with the
//! command `chat user role`. Requests on this socket need no password, because only the folder's owner can open it.
//!
//! A client sends requests as lines of JSON, and gets one line as the answer to each: either the requests of the
//! client protocol whose rows allow a shell, or those of [`chat_protocol::control`].

use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use chat_common::socket_path::SocketPath;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::Response;
use chat_protocol::control::REQUEST_BYTES_MAX;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{UnixListener, UnixStream};
use tokio::time::{sleep, timeout};

use crate::dispatch;
use crate::handler::OperatorSession;
use crate::shared::Shared;

/// The name of the socket's file in the node's data folder.
pub const FILE_NAME: &str = "control.sock";

/// Maximum time for a client to send a request and get the answer.
const REQUEST_MAX: Duration = Duration::from_secs(60);

/// Pause after a failed `accept`, for example because the process has no file descriptor left.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// Opens the socket in the data folder. Replaces a socket file that an earlier run has left behind.
///
/// # Errors
/// The system's error, for example if the folder's file system has no sockets.
pub fn bind(folder: &Path) -> io::Result<UnixListener> {
    let path = folder.join(FILE_NAME);
    if let Err(error) = std::fs::remove_file(&path)
        && error.kind() != io::ErrorKind::NotFound
    {
        return Err(error);
    }
    let listener = UnixListener::bind(SocketPath::new(folder, FILE_NAME)?.as_path())?;
    std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o600))?;
    Ok(listener)
}

/// Answers requests until the node stops.
pub async fn run(shared: Arc<Shared>, listener: UnixListener) {
    loop {
        let accepted = tokio::select! {
            () = shared.stop.cancelled() => return,
            accepted = listener.accept() => accepted,
        };
        let Ok((stream, _)) = accepted else {
            sleep(ACCEPT_PAUSE).await;
            continue;
        };
        if is_own_user(&stream) {
            let serving = serve(Arc::clone(&shared), stream);
            shared.tasks.spawn_boxed(async move {
                if let Err(error) = serving.await {
                    tracing::debug!(%error, "a request on the control socket got no answer");
                }
            });
        }
    }
}

/// Returns whether the client runs as the same OS user as the node, or as root. The socket file's permissions alone are
/// not enough: [`bind`] can set them only after it has created the socket, which leaves a brief window for other OS
/// users.
fn is_own_user(stream: &UnixStream) -> bool {
    let own = nix::unistd::geteuid().as_raw();
    stream
        .peer_cred()
        .is_ok_and(|client| client.uid() == own || client.uid() == 0)
}

/// Answers requests until the client closes the connection or the node stops.
async fn serve(shared: Arc<Shared>, stream: UnixStream) -> io::Result<()> {
    let mut session = OperatorSession::new(Arc::clone(&shared));
    let (reader, mut writer) = stream.into_split();
    let mut reader = BufReader::new(reader);
    loop {
        let mut line = String::new();
        let mut limited = (&mut reader).take(REQUEST_BYTES_MAX as u64);
        let reading = timeout(REQUEST_MAX, limited.read_line(&mut line));
        let read = shared.stop.run_until_cancelled(reading).await;
        if read.unwrap_or(Ok(Ok(0)))?? == 0 {
            return Ok(());
        }
        let answering = async {
            writer
                .write_all(&answer(&shared, &mut session, &line).await?)
                .await
        };
        timeout(REQUEST_MAX, answering).await??;
    }
}

async fn answer(
    shared: &Arc<Shared>,
    session: &mut OperatorSession,
    line: &str,
) -> io::Result<Vec<u8>> {
    if !line.starts_with(r#"{"control":"#) {
        let answer = dispatch::handle_at_shell(shared, line).await;
        return Ok(answer.frames.iter().flat_map(Response::encode).collect());
    }
    let mut bytes = serde_json::to_vec(&dispatch::handle_operator_line(session, line).await)?;
    bytes.push(b'\n');
    Ok(bytes)
}
