//! Tries each address of the chat's shared name and of the bridges' own names, and finds out which bridges they reach.

use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr};

use chat_client::query::{self, QUERY_TIMEOUT, Route};
use chat_protocol::Ts;
use chat_protocol::checkup::Checkup;
use chat_protocol::health::{BridgeStatus, Presence};
use chat_protocol::public_url::PublicUrl;
use futures_util::future::join_all;
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::report::{Finding, Level, Topic};
use super::web_app;

/// An address may be that of a load balancer. It gets this many connections for each bridge that could be behind it.
const SAMPLES_PER_BRIDGE: usize = 3;

#[derive(Default)]
pub(super) struct Names {
    pub findings: Vec<Finding>,
    /// The machines of the bridges that the shared name reaches.
    pub reached_hosts: BTreeSet<String>,
}

/// A running bridge, with the addresses of its own name.
type Bridge<'a> = (&'a BridgeStatus, Vec<IpAddr>);

/// A working address of the shared name, with the nodes that have greeted there.
type Answered = (IpAddr, BTreeSet<String>);

pub(super) async fn check(url: &PublicUrl, checkup: Option<&Checkup>, now: Ts) -> Names {
    let health = checkup.map(|checkup| &checkup.health);
    let running = health.into_iter().flat_map(|health| &health.bridges);
    let running = Vec::from_iter(running.filter(|bridge| bridge.state == Presence::Up));
    let own = running
        .iter()
        .map(|bridge| check_own_name(bridge, url, checkup));
    let ((mut findings, answered), own) = tokio::join!(
        check_shared_name(url, running.len(), checkup, now),
        join_all(own)
    );
    let (own_findings, own_addresses): (Vec<_>, Vec<_>) = own.into_iter().unzip();
    let bridges = Vec::from_iter(running.into_iter().zip(own_addresses));
    let reached = identify(&answered, &bridges);
    if !answered.is_empty() {
        findings.insert(0, describe_reach(url, &answered, &reached));
        // A failing address is probably that of the missing bridge, and has its own finding.
        if findings
            .iter()
            .all(|finding| finding.level != Level::Problem)
        {
            findings.extend(unreached(url, &bridges, &reached));
        }
    }
    findings.extend(own_findings.concat());
    let reached_hosts = reached
        .iter()
        .map(|(_, bridge)| bridge.host.clone())
        .collect();
    Names {
        findings,
        reached_hosts,
    }
}

/// Returns the machines behind an address. Leaves out IPv6 addresses that say nothing about the chat: this machine has
/// no IPv6, or the address is only the second one of `localhost`. Also returns those of the first kind.
pub(super) async fn machines(address: &str) -> Result<(Vec<Route>, Vec<SocketAddr>), String> {
    let all = query::machines(address)
        .await
        .map_err(|error| error.to_string())?;
    let has_ipv4 = all.iter().any(|route| route.peer.is_ipv4());
    let errors = all.iter().map(async |route| {
        let peer = Some(route.peer).filter(|peer| peer.is_ipv6() && has_ipv4)?;
        Some(
            timeout(QUERY_TIMEOUT, TcpStream::connect(peer))
                .await
                .ok()?
                .err()?
                .kind(),
        )
    });
    let errors = join_all(errors).await;
    let mut usable = Vec::new();
    let mut unchecked = Vec::new();
    for (route, error) in all.into_iter().zip(errors) {
        match error {
            Some(_) if route.peer.ip().is_loopback() => {}
            Some(ErrorKind::NetworkUnreachable | ErrorKind::AddrNotAvailable) => {
                unchecked.push(route.peer)
            }
            _ => usable.push(route),
        }
    }
    usable.sort_by_key(|route| route.peer);
    usable.dedup_by_key(|route| route.peer);
    Ok((usable, unchecked))
}

async fn check_shared_name(
    url: &PublicUrl,
    bridges: usize,
    checkup: Option<&Checkup>,
    now: Ts,
) -> (Vec<Finding>, Vec<Answered>) {
    let web_url = url.to_string();
    let host = url.host();
    let (routes, unchecked) = match machines(&web_url).await {
        Ok(found) => found,
        Err(reason) => {
            let fix = format!(
                "getent hosts {host}     # needs a DNS record (A or AAAA) with each machine's public address"
            );
            return (
                vec![Finding::problem(
                    Topic::Address,
                    format!("{web_url}: {reason}"),
                    fix,
                )],
                Vec::new(),
            );
        }
    };
    let checks = routes.iter().map(async |route| {
        web_app::check_health(&web_url, route.peer, checkup).await?;
        let greetings =
            (0..bridges * SAMPLES_PER_BRIDGE).map(|_| query::greeting_at(&web_url, route));
        let nodes = join_all(greetings)
            .await
            .into_iter()
            .flatten()
            .map(|greeting| greeting.node);
        Ok::<_, Finding>((
            web_app::check(url, route, checkup, now).await,
            nodes.collect(),
        ))
    });
    let mut findings = Vec::new();
    let mut answered = Vec::new();
    for (route, outcome) in routes.iter().zip(join_all(checks).await) {
        let ip = route.peer.ip();
        let found = match outcome {
            Ok((found, nodes)) => {
                answered.push((ip, nodes));
                found
            }
            Err(finding) => vec![finding],
        };
        findings.extend(found.into_iter().map(|finding| {
            let differs = finding.level != Level::Ok || finding.topic == Topic::Certificate;
            if differs && routes.len() > 1 {
                finding.at(ip)
            } else {
                finding
            }
        }));
    }
    findings.extend(unchecked.iter().map(|peer| {
        let text = format!(
            "{host} at {} was not checked, because this machine has no IPv6",
            peer.ip()
        );
        let fix = format!(
            "curl -6 {web_url}health     # on another machine; if it fails, remove the AAAA record"
        );
        Finding::warning(Topic::Address, text, fix)
    }));
    (findings, answered)
}

