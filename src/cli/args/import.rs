//! The options of `chat import`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use encoding_rs::Encoding;
use jiff::tz::TimeZone;

use super::Common;
use crate::cli::scripts::stdin::parse_encoding;
use crate::cli::settings::value_parsers::room_name;
use crate::protocol::RoomName;

/// Bring in the history of Slack, Mattermost, IRC, or `chat export`
///
/// Run it on the machine of a running node, first with --dry-run. Nobody is notified, and a second run adds only what is
/// new. Afterwards, `chat claim` hands each imported person to their owner.
#[derive(Debug, Args)]
pub struct Import {
    /// Where the files come from
    #[arg(value_name = "FORMAT")]
    pub source: ImportFormat,
    /// The exports or logs
    #[arg(value_name = "FILE", required = true)]
    pub files: Vec<PathBuf>,
    /// Say what will come and what cannot, and store nothing
    #[arg(long)]
    pub dry_run: bool,
    /// The data folder of a node that runs here [default: the node that started last]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// For irc: the open room for all channels [default: each channel's name]
    #[arg(long, value_name = "ROOM", value_parser = room_name)]
    pub room: Option<RoomName>,
    /// For irc: the encoding of lines that are not UTF-8 [default: windows-1252]
    #[arg(long, value_name = "ENCODING", value_parser = parse_encoding)]
    pub encoding: Option<&'static Encoding>,
    /// For irc: the time zone of the logs, such as Europe/Berlin [default: this machine's]
    #[arg(long, value_name = "ZONE", value_parser = time_zone)]
    pub zone: Option<TimeZone>,
    #[command(flatten)]
    pub common: Common,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum ImportFormat {
    /// A workspace's export: the ZIP file, or its unpacked folder
    Slack,
    /// A bulk export: the JSONL file, the ZIP file, or its unpacked folder
    Mattermost,
    /// Logs of irssi or WeeChat: files, or folders with them
    Irc,
    /// What `chat export` writes
    Json,
}

fn time_zone(name: &str) -> Result<TimeZone, String> {
    TimeZone::get(name)
        .map_err(|_| "no time zone has that name; write it like Europe/Berlin or UTC".to_owned())
}
