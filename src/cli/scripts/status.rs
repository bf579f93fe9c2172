//! `chat status`: asks a node for the state of all nodes in the cluster, and prints it.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;

use super::status_wait;
use crate::cli::args::Status;
use crate::cli::discovery::{address_prompt, node_choice};
use crate::cli::process::exit_error::{ExitError, failure};
use crate::client::query;
use crate::protocol::stats::{NodeInfo, Stats};
use crate::protocol::text::clean;

pub(crate) async fn run(args: &Status) -> Result<(), ExitError> {
    if args.wait {
        status_wait::wait(args).await?;
    }
    let (mut answer, mut silent) = (None, Vec::new());
    let search = node_choice::choose_nodes(&args.node).await;
    for node in search.cluster_nodes() {
        // Always asks the start nodes, which come first in the list. Asks the remaining nodes only as long as no node
        // has answered.
        if answer.is_some() && !search.start_nodes.contains(&node) {
            break;
        }
        match query::stats(&node).await {
            Ok(stats) => answer = answer.or(Some(stats)),
            Err(error) => silent.push((node, error.to_string())),
        }
    }
    let Some(mut stats) = answer else {
        return Err(address_prompt::unreachable_error(&silent));
    };
    // An address that did not answer is reported as down only if the user gave it with `--node`. At a default address,
    // a node may never have run.
    silent.retain(|(node, _)| args.node.contains(node));
    mark_unreachable(&mut stats, &silent);
    let text = if args.json {
        serde_json::to_string(&stats).map_err(failure)? + "\n"
    } else {
        format_table(&stats)
    };
    let _ = std::io::stdout().write_all(text.as_bytes());
    for line in duplicate_names(&stats) {
        let _ = writeln!(std::io::stderr(), "chat: {line}");
    }
    if stats.nodes.iter().all(|node| node.up) {
        Ok(())
    } else {
        Err(ExitError::Quietly)
    }
}

/// Marks the nodes in `silent`, which did not answer, as down. Adds an entry for each one that `stats` lacks.
fn mark_unreachable(stats: &mut Stats, silent: &[(String, String)]) {
    for (address, _) in silent {
        match stats.nodes.iter_mut().find(|node| node.address == *address) {
            Some(node) => node.up = false,
            None => stats.nodes.push(NodeInfo {
                name: "?".to_owned(),
                address: address.clone(),
                up: false,
                rtt_us: None,
                down_s: None,
            }),
        }
    }
}

fn format_table(stats: &Stats) -> String {
    let rows = stats.nodes.iter().map(|node| {
        let state = if node.up { "up" } else { "down" };
        [
            clean(&node.name, false),
            clean(&node.address, false),
            state.to_owned(),
        ]
    });
    let heading = ["NODE", "ADDRESS", "STATE"].map(str::to_owned);
    let rows: Vec<[String; 3]> = std::iter::once(heading).chain(rows).collect();
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max();
    let (first, second) = (width(0).unwrap_or(0), width(1).unwrap_or(0));
    let line = |row: &[String; 3]| format!("{:first$}  {:second$}  {}\n", row[0], row[1], row[2]);
    rows.iter().map(line).collect()
}

/// Returns a warning for each name that several nodes share, because a request by name could reach any of them. The
/// nodes also report this to administrators as an alarm.
fn duplicate_names(stats: &Stats) -> Vec<String> {
    let mut places: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for node in stats.nodes.iter().filter(|node| node.up) {
        places.entry(&node.name).or_default().insert(&node.address);
    }
    places
        .into_iter()
        .filter(|(_, places)| places.len() > 1)
        .map(|(name, places)| {
            let places: Vec<String> = places.iter().map(|place| clean(place, false)).collect();
            let (name, places) = (clean(name, false), places.join(" and "));
            format!("more than one node is called {name} ({places}): give each a --name of its own")
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unreachable_node_is_shown_as_down() {
        let node = |name: &str, address: &str| NodeInfo {
            name: name.to_owned(),
            address: address.to_owned(),
            up: true,
            rtt_us: None,
            down_s: None,
        };
        let mut stats = Stats {
            nodes: vec![node("n1", "127.0.0.1:9001"), node("n2", "127.0.0.1:9002")],
            ..Stats::default()
        };
        let silent =
            ["127.0.0.1:9002", "10.0.0.1:9001"].map(|a| (a.to_owned(), "refused".to_owned()));
        mark_unreachable(&mut stats, &silent);
        let shown = "NODE  ADDRESS         STATE\n\
                     n1    127.0.0.1:9001  up\n\
                     n2    127.0.0.1:9002  down\n\
                     ?     10.0.0.1:9001   down\n";
        assert_eq!(format_table(&stats), shown);
    }
    #[test]
    fn two_running_nodes_with_the_same_name_are_reported_with_their_addresses() {
        let node = |address: &str, up| NodeInfo {
            name: "n1".to_owned(),
            address: address.to_owned(),
            up,
            rtt_us: None,
            down_s: None,
        };
        let mut stats = Stats {
            nodes: vec![node("10.0.0.1:9001", true), node("10.0.0.2:9001", true)],
            ..Stats::default()
        };
        let told = "more than one node is called n1 (10.0.0.1:9001 and 10.0.0.2:9001): \
                    give each a --name of its own";
        assert_eq!(duplicate_names(&stats), [told]);
        stats.nodes[0].up = false;
        assert_eq!(duplicate_names(&stats), [""; 0]);
    }
}
