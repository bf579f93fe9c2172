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

pub use chat_client::{Busy, Client, ClientEvent, Handle, Options};
