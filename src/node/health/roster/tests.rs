use Presence::{Awaited, Down, Stopped, Up};
use chat_protocol::time::MINUTE;

use super::*;

const SECOND: i64 = 1_000_000;

/// The roster of the node n1 on the machine `a`.
struct Watcher {
    roster: Roster,
    sighting: Sighting,
    now: Ts,
}

fn node(name: &str, host: &str) -> Member {
    Member {
        name: name.to_owned(),
        host: host.to_owned(),
        ..Member::default()
    }
}

fn bridge(name: &str, host: &str) -> Member {
    Member {
        role: Role::Bridge,
        ..node(name, host)
    }
}

impl Watcher {
    fn seeing(up: &[Member]) -> Watcher {
        let mut watcher = Watcher {
            roster: Roster::default(),
            sighting: Sighting::default(),
            now: Ts(1000 * SECOND),
        };
        watcher.sighting.own = Member {
            process: Some(1),
            ..node("n1", "a")
        };
        watcher.roster.begin(watcher.now, MINUTE);
        watcher.see(up);
        watcher
    }

    fn see(&mut self, up: &[Member]) {
        self.sighting.up = up.to_vec();
        self.wait(1);
    }

    fn crash(&mut self, name: &str) {
        self.sighting.crashed.insert(name.to_owned());
        self.sighting.up.retain(|member| member.name != name);
        self.wait(1);
    }

    fn wait(&mut self, seconds: i64) {
        self.now = self.now.shifted(seconds * SECOND);
        self.roster.observe(&self.sighting, self.now);
    }

    fn restart(&mut self) {
        let saved = serde_json::to_string(&self.roster).unwrap();
        self.roster = serde_json::from_str(&saved).unwrap();
        self.roster.begin(self.now, MINUTE);
        self.sighting.crashed.clear();
    }

    fn hear_from(&mut self, other: &Watcher) {
        self.sighting.absent = other.roster.missed(other.now);
        self.sighting.forgotten = other.roster.forgotten();
        self.now = self.now.max(other.now);
        self.wait(1);
    }

    fn state(&self, name: &str) -> Option<Presence> {
        let mut members = self.roster.members(self.now).into_iter();
        Some(members.find(|(member, _)| member.name == name)?.1)
    }
}

#[test]
fn a_crashed_node_is_down_for_years_and_across_restarts_until_it_is_forgotten() {
    let mut n1 = Watcher::seeing(&[node("n2", "b")]);
    n1.crash("n2");
    assert_eq!(n1.state("n2"), Some(Down));
    n1.wait(3 * 365 * 86_400);
    n1.restart();
    n1.wait(0);
    assert_eq!(n1.state("n2"), Some(Down));
    assert!(n1.roster.forget(Some("n2"), n1.now));
    assert_eq!(n1.state("n2"), None);
}

#[test]
fn a_node_that_does_not_return_from_a_power_cut_is_missed_after_five_seconds() {
    let mut n1 = Watcher::seeing(&[node("n2", "b"), node("n3", "c")]);
    n1.restart();
    n1.see(&[node("n2", "b")]);
    assert_eq!((n1.state("n2"), n1.state("n3")), (Some(Up), Some(Awaited)));
    n1.wait(4);
    assert_eq!(n1.state("n3"), Some(Down));
}

#[test]
fn a_planned_stop_has_two_minutes_and_so_has_the_bridge_that_stops_with_it() {
    let web = Member {
        node: "n2".to_owned(),
        ..bridge("b:443", "b")
    };
    let mut n1 = Watcher::seeing(&[node("n2", "b"), web]);
    n1.see(&[]);
    n1.wait(119);
    assert_eq!([n1.state("n2"), n1.state("b:443")], [Some(Stopped); 2]);
    n1.wait(1);
    assert_eq!([n1.state("n2"), n1.state("b:443")], [Some(Down); 2]);
    assert!(n1.roster.forget(Some("n2"), n1.now));
    assert!(n1.roster.members(n1.now).is_empty());
}

#[test]
fn one_of_two_bridges_on_a_machine_is_missed_but_not_one_that_returns_on_another_port() {
    let mut n1 = Watcher::seeing(&[bridge("a:80", "a"), bridge("a:81", "a")]);
    n1.crash("a:80");
    assert_eq!(n1.state("a:80"), Some(Awaited));
    n1.wait(15);
    assert_eq!(n1.state("a:80"), Some(Down));
    n1.see(&[bridge("a:81", "a"), bridge("a:82", "a")]);
    assert_eq!(n1.state("a:80"), None);
}

