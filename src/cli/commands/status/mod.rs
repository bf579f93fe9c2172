//! `chat status`: asks a node for the state of all nodes in the cluster, and prints it.

mod wait;

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use chat_client::fitness_text::unfit_state;
use chat_client::query;
use chat_protocol::health::{AlarmCount, AlarmKind, AlarmLevel};
use chat_protocol::stats::{NodeInfo, Stats};
use chat_protocol::text::clean;
use chat_protocol::{answer, request};
use clap::Args;
use futures_util::future::join_all;

use crate::cli::connection::{address_prompt, node_choice};
use crate::cli::output::aligned;
use crate::cli::process::exit_error::{ExitError, failure, print_output};
use crate::cli::settings::shared_options::Common;
use crate::cli::settings::value_parsers::node_or_bridge_address;

/// Time that each node has to say how far it is. The client port of some may not be reachable from this machine.
pub(super) const STATE_TIMEOUT: Duration = Duration::from_secs(1);

/// Show the nodes and whether they are up; the exit code is 1 if one is down or unfit
#[derive(Debug, Args)]
pub struct Status {
    /// A node to ask, or the chat's https address; repeatable [default: this machine's nodes]
    #[arg(long, value_name = "ADDR:PORT", value_delimiter = ',', value_parser = node_or_bridge_address)]
    pub node: Vec<String>,
    /// For https, trust only this certificate authority
    #[arg(long, value_name = "FILE")]
    pub ca: Option<PathBuf>,
    /// Print one JSON object
    #[arg(long)]
    pub json: bool,
    /// Wait until all nodes are up and have all data; works only on a machine where you run a node
    #[arg(long)]
    pub wait: bool,
    #[command(flatten)]
    pub common: Common,
}

/// What a node says about itself, as far as it has answered.
type Report = (Option<answer::NodeState>, Option<answer::AlarmCounts>);

/// The states that the running nodes report about themselves and each other, by name.
#[derive(Default)]
struct Progress {
    waiting: BTreeSet<String>,
    behind: BTreeSet<String>,
    /// Their names and addresses. They leave the exit code alone, because scripts restart nodes by it.
    stopped: Vec<(String, String)>,
    notes: BTreeMap<String, String>,
    /// The kinds of each node's own alarms.
    troubles: BTreeMap<String, Vec<AlarmKind>>,
    /// Those of the whole chat, as the asked node sees them; `None` if it has not answered in time.
    alarms: Option<Vec<AlarmCount>>,
}

pub(crate) async fn run(args: &Status) -> Result<(), ExitError> {
    if args.wait {
        wait::wait(args).await?;
    }
    let mut answer = None;
    let mut silent = Vec::new();
    let search = node_choice::choose_nodes(&args.node).await;
    for node in search.cluster_nodes() {
        // Always asks the start nodes, which come first in the list. Asks the remaining nodes only as long as no node
        // has answered.
        if answer.is_some() && !search.start_nodes.contains(&node) {
            break;
        }
        let about_itself = vec![request::NodeState {}.into(), request::AlarmCounts {}.into()];
        match query::stats_before(&node, about_itself).await {
            Ok((stats, more)) => answer = answer.or(Some((node, stats, more))),
            Err(error) => silent.push(address_prompt::Unreachable::new(node, &error)),
        }
    }
    let Some((asked, mut stats, mut more)) = answer else {
        return Err(address_prompt::unreachable_error(&silent));
    };
    // An address that did not answer is reported as down only if the user gave it with `--node`. At a default address,
    // a node may never have run.
    let mut silent = Vec::from_iter(silent.into_iter().map(|node| node.address));
    silent.retain(|node| args.node.contains(node));
    mark_unreachable(&mut stats, &silent);
    let own_report = (
        more.next::<request::NodeState>(STATE_TIMEOUT).await,
        more.next::<request::AlarmCounts>(STATE_TIMEOUT).await,
    );
    let progress = Progress::ask(&asked, &stats, own_report).await;
    show_dialed_address(&mut stats, &asked);
    let text = if args.json {
        format_json(&stats, &progress).map_err(failure)?
    } else {
        format_table(&stats, &progress)
    };
    print_output(&text)?;
    let notes = progress.notes.iter();
    let notes = notes.map(|(node, note)| clean(&format!("{node}: {note}"), false));
    let reasons = Vec::from_iter(duplicate_names(&stats).into_iter().chain(notes));
    // A reason in words says more than the kinds of the alarms that follow from it.
    let summary = progress.summary().filter(|_| reasons.is_empty());
    for line in reasons.into_iter().chain(summary) {
        let _ = writeln!(std::io::stderr(), "chat: {line}");
    }
    if stats.nodes.iter().all(|node| progress.state(node) == "up")
        && !progress.has_failure(args.wait)
    {
        Ok(())
    } else {
        Err(ExitError::Quietly)
    }
}

