use std::time::Duration;

use chat_protocol::time::SteadyTime;

use super::*;

const SECOND: Duration = Duration::from_secs(1);

/// The node n1, which has just started.
struct Node {
    progress: Progress,
    own: OwnState,
    now: SteadyTime,
    /// How far the machine's clock is ahead of `now`. A suspension adds to it.
    clock_ahead: Duration,
}

fn second(number: u32) -> SteadyTime {
    SteadyTime::after_start(number * SECOND)
}

fn origin(name: &str) -> Origin {
    Origin::parse(&format!("{name}-0000")).unwrap()
}

fn up_to(seq: u64) -> VersionVector {
    [(origin("n2"), seq)].into_iter().collect()
}

impl Node {
    fn knowing(roster: &[&str]) -> Node {
        let mut node = Node {
            progress: Progress::default(),
            own: OwnState::default(),
            now: SteadyTime::START,
            clock_ahead: 3_600 * SECOND,
        };
        node.own.roster = roster
            .iter()
            .map(|it| (it.to_string(), Some(it.to_string())))
            .collect();
        node.progress.hold_jobs(10 * SECOND);
        node.look();
        node
    }

    fn look(&mut self) -> &Progress {
        let wall = Ts(0) + self.now.since_start() + self.clock_ahead;
        self.progress.heartbeat(self.now, wall);
        self.progress.compare(self.now, self.own.clone());
        &self.progress
    }

    fn run(&mut self, seconds: u32) -> &Progress {
        for _ in 0..seconds {
            self.now += SECOND;
            self.look();
        }
        &self.progress
    }

    fn hears(&mut self, name: &str, [events, facts, soft_rev]: [u64; 3]) -> &Progress {
        self.own.linked.insert(name.to_owned());
        let facts = &up_to(facts);
        let soft_rev = Some(soft_rev);
        for news in [
            Announcement::State { facts, soft_rev },
            Announcement::Events(&up_to(events)),
        ] {
            self.progress
                .hear(self.now, PeerLink::Nats(origin(name)), name, news);
        }
        self.look()
    }

    fn loses(&mut self, name: &str) -> &Progress {
        self.own.linked.remove(name);
        self.progress.link_lost(&PeerLink::Nats(origin(name)));
        self.look()
    }

    fn stores(&mut self, [events, facts, soft_rev]: [u64; 3]) -> &Progress {
        self.own.events = up_to(events);
        self.own.facts = up_to(facts);
        self.progress.soft_rows_stored(&origin("n2"), soft_rev);
        self.look()
    }
}

#[test]
fn jobs_wait_for_events_facts_and_soft_rows() {
    for lacking in [[4, 5, 5], [5, 4, 5], [5, 5, 4]] {
        let mut node = Node::knowing(&["n2"]);
        node.hears("n2", [5; 3]);
        assert!(node.stores(lacking).holds_jobs(), "{lacking:?}");
        assert!(!node.stores([5; 3]).holds_jobs());
    }
}

#[test]
fn a_node_catches_up_although_people_keep_writing() {
    let mut node = Node::knowing(&["n2"]);
    node.hears("n2", [100, 0, 0]);
    node.run(2);
    assert_eq!(
        node.hears("n2", [130, 0, 0]).up_to_date_as_of(second(2)),
        None
    );
    let progress = node.stores([110, 0, 0]);
    assert_eq!(
        progress.up_to_date_as_of(second(2)),
        Some(SteadyTime::START)
    );
    assert_eq!(progress.missing().events, 20);
}

#[test]
fn a_linked_node_that_has_announced_nothing_may_have_anything() {
    let mut node = Node::knowing(&["n2", "n3"]);
    node.own.linked.insert("n3".to_owned());
    assert_eq!(node.hears("n2", [0; 3]).up_to_date_as_of(second(1)), None);
}

#[test]
fn the_only_node_never_waits() {
    let mut node = Node::knowing(&[]);
    node.now += 60 * SECOND;
    assert!(!node.look().holds_jobs() && node.look().has_facts_of_majority());
}

#[test]
fn a_lone_survivor_sends_after_seconds_but_deletes_only_once_the_others_are_forgotten() {
    let mut node = Node::knowing(&["n2", "n3"]);
    assert!(node.run(9).holds_jobs());
    assert!(!node.run(1).holds_jobs());
    assert!(!node.run(1000).has_facts_of_majority());
    node.own.roster.pop_last();
    assert!(!node.look().has_facts_of_majority(), "one of two");
    node.own.roster.pop_last();
    assert!(node.look().has_facts_of_majority());
}

#[test]
fn a_node_counts_towards_the_majority_only_while_this_one_has_its_facts_and_its_link() {
    let mut node = Node::knowing(&["n2", "n3"]);
    assert!(!node.hears("n2", [0, 1, 0]).has_facts_of_majority());
    assert!(node.stores([0, 1, 0]).has_facts_of_majority());
    assert_eq!(Vec::from_iter(node.progress.unconfirmed()), ["n3"]);
    node.loses("n2");
    assert!(!node.look().has_facts_of_majority());
}

