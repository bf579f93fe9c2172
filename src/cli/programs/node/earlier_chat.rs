//! Finds evidence that this machine has had a chat, and leaves such evidence for the packaged service. All of it lies
//! outside the data folder, whose volume may be missing.

use std::fs;
use std::path::{Path, PathBuf};

use chat_common::private_file;
use chat_node::accounts::facts::Accounts;
use chat_node::config::Config;
use chat_node::store::{backup, provenance};
use chat_node::{EarlierChat, Node};

use super::options::health::HealthArgs;

/// The service's unit names the marker's file in this variable. It is no setting, because settings travel to other machines.
const MARKER_VARIABLE: &str = "CHAT_DATA_MARKER";

/// The nodes of one process have the same data, so the first stands for all.
pub(crate) fn find(args: &HealthArgs, configs: &[Config]) -> Option<EarlierChat> {
    // A node that has its data must start even if the disk of the backups hangs.
    let node = configs
        .first()
        .filter(|config| provenance::is_new(&config.data))?;
    let marked = marker().and_then(|file| fs::read_to_string(file).ok());
    marked
        .map(|folder| EarlierChat::Marker(folder.trim_end_matches('\n').into()))
        .or_else(|| newest_backup(&args.backups()?.folder, &node.name).map(EarlierChat::Backup))
        .or(args.expect_data.then_some(EarlierChat::Setting))
}

/// Writes the marker once the chat has an owner, so that a trial can still be wiped.
pub(super) async fn leave_marker(nodes: &[Node]) {
    let (Some(file), Some(node)) = (marker(), nodes.first().map(Node::shared)) else {
        return;
    };
    loop {
        let revision = node.accounts.revision();
        if node.accounts.read(Accounts::has_owner) {
            break;
        }
        node.accounts.changed_since(revision).await;
    }
    let text = format!("{}\n", node.config.data.display());
    let is_there = fs::read_to_string(&file).is_ok_and(|content| content == text);
    if !is_there && let Err(error) = private_file::replace(&file, &text) {
        let file = file.display();
        tracing::warn!(%error, "cannot write {file}, so a start without the data volume would begin a new chat");
    }
}

fn marker() -> Option<PathBuf> {
    std::env::var_os(MARKER_VARIABLE)
        .filter(|marker| !marker.is_empty())
        .map(PathBuf::from)
}

fn newest_backup(folder: &Path, node: &str) -> Option<PathBuf> {
    let own = backup::list(folder)
        .into_iter()
        .rfind(|(_, name)| name == node);
    own.map(|(file, _)| file)
}
