//! The invariant that access widens only by an explicit, valid grant. Every simulated cluster checks it.
//!
//! The sequences that break it are long, and rare among a cluster's many faults. So the tests here also run many
//! partitions with the accounts alone, without disks and messages.

mod decisions;
mod invariant;

use chat_common::rng::Rng;
use chat_protocol::fact::{Author, Change};
use chat_protocol::{Origin, Ts};

pub use self::invariant::violations;
use crate::accounts::facts::Facts;
use crate::support::injected_faults::{InjectedFault, inject_fault};
use crate::support::sample_size::sample_size;
use std::sync::Arc;

const SEEDS: u32 = 300;
const STEPS: u32 = 120;

struct Replica {
    origin: Origin,
    facts: Facts,
}

impl Replica {
    fn decide(&mut self, now: Ts, by: Author, changes: Vec<Change>) {
        let fact = self.facts.draft(&self.origin, now, by, "", changes);
        self.facts.add([Arc::new(fact)]);
    }

    /// Does the work of the job `standing`, which has to come to an end.
    fn store_stricter_outcomes(&mut self, now: Ts) -> Result<(), String> {
        for _ in 0..100 {
            let outcome = self.facts.unstored_outcomes(now, &[]).next();
            match outcome {
                Some((_, changes)) => self.decide(now, Author::Machine, changes),
                None => return Ok(()),
            }
        }
        Err(format!(
            "this outcome is stored again and again: {:?}",
            self.facts.unstored_outcomes(now, &[]).next()
        ))
    }
}

/// Three nodes decide on their own, and only now and then does one get the facts of another.
fn run(seed: u64) -> Result<(), String> {
    let mut chance = Rng::new(seed);
    let mut nodes = ["n1-a", "n2-a", "n3-a"].map(|origin| Replica {
        origin: Origin::parse(origin).unwrap(),
        facts: Facts::default(),
    });
    nodes[0].decide(Ts(1), Author::Machine, decisions::founding());
    let mut sent = nodes[0].facts.all().to_vec();
    nodes
        .iter_mut()
        .for_each(|node| drop(node.facts.add(sent.clone())));
    for now in (1..=STEPS).map(|step| Ts(0) + step * decisions::STEP) {
        sent = chance.pick(&nodes).facts.all().to_vec();
        let node = &mut nodes[chance.below(3) as usize];
        node.facts.set_time(now);
        if chance.one_in(10) {
            node.facts.add(sent);
        } else if chance.one_in(12) {
            node.store_stricter_outcomes(now)?;
        } else if let Some((by, changes)) =
            decisions::random(node.facts.accounts(), now, &mut chance)
        {
            node.decide(now, by, changes);
        }
        if let Some(violation) = violations(node.facts.all(), node.facts.accounts()).first() {
            let trace = node
                .facts
                .all()
                .iter()
                .map(|fact| serde_json::to_string(fact).unwrap() + "\n");
            return Err(String::from_iter(trace) + violation);
        }
    }
    let all = Vec::from_iter(nodes.iter().flat_map(|node| node.facts.all().to_vec()));
    for node in &mut nodes {
        node.facts.add(all.clone());
        node.facts.set_time(Ts(0) + STEPS * decisions::STEP);
    }
    if nodes
        .iter()
        .all(|node| node.facts.accounts() == nodes[0].facts.accounts())
    {
        Ok(())
    } else {
        Err("the nodes have the same facts, but different accounts".to_owned())
    }
}

#[test]
fn access_widens_only_by_a_valid_grant() {
    let seeds = 0..u64::from(sample_size(SEEDS));
    let failures = Vec::from_iter(seeds.filter_map(|seed| Some((seed, run(seed).err()?))));
    for (seed, trace) in &failures {
        println!("seed {seed}: {}", trace.lines().last().unwrap());
    }
    if let Some((seed, shortest)) = failures.iter().min_by_key(|(_, trace)| trace.len()) {
        panic!("seed {seed}:\n{shortest}");
    }
}

#[test]
fn the_invariant_notices_a_void_invitation_that_promotes_and_a_revoked_one_that_returns() {
    for (fault, words) in [
        (InjectedFault::ForgetsVoidEntries, "without a grant"),
        (InjectedFault::RevivesInvitations, "works again"),
    ] {
        inject_fault(Some(fault));
        let found = (0..u64::from(SEEDS)).find_map(|seed| run(seed).err());
        inject_fault(None);
        assert!(found.is_some_and(|it| it.ends_with(words)), "{fault:?}");
    }
}
