//! The options of all programs. `--help`, the environment variables, the configuration file and the documentation all
//! use this definition.
//!
//! Every option `--some-thing` of a program also has an environment variable (`CHAT_NODE_SOME_THING`) and a key in the
//! configuration file (`some-thing` in the table `[node]`). `config_layers` adds them.

mod access;
mod acme;
mod backup;
mod doctor;
mod files;
mod former_secret;
mod group;
mod health;
mod import;
mod irc;
mod machine;
mod node;
mod notify;
mod operator;
mod people;
mod rooms;
mod scripts;
mod signon;
mod signon_links;
mod ssh;
mod team;
mod tui;
mod web;

use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::PathBuf;

use chat_protocol::UserName;
use clap::{Args, Parser, Subcommand};

pub(crate) use self::access::{EndAccessArgs, SecondFactorArgs, TestMailArgs};
pub(crate) use self::acme::AcmeArgs;
pub use self::backup::{Backup, Restore};
pub(crate) use self::backup::{BackupOptions, RestoreOptions};
pub(crate) use self::doctor::DoctorArgs;
pub(crate) use self::files::{
    ExportFiles, FileLimits, FileOptions, FilesArgs, GetArgs, ImportFiles, RoomSource, SendFiles,
};
pub(crate) use self::former_secret::FormerSecretArgs;
pub(crate) use self::group::{GroupAction, GroupArgs};
pub(crate) use self::health::HealthArgs;
pub(crate) use self::import::{AnyImport, UndoImport};
pub use self::import::{Import, ImportFormat};
pub(crate) use self::irc::IrcArgs;
pub(crate) use self::machine::{MachineArgs, MachineCommand};
pub(crate) use self::node::AnyNodeArgs;
pub use self::node::NodeArgs;
pub(crate) use self::notify::NotifyArgs;
pub(crate) use self::operator::ClaimOptions;
pub use self::operator::{ClaimArgs, ForwardArgs};
pub use self::people::{PeopleCommand, Shell};
pub(crate) use self::rooms::{AnyInvite, ExternalArgs, RoomAction, RoomArgs};
pub use self::scripts::{Export, ExportFormat, Send, Status, Tail};
pub(crate) use self::signon::SignOnArgs;
pub(crate) use self::signon_links::SignOnLinksArgs;
pub(crate) use self::ssh::SshArgs;
pub(crate) use self::team::{AnyOwner, TeamArgs, TeamCommandArgs};
pub(crate) use self::tui::AnyTui;
pub use self::tui::Tui;
pub(crate) use self::web::{AnyWeb, BridgeArgs, encrypted_network};
pub use self::web::{Https, Reached};
use super::settings::value_parsers::{listen_address, log_filter, node_or_bridge_address, port};

/// A chat for small teams that stays up: any node serves everyone, and each holds every message.
#[derive(Debug, Parser)]
#[command(name = "chat", version, subcommand_required = true)]
#[command(after_help = AFTER_HELP)]
pub struct Chat {
    #[command(subcommand)]
    pub command: ChatCommand,
}

const AFTER_HELP: &str =
    "Without a command, `chat up`. Exit codes: 0 done, 1 failed, 2 wrong usage.";

// The command line of `chat`: that of the public `Chat`, and the newer commands. The comment below is the help.
/// A chat for small teams that stays up: any node serves everyone, and each holds every message.
#[derive(Debug, Parser)]
#[command(name = "chat", version, subcommand_required = true)]
#[command(after_help = AFTER_HELP)]
#[command(mut_subcommand("import", import::with_undo))]
#[command(mut_subcommand("up", TeamArgs::augment_args))]
#[command(mut_subcommand("up", FormerSecretArgs::augment_args))]
#[command(mut_subcommand("up", BridgeArgs::augment_args))]
#[command(mut_subcommand("up", FileLimits::augment_args))]
#[command(mut_subcommand("up", NotifyArgs::augment_args))]
#[command(mut_subcommand("up", HealthArgs::augment_args))]
#[command(mut_subcommand("owner", team::with_optional_name))]
#[command(mut_subcommand("invite", rooms::with_external))]
#[command(mut_subcommand("send", SendFiles::augment_args))]
#[command(mut_subcommand("export", ExportFiles::augment_args))]
#[command(mut_subcommand("import", ImportFiles::augment_args))]
#[command(mut_subcommand("claim", ClaimOptions::augment_args))]
#[command(mut_subcommands(files::with_confirmation))]
#[command(mut_subcommand("backup", backup::with_backup_options))]
#[command(mut_subcommand("restore", backup::with_restore_options))]
pub(crate) struct AnyChat {
    // It comes first, because reading the command consumes its options.
    #[command(flatten)]
    pub files: FileOptions,
    #[command(subcommand)]
    pub command: AnyChatCommand,
}

#[derive(Debug, Subcommand)]
pub(crate) enum AnyChatCommand {
    // It comes first, so that it gets the command before the released ones do.
    #[command(flatten)]
    Import(AnyImport),
    #[command(flatten)]
    Owner(AnyOwner),
    #[command(flatten)]
    Invite(Box<AnyInvite>),
    #[command(flatten)]
    Released(Box<ChatCommand>),
    Group(GroupArgs),
    Room(RoomArgs),
    External(ExternalArgs),
    Signon(SignOnLinksArgs),
    #[command(name = "2fa")]
    SecondFactor(SecondFactorArgs),
    EndAccess(EndAccessArgs),
    TestMail(TestMailArgs),
    Doctor(DoctorArgs),
    Machine(MachineArgs),
    Get(GetArgs),
    Files(FilesArgs),
    Team(TeamCommandArgs),
}

#[derive(Debug, Subcommand)]
pub enum ChatCommand {
    Up(Up),
    Send(Send),
    Tail(Tail),
    Status(Status),
    Export(Export),
    Import(Import),
    #[command(flatten)]
    People(PeopleCommand),
    Forward(ForwardArgs),
    Claim(ClaimArgs),
    Backup(Backup),
    Restore(Restore),
    /// Run `chat-tui`, the terminal client, with its options
    #[command(disable_help_flag = true)]
    Tui(Passed),
    /// Run `chat-node`, one node, with its options
    #[command(disable_help_flag = true)]
    Node(Passed),
    /// Run `chat-web`, the bridge to browsers, with its options
    #[command(disable_help_flag = true)]
    Web(Passed),
    Completions(Completions),
    Man(Man),
}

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
