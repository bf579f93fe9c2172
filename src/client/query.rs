//! Asks one node for its greeting or its statistics, without a session.

use std::time::Duration;

use chat_common::dial;
use chat_protocol::limits::SERVER_LINE_BYTES_MAX;
use chat_protocol::requests::{AnyFrame, AnyRequest, ExtensionBody, ExtensionRequest};
use chat_protocol::server::Connect;
use chat_protocol::stats::Stats;
use chat_protocol::{ClientFrame, Request, ServerFrame};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::time::timeout;

use super::bridge_stream;
use super::connection::describe_io_error;
use super::node_stream::{Reader, Writer};

/// Maximum time for a node to respond.
pub const QUERY_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Debug, thiserror::Error)]
pub enum QueryError {
    #[error("{}", describe_io_error(.0))]
    Connect(#[from] std::io::Error),
    #[error("the program there is not a chat node")]
    NotANode,
    #[error("no answer within {} s", QUERY_TIMEOUT.as_secs())]
    Timeout,
}

type NodeReader = BufReader<Reader>;

/// Connects and returns the node's greeting.
///
/// # Errors
/// If nothing listens at `address`, if it is not a chat node, or if it does not respond in time.
pub async fn greeting(address: &str) -> Result<Connect, QueryError> {
    let greeting = async { open(address).await.map(|(_, _, connect)| connect) };
    timeout(QUERY_TIMEOUT, greeting)
        .await
        .unwrap_or(Err(QueryError::Timeout))
}

/// Returns the statistics that a node gives to anyone.
///
/// # Errors
/// If nothing listens at `address`, if it is not a chat node, or if it does not respond in time.
pub async fn stats(address: &str) -> Result<Stats, QueryError> {
    let question = async {
        let (mut reader, mut writer, _) = open(address).await?;
        let frame = ClientFrame::Stats {
            every: None,
            node: None,
        };
        let request = Request { re: None, frame };
        writer.write_all(&request.encode()).await?;
        loop {
            match read_frame(&mut reader).await? {
                ServerFrame::Stats(stats) => return Ok(*stats),
                ServerFrame::Error(_) | ServerFrame::Disconnect(_) => {
                    return Err(QueryError::NotANode);
                }
                _ => {}
            }
        }
    };
    timeout(QUERY_TIMEOUT, question)
        .await
        .unwrap_or(Err(QueryError::Timeout))
}

/// Returns a node's answer to a request that anybody may send; `None` if it gives none in time, or is too old.
pub async fn ask(
    address: &str,
    request: ExtensionRequest,
    within: Duration,
) -> Option<ExtensionBody> {
    let question = async {
        let (mut reader, mut writer, _) = open(address).await.ok()?;
        writer
            .write_all(&AnyRequest::Extension(request).encode(None))
            .await
            .ok()?;
        match AnyFrame::decode(&read_line(&mut reader).await.ok()?) {
            Ok(AnyFrame::Extension(frame)) => Some(frame.body),
            Ok(AnyFrame::Released(_)) | Err(_) => None,
        }
    };
    timeout(within, question).await.ok().flatten()
}

async fn open(address: &str) -> Result<(NodeReader, Writer, Connect), QueryError> {
    let (reader, writer): (Reader, Writer) = if bridge_stream::is_bridge(address) {
        let bridge = bridge_stream::connect(address).await?;
        (bridge.reader, bridge.writer)
    } else {
        let (reader, writer) = dial::connect(address).await?.into_split();
        (Box::new(reader), Box::new(writer))
    };
    let mut reader = BufReader::new(reader);
    match read_frame(&mut reader).await? {
        ServerFrame::Connect(connect) => Ok((reader, writer, connect)),
        _ => Err(QueryError::NotANode),
    }
}

async fn read_frame(stream: &mut NodeReader) -> Result<ServerFrame, QueryError> {
    ServerFrame::decode(&read_line(stream).await?).map_err(|_| QueryError::NotANode)
}

async fn read_line(stream: &mut NodeReader) -> Result<String, QueryError> {
    let mut line = Vec::new();
    let mut limited = stream.take(SERVER_LINE_BYTES_MAX as u64);
    limited.read_until(b'\n', &mut line).await?;
    String::from_utf8(line).map_err(|_| QueryError::NotANode)
}
