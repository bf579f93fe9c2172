//! A chat server whose nodes replicate all messages, and its clients. The modules in reading order:
//!
//! - [`protocol`]: the messages on the wire, as plain data.
//! - [`listen`]: the accept loop for all listening ports.
//! - [`starttls`]: TLS between the nodes and their clients.
//! - [`node`]: the server: store, rooms, presence, cluster.
//! - [`client`]: the connection of the terminal client and of scripts to a node. If the connection
//!   breaks, the client reconnects, if necessary to another node, and continues where it was.
//! - [`tui`]: the terminal client.
//! - [`web`]: the web bridge, a server that connects browsers with a node.
//! - [`cli`]: the command lines: options, settings files, and the commands for scripts.

#[cfg(test)]
mod architecture_tests;
pub mod cli;
mod deprecated_aliases;
mod public_api;

pub use public_api::{client, listen, node, protocol, starttls, tui, web};
