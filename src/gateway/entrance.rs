//! The bridge's ports beside HTTP. Each accepts connections of another protocol, and opens the gateway's sessions for them.

use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex};

use chat_common::listen::{self, Counts};
use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::bridge::entrances::{EntranceFigures, EntranceKind};
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tracing::Instrument;

use super::Gateway;

/// The handles that the bridge gives to the server of one port.
#[derive(Debug)]
pub struct Entrance {
    pub gateway: Arc<Gateway>,
    /// Cancelled when the bridge begins to stop. Connections then have two seconds to say so to their clients.
    pub stop: CancellationToken,
    /// Cancelled when that time is over.
    pub abort: CancellationToken,
    /// The bridge waits for these tasks when it stops.
    pub tasks: TaskTracker,
    /// The bridge's open connections by address, on all its ports.
    pub open_per_address: Counts,
    pub port: Arc<OpenPort>,
}

/// A port on which the bridge listens, with the number of its sessions.
#[derive(Debug)]
pub struct OpenPort {
    kind: EntranceKind,
    address: SocketAddr,
    sessions: AtomicUsize,
}

/// The ports of all entrances of a bridge.
#[derive(Debug, Default)]
pub struct OpenPorts(Mutex<Vec<Arc<OpenPort>>>);

/// Counts as one session in the monitor and in `/metrics` until it is dropped.
#[derive(Debug)]
pub struct CountedSession(Arc<OpenPort>);

impl Entrance {
    /// Serves each connection in a task, until the bridge stops. A connection is closed at once if its address already
    /// has `per_address_max` in `counts`; loopback has no limit.
    pub fn accept<F>(
        self: &Arc<Self>,
        listener: TcpListener,
        (counts, per_address_max): (Counts, usize),
        serve: impl Fn(TcpStream, IpAddr) -> F + Send + 'static,
    ) where
        F: Future<Output = ()> + Send + 'static,
    {
        let entrance = Arc::clone(self);
        let kind = self.port.kind.name();
        let admit = move |stream, from: SocketAddr| {
            let address = from.ip().to_canonical();
            let max = if address.is_loopback() {
                usize::MAX
            } else {
                per_address_max
            };
            let Some(counted) = counts.enter(address, max) else {
                tracing::debug!(%address, kind, "an address has too many connections");
                return;
            };
            let span = tracing::debug_span!("connection", %address, kind);
            let served = Box::pin(serve(stream, address).instrument(span));
            let abort = entrance.abort.clone();
            entrance.tasks.spawn_boxed(async move {
                abort.run_until_cancelled(served).await;
                drop(counted);
            });
        };
        let stop = self.stop.clone();
        (self.tasks).spawn_boxed(async move { listen::accept(listener, &stop, admit).await });
        tracing::info!(address = %self.port.address, "serving {kind}");
    }

    pub fn count_session(&self) -> CountedSession {
        self.port.sessions.fetch_add(1, Relaxed);
        CountedSession(Arc::clone(&self.port))
    }
}

impl Drop for CountedSession {
    fn drop(&mut self) {
        self.0.sessions.fetch_sub(1, Relaxed);
    }
}

impl OpenPorts {
    pub fn add(&self, kind: EntranceKind, address: SocketAddr) -> Arc<OpenPort> {
        let port = Arc::new(OpenPort {
            kind,
            address,
            sessions: AtomicUsize::new(0),
        });
        lock(&self.0).push(Arc::clone(&port));
        port
    }

    pub fn figures(&self) -> Vec<EntranceFigures> {
        let figures = |port: &Arc<OpenPort>| EntranceFigures {
            kind: port.kind,
            address: port.address,
            sessions: port.sessions.load(Relaxed),
        };
        lock(&self.0).iter().map(figures).collect()
    }
}
