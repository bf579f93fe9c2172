//! The connection to a node, for the terminal client and the scripts.

pub use chat_client::{
    Busy, Client, ClientEvent, Command, Found, Handle, Held, KnownKeys, Options, ResumePoint, Seek,
    event, held, known_keys, machine, resume_point,
};

/// The connection to a node through a web bridge (`chat-web`), the server that connects browsers with nodes.
pub mod bridge_stream {
    pub use chat_client::bridge_stream::{is_bridge, trust_only};
}

/// Does the I/O for the client's state machine.
pub mod connection {
    pub use chat_client::connection::{Busy, Client, Handle, new_nonce};
}

/// Asks one node for its greeting or its statistics, without a session.
pub mod query {
    pub use chat_client::query::{QUERY_TIMEOUT, QueryError, greeting, stats};
}
