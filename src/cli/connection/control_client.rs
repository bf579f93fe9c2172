//! A connection to the control socket in the data folder of a node that runs on this machine.

use std::io;
use std::path::PathBuf;
use std::time::Duration;

use chat_common::socket_path::SocketPath;
use chat_node::CONTROL_SOCKET;
use chat_protocol::checkup::Checkup;
use chat_protocol::control::{ControlAnswer, ControlRequest, TypedControl, request};
use chat_protocol::version::check_server;
use chat_protocol::{ClientFrame, ErrorCode, ServerFrame};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::UnixStream;
use tokio::time::timeout;

use super::asking::Ask;
use super::target::operator_folder;
use crate::cli::local_nodes;
use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::settings::dirs;

/// A running node gives up a request after a minute, so only a frozen one takes this long.
const ANSWER_WAIT: Duration = Duration::from_secs(65);

/// Nodes before 0.7.0 and later ones do not link, so restarting one node at a time would split the chat.
pub(crate) const UPGRADE_ALL_AT_ONCE: &str = "stop the nodes on all machines before you start a new one: see \"Upgrade from an earlier version\" in VERSIONS.md";

const BEFORE_ADVICE: &str = ". For that, ";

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
        let checkup = self.control(request::Checkup {}).await?;
        check_server(&checkup.stats.server).map_err(too_old)?;
        Ok(*checkup)
    }

    pub(super) async fn exchange_control(
        &mut self,
        request: ControlRequest,
    ) -> Result<ControlAnswer, ExitError> {
        let mut line = serde_json::to_vec(&request).map_err(failure)?;
        line.push(b'\n');
        let answer = ControlAnswer::decode(&self.exchange_lines(&line).await?);
        if answer.is_err() {
            self.refuse_too_old().await?;
        }
        answer.map_err(failure)
    }

    /// The control socket has no greeting. So the command asks for the node's version once the node has not understood
    /// a request, or the command not its answer.
    async fn refuse_too_old(&mut self) -> Result<(), ExitError> {
        let checkup = self.exchange_lines(b"{\"control\":\"checkup\"}\n").await?;
        let checkup: serde_json::Value = serde_json::from_str(&checkup).unwrap_or_default();
        let server = checkup["stats"]["server"].as_str();
        server.map_or(Ok(()), check_server).map_err(too_old)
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
        let answer = ServerFrame::decode(&self.exchange_lines(&request.encode(None)).await?);
        let is_understood = match &answer {
            Ok(ServerFrame::Error(error)) => {
                !matches!(error.code, ErrorCode::UnknownType | ErrorCode::BadFrame)
            }
            other => other.is_ok(),
        };
        if !is_understood {
            self.refuse_too_old().await?;
        }
        answer.map_err(failure)
    }
}

fn too_old(sentence: String) -> ExitError {
    failure(format!("{sentence}{BEFORE_ADVICE}{UPGRADE_ALL_AT_ONCE}"))
}

/// If a command has failed because the node is too old, returns the sentence that says so, without the advice.
pub(crate) fn too_old_sentence(reason: &str) -> Option<&str> {
    reason
        .strip_suffix(UPGRADE_ALL_AT_ONCE)?
        .strip_suffix(BEFORE_ADVICE)
}

pub(crate) fn no_answer(within: Duration) -> String {
    format!(
        "the node has not answered within {} s: it is frozen or overloaded",
        within.as_secs()
    )
}

#[cfg(test)]
mod tests {
    use chat_protocol::request;

    use super::*;

    /// Returns the client of a node that gives these answers in turn.
    async fn client_with_answers(answers: &[&str]) -> (ControlClient, UnixStream) {
        let (client, mut node) = UnixStream::pair().unwrap();
        let lines = answers.join("\n") + "\n";
        node.write_all(lines.as_bytes()).await.unwrap();
        (ControlClient(BufReader::new(client)), node)
    }

    #[tokio::test]
    async fn a_node_that_does_not_understand_a_request_is_refused_only_below_the_floor() {
        let checkup =
            |server| format!(r#"{{"control":"checkup","stats":{{"server":"{server}"}}}}"#);
        for (name, code) in [
            ("unknown_type", ErrorCode::UnknownType),
            ("bad_frame", ErrorCode::BadFrame),
        ] {
            let error = format!(r#"{{"type":"error","code":"{name}","message":"no"}}"#);

            let (mut client, _node) = client_with_answers(&[&error, &checkup("chat/0.0.9")]).await;
            let Err(ExitError::Failed(reason)) = client.ask(request::Team {}).await else {
                panic!("the node is not refused");
            };
            let sentence = check_server("chat/0.0.9").unwrap_err();
            assert_eq!(too_old_sentence(&reason), Some(sentence.as_str()));

            let (mut client, _node) = client_with_answers(&[&error, &checkup("chat/0.7.0")]).await;
            let refusal = client.ask(request::Team {}).await.unwrap().unwrap_err();
            assert_eq!(refusal.code, code);
        }
    }
}
