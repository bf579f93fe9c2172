//! Says whether the chat would survive the loss of a machine, and whether an owner would hear of it. It does no I/O.

use std::collections::BTreeSet;

use chat_protocol::checkup::{AlarmDelivery, Checkup, OwnerReach};
use chat_protocol::counted;
use chat_protocol::health::{Health, Presence};

use super::report::{Finding, Level, Topic};

const TURN_ON: &str = "as an owner, turn on notifications on your phone, and try them with /notify test\n\
                       do that again after each new password, which removes them";

/// `reached_hosts` are the machines that the shared name leads to. A chat that only this machine can use is a trial, of
/// which nobody expects an owner or a second machine.
pub(super) fn check(
    checkup: &Checkup,
    reached_hosts: &BTreeSet<String>,
    is_trial: bool,
    others: &[Finding],
) -> Vec<Finding> {
    let mut findings = Vec::new();
    if !is_trial || !checkup.alarm_delivery.owners.is_empty() {
        findings.push(owners(&checkup.alarm_delivery));
    }
    if !is_trial {
        let has_problems = others.iter().any(|finding| finding.level == Level::Problem);
        let machines = Machines::of(&checkup.health, reached_hosts);
        findings.push(failover(&machines, has_problems));
    }
    findings
}

fn owners(delivery: &AlarmDelivery) -> Finding {
    let describe = |owner: &OwnerReach| match (owner.working, owner.failing) {
        (0, 0) => format!("{} has not turned notifications on", owner.name),
        (0, _) => format!("notifications to {} fail", owner.name),
        (working, _) => format!(
            "{} can be notified on {}",
            owner.name,
            counted(working, "device")
        ),
    };
    let each = Vec::from_iter(delivery.owners.iter().map(describe)).join("; ");
    let (reason, fix) = if delivery.owners.is_empty() {
        ("the chat has no owner", "chat invitation create --owner")
    } else if delivery.is_alarm_room_off {
        return Finding::ok(
            Topic::Owners,
            "none is notified of alarms, because `alarm-room` is off: your own monitoring must do that",
        );
    } else if delivery.is_push_off {
        (
            "this node sends no notifications",
            "unless it is a practice copy, remove `no-push` from its settings, or watch /ready with your own monitoring",
        )
    } else if delivery.owners.iter().all(|owner| owner.working == 0) {
        (each.as_str(), TURN_ON)
    } else if delivery
        .owners
        .iter()
        .all(|owner| owner.working == 0 || owner.silences_alarms)
    {
        let text = format!("{each}; but quiet hours or a pause silence alarms");
        return Finding::warning(Topic::Owners, text, "as an owner, run /notify alarms on");
    } else {
        return Finding::ok(Topic::Owners, each);
    };
    Finding::warning(
        Topic::Owners,
        format!("no owner would be notified of an alarm: {reason}"),
        fix,
    )
}

/// Host names.
#[derive(Default)]
struct Machines<'a> {
    all: BTreeSet<&'a str>,
    with_node: BTreeSet<&'a str>,
    behind_name: BTreeSet<&'a str>,
    /// Those behind the shared name whose bridge has no own name.
    unnamed: BTreeSet<&'a str>,
}

impl<'a> Machines<'a> {
    fn of(health: &'a Health, reached_hosts: &BTreeSet<String>) -> Machines<'a> {
        let mut machines = Machines::default();
        for node in &health.nodes {
            let host = if node.host.is_empty() {
                &node.name
            } else {
                &node.host
            };
            machines.all.insert(host);
            if node.state == Presence::Up {
                machines.with_node.insert(host);
            }
        }
        for bridge in &health.bridges {
            machines.all.insert(&bridge.host);
            if reached_hosts.contains(&bridge.host) {
                machines.behind_name.insert(&bridge.host);
                if bridge.own_origin.is_none() {
                    machines.unnamed.insert(&bridge.host);
                }
            }
        }
        machines
    }
}

fn failover(machines: &Machines<'_>, has_problems: bool) -> Finding {
    const GROW: &str = "follow \"Grow to three machines\" in SETUP.md";
    let list = |hosts: &BTreeSet<&str>| Vec::from_iter(hosts.iter().copied()).join(", ");
    let fatal = |hosts, why| {
        format!(
            "the chat would not survive the loss of {}: {why}",
            list(hosts)
        )
    };
    let (text, fix) = if machines.all.len() == 1 {
        let text = "none, with one machine: if it fails, the chat stops, and only an outside monitor of /ready can tell you";
        return Finding::ok(Topic::Failover, text);
    } else if machines.with_node.len() == 1 {
        (
            fatal(&machines.with_node, "no other machine has a running node"),
            GROW,
        )
    } else if machines.behind_name.len() == 1 {
        (
            fatal(
                &machines.behind_name,
                "its address has led to no other machine",
            ),
            GROW,
        )
    } else if has_problems || machines.behind_name.is_empty() {
        (
            "the chat may not survive the loss of a machine".to_owned(),
            "fix the problems above",
        )
    } else if !machines.unnamed.is_empty() {
        let text = format!(
            "the chat would survive the loss of any one machine, but browsers may be slow to reach {}",
            list(&machines.unnamed)
        );
        (
            text,
            "set `own-name` under [web] there, unless a load balancer chooses the machine",
        )
    } else {
        return Finding::ok(
            Topic::Failover,
            "the chat would survive the loss of any one machine",
        );
    };
    Finding::warning(Topic::Failover, text, fix)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn surviving_takes_two_machines_with_a_node_and_two_behind_the_name() {
        for (nodes, behind_name, has_problems, level, words) in [
            ("a b", "a b", false, Level::Ok, "would survive"),
            ("a b", "a b", true, Level::Warning, "may not survive"),
            (
                "a b",
                "a",
                false,
                Level::Warning,
                "not survive the loss of a:",
            ),
            (
                "b",
                "a b",
                false,
                Level::Warning,
                "not survive the loss of b:",
            ),
        ] {
            let machines = Machines {
                all: ["a", "b"].into(),
                with_node: nodes.split(' ').collect(),
                behind_name: behind_name.split(' ').collect(),
                unnamed: BTreeSet::new(),
            };
            let finding = failover(&machines, has_problems);
            assert!(
                finding.level == level && finding.text.contains(words),
                "{finding:?}"
            );
        }
    }

    #[test]
    fn one_owner_with_a_working_device_is_enough() {
        let owner = |name: &str, working, failing| OwnerReach {
            name: name.to_owned(),
            working,
            failing,
            silences_alarms: false,
        };
        let mut delivery = AlarmDelivery {
            owners: vec![owner("ann", 0, 1)],
            ..AlarmDelivery::default()
        };
        assert_eq!(owners(&delivery).level, Level::Warning);
        delivery.owners.push(owner("bob", 2, 0));
        let text = "notifications to ann fail; bob can be notified on 2 devices";
        assert_eq!(owners(&delivery), Finding::ok(Topic::Owners, text));
        delivery.owners[1].silences_alarms = true;
        assert!(owners(&delivery).text.contains("quiet hours"));
        delivery.owners[1].silences_alarms = false;
        delivery.is_push_off = true;
        assert_eq!(owners(&delivery).level, Level::Warning);
    }
}
