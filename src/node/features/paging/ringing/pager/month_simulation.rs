//! Three nodes page for a month, through partitions, deaths, covers, bans and people who sleep. The team has lists for days
//! and nights, a secondary and a lead, and the bans leave two of those empty. Each node runs
//! the real [`Roster`], [`Pager`] and [`JobOrder`]. Replication, the reports and Alertmanager, with `repeat_interval: 5m`, are models.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use chat_protocol::fact::on_call::ScheduleEdit;
use chat_protocol::time::micros;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;
use crate::features::paging::on_call::tests::{BERLIN, list, plain, rotating, uid, utc};
use crate::features::paging::on_call::{Reach, Roster, Schedule};
use crate::job_order::Candidate;
use crate::support::sample_size::sample_size;

const NODES: usize = 3;
const PEOPLE: [&str; 7] = ["ann", "bo", "cy", "di", "eve", "fay", "lea"];

/// Times are in steps, each as long as a node's turn.
const STEP: Duration = Duration::from_secs(10);
const MINUTE: i64 = 6;
const ROUND: i64 = 5 * MINUTE;
const HOUR: i64 = 60 * MINUTE;
const DAY: i64 = 24 * HOUR;

const LONG_ROUND: i64 = 30 * MINUTE;

/// A round, the wait for the next report, and the turns of all nodes.
const SILENCE_MAX: i64 = 2 * ROUND + MINUTE;

/// One day's incident. Its times count from shortly before the handover.
#[derive(Clone, Debug, Default)]
struct Day {
    alerts: Vec<Range<i64>>,
    /// Each person acknowledges the pages that reach them from this time on.
    wakes_at: [i64; PEOPLE.len()],
    /// From each time on, each node's side of the partition, or `None` while it is dead.
    faults: BTreeMap<i64, [Option<bool>; NODES]>,
    changes: BTreeMap<i64, Change>,
}

