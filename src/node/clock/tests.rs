//! Tests how the time follows the clocks of this machine and of the other nodes.

use super::*;

const HOUR_US: i64 = 3_600_000_000;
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
fn of_two_clocks_the_earlier_one_is_used() {
    let mut time = Discipline::default();
    time.record_offset(SECOND, "n2", HOUR_US);
    time.correct(SECOND);
    assert_eq!(time.correction_us(), 0);
    time.record_offset(SECOND, "n2", -HOUR_US);
    time.correct(SECOND);
    assert_eq!(time.correction_us(), -HOUR_US);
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
    assert_eq!((clock.clock_count(), clock.alarm()), (1, None));
    clock.record_offset("n2", -HOUR_US);
    clock.record_offset("n3", -HOUR_US);
    clock.keep();
    assert_eq!(clock.clock_count(), 3);
    assert!((clock.now().0 - wall_us()).abs() < 1_000_000);
    assert_eq!(
        clock.alarm().as_deref(),
        Some("this machine's clock is 3600.0 s ahead of the node's time: correct it")
    );
}

/// A node and the clocks around it. All errors are in hours, from the wall clock at the node's start.
#[derive(Default)]
struct Scene {
    time: Discipline,
    now: Duration,
    is_one_machine: bool,
}

impl Scene {
    /// Returns the errors of the node's time and of its confirmed time after these seconds.
    fn run(&mut self, seconds: u32, wall: i64, peers: &[i64]) -> (i64, i64) {
        let time = &mut self.time;
        for _ in 0..seconds {
            self.now += SECOND;
            for (name, error) in ["n2", "n3"].into_iter().zip(peers) {
                time.record_offset(self.now, name, error * HOUR_US - time.slewed_us());
                if !self.is_one_machine {
                    time.record_machine(name, name);
                }
            }
            time.follow(self.now, wall * HOUR_US - time.slewed_us());
            time.correct(self.now);
        }
        let hours = |us: i64| (us as f64 / HOUR_US as f64).round() as i64;
        let error_us = time.slewed_us() + time.correction_us();
        (hours(error_us), hours(error_us - time.held_back_us()))
    }
}

#[test]
fn a_step_is_followed_once_it_has_lasted_half_a_minute() {
    let mut scene = Scene::default();
    for glitch in [5, 0, 5, -5] {
        assert_eq!(scene.run(30, glitch, &[]), (0, 0));
    }
    assert_eq!(scene.run(1, -5, &[]), (-5, -5));
}

#[test]
fn a_forward_step_stays_unconfirmed_until_it_is_taken_back_or_another_machine_agrees() {
    let mut scene = Scene::default();
    assert_eq!(scene.run(100_000, 24, &[]), (24, 0));
    assert_eq!(scene.run(31, 0, &[]), (0, 0));
    assert_eq!(scene.run(31, 9, &[]), (9, 0));
    assert_eq!(scene.run(1, 9, &[9]), (9, 9));
    assert_eq!(scene.run(100_000, 9, &[]), (9, 9));
}

#[test]
fn nodes_on_one_machine_do_not_confirm_its_step() {
    for (is_one_machine, confirmed) in [(true, 0), (false, 24)] {
        for peers in 1..=2 {
            let mut scene = Scene {
                is_one_machine,
                ..Scene::default()
            };
            scene.run(1, 0, &[0, 0][..peers]);
            assert!(scene.run(5, 24, &[24, 24][..peers]).1 <= confirmed);
            assert_eq!(scene.run(30, 24, &[24, 24][..peers]), (24, confirmed));
        }
    }
}

#[test]
fn a_step_of_one_clock_of_three_changes_nothing_even_while_its_node_is_isolated() {
    for wall in [-24, 24] {
        for peers in [&[0, 0][..], &[]] {
            let mut scene = Scene::default();
            scene.run(1, 0, &[0, 0]);
            assert!((0..60).all(|_| scene.run(1, wall, peers) == (0, 0)));
        }
    }
}

#[test]
fn the_survivor_of_two_follows_its_corrected_clock() {
    let mut scene = Scene::default();
    scene.run(1, 0, &[0]);
    assert_eq!(scene.run(31, 1, &[]), (1, 0));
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
fn an_urgent_message_keeps_its_age_through_steps_and_files_are_not_judged_by_them() {
    let (clock, id) = (
        NodeClock::start(),
        MessageId::parse("k7q2m4zt5a3c.nonce123").unwrap(),
    );
    clock.prepare(Duration::ZERO, false);
    let recorded = Ts(clock.now().0 - HOUR_US);
    assert_eq!(clock.beginning_of(&id, recorded), recorded);
    for error_us in [24 * HOUR_US, -24 * HOUR_US] {
        clock.set_error(error_us);
        clock.keep();
        let began = clock.beginning_of(&id, recorded);
        assert_eq!((clock.now().0 - began.0) / HOUR_US, 1);
        assert_eq!(clock.is_machine_ahead(), error_us > 0);
    }
}
