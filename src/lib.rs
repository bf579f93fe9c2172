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
//! Later releases keep compiling your program. That also holds for the internals that earlier releases have exported.
//! They are hidden here, and new programs should not use them.

#[cfg(test)]
mod architecture_tests;
#[doc(hidden)]
pub mod cli;
mod deprecated_aliases;
mod public_api;

pub use public_api::{client, node, protocol, web};
#[doc(hidden)]
pub use public_api::{listen, starttls, tui};
