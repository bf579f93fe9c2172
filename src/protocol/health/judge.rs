//! Judges the chat's health from the reports of its nodes. It reads no clock.

use std::collections::BTreeSet;
use std::time::Duration;

use super::alarm::{Alarm, AlarmKind};
use super::fitness::Fitness;
use super::report::{BridgeReport, Member, NodeReport, Role};
use super::verdict::{BridgeStatus, Health, NodeStatus, Presence, lasted};
use crate::Ts;

/// Maximum alarms in the result. The most urgent ones stay.
const ALARMS_MAX: usize = 100;

/// A node should have links to all other nodes this soon after its start.
const LINKED_WITHIN: Duration = Duration::from_secs(10);

/// `members` are all nodes and bridges that count. `reports` are those of the nodes that the caller reaches. Alarms that
/// follow from several reports have the time 0, because only the caller can know when they began.
pub fn judge(members: &[(Member, Presence)], reports: &[NodeReport], now: Ts) -> Health {
    let down = members.iter().filter(|(_, state)| *state == Presence::Down);
    let mut alarms: Vec<Alarm> = down
        .map(|(member, _)| down_alarm(member, members, now))
        .collect();
    let is_up =
        |(member, state): &&(Member, Presence)| member.role == Role::Node && *state == Presence::Up;
    let nodes_up: Vec<&Member> = members
        .iter()
        .filter(is_up)
        .map(|member| &member.0)
        .collect();
    for report in reports {
        // A node that is down has its own alarm, and an engine may still miss one that is forgotten.
        let is_news = |alarm: &&Alarm| {
            alarm.kind != AlarmKind::NoLink
                || nodes_up.iter().any(|node| node.name == alarm.subject)
        };
        alarms.extend(report.alarms.iter().filter(is_news).cloned());
        alarms.extend(links_never_made(report, &nodes_up, now));
        alarms.extend(
            report
                .bridges
                .iter()
                .flat_map(|bridge| bridge.alarms.clone()),
        );
    }
    alarms.extend(isolation(members, &nodes_up));
    alarms.extend(single_bridge(members));
    alarms.sort_by_key(|alarm| (alarm.level, alarm.kind));
    // Each node reports a trouble of the whole chat, but a link has two ends.
    let mut listed = BTreeSet::new();
    alarms.retain(|alarm| {
        alarm.kind == AlarmKind::NoLink || listed.insert((alarm.key(), alarm.text.clone()))
    });
    alarms.truncate(ALARMS_MAX);
    let of_role = |role| members.iter().filter(move |member| member.0.role == role);
    Health {
        time: now,
        alarms,
        nodes: Vec::from_iter(of_role(Role::Node).map(|member| node_status(member, reports))),
        bridges: Vec::from_iter(of_role(Role::Bridge).map(|member| bridge_status(member, reports))),
        events: Vec::new(),
    }
}

fn down_alarm(member: &Member, all: &[(Member, Presence)], now: Ts) -> Alarm {
    let since = state_since(member);
    let name = &member.name;
    let (kind, what, service) = match member.role {
        Role::Node => (AlarmKind::NodeDown, "", "chat-node"),
        Role::Bridge => (AlarmKind::BridgeDown, "the bridge is ", "chat-web"),
    };
    // Nodes have an alarm for a wrong MTU, but a bridge without a link can report nothing.
    let cause = match member.role {
        Role::Node => "",
        Role::Bridge => "; its log tells of a wrong MTU",
    };
    let how = if member.absence.is_some_and(|absence| absence.is_planned) {
        ", since it was shut down"
    } else {
        ""
    };
    let machine = match member.host.as_str() {
        "" => "its machine",
        host => host,
    };
    let is_its_node = |(node, state): &(Member, Presence)| {
        member.role == Role::Bridge
            && node.role == Role::Node
            && *state == Presence::Down
            && node.host == member.host
    };
    // Forgetting the node forgets the bridge too.
    let is_with_node = all.iter().any(is_its_node);
    let fix = format!(
        "systemctl restart {service}     # on {machine}, when that machine is back\n\
         chat doctor     # there, if it runs but is cut off{cause}\n\
         chat machine forget {name}     # on another machine, if it is gone for good"
    );
    let fix = if is_with_node { String::new() } else { fix };
    let text = format!("{what}down for {}{how}", lasted(since, now));
    let alarm = Alarm::new(kind, text).with_fix(fix).at(name);
    Alarm { since, ..alarm }
}