#[test]
fn after_a_pause_the_announcements_that_waited_in_the_socket_do_not_count() {
    let stopped = |node: &mut Node| node.now += 60 * SECOND;
    let suspended = |node: &mut Node| node.clock_ahead += 60 * SECOND;
    let suspended_and_set_back = |node: &mut Node| node.clock_ahead -= 600 * SECOND;
    for pause in [stopped, suspended, suspended_and_set_back] {
        let mut node = Node::knowing(&["n2"]);
        assert!(!node.hears("n2", [0; 3]).holds_jobs());
        pause(&mut node);
        let woken = node.hears("n2", [0; 3]);
        assert!(woken.holds_jobs() && !woken.has_facts_of_majority());
        node.run(2);
        let current = node.hears("n2", [0; 3]);
        assert!(!current.holds_jobs() && current.has_facts_of_majority());
    }
}

#[test]
fn a_node_that_is_paused_again_and_again_still_sends() {
    let mut node = Node::knowing(&["n2"]);
    let mut sends_after_a_pause = || {
        node.now += 5 * SECOND;
        !node.run(2).holds_jobs()
    };
    assert!((0..20).any(|_| sends_after_a_pause()));
}

#[test]
fn a_new_node_is_filling_but_one_that_fetches_an_import_is_not() {
    let mut node = Node::knowing(&["n2"]);
    assert!(node.hears("n2", [5000, 0, 0]).is_filling(SteadyTime::START));
    assert!(
        node.stores([4999, 0, 0])
            .is_filling(second(0) + FILLING_AFTER)
    );
    assert!(
        !node
            .stores([5000, 0, 0])
            .is_filling(second(0) + FILLING_AFTER)
    );
    node.run(2);
    assert!(!node.hears("n2", [900_000, 0, 0]).is_filling(second(60)));
}

#[test]
fn a_node_whose_only_peer_is_lost_is_not_filling() {
    let mut node = Node::knowing(&["n2"]);
    node.hears("n2", [5000, 0, 0]);
    node.own.linked.clear();
    assert!(!node.look().is_filling(second(60)));
}

#[test]
fn the_soft_rows_of_a_former_neighbour_in_the_ring_are_not_awaited() {
    let mut node = Node::knowing(&["n2"]);
    assert!(node.hears("n2", [0, 0, 7]).holds_jobs());
    let facts = &up_to(0);
    let soft_rev = None;
    node.progress.hear(
        node.now,
        PeerLink::Nats(origin("n2")),
        "n2",
        Announcement::State { facts, soft_rev },
    );
    assert!(!node.look().holds_jobs());
}

#[test]
fn events_that_only_a_lost_node_had_are_unavailable_until_it_is_forgotten() {
    let mut node = Node::knowing(&["n2", "n3"]);
    node.hears("n2", [50, 0, 0]);
    node.hears("n3", [20, 0, 0]);
    assert_eq!(node.loses("n2").missing().unavailable_events, 30);
    node.own.roster.remove("n2");
    assert_eq!(node.look().missing().unavailable_events, 0);
}

#[test]
fn the_end_of_one_engines_link_leaves_the_goal_of_the_other() {
    let mut node = Node::knowing(&["n2"]);
    node.hears("n2", [50, 0, 0]);
    node.progress.link_lost(&PeerLink::Mesh(origin("n2")));
    assert_eq!(node.look().missing().events, 50);
}

#[test]
fn three_nodes_on_one_machine_do_not_outvote_two_other_machines() {
    let mut node = Node::knowing(&["n4", "n5"]);
    for name in ["n2", "n3"] {
        node.own.roster.insert(name.to_owned(), None);
        assert!(!node.hears(name, [0; 3]).has_facts_of_majority());
    }
    assert!(node.hears("n4", [0; 3]).has_facts_of_majority());
}

#[test]
fn two_nodes_that_were_paused_together_wait_for_the_third() {
    let mut node = Node::knowing(&["n2", "n3"]);
    node.hears("n2", [0; 3]);
    node.hears("n3", [0; 3]);
    node.now += 60 * SECOND;
    node.loses("n3");
    node.run(2);
    assert!(node.hears("n2", [0; 3]).holds_jobs());
    assert!(!node.hears("n3", [0; 3]).holds_jobs());
}

#[test]
fn only_a_new_or_restored_node_is_filling_because_of_soft_rows() {
    let mut node = Node::knowing(&["n2"]);
    assert!(!node.hears("n2", [0, 0, 5000]).is_filling(second(60)));
    node.progress.lacks_soft_rows = true;
    assert!(node.look().is_filling(second(60)));
}

#[test]
fn a_new_node_that_was_filled_counts_like_any_other_after_a_pause() {
    let mut node = Node::knowing(&["n2"]);
    node.progress.lacks_soft_rows = true;
    node.hears("n2", [1; 3]);
    node.stores([1; 3]);
    node.now += 60 * SECOND;
    assert!(!node.hears("n2", [1, 1, 5000]).is_filling(second(60)));
}
