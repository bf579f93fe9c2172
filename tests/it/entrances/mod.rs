//! Tests the entrances for telnet, IRC and SSH.

mod irc;
mod ssh;
mod ssh_and_irc;
mod ssh_child;
pub mod text_mode;
