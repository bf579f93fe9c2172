//! Judges whether a backup of this node may lack what other nodes have. Any node accepts messages while it is alone,
//! so only a node that hears from all others can know that it lacks nothing.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Duration;

use chat_node::cluster::common::seen_nodes::SeenNodes;
use chat_node::cluster::mesh::saved_peers::SavedPeers;
use chat_node::store::{backup, provenance};
use chat_protocol::Ts;
use chat_protocol::health::{Health, Presence};
use chat_protocol::text::clean;
use tokio::time::{Instant, sleep};

use crate::cli::connection::catch_up;
use crate::cli::connection::control_client::too_old_sentence;
use crate::cli::local_nodes;
use crate::cli::process::exit_error::ExitError;
use crate::cli::settings::bundle::SettingsSource;

/// A node that has just started, or has just connected again, gets this long to catch up.
const CATCH_UP_MAX: Duration = Duration::from_secs(10);

const POLL: Duration = Duration::from_millis(500);

/// Returns why the node with this data folder may be behind. The text is sanitized.
pub(super) async fn why_behind(data: &PathBuf) -> Option<String> {
    let began = Instant::now();
    loop {
        let waited = began.elapsed();
        let checkup = match catch_up::timely_checkup(data).await {
            Ok(checkup) => checkup,
            Err(ExitError::Failed(reason)) if too_old_sentence(&reason).is_some() => {
                let why = "the running node is too old to say whether other nodes have newer data";
                return why_stopped_is_behind(data).map(|_| why.to_owned());
            }
            Err(_) => return why_stopped_is_behind(data),
        };
        let why = why_running_is_behind(&checkup.health, &checkup.stats.node, waited)?;
        if waited >= CATCH_UP_MAX {
            return Some(clean(&why, false));
        }
        sleep(POLL).await;
    }
}

/// The node needs all that the others had `waited` ago, when the backup began. Later messages do not count.
fn why_running_is_behind(health: &Health, node: &str, waited: Duration) -> Option<String> {
    let others = Vec::from_iter(health.nodes.iter().filter(|status| status.name != node));
    let absent = others.iter().filter(|status| status.state != Presence::Up);
    let absent = Vec::from_iter(absent.map(|status| status.name.as_str()));
    if !absent.is_empty() {
        return Some(format!("{node} does not reach {}", absent.join(", ")));
    }
    if let Some(why) = health.why_incomplete(node) {
        return Some(why);
    }
    let own = health.nodes.iter().find(|status| status.name == node)?;
    let backlog = own.backlog.filter(|_| !others.is_empty())?;
    let has_caught_up = backlog.lag_ms.is_some_and(|lag_ms| {
        backlog.events + backlog.facts == 0 || Duration::from_millis(lag_ms) <= waited
    });
    (!has_caught_up).then(|| format!("{node} has not caught up with the other nodes yet"))
}

/// The same for a node that is stopped, or hangs.
pub(crate) fn why_stopped_is_behind(data: &Path) -> Option<String> {
    let mut others = Vec::from_iter(known_nodes(data));
    others.retain(|other| !has_all_of_sibling(data, other));
    (!others.is_empty()).then(|| {
        let others = clean(&others.join(", "), false);
        format!("the node does not answer, and {others} may have newer data")
    })
}

fn known_nodes(data: &Path) -> BTreeSet<String> {
    let recent = super::other_nodes(data);
    let mut names = recent.names;
    if recent.is_unknown {
        let saved = SavedPeers::load(data);
        let ever_seen = SeenNodes::load(data, Ts(0), saved.names());
        names.extend(ever_seen.recent(Ts(0)).map(|(name, _)| name.to_owned()));
        names.extend(saved.names());
    }
    names.extend(provenance::awaited_nodes(data));
    names
}

/// `chat up` keeps the folders of its nodes side by side, so their logs can be compared. One of them may have run longer.
fn has_all_of_sibling(data: &Path, name: &str) -> bool {
    let sibling = data.join("..").join(name);
    SettingsSource::load(&sibling).is_some_and(|source| source.is_of_chat_up())
        && local_nodes::saved_cluster(&sibling) == local_nodes::saved_cluster(data)
        && backup::includes(data, &sibling)
}

#[cfg(test)]
mod tests {
    use chat_protocol::health::{Backlog, NodeStatus};

    use super::*;

    fn why(third: Presence, lag_ms: Option<u64>, events: u64) -> Option<String> {
        let node = |name: &str, state| NodeStatus {
            name: name.to_owned(),
            state,
            backlog: Some(Backlog {
                lag_ms,
                events,
                ..Backlog::default()
            }),
            ..NodeStatus::default()
        };
        let health = Health {
            nodes: vec![
                node("n1", Presence::Up),
                node("n2", Presence::Up),
                node("n3", third),
            ],
            ..Health::default()
        };
        why_running_is_behind(&health, "n1", Duration::from_secs(1))
    }

    #[test]
    fn a_majority_does_not_know_what_the_other_node_has() {
        assert_eq!(why(Presence::Up, Some(0), 0), None);
        let why = why(Presence::Down, Some(0), 0);
        assert_eq!(why.as_deref(), Some("n1 does not reach n3"));
    }

    #[test]
    fn a_node_may_lack_only_the_messages_since_the_backup_began() {
        assert!(why(Presence::Up, None, 0).is_some());
        assert!(why(Presence::Up, Some(1001), 5).is_some());
        assert_eq!(why(Presence::Up, Some(1000), 5), None);
    }
}
