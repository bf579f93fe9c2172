//! Binds the peer port and accepts links from other nodes.

use std::io;
use std::net::SocketAddr;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use chat_common::listen;
use chat_common::spawn::SpawnBoxed;
use tokio::net::TcpListener;
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tracing::Instrument;

use super::LinksState;
use super::handshake::{self, LinkDirection};
use super::link;
use crate::config::PeerPort;

/// The ports on which nodes of one machine look for each other.
pub const SEARCHED_PORTS: RangeInclusive<u16> = 9990..=9999;

/// Maximum number of handshakes at the same time. The node closes new connections while it is at this limit.
const HANDSHAKES_MAX: usize = 64;

/// Binds the port. If the port is in use and `port.search` is set, binds the next free port below it, down to 9990.
///
/// # Errors
/// The system's error; `AddrInUse` if all ports are in use.
pub async fn bind_listener(port: PeerPort) -> io::Result<TcpListener> {
    let mut address = port.address;
    loop {
        match TcpListener::bind(address).await {
            Err(error)
                if error.kind() == io::ErrorKind::AddrInUse
                    && port.search
                    && address.port() > *SEARCHED_PORTS.start()
                    && SEARCHED_PORTS.contains(&address.port()) =>
            {
                address.set_port(address.port() - 1);
            }
            result => return result,
        }
    }
}

/// How long a connection may be watched for ending without a word, before its handshake begins.
const FIRST_BYTE_WAIT: Duration = Duration::from_millis(200);

/// Accepts connections until the node stops.
pub(super) async fn accept_all(shared: Arc<LinksState>, listener: TcpListener) {
    let handshakes = Arc::new(Semaphore::new(HANDSHAKES_MAX));
    listen::accept(listener, &shared.stop, |socket, from| {
        match handshakes.clone().try_acquire_owned() {
            Ok(permit) => {
                let task = accept_link(shared.clone(), socket, from, permit);
                shared
                    .tasks
                    .spawn_boxed(task.instrument(tracing::debug_span!("peer", %from)));
            }
            Err(_) => shared.report_refused(&from.ip().to_string(), "too many handshakes at once"),
        }
    })
    .await;
}

async fn accept_link(
    shared: Arc<LinksState>,
    socket: tokio::net::TcpStream,
    from: SocketAddr,
    permit: tokio::sync::OwnedSemaphorePermit,
) {
    // `chat machine add` and monitoring systems only look whether the port is open.
    if let Ok(Ok(0)) = timeout(FIRST_BYTE_WAIT, socket.peek(&mut [0])).await {
        return;
    }
    match handshake::open(&shared, socket, LinkDirection::Accepted).await {
        Ok(opened) => {
            drop(permit);
            link::run(shared, opened).await;
        }
        // A node of another cluster on this machine has tried this port while it looked for its own cluster. The
        // dialing node logs the failed attempt, so no warning is needed here.
        Err(error) if shared.scans_ports && from.ip().is_loopback() && error.is_other_cluster() => {
            shared.refusals.links.inc();
            tracing::debug!(%from, "a node of another chat tried to connect");
        }
        Err(error) if error.is_refusal() => {
            shared.report_refused(&from.ip().to_string(), &error.with_advice());
        }
        // The remaining errors occur in normal operation, for example for a second link to the same node, or when this
        // node has dialed itself.
        Err(error) => tracing::debug!(%from, %error, "no link"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn any_port(search: bool) -> PeerPort {
        PeerPort {
            address: SocketAddr::from(([127, 0, 0, 1], 0)),
            search,
        }
    }

    #[tokio::test]
    async fn binding_a_taken_port_outside_the_searched_range_fails() {
        let taken = bind_listener(any_port(false)).await.unwrap();
        let address = taken.local_addr().unwrap();
        for search in [false, true] {
            // The port is outside the searched range, so `bind_listener` tries no lower one.
            let error = bind_listener(PeerPort { address, search })
                .await
                .unwrap_err();
            assert_eq!(error.kind(), io::ErrorKind::AddrInUse);
        }
    }
}
