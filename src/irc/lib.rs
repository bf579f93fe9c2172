//! The bridge's IRC server. Each connection is one session of the gateway, like a browser's tab, so the node decides on
//! rights and limits, and the gateway changes nodes. `docs/IRC.md` is the manual.
//!
//! - [`mod@line`] is the grammar; [`names`], [`formatting`] and [`render`] convert names and texts.
//! - [`translator`] has the commands and the frames, without I/O. [`connection`] connects it to a socket.
//! - Connections share only [`frame_cache`] and [`roster`], to save time and memory, and [`receipts`].

mod capabilities;
mod connection;
pub mod formatting;
pub mod frame_cache;
pub mod line;
#[cfg(test)]
mod member_tests;
mod names;
mod output;
#[cfg(test)]
mod property_tests;
mod receipts;
mod render;
mod room;
mod roster;
#[cfg(test)]
mod test_client;
#[cfg(test)]
mod tests;
pub mod translator;

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use chat_common::spawn::SpawnBoxed;
use chat_gateway::entrance::Entrance;
use chat_gateway::switchboard::core::REQUEST_TIMEOUT;
use chat_gateway::switchboard::{LinkState, Switchboard, now};
use chat_protocol::limits::ADDRESS_WEB_CONNECTIONS_MAX;
use chat_protocol::server::CloseReason;
use tokio::io::AsyncWriteExt;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;

use self::connection::Socket;
use self::line::Line;
use self::translator::{Peer, Shared};

/// How long a client may take for the TLS handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// Maximum bytes of a TLS record. Some bots, such as Limnoria of 2023, read this much whenever the socket is readable, and
/// would leave the rest of a longer record unread.
const TLS_RECORD_BYTES: usize = 1024;

/// An IRC server, which may listen on several ports.
#[derive(Clone)]
pub struct Settings(Arc<Shared>);

impl Settings {
    /// `name` is the source of the server's own lines.
    pub fn new(name: String, public_url: Option<String>) -> Settings {
        Settings(Arc::new(Shared {
            server: name,
            public_url,
            started: now(),
            ..Shared::default()
        }))
    }
}

impl fmt::Debug for Settings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Settings").field(&self.0.server).finish()
    }
}

/// Serves one port until the bridge stops. With `tls`, each connection begins with a handshake.
pub fn serve(
    entrance: &Arc<Entrance>,
    listener: TcpListener,
    tls: Option<TlsAcceptor>,
    Settings(shared): Settings,
) {
    let limit = (
        entrance.open_per_address.clone(),
        ADDRESS_WEB_CONNECTIONS_MAX,
    );
    let watching = watch_link(
        Arc::clone(&entrance.gateway.switchboard),
        Arc::clone(&shared),
    );
    let stop = entrance.stop.clone();
    entrance
        .tasks
        .spawn_boxed(async move { stop.run_until_cancelled(watching).await });
    let tls = tls.map(with_small_records);
    let served = Arc::clone(entrance);
    entrance.accept(listener, limit, move |stream, address| {
        let entrance = Arc::clone(&served);
        let shared = Arc::clone(&shared);
        let tls = tls.clone();
        async move {
            let is_secure = tls.is_some() || address.is_loopback();
            let peer = Peer { address, is_secure };
            // The handshake is boxed, so that an open connection does not keep its memory.
            let socket = Box::pin(handshake(stream, tls)).await;
            if let Some(mut socket) = socket {
                serve_client(&entrance, &shared, &mut *socket, peer).await;
            }
        }
    });
}

/// Wakes all connections when the bridge has lost its nodes, and when it has one again.
async fn watch_link(switchboard: Arc<Switchboard>, shared: Arc<Shared>) {
    let mut link = switchboard.link.subscribe();
    let is_up = |state: &LinkState| matches!(state, LinkState::Up { .. });
    let report = |is_lost| {
        shared.is_link_lost.store(is_lost, Relaxed);
        for outbox in switchboard.lock().outboxes() {
            outbox.changed.notify_one();
        }
    };
    while link.wait_for(|state| !is_up(state)).await.is_ok() {
        let is_lost = timeout(REQUEST_TIMEOUT, link.wait_for(is_up))
            .await
            .is_err();
        if is_lost {
            report(true);
            let _ = link.wait_for(is_up).await;
            report(false);
        }
    }
}

fn with_small_records(tls: TlsAcceptor) -> TlsAcceptor {
    let mut config = rustls::ServerConfig::clone(tls.config());
    config.max_fragment_size = Some(TLS_RECORD_BYTES);
    TlsAcceptor::from(Arc::new(config))
}

async fn handshake(stream: TcpStream, tls: Option<TlsAcceptor>) -> Option<Box<dyn Socket>> {
    let Some(tls) = tls else {
        return Some(Box::new(stream));
    };
    match timeout(HANDSHAKE_TIMEOUT, tls.accept(stream)).await.ok()? {
        Ok(stream) => Some(Box::new(stream)),
        Err(error) => {
            tracing::debug!(%error, "an IRC client's TLS handshake failed");
            None
        }
    }
}

async fn serve_client(
    entrance: &Entrance,
    shared: &Arc<Shared>,
    socket: &mut dyn Socket,
    peer: Peer,
) {
    let Some(session) = entrance
        .gateway
        .switchboard
        .open(peer.address, peer.is_secure, None)
    else {
        let line =
            Line::new("", "ERROR").text("The server has too many connections; try again later");
        // The connection ends in any case.
        let _ = socket.write_all(line.as_bytes()).await;
        let _ = socket.flush().await;
        return;
    };
    if entrance.stop.is_cancelled() {
        // The other sessions have got this notice already.
        let message = "the bridge is being stopped";
        session.outbox.end(CloseReason::ShuttingDown, message);
    }
    let _counted = entrance.count_session();
    connection::serve(shared, socket, session, peer).await;
}
