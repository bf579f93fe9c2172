//! Waits until nodes have the data that the others had when the wait began, and warns of copies that may lack data.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use chat_protocol::Ts;
use chat_protocol::checkup::Checkup;
use chat_protocol::health::{Backlog, NodeStatus};
use chat_protocol::text::clean;
use tokio::time::{sleep, timeout};

use super::control_client::{ControlClient, no_answer};
use crate::cli::commands::backup::other_data::why_stopped_is_behind;
use crate::cli::process::exit_error::{ExitError, failure, print_notice};

/// A second round covers the files of the messages that came in the first, and announcements that a slow link delayed.
const ROUNDS: u32 = 2;

const POLL: Duration = Duration::from_millis(250);

/// Shortest interval between two lines about the progress.
const REPORT_EVERY: Duration = Duration::from_secs(10);

/// A backup must also work while its node hangs.
const CHECKUP_WAIT_MAX: Duration = Duration::from_secs(5);

pub(crate) struct CatchUpWait {
    round_began: Instant,
    rounds_done: u32,
    /// The nodes that have reported their backlog at the last check, with the times of their starts.
    reporting: Option<Vec<(String, Ts)>>,
}

/// The texts are sanitized.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum WaitState {
    /// With the data that is known to be missing.
    Waiting(Option<String>),
    Stuck(String),
    /// With a note on each thing that nobody can supply or report.
    Done(Vec<String>),
}

impl CatchUpWait {
    pub(crate) fn begin(now: Instant) -> CatchUpWait {
        CatchUpWait {
            round_began: now,
            rounds_done: 0,
            reporting: None,
        }
    }

    /// Takes the state of the awaited nodes, as it was requested at `asked_at` and has arrived at `now`.
    pub(crate) fn check(
        &mut self,
        nodes: &[NodeStatus],
        asked_at: Instant,
        now: Instant,
    ) -> WaitState {
        let reporting = nodes.iter().filter(|node| node.backlog.is_some());
        let reporting = Vec::from_iter(reporting.map(|node| (node.name.clone(), node.since)));
        // A node that comes or restarts may lack anything, and bring anything.
        if self
            .reporting
            .replace(reporting.clone())
            .is_some_and(|before| before != reporting)
        {
            self.round_began = now;
            self.rounds_done = 0;
        }
        let round_ms = (asked_at - self.round_began).as_millis() as u64;
        let backlogs = nodes
            .iter()
            .filter_map(|node| Some((clean(&node.name, false), node.backlog?)));
        let behind =
            backlogs.filter(|(_, backlog)| backlog.lag_ms.is_none_or(|lag| lag > round_ms));
        match behind.max_by_key(|(_, backlog)| (backlog.is_stuck, backlog.overdue().is_some())) {
            _ if self.rounds_done == ROUNDS => {}
            Some((name, backlog)) if backlog.is_stuck => {
                let missing = backlog.missing().unwrap_or_else(|| "data".to_owned());
                return WaitState::Stuck(format!(
                    "{name} lacks {missing}, and has received nothing of that for minutes: `chat doctor` may say why"
                ));
            }
            Some((name, backlog)) => {
                return WaitState::Waiting(
                    backlog
                        .overdue()
                        .map(|overdue| format!("{name} still lacks {overdue}")),
                );
            }
            None => {
                self.round_began = now;
                self.rounds_done += 1;
            }
        }
        match self.rounds_done {
            ROUNDS => WaitState::Done(nodes.iter().filter_map(note).collect()),
            _ => WaitState::Waiting(None),
        }
    }
}

fn note(node: &NodeStatus) -> Option<String> {
    let name = clean(&node.name, false);
    Some(match node.backlog {
        None => format!("{name} cannot report whether it has all files and personal state"),
        Some(backlog) => format!(
            "{name} lacks {} that no reachable node has",
            backlog.unavailable()?
        ),
    })
}

