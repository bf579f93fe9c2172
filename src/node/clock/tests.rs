//! Tests how the time follows the clocks of this machine and of the other nodes.

use chat_protocol::time::DAY;

use super::*;

const SECOND: Duration = Duration::from_secs(1);

fn hours_us(hours: i64) -> i64 {
    hours * micros(HOUR)
}

fn second(number: u32) -> SteadyTime {
    SteadyTime::after_start(number * SECOND)
}

#[test]
fn slewing_is_limited_to_500_parts_per_million() {
    let mut time = Discipline::default();
    time.slew_towards(second(1), hours_us(24));
    assert_eq!(time.slewed_us(), 500);
    time.slew_towards(second(3), hours_us(-24));
    assert_eq!(time.slewed_us(), 500 - 1000);
    // In the 97 seconds since the last call, the node's time may be adjusted by up to 48,500 µs. The wall clock is
    // only 500 µs ahead, so the node's time catches up with it.
    time.slew_towards(second(100), 500);
    assert_eq!(time.slewed_us(), 0);
}

#[test]
fn one_wrong_clock_of_three_is_corrected_and_corrects_nobody() {
    for wrong in [hours_us(-1), hours_us(24)] {
        let mut good = Discipline::default();
        good.record_offset(second(1), "n2", 300);
        good.record_offset(second(1), "n3", wrong);
        good.correct(second(1));
        assert!((0..=300).contains(&good.correction_us()), "{good:?}");
        let mut bad = Discipline::default();
        bad.record_offset(second(1), "n1", -wrong);
        bad.record_offset(second(1), "n2", -wrong + 300);
        bad.correct(second(1));
        assert!(
            (0..=300).contains(&(bad.correction_us() + wrong)),
            "{bad:?}"
        );
    }
}

#[test]
fn the_clock_of_an_absent_node_counts_for_a_day() {
    let mut time = Discipline::default();
    time.record_offset(second(1), "n2", hours_us(-1));
    time.record_offset(second(1), "n3", hours_us(-1));
    time.correct(second(0) + DAY);
    assert_eq!(time.correction_us(), hours_us(-1));
    time.correct(second(1) + DAY);
    assert_eq!((time.correction_us(), time.clock_count()), (0, 1));
}

#[test]
fn a_wrong_machine_clock_raises_an_alarm_once_other_nodes_disagree() {
    let clock = NodeClock::start_wrong(hours_us(1));
    clock.keep();
    assert_eq!((clock.clock_count(), clock.machine_alarm()), (1, None));
    clock.record_offset("n2", hours_us(-1));
    clock.record_offset("n3", hours_us(-1));
    clock.keep();
    assert_eq!(clock.clock_count(), 3);
    assert!(clock.now().abs_diff(wall()) < SECOND);
    assert_eq!(
        clock.machine_alarm().map(|alarm| alarm.text).as_deref(),
        Some("this machine's clock is 3600.0 s ahead of the node's time: correct it")
    );
}

