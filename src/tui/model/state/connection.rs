//! The connection to a node.

use std::time::Duration;

use chat_protocol::Ts;

#[derive(Clone, Debug, Default)]
pub(crate) struct Connection {
    pub status: ConnectionState,
    /// The warning about a server that is not fit, from the longest wording to the shortest.
    pub server_notice: Option<[&'static str; 3]>,
    /// The name of the node that the client was last connected to. If the next connection leads to another node, the
    /// client tells the user.
    pub last_node: Option<String>,
    /// Whether the connection to the node is safe from eavesdroppers. Only then does the client send passwords.
    pub is_secure: bool,
    /// The fingerprint of the key that the node has presented; `None` on a connection without TLS.
    pub node_key: Option<String>,
    /// When the client last sent a ping.
    pub last_ping_at: Option<Ts>,
}

/// The state of the connection for the status line.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum ConnectionState {
    /// The client has not tried to connect yet, or a node has refused the user's name and the client waits for another
    /// name or a password.
    #[default]
    NeedsName,
    Connecting {
        address: String,
        attempt: u32,
    },
    Online {
        node: String,
        round_trip: Option<Duration>,
    },
    Offline {
        reason: String,
        /// The time of the next attempt to connect.
        retry_at: Ts,
    },
    /// The node has ended the session, and the client does not connect again.
    Closed {
        reason: String,
    },
}
