//! A connection to the control socket in the data folder of a node that runs on this machine.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use chat_client::query::{self, QueryError};
use chat_common::socket_path::SocketPath;
use chat_node::CONTROL_SOCKET;
use chat_protocol::checkup::Checkup;
use chat_protocol::control::{ControlAnswer, ControlRequest, TypedControl, request};
use chat_protocol::{ClientFrame, ServerFrame};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::UnixStream;
use tokio::time::timeout;

use crate::cli::discovery::local_nodes;
use crate::cli::discovery::target::operator_folder;
use crate::cli::process::asking::Ask;
use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::settings::dirs;

/// A running node gives up a request after a minute, so only a frozen one takes this long.
const ANSWER_WAIT: Duration = Duration::from_secs(65);

/// A node on this machine greets at once, unless it is frozen. The request then reports that.
const GREETING_WAIT: Duration = Duration::from_millis(500);

pub(crate) struct ControlClient(BufReader<UnixStream>);

impl ControlClient {
    /// Connects to the node with the data folder `data`, or by default to a running node on this machine. The node closes
    /// a connection that is silent for a minute.
    pub(crate) async fn connect(data: Option<&PathBuf>) -> Result<ControlClient, ExitError> {
        let folder = operator_folder(data)?;
        let shown = folder.display();
        let explain = |error: io::Error| match error.kind() {
            io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused
                if folder.starts_with(dirs::SERVICE_DIR) =>
            {
                failure(local_nodes::no_node_message())
            }
            io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused => {
                failure(format!("no node runs with the data folder {shown}"))
            }
            _ => failure(format!("cannot reach the node in {shown}: {error}")),
        };
        let socket = SocketPath::new(&folder, CONTROL_SOCKET).map_err(explain)?;
        let stream = UnixStream::connect(socket.as_path())
            .await
            .map_err(explain)?;
        check_version(&folder).await?;
        Ok(ControlClient(BufReader::new(stream)))
    }

    /// Sends a request that is not in the client protocol, and returns its row's answer. A refusal becomes an error.
    pub(crate) async fn control<R: TypedControl>(
        &mut self,
        request: R,
    ) -> Result<R::Answer, ExitError> {
        let answer = self.exchange_control(request.into()).await?;
        answer.into_answer().map_err(failure)
    }

    pub(crate) async fn checkup(&mut self) -> Result<Checkup, ExitError> {
        Ok(*self.control(request::Checkup {}).await?)
    }

    pub(super) async fn exchange_control(
        &mut self,
        request: ControlRequest,
    ) -> Result<ControlAnswer, ExitError> {
        let mut line = serde_json::to_vec(&request).map_err(failure)?;
        line.push(b'\n');
        ControlAnswer::decode(&self.exchange_lines(&line).await?).map_err(failure)
    }

    async fn exchange_lines(&mut self, request: &[u8]) -> Result<String, ExitError> {
        let mut line = String::new();
        let exchanging = async {
            self.0.write_all(request).await?;
            self.0.read_line(&mut line).await
        };
        match timeout(ANSWER_WAIT, exchanging).await {
            Ok(Ok(1..)) => Ok(line),
            Ok(Ok(0) | Err(_)) => Err(failure(
                "the node has closed the connection without an answer; it may still run the command",
            )),
            Err(_) => Err(failure(format!(
                "{}; it may still run the command when it recovers",
                no_answer(ANSWER_WAIT)
            ))),
        }
    }
}

impl Ask for ControlClient {
    async fn exchange(&mut self, request: ClientFrame) -> Result<ServerFrame, ExitError> {
        ServerFrame::decode(&self.exchange_lines(&request.encode(None)).await?).map_err(failure)
    }
}

/// Refuses a node that is too old. The control socket has no greeting, so this reads that of the node's client port.
async fn check_version(folder: &Path) -> Result<(), ExitError> {
    // A command may connect many times.
    static IS_CHECKED: AtomicBool = AtomicBool::new(false);
    if IS_CHECKED.swap(true, Ordering::Relaxed) {
        return Ok(());
    }
    let folder = folder.canonicalize().unwrap_or_default();
    let mut nodes = local_nodes::registered_nodes().into_iter();
    let Some(node) = nodes.find(|node| node.data == folder) else {
        return Ok(());
    };
    match timeout(GREETING_WAIT, query::greeting(&node.address)).await {
        Ok(Err(error @ QueryError::TooOld(_))) => Err(failure(error)),
        _ => Ok(()),
    }
}

pub(crate) fn no_answer(within: Duration) -> String {
    format!(
        "the node has not answered within {} s: it is frozen or overloaded",
        within.as_secs()
    )
}
