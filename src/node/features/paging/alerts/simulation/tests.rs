//! Runs the simulation for many seeds, and checks that it detects injected faults. To run more seeds, or a specific one:
//!
//! ```text
//! ./test simulation --alerts --seeds 20000
//! ./test simulation --alerts --seed 4711
//! ```

use super::trace::Trace;
use super::world::World;
use crate::support::injected_faults::{InjectedFault, inject_fault};
use crate::support::sample_size::sample_size;

const SEEDS: u32 = 20;

/// The checks must notice an injected fault within this many seeds.
const SEEDS_TO_NOTICE: u64 = 500;

fn env_number(name: &str) -> Option<u64> {
    let text = std::env::var(name).ok()?;
    Some(
        text.parse()
            .unwrap_or_else(|_| panic!("{name} is a number, not {text:?}")),
    )
}

fn run_seed(seed: u64, trace: Option<Trace>) -> World {
    let mut world = World::new(seed, trace);
    world.run();
    world
}

/// Repeats the seed, and returns all that has happened to the monitor's alerts.
fn trace_of(seed: u64, monitor: Option<usize>) -> String {
    let world = run_seed(
        seed,
        Some(Trace {
            monitor,
            lines: Vec::new(),
        }),
    );
    let clock_errors = Vec::from_iter(world.nodes.iter().map(|node| node.clock_error_us));
    let lines = world.trace.unwrap().lines.join("\n");
    format!("{lines}\nThe clocks are ahead by {clock_errors:?} µs.")
}

#[test]
fn no_accepted_alert_is_lost_and_no_page_outlasts_its_alerts() {
    let one_seed = env_number("CHAT_SIMULATION_SEED");
    let count = env_number("CHAT_SIMULATION_SEEDS").unwrap_or(sample_size(SEEDS).into());
    let seeds = one_seed.map_or(0..count, |seed| seed..seed + 1);
    let mut reports = 0;
    let mut violations = Vec::new();
    for seed in seeds.clone() {
        let oracle = run_seed(seed, None).oracle;
        reports += oracle.reports;
        if let Some((monitor, violation)) = oracle.violation {
            if one_seed.is_some() {
                println!("{}", trace_of(seed, monitor));
            }
            violations.push(format!("seed {seed}: {violation}"));
        }
    }
    println!(
        "seeds {seeds:?}: {reports} reports, {} violations",
        violations.len()
    );
    assert!(
        violations.is_empty(),
        "{}\n(with a trace: ./test simulation --alerts --seed N)",
        violations.join("\n")
    );
}

#[test]
fn the_simulation_detects_every_injected_fault() {
    let faults = [
        InjectedFault::ForgetsUnknownEnds,
        InjectedFault::EndsLaterFirings,
        InjectedFault::IgnoresGroupEnds,
        InjectedFault::LimitsRecoveries,
        InjectedFault::IgnoresUrls,
        InjectedFault::IgnoresSeverities,
        InjectedFault::IgnoresAlertPauses,
        InjectedFault::IgnoresLaterStarts,
        InjectedFault::CopiesPageAgain,
        InjectedFault::TwinsStayOpen,
        InjectedFault::ForgetsWaitingAlerts,
        InjectedFault::KeepsAcknowledgedPages,
        InjectedFault::RevivesResolvedPages,
        InjectedFault::StopsAfterAnHour,
        InjectedFault::NeverCollectsPages,
        InjectedFault::SnoozeKeepsRounds,
        InjectedFault::SnoozeKeepsAcknowledgement,
    ];
    let missed = faults.into_iter().filter(|fault| {
        inject_fault(Some(*fault));
        let found = (0..SEEDS_TO_NOTICE)
            .find_map(|seed| Some((seed, run_seed(seed, None).oracle.violation?.1)));
        inject_fault(None);
        println!("{fault:?}: {found:?}");
        found.is_none()
    });
    assert_eq!(Vec::from_iter(missed), [], "these faults go unnoticed");
}