#[derive(Clone, Copy, Debug)]
enum Change {
    Cover(&'static str),
    Ban(&'static str),
}

/// A node's database. A page is known by its alert.
#[derive(Clone, Default)]
struct Stored {
    pages: BTreeMap<usize, i64>,
    ended: BTreeSet<usize>,
    changes: BTreeMap<i64, Change>,
}

struct Node {
    stored: Stored,
    pager: Pager,
    job_order: JobOrder,
}

#[derive(Debug)]
struct Push {
    step: i64,
    node: usize,
    person: Uid,
    is_repeat: bool,
    pages: Vec<usize>,
}

struct Simulation {
    nodes: Vec<Node>,
    /// The first group is paged.
    groups: [(&'static str, Schedule); 4],
    /// The people for each beginning of a page and each set of known changes. They stay the same within a minute.
    paged: BTreeMap<(i64, Vec<i64>), BTreeMap<Uid, Ts>>,
    /// The step at which the present day's incident begins.
    today: i64,
    start: Ts,
}

impl Day {
    fn sides(&self, step: i64) -> [Option<bool>; NODES] {
        self.faults
            .range(..=step)
            .next_back()
            .map_or([Some(true); NODES], |it| *it.1)
    }

    fn side_of(&self, node: usize, step: i64) -> Vec<usize> {
        let sides = self.sides(step);
        (0..NODES)
            .filter(|it| sides[node].is_some() && sides[*it] == sides[node])
            .collect()
    }

    fn acknowledges(&self, push: &Push) -> bool {
        PEOPLE
            .iter()
            .zip(self.wakes_at)
            .any(|(name, at)| uid(name) == push.person && at <= push.step)
    }
}

impl Simulation {
    /// The month has a change to daylight saving time.
    fn new() -> Simulation {
        let node = |it: usize| Node {
            stored: Stored::default(),
            pager: Pager::default(),
            job_order: JobOrder::new(&it.to_string(), Waits::default().settle, Ts(0)),
        };
        let daily = |people| list(people, 1, "03-09 09:00", BERLIN);
        Simulation {
            nodes: (0..NODES).map(node).collect(),
            groups: [
                (
                    "oncall",
                    daily("ann bo")
                        .working("mon-fri 08:30-10:00", "nights")
                        .then("secondary"),
                ),
                ("nights", daily("cy di")),
                ("secondary", daily("eve fay").then("leads")),
                ("leads", plain("lea")),
            ],
            today: 0,
            paged: BTreeMap::new(),
            start: utc("03-10 06:30"),
        }
    }

    fn at(&self, step: i64) -> Ts {
        self.start.shifted(step * micros(STEP))
    }

    fn run(&mut self, day: &Day) -> Vec<Push> {
        let mut pushes = Vec::new();
        for step in 0..day.alerts.iter().map(|it| it.end).max().unwrap_or(0) {
            let running = Vec::from_iter((0..NODES).filter(|it| day.sides(step)[*it].is_some()));
            self.paged.retain(|_, _| step % MINUTE != 0);
            // Senders and people reach the sides of a partition in turn.
            let stored = &mut self.nodes[running[(step / ROUND) as usize % running.len()]].stored;
            stored
                .changes
                .extend(day.changes.get(&step).map(|it| (self.today + step, *it)));
            for (alert, firing) in day.alerts.iter().enumerate() {
                if step == firing.end
                    || (firing.contains(&step) && (step - firing.start) % ROUND == 0)
                {
                    stored.report(alert, step, step < firing.end);
                }
            }
            running
                .iter()
                .for_each(|node| self.replicate(day, *node, step));
            // News arrives after all have decided, so two nodes with the same turn both send.
            pushes.extend(running.iter().flat_map(|node| self.look(day, *node, step)));
            running
                .iter()
                .for_each(|node| self.replicate(day, *node, step));
        }
        for node in &mut self.nodes {
            (node.stored.pages, node.stored.ended, node.pager) = Default::default();
        }
        self.today += DAY;
        pushes
    }

    fn replicate(&mut self, day: &Day, to: usize, step: i64) {
        let now = self.at(self.today + step);
        for from in day.side_of(to, step).into_iter().filter(|it| *it != to) {
            let [from, to] = self.nodes.get_disjoint_mut([from, to]).unwrap();
            for (page, since) in &from.stored.pages {
                let known = to.stored.pages.entry(*page).or_insert(*since);
                *known = (*known).min(*since);
                to.pager.hear(from.pager.news(&id_of(*page)), now);
            }
            to.stored.ended.extend(&from.stored.ended);
            to.stored.changes.extend(&from.stored.changes);
        }
    }

    fn roster_of(&self, node: usize) -> Roster {
        let mut groups = self.groups.clone();
        for (step, change) in &self.nodes[node].stored.changes {
            let from = self.at(*step);
            let until = self.at(step + HOUR);
            match change {
                Change::Cover(name) => {
                    let uid = uid(name);
                    let (_, covered) = &mut groups[(step / MINUTE) as usize % 3];
                    covered.apply(from, ScheduleEdit::Cover { uid, from, until });
                }
                Change::Ban(name) => {
                    groups = groups.map(|(group, schedule)| (group, schedule.with_ban(name, from)));
                }
            }
        }
        groups[0].1.beside(&groups)
    }

    fn people(&mut self, node: usize, begun: i64, now: Ts) -> BTreeMap<Uid, Ts> {
        let key = (
            begun,
            self.nodes[node].stored.changes.keys().copied().collect(),
        );
        if !self.paged.contains_key(&key) {
            let roster = self.roster_of(node);
            let is_present = |uid: &Uid| !roster.schedule().is_banned(uid, now);
            let reach = |uid: &Uid| {
                if is_present(uid) {
                    Reach::Reachable
                } else {
                    Reach::Unreachable
                }
            };
            let since = self.at(self.today + begun);
            let paged = roster.paged(since, since, now, reach);
            self.paged.insert(
                key.clone(),
                paged
                    .into_iter()
                    .rev()
                    .filter(|it| is_present(&it.0))
                    .collect(),
            );
        }
        self.paged[&key].clone()
    }

    /// Does what the paging job does in one look.
    fn look(&mut self, day: &Day, own: usize, step: i64) -> Vec<Push> {
        let now = self.at(self.today + step);
        let waits = Waits::default();
        let mut by_person = BTreeMap::<Uid, Vec<Page>>::new();
        let open = self.nodes[own].stored.open();
        for (page, begun) in &open {
            let since = self.at(self.today + begun);
            for (person, from) in self.people(own, *begun, now) {
                by_person.entry(person).or_default().push(Page {
                    id: id_of(*page),
                    since,
                    from,
                    is_continued: false,
                });
            }
        }
        let node = &mut self.nodes[own];
        let mut pushes = Vec::new();
        if day.sides(step - 1)[own].is_none() {
            node.pager = Pager::default();
            node.job_order.wake_up(now);
        }
        node.job_order.observe(
            day.side_of(own, step)
                .iter()
                .map(|it| (it.to_string(), Candidate::FIT))
                .collect(),
            now,
        );
        for (person, pages) in by_person {
            let bundle = Bundle {
                target: person.clone(),
                is_mail: false,
                pages,
            };
            let Some(sent) = node.pager.begin(bundle, &node.job_order, waits, now) else {
                continue;
            };
            let is_known = |page: &Page| {
                node.pager
                    .news(&page.id)
                    .paged
                    .iter()
                    .any(|it| it.0 == person)
            };
            let pages = open
                .iter()
                .map(|it| it.0)
                .filter(|page| sent.pages.iter().any(|it| it.id == id_of(*page)))
                .collect();
            let push = Push {
                step,
                node: own,
                is_repeat: sent.pages.iter().all(is_known),
                person,
                pages,
            };
            node.pager.finish(&sent, Ok(()), waits, now);
            node.stored
                .ended
                .extend(push.pages.iter().filter(|_| day.acknowledges(&push)));
            pushes.push(push);
        }
        pushes
    }
}

impl Stored {
    /// Does what a node does with a report.
    fn report(&mut self, alert: usize, step: i64, is_firing: bool) {
        if is_firing {
            self.pages.entry(alert).or_insert(step);
        } else {
            self.ended.insert(alert);
        }
    }

    /// Returns the open pages with their beginnings, the oldest first.
    fn open(&self) -> Vec<(usize, i64)> {
        let mut open = Vec::from_iter(self.pages.clone());
        open.retain(|(page, _)| !self.ended.contains(page));
        open.sort_by_key(|it| it.1);
        open
    }
}

fn id_of(alert: usize) -> MessageId {
    MessageId::parse(&format!("alerts.{alert}")).unwrap()
}

fn check_every_alert_pages_until_it_is_taken(day: &Day, pushes: &[Push]) {
    for (alert, firing) in day.alerts.iter().enumerate() {
        let own = pushes.iter().filter(|push| push.pages.contains(&alert));
        let end = own
            .clone()
            .find(|it| day.acknowledges(it))
            .map_or(firing.end, |it| it.step.min(firing.end));
        let steps = Vec::from_iter(
            [firing.start]
                .into_iter()
                .chain(own.map(|it| it.step).filter(|it| *it < end))
                .chain([end]),
        );
        for gap in steps.windows(2) {
            // A node can die with the only copy of a page, which the next report replaces.
            let faults = day.faults.range(gap[0]..gap[1]).count() as i64;
            let is_old = gap[0] >= firing.start + HOUR;
            let slower = if is_old { LONG_ROUND - ROUND } else { 0 };
            assert!(
                gap[1] - gap[0] <= SILENCE_MAX + slower + faults * ROUND,
                "alert {alert} is silent in {gap:?}: {day:?}"
            );
        }
    }
}

/// It checks the day that has just ended, by what each node knows.
fn check_somebody_was_on_call_all_day(simulation: &Simulation) {
    for node in 0..NODES {
        let roster = simulation.roster_of(node);
        let mut covered_until = simulation.at(simulation.today - DAY);
        while covered_until < simulation.at(simulation.today) {
            let duty = roster.on_call(covered_until);
            let is_present = |uid| !roster.schedule().is_banned(uid, covered_until);
            assert!(duty.people.iter().any(is_present), "{duty:?}");
            covered_until = duty.until;
        }
    }
}

/// A single page keeps to its own rounds, so after a late push, the next may follow in half a round.
fn check_each_side_repeats_once_in_a_round(day: &Day, pushes: &[Push]) {
    for (place, later) in pushes.iter().enumerate().filter(|it| it.1.is_repeat) {
        let of_same_side = pushes[..place].iter().filter(|it| {
            it.person == later.person
                && later.step - it.step < ROUND
                && (it.step..=later.step)
                    .all(|step| day.side_of(it.node, step).contains(&later.node))
        });
        for earlier in of_same_side {
            assert!(
                earlier.pages.len() == 1 && later.step - earlier.step >= ROUND / 2,
                "{earlier:?} and {later:?}: {day:?}"
            );
        }
    }
}

fn day() -> impl Strategy<Value = Day> {
    let minute_before = |end: i64| (0..end / MINUTE).prop_map(|it| it * MINUTE);
    let alert =
        (minute_before(HOUR), 1..3 * HOUR).prop_map(|(start, length)| start..start + length);
    let sides = prop::array::uniform3(prop::option::weighted(0.7, any::<bool>()))
        .prop_filter("one node survives", |it| *it != [None; NODES]);
    let covers = prop::collection::btree_map(
        minute_before(2 * HOUR),
        prop::sample::select(&PEOPLE[..]).prop_map(Change::Cover),
        0..2,
    );
    (
        vec(alert, 1..4),
        prop::array::uniform7(0..6 * HOUR),
        prop::collection::btree_map(0..3 * HOUR, sides, 0..5),
        covers,
    )
        .prop_map(|(alerts, wakes_at, faults, changes)| Day {
            alerts,
            wakes_at,
            faults,
            changes,
        })
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), max_shrink_iters: 0, ..ProptestConfig::with_cases(sample_size(5).min(2)) })]

