//! Computes for each fault how long writers waited for a response while a healthy node was available.

use std::collections::BTreeMap;
use std::time::Duration;

/// The longest time that writers may wait for an acknowledgement.
pub const STALL_MAX: Duration = Duration::from_secs(5);

/// The times of a fault, measured from the start of the run.
#[derive(Clone, Copy, Debug)]
pub struct FaultWindow {
    pub begun: Duration,
    pub healed: Duration,
    /// The time from which clients could reach a healthy node: `begun`, or later if the fault affected all nodes. A
    /// client's wait before this time does not count as an error.
    pub reachable: Duration,
}

/// Returns, for each fault, the longest time that a writer waited for a response, and this writer's number. Does not
/// count times in which no node was available. `answers` contains the writer's number and the time of each response.
/// `end` is the time at which the writers were told to stop.
pub fn longest_stalls(
    answers: &[(usize, Duration)],
    windows: &[FaultWindow],
    end: Duration,
) -> Vec<(Duration, usize)> {
    let mut by_writer: BTreeMap<usize, Vec<Duration>> = BTreeMap::new();
    for (writer, at) in answers {
        by_writer.entry(*writer).or_default().push(*at);
    }
    let of = |window: &FaultWindow| {
        let waits = by_writer
            .iter()
            .map(|(writer, answers)| (longest_in_window(answers, *window, windows, end), *writer));
        waits.max().unwrap_or_default()
    };
    windows.iter().map(of).collect()
}

fn longest_in_window(
    answers: &[Duration],
    window: FaultWindow,
    all: &[FaultWindow],
    end: Duration,
) -> Duration {
    // Includes some time after the fault, because healing can cause waits too.
    let until = end.min(window.healed + STALL_MAX + STALL_MAX / 5);
    let mut last = window.begun;
    let mut longest = Duration::ZERO;
    let within = answers.iter().copied().filter(|at| *at > window.begun);
    for at in within.chain([until]) {
        let at = at.min(until);
        let without: Duration = all
            .iter()
            .map(|other| time_without_node(other, last, at))
            .sum();
        longest = longest.max(at.saturating_sub(last).saturating_sub(without));
        if at == until {
            break;
        }
        last = at;
    }
    longest
}

/// Returns how much of the interval `from..to` had no available node because of this fault.
fn time_without_node(window: &FaultWindow, from: Duration, to: Duration) -> Duration {
    let to = to.min(window.reachable);
    to.saturating_sub(from.max(window.begun))
}
