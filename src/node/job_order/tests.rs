//! Tests the order of three nodes: a, b and c.

use super::*;

const TURN: Duration = Duration::from_secs(10);
const NAMES: [&str; 3] = ["a", "b", "c"];

const FIT: Candidate = Candidate::FIT;
const FULL: Candidate = Candidate {
    stores: false,
    ..FIT
};
const UNREPORTED: Candidate = Candidate {
    has_reported: false,
    ..FIT
};
const DAMAGED: Candidate = Candidate {
    is_damaged: true,
    ..FIT
};

fn at(second: i64) -> Ts {
    Ts(second * 1_000_000)
}

fn named(nodes: &[Candidate]) -> Candidates {
    NAMES
        .map(str::to_owned)
        .into_iter()
        .zip(nodes.iter().copied())
        .collect()
}

fn job_orders(nodes: [Candidate; 3]) -> [JobOrder; 3] {
    NAMES.map(|own| {
        let mut job_order = JobOrder::new(own, TURN, at(0));
        job_order.observe(named(&nodes), at(0));
        job_order
    })
}

fn delays(nodes: [Candidate; 3]) -> [Option<u64>; 3] {
    job_orders(nodes).map(|job_order| Some(job_order.turns(Order::ByName, TURN)?.delay.as_secs()))
}

#[test]
fn a_node_that_cannot_store_has_a_turn_only_if_none_can() {
    assert_eq!(delays([FULL, FIT, FIT]), [None, Some(0), Some(10)]);
    assert_eq!(delays([FULL; 3]), [Some(0), Some(10), Some(20)]);
}

#[test]
fn beside_a_node_without_reports_each_keeps_the_turn_that_this_one_expects() {
    assert_eq!(delays([FULL, UNREPORTED, FIT]), [None, Some(10), Some(20)]);
}

#[test]
fn a_damaged_node_has_the_last_turn_unless_a_node_without_reports_expects_it_in_its_place() {
    assert_eq!(delays([DAMAGED, FIT, FIT]), [Some(20), Some(0), Some(10)]);
    assert_eq!(delays([DAMAGED, FULL, FULL]), [Some(0), None, None]);
    assert_eq!(
        delays([DAMAGED, UNREPORTED, FIT]),
        [Some(0), Some(10), Some(20)]
    );
}

#[test]
fn the_first_node_that_can_and_will_do_a_job_leads() {
    let leaders =
        |nodes| job_orders(nodes).map(|job_order| job_order.leads(Order::Preferring("b")));
    assert_eq!(leaders([FIT, UNREPORTED, FIT]), [false, true, false]);
    assert_eq!(leaders([FIT, FULL, FIT]), [true, false, false]);
    assert_eq!(leaders([FIT, DAMAGED, FIT]), [true, false, false]);
    assert_eq!(leaders([UNREPORTED, FULL, FIT]), [false, false, true]);
    assert_eq!(
        leaders([UNREPORTED, FULL, UNREPORTED]),
        [false, true, false]
    );
}

#[test]
fn a_node_whose_disk_has_recovered_waits_for_what_it_has_missed() {
    let [mut job_order, ..] = job_orders([FULL, FIT, FIT]);
    job_order.observe(named(&[FIT; 3]), at(500));
    assert!(!job_order.has_turn(at(100), TURN, at(509)));
    assert!(job_order.has_turn(at(100), TURN, at(510)));
}

#[test]
fn a_node_that_comes_and_goes_delays_a_job_by_three_turns_at_most() {
    let [mut job_order, ..] = job_orders([FIT; 3]);
    let first = (100..200).find(|second| {
        job_order.observe(named(&[FIT; 3][..2 + *second as usize % 2]), at(*second));
        job_order.has_turn(at(110), TURN, at(*second))
    });
    assert_eq!(first, Some(140));
}
