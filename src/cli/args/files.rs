//! The options about files: those of `chat get`, and a node's limits.

use std::path::PathBuf;

use chat_node::files::FileSettings;
use chat_protocol::files::{ByteSize, FileLink};
use clap::Args;

use super::{Common, Person};

/// Fetch the file of a message
///
/// The file comes from your own chat, whatever host the link names.
#[derive(Debug, Args)]
pub(crate) struct GetArgs {
    #[command(flatten)]
    pub person: Person,
    /// Read as the app whose token is in this file (see `chat app create --read`)
    #[arg(long, value_name = "FILE", conflicts_with = "name")]
    pub token_file: Option<PathBuf>,
    /// The file's link, copied from the message
    #[arg(value_name = "LINK", value_parser = file_link)]
    pub link: FileLink,
    /// Write to this file, or with `-` to standard output [default: the name in the link, unless that file exists]
    #[arg(short = 'o', long, value_name = "FILE")]
    pub output: Option<PathBuf>,
    #[command(flatten)]
    pub common: Common,
}

#[derive(Debug, Args)]
pub(crate) struct FileLimits {
    /// The largest file that people may upload; 0 turns uploads off [default: 50MiB]
    #[arg(long, value_name = "SIZE")]
    file_max: Option<ByteSize>,
    /// The size that a user may upload to this node in a day; in an open chat, all people at an address together; 0 for no limit [default: 1GiB]
    #[arg(long, value_name = "SIZE")]
    files_per_day: Option<ByteSize>,
    /// Reject uploads that would leave less free space on the disk [default: 1GiB]
    #[arg(long, value_name = "SIZE")]
    keep_free: Option<ByteSize>,
}

impl FileLimits {
    pub(crate) fn settings(&self, cache: Option<ByteSize>) -> FileSettings {
        let usual = FileSettings::default();
        FileSettings {
            max: self.file_max.map_or(usual.max, |size| size.0),
            per_day: self.files_per_day.map_or(usual.per_day, |size| size.0),
            keep_free: self.keep_free.map_or(usual.keep_free, |size| size.0),
            cache: cache.map(|size| size.0),
        }
    }
}

pub(super) fn file_link(text: &str) -> Result<FileLink, &'static str> {
    let mut links = FileLink::all_in(text);
    match (links.next(), links.next()) {
        (Some(link), None) => Ok(link),
        (Some(_), Some(_)) => Err("that has several links: give one at a time"),
        (None, _) => {
            Err("that is not a link to a file; such a link ends with files/MESSAGE/FILE/NAME")
        }
    }
}
