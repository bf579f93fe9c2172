//! Three nodes page one phone for two hours, while their machines fall sick and recover at any second. Each node runs the
//! real [`Pager`] and [`JobOrder`]; the databases and the network are models.

use std::time::Duration;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;
use crate::job_order::Candidate;
use crate::support::sample_size::sample_size;

const NODES: usize = 3;
const ROUND_S: i64 = 300;
const HOUR_S: i64 = ROUND_S * URGENT_ROUNDS as i64;
const LONG_ROUND_S: i64 = 1800;
const END_S: i64 = 2 * HOUR_S;

/// The time in which a stall or a lost node is noticed, and that which a slow disk needs for a write.
const NOTICED_S: i64 = 5;
const SLOW_WRITE_S: i64 = 30;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Machine {
    Well,
    /// Loses its memory.
    Dead,
    Frozen,
    /// Reaches the push service, but no other node.
    Isolated,
    HungDisk,
    SlowDisk,
    ReadOnlyDisk,
    /// Does not reach the push service, as without DNS.
    Mute,
}

use Machine::*;

impl Machine {
    fn runs(self) -> bool {
        !matches!(self, Dead | Frozen)
    }

    fn is_linked(self) -> bool {
        self.runs() && self != Isolated
    }

    fn stores(self) -> bool {
        !matches!(self, HungDisk | SlowDisk | ReadOnlyDisk)
    }
}

struct Node {
    pager: Pager,
    job_order: JobOrder,
    database: Pager,
}

#[derive(Debug)]
struct Push {
    second: i64,
    node: usize,
}

#[derive(Debug, Default)]
struct Story {
    /// Each machine's changes with their seconds, in order.
    faults: [Vec<(i64, Machine)>; NODES],
    /// The second of the acknowledgement, and the node that gets it.
    acknowledged: Option<(i64, usize)>,
    /// The service's answer to every push.
    failure: Option<FailureKind>,
}

fn at(second: i64) -> Ts {
    Ts((1000 + second) * 1_000_000)
}

fn page() -> Page {
    let id = MessageId::parse("p3x9q8hd72nb.5b1c").unwrap();
    Page {
        id,
        since: at(0),
        from: at(0),
        is_continued: false,
    }
}

fn round_of(push: &Push) -> u32 {
    round_at(at(0), Waits::default(), at(push.second))
}

impl Story {
    fn machine(&self, node: usize, second: i64) -> Machine {
        let last = self.faults[node]
            .iter()
            .rfind(|(since, _)| *since <= second);
        last.map_or(Well, |(_, machine)| *machine)
    }

    /// Returns the nodes that reach this node, and the node itself.
    fn side(&self, node: usize, second: i64) -> Vec<usize> {
        let is_linked = |it| self.machine(it, second).is_linked();
        Vec::from_iter(
            (0..NODES).filter(|other| *other == node || (is_linked(node) && is_linked(*other))),
        )
    }

    fn always(
        &self,
        node: usize,
        seconds: std::ops::RangeInclusive<i64>,
        test: fn(Machine) -> bool,
    ) -> bool {
        seconds
            .into_iter()
            .all(|second| test(self.machine(node, second)))
    }

    fn run(&self) -> Vec<Push> {
        let mut nodes = Vec::from_iter((0..NODES).map(|it| Node {
            pager: Pager::default(),
            job_order: JobOrder::new(&it.to_string(), Waits::default().settle, at(-100)),
            database: Pager::default(),
        }));
        let mut pushes = Vec::new();
        for second in 0..END_S {
            let running = Vec::from_iter((0..NODES).filter(|it| self.machine(*it, second).runs()));
            // News arrives after all have decided, so two nodes with the same turn both send.
            let news = Vec::from_iter(
                running
                    .iter()
                    .map(|it| self.step(*it, &mut nodes[*it], second, &mut pushes)),
            );
            for (node, news) in running.into_iter().zip(news) {
                let machine = self.machine(node, second);
                for other in self.side(node, second) {
                    news.iter()
                        .for_each(|it| nodes[other].pager.hear(it.clone(), at(second)));
                    if machine.stores() || (machine == SlowDisk && second % SLOW_WRITE_S == 0) {
                        let copied = nodes[other].database.news(&page().id);
                        nodes[node].database.hear(copied, at(second));
                    }
                }
            }
        }
        pushes
    }

