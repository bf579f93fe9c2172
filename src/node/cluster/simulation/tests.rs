//! Simulates many clusters, one for each seed, and checks that their nodes lose no acknowledged event
//! and no account fact. Also injects one bug at a time, such as acknowledging an event before it is stored, and checks
//! that the simulation detects the bug. To run more seeds, or a specific one:
//!
//! ```text
//! ./test simulation --cluster --seeds 20000
//! ./test simulation --cluster --seed 4711
//! ```

use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

use super::fact_oracle::FactOracle;
use super::oracle::Oracle;
use super::world::World;
use crate::support::injected_faults::{InjectedFault, inject_fault};
use crate::support::sample_size::sample_size;

/// Number of simulated clusters among the unit tests. `./test simulation` simulates many more.
const SEEDS: u32 = 20;

/// The checks must notice an injected fault after at most this many simulated clusters.
const SEEDS_TO_NOTICE: u64 = 1_000;

fn env_number(name: &str) -> Option<u64> {
    let text = std::env::var(name).ok()?;
    Some(
        text.parse()
            .unwrap_or_else(|_| panic!("{name} is a number, not {text:?}")),
    )
}

/// Simulates the cluster of `seed`. If a check fails, returns the errors with the trace of events.
fn run_seed(seed: u64) -> Result<World, String> {
    let mut world = World::new(seed);
    let settled = world.run();
    let mut wrong = Oracle::check_all(&world);
    wrong.extend(FactOracle::check_all(&world));
    if settled.is_none() {
        wrong.insert(0, "the nodes did not come to hold the same".to_owned());
    }
    if wrong.is_empty() {
        return Ok(world);
    }
    let nodes = world.nodes.len();
    let trace = world.trace.text();
    let wrong = wrong.join("\n- ");
    Err(format!(
        "{trace}\n\nseed {seed}, {nodes} nodes:\n- {wrong}\n(again: ./test simulation --cluster --seed {seed})"
    ))
}

#[test]
fn no_acknowledged_message_is_lost_and_all_nodes_converge() {
    if let Some(seed) = env_number("CHAT_SIMULATION_SEED") {
        if let Err(trace) = run_seed(seed) {
            panic!("{trace}");
        }
        return;
    }
    let seeds = env_number("CHAT_SIMULATION_SEEDS").unwrap_or(sample_size(SEEDS).into());
    let next = AtomicU64::new(0);
    let acknowledged = AtomicUsize::new(0);
    let decided = AtomicUsize::new(0);
    let failed = Mutex::new(None);
    std::thread::scope(|scope| {
        let threads = std::thread::available_parallelism().map_or(2, usize::from);
        for _ in 0..threads {
            scope.spawn(|| {
                while failed.lock().unwrap().is_none() {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    if seed >= seeds {
                        return;
                    }
                    match run_seed(seed) {
                        Ok(world) => {
                            let confirmed = world.fact_oracle.confirmed_count();
                            decided.fetch_add(confirmed, Ordering::Relaxed);
                            acknowledged
                                .fetch_add(world.oracle.acknowledged_count(), Ordering::Relaxed);
                        }
                        Err(trace) => *failed.lock().unwrap() = Some(trace),
                    }
                }
            });
        }
    });
    if let Some(trace) = failed.into_inner().unwrap() {
        panic!("{trace}");
    }
    let acknowledged = acknowledged.into_inner() as u64;
    let decided = decided.into_inner() as u64;
    println!("{seeds} worlds, {acknowledged} acknowledgements and {decided} decisions kept");
    assert!(
        acknowledged > 10 * seeds,
        "people came to write: {acknowledged}"
    );
    assert!(
        decided > 10 * seeds,
        "people decided about each other: {decided}"
    );
}

/// Injects a fault, and returns a seed with which the checks notice it. Tries `seed` first, which has revealed the
/// fault before, and then all seeds from 0 on.
fn find_failing_seed(rule: InjectedFault, seed: u64) -> Option<u64> {
    inject_fault(Some(rule));
    let mut seeds = std::iter::once(seed).chain(0..SEEDS_TO_NOTICE);
    let found = seeds.find(|seed| run_seed(*seed).is_err());
    inject_fault(None);
    if found != Some(seed) {
        println!("{rule:?} shows in {found:?}, and no longer in world {seed}");
    }
    found
}

#[test]
fn the_simulation_detects_every_injected_fault() {
    // Each fault comes with a seed that is known to reveal it, because a search from 0 takes most of a minute.
    let rules = [
        (InjectedFault::AcksBeforeCommit, 0),
        (InjectedFault::CountsUnackedCopies, 0),
        (InjectedFault::MergesByMaximum, 8),
        (InjectedFault::DropsEarlyUpdates, 4),
        (InjectedFault::LastArrivalWins, 3),
        (InjectedFault::DeletesAreNotFinal, 5),
        (InjectedFault::ClockIgnoresPeers, 1),
        (InjectedFault::IgnoresAfter, 7),
        (InjectedFault::KeepsItsOrigin, 8),
        (InjectedFault::StoresAcrossGaps, 0),
        (InjectedFault::SinceRunsAhead, 8),
        (InjectedFault::NeverPulls, 0),
        (InjectedFault::HidesMoves, 8),
        (InjectedFault::ForgetsNewIdentities, 0),
        (InjectedFault::LaterDecisionWins, 3),
        (InjectedFault::KeepsLostRanks, 21),
        (InjectedFault::TakesUnstoredFacts, 2),
        (InjectedFault::DeletesAlone, 3),
        (InjectedFault::TrustsAnyTime, 93),
        (InjectedFault::OverlooksPauses, 11),
        (InjectedFault::OverlooksSoftRows, 0),
    ];
    let missed: Vec<InjectedFault> = rules
        .into_iter()
        .filter(|(rule, seed)| find_failing_seed(*rule, *seed).is_none())
        .map(|(rule, _)| rule)
        .collect();
    assert_eq!(missed, [], "these rules can be broken unnoticed");
}
