//! The options that several commands and programs have.

use std::path::PathBuf;

use chat_protocol::UserName;
use clap::Args;

use super::value_parsers::{log_filter, node_or_bridge_address};

/// The user, and the node to connect to.
#[derive(Debug, Args)]
pub struct Person {
    /// A node or https://… [default: last used, else local]
    #[arg(long, value_name = "ADDR:PORT", value_delimiter = ',', value_parser = node_or_bridge_address)]
    pub node: Vec<String>,
    /// For https, trust only this certificate authority
    #[arg(long, value_name = "FILE")]
    pub ca: Option<PathBuf>,
    /// Your name in the chat [default: the login name]
    #[arg(long, value_name = "NAME", value_parser = UserName::parse)]
    pub name: Option<UserName>,
}

#[derive(Debug, Args)]
pub struct Ready {
    /// When ready to serve, write the bound addresses to this file descriptor as one JSON line
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..1024))]
    pub ready_fd: Option<u32>,
}

#[derive(Debug, Args)]
pub struct Common {
    /// Configuration file [default: chat/config.toml in the XDG configuration folder]
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Log filter for standard error: error, warn, info, debug, or a filter by module [default: info for chat-node
    /// and chat-web, warn for chat, off for chat-tui]
    #[arg(long, value_name = "LEVEL", value_parser = log_filter)]
    pub log: Option<String>,
}
