//! Tests that the monitoring pane reports correctly even if clocks, networks and processes misbehave.

use chat_protocol::health::{Alarm, AlarmKind};
use chat_protocol::stats::{NodeInfo, Stats};
use chat_protocol::time::MINUTE;

use super::monitoring::receive_alarms;
use crate::model::monitor::cluster::MonitoredNode;
use crate::test_support::TestClient;
use crate::tests::monitoring::{admin_story, event_texts, figures, info, receive_stats, stats};

fn down(name: &str, down_s: u64) -> NodeInfo {
    NodeInfo {
        down_s: Some(down_s),
        ..info(name, false)
    }
}

/// Returns the statistics of a single node that has run for `uptime_s` seconds.
fn one_node(uptime_s: u64) -> Stats {
    stats(vec![info("n1", true)], vec![figures("n1", uptime_s, &[])])
}

fn monitored_node<'a>(alice: &'a TestClient, name: &str) -> &'a MonitoredNode {
    &alice.state.monitor.cluster().nodes[name]
}

#[test]
fn a_crashed_node_that_is_no_longer_listed_is_reported_as_still_down() {
    let mut alice = admin_story(120, 24);
    let mut first = one_node(100);
    first.nodes.push(down("n2", 3_000));
    receive_stats(&mut alice, first);
    let lost = alice.state.monitor.cluster().events[0].clone();
    assert_eq!(alice.state.now.since(lost.at), 50 * MINUTE, "since then");
    alice.wait(601);
    receive_stats(&mut alice, one_node(701));
    assert_eq!(
        event_texts(&alice),
        [
            "n2 lost",
            "n2 is still down, and the nodes no longer list it"
        ]
    );
}

#[test]
fn delayed_statistics_do_not_distort_the_shown_processor_usage() {
    let mut alice = admin_story(120, 24);
    for second in 100..110 {
        receive_stats(&mut alice, one_node(second));
    }
    let before = monitored_node(&alice, "n1").cpu_percent().unwrap();
    assert!((2.4..2.6).contains(&before), "{before}");
    alice.wait(5);
    for second in 110..115 {
        let late = chat_protocol::ServerFrame::Stats(Box::new(one_node(second)));
        alice.receive_frame(late);
    }
    let after = monitored_node(&alice, "n1").cpu_percent().unwrap();
    assert!((1.0..4.0).contains(&after), "{after}");
}

#[test]
fn a_returned_node_counts_as_caught_up_when_it_lacks_few_events() {
    let mut alice = admin_story(120, 24);
    let of = |second: u64, linked, lag| {
        let mut own = figures("n1", second, &["n2"]);
        own.peers[0].up = linked;
        own.peers[0].lag_events = lag;
        let other = figures("n2", second, &["n1"]);
        stats(vec![info("n1", true), info("n2", true)], vec![own, other])
    };
    receive_stats(&mut alice, of(100, true, 0));
    let mut gone = one_node(101);
    gone.nodes.push(down("n2", 1));
    receive_stats(&mut alice, gone);
    let without_figures = vec![figures("n1", 102, &["n2"])];
    let both = vec![info("n1", true), info("n2", true)];
    receive_stats(&mut alice, stats(both, without_figures));
    receive_stats(&mut alice, of(103, false, 0));
    receive_stats(&mut alice, of(104, true, 5_000));
    let caught_up = "n2 has caught up".to_owned();
    assert_eq!(event_texts(&alice)[1], "n2 back after 2 s");
    assert!(!event_texts(&alice).contains(&caught_up));
    receive_stats(&mut alice, of(105, true, 3));
    assert_eq!(event_texts(&alice).last(), Some(&caught_up));
}

#[test]
fn alarms_about_several_nodes_begin_and_end_separately() {
    let mut alice = admin_story(120, 24);
    receive_stats(&mut alice, one_node(100));
    let mut behind = |second, all: &[&str]| {
        receive_stats(&mut alice, one_node(second));
        let alarm = |text: &&str| {
            Alarm::new(AlarmKind::Clock, *text)
                .about(text.split(' ').nth(3).unwrap())
                .at("n1")
        };
        receive_alarms(&mut alice, all.iter().map(alarm).collect());
    };
    let second_behind = "the clock of n2 is 3.1 s behind this node's";
    let third_behind = "the clock of n3 is 3.1 s behind this node's";
    behind(101, &[second_behind, third_behind]);
    behind(
        102,
        &["the clock of n2 is 3.4 s behind this node's", third_behind],
    );
    behind(103, &[third_behind]);
    assert_eq!(
        event_texts(&alice),
        [
            "n1 alarm: the clock of n2 is 3.1 s behind this node's",
            "n1 alarm: the clock of n3 is 3.1 s behind this node's",
            "n1 over: the clock of n2 is 3.4 s behind this node's",
        ]
    );
}

#[test]
fn counter_increases_cover_the_last_minute_and_survive_a_node_restart() {
    let mut alice = admin_story(120, 24);
    let refused = |second, throttled| {
        let mut now = one_node(second);
        now.figures[0].throttled = throttled;
        now
    };
    receive_stats(&mut alice, refused(1_000, 970));
    receive_stats(&mut alice, refused(1_001, 1_000));
    receive_stats(&mut alice, refused(1, 500));
    assert_eq!(
        monitored_node(&alice, "n1").increase_last_minute(|s| s.throttled),
        530
    );
    alice.wait(61);
    receive_stats(&mut alice, refused(63, 501));
    assert_eq!(
        monitored_node(&alice, "n1").increase_last_minute(|s| s.throttled),
        0,
        "what was before that minute is not known to be of it"
    );
}