/// Also returns the addresses of the name.
async fn check_own_name(
    bridge: &BridgeStatus,
    url: &PublicUrl,
    checkup: Option<&Checkup>,
) -> (Vec<Finding>, Vec<IpAddr>) {
    let Some(origin) = &bridge.own_origin else {
        return Default::default();
    };
    let web_url = url.to_string().replacen(&url.origin(), origin, 1);
    let machine = &bridge.host;
    let routes = match machines(&web_url).await {
        Ok((routes, _)) => routes,
        Err(reason) => {
            let text = format!(
                "{origin}, the own name of {machine}: {reason}. Open browsers cannot fail over to it"
            );
            let fix = format!(
                "add a DNS record (A or AAAA) for it with the public address of {}",
                bridge.host
            );
            return (
                vec![Finding::problem(Topic::Address, text, fix)],
                Vec::new(),
            );
        }
    };
    let checks = routes.iter().map(async |route| {
        let ip = route.peer.ip();
        if let Err(finding) = web_app::check_health(&web_url, route.peer, checkup).await {
            return (finding.at(ip), Some(ip));
        }
        match query::greeting_at(&web_url, route).await {
            Ok(greeting) if greeting.node != bridge.node => {
                let text =
                    format!("{origin}, the own name of {machine}, leads to another bridge at {ip}");
                let fix = format!("point its DNS record at {} only", bridge.host);
                (Finding::problem(Topic::Address, text, fix), None)
            }
            Err(error) => {
                let text = format!("{origin} answers at {ip}, but opens no WebSocket: {error}");
                let fix = "let its proxy pass WebSockets on: see HTTPS.md";
                (Finding::warning(Topic::Address, text, fix), Some(ip))
            }
            Ok(_) => (
                Finding::ok(
                    Topic::Address,
                    format!("{origin} leads to {machine} at {ip}"),
                ),
                Some(ip),
            ),
        }
    });
    let (findings, addresses): (Vec<_>, Vec<_>) = join_all(checks).await.into_iter().unzip();
    (findings, addresses.into_iter().flatten().collect())
}

/// Says which bridges have answered at each address. A bridge is known by the address of its own name, or else by its
/// node. If several bridges share a node, two addresses of one family count as two of them.
fn identify<'a>(answered: &[Answered], bridges: &[Bridge<'a>]) -> Vec<(IpAddr, &'a BridgeStatus)> {
    let mut reached: Vec<(IpAddr, &BridgeStatus)> = Vec::new();
    for (ip, nodes) in answered {
        for node in nodes {
            let is_taken = |bridge: &BridgeStatus| {
                reached
                    .iter()
                    .any(|(at, other)| other.name == bridge.name && at.is_ipv4() == ip.is_ipv4())
            };
            let linked = bridges.iter().filter(|(bridge, _)| bridge.node == *node);
            let likeliest =
                linked.min_by_key(|(bridge, own)| (!own.contains(ip), is_taken(bridge)));
            reached.extend(likeliest.map(|(bridge, _)| (*ip, *bridge)));
        }
    }
    reached
}

fn describe_reach(
    url: &PublicUrl,
    answered: &[Answered],
    reached: &[(IpAddr, &BridgeStatus)],
) -> Finding {
    let places = answered.iter().map(|(ip, _)| {
        let there = reached.iter().filter(|(at, _)| at == ip);
        match Vec::from_iter(there.map(|(_, bridge)| bridge.name.as_str())).join(" and ") {
            names if names.is_empty() => format!("a bridge at {ip}"),
            names => format!("{names} at {ip}"),
        }
    });
    let places = Vec::from_iter(places).join(", ");
    Finding::ok(
        Topic::Address,
        format!("{url} leads to the chat, from this machine: {places}"),
    )
}

fn unreached(
    url: &PublicUrl,
    bridges: &[Bridge<'_>],
    reached: &[(IpAddr, &BridgeStatus)],
) -> Option<Finding> {
    let is_missed =
        |(bridge, _): &&Bridge<'_>| reached.iter().all(|(_, other)| other.name != bridge.name);
    let host = url.host();
    let missed = bridges.iter().filter(is_missed);
    let names = Vec::from_iter(missed.clone().map(|(bridge, _)| bridge.name.as_str())).join(", ");
    let records = missed.map(|(bridge, own)| {
        let address = own.first().map_or(
            format!("the public address of {}", bridge.host),
            IpAddr::to_string,
        );
        format!("add a DNS record: {host} → {address}\n")
    });
    let fix = String::from_iter(records)
        + "with a floating address or a load balancer, test its failover yourself";
    let text = format!(
        "{host} does not lead to {names}, so terminals, scripts and webhooks cannot fail over there"
    );
    (!names.is_empty() && !url.is_local()).then(|| Finding::warning(Topic::Address, text, fix))
}