    /// Does what the job of a real node does in one look. Returns its news for the others.
    fn step(
        &self,
        own: usize,
        node: &mut Node,
        second: i64,
        pushes: &mut Vec<Push>,
    ) -> Option<PagingNews> {
        let page = page();
        let waits = Waits::default();
        let now = at(second);
        let machine = self.machine(own, second);
        if self.machine(own, second - 1) == Dead {
            node.pager = Pager::default();
        }
        if !self.machine(own, second - 1).runs() {
            node.job_order.wake_up(now);
        }
        let seen = [self.side(own, second), self.side(own, second - NOTICED_S)].concat();
        let candidates = seen.into_iter().map(|it| {
            let stores = self.machine(it, second - NOTICED_S).stores();
            (
                it.to_string(),
                Candidate {
                    stores,
                    ..Candidate::FIT
                },
            )
        });
        let has_changed = node.job_order.observe(candidates.collect(), now);
        node.pager.hear(node.database.news(&page.id), now);
        let mut done = PagingNews::about(&page.id);
        if self.acknowledged == Some((second, own)) {
            done.acknowledged_by = Some(page.id.uid());
            node.pager.hear(done.clone(), now);
        }
        let bundle = Bundle {
            target: page.id.uid(),
            is_mail: false,
            pages: vec![page.clone()],
        };
        if let Some(sent) = node.pager.begin(bundle, &node.job_order, waits, now) {
            let failure = if machine == Mute {
                Some(FailureKind::Passing(None))
            } else {
                self.failure
            };
            pushes.extend((machine != Mute).then_some(Push { second, node: own }));
            let told = node
                .pager
                .finish(&sent, failure.map_or(Ok(()), Err), waits, now);
            done.paged.extend(
                told.into_iter()
                    .flat_map(|it| it.paged)
                    .map(|(target, it)| {
                        (
                            target,
                            PagedTarget {
                                not_before: Ts(0),
                                ..it
                            },
                        )
                    }),
            );
        }
        let has_news = has_changed || done != PagingNews::about(&page.id);
        if machine.stores() {
            node.database.hear(done, now);
        }
        has_news.then(|| node.pager.news(&page.id))
    }
}

fn faults() -> impl Strategy<Value = Vec<(i64, Machine)>> {
    let all = [
        Well,
        Dead,
        Frozen,
        Isolated,
        HungDisk,
        SlowDisk,
        ReadOnlyDisk,
        Mute,
    ];
    let changes = prop::collection::btree_map(0..END_S, prop::sample::select(all.to_vec()), 0..9);
    changes.prop_map(Vec::from_iter)
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::with_cases(sample_size(40)) })]

    #[test]
    fn no_page_is_missing_and_none_repeats_faster_than_its_round(faults in prop::array::uniform3(faults())) {
        let story = Story { faults, ..Story::default() };
        let pushes = story.run();
        for begin in (0..HOUR_S).step_by(ROUND_S as usize).chain([HOUR_S, HOUR_S + LONG_ROUND_S]) {
            let round = begin..=begin + if begin < HOUR_S { ROUND_S } else { LONG_ROUND_S } - 1;
            let always = |node, test| story.always(node, round.clone(), test);
            let sent = Vec::from_iter(pushes.iter().filter(|it| round.contains(&it.second)));
            let is_none_mute = (0..NODES).all(|node| always(node, |it| it != Mute));
            let can_send = |node| always(node, |it| matches!(it, Well | Isolated)) || (is_none_mute && always(node, Machine::runs));
            prop_assert!(!sent.is_empty() || !(0..NODES).any(can_send), "none from {begin}: {pushes:?}");
        }
        for (place, later) in pushes.iter().enumerate() {
            for earlier in &pushes[..place] {
                let is_told = story.side(earlier.node, earlier.second).contains(&later.node)
                    && story.always(later.node, earlier.second..=later.second, |it| it != Dead);
                let keeps_pace = round_of(earlier) < round_of(later) && later.second - earlier.second >= ROUND_S / 2;
                prop_assert!(keeps_pace || !is_told, "{earlier:?} and {later:?}");
            }
        }
    }

    #[test]
    fn an_acknowledgement_stops_every_node_that_can_learn_of_it(
        faults in prop::array::uniform3(faults()),
        (second, node) in (0..END_S, 0..NODES),
    ) {
        let story = Story { faults, acknowledged: Some((second, node)), failure: None };
        prop_assume!(story.machine(node, second).runs());
        for push in story.run().iter().filter(|it| it.second > second) {
            let remembers = |it| story.always(it, second..=push.second, |it| it != Dead);
            let has_met = |at| story.side(node, at).contains(&push.node);
            let has_met_since = (second..push.second - NOTICED_S).any(|at| has_met(at) && !has_met(at - NOTICED_S - 1));
            prop_assert!(!remembers(push.node) || !(has_met(second) || (remembers(node) && has_met_since)), "{push:?}");
        }
    }
}

#[test]
fn all_nodes_keep_the_pause_that_the_service_asks_for() {
    let failure = Some(FailureKind::Passing(Some(Duration::from_secs(120))));
    let pushes = Story {
        failure,
        ..Story::default()
    }
    .run();
    assert!(pushes.len() > URGENT_ROUNDS as usize);
    assert!(
        pushes
            .windows(2)
            .all(|two| two[1].second - two[0].second >= 120),
        "{pushes:?}"
    );
}

#[test]
fn each_node_tries_a_rejected_page_every_five_minutes() {
    let failure = Some(FailureKind::Rejected);
    let pushes = Story {
        failure,
        ..Story::default()
    }
    .run();
    assert_eq!(pushes.len(), NODES * (END_S / ROUND_S) as usize);
}
