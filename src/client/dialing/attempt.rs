//! One attempt at one machine: connects, reads the greeting, and asks how fit the server is. It sends no secret.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use chat_common::starttls;
use chat_protocol::health::Fitness;
use chat_protocol::limits::{PROTOCOL_VERSION, SERVER_LINE_BYTES_MAX};
use chat_protocol::requests::{Answer, TypedRequest};
use chat_protocol::version::check_server;
use chat_protocol::{ServerFrame, request};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::{Candidate, Progress, Purpose, Route};
use crate::bridge_stream::{self, is_bridge};
use crate::machine::DIAL_TIMEOUT_MS;
use crate::node_stream::{Expectations, NodeStream};
use crate::ssh_bridge::SshBridge;

/// An attempt fails after this time without a byte from the server.
const SILENCE_MAX: Duration = Duration::from_millis(DIAL_TIMEOUT_MS);

pub(crate) async fn at(
    route: Route,
    expected: &Expectations,
    purpose: Purpose,
) -> io::Result<Candidate> {
    let address = &expected.address;
    let progress = Progress::new();
    let socket = open_socket(route.peer).await?;
    let opening = async {
        let stream = if is_bridge(address) {
            bridge_stream::connect(expected, socket, &progress).await?
        } else if !expected.wants_proof
            && (purpose == Purpose::Query || starttls::is_local(&socket))
        {
            NodeStream::plain(socket, Vec::new(), &progress)
        } else {
            NodeStream::secure(socket, expected.clone(), &progress).await?
        };
        examine(address, Some(route), stream, purpose).await
    };
    let opened = progress.unless_silent(SILENCE_MAX, opening).await;
    opened.ok_or_else(|| silent(address))?
}

pub(super) async fn at_ssh_bridge(
    bridge: &SshBridge,
    address: &str,
    purpose: Purpose,
) -> io::Result<Candidate> {
    let opening = async { examine(address, None, bridge.connect().await?, purpose).await };
    timeout(SILENCE_MAX, opening)
        .await
        .map_err(|_| silent(address))?
}

pub(crate) async fn open_socket(peer: SocketAddr) -> io::Result<TcpStream> {
    let too_late = |_| {
        io::Error::new(
            io::ErrorKind::TimedOut,
            "no answer to the attempt to connect",
        )
    };
    let socket = timeout(SILENCE_MAX, TcpStream::connect(peer))
        .await
        .map_err(too_late)??;
    // This turns off Nagle's algorithm, because small lines must not wait for more data.
    let _ = socket.set_nodelay(true);
    Ok(socket)
}

/// Returns the error for a server whose machine has accepted the connection.
pub(crate) fn silent(address: &str) -> io::Error {
    let text = if is_bridge(address) {
        "the server accepts connections, but does not answer"
    } else {
        "the program there does not answer like a chat node"
    };
    io::Error::new(io::ErrorKind::TimedOut, text)
}

async fn examine(
    address: &str,
    route: Option<Route>,
    mut stream: NodeStream,
    purpose: Purpose,
) -> io::Result<Candidate> {
    let first_line = read_line(&mut stream).await?;
    let mut server = Candidate {
        address: address.to_owned(),
        route,
        stream,
        chat: None,
        fitness: Fitness::NoNode,
        listed_nodes: Vec::new(),
    };
    if let Ok(ServerFrame::Connect(greeting)) =
        ServerFrame::decode(&String::from_utf8_lossy(&first_line))
        && greeting.protocol == PROTOCOL_VERSION
    {
        check_server(&greeting.server).map_err(|why| io::Error::other(super::TooOld(why)))?;
        // Anybody can name a key. Only a node on this machine need not prove it.
        let named = greeting.tls.clone().filter(|_| server.stream.is_private);
        server.chat = if is_bridge(address) {
            Some(address.to_owned())
        } else {
            server.stream.key.clone().or(named)
        };
        // A bridge without a node names none.
        if !greeting.node.is_empty() {
            server.fitness = Fitness::Fit;
        }
        if purpose == Purpose::SessionWithoutChoice && server.fitness == Fitness::Fit {
            send(&mut server, request::Fitness {}).await?;
        } else if purpose != Purpose::Query {
            ask(&mut server, request::Fitness {}).await?;
        }
        if purpose == Purpose::Session && server.fitness != Fitness::Fit && !is_bridge(address) {
            server.listed_nodes = ask_nodes(&mut server).await?;
        }
    }
    server.stream.received.splice(..0, first_line);
    Ok(server)
}

async fn ask_nodes(server: &mut Candidate) -> io::Result<Vec<String>> {
    let every = None;
    let node = None;
    let Some(stats) = ask(server, request::Stats { every, node }).await? else {
        return Ok(Vec::new());
    };
    let others = stats.nodes.iter().filter(|node| node.name != stats.node);
    Ok(others.map(|node| node.address.clone()).collect())
}

/// Returns the answer, or `None` after a refusal. Notes each `fitness` frame that it reads.
async fn ask<R: TypedRequest>(server: &mut Candidate, request: R) -> io::Result<Option<R::Answer>> {
    send(server, request).await?;
    loop {
        let line = read_line(&mut server.stream).await?;
        let Ok(frame) = ServerFrame::decode(&String::from_utf8_lossy(&line)) else {
            continue;
        };
        match frame {
            ServerFrame::Disconnect(said) => return Err(io::Error::other(said.message)),
            ServerFrame::Error(_) => return Ok(None),
            ServerFrame::Fitness { state } => server.fitness = state,
            _ => {}
        }
        if let Some(answer) = R::Answer::from_frame(frame) {
            return Ok(Some(answer));
        }
    }
}

async fn send(server: &mut Candidate, request: impl TypedRequest) -> io::Result<()> {
    let line = request.into().encode(None);
    server.stream.writer.write_all(&line).await?;
    server.stream.writer.flush().await
}

async fn read_line(stream: &mut NodeStream) -> io::Result<Vec<u8>> {
    let received = &mut stream.received;
    let mut searched = 0;
    loop {
        if let Some(end) = received[searched..].iter().position(|byte| *byte == b'\n') {
            return Ok(received.drain(..=searched + end).collect());
        }
        searched = received.len();
        if searched > SERVER_LINE_BYTES_MAX {
            return Err(io::Error::new(
                io::ErrorKind::InvalidData,
                "the program there is not a chat node",
            ));
        }
        if stream.reader.read_buf(received).await? == 0 {
            return Err(io::Error::new(
                io::ErrorKind::UnexpectedEof,
                "the node closed the connection",
            ));
        }
    }
}
