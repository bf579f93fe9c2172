use std::time::Duration;

use chat_protocol::health::AppConnection;
use chat_protocol::requests::TurnState::{self, Active, Closed, Waiting};
use chat_protocol::requests::{AppDelivery, EventPosition};
use chat_protocol::time::SteadyTime;
use chat_protocol::{MessageId, Nonce, Origin, Uid, VersionVector};

use super::AppFeeds;
use super::progress::{DELIVERIES_MAX, Progress};
use super::turn::Connections;
use crate::features::apps::rate_limit::RateLimits;
use crate::job_order::Candidates;
use crate::online::presence::SessionId;

fn robot() -> Uid {
    Uid::parse("robot").unwrap()
}

fn at(seconds: u64) -> SteadyTime {
    SteadyTime::after_start(Duration::from_secs(seconds))
}

#[derive(Default)]
struct Cluster {
    nodes: [Connections; 2],
    is_partitioned: bool,
}

impl Cluster {
    /// The connection `a` is active at the first node, and `b` waits at the second.
    fn with_two_copies() -> Cluster {
        let mut cluster = Cluster::default();
        assert_eq!(cluster.ask(0, "a", Waiting, 0), Waiting);
        assert_eq!(cluster.ask(0, "a", Waiting, 1), Active);
        assert_eq!(cluster.ask(1, "b", Waiting, 2), Waiting);
        cluster
    }

    fn ask(&mut self, node: usize, id: &str, state: TurnState, second: u64) -> TurnState {
        let asking = AppConnection {
            id: Nonce::parse(id).unwrap(),
            node: node.to_string(),
            state,
        };
        let state = self.nodes[node].ask(
            &robot(),
            asking.clone(),
            Some(&Candidates::new()),
            at(second),
        );
        if !self.is_partitioned {
            self.nodes[1 - node].hear(AppConnection { state, ..asking }, at(second));
        }
        state
    }
}

#[test]
fn of_two_connections_that_ask_at_the_same_moment_one_gets_the_turn() {
    let mut cluster = Cluster::default();
    cluster.ask(0, "a", Waiting, 0);
    cluster.ask(1, "b", Waiting, 0);
    cluster.is_partitioned = true;
    assert_ne!(
        cluster.ask(0, "a", Waiting, 1),
        cluster.ask(1, "b", Waiting, 1)
    );
}

#[test]
fn a_connection_keeps_its_turn_at_another_node_until_it_closes() {
    let mut cluster = Cluster::with_two_copies();
    assert_eq!(cluster.ask(1, "b", Waiting, 7), Waiting);
    assert_eq!(cluster.ask(1, "a", Active, 8), Active);
    cluster.ask(1, "a", Closed, 9);
    assert_eq!(cluster.ask(1, "b", Waiting, 9), Active);
}

#[test]
fn a_silent_connection_loses_its_turn_for_good() {
    let mut cluster = Cluster::with_two_copies();
    assert_eq!(cluster.ask(1, "b", Waiting, 10), Waiting);
    assert_eq!(cluster.ask(1, "b", Waiting, 11), Active);
    assert_eq!(cluster.ask(0, "a", Active, 12), Closed);
    assert_eq!(cluster.ask(1, "b", Active, 12), Active);
}

#[test]
fn both_sides_of_a_partition_get_events_and_one_keeps_them_afterwards() {
    let mut cluster = Cluster::with_two_copies();
    cluster.is_partitioned = true;
    assert_eq!(cluster.ask(0, "a", Active, 10), Active);
    assert_eq!(cluster.ask(1, "b", Waiting, 11), Active);
    cluster.is_partitioned = false;
    cluster.ask(1, "b", Active, 12);
    assert_eq!(cluster.ask(0, "a", Active, 13), Active);
    assert_eq!(cluster.ask(1, "b", Active, 14), Closed);
}

#[test]
fn a_connection_from_before_a_restart_makes_others_wait_but_takes_no_turn_away() {
    let mut saved = AppFeeds::default();
    let mut restored = AppFeeds::default();
    [saved.of(&robot(), at(2)).connections, _] = Cluster::with_two_copies().nodes;
    saved
        .snapshot(at(2))
        .into_iter()
        .for_each(|news| restored.restore(news, at(100)));
    let mut cluster = Cluster::default();
    cluster.nodes[0] = std::mem::take(&mut restored.of(&robot(), at(100)).connections);
    cluster.ask(0, "b", Waiting, 100);
    assert_eq!(cluster.ask(0, "b", Waiting, 102), Waiting);
    assert_eq!(cluster.ask(0, "c", Active, 103), Active);
}

fn delivery(seq: usize, attempts: u32, confirmed: bool) -> AppDelivery {
    let position = EventPosition {
        origin: Origin::parse("n1-4f2a").unwrap(),
        seq: seq as u64,
    };
    AppDelivery {
        position,
        id: seq.to_string(),
        attempts,
        confirmed,
    }
}

#[test]
fn a_restored_node_knows_the_deliveries_beyond_the_position() {
    let mut before = AppFeeds::default();
    let mut restored = AppFeeds::default();
    let progress = &mut before.of(&robot(), at(0)).progress;
    progress.merge(
        &VersionVector::new(),
        vec![delivery(1, 1, false), delivery(2, 2, true)],
    );
    progress.merge(
        &serde_json::from_str(r#"{"n1-4f2a":1}"#).unwrap(),
        vec![delivery(2, 1, false)],
    );
    for news in before.snapshot(at(0)) {
        restored.restore(news, at(0));
    }
    assert_eq!(
        Vec::from_iter(restored.of(&robot(), at(0)).progress.all()),
        [&delivery(2, 2, true)]
    );
}

#[test]
fn a_flood_of_unconfirmed_events_does_not_push_out_a_confirmation() {
    let mut progress = Progress::default();
    let flood = (1..=DELIVERIES_MAX + 1).map(|seq| delivery(seq, 1, seq == 1));
    progress.merge(&VersionVector::new(), flood.collect());
    assert_eq!(Vec::from_iter(progress.all()), [&delivery(1, 1, true)]);
}

#[test]
fn a_storm_of_1000_alerts_passes_and_the_next_one_is_rejected_and_reported() {
    let mut limits = RateLimits::new(5);
    let message = MessageId::parse("robot.1").unwrap();
    for session in 0..1_000 {
        assert_eq!(limits.check(&robot(), at(1)), Ok(()));
        for _ in ["the message", "its edit"] {
            limits.count(&robot(), (SessionId(session), message.clone()), at(1));
        }
    }
    assert_eq!(
        limits.check(&robot(), at(1)),
        Err(Duration::from_millis(200))
    );
    assert_eq!(limits.check(&robot(), at(2)), Ok(()));
    assert_eq!(limits.take_untold(at(2)), [(robot(), 1_000)]);
    assert_eq!(limits.limited(at(600)), [(robot(), 1)]);
    assert_eq!(limits.limited(at(601)), []);
}
