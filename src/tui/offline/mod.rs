//! Reading without a server. `sync` keeps the offline copy current, and `showing` puts it on the screen during an outage.
//! The runtime saves it (`runtime::offline_file`).
//!
//! The copy stores only what the node allows, and only the user's own chat can have it deleted (see `token_verdict` in
//! the client). It never moves a read marker, and its failures never stop the client.

pub(crate) mod lost_messages;
pub(crate) mod other_server;
mod pages;
pub(crate) mod pinned_files;
pub(crate) mod showing;
pub(crate) mod sync;