/// Nodes without a majority cannot tell whether the others are dead, or they themselves are cut off. For a single lost
/// node, its own alarm says enough.
fn isolation(members: &[(Member, Presence)], nodes_up: &[&Member]) -> Option<Alarm> {
    let lost = members
        .iter()
        .filter(|(member, state)| member.role == Role::Node && *state == Presence::Down);
    let lost = Vec::from_iter(lost.map(|(node, _)| node.name.as_str()));
    let (first, reached) = nodes_up.split_first()?;
    if lost.len() < 2 || Fitness::of_reach(reached.len(), lost.len()) == Fitness::Fit {
        return None;
    }
    let lost = lost.join(", ");
    let text =
        format!("it cannot reach {lost}: either its network has failed, or they are all down");
    Some(Alarm::new(AlarmKind::Isolated, text).at(&first.name))
}

/// A node cannot report that it lacks a link to a node of which it has never heard.
fn links_never_made(report: &NodeReport, nodes_up: &[&Member], now: Ts) -> Vec<Alarm> {
    let is_settled = |node: &Member| now.since(node.started) >= LINKED_WITHIN;
    let is_reported = |name: &str| {
        let mut alarms = report.alarms.iter();
        alarms.any(|alarm| alarm.kind == AlarmKind::NoLink && alarm.subject == name)
    };
    let unknown = nodes_up.iter().filter(|other| {
        other.name != report.node.name
            && is_settled(other)
            && is_settled(&report.node)
            && !report.linked.contains(&other.name)
            && !is_reported(&other.name)
    });
    let alarm = |other: &&Member| {
        let name = &other.name;
        let address = &other.address;
        let text = format!("there was never a connection to {name} ({address})");
        let alarm = Alarm::new(AlarmKind::NoLink, text).about(name);
        alarm.at(&report.node.name)
    };
    unknown.map(alarm).collect()
}

fn single_bridge(members: &[(Member, Presence)]) -> Option<Alarm> {
    let hosts = |role: Role| -> BTreeSet<&str> {
        let all = members.iter().filter(|(member, _)| member.role == role);
        all.map(|(member, _)| member.host.as_str()).collect()
    };
    let machines = hosts(Role::Node);
    let with_bridge = hosts(Role::Bridge);
    // Without its report, neither the machine nor the bridges of a node are known.
    if machines.len() < 2 || machines.contains("") || with_bridge.len() != 1 {
        return None;
    }
    let host = with_bridge.first()?;
    let text = format!(
        "only {host} has a bridge: if that machine fails, the web app, webhooks, SSH and IRC are down"
    );
    Some(Alarm::new(AlarmKind::SingleBridge, text))
}

fn state_since(member: &Member) -> Ts {
    let absence = member.absence;
    absence.map_or(member.started, |absence| absence.since)
}

fn node_status((node, state): &(Member, Presence), reports: &[NodeReport]) -> NodeStatus {
    let report = reports.iter().find(|report| report.node.name == node.name);
    let figures = report.and_then(|report| report.figures.as_ref());
    NodeStatus {
        name: node.name.clone(),
        host: node.host.clone(),
        state: *state,
        since: state_since(node),
        peer_address: node.peer_address.clone(),
        server: report.map(|report| report.server.clone()),
        free_bytes: figures.map(|figures| figures.free_bytes),
        disk_bytes: report.and_then(|report| report.disk_bytes),
        last_backup: report.and_then(|report| report.last_backup),
        backlog: report.and_then(|report| report.backlog),
    }
}

