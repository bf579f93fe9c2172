//! Remembers which nodes belonged to the cluster in the last 30 days, and so may have facts that this node lacks.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;
use std::time::Duration;

use chat_protocol::Ts;
use chat_protocol::time::days;
use serde::{Deserialize, Serialize};

use super::json_file::{read_file, write_file};

/// The name, in the data folder, of the file that lists the nodes of the last 30 days.
const FILE_NAME: &str = "nodes.json";

/// A node counts as part of the cluster for this long after its last link.
const REMEMBERED: Duration = days(30);

/// Interval at which the saved time `seen` of a linked node is updated.
const SAVED_EVERY: Duration = Duration::from_hours(1);

/// A shorter list keeps its old nodes, so that they count again when a clock that was ahead is corrected.
const PRUNED_ABOVE: usize = 64;

/// The nodes that this one had a link to, by name.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SeenNodes(BTreeMap<String, SeenNode>);

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
struct SeenNode {
    /// When the node was last linked. The time can be an hour too early, because it is updated only once an hour.
    seen: Ts,
    /// Version 0.7.0 needs this field, and stores no fact while it is false.
    facts: bool,
}

impl SeenNodes {
    /// Reads the list from its file. If that is missing, the result lists the nodes in `saved_peers`.
    pub fn load(folder: &Path, now: Ts, saved_peers: impl Iterator<Item = String>) -> SeenNodes {
        let path = folder.join(FILE_NAME);
        match read_file(&path) {
            Ok(seen) => seen,
            Err(error) => {
                if error.kind() != io::ErrorKind::NotFound {
                    let path = path.display();
                    tracing::warn!(%path, %error, "the list of seen nodes cannot be read; starting over");
                }
                let old = SeenNode {
                    seen: now,
                    facts: true,
                };
                SeenNodes(saved_peers.map(|name| (name, old)).collect())
            }
        }
    }

    /// Writes the list to its file in `folder`.
    ///
    /// # Errors
    /// The system's error, if the file cannot be written.
    pub fn save(&self, folder: &Path) -> io::Result<()> {
        write_file(folder, FILE_NAME, self)
    }

    /// Records that there is a link to a node. Returns whether the file should be written again.
    pub fn add(&mut self, name: &str, now: Ts) -> bool {
        if self.0.len() > PRUNED_ABOVE {
            self.0.retain(|_, node| now.since(node.seen) <= REMEMBERED);
        }
        let is_recent = |known: &SeenNode| known.facts && now.abs_diff(known.seen) < SAVED_EVERY;
        if self.0.get(name).is_some_and(is_recent) {
            return false;
        }
        self.0.insert(
            name.to_owned(),
            SeenNode {
                seen: now,
                facts: true,
            },
        );
        true
    }

    /// Removes a node. Returns whether the node was in the list.
    pub fn remove(&mut self, name: &str) -> bool {
        self.0.remove(name).is_some()
    }

    /// Returns the nodes that were linked in the last 30 days, each with the time of its last link. This time can be an
    /// hour too early.
    pub fn recent(&self, now: Ts) -> impl Iterator<Item = (&str, Ts)> {
        let nodes = self.0.iter();
        let recent = nodes.filter(move |(_, node)| now.since(node.seen) <= REMEMBERED);
        recent.map(|(name, node)| (name.as_str(), node.seen))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(number: u32) -> Ts {
        Ts(0) + days(number)
    }

    #[test]
    fn a_node_counts_for_30_days_after_its_last_link() {
        let folder = tempfile::tempdir().unwrap();
        let saved = ["n2", "n3"].map(str::to_owned);
        let mut seen = SeenNodes::load(folder.path(), Ts(0), saved.into_iter());
        assert!(seen.add("n2", day(1)));
        assert!(!seen.add("n2", day(1).just_after()));
        assert_eq!(seen.recent(day(30)).count(), 2);
        seen.save(folder.path()).unwrap();
        let again = SeenNodes::load(folder.path(), Ts(0), std::iter::empty());
        assert_eq!(again, seen);
        assert_eq!(
            Vec::from_iter(again.recent(day(30).just_after())),
            [("n2", day(1))]
        );
    }
}
