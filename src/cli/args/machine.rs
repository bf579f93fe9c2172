//! The options of `chat machine export` and `chat machine add`.

use std::path::PathBuf;

use chat_web::acme::HostName;
use clap::Subcommand;

#[derive(Debug, Subcommand)]
pub(crate) enum MachineCommand {
    /// Print what a new machine needs: the secret, the nodes' addresses and the settings
    Export,
    /// Make this machine part of the chat: take the export, start the services, and wait until the node has caught up
    Add {
        /// The output of `chat machine export`, or - for standard input
        #[arg(value_name = "FILE")]
        file: PathBuf,
        /// A host name that leads to this machine alone, such as b.chat.example.org
        #[arg(long, value_name = "HOST")]
        own_name: Option<HostName>,
    },
}
