//! Plans the faults of a simulation, and their times, from its seed. All faults end before the simulation does. So the
//! final checks can also verify that the nodes have recovered.

use std::time::Duration;

use chat_common::rng::Rng;
use chat_protocol::time::{DAY, HOUR, micros};

/// A restore from a backup that lasts longer than this has late peers.
const LATE_FROM: Duration = Duration::from_secs(3);

/// One kind of fault.
#[derive(Clone, Debug, PartialEq)]
pub enum Fault {
    /// The process ends as after kill -9, and restarts after a while.
    Kill { node: usize },
    /// The machine loses power, and with it everything that was only in memory.
    PowerCut { node: usize },
    /// All machines lose power at once.
    PowerCutOfAll,
    /// The process stops for a while and then continues.
    Freeze { node: usize },
    /// The network drops all frames from the first node of each pair to the second.
    Cut { directions: Vec<(usize, usize)> },
    /// The network drops all frames from the first node of each pair to the second, for 300 ms of every 600 ms.
    Flap { directions: Vec<(usize, usize)> },
    /// The disk accepts no writes.
    DiskFull { node: usize },
    /// The wall clock jumps by `us` microseconds. If `restart` is true, the process also restarts, and so begins with
    /// the wrong time.
    ClockJump { node: usize, us: i64, restart: bool },
    /// The node's log on the disk is restored to an earlier state. With `in_place`, the old content is written into the
    /// existing file, so the node cannot notice the fault by the file's inode. Otherwise, a new file replaces it.
    Restore { node: usize, in_place: bool },
    /// The node is restored from a backup and starts at once, while all other nodes are frozen.
    LatePeers { node: usize },
    /// Like `Freeze`, but the monotonic clock stops too, so only the wall clock shows the pause.
    Suspend { node: usize },
    /// The node loses its data folder, and starts as a new one.
    Empty { node: usize },
    /// The node is off while the others go on. Then `days` pass, and it returns without reaching them at first.
    LongAbsence { node: usize, days: u32 },
}

/// A fault with its start and duration.
#[derive(Clone, Debug)]
pub struct PlannedFault {
    pub at: Duration,
    pub lasts: Duration,
    pub fault: Fault,
}

/// Plans faults that start after `from` and end before `to`. Only one node's disk is ever restored to an earlier state,
/// so an event that is on two disks is never lost. With `has_absences`, nodes are also suspended, emptied or long absent.
pub fn plan(
    chance: &mut Rng,
    nodes: usize,
    from: Duration,
    to: Duration,
    has_absences: bool,
) -> Vec<PlannedFault> {
    let count = 2 + chance.below(6);
    let restored = chance.below(nodes as u64) as usize;
    let mut planned = Vec::new();
    for _ in 0..count {
        let lasts = chance.millis(200, 8_000).min(to - from);
        let at = from + chance.millis(0, (to - from - lasts).as_millis() as u64);
        let node = chance.below(nodes as u64) as usize;
        let fault = match chance.below(12) {
            0 | 1 => Fault::Kill { node },
            2 => Fault::PowerCut { node },
            3 => Fault::PowerCutOfAll,
            4 => Fault::Freeze { node },
            5 => Fault::Cut {
                directions: partition(chance, nodes),
            },
            6 => Fault::Cut {
                directions: one_way_cuts(chance, nodes),
            },
            7 => Fault::Flap {
                directions: partition(chance, nodes),
            },
            8 => Fault::DiskFull { node },
            9 | 10 => Fault::ClockJump {
                node,
                us: *chance.pick(&[
                    -micros(HOUR),
                    -5_000_000,
                    -200_000,
                    200_000,
                    5_000_000,
                    micros(DAY),
                ]),
                restart: chance.one_in(2),
            },
            _ => {
                let in_place = chance.one_in(2);
                if !in_place && lasts > LATE_FROM {
                    Fault::LatePeers { node: restored }
                } else {
                    Fault::Restore {
                        node: restored,
                        in_place,
                    }
                }
            }
        };
        planned.push(PlannedFault { at, lasts, fault });
    }
    for _ in 0..if has_absences { 2 } else { 0 } {
        let node = chance.below(nodes as u64) as usize;
        let days = *chance.pick(&[5, 40]);
        let fault = match chance.below(3) {
            0 => Fault::Suspend { node },
            1 => Fault::Empty { node: restored },
            _ => Fault::LongAbsence { node, days },
        };
        let at = from + chance.millis(0, 6_000);
        let lasts = chance.millis(2_000, 7_000);
        planned.push(PlannedFault { at, lasts, fault });
    }
    planned.sort_by_key(|planned| planned.at);
    planned
}

/// Splits the nodes into two groups that cannot reach each other.
fn partition(chance: &mut Rng, nodes: usize) -> Vec<(usize, usize)> {
    let side: Vec<bool> = (0..nodes).map(|_| chance.one_in(2)).collect();
    pairs(nodes).filter(|(a, b)| side[*a] != side[*b]).collect()
}

/// Picks random pairs of nodes. The network drops the frames from the first node of each pair to the second.
fn one_way_cuts(chance: &mut Rng, nodes: usize) -> Vec<(usize, usize)> {
    pairs(nodes).filter(|_| chance.one_in(3)).collect()
}

fn pairs(nodes: usize) -> impl Iterator<Item = (usize, usize)> {
    (0..nodes)
        .flat_map(move |a| (0..nodes).map(move |b| (a, b)))
        .filter(|(a, b)| a != b)
}
