//! Scripted tests of nodes that were paused, emptied or long absent. Each runs once more without the rule that protects
//! it, and the oracle must then object.

use std::time::Duration;

use chat_protocol::RoomName;
use chat_protocol::fact::{Author, Change};
use chat_protocol::time::{DAY, micros};

use super::World;
use crate::cluster::simulation::faults::{Fault, PlannedFault};
use crate::support::injected_faults::{InjectedFault, inject_fault};

const SECOND: Duration = Duration::from_secs(1);

fn limit(days: u32) -> Vec<Change> {
    let room = None;
    let at_once = true;
    vec![Change::Retention {
        room,
        days,
        at_once,
    }]
}

fn check(story: impl Fn(&mut World), broken_rule: InjectedFault, objection: &str) {
    let mut world = World::with_people(3);
    story(&mut world);
    assert_eq!(world.oracle.violations(), [""; 0]);
    let does = &world.jobs[2].verdicts;
    assert!(does.sends && does.deletes && does.is_complete, "{does:?}");

    let mut world = World::with_people(3);
    inject_fault(Some(broken_rule));
    story(&mut world);
    inject_fault(None);
    let violations = world.oracle.violations();
    assert!(
        violations.iter().any(|it| it == objection),
        "{violations:?}"
    );
}

#[test]
fn a_node_that_returns_alone_does_not_apply_a_limit_that_was_lifted() {
    let story = |world: &mut World| {
        let absence = Fault::LongAbsence { node: 2, days: 5 };
        world.decide(0, Author::Machine, limit(3));
        world.begin_fault(&absence);
        world.decide(0, Author::Machine, limit(0));
        world.run_for(2 * SECOND);
        world.end_fault(&absence);
        world.run_for(16 * SECOND);
        assert!(world.jobs[2].verdicts.sends, "a survivor still pages");
        world.heal();
        world.run_for(10 * SECOND);
    };
    let objection = "n2 deletes by age without facts that a majority has";
    check(story, InjectedFault::DeletesAlone, objection);
}

#[test]
fn an_emptied_node_is_complete_only_with_the_personal_state_too() {
    let story = |world: &mut World| {
        let fault = Fault::Empty { node: 2 };
        world.run_for(20 * SECOND);
        world.begin_fault(&fault);
        world.end_fault(&fault);
        world.run_for(12 * SECOND);
    };
    let objection = "n2 counts as complete without all that its peers had";
    check(story, InjectedFault::OverlooksSoftRows, objection);
}

#[test]
fn a_paused_node_sends_nothing_before_it_has_caught_up() {
    for fault in [Fault::Freeze { node: 2 }, Fault::Suspend { node: 2 }] {
        let story = |world: &mut World| {
            let at = world.now;
            let lasts = 7 * SECOND;
            let fault = fault.clone();
            world.begin_fault(&fault);
            world.active_faults.push(PlannedFault { at, lasts, fault });
            world.run_for(lasts - SECOND);
            world.write(0, "bob", &RoomName::parse("ops").unwrap(), "never mind");
            world.run_for(SECOND);
            world.heal();
            world.run_for(10 * SECOND);
        };
        let objection = "n2 sends after a pause without the events that it has missed";
        check(story, InjectedFault::OverlooksPauses, objection);
    }
}

#[test]
fn a_node_that_starts_a_year_ahead_deletes_nothing_until_it_is_outvoted() {
    let story = |world: &mut World| {
        world.kill(1);
        world.kill(2);
        world.nodes[2].wall_error = micros(365 * DAY);
        world.start(2);
        world.run_for(8 * SECOND);
        world.start(1);
        world.run_for(10 * SECOND);
    };
    let objection = "n2 deletes by a time that no other clock has shown";
    check(story, InjectedFault::TrustsAnyTime, objection);
}
