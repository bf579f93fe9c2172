//! The frames between clients and servers, and the lines that carry them.

pub(crate) mod apply_update;
pub mod client;
pub mod decode;
pub mod error;
pub mod line;
pub(crate) mod response;
pub mod server;
pub(crate) mod telnet;
