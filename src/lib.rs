//! The library of chat, a team chat whose nodes replicate all messages. Each of these modules begins with an example:
//!
//! | to | use |
//! |---|---|
//! | read and write messages | [`client`] |
//! | parse or build the frames on the wire | [`protocol`] |
//! | run a server in your program | [`node`] |
//! | serve the web app | [`web`] |
//! | link nodes by your own transport | [`node::replicator`] |
//!
//! Programs that are written like these examples keep compiling with later releases. Other types can change in any
//! release. Messages on the wire and stored data stay readable.

#[cfg(test)]
mod architecture_tests;
mod cli;
mod public_api;

// The crate has no code, and Cargo would warn that it is unused.
#[cfg(feature = "shared-build")]
use chat_workspace_hack as _;
pub use cli::{Program, run};
pub use public_api::{client, node, protocol, web};
