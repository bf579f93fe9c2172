//! Evidence that a machine has had a chat. With it, a node whose data folder is empty waits instead of beginning a new one.

use std::path::{Path, PathBuf};

use chat_protocol::health::{Alarm, AlarmKind};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EarlierChat {
    /// This file is a backup of the node.
    Backup(PathBuf),
    /// The packaged service has left a marker, which names this data folder.
    Marker(PathBuf),
    /// The operator has set `--expect-data`.
    Setting,
}

impl EarlierChat {
    pub(super) fn alarm(&self, folder: &Path) -> Alarm {
        let evidence = match self {
            EarlierChat::Backup(file) => format!("{} is a backup of this node", file.display()),
            EarlierChat::Marker(earlier) if earlier == folder => "it has held a chat".to_owned(),
            EarlierChat::Marker(earlier) => {
                format!("this machine's chat was in {}", earlier.display())
            }
            EarlierChat::Setting => "expect-data is set".to_owned(),
        };
        let text = format!(
            "the data folder {} is empty, but {evidence}",
            folder.display()
        );
        Alarm::new(AlarmKind::DataMissing, text)
    }
}
