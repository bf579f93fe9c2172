//! The options of `chat backup` and `chat restore`.

use std::path::PathBuf;

use clap::Args;

use super::Common;

/// Save all data and the settings of a running node in one file
#[derive(Debug, Args)]
pub struct Backup {
    /// The new file; an existing one is not replaced
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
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
}

/// Create a node's data folder from a backup
#[derive(Debug, Args)]
pub struct Restore {
    /// A file that `chat backup` has written
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    /// The new or empty data folder of the node [default: for root, that of the package's service; or else the node's folder
    /// in the XDG data folder]
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    #[command(flatten)]
    pub common: Common,
}

// It has no doc comment, which would replace the help of its command.
#[derive(Debug, Default, Args)]
pub(crate) struct RestoreOptions {
    /// Try the backup in a copy that notifies nobody and connects to no other node; it goes into --data, or else into
    /// ./chat-practice
    #[arg(long)]
    pub practice: bool,
}