    #[test]
    fn for_a_month_every_alert_pages_until_it_is_taken_and_no_phone_is_flooded(mut days in vec(day(), 30)) {
        for (day, name) in [(8, "ann"), (12, "cy"), (18, "lea"), (25, "di")] {
            let during_a_page = days[day].alerts[0].start;
            days[day].changes.insert(during_a_page, Change::Ban(name));
        }
        let mut simulation = Simulation::new();
        for day in &days {
            let pushes = simulation.run(day);
            check_every_alert_pages_until_it_is_taken(day, &pushes);
            check_each_side_repeats_once_in_a_round(day, &pushes);
            check_somebody_was_on_call_all_day(&simulation);
        }
    }
}

#[test]
fn thirty_alerts_that_stay_open_for_eight_hours_cost_a_phone_about_one_notification_in_each_of_26_rounds()
 {
    let day = Day {
        alerts: (0..30).map(|it| it % MINUTE..8 * HOUR).collect(),
        wakes_at: [DAY; PEOPLE.len()],
        faults: [(0, [Some(true), None, None])].into(),
        ..Day::default()
    };
    let mut simulation = Simulation::new();
    simulation.groups[0].1 = rotating(1, "03-09 09:00", BERLIN);
    let pushes = simulation.run(&day);
    check_every_alert_pages_until_it_is_taken(&day, &pushes);
    let most = PEOPLE
        .map(|name| pushes.iter().filter(|it| it.person == uid(name)).count())
        .into_iter()
        .max();
    assert!(matches!(most, Some(26..=32)), "{most:?}");
    assert_eq!(pushes[0].step, 0);
}