/// Waits until the node with this data folder has the data of the nodes in its reach. Returns why it has given up.
pub(crate) async fn wait_for_local_node(
    program: &str,
    data: &PathBuf,
) -> Result<Option<String>, ExitError> {
    let mut wait = CatchUpWait::begin(Instant::now());
    let mut told_at = Instant::now();
    loop {
        let asked_at = Instant::now();
        let Checkup { stats, health, .. } = checkup(data).await?;
        let mut nodes = health.nodes;
        if nodes.len() <= 1 {
            return Ok(None);
        }
        // On NATS, personal state comes through a neighbour, which may still be fetching it.
        let passes_on = |backlog: Backlog| {
            backlog.personal > 0 && backlog.lag_ms.is_none() && !backlog.is_stuck
        };
        nodes.retain(|node| node.name == stats.node || node.backlog.is_some_and(passes_on));
        match wait.check(&nodes, asked_at, Instant::now()) {
            WaitState::Done(notes) => {
                notes.iter().for_each(|note| print_notice(program, note));
                return Ok(None);
            }
            WaitState::Stuck(why) => return Ok(Some(why)),
            WaitState::Waiting(Some(what)) if told_at.elapsed() >= REPORT_EVERY => {
                print_notice(program, &what);
                told_at = Instant::now();
            }
            WaitState::Waiting(_) => {}
        }
        sleep(POLL).await;
    }
}

/// Returns why the data in this folder may lack something that other nodes have.
pub(crate) async fn why_incomplete(data: &PathBuf) -> Option<String> {
    let Ok(Checkup { stats, health, .. }) = timely_checkup(data).await else {
        return why_stopped_is_behind(data);
    };
    Some(clean(&health.why_incomplete(&stats.node)?, false))
}

/// Returns `None` if the node is stopped, or hangs.
pub(crate) async fn timely_checkup(data: &PathBuf) -> Result<Checkup, ExitError> {
    let asked = timeout(CHECKUP_WAIT_MAX, checkup(data)).await;
    asked.map_err(|_| failure(no_answer(CHECKUP_WAIT_MAX)))?
}

/// `what` is the copy that the program makes, such as "the backup".
pub(crate) async fn warn_if_incomplete(program: &str, what: &str, data: &PathBuf) {
    if let Some(why) = why_incomplete(data).await {
        print_notice(program, &format!("{what} may be incomplete: {why}"));
    }
}

pub(crate) async fn checkup(data: &PathBuf) -> Result<Checkup, ExitError> {
    ControlClient::connect(Some(data)).await?.checkup().await
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the states of a wait that gets one of these reports each second.
    fn states(reports: &[Option<Backlog>]) -> Vec<WaitState> {
        let mut now = Instant::now();
        let mut wait = CatchUpWait::begin(now);
        let check = |backlog: &Option<Backlog>| {
            now += Duration::from_secs(1);
            let node = NodeStatus {
                name: "n2".to_owned(),
                backlog: *backlog,
                ..NodeStatus::default()
            };
            wait.check(&[node], now, now)
        };
        reports.iter().map(check).collect()
    }

    fn lagging(lag_ms: u64) -> Backlog {
        Backlog {
            lag_ms: Some(lag_ms),
            events: 3,
            ..Backlog::default()
        }
    }

    #[test]
    fn the_wait_begins_again_when_a_node_reports_late() {
        let states = states(&[None, None, Some(lagging(500))]);
        assert_eq!(states[2], WaitState::Waiting(None));
    }

    #[test]
    fn the_wait_ends_in_a_busy_chat_when_the_node_has_twice_passed_its_beginning() {
        let states = states(&[Some(lagging(1500)); 5]);
        let done = states
            .iter()
            .position(|it| *it == WaitState::Done(Vec::new()));
        assert_eq!(done, Some(3));
        assert_eq!(states[3], states[4]);
    }

    #[test]
    fn the_wait_names_what_is_missing_and_what_nobody_can_supply_or_report() {
        let filling = Backlog {
            personal: 900,
            files: 1,
            ..Backlog::default()
        };
        let reports = [
            Some(filling),
            Some(Backlog {
                is_stuck: true,
                ..filling
            }),
            Some(Backlog {
                unavailable_files: 2,
                ..lagging(0)
            }),
            None,
        ];
        let lines = reports.map(|it| format!("{:?}", states(&[it; 2])[1]));
        insta::assert_snapshot!(lines.join("\n"), @r#"
        Waiting(Some("n2 still lacks 900 personal changes, 1 file"))
        Stuck("n2 lacks 900 personal changes, 1 file, and has received nothing of that for minutes: `chat doctor` may say why")
        Done(["n2 lacks 2 files that no reachable node has"])
        Done(["n2 cannot report whether it has all files and personal state"])
        "#);
    }
}
