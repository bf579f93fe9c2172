//! Shows the alarms, and the figures of all nodes: clocks, disks, versions, bridges, and who gets in. It does no I/O.

use std::collections::BTreeMap;

use chat_node::shared::SERVER;
use chat_protocol::checkup::{Checkup, SLOW_ERASING, SLOW_ERASING_FIX};
use chat_protocol::files::ByteSize;
use chat_protocol::health::{Alarm, AlarmKind, AlarmLevel};
use chat_protocol::public_url::PublicUrl;
use chat_protocol::{Ts, counted};

use super::report::{Finding, Topic};
use super::web_app;

pub(super) fn check(checkup: &Checkup, url: Option<&PublicUrl>, now: Ts) -> Vec<Finding> {
    let mut findings = Vec::from_iter(checkup.health.alarms.iter().filter_map(finding));
    let is_reported = |topic| findings.iter().any(|finding| finding.topic == topic);
    let has_clocks = is_reported(Topic::Clocks);
    let has_disk = is_reported(Topic::Disk);
    let has_versions = is_reported(Topic::Versions);
    findings.extend((!has_clocks).then(|| clocks(checkup)));
    findings.extend(fullest_disk(checkup).filter(|_| !has_disk));
    if checkup.erases_slowly {
        findings.push(Finding::warning(
            Topic::Node,
            SLOW_ERASING,
            SLOW_ERASING_FIX,
        ));
    }
    findings.extend((!has_versions).then(|| versions(checkup)));
    findings.push(access(checkup, url));
    findings.extend(bridges(checkup, url, now));
    findings
}

/// Returns `None` for the alarms whose causes `ports` finds.
fn finding(alarm: &Alarm) -> Option<Finding> {
    let topic = match alarm.kind {
        AlarmKind::NodeDown | AlarmKind::NoLink => return None,
        AlarmKind::Clock => Topic::Clocks,
        AlarmKind::OtherSecret => Topic::Secret,
        AlarmKind::TooOld => Topic::Versions,
        AlarmKind::CannotStore
        | AlarmKind::StoreStalled
        | AlarmKind::DiskLow
        | AlarmKind::DataMissing => Topic::Disk,
        AlarmKind::BackupFailed | AlarmKind::BackupsRemoved => Topic::Backup,
        AlarmKind::NoLandlock => Topic::Ssh,
        AlarmKind::BridgeDown | AlarmKind::SingleBridge => Topic::Address,
        AlarmKind::CertificateExpired
        | AlarmKind::CertificateExpires
        | AlarmKind::CertificateNotRenewed => Topic::Certificate,
        _ => Topic::Alarms,
    };
    Some(match alarm.level {
        AlarmLevel::Alarm => Finding::problem(topic, alarm.line(), &alarm.fix),
        AlarmLevel::Warning | AlarmLevel::Advice => {
            Finding::warning(topic, alarm.line(), &alarm.fix)
        }
    })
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

fn fullest_disk(checkup: &Checkup) -> Option<Finding> {
    let nodes = &checkup.extra_figures;
    let node = nodes.iter().min_by_key(|node| node.free_bytes)?;
    let others = if nodes.len() > 1 {
        ", and no node has less"
    } else {
        ""
    };
    let text = format!(
        "{} has {} free{others}",
        node.node,
        ByteSize(node.free_bytes)
    );
    Some(Finding::ok(Topic::Disk, text))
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
        Finding::warning(Topic::Access, text, "chat team set --access invite-only")
    } else {
        Finding::ok(
            Topic::Access,
            "open to everybody who can reach a node or a bridge",
        )
    }
}

/// Checks the bridges by their own figures, as far as `web_app` cannot check them at the public address.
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
        "{}, but no public address: invitations have no link, and the web app was not checked",
        counted(bridges.len(), "bridge")
    );
    let fix = "start the bridge with --https HOST, or behind a proxy with --public-url URL";
    let ends = bridges
        .iter()
        .filter_map(|bridge| bridge.certificate_expires);
    let is_reported =
        |alarm: &Alarm| finding(alarm).is_some_and(|finding| finding.topic == Topic::Certificate);
    let certificate = ends
        .min()
        .filter(|_| !checkup.health.alarms.iter().any(is_reported))
        .map(|end| web_app::judge_certificate(None, end, now));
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
    fn a_node_without_the_options_for_sqlite_gets_a_warning() {
        let warning = Finding::warning(Topic::Node, SLOW_ERASING, SLOW_ERASING_FIX);
        let mut checkup = cluster_of(&[SERVER]);
        assert!(!check(&checkup, None, Ts(0)).contains(&warning));
        checkup.erases_slowly = true;
        assert!(check(&checkup, None, Ts(0)).contains(&warning));
    }

    #[test]
    fn nodes_of_another_version_are_named() {
        let finding = versions(&cluster_of(&["chat/0.7.0", SERVER, "chat/0.7.0"]));
        assert_eq!(finding.level, Level::Warning);
        assert!(
            finding.text.starts_with("chat/0.7.0 on n1, n3; "),
            "{finding:?}"
        );
        assert_eq!(versions(&cluster_of(&[SERVER, SERVER])).level, Level::Ok);
    }

    #[test]
    fn beside_a_refused_node_the_versions_are_a_problem() {
        let mut checkup = cluster_of(&[SERVER]);
        let alarm = Alarm::new(AlarmKind::TooOld, "the node n2 is too old");
        checkup.health.alarms.push(alarm);
        let mut findings = check(&checkup, None, Ts(0));
        findings.retain(|finding| finding.topic == Topic::Versions);
        assert!(findings.len() == 1 && findings[0].level == Level::Problem);
    }

    #[test]
    fn a_stuck_webhook_named_timeclock_is_no_problem_of_the_clocks() {
        let text = "the outgoing webhook timeclock is stuck: no answer";
        let finding = finding(&Alarm::new(AlarmKind::WebhookStopped, text)).unwrap();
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
