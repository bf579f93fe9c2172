//! `chat machine export` and `chat machine add`: a new machine gets the secret, the peers and the settings through a
//! pipe, so that the chat needs no way to join over the network.

mod add;
mod export;
mod progress;

use serde::{Deserialize, Serialize};

use super::service;
use crate::cli::args::MachineCommand;
use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::settings::bundle::SettingsBundle;

#[derive(Serialize, Deserialize)]
struct Export {
    /// In Base64.
    secret: String,
    settings: SettingsBundle,
    /// The names of the nodes that are up.
    nodes: Vec<String>,
    /// For each of them, the addresses at which it may take links, the likeliest first.
    peers: Vec<Vec<String>>,
    /// The own origin of each bridge that is up, with the host name of its machine.
    own_origins: Vec<(String, String)>,
}

pub(crate) async fn run(command: &MachineCommand) -> Result<(), ExitError> {
    if !service::is_root_with_package() {
        return Err(failure(
            "this is for root on a machine with the package; without one, see \"Run nodes and bridges by hand\" in OPERATING.md",
        ));
    }
    match command {
        MachineCommand::Export => export::run().await,
        MachineCommand::Add { file, own_name } => add::run(file, own_name.as_ref()).await,
    }
}