#[test]
fn a_replaced_container_takes_the_place_of_the_former_one() {
    let with_volume = |name: &str| Member {
        folder: Some(7),
        ..node(name, name)
    };
    let mut n1 = Watcher::seeing(&[with_volume("3f2a"), bridge("91c0:8080", "91c0")]);
    n1.crash("3f2a");
    n1.crash("91c0:8080");
    n1.see(&[with_volume("77be"), bridge("d4e1:8080", "d4e1")]);
    assert_eq!([n1.state("3f2a"), n1.state("91c0:8080")], [None; 2]);
}

#[test]
fn a_container_may_start_before_the_one_that_it_replaces_stops() {
    let old = bridge("old:80", "old");
    let mut n1 = Watcher::seeing(std::slice::from_ref(&old));
    let new = Member {
        started: n1.now,
        ..bridge("new:80", "new")
    };
    n1.see(&[old.clone(), new.clone()]);
    let absence = Some(Absence {
        since: n1.now,
        is_planned: true,
    });
    n1.sighting.absent = vec![Member { absence, ..old }];
    n1.see(&[new]);
    assert_eq!(n1.state("old:80"), None);
}

#[test]
fn a_bridge_that_comes_a_day_later_elsewhere_replaces_none() {
    let mut n1 = Watcher::seeing(&[bridge("web1:443", "web1")]);
    n1.crash("web1:443");
    n1.wait(86_400);
    n1.see(&[bridge("web2:443", "web2")]);
    assert_eq!(n1.state("web1:443"), Some(Down));
}

#[test]
fn a_second_bridge_that_was_only_tried_is_not_missed() {
    let real = bridge("a:443", "a");
    let tried = bridge("a:8080", "a");
    let mut n1 = Watcher::seeing(std::slice::from_ref(&real));
    n1.see(&[real.clone(), tried.clone()]);
    let absence = Some(Absence {
        since: n1.now,
        is_planned: true,
    });
    n1.sighting.absent = vec![Member { absence, ..tried }];
    n1.see(&[real]);
    assert_eq!(n1.state("a:8080"), None);
}

#[test]
fn a_new_machine_does_not_hide_the_bridge_of_a_dead_one() {
    let mut n1 = Watcher::seeing(&[node("n2", "b"), bridge("b:443", "b")]);
    n1.crash("n2");
    n1.crash("b:443");
    n1.see(&[node("n4", "d"), bridge("d:443", "d")]);
    n1.wait(60);
    assert_eq!([n1.state("n2"), n1.state("b:443")], [Some(Down); 2]);
}

#[test]
fn what_a_trial_ran_in_its_own_process_is_not_missed_the_next_time() {
    let own = |member| Member {
        process: Some(1),
        ..member
    };
    let mut n1 = Watcher::seeing(&[own(node("n2", "a")), own(bridge("a:8080", "a"))]);
    assert_eq!(n1.state("n2"), Some(Up));
    n1.restart();
    n1.see(&[]);
    assert!(n1.roster.members(n1.now).is_empty());
}

#[test]
fn nodes_learn_from_each_other_who_is_missing_and_who_is_forgotten() {
    let mut old = Watcher::seeing(&[node("n3", "c")]);
    old.crash("n3");
    let mut new = Watcher::seeing(&[]);
    new.hear_from(&old);
    assert_eq!(new.state("n3"), Some(Down));
    new.roster.forget(Some("n3"), new.now);
    new.hear_from(&old);
    old.hear_from(&new);
    assert_eq!([old.state("n3"), new.state("n3")], [None; 2]);

    // It returns after all, and counts again.
    old.see(&[node("n3", "c")]);
    old.crash("n3");
    assert_eq!(old.state("n3"), Some(Down));
}

#[test]
fn no_bridge_is_missed_while_a_node_out_of_reach_may_have_it() {
    let mut n1 = Watcher::seeing(&[bridge("a:443", "a")]);
    n1.sighting.hides_bridges = true;
    n1.crash("a:443");
    n1.wait(600);
    assert_eq!(n1.state("a:443"), Some(Awaited));
}

#[test]
fn a_stopped_node_is_missed_in_time_although_the_clock_was_set_back() {
    let mut watcher = Watcher::seeing(&[node("n2", "b")]);
    watcher.see(&[]);
    watcher.wait(-900);
    assert_eq!(watcher.state("n2"), Some(Stopped));
    watcher.wait(121);
    assert_eq!(watcher.state("n2"), Some(Down));
}
