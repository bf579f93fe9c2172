use std::time::Duration;

use chat_protocol::health::NodeStatus;
use chat_protocol::time::MINUTE;

use super::*;

const SECOND: i64 = 1_000_000;

/// Nodes that see the same alarms, and pass on what they have told.
struct Cluster {
    nodes: Vec<Notices>,
    health: Health,
    /// The nodes before this one cannot store a message.
    first_able: usize,
    /// The second of each message, and the numbers of alarms that begin and end in it.
    messages: Vec<(i64, usize, usize)>,
}

fn down(name: &str) -> Alarm {
    Alarm::new(AlarmKind::NodeDown, "down").at(name)
}

fn cut_off() -> [Alarm; 4] {
    let isolated = Alarm::new(AlarmKind::Isolated, "cut off").at("a");
    let bridge = Alarm::new(AlarmKind::BridgeDown, "down").at("b:443");
    [isolated, down("b"), down("c"), bridge]
}

fn unheard(name: &str) -> NodeStatus {
    NodeStatus {
        name: name.to_owned(),
        state: Presence::Down,
        ..NodeStatus::default()
    }
}

impl Cluster {
    fn new() -> Cluster {
        let mut nodes: Vec<Notices> = (0..3).map(|_| Notices::default()).collect();
        for node in &mut nodes {
            node.begin(Ts(0), MINUTE);
        }
        Cluster {
            nodes,
            health: Health::default(),
            first_able: 0,
            messages: Vec::new(),
        }
    }

    fn run(&mut self, seconds: i64, alarms: &[Alarm]) {
        self.health.alarms = alarms.to_vec();
        for _ in 0..seconds {
            self.health.time += Duration::from_secs(1);
            let mut told: Vec<ToldAlarm> = Vec::new();
            for (turn, node) in self.nodes.iter_mut().enumerate() {
                let notice = node.due(&self.health, Some(Duration::from_secs(15 * turn as u64)));
                if let Some(notice) = notice.filter(|_| turn >= self.first_able) {
                    let second = self.health.time.0 / SECOND;
                    self.messages
                        .push((second, notice.begun.len(), notice.ended.len()));
                    told.extend(notice.told().cloned());
                }
            }
            for node in &mut self.nodes {
                node.merge(&told);
            }
        }
    }
}

#[test]
fn a_dead_machine_is_one_message_after_a_minute_and_its_return_another() {
    let mut cluster = Cluster::new();
    let bridge = Alarm::new(AlarmKind::BridgeDown, "down").at("b:443");
    cluster.run(15, &[down("b")]);
    cluster.run(3585, &[down("b"), bridge.clone()]);
    cluster.run(5, &[bridge]);
    cluster.run(3600, &[]);
    assert_eq!(cluster.messages, [(61, 2, 0), (3660, 0, 2)]);
}

#[test]
fn a_short_alarm_and_a_lasting_warning_tell_nothing() {
    let mut cluster = Cluster::new();
    cluster.run(50, &[down("b")]);
    cluster.run(
        3600,
        &[Alarm::new(AlarmKind::BusyProcessor, "busy").at("a")],
    );
    cluster.run(50, &[down("b")]);
    assert_eq!(cluster.messages, []);
}

#[test]
fn the_next_node_tells_if_the_first_cannot() {
    let mut cluster = Cluster::new();
    cluster.first_able = 1;
    cluster.run(600, &[down("b")]);
    assert_eq!(cluster.messages, [(76, 1, 0)]);
}

#[test]
fn an_alarm_that_flaps_for_two_days_is_told_but_not_again_and_again() {
    for (on, off, messages) in [(20, 20, 1), (120, 300, 3), (120, 3600, 5)] {
        let mut cluster = Cluster::new();
        for _ in 0..2 * 86_400 / (on + off) {
            cluster.run(on, &[down("b")]);
            cluster.run(off, &[]);
        }
        assert_eq!(cluster.messages.len(), messages, "{on} s on, {off} s off");
        cluster.run(4 * 3600, &[]);
        assert_eq!(cluster.messages[messages].2, 1, "its end is told");
    }
}

#[test]
fn a_full_disk_is_not_over_because_its_node_has_died() {
    let mut cluster = Cluster::new();
    cluster.run(100, &[Alarm::new(AlarmKind::CannotStore, "full").at("b")]);
    cluster.health.nodes = vec![unheard("b")];
    cluster.run(3600, &[down("b")]);
    assert!(cluster.messages.iter().all(|(_, _, ended)| *ended == 0));
}

#[test]
fn a_node_that_was_cut_off_calls_nobody_down_while_its_links_come_back() {
    let mut cluster = Cluster::new();
    cluster.run(110, &cut_off());
    cluster.run(5, &[down("c")]);
    cluster.run(3600, &[]);
    assert_eq!(cluster.messages, [(61, 1, 0), (170, 0, 1)]);
}

#[test]
fn a_node_that_was_cut_off_tells_of_a_dead_one_a_minute_after_its_return() {
    let mut cluster = Cluster::new();
    cluster.run(300, &cut_off());
    cluster.run(3600, &[down("c")]);
    assert_eq!(cluster.messages, [(61, 1, 0), (360, 1, 1)]);
}

#[test]
fn a_dead_node_is_not_back_because_this_one_is_cut_off() {
    let mut cluster = Cluster::new();
    cluster.health.nodes = vec![unheard("c")];
    cluster.run(100, &[down("c")]);
    cluster.run(3600, &cut_off());
    assert_eq!(cluster.messages, [(61, 1, 0), (161, 1, 0)]);
}
