//! The options of an import. `chat import --help` explains them.

use std::path::PathBuf;

use chat_protocol::RoomName;
use encoding_rs::Encoding;
use jiff::tz::TimeZone;

pub struct Import {
    pub source: ImportFormat,
    pub files: Vec<PathBuf>,
    pub dry_run: bool,
    pub room: Option<RoomName>,
    pub encoding: Option<&'static Encoding>,
    pub zone: Option<TimeZone>,
    pub files_folder: Option<PathBuf>,
    pub download: Option<PathBuf>,
    pub slack_token_file: Option<PathBuf>,
    pub allow: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImportFormat {
    Slack,
    Mattermost,
    Irc,
    Json,
}
