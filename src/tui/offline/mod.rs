//! Reading without a server. `sync` keeps the offline copy current, and `showing` puts it on the screen during an outage.
//! The runtime saves it (`runtime::offline_file`).

pub(crate) mod lost_messages;
pub(crate) mod other_server;
pub(crate) mod showing;
pub(crate) mod sync;
