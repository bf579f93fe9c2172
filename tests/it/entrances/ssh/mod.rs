//! Tests the bridge's SSH server with OpenSSH's client.

mod commands;
mod confinement;
mod keys;
mod limits;
mod rooms;
mod security_key;
mod support;
mod terminal;
