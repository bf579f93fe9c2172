//! The node's side of the link to a web bridge: one connection that carries the sessions of many browsers.
//!
//! Each session has its own user, rights and limits, as if its browser had connected directly. But the link subscribes
//! to a room only once, however many of its sessions are in the room. Each frame for the room crosses the link once,
//! with a list of the sessions that must not get it.
//!
//! The node opens sessions only after the web bridge has proved that it knows the cluster's secret.
//!
//! Reading order: `handshake` (the proof), `link` (the event loop of one socket), `sessions`
//! (what a web bridge sends about its sessions), `channels` (the channels and their readers),
//! `resume` (sessions that come from another node), `wake_queue` (the sessions that may have a
//! response), `asks` (the web bridge's own questions).

mod asks;
mod channels;
mod handshake;
mod link;
mod responses;
mod resume;
mod sessions;
mod wake_queue;

use std::sync::Arc;

use chat_protocol::bridge::BridgeHello;

use super::client_socket::ClientSocket;
use crate::features::team;
use crate::shared::Shared;

/// Serves a connection whose first line was a web bridge's `hello`, until either side ends it or the node
/// stops.
pub async fn serve(shared: Arc<Shared>, mut socket: ClientSocket, hello: BridgeHello) {
    // After a refusal, the socket may no longer tell its peer.
    let from = socket
        .tcp()
        .peer_addr()
        .map(|address| address.ip().to_string());
    let from = from.unwrap_or_else(|_| "an address that is gone".to_owned());
    match handshake::authenticate(&shared, &mut socket, &hello).await {
        Ok(input) => {
            team::note_exposure(&shared, hello.exposure);
            link::run(shared, socket, input, &hello.name).await;
        }
        Err(error) => {
            if shared.bridge_warnings.should_warn(&from) {
                tracing::warn!(from, %error, "a bridge's connection was rejected");
            }
        }
    }
}