impl Progress {
    /// Asks the other nodes that are up. `asked` is the address of the one that has sent `stats` and `own_report`.
    async fn ask(asked: &str, stats: &Stats, own_report: Report) -> Progress {
        let ask = async |node: &NodeInfo| {
            let report = tokio::join!(
                query::ask(&node.address, request::NodeState {}, STATE_TIMEOUT),
                query::ask(&node.address, request::AlarmCounts {}, STATE_TIMEOUT)
            );
            (node.name.clone(), report)
        };
        let mut progress = Progress::default();
        let is_other = |node: &&NodeInfo| node.up && node.name != stats.node;
        let asking = join_all(stats.nodes.iter().filter(is_other).map(ask));
        let (mut reports, troubles) = tokio::join!(asking, troubles_behind(asked));
        reports.push((stats.node.clone(), own_report));
        for (name, (answer, counts)) in reports {
            // From another machine, a loopback address leads to another node.
            if let Some(answer::NodeState {
                node,
                serves,
                note,
                behind,
                ..
            }) = answer
                && node == name
            {
                progress.behind.extend(behind);
                progress.notes.extend(note.map(|note| (name.clone(), note)));
                progress.waiting.extend((!serves).then_some(node));
            }
            if let Some(answer::AlarmCounts {
                node,
                alarms,
                own,
                mut stopped,
            }) = counts
                && node == name
            {
                stopped.retain(|(name, address)| {
                    node == stats.node
                        && stats
                            .nodes
                            .iter()
                            .all(|other| other.name != *name && other.address != *address)
                });
                progress.stopped.extend(stopped);
                progress.alarms = progress.alarms.or((node == stats.node).then_some(alarms));
                progress.troubles.insert(node, own);
            }
        }
        progress.troubles.extend(troubles);
        progress
    }

    fn state(&self, node: &NodeInfo) -> &'static str {
        let troubles = self.troubles.get(&node.name).map_or(&[][..], Vec::as_slice);
        if !node.up {
            "down"
        } else if troubles.contains(&AlarmKind::NatsRefuses) {
            "refused by NATS"
        } else if self.waiting.contains(&node.name) {
            "waiting for decisions"
        } else if let Some(state) = unfit_state(troubles) {
            state
        } else if self.behind.contains(&node.name) {
            "behind"
        } else {
            "up"
        }
    }

    /// Returns whether something is wrong that the table may not show. Other alarms leave the exit code alone, because
    /// scripts restart nodes by it. `--wait` is about the nodes alone.
    fn has_failure(&self, is_waiting: bool) -> bool {
        let mut kinds = self.alarms.iter().flatten().map(|alarm| alarm.kind);
        kinds.any(|kind| {
            unfit_state(&[kind]).is_some() || (kind == AlarmKind::BridgeDown && !is_waiting)
        })
    }

    fn summary(&self) -> Option<String> {
        let alarms = self
            .alarms
            .iter()
            .flatten()
            .filter(|alarm| alarm.level == AlarmLevel::Alarm);
        let kinds =
            Vec::from_iter(alarms.map(|alarm| format!("{} ({})", alarm.kind.title(), alarm.count)));
        let advice = "on a node's machine, `chat doctor` says what to do";
        (!kinds.is_empty()).then(|| format!("alarms: {}; {advice}", kinds.join(", ")))
    }
}

/// Returns the kinds of the alarms of each node behind a name with several machines. From outside, their bridges may be
/// the only way to these nodes.
async fn troubles_behind(address: &str) -> Vec<(String, Vec<AlarmKind>)> {
    let machines = query::machines(address).await.unwrap_or_default();
    let several = machines.iter().filter(|_| machines.len() > 1);
    let asking =
        several.map(|at| query::ask_at(address, Some(at), request::AlarmCounts {}, STATE_TIMEOUT));
    let answers = join_all(asking).await.into_iter().flatten();
    answers.map(|answer| (answer.node, answer.own)).collect()
}

