//! The link between a web bridge (`chat-web`, which serves browsers) and a node: one connection to the node's client
//! port that carries the sessions of all browsers. In the [`handshake`] both sides prove that they know the cluster's
//! secret. After that, they exchange [`lines`], which are addressed to sessions or to a room.
//!
//! The node sends a room's frame over the link only once, however many of the web bridge's sessions are in the room.

pub mod asks;
pub mod entrances;
pub mod handshake;
pub mod lines;
pub mod ssh_session;

pub use handshake::{Auth, BridgeHello, BridgeReady, Challenge, LinkNonce};
pub use lines::{EventPosition, Handle, SessionId, ToBridge, ToNode};

use super::limits::SERVER_LINE_BYTES_MAX;

/// Greatest length in bytes of a line on the link, in either direction: the longest frame plus the ids of the sessions
/// that receive it.
pub const LINK_LINE_BYTES_MAX: usize = SERVER_LINE_BYTES_MAX + 64 * 1024;

/// Greatest number of browser sessions on one link between a web bridge and a node.
pub const LINK_SESSIONS_MAX: usize = 10_000;

/// Milliseconds between a web bridge's pings. The node answers each, so both sides hear from each other at least this
/// often.
pub const LINK_PING_EVERY_MS: u64 = 2_000;

/// Milliseconds of silence after which a web bridge gives up on its node.
pub const LINK_SILENCE_MAX_MS: u64 = 5_000;

/// Milliseconds of silence after which a node gives up on a web bridge. This is longer than the web bridge's limit,
/// so that the web bridge moves to another node before the node drops its sessions.
pub const BRIDGE_SILENCE_MAX_MS: u64 = 10_000;

/// The frame that a web bridge sends to all its sessions when it can reach no node. It is not an `error` frame, because
/// clients could mistake an `error` for the answer to a request.
pub const NO_NODE_FRAME: &str = r#"{"type":"no_node"}"#;
