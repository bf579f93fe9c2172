//! Judges the figures of all nodes: alarms, clocks, disks, versions, bridges, and who gets in. It does no I/O.

use std::collections::BTreeMap;

use chat_node::shared::SERVER;
use chat_protocol::checkup::Checkup;
use chat_protocol::files::ByteSize;
use chat_protocol::public_url::PublicUrl;
use chat_protocol::{PublicUrlExt, Ts};

use super::page;
use super::report::{Finding, Topic, counted};

/// The alarms that have a topic of their own: words in the alarm, its topic, and the fix.
const KNOWN_ALARMS: [(&str, Topic, &str); 3] = [
    (
        "clock",
        Topic::Clocks,
        "timedatectl set-ntp true     # on each machine",
    ),
    (
        "another secret",
        Topic::Secret,
        "give all nodes and bridges the same secret file (packages: /etc/chat/secret), and restart them",
    ),
    ("the disk full", Topic::Disk, MAKE_ROOM),
];

/// The alarms whose causes other checks find.
const CHECKED_ALARMS: [&str; 2] = ["there is no link to", "the disk is nearly full"];

const MAKE_ROOM: &str = "chat files     # on that machine, shows what takes the space\n\
                         enlarge the disk, or delete old messages: see chat retention --help";

pub(super) fn check(checkup: &Checkup, url: Option<&PublicUrl>, now: Ts) -> Vec<Finding> {
    let mut findings = alarms(checkup);
    let is_reported = |topic| findings.iter().any(|finding| finding.topic == topic);
    let (has_clocks, has_disk) = (is_reported(Topic::Clocks), is_reported(Topic::Disk));
    findings.extend((!has_clocks).then(|| clocks(checkup)));
    findings.extend(disks(checkup).into_iter().filter(|_| !has_disk));
    findings.extend([versions(checkup), access(checkup, url)]);
    findings.extend(bridges(checkup, url, now));
    findings
}

fn alarms(checkup: &Checkup) -> Vec<Finding> {
    let mut findings = Vec::new();
    for node in &checkup.stats.figures {
        let is_checked = |alarm: &String| CHECKED_ALARMS.iter().any(|words| alarm.contains(words));
        for alarm in node.alarms.iter().filter(|alarm| !is_checked(alarm)) {
            let other = (
                "",
                Topic::Alarms,
                "chat tui --monitor     # shows the node's figures",
            );
            let mut known = KNOWN_ALARMS.into_iter();
            let (_, topic, fix) = known
                .find(|(words, ..)| alarm.contains(words))
                .unwrap_or(other);
            findings.push(Finding::problem(
                topic,
                format!("{}: {alarm}", node.node),
                fix,
            ));
        }
    }
    findings
}

fn clocks(checkup: &Checkup) -> Finding {
    let peers = checkup.stats.figures.iter().flat_map(|node| &node.peers);
    let offsets_us = peers
        .filter(|peer| peer.up)
        .map(|peer| peer.clock_offset_us.abs());
    let text = match offsets_us.max() {
        Some(worst_us) => format!("they differ by {} ms at most", worst_us / 1000),
        None => "no other node to compare with".to_owned(),
    };
    Finding::ok(Topic::Clocks, text)
}

fn disks(checkup: &Checkup) -> Vec<Finding> {
    let needed = checkup.keep_free.saturating_add(checkup.file_max);
    let mut nodes = Vec::from_iter(&checkup.extra_figures);
    nodes.sort_by_key(|node| node.free_bytes);
    let findings = nodes.iter().enumerate().filter_map(|(rank, node)| {
        let text = format!("{} has {} free", node.node, ByteSize(node.free_bytes));
        if node.free_bytes <= needed {
            let kept = ByteSize(checkup.keep_free);
            let text =
                format!("{text}, and refuses files that leave less than {kept} (--keep-free)");
            return Some(Finding::problem(Topic::Disk, text, MAKE_ROOM));
        }
        let others = if nodes.len() > 1 {
            ", and no node has less"
        } else {
            ""
        };
        (rank == 0).then(|| Finding::ok(Topic::Disk, text + others))
    });
    findings.collect()
}