fn bridge_status((bridge, state): &(Member, Presence), reports: &[NodeReport]) -> BridgeStatus {
    let mut all = reports.iter().flat_map(|report| &report.bridges);
    let report: Option<&BridgeReport> = all.find(|report| report.bridge.name == bridge.name);
    let entrances = report.iter().flat_map(|report| &report.entrances);
    BridgeStatus {
        name: bridge.name.clone(),
        host: bridge.host.clone(),
        state: *state,
        since: state_since(bridge),
        node: bridge.node.clone(),
        own_origin: bridge.own_origin.clone(),
        certificate_expires: report.and_then(|report| report.certificate_expires),
        entrances: entrances.cloned().collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Absence, AlarmLevel};
    use super::*;

    const NOW: Ts = Ts(100_000_000);

    fn member(role: Role, name: &str, host: &str, state: Presence) -> (Member, Presence) {
        let absence = Absence {
            since: NOW - Duration::from_secs(12),
            is_planned: false,
        };
        let member = Member {
            role,
            name: name.to_owned(),
            host: host.to_owned(),
            absence: (state != Presence::Up).then_some(absence),
            ..Member::default()
        };
        (member, state)
    }

    fn node(name: &str, state: Presence) -> (Member, Presence) {
        member(Role::Node, name, name, state)
    }

    fn report(name: &str, linked: &[&str], alarms: &[Alarm]) -> NodeReport {
        NodeReport {
            node: node(name, Presence::Up).0,
            linked: linked.iter().map(ToString::to_string).collect(),
            alarms: alarms.iter().map(|alarm| alarm.clone().at(name)).collect(),
            ..NodeReport::default()
        }
    }

    fn lines(members: &[(Member, Presence)], reports: &[NodeReport]) -> Vec<String> {
        let alarms = judge(members, reports, NOW).alarms;
        alarms.iter().map(Alarm::line).collect()
    }

    #[test]
    fn a_dead_node_is_one_alarm_and_a_stopped_one_is_none() {
        let no_link = [Alarm::new(AlarmKind::NoLink, "no link").about("c")];
        let reports = [report("a", &["b"], &no_link), report("b", &["a"], &no_link)];
        let with = |state| {
            [
                node("a", Presence::Up),
                node("b", Presence::Up),
                node("c", state),
            ]
        };
        assert_eq!(lines(&with(Presence::Down), &reports), ["c: down for 12 s"]);
        assert_eq!(lines(&with(Presence::Stopped), &reports), [""; 0]);
        assert_eq!(
            lines(&with(Presence::Up), &reports),
            ["a: no link", "b: no link"]
        );
    }

    #[test]
    fn a_node_that_has_lost_most_others_says_first_that_it_may_be_cut_off() {
        let members = [
            node("a", Presence::Up),
            node("b", Presence::Down),
            node("c", Presence::Down),
        ];
        assert_eq!(
            lines(&members, &[])[0],
            "a: it cannot reach b, c: either its network has failed, or they are all down"
        );
        assert_eq!(lines(&members[..2], &[]), ["b: down for 12 s"]);
    }

    #[test]
    fn a_trouble_that_all_nodes_report_is_listed_once() {
        let stopped = [Alarm::new(AlarmKind::WebhookStopped, "it has stopped").about("builds")];
        let reports = [report("a", &["b"], &stopped), report("b", &["a"], &stopped)];
        let members = [node("a", Presence::Up), node("b", Presence::Up)];
        assert_eq!(lines(&members, &reports), ["a: it has stopped"]);
    }

    #[test]
    fn several_machines_with_one_bridge_get_advice() {
        let levels = |second_node: &str, bridges: &[&str]| -> Vec<AlarmLevel> {
            let up = |role, name: &str, host: &str| member(role, name, host, Presence::Up);
            let mut members = vec![up(Role::Node, "n1", "a"), up(Role::Node, "n2", second_node)];
            members.extend(bridges.iter().map(|host| up(Role::Bridge, host, host)));
            let alarms = judge(&members, &[], NOW).alarms;
            alarms.iter().map(|alarm| alarm.level).collect()
        };
        assert_eq!(levels("b", &["a"]), [AlarmLevel::Advice]);
        assert_eq!(levels("b", &["a", "b"]), []);
        assert_eq!(levels("a", &["a"]), []);
    }
}
