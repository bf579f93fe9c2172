//! `chat status --wait`: waits until all nodes are up and have all data, for example between two steps of an
//! upgrade.

use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

use chat_client::{ClientEvent, query};
use chat_protocol::health::{AlarmKind, Health, Presence};
use chat_protocol::stats::{NodeFigures, Stats};
use chat_protocol::text::clean;
use chat_protocol::{ServerFrame, answer, request};
use tokio::time::sleep;

use super::{STATE_TIMEOUT, Status};
use crate::cli::connection::catch_up::{CatchUpWait, WaitState};
use crate::cli::connection::node_choice;
use crate::cli::connection::script_client::{ScriptClient, SignIn};
use crate::cli::local_nodes;
use crate::cli::process::exit_error::{ExitError, failure, print_notice};
use crate::cli::settings::shared_options::Person;

const PROGRAM: &str = "chat status";

/// Pause between two attempts to connect to a node.
const RETRY_DELAY: Duration = Duration::from_millis(500);

/// How long a node may take from its first answer to its record in the registry of local nodes.
const REGISTRATION_WAIT_MAX: Duration = Duration::from_secs(2);

/// The node reports the state of all nodes once a second. The program waits until this many reports in a row say that
/// all nodes are up and have all messages. One report is not enough, because a node that has just started does not know
/// all other nodes in its first second.
const COMPLETE_UPDATES: u32 = 3;

/// A node learns only every two seconds what its peers have. While people write, the peers therefore always seem to lack
/// the newest events. The events of this many reports do not count as missing.
const RECENT_UPDATES: usize = 3;

/// Shortest interval between two lines that differ only in the number of missing messages.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);

/// Waits until all nodes are up and have all data, and meanwhile prints what it is waiting for.
///
/// # Errors
/// When the nodes do not grant the OS user administrator rights, a node cannot fetch what it lacks, or a signal arrives.
pub(crate) async fn wait(args: &Status) -> Result<(), ExitError> {
    let node = wait_for_node(args).await;
    wait_for_registration(&node).await;
    let person = Person {
        node: args.node.clone(),
        ca: args.ca.clone(),
        name: None,
    };
    let mut script = ScriptClient::connect(PROGRAM, &person, SignIn::UnseenAdmin).await?;
    let mut complete = 0;
    let mut recent = EventCounts::default();
    let mut told = String::new();
    let mut told_at = Instant::now();
    let mut catching_up = CatchUpWait::begin(Instant::now());
    let notes = loop {
        let mut data = WaitState::Waiting(None);
        let missing = match script.next_event().await? {
            ClientEvent::Online { .. } => {
                script.request_stats()?;
                continue;
            }
            ClientEvent::Offline { reason, .. } => {
                Some(format!("the connection to the node is lost ({reason})"))
            }
            ClientEvent::Frame(response) => match response.frame {
                ServerFrame::Stats(stats) if !stats.figures.is_empty() => {
                    recent.record(&stats);
                    let asked_at = Instant::now();
                    match script.health().await? {
                        Some(health) => {
                            data = catching_up.check(&health.nodes, asked_at, Instant::now());
                            what_is_missing(&stats, &health, &recent)
                        }
                        None => Some("the node does not report its health".to_owned()),
                    }
                }
                _ => continue,
            },
            _ => continue,
        };
        complete = if missing.is_none() { complete + 1 } else { 0 };
        let missing = match data {
            WaitState::Done(notes) if complete >= COMPLETE_UPDATES => break notes,
            WaitState::Done(_) => missing,
            WaitState::Waiting(backlog) => missing.or(backlog),
            WaitState::Stuck(why) => return Err(failure(why)),
        };
        let words = |line: &str| line.replace(|c: char| c.is_ascii_digit(), "");
        if let Some(missing) = missing.filter(|missing| *missing != told)
            && (words(&missing) != words(&told) || told_at.elapsed() >= PROGRESS_INTERVAL)
        {
            print_notice(PROGRAM, &missing);
            told = missing;
            told_at = Instant::now();
        }
    };
    notes.iter().for_each(|note| print_notice(PROGRAM, note));
    script.client.close().await;
    Ok(())
}

/// Waits until a node answers and lets people in, because the node on this machine may be restarting. Returns the node's
/// name.
async fn wait_for_node(args: &Status) -> String {
    let nodes = node_choice::choose_nodes(&args.node).await.all_nodes();
    let mut told = String::new();
    loop {
        let mut why = "no node answers yet".to_owned();
        for node in &nodes {
            let greeting = match query::greeting(node).await {
                Ok(greeting) => greeting,
                Err(error @ query::QueryError::TooOld(_)) => {
                    why = format!("{node}: {error}");
                    continue;
                }
                Err(_) => continue,
            };
            let Some(answer::NodeState {
                serves: false,
                note,
                ..
            }) = query::ask(node, request::NodeState {}, STATE_TIMEOUT).await
            else {
                return greeting.node;
            };
            why = clean(
                &format!("{}: {}", greeting.node, note.unwrap_or_default()),
                false,
            );
            break;
        }
        if why != told {
            print_notice(PROGRAM, &why);
            told = why;
        }
        sleep(RETRY_DELAY).await;
    }
}

/// A node that is starting answers a moment before it registers, and only its record leads to its admin token. A node
/// of another machine never registers here, so the wait is short.
async fn wait_for_registration(name: &str) {
    let started = Instant::now();
    let is_registered = || {
        local_nodes::registered_nodes()
            .iter()
            .any(|node| node.node == name)
    };
    while !is_registered() && started.elapsed() < REGISTRATION_WAIT_MAX {
        sleep(RETRY_DELAY).await;
    }
}

