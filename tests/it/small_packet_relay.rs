//! A relay that acts like a network with a wrong MTU: a connection stalls for good at its first large packet.

use std::io;

use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::time::timeout;

use crate::support::DEADLINE;

/// A read of more bytes counts as a large packet. Small writes that have piled up on a busy machine stay below it.
const SMALL_BYTES_MAX: usize = 6000;

#[derive(Clone, Copy, PartialEq)]
pub enum Direction {
    ToServer,
    FromServer,
}

pub struct SmallPacketRelay {
    pub address: String,
    state: watch::Sender<State>,
}

struct State {
    narrow: Option<Direction>,
    stalls: usize,
}

impl SmallPacketRelay {
    /// Loses the large packets in one direction.
    pub async fn start(server: &str, narrow: Direction) -> SmallPacketRelay {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let (narrow, stalls) = (Some(narrow), 0);
        let state = watch::Sender::new(State { narrow, stalls });
        let (server, shared) = (server.to_owned(), state.clone());
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                tokio::spawn(relay(client, server.clone(), shared.clone()));
            }
        });
        SmallPacketRelay { address, state }
    }

    /// Waits until so many connections have stalled.
    pub async fn stalled(&self, count: usize) {
        let mut state = self.state.subscribe();
        let stalled = timeout(DEADLINE, state.wait_for(|it| it.stalls >= count));
        assert!(stalled.await.is_ok(), "no large packet was sent");
    }

    pub fn heal(&self) {
        self.state.send_modify(|it| it.narrow = None);
    }
}

async fn relay(
    mut client: TcpStream,
    server: String,
    state: watch::Sender<State>,
) -> io::Result<()> {
    let mut server = TcpStream::connect(server).await?;
    let ((from_client, to_client), (from_server, to_server)) = (client.split(), server.split());
    tokio::select! {
        ended = copy(from_client, to_server, Direction::ToServer, &state) => ended,
        ended = copy(from_server, to_client, Direction::FromServer, &state) => ended,
    }
}

async fn copy(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    direction: Direction,
    state: &watch::Sender<State>,
) -> io::Result<()> {
    let mut packet = vec![0; 1 << 16];
    while let bytes @ 1.. = from.read(&mut packet).await? {
        if bytes > SMALL_BYTES_MAX && state.borrow().narrow == Some(direction) {
            state.send_modify(|it| it.stalls += 1);
            return tokio::io::copy(&mut from, &mut tokio::io::sink())
                .await
                .map(drop);
        }
        to.write_all(&packet[..bytes]).await?;
    }
    Ok(())
}
