use std::time::Duration;

use super::test_cluster::{TestCluster, event, origin};
use super::*;
use chat_protocol::time::SteadyTime;
use limits::*;

const SECOND: Duration = Duration::from_secs(1);
const NOW: SteadyTime = SteadyTime::after_start(SECOND);

fn vector(places: &[(usize, Seq)]) -> VersionVector {
    places.iter().map(|(n, seq)| (origin(*n), *seq)).collect()
}

/// Returns the replication core of node 0 after a link to node 1 has opened and node 1 has sent its version vector.
fn linked(own: &[(usize, Seq)], theirs: &[(usize, Seq)]) -> (Replication, LinkId) {
    let mut core = Replication::new(origin(0), vector(own), 2);
    let link = LinkId(1);
    core.link_up(SteadyTime::START, link, origin(1));
    let frame = PeerFrame::Vector {
        held: vector(theirs),
        linked: vec![],
    };
    core.receive(SteadyTime::START, link, frame);
    (core, link)
}

fn frames(effects: Vec<Effect>) -> Vec<PeerFrame> {
    let frame = |effect| match effect {
        Effect::Send { frame, .. } => Some(frame),
        Effect::Ingest(_)
        | Effect::Acknowledge(_)
        | Effect::Hash { .. }
        | Effect::Diverged { .. }
        | Effect::Read { .. }
        | Effect::OwnLogIsBehind { .. } => None,
    };
    effects.into_iter().filter_map(frame).collect()
}

fn push(seqs: impl IntoIterator<Item = Seq>) -> PeerFrame {
    let events = seqs.into_iter().map(|seq| event(&origin(1), seq)).collect();
    PeerFrame::Push { events }
}

#[test]
fn new_events_are_pushed_only_to_peers_with_all_earlier_ones() {
    let new = event(&origin(0), 8);
    let (mut core, _) = linked(&[(0, 7)], &[(0, 7)]);
    assert_eq!(
        frames(core.committed(NOW, std::slice::from_ref(&new))),
        [PeerFrame::Push {
            events: vec![new.clone()]
        }]
    );
    let (mut core, _) = linked(&[(0, 7)], &[(0, 3)]);
    assert_eq!(frames(core.committed(NOW, &[new])), []);
}

#[test]
fn nothing_is_pushed_to_a_peer_that_has_not_said_what_it_holds() {
    let mut core = Replication::new(origin(0), VersionVector::new(), 2);
    core.link_up(SteadyTime::START, LinkId(1), origin(1));
    assert_eq!(frames(core.committed(NOW, &[event(&origin(0), 1)])), []);
}

#[test]
fn pushes_stop_at_a_full_window_and_go_on_when_they_are_confirmed() {
    let (mut core, link) = linked(&[], &[]);
    let events: Vec<_> = (1..=2000).map(|seq| event(&origin(0), seq)).collect();
    let count = |frames: &[PeerFrame]| -> usize {
        let events = |frame: &PeerFrame| match frame {
            PeerFrame::Push { events } => events.len(),
            other => panic!("{other:?}"),
        };
        frames.iter().map(events).sum()
    };
    let first = frames(core.committed(NOW, &events));
    assert_eq!(count(&first), IN_FLIGHT_EVENTS_MAX);
    assert_eq!(core.peers[&link].in_flight().0, IN_FLIGHT_EVENTS_MAX);
    let stored = PeerFrame::Stored {
        held: vector(&[(0, 100)]),
    };
    assert_eq!(count(&frames(core.receive(NOW, link, stored))), 100);
    let stored = PeerFrame::Stored {
        held: vector(&[(0, 1124)]),
    };
    assert_eq!(count(&frames(core.receive(NOW, link, stored))), 876);
    let stored = PeerFrame::Stored {
        held: vector(&[(0, 2000)]),
    };
    core.receive(NOW, link, stored);
    assert_eq!(core.peers[&link].in_flight(), (0, 0));
    assert_eq!(core.lag(link), Some(0));
}

#[test]
fn a_push_that_is_not_confirmed_is_sent_again() {
    let (mut core, _) = linked(&[], &[]);
    core.committed(SteadyTime::START, &[event(&origin(0), 1)]);
    let is_push = |frame: &PeerFrame| matches!(frame, PeerFrame::Push { .. });
    assert!(
        !frames(core.tick(SteadyTime::START + PUSH_TIMEOUT - SECOND))
            .iter()
            .any(is_push)
    );
    assert!(
        frames(core.tick(SteadyTime::START + PUSH_TIMEOUT))
            .iter()
            .any(is_push)
    );
}