/// A node that listens on all addresses names itself by one that nobody can dial. Shows the one that has worked instead.
fn show_dialed_address(stats: &mut Stats, asked: &str) {
    for node in stats
        .nodes
        .iter_mut()
        .filter(|node| node.name == stats.node)
    {
        let address = node.address.parse::<SocketAddr>();
        if address.is_ok_and(|address| address.ip().is_unspecified()) {
            asked.clone_into(&mut node.address);
        }
    }
}

/// Returns the node's answer, with the `state` of each node and the counts of the alarms added.
fn format_json(stats: &Stats, progress: &Progress) -> serde_json::Result<String> {
    let mut json = serde_json::to_value(stats)?;
    for (index, node) in stats.nodes.iter().enumerate() {
        json["nodes"][index]["state"] = progress.state(node).into();
    }
    if !progress.stopped.is_empty() {
        json["stopped"] = progress
            .stopped
            .iter()
            .map(|(name, _)| name.as_str())
            .collect();
    }
    if let Some(alarms) = &progress.alarms {
        json["alarms"] = serde_json::to_value(alarms)?;
    }
    Ok(format!("{json}\n"))
}

/// Marks the nodes in `silent`, which did not answer, as down. Adds an entry for each one that `stats` lacks.
fn mark_unreachable(stats: &mut Stats, silent: &[String]) {
    for address in silent {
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

fn format_table(stats: &Stats, progress: &Progress) -> String {
    let rows = stats.nodes.iter().map(|node| {
        let state = progress.state(node);
        [
            clean(&node.name, false),
            clean(&node.address, false),
            state.to_owned(),
        ]
    });
    let stopped = progress
        .stopped
        .iter()
        .map(|(name, address)| [name.as_str(), address, "stopped"].map(|cell| clean(cell, false)));
    let heading = ["NODE", "ADDRESS", "STATE"].map(str::to_owned);
    let rows = std::iter::once(heading).chain(rows).chain(stopped);
    aligned(&Vec::from_iter(rows.map(Vec::from)))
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
            let name = clean(name, false);
            let places = places.join(" and ");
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
        let silent = ["127.0.0.1:9002", "10.0.0.1:9001"].map(str::to_owned);
        mark_unreachable(&mut stats, &silent);
        let shown = "NODE  ADDRESS         STATE\n\
                     n1    127.0.0.1:9001  up\n\
                     n2    127.0.0.1:9002  down\n\
                     ?     10.0.0.1:9001   down\n";
        assert_eq!(format_table(&stats, &Progress::default()), shown);
    }

    #[test]
    fn a_node_that_is_behind_is_not_simply_up_and_the_address_can_be_dialed() {
        let node = NodeInfo {
            name: "n1".to_owned(),
            address: "0.0.0.0:9001".to_owned(),
            up: true,
            rtt_us: None,
            down_s: None,
        };
        let mut stats = Stats {
            node: "n1".to_owned(),
            nodes: vec![node],
            ..Stats::default()
        };
        let mut progress = Progress::default();
        progress.behind.insert("n1".to_owned());
        show_dialed_address(&mut stats, "10.0.0.1:9001");
        assert!(format_table(&stats, &progress).ends_with("n1    10.0.0.1:9001  behind\n"));
        assert!(
            format_json(&stats, &progress)
                .unwrap()
                .contains(r#""state":"behind""#)
        );
    }

    #[test]
    fn a_node_that_is_stalled_or_cut_off_is_not_up() {
        let node = NodeInfo {
            name: "n1".to_owned(),
            address: String::new(),
            up: true,
            rtt_us: None,
            down_s: None,
        };
        for (kind, state) in [
            (AlarmKind::StoreStalled, "disk stalled"),
            (AlarmKind::Isolated, "cut off"),
            (AlarmKind::DiskLow, "up"),
        ] {
            let mut progress = Progress::default();
            progress.troubles.insert(node.name.clone(), vec![kind]);
            assert_eq!(progress.state(&node), state);
        }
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
