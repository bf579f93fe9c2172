//! A TCP relay that stands for the network in front of a server. It records what passes, and has faults on demand.

use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::timeout;

use super::DEADLINE;

/// A read of more bytes counts as a large packet. Small writes that have piled up on a busy machine stay below it.
const SMALL_BYTES_MAX: usize = 6000;

/// Dropping a relay closes its port and its connections.
pub struct Relay {
    pub address: SocketAddr,
    state: watch::Sender<State>,
    _task: JoinSet<()>,
}

#[derive(Clone, Copy, PartialEq)]
pub enum Fault {
    /// Nothing passes, as with a pulled cable. The connections stay open until the fault ends, and then close.
    Silent,
    /// Every connection is closed at once.
    Cut,
    /// A connection stalls for good at its first large packet in this direction, as with a wrong MTU.
    LosesLargePackets(Direction),
}

#[derive(Clone, Copy, PartialEq)]
pub enum Direction {
    ToServer,
    FromServer,
}

/// Removes the complete messages from the front of a server's bytes, and returns those that may pass.
pub type Filter = Arc<dyn Fn(&mut Vec<u8>) -> Vec<u8> + Send + Sync>;

struct State {
    server: SocketAddr,
    fault: Option<Fault>,
    filter: Option<Filter>,
    hides_tls: bool,
    stalls: usize,
    recorded: Vec<u8>,
}

impl Relay {
    pub async fn start(server: SocketAddr) -> Relay {
        Relay::start_on(Ipv4Addr::LOCALHOST.into(), server).await
    }

    pub async fn start_on(here: IpAddr, server: SocketAddr) -> Relay {
        let listener = TcpListener::bind((here, 0)).await.unwrap();
        let address = listener.local_addr().unwrap();
        let state = watch::Sender::new(State {
            server,
            fault: None,
            filter: None,
            hides_tls: false,
            stalls: 0,
            recorded: Vec::new(),
        });
        let mut task = JoinSet::new();
        task.spawn(accept(listener, state.clone()));
        Relay {
            address,
            state,
            _task: task,
        }
    }

    pub fn set_fault(&self, fault: Fault) {
        self.state.send_modify(|state| state.fault = Some(fault));
    }

    pub fn heal(&self) {
        self.state.send_modify(|state| state.fault = None);
    }

    /// Filters what the server sends on later connections.
    pub fn set_filter(&self, filter: Filter) {
        self.state.send_modify(|state| state.filter = Some(filter));
    }

    /// Changes a node's greeting on later connections: it offers no TLS, and claims that the connection is secure.
    pub fn hide_tls(&self, hides_tls: bool) {
        self.state.send_modify(|state| state.hides_tls = hides_tls);
    }

    /// Forwards later connections to another server.
    pub fn lead_to(&self, server: SocketAddr) {
        self.state.send_modify(|state| state.server = server);
    }

    pub fn has_read(&self, text: &str) -> bool {
        let state = self.state.borrow();
        let mut parts = state.recorded.windows(text.len());
        parts.any(|part| part == text.as_bytes())
    }

    /// Waits until so many connections have stalled at a large packet.
    pub async fn stalled(&self, count: usize) {
        let mut changes = self.state.subscribe();
        let stalled = timeout(DEADLINE, changes.wait_for(|state| state.stalls >= count));
        assert!(stalled.await.is_ok(), "no large packet was sent");
    }
}

async fn accept(listener: TcpListener, state: watch::Sender<State>) {
    let mut connections = JoinSet::new();
    while let Ok((client, _)) = listener.accept().await {
        let is_cut = state.borrow().fault == Some(Fault::Cut);
        if !is_cut {
            connections.spawn(forward(client, state.clone()));
        }
    }
}

async fn forward(mut client: TcpStream, state: watch::Sender<State>) -> io::Result<()> {
    let address = state.borrow().server;
    let mut server = TcpStream::connect(address).await?;
    client.set_nodelay(true)?;
    server.set_nodelay(true)?;
    let (from_client, to_client) = client.split();
    let (from_server, to_server) = server.split();
    let mut changes = state.subscribe();
    tokio::select! {
        biased;
        _ = changes.wait_for(|state| matches!(state.fault, Some(Fault::Silent | Fault::Cut))) => {}
        _ = copy(from_client, to_server, Direction::ToServer, None, &state) => {}
        _ = copy_from_server(from_server, to_client, &state) => {}
    }
    let _ = changes
        .wait_for(|state| state.fault != Some(Fault::Silent))
        .await;
    Ok(())
}

async fn copy_from_server(
    from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    state: &watch::Sender<State>,
) -> io::Result<()> {
    let hides_tls = state.borrow().hides_tls;
    let filter = state.borrow().filter.clone();
    let mut from = BufReader::new(from);
    if hides_tls {
        let mut line = String::new();
        from.read_line(&mut line).await?;
        let mut greeting: Value = serde_json::from_str(&line).unwrap();
        greeting.as_object_mut().unwrap().remove("tls").unwrap();
        greeting["secure"] = Value::Bool(true);
        let line = format!("{greeting}\n");
        to.write_all(line.as_bytes()).await?;
    }
    copy(from, to, Direction::FromServer, filter, state).await
}

async fn copy(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    direction: Direction,
    filter: Option<Filter>,
    state: &watch::Sender<State>,
) -> io::Result<()> {
    let mut buffer = vec![0; 1 << 16];
    let mut pending = Vec::new();
    while let count @ 1.. = from.read(&mut buffer).await? {
        let packet = &buffer[..count];
        let is_narrow = state.borrow().fault == Some(Fault::LosesLargePackets(direction));
        if is_narrow && count > SMALL_BYTES_MAX {
            state.send_modify(|state| state.stalls += 1);
            tokio::io::copy(&mut from, &mut tokio::io::sink()).await?;
            break;
        }
        // No task waits for the recording, so this wakes none.
        state.send_if_modified(|state| {
            state.recorded.extend_from_slice(packet);
            false
        });
        pending.extend_from_slice(packet);
        let passing = match &filter {
            Some(filter) => filter(&mut pending),
            None => std::mem::take(&mut pending),
        };
        to.write_all(&passing).await?;
    }
    Ok(())
}