#[test]
fn a_node_pulls_the_events_missing_before_a_push() {
    let (mut core, link) = linked(&[], &[]);
    assert_eq!(
        frames(core.receive(NOW, link, push([2, 3]))),
        [PeerFrame::Pull {
            origin: origin(1),
            after: 0,
            limit: BATCH_EVENTS_MAX as u32
        }]
    );
    assert_eq!(core.inbox.bytes(), 0);
    let events: Vec<_> = (1..=3).map(|seq| event(&origin(1), seq)).collect();
    let range = PeerFrame::Range {
        origin: origin(1),
        after: 0,
        events: events.clone(),
        held: 3,
    };
    assert_eq!(core.receive(NOW, link, range), [Effect::Ingest(events)]);
}

#[test]
fn a_node_confirms_pushed_events_to_the_peer_once_they_are_stored() {
    let (mut core, link) = linked(&[], &[]);
    core.receive(NOW, link, push([1, 2]));
    let stored = [event(&origin(1), 1), event(&origin(1), 2)];
    let told = PeerFrame::Stored {
        held: vector(&[(1, 2)]),
    };
    let confirmed = frames(core.committed(NOW, &stored));
    // If a peer pushes already stored events, the node confirms them again, because the first confirmation may have
    // been lost.
    let again = frames(core.receive(NOW, link, push([1, 2])));
    assert_eq!((&confirmed, &again), (&vec![told], &confirmed));
}

#[test]
fn the_memory_for_received_events_is_bounded_however_much_peers_push() {
    let (mut core, link) = linked(&[], &[]);
    for start in 0..600 {
        core.receive(NOW, link, push(start * 100 + 1..start * 100 + 101));
    }
    assert!(core.inbox.bytes() <= HANDED_BYTES_MAX);
    let stored: Vec<_> = (1..=20_000).map(|seq| event(&origin(0), seq)).collect();
    core.committed(NOW, &stored);
    assert!(core.recent.bytes() <= RECENT_BYTES_MAX);
}

#[test]
fn old_logs_with_a_backlog_come_one_at_a_time_and_hold_up_neither_a_live_log_nor_each_other() {
    let mut core = Replication::new(origin(0), VersionVector::new(), 2);
    let pulled = |effects: Vec<Effect>| -> Vec<Origin> {
        let log = |frame| match frame {
            PeerFrame::Pull { origin, .. } => Some(origin),
            _ => None,
        };
        frames(effects).into_iter().filter_map(log).collect()
    };
    core.link_up(SteadyTime::START, LinkId(1), origin(9));
    let frame = PeerFrame::Vector {
        held: vector(&[(5, 90_000), (6, 90_000), (7, 10), (9, 90_000)]),
        linked: vec![],
    };
    let asked = core.receive(SteadyTime::START, LinkId(1), frame);
    assert_eq!(pulled(asked), [origin(5), origin(7), origin(9)]);
    assert_eq!(
        pulled(core.tick(SteadyTime::START + PULL_TIMEOUT)),
        [origin(6)]
    );
}

#[test]
fn a_pull_without_an_answer_goes_to_another_peer() {
    let mut core = Replication::new(origin(0), VersionVector::new(), 2);
    let pulls_to = |effects: &[Effect]| -> Vec<LinkId> {
        let to = |effect: &Effect| match effect {
            Effect::Send {
                to,
                frame: PeerFrame::Pull { .. },
            } => Some(*to),
            _ => None,
        };
        effects.iter().filter_map(to).collect()
    };
    let mut asked = Vec::new();
    for node in [1, 2] {
        core.link_up(SteadyTime::START, LinkId(node as u64), origin(node));
        let held = vector(&[(7, 10)]);
        let frame = PeerFrame::Vector {
            held,
            linked: vec![],
        };
        asked.extend(pulls_to(&core.receive(
            SteadyTime::START,
            LinkId(node as u64),
            frame,
        )));
    }
    assert_eq!(asked, [LinkId(1)], "one at a time");
    assert_eq!(
        pulls_to(&core.tick(SteadyTime::START + PULL_TIMEOUT - SECOND)),
        []
    );
    assert_eq!(
        pulls_to(&core.tick(SteadyTime::START + PULL_TIMEOUT)),
        [LinkId(2)]
    );
    assert_eq!(
        pulls_to(&core.link_down(SteadyTime::START + PULL_TIMEOUT + SECOND, LinkId(2))),
        []
    );
    assert_eq!(
        pulls_to(&core.tick(SteadyTime::START + PULL_TIMEOUT + AVOID_FOR)),
        [LinkId(1)]
    );
}