fn versions(checkup: &Checkup) -> Finding {
    let mut nodes_by_version: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for node in &checkup.stats.figures {
        nodes_by_version
            .entry(&node.server)
            .or_default()
            .push(&node.node);
    }
    if nodes_by_version.keys().all(|version| *version == SERVER) {
        return Finding::ok(Topic::Versions, format!("all nodes run {SERVER}"));
    }
    let groups = nodes_by_version.iter();
    let groups = groups.map(|(version, nodes)| format!("{version} on {}", nodes.join(", ")));
    let text = format!(
        "{}; this program is {SERVER}",
        Vec::from_iter(groups).join("; ")
    );
    let fix = "install the newest version, one machine at a time, and there: systemctl restart chat-node chat-web";
    Finding::warning(Topic::Versions, text, fix)
}

fn access(checkup: &Checkup, url: Option<&PublicUrl>) -> Finding {
    if !checkup.is_open {
        Finding::ok(Topic::Access, "invite-only")
    } else if checkup.is_exposed || url.is_some_and(|url| !url.is_local()) {
        let text = "the chat is open: everybody who can reach it can read and write";
        Finding::warning(Topic::Access, text, "chat invite-only")
    } else {
        Finding::ok(
            Topic::Access,
            "open to everybody who can reach a node or a bridge",
        )
    }
}

/// Checks the bridges by their own figures, as far as `page` cannot check them at the public address.
fn bridges(checkup: &Checkup, url: Option<&PublicUrl>, now: Ts) -> Vec<Finding> {
    let bridges = Vec::from_iter(checkup.stats.figures.iter().flat_map(|node| &node.bridges));
    if url.is_some() {
        return Vec::new();
    }
    if bridges.is_empty() {
        let text = "no bridge is linked with a node, so browsers cannot connect";
        let fix = "systemctl status chat-web\n\
                   chat doctor --public-url http://127.0.0.1:8080     # if it runs, with its address";
        return vec![Finding::warning(Topic::Address, text, fix)];
    }
    let text = format!(
        "{}, but no public address: invitations have no link, and the page was not checked",
        counted(bridges.len(), "bridge")
    );
    let fix = "start the bridge with --https HOST, or behind a proxy with --public-url URL";
    let ends = bridges
        .iter()
        .filter_map(|bridge| bridge.certificate_expires);
    let certificate = ends
        .min()
        .map(|end| page::judge_certificate(None, end, now));
    let address = Finding::warning(Topic::Address, text, fix);
    [address].into_iter().chain(certificate).collect()
}

#[cfg(test)]
mod tests {
    use chat_protocol::stats::NodeFigures;

    use super::super::report::Level;
    use super::*;

    fn cluster_of(versions: &[&str]) -> Checkup {
        let mut checkup = Checkup::default();
        for (index, version) in versions.iter().enumerate() {
            checkup.stats.figures.push(NodeFigures {
                node: format!("n{}", index + 1),
                server: (*version).to_owned(),
                ..NodeFigures::default()
            });
        }
        checkup
    }

    #[test]
    fn nodes_of_another_version_are_named() {
        let finding = versions(&cluster_of(&["chat/0.2.0", SERVER, "chat/0.2.0"]));
        assert_eq!(finding.level, Level::Warning);
        assert!(
            finding.text.starts_with("chat/0.2.0 on n1, n3; "),
            "{finding:?}"
        );
        assert_eq!(versions(&cluster_of(&[SERVER, SERVER])).level, Level::Ok);
    }

    #[test]
    fn an_alarm_without_a_topic_is_still_a_problem() {
        let mut checkup = cluster_of(&[SERVER]);
        checkup.stats.figures[0].alarms = vec!["5000 requests wait for the store".to_owned()];
        let [finding] = &alarms(&checkup)[..] else {
            panic!("one finding");
        };
        assert_eq!(
            (finding.level, finding.topic),
            (Level::Problem, Topic::Alarms)
        );
    }

    #[test]
    fn an_open_chat_is_a_warning_if_other_machines_reach_it() {
        for (is_exposed, url, level) in [
            (false, "http://localhost:8080", Level::Ok),
            (false, "http://[::1]:8080", Level::Ok),
            (false, "https://chat.example", Level::Warning),
            (true, "http://localhost:8080", Level::Warning),
        ] {
            let checkup = Checkup {
                is_open: true,
                is_exposed,
                ..Checkup::default()
            };
            let finding = access(&checkup, Some(&url.parse().unwrap()));
            assert_eq!(finding.level, level, "{is_exposed} {url}");
        }
    }
}
