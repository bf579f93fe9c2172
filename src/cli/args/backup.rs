//! The options of `chat backup` and `chat restore`.

use std::path::PathBuf;

use clap::Args;

use super::Common;

/// Save all data and the settings of a running node in one file
#[derive(Debug, Args)]
pub struct Backup {
    /// The node's data folder [default: that of a node that you run on this machine]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// File with the cluster's secret [default: $CHAT_SECRET_KEY, or the generated secret]
    #[arg(long, value_name = "FILE")]
    pub secret_file: Option<PathBuf>,
    /// Leave the cluster's secret and the settings' passwords out of the backup, if you keep them elsewhere
    #[arg(long, conflicts_with = "secret_file")]
    pub without_secret: bool,
    #[command(flatten)]
    pub common: Common,
    /// Leave the files of messages out of the backup
    #[arg(long)]
    pub without_files: bool,
    /// Write the backup to standard output instead of FILE; it is verified in $TMPDIR first
    #[arg(long, conflicts_with = "file")]
    pub stdout: bool,
    /// The new file; an existing one is not replaced
    #[arg(value_name = "FILE", required_unless_present = "stdout")]
    pub file: Option<PathBuf>,
}

/// Create a node's data folder from a backup
#[derive(Debug, Args)]
pub struct Restore {
    /// The data folder of the node [default: for root, that of the package's service; or else the one in the node's settings,
    /// or in the XDG data folder]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    #[command(flatten)]
    pub common: Common,
    /// Try the backup in a copy that notifies nobody and connects to no other node; it goes into --data, or else into
    /// ./chat-practice
    #[arg(long)]
    pub practice: bool,
    /// Read the backup from standard input instead of FILE; it is verified in $TMPDIR first
    #[arg(long, conflicts_with = "file")]
    pub stdin: bool,
    /// If the data folder is in use, set its content aside in a subfolder; a running node does that when you restart it
    #[arg(long, conflicts_with = "practice")]
    pub replace: bool,
    /// A file that `chat backup` has written
    #[arg(value_name = "FILE", required_unless_present = "stdin")]
    pub file: Option<PathBuf>,
}
