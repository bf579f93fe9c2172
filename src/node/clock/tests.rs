//! Tests how the time follows the clocks of this machine and of the other nodes.

use super::*;

const SECOND: Duration = Duration::from_secs(1);
const DAY: Duration = Duration::from_secs(24 * 3600);

#[test]
fn slewing_is_limited_to_500_parts_per_million() {
    let mut time = Discipline::default();
    time.slew_towards(SECOND, 24 * HOUR_US);
    assert_eq!(time.slewed_us(), 500);
    time.slew_towards(SECOND * 3, -24 * HOUR_US);
    assert_eq!(time.slewed_us(), 500 - 1000);
    // In the 97 seconds since the last call, the node's time may be adjusted by up to 48,500 µs. The wall clock is
    // only 500 µs ahead, so the node's time catches up with it.
    time.slew_towards(SECOND * 100, 500);
    assert_eq!(time.slewed_us(), 0);
}

#[test]
fn one_wrong_clock_of_three_is_corrected_and_corrects_nobody() {
    for wrong in [-HOUR_US, 24 * HOUR_US] {
        let mut good = Discipline::default();
        good.record_offset(SECOND, "n2", 300);
        good.record_offset(SECOND, "n3", wrong);
        good.correct(SECOND);
        assert!((0..=300).contains(&good.correction_us()), "{good:?}");
        let mut bad = Discipline::default();
        bad.record_offset(SECOND, "n1", -wrong);
        bad.record_offset(SECOND, "n2", -wrong + 300);
        bad.correct(SECOND);
        assert!(
            (0..=300).contains(&(bad.correction_us() + wrong)),
            "{bad:?}"
        );
    }
}

#[test]
fn the_clock_of_an_absent_node_counts_for_a_day() {
    let mut time = Discipline::default();
    time.record_offset(SECOND, "n2", -HOUR_US);
    time.record_offset(SECOND, "n3", -HOUR_US);
    time.correct(SECOND + DAY - SECOND);
    assert_eq!(time.correction_us(), -HOUR_US);
    time.correct(SECOND + DAY);
    assert_eq!((time.correction_us(), time.clock_count()), (0, 1));
}

#[test]
fn a_wrong_machine_clock_raises_an_alarm_once_other_nodes_disagree() {
    let clock = NodeClock::start_wrong(HOUR_US);
    clock.keep();
    assert_eq!((clock.clock_count(), clock.machine_alarm()), (1, None));
    clock.record_offset("n2", -HOUR_US);
    clock.record_offset("n3", -HOUR_US);
    clock.keep();
    assert_eq!(clock.clock_count(), 3);
    assert!((clock.now().0 - wall_us()).abs() < 1_000_000);
    assert_eq!(
        clock.machine_alarm().map(|alarm| alarm.text).as_deref(),
        Some("this machine's clock is 3600.0 s ahead of the node's time: correct it")
    );
}

/// A node and the clocks around it. All errors are in hours, from the wall clock at the node's start.
#[derive(Default)]
struct Scene {
    time: Discipline,
    now: Duration,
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
                time.record_offset(self.now, name, error * HOUR_US - time.slewed_us());
                if let Some(machine) = machine {
                    time.record_machine(name, machine);
                }
            }
            time.follow(self.now, wall * HOUR_US - time.slewed_us());
            time.correct(self.now);
        }
        let error_us = time.slewed_us() + time.correction_us();
        let hours = (error_us as f64 / HOUR_US as f64).round() as i64;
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
    scene.time.follow(scene.now, HOUR_US);
    scene.time.follow(SECOND * 30, HOUR_US);
    scene.time.correct(SECOND * 30);
    assert_eq!(
        (scene.time.slewed_us(), scene.time.is_trusted()),
        (HOUR_US, TRUSTED)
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
        record.time.0 -= gap * HOUR_US;
        record.steps.advance(0, step * HOUR_US);
        clock.resume(record, Ts(0));
        clock.keep();
        assert_eq!(clock.trusted().is_some(), expected, "{step} h, {gap} h");
        let has_gone_back = step + gap < 0;
        assert_eq!(clock.alarms(Ts(0)).is_empty(), expected && !has_gone_back);
        assert!(!clock.confirm(Ts(clock.now().0 - 2 * HOUR_US)));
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
    let recorded = Ts(clock.now().0 - HOUR_US);
    assert_eq!(clock.beginning_of(&id, recorded), recorded);
    for number in 0..2 * BEGINNINGS_MAX as i64 {
        let older = MessageId::parse(&format!("k7q2m4zt5a3c.{number}")).unwrap();
        clock.beginning_of(&older, Ts(recorded.0 - 1 - number));
    }
    for error_us in [24 * HOUR_US, -24 * HOUR_US] {
        clock.set_error(error_us);
        clock.keep();
        let began = clock.beginning_of(&id, recorded);
        assert_eq!((clock.now().0 - began.0) / HOUR_US, 1);
        assert_eq!(clock.trusted().is_none(), error_us > 0);
    }
}

#[test]
fn a_majority_of_slow_clocks_takes_the_dates_back_only_to_the_last_verified_time() {
    for (verified_hours_ago, keeps_floor) in [(1, true), (48, false)] {
        let clock = NodeClock::start();
        let mut record = clock.record();
        record.verified = Ts(record.time.0 - verified_hours_ago * HOUR_US);
        clock.resume(record, Ts(0));
        for node in ["n2", "n3"] {
            clock.record_offset(node, -24 * HOUR_US);
        }
        for _ in 0..2 {
            clock.keep();
            clock.keep_floor(Ts(0));
        }
        assert_eq!(clock.floor().is_some(), keeps_floor);
    }
}