/// The number of events that each node had in its last reports, the oldest first.
#[derive(Default)]
struct EventCounts(BTreeMap<String, VecDeque<u64>>);

impl EventCounts {
    fn record(&mut self, stats: &Stats) {
        for figures in &stats.figures {
            let counts = self.0.entry(figures.node.clone()).or_default();
            counts.push_back(figures.events);
            if counts.len() > RECENT_UPDATES + 1 {
                counts.pop_front();
            }
        }
    }

    /// Returns how many events the node has stored during its last `RECENT_UPDATES` reports.
    fn stored_lately(&self, figures: &NodeFigures) -> u64 {
        let earlier = self.0.get(&figures.node).and_then(VecDeque::front);
        earlier.map_or(0, |earlier| figures.events.saturating_sub(*earlier))
    }
}

/// Returns the first reason to keep waiting: a node that is down, not connected, or without all decisions and messages.
fn what_is_missing(stats: &Stats, health: &Health, recent: &EventCounts) -> Option<String> {
    if let Some(node) = stats.nodes.iter().find(|node| !node.up) {
        return Some(clean(
            &format!(
                "{0} is down; if it is gone for good: chat machine forget {0}",
                node.name
            ),
            false,
        ));
    }
    let is_silent = |name: &String| !stats.figures.iter().any(|figures| figures.node == *name);
    let mut names = stats.nodes.iter().map(|node| &node.name);
    if let Some(name) = names.find(|name| is_silent(name)) {
        return Some(format!("{name} sends no statistics yet"));
    }
    // `stats` leaves out a node that was shut down, although it may be the one that is being upgraded.
    if let Some(node) = health.nodes.iter().find(|node| node.state != Presence::Up) {
        let name = clean(&node.name, false);
        return Some(match node.state {
            Presence::Awaited => format!("{name} is not connected yet"),
            _ => format!("{name} has stopped; if it is gone for good: chat machine forget {name}"),
        });
    }
    if let Some(alarm) = health.alarms.iter().find(|alarm| alarm.kind.is_waiting()) {
        return Some(format!(
            "{} waits for the other nodes' account changes",
            alarm.node
        ));
    }
    if let Some(alarm) = health
        .alarms
        .iter()
        .find(|alarm| alarm.kind == AlarmKind::NatsRefuses)
    {
        return Some(clean(&alarm.line(), false));
    }
    stats.figures.iter().find_map(|figures| {
        let node = &figures.node;
        let mut peers = figures.peers.iter();
        let peer =
            peers.find(|peer| !peer.up || peer.lag_events > recent.stored_lately(figures))?;
        Some(if peer.up {
            format!(
                "{} does not have all messages yet ({} missing)",
                peer.name, peer.lag_events
            )
        } else {
            format!("{node} has no connection to {}", peer.name)
        })
    })
}

#[cfg(test)]
mod tests {
    use chat_protocol::stats::{NodeInfo, PeerFigures};

    use super::*;

    #[test]
    fn all_nodes_must_be_up_linked_and_have_everything() {
        let node = |name: &str, up| NodeInfo {
            name: name.to_owned(),
            address: String::new(),
            up,
            rtt_us: None,
            down_s: None,
        };
        let figures = |name: &str, peer: &str, up, lag_events| NodeFigures {
            node: name.to_owned(),
            peers: vec![PeerFigures {
                name: peer.to_owned(),
                up,
                lag_events,
                ..PeerFigures::default()
            }],
            ..NodeFigures::default()
        };
        let mut stats = Stats {
            nodes: vec![node("n1", true), node("n2", false)],
            figures: vec![figures("n1", "n2", true, 7)],
            ..Stats::default()
        };
        let missing = |stats: &Stats| {
            what_is_missing(stats, &Health::default(), &EventCounts::default()).unwrap_or_default()
        };
        assert!(missing(&stats).starts_with("n2 is down"));
        stats.nodes[1].up = true;
        assert_eq!(missing(&stats), "n2 sends no statistics yet");
        stats.figures.push(figures("n2", "n1", false, 0));
        assert_eq!(
            missing(&stats),
            "n2 does not have all messages yet (7 missing)"
        );
        stats.figures[0].peers[0].lag_events = 0;
        assert_eq!(missing(&stats), "n2 has no connection to n1");
        stats.figures[1].peers[0].up = true;
        assert_eq!(missing(&stats), "");
    }

    #[test]
    fn only_the_events_of_the_last_seconds_may_be_missing() {
        let mut recent = EventCounts::default();
        let mut is_complete = |events, lag_events| {
            let peer = PeerFigures {
                up: true,
                lag_events,
                ..PeerFigures::default()
            };
            let figures = vec![NodeFigures {
                events,
                peers: vec![peer],
                ..NodeFigures::default()
            }];
            let stats = Stats {
                figures,
                ..Stats::default()
            };
            recent.record(&stats);
            what_is_missing(&stats, &Health::default(), &recent).is_none()
        };
        assert!(!is_complete(1000, 15));
        assert!(!is_complete(1010, 15));
        assert!(is_complete(1020, 15));
        assert!(!is_complete(1030, 500));
        // Nobody writes any more, so after three reports nothing may be missing.
        assert!(is_complete(1030, 1) && is_complete(1030, 1));
        assert!(!is_complete(1030, 1));
    }
}