#[test]
fn a_slow_peers_late_answer_is_stored_and_the_pull_continues() {
    let (mut core, link) = linked(&[], &[(1, 2000)]);
    assert_eq!(
        core.tick(SteadyTime::START + PULL_TIMEOUT).len(),
        1,
        "a vector, and nobody else to ask"
    );
    let range = PeerFrame::Range {
        origin: origin(1),
        after: 0,
        events: (1..=1024).map(|seq| event(&origin(1), seq)).collect(),
        held: 2000,
    };
    let effects = core.receive(SteadyTime::START + PULL_TIMEOUT + SECOND, link, range);
    let next = PeerFrame::Pull {
        origin: origin(1),
        after: 1024,
        limit: BATCH_EVENTS_MAX as u32,
    };
    assert!(matches!(&effects[0], Effect::Ingest(events) if events.len() == 1024));
    assert_eq!(frames(effects), [next]);
}

#[test]
fn events_that_the_store_refused_are_asked_for_again() {
    let (mut core, link) = linked(&[], &[]);
    let Some(Effect::Ingest(events)) = core.receive(NOW, link, push([1])).pop() else {
        panic!("not handed to the store");
    };
    core.refused(NOW, &events);
    let pull = PeerFrame::Pull {
        origin: origin(1),
        after: 0,
        limit: BATCH_EVENTS_MAX as u32,
    };
    assert!(!frames(core.tick(NOW)).contains(&pull));
    assert!(frames(core.tick(NOW + REFUSED_PAUSE)).contains(&pull));
}

#[test]
fn commits_that_the_replication_core_missed_are_not_pushed() {
    let (mut core, link) = linked(&[], &[]);
    core.committed(NOW, &[event(&origin(0), 1)]);
    // The store also commits events 2 and 3, but nobody calls `committed` for them. In a running node, this happens
    // when the queue of commits is full.
    assert_eq!(core.committed(NOW, &[event(&origin(0), 4)]), []);
    assert_eq!(core.lag(link), Some(4));
    core.caught_up(NOW, &vector(&[(0, 5)]));
    assert_eq!(core.lag(link), Some(5));
    assert_eq!(
        core.recent.bytes(),
        chat_protocol::peer::event_bytes_max(&event(&origin(0), 4))
    );
}

#[test]
fn a_gap_reported_by_the_store_is_pulled_at_once() {
    let (mut core, link) = linked(&[], &[]);
    core.receive(NOW, link, push([1, 2, 3]));
    let pull = PeerFrame::Pull {
        origin: origin(1),
        after: 0,
        limit: BATCH_EVENTS_MAX as u32,
    };
    assert_eq!(frames(core.gap(NOW, &origin(1))), [pull]);
}

#[test]
fn a_node_notices_when_a_peer_holds_more_of_its_log_than_itself() {
    let (mut core, link) = linked(&[(0, 5)], &[]);
    let frame = PeerFrame::Vector {
        held: vector(&[(0, 9)]),
        linked: vec![],
    };
    assert_eq!(
        core.receive(NOW, link, frame),
        [Effect::OwnLogIsBehind {
            held: 5,
            peer_holds: 9
        }]
    );
}

#[test]
fn invalid_frames_from_a_peer_change_nothing() {
    let (mut core, link) = linked(&[(0, 5)], &[]);
    let hostile = |seq| event(&origin(1), seq);
    let own = Arc::new(Event {
        origin: origin(0),
        ..(*hostile(6)).clone()
    });
    for frame in [
        PeerFrame::Push { events: vec![own] },
        PeerFrame::Push {
            events: vec![Arc::new(Event {
                seq: u64::MAX,
                ..(*hostile(1)).clone()
            })],
        },
        PeerFrame::Vector {
            held: vector(&[(1, SEQ_END)]),
            linked: vec![],
        },
        PeerFrame::Stored {
            held: vector(&[(1, u64::MAX)]),
        },
        PeerFrame::Pull {
            origin: origin(0),
            after: u64::MAX,
            limit: u32::MAX,
        },
        PeerFrame::Range {
            origin: origin(1),
            after: u64::MAX,
            events: vec![hostile(3)],
            held: 3,
        },
        PeerFrame::Range {
            origin: origin(1),
            after: 0,
            events: vec![],
            held: u64::MAX,
        },
    ] {
        assert_eq!(core.receive(NOW, link, frame.clone()), [], "{frame:?}");
        assert_eq!(core.receive(NOW, LinkId(9), frame), []);
    }
    assert_eq!(frames(core.committed(NOW, &[event(&origin(0), 6)])), []);
    core.tick(NOW + 99 * SECOND);
}

#[test]
fn a_peer_that_asks_too_much_at_once_waits() {
    let (mut core, link) = linked(&[(0, 50)], &[]);
    let ask = PeerFrame::Pull {
        origin: origin(0),
        after: 0,
        limit: u32::MAX,
    };
    let reads = (0..50)
        .flat_map(|_| core.receive(NOW, link, ask.clone()))
        .count();
    assert_eq!(reads, READS_MAX);
    core.served(NOW, link, origin(0), 0, vec![event(&origin(0), 1)]);
    assert_eq!(core.receive(NOW, link, ask).len(), 1);
}

