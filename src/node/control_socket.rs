//! A Unix socket in the data folder, with which the person who runs the node manages users, for example with the
//! command `chat owner`. Requests on this socket need no password, because only the folder's owner can open it.
//!
//! A client sends one request as a line of JSON, and gets one line as the answer.

use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{UnixListener, UnixStream};
use tokio::time::timeout;

use super::dispatch::{Actor, administrate};
use super::shared::Shared;
use crate::protocol::decode::decode;
use crate::protocol::server::ErrorFrame;
use crate::protocol::{ClientFrame, ErrorCode, Refusal, ServerFrame};

/// The name of the socket's file in the node's data folder.
pub const FILE_NAME: &str = "control.sock";

/// Maximum number of bytes of a request.
const REQUEST_BYTES_MAX: u64 = 64 * 1024;

/// Maximum time for a client to send its request and get the answer.
const REQUEST_MAX: Duration = Duration::from_secs(10);

/// Opens the socket in the data folder. Replaces a socket file that an earlier run has left behind.
///
/// # Errors
/// The system's error, for example if the folder's path is too long for a socket.
pub fn bind(folder: &Path) -> io::Result<UnixListener> {
    let path = folder.join(FILE_NAME);
    if let Err(error) = std::fs::remove_file(&path)
        && error.kind() != io::ErrorKind::NotFound
    {
        return Err(error);
    }
    let listener = UnixListener::bind(&path)?;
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
        if let Ok((stream, _)) = accepted
            && is_own_user(&stream)
        {
            let answering = answer(Arc::clone(&shared), stream);
            shared.tasks.spawn(async move {
                if !matches!(timeout(REQUEST_MAX, answering).await, Ok(Ok(()))) {
                    tracing::debug!("a request on the control socket got no answer");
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

async fn answer(shared: Arc<Shared>, stream: UnixStream) -> io::Result<()> {
    let (reader, mut writer) = stream.into_split();
    let mut line = String::new();
    let mut reader = BufReader::new(reader.take(REQUEST_BYTES_MAX));
    reader.read_line(&mut line).await?;
    let frame = match decode(&line) {
        Ok(request) => match request.frame {
            ClientFrame::Account(asked) => {
                match administrate(&shared, &Actor::at_machine(), asked).await {
                    Ok(outcome) => outcome.into_frame(request.re),
                    Err(refusal) => ServerFrame::Error(ErrorFrame::new(request.re, refusal)),
                }
            }
            _ => {
                let message = "this socket takes requests about people only";
                let refusal = Refusal::new(ErrorCode::UnknownType, message);
                ServerFrame::Error(ErrorFrame::new(request.re, refusal))
            }
        },
        Err((re, refusal)) => ServerFrame::Error(ErrorFrame::new(re, refusal)),
    };
    writer.write_all(&frame.encode()).await
}
