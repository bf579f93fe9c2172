//! Accepts clients on the client port and rejects those whose address has too many connections.

use std::net::SocketAddr;
use std::sync::Arc;

use chat_common::listen::{self, Counts};
use tokio::net::{TcpListener, TcpStream};

use super::connection;
use crate::session::too_many_connections;
use crate::shared::Shared;

/// Accepts connections until the node stops.
pub async fn run(shared: Arc<Shared>, listener: TcpListener) {
    let counts = Counts::default();
    let vanished_after = shared.tuning.vanished_after;
    listen::accept_for(listener, vanished_after, &shared.stop, |stream, address| {
        admit(&shared, &counts, stream, address);
    })
    .await;
}

fn admit(shared: &Arc<Shared>, counts: &Counts, stream: TcpStream, address: SocketAddr) {
    let max = shared.connections_max(address.ip());
    match counts.enter(address.ip(), max) {
        Some(counted) => {
            let connection = connection::run(Arc::clone(shared), stream, address, counted);
            shared.connections.spawn(connection);
        }
        None => {
            shared.metrics.throttled.inc();
            reject(&stream, max);
        }
    }
}

/// Sends a client the error that its address has too many connections, and a `disconnect` frame. Does not wait for the
/// socket, because both frames fit into the empty send buffer of a new socket.
fn reject(stream: &TcpStream, max: usize) {
    let lines = too_many_connections(max)
        .map(|frame| frame.encode())
        .concat();
    if let Err(error) = stream.try_write(&lines) {
        tracing::debug!(%error, "a connection too many did not wait to be told");
    }
}
