//! Asks one node for its greeting or its statistics, without a session.

use std::io::{Cursor, ErrorKind};
use std::time::Duration;

use chat_protocol::limits::SERVER_LINE_BYTES_MAX;
use chat_protocol::requests::{TypedRequest, decode_answer};
use chat_protocol::server::Connect;
use chat_protocol::stats::Stats;
use chat_protocol::{ClientFrame, ServerFrame};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::time::timeout;

use super::bridge_stream::{NO_NODE, is_bridge};
use super::connection::describe_io_error;
pub use super::dialing::Route;
use super::dialing::{self, Purpose, attempt};
use super::keyring::Server;
use super::node_stream::{Expectations, Reader, Writer};

/// Maximum time for a node to respond.
pub const QUERY_TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum QueryError {
    #[error("{}", describe_io_error(.0))]
    Connect(#[from] std::io::Error),
    #[error("the program there is not a chat node")]
    NotANode,
    /// Holds the sentence of [`check_server`](chat_protocol::version::check_server).
    #[error("{0}")]
    TooOld(String),
    #[error("no answer within {} s", QUERY_TIMEOUT.as_secs())]
    Timeout,
}

type NodeReader = BufReader<Reader>;

/// A connection on which answers are still to come.
pub struct Answers {
    reader: NodeReader,
    /// Dropping it would end the connection.
    _writer: Writer,
}

impl Answers {
    /// Returns the next answer, which is that to an `R`; `None` if it is a refusal, or does not come in time.
    pub async fn next<R: TypedRequest>(&mut self, within: Duration) -> Option<R::Answer> {
        let line = timeout(within, read_line(&mut self.reader)).await;
        decode_answer(&line.ok()?.ok()?).ok()
    }
}

/// Connects and returns the node's greeting.
///
/// # Errors
/// If nothing listens at `address`, if it is not a chat node or is too old, or if it does not respond in time.
pub async fn greeting(address: &str) -> Result<Connect, QueryError> {
    read_greeting(address, None).await
}

/// Like [`greeting`], at one of the address's [`machines`].
pub async fn greeting_at(address: &str, machine: &Route) -> Result<Connect, QueryError> {
    read_greeting(address, Some(machine)).await
}

/// Asks the server to prove which chat it belongs to. Returns `None` if it does not answer in time.
pub async fn identify(address: &str, within: Duration) -> Option<Server> {
    let expected = Expectations {
        wants_proof: true,
        ..Expectations::none(address)
    };
    let found = timeout(within, dialing::fittest_at(&expected, Purpose::Query))
        .await
        .ok()?
        .ok()?;
    Some(Server {
        address: found.address,
        keys: found.stream.proved_keys,
    })
}

/// Returns the machines behind a node's `host:port` or a bridge's URL.
pub async fn machines(address: &str) -> Result<Vec<Route>, QueryError> {
    Ok(Route::all(&dialing::resolve(address).await?))
}

async fn read_greeting(address: &str, machine: Option<&Route>) -> Result<Connect, QueryError> {
    let greeting = async { open(address, machine).await.map(|(_, _, connect)| connect) };
    timeout(QUERY_TIMEOUT, greeting)
        .await
        .unwrap_or(Err(QueryError::Timeout))
}

/// Returns the statistics that a node gives to anyone.
///
/// # Errors
/// If nothing listens at `address`, if it is not a chat node or is too old, or if it does not respond in time.
pub async fn stats(address: &str) -> Result<Stats, QueryError> {
    Ok(stats_before(address, Vec::new()).await?.0)
}

/// Like [`stats`], and sends more requests together with that one. Their answers follow in order.
pub async fn stats_before(
    address: &str,
    requests: Vec<ClientFrame>,
) -> Result<(Stats, Answers), QueryError> {
    let (reader, mut writer, greeting) = open(address, None).await?;
    if greeting.node.is_empty() {
        return Err(std::io::Error::other(NO_NODE).into());
    }
    let question = async {
        let stats = ClientFrame::Stats {
            every: None,
            node: None,
        };
        let requests = std::iter::once(stats).chain(requests);
        let lines = Vec::from_iter(requests.flat_map(|request| request.encode(None)));
        writer.write_all(&lines).await?;
        let mut answers = Answers {
            reader,
            _writer: writer,
        };
        loop {
            match read_frame(&mut answers.reader).await? {
                ServerFrame::Stats(stats) => return Ok((*stats, answers)),
                ServerFrame::Error(error) if error.code.is_passing() => {
                    return Err(std::io::Error::other(error.message).into());
                }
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

/// Returns a node's answer to a request that anybody may send; `None` if it gives none in time.
pub async fn ask<R: TypedRequest>(
    address: &str,
    request: R,
    within: Duration,
) -> Option<R::Answer> {
    ask_at(address, None, request, within).await
}

/// Like [`ask`]. Without a `machine`, any of the address's machines may answer.
pub async fn ask_at<R: TypedRequest>(
    address: &str,
    machine: Option<&Route>,
    request: R,
    within: Duration,
) -> Option<R::Answer> {
    let question = async {
        let (mut reader, mut writer, _) = open(address, machine).await.ok()?;
        writer.write_all(&request.into().encode(None)).await.ok()?;
        decode_answer(&read_line(&mut reader).await.ok()?).ok()
    };
    timeout(within, question).await.ok().flatten()
}

async fn open(
    address: &str,
    machine: Option<&Route>,
) -> Result<(NodeReader, Writer, Connect), QueryError> {
    let expected = Expectations::none(address);
    let found = match machine {
        Some(route) => attempt::at(route.clone(), &expected, Purpose::Query).await,
        None => dialing::fittest_at(&expected, Purpose::Query).await,
    };
    let server = found.map_err(|error| match error.kind() {
        ErrorKind::TimedOut => QueryError::Timeout,
        ErrorKind::InvalidData | ErrorKind::UnexpectedEof if !is_bridge(address) => {
            QueryError::NotANode
        }
        _ if dialing::is_too_old(&error) => QueryError::TooOld(error.to_string()),
        _ => error.into(),
    })?;
    if let Some(route) = server
        .route
        .filter(|_| machine.is_none() && server.fitness.stores())
    {
        route.host.worked(route.peer);
    }
    let stream = server.stream.reader;
    let writer = server.stream.writer;
    let reader: Reader = Box::new(Cursor::new(server.stream.received).chain(stream));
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
