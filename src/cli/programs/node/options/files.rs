//! The limits for files, which `chat-node` and `chat up` share.

use chat_node::features::files::FileSettings;
use chat_protocol::files::ByteSize;
use clap::Args;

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