/// A node and the clocks around it. All errors are in hours, from the wall clock at the node's start.
#[derive(Default)]
struct Scene {
    time: Discipline,
    now: SteadyTime,
    /// The machines of the other nodes, if they do not have one each. `None` is this node's.
    machines: Option<[Option<&'static str>; 2]>,
}

const TRUSTED: bool = true;
const PAUSED: bool = false;
const DAY_S: u32 = 24 * 3600;

impl Scene {
    fn on(machines: [Option<&'static str>; 2]) -> Scene {
        Scene {
            machines: Some(machines),
            ..Scene::default()
        }
    }

    /// Returns the error of the node's time after these seconds, and whether that time is trusted.
    fn run(&mut self, seconds: u32, wall: i64, peers: &[i64]) -> (i64, bool) {
        let time = &mut self.time;
        let names = ["n2", "n3"];
        let machines = self.machines.unwrap_or(names.map(Some));
        for _ in 0..seconds {
            self.now += SECOND;
            for ((name, machine), error) in names.into_iter().zip(machines).zip(peers) {
                time.record_offset(self.now, name, hours_us(*error) - time.slewed_us());
                if let Some(machine) = machine {
                    time.record_machine(name, machine);
                }
            }
            time.follow(self.now, hours_us(wall) - time.slewed_us());
            time.correct(self.now);
        }
        let error_us = time.slewed_us() + time.correction_us();
        let hours = (error_us as f64 / hours_us(1) as f64).round() as i64;
        (hours, time.is_trusted())
    }
}

#[test]
fn a_step_is_followed_once_it_has_lasted_half_a_minute() {
    let mut scene = Scene::default();
    for glitch in [5, -5, 5, -5] {
        assert_eq!(scene.run(30, glitch, &[]), (0, PAUSED));
    }
    assert_eq!(scene.run(1, -5, &[]), (-5, TRUSTED));
}

#[test]
fn without_a_majority_a_node_keeps_its_clock_and_pauses() {
    for peers in [&[-3][..], &[3], &[-3, 3], &[3, 6]] {
        let mut scene = Scene::default();
        assert_eq!(scene.run(1, 0, peers), (0, PAUSED), "{peers:?}");
        assert_eq!(scene.run(1, 0, &[0]), (0, TRUSTED), "{peers:?}");
    }
}

#[test]
fn a_forgotten_node_has_no_vote() {
    let mut scene = Scene::default();
    scene.run(1, 0, &[-3]);
    assert_eq!(scene.run(60, 0, &[]), (0, PAUSED));
    scene.time.forget("n2");
    assert_eq!(scene.run(1, 0, &[]), (0, TRUSTED));
}

#[test]
fn two_nodes_on_one_machine_have_one_vote() {
    let mut outside = Scene::on([Some("alder"), Some("alder")]);
    assert_eq!(outside.run(1, 0, &[3, 3]), (0, PAUSED));
    let mut inside = Scene::on([None, Some("birch")]);
    assert_eq!(inside.run(1, 0, &[0, -3]), (0, PAUSED));
}

#[test]
fn a_later_time_is_trusted_only_when_its_majority_is_known_to_be_of_several_machines() {
    for machines in [[None, None], [Some("alder"), None]] {
        let mut scene = Scene::on(machines);
        assert_eq!(scene.run(1, 0, &[3, 3]), (3, PAUSED));
        scene.machines = None;
        assert_eq!(scene.run(1, 0, &[3, 3]), (3, TRUSTED));
    }
}

#[test]
fn steps_of_up_to_an_hour_pause_nothing() {
    let mut scene = Scene::default();
    scene.time.follow(scene.now, hours_us(1));
    scene.time.follow(second(30), hours_us(1));
    scene.time.correct(second(30));
    assert_eq!(
        (scene.time.slewed_us(), scene.time.is_trusted()),
        (hours_us(1), TRUSTED)
    );
}

#[test]
fn a_greater_step_pauses_for_a_day_and_one_of_over_a_week_until_another_machine_agrees() {
    let mut scene = Scene::default();
    assert_eq!(scene.run(DAY_S, 2, &[]), (2, PAUSED));
    assert_eq!(scene.run(31, 2, &[]), (2, TRUSTED));
    assert_eq!(scene.run(3 * DAY_S, 171, &[]), (171, PAUSED));
    assert_eq!(scene.run(1, 171, &[171]), (171, TRUSTED));
}

#[test]
fn the_correction_of_a_wrong_step_in_either_direction_leaves_nothing_to_confirm() {
    for wrong in [-9000, 9000] {
        let mut scene = Scene::default();
        assert_eq!(scene.run(600, wrong, &[]), (wrong, wrong < 0));
        assert_eq!(scene.run(31, 0, &[]), (0, TRUSTED));
    }
}

#[test]
fn nodes_on_one_machine_do_not_confirm_its_step_whichever_follows_it_first() {
    for peers in 1..=2 {
        for peers_at_first in [[0, 0], [0, 24], [24, 24]] {
            let mut scene = Scene::on([None, None]);
            scene.run(1, 0, &[0, 0][..peers]);
            scene.run(33, 24, &peers_at_first[..peers]);
            assert_eq!(scene.run(1, 24, &[24, 24][..peers]), (24, PAUSED));
        }
    }
}

#[test]
fn a_step_of_one_clock_of_three_changes_nothing_even_while_its_node_is_isolated() {
    for wall in [-24, 24] {
        for peers in [&[0, 0][..], &[]] {
            let mut scene = Scene::default();
            scene.run(1, 0, &[0, 0]);
            assert!((0..60).all(|_| scene.run(1, wall, peers).0 == 0));
            assert!(scene.time.is_trusted());
        }
    }
}

#[test]
fn the_survivor_of_two_follows_its_corrected_clock() {
    let mut scene = Scene::default();
    scene.run(1, 0, &[0]);
    assert_eq!(scene.run(31, -1, &[]), (-1, TRUSTED));
}

#[test]
fn a_restart_confirms_nothing_and_a_downtime_of_up_to_a_week_needs_no_confirmation() {
    // The unconfirmed step before the stop, and the change of the clock until the start, in hours.
    for (step, gap, expected) in [
        (0, 0, TRUSTED),
        (0, 167, TRUSTED),
        (0, 169, PAUSED),
        (0, -9000, TRUSTED),
        (5, 23, PAUSED),
        (5, 25, TRUSTED),
        (9000, 0, PAUSED),
        (9000, 100, PAUSED),
        (9000, -9000, TRUSTED),
    ] {
        let clock = NodeClock::start();
        let mut record = clock.record();
        record.time = record.time.shifted(-hours_us(gap));
        record.steps.advance(Duration::ZERO, hours_us(step));
        clock.resume(record, Ts(0));
        clock.keep();
        assert_eq!(clock.trusted().is_some(), expected, "{step} h, {gap} h");
        let has_gone_back = step + gap < 0;
        assert_eq!(clock.alarms(Ts(0)).is_empty(), expected && !has_gone_back);
        assert!(!clock.confirm(clock.now() - 2 * HOUR));
        assert!(clock.confirm(clock.now()) && clock.trusted().is_some());
    }
}

#[test]
fn dates_go_back_only_if_the_other_nodes_are_there_already() {
    let may_go_back = |it: &Scene| [false, true].map(|peer| it.time.may_date_earlier(it.now, peer));
    let mut alone = Scene::default();
    alone.run(31, -24, &[]);
    assert_eq!(may_go_back(&alone), [false, false]);
    alone.run(1, -24, &[-24]);
    assert_eq!(may_go_back(&alone), [true, true]);

    let mut together = Scene::default();
    together.run(1, 0, &[0, 0]);
    together.run(31, -24, &[-24, -24]);
    assert_eq!(may_go_back(&together), [false, true]);
}

#[test]
fn an_urgent_message_keeps_its_age_through_steps() {
    let clock = NodeClock::start();
    let id = MessageId::parse("k7q2m4zt5a3c.nonce123").unwrap();
    clock.prepare(Duration::ZERO, false);
    let recorded = clock.now() - HOUR;
    assert_eq!(clock.beginning_of(&id, recorded), recorded);
    for number in 0..2 * BEGINNINGS_MAX as i64 {
        let older = MessageId::parse(&format!("k7q2m4zt5a3c.{number}")).unwrap();
        clock.beginning_of(&older, recorded.shifted(-1 - number));
    }
    for error_us in [hours_us(24), hours_us(-24)] {
        clock.set_error(error_us);
        clock.keep();
        let began = clock.beginning_of(&id, recorded);
        assert_eq!(clock.now().since(began).as_secs() / HOUR.as_secs(), 1);
        assert_eq!(clock.trusted().is_none(), error_us > 0);
    }
}

#[test]
fn a_majority_of_slow_clocks_takes_the_dates_back_only_to_the_last_verified_time() {
    for (verified_hours_ago, keeps_floor) in [(1, true), (48, false)] {
        let clock = NodeClock::start();
        let mut record = clock.record();
        record.verified = record.time - verified_hours_ago * HOUR;
        clock.resume(record, Ts(0));
        for node in ["n2", "n3"] {
            clock.record_offset(node, hours_us(-24));
        }
        for _ in 0..2 {
            clock.keep();
            clock.keep_floor(Ts(0));
        }
        assert_eq!(clock.floor().is_some(), keeps_floor);
    }
}
