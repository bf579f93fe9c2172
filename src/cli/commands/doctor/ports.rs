//! Checks that the nodes reach each other, and that clients can reach each node. It dials from this machine.

use std::io::ErrorKind;
use std::net::SocketAddr;

use chat_client::query::{self, QUERY_TIMEOUT};
use chat_common::dial::{self, dialable_address, is_loopback};
use chat_protocol::checkup::Checkup;
use chat_protocol::health::{Alarm, AlarmKind, Presence};
use chat_protocol::stats::{NodeInfo, PeerFigures};
use chat_protocol::text::clean;
use futures_util::future::join_all;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::timeout;

use super::report::{Finding, Topic};

pub(super) async fn check(checkup: &Checkup) -> Vec<Finding> {
    let stats = &checkup.stats;
    let own = stats.figures.iter().filter(|node| node.node == stats.node);
    let peers: Vec<&PeerFigures> = own.flat_map(|node| &node.peers).collect();
    let nodes = checkup.health.nodes.iter();
    let address_of = |name: &str| {
        let node = nodes.clone().find(|node| node.name == name);
        node.map_or("", |node| &node.peer_address)
    };
    let mut unlinked = Vec::new();
    let mut unexplained = Vec::new();
    for alarm in &checkup.health.alarms {
        let name = &alarm.subject;
        let address = address_of(&alarm.subject);
        match alarm.kind {
            AlarmKind::NodeDown if !address.is_empty() => {
                unlinked.push((format!("{name} ({address})"), address, Some(alarm)))
            }
            AlarmKind::NoLink if alarm.node == stats.node && !address.is_empty() => {
                unlinked.push((format!("{name} ({address})"), address, None));
            }
            AlarmKind::NodeDown | AlarmKind::NoLink => {
                unexplained.push(Finding::problem(Topic::Ports, alarm.line(), &alarm.fix));
            }
            _ => {}
        }
    }
    // A node may have its own address in `--join`, if all machines share their settings.
    if nodes.clone().count() <= 1 {
        let others = (checkup.join.iter()).filter(|join| Some(*join) != checkup.peer.as_ref());
        unlinked.extend(others.map(|join| (format!("--join {join}"), join.as_str(), None)));
    }
    let mut alarms = checkup.health.alarms.iter();
    let too_old = alarms.find(|alarm| alarm.kind == AlarmKind::TooOld);
    let links = unlinked.iter().map(async |(who, at, down)| {
        let mut finding = explain_no_link(who, at, too_old).await;
        if checkup.join.iter().any(|join| join == at) && down.is_none() && let Some(fix) = &mut finding.fix {
            *fix += "\nif that machine is gone for good, remove `join` from the settings, and restart this node";
        }
        if let (Some(alarm), Some(fix)) = (down, &mut finding.fix) {
            finding.text += &clean(&format!("; {}", alarm.text), false);
            *fix += &clean(
                &format!(
                    "\nchat machine forget {}     # if it is gone for good",
                    alarm.subject
                ),
                true,
            );
        }
        finding
    });
    let clients = stats.nodes.iter().filter(|node| node.up);
    let clients = clients.map(|node| check_client_port(node, &peers));
    let (mut findings, clients) = tokio::join!(join_all(links), join_all(clients));
    findings.extend(clients.into_iter().flatten());
    findings.extend(unexplained);
    findings.extend(
        nodes
            .filter(|node| node.state == Presence::Stopped)
            .map(|node| {
                let text = format!(
                    "{} was shut down, which becomes an alarm after two minutes",
                    node.name
                );
                let fix = format!(
                    "chat machine forget {}     # if it is gone for good",
                    node.name
                );
                Finding::warning(Topic::Ports, text, fix)
            }),
    );
    if findings.is_empty() {
        findings.push(Finding::ok(Topic::Ports, summary(checkup)));
    }
    findings
}

fn summary(checkup: &Checkup) -> String {
    match &checkup.stats.nodes[..] {
        [node] => format!(
            "{} answers at {}, and is the only node",
            node.name, node.address
        ),
        nodes => format!("{} nodes are linked, and each answers clients", nodes.len()),
    }
}

/// The kernel accepts connections for a frozen process too, but only a running node closes one that has ended.
async fn is_frozen(address: &str) -> bool {
    let closing = async {
        let mut stream = dial::connect(address).await?;
        stream.shutdown().await?;
        stream.read_u8().await
    };
    timeout(QUERY_TIMEOUT, closing).await.is_err()
}

/// Finds out why there is no link with the peer port at `address`. `too_old` is the alarm about a refused version.
async fn explain_no_link(who: &str, address: &str, too_old: Option<&Alarm>) -> Finding {
    let port = port_of(address);
    let open_port = format!("open TCP port {port} in its firewall, such as: ufw allow {port}/tcp");
    let (reason, fix) = match timeout(QUERY_TIMEOUT, dial::connect(address)).await {
        Ok(Ok(_)) if query::greeting(address).await.is_ok() => (
            "that is a node's port for clients".to_owned(),
            "give --join that node's --peer port, by default 9999".to_owned(),
        ),
        Ok(Ok(_)) if is_frozen(address).await => (
            "it accepts connections but does not answer, so it is frozen or overloaded".to_owned(),
            "systemctl restart chat-node     # on that machine".to_owned(),
        ),
        Ok(Ok(_)) if let Some(alarm) = too_old => (alarm.text.clone(), alarm.fix.clone()),
        Ok(Ok(_)) => {
            let text =
                format!("{who} is reachable but does not link: it probably has another secret");
            let fix = "copy the first machine's secret file (packages: /etc/chat/secret) to the other, and restart its node";
            return Finding::problem(Topic::Secret, text, fix);
        }
        Ok(Err(error)) if error.kind() == ErrorKind::ConnectionRefused => (
            "nothing listens there".to_owned(),
            format!("start the node there, with --peer 0.0.0.0:{port} if it is another machine"),
        ),
        Ok(Err(error)) => (
            error.to_string(),
            format!("check the address, and {open_port}"),
        ),
        Err(_) => (
            "no answer".to_owned(),
            format!("if that machine runs, {open_port}"),
        ),
    };
    Finding::problem(Topic::Ports, format!("no link with {who}: {reason}"), fix)
}

/// Checks that a client on this machine could move to the node.
async fn check_client_port(node: &NodeInfo, peers: &[&PeerFigures]) -> Option<Finding> {
    let name = &node.name;
    let port = port_of(&node.address);
    let is_far = |peer: &&PeerFigures| peer.name == *name && !is_loopback(&peer.address);
    let address = node.address.parse::<SocketAddr>().map(dialable_address);
    let address = address.map_or(node.address.clone(), |address| address.to_string());
    let reason = match query::greeting(&address).await {
        Ok(greeting) if greeting.node == *name => return None,
        _ if is_loopback(&address) && peers.iter().any(is_far) => {
            let text = format!(
                "{name} takes clients only from its own machine, so nobody can move to it from here"
            );
            let fix = format!(
                "start {name} with --listen 0.0.0.0:{port}     # packages: `listen` under [node]"
            );
            return Some(Finding::warning(Topic::Ports, text, fix));
        }
        Ok(greeting) => format!("{} answers there", greeting.node),
        Err(error) => error.to_string(),
    };
    let text = format!("clients cannot reach {name} at {address}: {reason}");
    let fix =
        format!("open TCP port {port} in the firewall of {name}, such as: ufw allow {port}/tcp");
    Some(Finding::problem(Topic::Ports, text, fix))
}

fn port_of(address: &str) -> &str {
    address.rsplit(':').next().unwrap_or_default()
}
