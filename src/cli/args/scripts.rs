//! The options of the commands for scripts: `chat send`, `chat tail`, `chat status` and `chat export`.

use std::path::PathBuf;

use chat_protocol::files::FileLink;
use chat_protocol::{MessageId, RoomRef, Ts};
use clap::{Args, ValueEnum};
use encoding_rs::Encoding;

use super::files::file_link;
use super::{Common, Person, Ready};
use crate::cli::scripts::requests::parse_message;
use crate::cli::scripts::stdin::parse_encoding;
use crate::cli::settings::value_parsers::{date, node_or_bridge_address, room};

/// Send one message, and exit once it is stored
///
/// Standard input from a program is shown unchanged: as a code block, unless it is a single line without columns
/// or Markdown signs.
/// TEXT is Markdown, as in the clients. A text over 4,000 characters becomes several messages.
/// The room must exist. Only in an open chat, '#name' or --room creates it.
#[derive(Debug, Args)]
pub struct Send {
    #[command(flatten)]
    pub person: Person,
    /// Send as the app whose token is in this file (see `chat app`)
    #[arg(long, value_name = "FILE", conflicts_with = "name")]
    pub token_file: Option<PathBuf>,
    /// The room; `@name` for a person
    #[arg(long, value_name = "ROOM", value_parser = room)]
    pub room: RoomRef,
    /// The message; without it, or with `-`, standard input
    #[arg(value_name = "TEXT | -", allow_hyphen_values = true)]
    pub text: Option<String>,
    /// Standard input is Markdown
    #[arg(long)]
    pub markdown: bool,
    /// TEXT is not Markdown: show it unchanged
    #[arg(long)]
    pub plain: bool,
    /// Encoding of standard input [default: UTF-8, UTF-16 with a byte order mark, or the locale's]
    #[arg(long, value_name = "ENCODING", value_parser = parse_encoding)]
    pub encoding: Option<&'static Encoding>,
    #[command(flatten)]
    pub common: Common,
    #[arg(skip)]
    pub room_source: RoomSource,
    /// Attach this file, or with `-` standard input; repeatable. TEXT is then optional
    #[arg(long, value_name = "FILE")]
    pub file: Vec<PathBuf>,
    /// Attach a copy of the file of another message; repeatable
    #[arg(long, value_name = "LINK", value_parser = file_link)]
    pub forward: Vec<FileLink>,
    /// The name of the file from standard input, or of the only file
    #[arg(long, value_name = "NAME", requires = "file")]
    pub file_name: Option<String>,
    /// Keep the metadata of photos and videos, such as where they were recorded
    #[arg(long)]
    pub original: bool,
    /// Page the people and groups that the text names, until one of them acknowledges it. The exit code is 1 if one of them cannot be paged
    #[arg(long)]
    pub urgent: bool,
    /// Reply in the thread of this message, which is in the same room
    #[arg(long, value_name = "LINK | ID", value_parser = parse_message)]
    pub reply_to: Option<MessageId>,
    /// Print the new message's id
    #[arg(long)]
    pub print_id: bool,
    /// Print the new message's id and URL as JSON
    #[arg(long = "json", id = Send::JSON)]
    pub json: bool,
}

impl Send {
    /// The id of `--json`. A variable or setting of that name is meant for `chat tail`, and must not make `send` print.
    pub(crate) const JSON: &str = "send_json";
}

/// Says how `chat send` was told its room.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum RoomSource {
    /// `--room`, or a first argument with `#`.
    #[default]
    Explicit,
    /// A first argument without `#`, with which a person or a private room may be meant.
    BareName,
    /// `$CHAT_ROOM` or the configuration file.
    Setting,
}

/// Print a room's newest messages
#[derive(Debug, Args)]
pub struct Tail {
    #[command(flatten)]
    pub person: Person,
    /// Read as the app whose token is in this file (see `chat app create --read`)
    #[arg(long, value_name = "FILE", conflicts_with = "name")]
    pub token_file: Option<PathBuf>,
    /// The room; `@name` for the conversation with a person
    #[arg(long, value_name = "ROOM", value_parser = room)]
    pub room: RoomRef,
    /// Print one JSON object per line, as in the protocol
    #[arg(long)]
    pub json: bool,
    /// Number of messages
    #[arg(short = 'n', long, value_name = "COUNT", default_value_t = 50)]
    pub lines: usize,
    /// Keep printing new messages; switch to another node if the current one fails
    #[arg(short = 'f', long)]
    pub follow: bool,
    #[command(flatten)]
    pub ready: Ready,
    #[command(flatten)]
    pub common: Common,
}

/// Show the nodes and whether they are up; the exit code is 1 if one is down or unfit
#[derive(Debug, Args)]
pub struct Status {
    /// A node to ask, or the chat's https address; repeatable [default: this machine's nodes]
    #[arg(long, value_name = "ADDR:PORT", value_delimiter = ',', value_parser = node_or_bridge_address)]
    pub node: Vec<String>,
    /// For https, trust only this certificate authority
    #[arg(long, value_name = "FILE")]
    pub ca: Option<PathBuf>,
    /// Print one JSON object
    #[arg(long)]
    pub json: bool,
    /// Wait until all nodes are up and have all data; works only on a machine where you run a node
    #[arg(long)]
    pub wait: bool,
    #[command(flatten)]
    pub common: Common,
}

/// Export the messages of rooms, to read them or to take them elsewhere
///
/// Without --room, exports all rooms that you can read, but no direct conversations.
#[derive(Debug, Args)]
pub struct Export {
    #[command(flatten)]
    pub person: Person,
    /// Only this room; repeatable; `@name` for the conversation with a person
    #[arg(long, value_name = "ROOM", value_parser = room)]
    pub room: Vec<RoomRef>,
    /// Only messages from this day on, such as 2026-11-01
    #[arg(long, value_name = "DATE", value_parser = date)]
    pub since: Option<Ts>,
    /// JSON lines as in the protocol, or a document to read
    #[arg(long, value_enum, default_value_t = ExportFormat::Json)]
    pub format: ExportFormat,
    #[command(flatten)]
    pub common: Common,
    /// As the operator: write the whole chat into this ZIP file, in Slack's export format, with people, private rooms,
    /// direct messages and files. The audit log shows it
    #[arg(long = "all", id = Export::ALL, value_name = "FILE", conflicts_with_all = ["room", "since", "format", "files_folder"])]
    pub all: Option<PathBuf>,
    /// Save the files of the messages in this folder; HTML and Markdown then link there
    #[arg(long = "files", value_name = "DIR")]
    pub files_folder: Option<PathBuf>,
    /// As the operator, without signing in: export the public rooms of the node with this data folder
    #[arg(long = "data", id = Export::DATA, value_name = "DIR")]
    pub data: Option<PathBuf>,
}

impl Export {
    /// The id of `--data`, which no variable sets: a `$CHAT_DATA` for other commands would change whose export it is.
    pub(crate) const DATA: &str = "export_data";

    /// No variable sets `--all` either.
    pub(crate) const ALL: &str = "export_all";
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum ExportFormat {
    Json,
    Markdown,
    Html,
}
