//! The options of all programs. `--help`, the environment variables, the configuration file and the documentation all
//! use this definition.
//!
//! Every option `--some-thing` of a program also has an environment variable (`CHAT_NODE_SOME_THING`) and a key in the
//! configuration file (`some-thing` in the table `[node]`). `config_layers` adds them. The tree of
//! `chat`'s commands, and the options of the nouns, are in `commands`.

mod acme;
mod backup;
mod claim;
mod doctor;
mod files;
mod health;
mod irc;
mod machine;
mod node;
mod notify;
mod scripts;
mod signon;
mod ssh;
mod team;
mod tui;
mod web;

use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::PathBuf;

use chat_protocol::UserName;
use clap::Args;

pub(crate) use self::acme::AcmeArgs;
pub(crate) use self::backup::{Backup, Restore};
pub(crate) use self::claim::ClaimArgs;
pub(crate) use self::doctor::DoctorArgs;
pub(crate) use self::files::{FileLimits, GetArgs};
pub(crate) use self::health::HealthArgs;
pub(crate) use self::irc::IrcArgs;
pub(crate) use self::machine::MachineCommand;
pub(crate) use self::node::NodeArgs;
pub(crate) use self::notify::NotifyArgs;
pub(crate) use self::scripts::{Export, ExportFormat, RoomSource, Send, Status, Tail};
pub(crate) use self::signon::{SignOnArgs, read_secret};
pub(crate) use self::ssh::SshArgs;
pub(crate) use self::team::TeamArgs;
pub(crate) use self::tui::Tui;
pub(crate) use self::web::{BridgeArgs, Https, Reached, Web, encrypted_network};
use super::settings::bundle::SettingsSource;
use super::settings::value_parsers::{listen_address, log_filter, node_or_bridge_address, port};

/// The arguments that `chat` passes on to another program, so that users need to know only the command `chat`.
#[derive(Debug, Args)]
pub struct Passed {
    #[arg(hide = true, trailing_var_arg = true, allow_hyphen_values = true)]
    pub arguments: Vec<OsString>,
}

/// Run a whole chat in this process: nodes and the bridge for browsers (the default)
#[derive(Debug, Args)]
pub struct Up {
    /// Ports on 127.0.0.1, one node on each; 0 picks a free port. To connect to each other, the nodes also use the first free ports from 9999 down, or any free ports with 0
    #[arg(long, value_name = "PORT,…", value_delimiter = ',', value_parser = port, default_values_t = [9001, 9002])]
    pub ports: Vec<u16>,
    /// Where browsers connect
    #[arg(
        long,
        value_name = "ADDR:PORT", value_parser = listen_address,
        default_value = "127.0.0.1:8080",
        conflicts_with = "no_web"
    )]
    pub web: SocketAddr,
    /// Run no bridge
    #[arg(long, conflicts_with_all = ["tls_cert", "tls_key"])]
    pub no_web: bool,
    #[command(flatten)]
    pub reached: Reached,
    #[command(flatten)]
    pub https: Https,
    /// Parent of the nodes' data folders [default: the XDG data folder]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// Check the options, configuration file, secret and certificate, then exit
    #[arg(long)]
    pub check_config: bool,
    #[command(flatten)]
    pub ready: Ready,
    #[command(flatten)]
    pub common: Common,
    #[command(flatten)]
    pub team: TeamArgs,
    /// File with the cluster's previous secret, so that rotating the secret signs nobody out
    #[arg(long, value_name = "FILE")]
    pub former_secret_file: Option<PathBuf>,
    #[command(flatten)]
    pub bridge: BridgeArgs,
    #[command(flatten)]
    pub files: FileLimits,
    #[command(flatten)]
    pub notify: NotifyArgs,
    #[command(flatten)]
    pub health: HealthArgs,
    #[arg(skip)]
    pub source: SettingsSource,
}

/// Print shell completions for the programs' options
///
/// For the current shell: `source <(chat completions bash)`; the same for zsh; for fish,
/// `chat completions fish | source`.
#[derive(Debug, Args)]
pub struct Completions {
    /// Which shell
    #[arg(value_name = "SHELL")]
    pub shell: clap_complete::Shell,
    /// Print only this program's completions; zsh and packages need one file per program [default: all]
    #[arg(value_name = "PROGRAM", value_parser = ["chat", "chat-node", "chat-web", "chat-tui"])]
    pub program: Option<String>,
}

/// Write the programs' man pages
#[derive(Debug, Args)]
pub struct Man {
    /// Target folder; created if missing
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
}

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
