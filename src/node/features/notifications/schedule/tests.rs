//! Tests of single rules of the schedule, in the simulation without faults.

use super::simulation::{Answer, Cluster, SECOND};
use super::*;

/// Returns a cluster whose nodes have settled, at second 100.
fn settled(nodes: usize) -> Cluster {
    let mut cluster = Cluster::new(nodes);
    cluster.run_until(100 * SECOND);
    cluster
}

/// Returns the second of each request, with the number of its messages.
fn requests(cluster: &mut Cluster) -> Vec<(i64, usize)> {
    cluster.run_until(1000 * SECOND);
    let requests = cluster.requests.iter();
    requests
        .map(|request| (request.at.0 / SECOND, request.messages.len()))
        .collect()
}

#[test]
fn a_push_waits_three_seconds_for_somebody_offline_and_thirty_for_somebody_online() {
    for (leaves_at, pushed_at) in [(0, 103), (110, 110), (999, 130)] {
        let mut cluster = settled(3);
        cluster.present_until = Ts(leaves_at * SECOND);
        cluster.write(0, 0);
        assert_eq!(requests(&mut cluster), [(pushed_at, 1)]);
    }
}

#[test]
fn twenty_messages_in_ten_seconds_make_two_pushes_on_any_number_of_nodes() {
    for nodes in 1..=5 {
        let mut cluster = settled(nodes);
        for number in 0..20 {
            cluster.run_until(100 * SECOND + number * SECOND / 2);
            cluster.write(number as usize % nodes, 0);
        }
        let [(103, first), (133, second)] = requests(&mut cluster)[..] else {
            panic!("{:?}", cluster.requests);
        };
        assert_eq!(first + second, 20);
    }
}

#[test]
fn a_node_without_internet_costs_one_turn() {
    let mut cluster = settled(3);
    cluster.write(0, 0);
    cluster.answers.push_back(Answer::Unreachable);
    assert_eq!(requests(&mut cluster), [(103, 1), (113, 1)]);
    assert_ne!(cluster.requests[0].node, cluster.requests[1].node);
}

#[test]
fn the_pauses_after_failures_double() {
    let mut cluster = settled(1);
    cluster.write(0, 0);
    cluster.answers.extend([Answer::Unreachable; 3]);
    assert_eq!(
        requests(&mut cluster),
        [(103, 1), (113, 1), (133, 1), (173, 1)]
    );
}

#[test]
fn all_nodes_keep_the_pause_that_a_service_asks_for() {
    let mut cluster = settled(3);
    cluster.write(0, 0);
    cluster
        .answers
        .push_back(Answer::RetryAfter(Duration::from_secs(120)));
    assert_eq!(requests(&mut cluster), [(103, 1), (223, 1)]);
}

#[test]
fn a_message_that_cannot_be_pushed_within_an_hour_is_dropped() {
    let mut cluster = settled(1);
    cluster.write(0, 0);
    cluster.answers.extend([Answer::Unreachable; 100]);
    cluster.run_until(4200 * SECOND);
    assert!(
        cluster
            .requests
            .iter()
            .all(|request| request.at.0 <= 3700 * SECOND)
    );
    assert_eq!(cluster.waiting_notes(), 0);
}

#[test]
fn one_note_past_the_limit_drops_the_oldest_tenth() {
    let mut schedule = Schedule::new("n1", Waits::default(), Ts(0));
    let mut add = |seq: usize| {
        let (key, note) = Cluster::note(0, seq as Seq, seq % 7, Ts(0));
        schedule.add(key, note, Ts(0))
    };
    assert!((0..NOTES_MAX).all(|seq| add(seq) == 0));
    assert_eq!(add(NOTES_MAX), NOTES_MAX / 10);
    let attempts = schedule.due(Ts(60 * SECOND), |_| false);
    let oldest = attempts
        .iter()
        .flat_map(Attempt::notes)
        .map(|note| note.seq)
        .min();
    assert_eq!(oldest, Some(NOTES_MAX as Seq / 10));
}
