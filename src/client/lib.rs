//! The connection to a node, for the terminal client and the scripts. It resumes after a failure, moves to other nodes
//! and sends unacknowledged messages again.
//!
//! The state machine in [`machine`] makes the decisions without any I/O; [`connection`] carries them out over TCP. This
//! module displays nothing and writes no files.

pub mod bridge_stream;
pub mod connection;
mod dialing;
pub mod event;
pub mod file_transfer;
pub mod files;
pub mod fitness_text;
pub mod keyring;
pub mod known_keys;
pub mod machine;
mod node_stream;
pub mod query;
pub mod resume_point;
pub mod ssh_bridge;
pub mod token_verdict;

pub use connection::{Busy, Client, Handle};
pub use event::{ClientEvent, Command, Found, Options, Priority, Seek};
pub use known_keys::KnownKeys;
pub use resume_point::ResumePoint;