#[test]
fn a_node_that_missed_10_000_events_pulls_them_while_live_pushes_continue() {
    let mut sim = TestCluster::new(1, 3);
    for node in [0, 1] {
        (0..5000).for_each(|_| sim.write_event(node));
    }
    sim.link(0, 1);
    sim.run(SECOND * 20);
    assert_eq!(sim.held(0), vector(&[(0, 5000), (1, 5000)]));
    assert_eq!(sim.held(0), sim.held(1));
    sim.frames_seen.clear();
    sim.link(0, 2);
    sim.link(1, 2);
    let ingested = sim.nodes[1].ingested;
    for _ in 0..100 {
        (0..5).for_each(|_| sim.write_event(0));
        sim.run(SECOND / 100);
    }
    let live = sim.nodes[1].ingested - ingested;
    assert!(
        live > 450,
        "{live} of 500 were live on the other node while one caught up"
    );
    sim.run(SECOND * 5);
    assert!(sim.has_converged());
    // Node 2 gets the old events in `Range` frames, which contain up to 256 events, and the newest ones in `Push`
    // frames.
    let seen = &sim.frames_seen;
    assert!((10..40).contains(&seen["range"]), "{seen:?}");
    let pulls = seen["pull"];
    sim.write_event(0);
    sim.run(SECOND);
    assert!(sim.has_converged(), "in step again: pushed, not pulled");
    assert_eq!(sim.frames_seen["pull"], pulls);
}

#[test]
fn two_unlinked_nodes_receive_each_others_events_through_a_third() {
    let mut sim = TestCluster::new(2, 3);
    sim.link(0, 1);
    sim.link(1, 2);
    sim.run(SECOND * 3);
    sim.frames_seen.clear();
    (0..100).for_each(|_| sim.write_event(0));
    sim.write_event(2);
    sim.run(SECOND);
    assert!(sim.has_converged());
    assert!(
        !sim.frames_seen.contains_key("pull"),
        "live: {:?}",
        sim.frames_seen
    );
    // Once nodes 0 and 2 are linked, node 1 no longer forwards their events.
    sim.link(0, 2);
    sim.run(SECOND * 3);
    sim.frames_seen.clear();
    sim.write_event(0);
    sim.run(SECOND);
    assert_eq!(sim.frames_seen["push"], 2);
}

#[test]
fn events_are_pushed_once_before_the_nodes_own_disk_has_stored_them() {
    let (mut core, link) = linked(&[], &[]);
    let new = event(&origin(0), 1);
    let push = PeerFrame::Push {
        events: vec![new.clone()],
    };
    let pushed = core.written(NOW, std::slice::from_ref(&new));
    assert_eq!(frames(pushed), [push]);
    // The peer may store the event before this node does. This node must not conclude that its own log was restored to
    // an earlier state.
    let stored = PeerFrame::Stored {
        held: vector(&[(0, 1)]),
    };
    assert_eq!(core.receive(NOW, link, stored), []);
    let vector = PeerFrame::Vector {
        held: vector(&[(0, 1)]),
        linked: vec![],
    };
    assert_eq!(core.receive(NOW, link, vector), []);
    let acknowledged = Acknowledged {
        origin: origin(0),
        up_to: 1,
        copies: 2,
    };
    assert_eq!(
        core.committed(NOW, &[new]),
        [Effect::Acknowledge(acknowledged)]
    );
}

#[test]
fn a_peers_own_event_counts_as_a_copy_only_after_its_confirmation() {
    let (mut core, link) = linked(&[], &[]);
    core.receive(NOW, link, push([1]));
    core.committed(NOW, &[event(&origin(1), 1)]);
    assert_eq!(core.copies(&origin(1), 1), (1, false));
    let stored = PeerFrame::Stored {
        held: vector(&[(1, 1)]),
    };
    core.receive(NOW, link, stored);
    assert_eq!(core.copies(&origin(1), 1), (2, false));
}

#[test]
fn after_a_new_origin_the_node_pulls_its_uncommitted_events_from_peers() {
    let (mut core, link) = linked(&[(0, 5)], &[(0, 5)]);
    core.written(NOW, &[event(&origin(0), 6)]);
    core.begin_origin(NOW, origin(8));
    // This node has started a new log before it could commit event 6 of its old one. But the peer has stored event 6,
    // so this node now pulls it, like an event of another node.
    let frame = PeerFrame::Vector {
        held: vector(&[(0, 6)]),
        linked: vec![],
    };
    let pull = PeerFrame::Pull {
        origin: origin(0),
        after: 5,
        limit: BATCH_EVENTS_MAX as u32,
    };
    assert_eq!(frames(core.receive(NOW, link, frame)), [pull]);
}
