//! A connection to a chat. It reconnects, fails over to other nodes, and sends unconfirmed messages again.
//!
//! [`Client::connect`] returns a [`Handle`] for requests, and a stream of [`ClientEvent`]s. This sends one message:
//!
//! ```
//! use chat::client::{Client, ClientEvent, Options};
//! use chat::protocol::{ClientFrame, RoomRef, Text, UserName};
//!
#![doc = include_str!("example_config.txt")]
//! # let node = chat::node::Node::start(config).await?;
//! # let address = node.listen.to_string();
//! let (client, mut events) = Client::connect(Options {
//!     nodes: vec![address],
//!     name: UserName::parse("deploy")?,
//!     // An invite-only chat requires a token.
//!     token: None,
//!     admin: Default::default(),
//!     take_suggestion: true,
//!     stays_here: false,
//! });
//! let room = RoomRef::parse("ops")?;
//! let text = Text::parse("version 42 is live")?;
//! client.join(room.clone(), None)?;
//! client.write(ClientFrame::Send { room, text, reply_to: None, nonce: None, after: None })?;
//!
//! loop {
//!     match events.recv().await.ok_or("the connection has ended")? {
//!         ClientEvent::Sent(_) => break,
//!         ClientEvent::Failed { error, .. } => return Err(error.message.into()),
//!         _ => {}
//!     }
//! }
//! client.close().await;
//! # node.stop().await;
//! # Ok(())
//! # }
//! ```

pub use chat_client::{
    Busy, Client, ClientEvent, Command, Found, Handle, KnownKeys, Options, Seek,
};
#[doc(hidden)]
pub use chat_client::{Held, ResumePoint, event, held, known_keys, machine, resume_point};

/// The connection to a node through a web bridge (`chat-web`), the server that connects browsers with nodes.
#[doc(hidden)]
pub mod bridge_stream {
    pub use chat_client::bridge_stream::{is_bridge, trust_only};
}

/// Does the I/O for the client's state machine.
#[doc(hidden)]
pub mod connection {
    pub use chat_client::connection::{Busy, Client, Handle, new_nonce};
}

/// Asks one node for its greeting or its statistics, without a session.
pub mod query {
    pub use chat_client::query::{QUERY_TIMEOUT, QueryError, greeting, stats};
}
