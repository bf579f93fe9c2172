//! Checks that the nodes reach each other, and that clients can reach each node. It dials from this machine.

use std::io::ErrorKind;
use std::net::SocketAddr;

use chat_client::query::{self, QUERY_TIMEOUT};
use chat_common::dial::{self, dialable_address, is_loopback};
use chat_protocol::checkup::Checkup;
use chat_protocol::stats::{NodeInfo, PeerFigures};
use futures_util::future::join_all;
use tokio::time::timeout;

use super::report::{Finding, Topic};

pub(super) async fn check(checkup: &Checkup) -> Vec<Finding> {
    let stats = &checkup.stats;
    let own = stats.figures.iter().filter(|node| node.node == stats.node);
    let peers: Vec<&PeerFigures> = own.flat_map(|node| &node.peers).collect();
    let mut unlinked: Vec<(String, &str)> = (peers.iter().filter(|peer| !peer.up))
        .map(|peer| (format!("{} ({})", peer.name, peer.address), &*peer.address))
        .collect();
    // A node may have its own address in `--join`, if all machines share their settings.
    if peers.is_empty() {
        let others = (checkup.join.iter()).filter(|join| Some(*join) != checkup.peer.as_ref());
        unlinked.extend(others.map(|join| (format!("--join {join}"), join.as_str())));
    }
    let links = unlinked.iter().map(|(who, at)| explain_no_link(who, at));
    let clients = stats.nodes.iter().filter(|node| node.up);
    let clients = clients.map(|node| check_client_port(node, &peers));
    let (mut findings, clients) = tokio::join!(join_all(links), join_all(clients));
    findings.extend(clients.into_iter().flatten());
    findings.extend(links_of_other_nodes(checkup));
    if findings.is_empty() {
        findings.push(Finding::ok(Topic::Ports, summary(checkup)));
    }
    findings
}

/// Finds the missing links between two other nodes, both of which this one reaches.
fn links_of_other_nodes(checkup: &Checkup) -> Vec<Finding> {
    let stats = &checkup.stats;
    let answers =
        |name: &str| name != stats.node && stats.figures.iter().any(|node| node.node == name);
    let mut findings = Vec::new();
    for node in stats.figures.iter().filter(|node| answers(&node.node)) {
        for peer in node
            .peers
            .iter()
            .filter(|peer| !peer.up && answers(&peer.name))
        {
            let text = format!(
                "{} has no link with {} ({})",
                node.node, peer.name, peer.address
            );
            let fix = format!("chat doctor     # on the machine of {}", node.node);
            findings.push(Finding::problem(Topic::Ports, text, fix));
        }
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

/// Finds out why there is no link with the peer port at `address`.
async fn explain_no_link(who: &str, address: &str) -> Finding {
    let port = port_of(address);
    let open_port = format!("open TCP port {port} in its firewall, such as: ufw allow {port}/tcp");
    let (reason, fix) = match timeout(QUERY_TIMEOUT, dial::connect(address)).await {
        Ok(Ok(_)) if query::greeting(address).await.is_ok() => (
            "that is a node's port for clients".to_owned(),
            "give --join that node's --peer port, by default 9999".to_owned(),
        ),
        Ok(Ok(_)) => {
            let text =
                format!("{who} is reachable but does not link: it probably has another secret");
            let fix = "copy the first machine's secret file (packages: /etc/chat/secret) to the other, and restart its node";
            return Finding::problem(Topic::Secret, text, fix);
        }
        Ok(Err(error)) if error.kind() == ErrorKind::ConnectionRefused => (
            "nothing listens there".to_owned(),
            format!(
                "start the node there, with --peer 0.0.0.0:{port} if it is another machine\n\
                 chat forget-node NAME     # if it is gone for good"
            ),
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
    let (name, port) = (&node.name, port_of(&node.address));
    let is_far = |peer: &&PeerFigures| peer.name == *name && !is_loopback(&peer.address);
    let address = node.address.parse::<SocketAddr>().map(dialable_address);
    let address = address.map_or(node.address.clone(), |address| address.to_string());
    let reason = match query::greeting(&address).await {
        Ok(greeting) if greeting.node == *name => return None,
        _ if is_loopback(&address) && peers.iter().any(is_far) => {
            let text = format!(
                "{name} takes clients only from its own machine, so nobody can move to it from here"
            );
            let fix = format!("start {name} with --listen 0.0.0.0:{port}");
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

#[cfg(test)]
mod tests {
    use chat_protocol::stats::NodeFigures;

    use super::*;

    #[test]
    fn a_missing_link_between_two_other_nodes_is_named_but_not_a_node_that_is_down() {
        let mut checkup = Checkup::default();
        checkup.stats.node = "n1".to_owned();
        for (node, unlinked) in [("n1", "n4"), ("n2", "n3"), ("n3", "n4")] {
            let peer = PeerFigures {
                name: unlinked.to_owned(),
                ..PeerFigures::default()
            };
            checkup.stats.figures.push(NodeFigures {
                node: node.to_owned(),
                peers: vec![peer],
                ..NodeFigures::default()
            });
        }
        let [finding] = &links_of_other_nodes(&checkup)[..] else {
            panic!("one finding");
        };
        assert!(finding.text.starts_with("n2 has no link with n3"));
    }
}
