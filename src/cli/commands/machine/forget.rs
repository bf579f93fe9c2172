//! `chat machine forget`: says what it will do, forgets a node or a bridge, and names the DNS records that lead there.

use std::collections::BTreeSet;
use std::time::Duration;

use chat_protocol::checkup::Checkup;
use chat_protocol::health::{AlarmKind, BridgeStatus, Health, Presence};
use chat_protocol::public_url::PublicUrl;
use chat_protocol::text::clean;
use chat_protocol::{counted, request};
use tokio::net::lookup_host;
use tokio::time::timeout;

use crate::cli::connection::asking::{Ask, refused};
use crate::cli::connection::context::Context;
use crate::cli::output;
use crate::cli::process::exit_error::ExitError;

const LOOKUP_MAX: Duration = Duration::from_secs(3);

pub(super) async fn run(context: &Context, name: String) -> Result<(), ExitError> {
    let before = context.connect_as_operator().await?.checkup().await?;
    let effects = effects(&name, &before);
    let is_severe = gives_up_data(&name, &before);
    context
        .confirm(&effects, &format!("Forget {name}"), is_severe)
        .await?;
    let mut node = context.connect_as_operator().await?;
    node.ask(request::Forget { node: name.clone() })
        .await?
        .map_err(refused)?;
    let advice = dns_advice(&before, &node.checkup().await?).await;
    output::done(format!("Forgot {name}.\n{advice}"), context.options.json)
}

/// Says what forgetting `name` does in the node's present state. `all` stands for all that are down.
fn effects(name: &str, checkup: &Checkup) -> Vec<String> {
    let health = &checkup.health;
    let nodes = health.nodes.iter().map(|node| (&node.name, node.state));
    let bridges = health
        .bridges
        .iter()
        .map(|bridge| (&bridge.name, bridge.state));
    let down = nodes
        .chain(bridges)
        .filter(|(_, state)| *state != Presence::Up);
    let forgotten = match name {
        "all" => Vec::from_iter(down.map(|(name, _)| name.as_str())),
        name => vec![name],
    };
    let mut lines = Vec::from_iter(lost_data(name, health, &checkup.stats.node));
    if !forgotten.is_empty() {
        lines.push(stops_waiting(&forgotten.join(", ")));
    } else if lines.is_empty() {
        lines.push("No machine is down, so nothing will change.".to_owned());
    }
    lines.iter().map(|line| clean(line, false)).collect()
}

/// Returns whether the chat would go on without data that this node waits for.
fn gives_up_data(name: &str, checkup: &Checkup) -> bool {
    lost_data(name, &checkup.health, &checkup.stats.node).is_some()
}

/// Describes the data that the node `own` gives up if it forgets `name`.
fn lost_data(name: &str, health: &Health, own: &str) -> Option<String> {
    let node = |name: &str| health.nodes.iter().find(|node| node.name == name);
    if node(name).is_none() && health.bridges.iter().any(|bridge| bridge.name == name) {
        return None;
    }
    let has = |kinds: &[AlarmKind]| {
        let mut alarms = health.alarms.iter();
        alarms.any(|alarm| alarm.node == own && kinds.contains(&alarm.kind))
    };
    if has(&[AlarmKind::DataMissing, AlarmKind::WaitsAsNew]) {
        Some("This node has no data, and waits for that of its chat. Once it waits for no machine, it will begin a new, empty chat, without the earlier messages and accounts.".to_owned())
    } else if has(&[AlarmKind::ServesBackup, AlarmKind::WaitsAsRestored]) {
        Some("This node runs from a backup, and waits for newer data from the other nodes. Once it waits for none, the backup will count as the whole chat: later messages and bans stay lost, and retention deletes again.".to_owned())
    } else {
        let missing = node(own)?.backlog?.unavailable_events;
        (missing > 0).then(|| {
            format!(
                "This node lacks {} that only a machine which is down has.",
                counted(missing, "message")
            )
        })
    }
}

fn stops_waiting(names: &str) -> String {
    format!(
        "The chat will stop waiting for {names}, and trying to connect. It continues without the messages and bans that exist only there."
    )
}

/// Returns a line for each DNS record of the bridges that counted `before`, and no longer do.
async fn dns_advice(before: &Checkup, after: &Checkup) -> String {
    let mut gone = before.health.bridges.clone();
    let left = &after.health.bridges;
    gone.retain(|bridge| left.iter().all(|other| other.name != bridge.name));
    let shared = before.public_url.as_deref().and_then(public_host);
    let mut text = String::new();
    for bridge in &gone {
        for line in records_of(bridge, shared.as_deref()).await {
            text += &(clean(&line, false) + "\n");
        }
    }
    text
}

async fn records_of(bridge: &BridgeStatus, shared: Option<&str>) -> Vec<String> {
    let own = bridge.own_origin.as_deref().and_then(public_host);
    let mut addresses = BTreeSet::new();
    if let Some(own) = &own
        && let Ok(Ok(found)) = timeout(LOOKUP_MAX, lookup_host((own.as_str(), 443))).await
    {
        addresses.extend(found.map(|address| address.ip().to_string()));
    }
    let target = if addresses.is_empty() {
        format!("the machine {}", bridge.host)
    } else {
        Vec::from_iter(addresses).join(" and ")
    };
    let names = shared.into_iter().chain(own.as_deref());
    names
        .map(|name| format!("delete the DNS record of {name} that points to {target}"))
        .collect()
}

fn public_host(url: &str) -> Option<String> {
    let url: PublicUrl = url.parse().ok()?;
    let host = url.host().to_string();
    let is_address = host
        .trim_matches(['[', ']'])
        .parse::<std::net::IpAddr>()
        .is_ok();
    (!url.is_local() && !is_address).then_some(host)
}

#[cfg(test)]
mod tests {
    use chat_protocol::health::{Alarm, Backlog, NodeStatus};

    use super::*;

    #[test]
    fn forgetting_gives_up_data_only_while_the_node_waits_for_some() {
        for (name, alarm, unavailable_events, words) in [
            ("n2", None, 0, None),
            ("all", None, 0, None),
            ("n2", None, 3, Some("lacks 3 messages")),
            (
                "all",
                Some(AlarmKind::DataMissing),
                0,
                Some("a new, empty chat"),
            ),
            (
                "n2",
                Some(AlarmKind::ServesBackup),
                0,
                Some("count as the whole chat"),
            ),
            ("web", Some(AlarmKind::ServesBackup), 0, None),
        ] {
            let own = NodeStatus {
                name: "n1".to_owned(),
                backlog: Some(Backlog {
                    unavailable_events,
                    ..Backlog::default()
                }),
                ..NodeStatus::default()
            };
            let bridge = BridgeStatus {
                name: "web".to_owned(),
                ..BridgeStatus::default()
            };
            let health = Health {
                alarms: Vec::from_iter(alarm.map(|kind| Alarm::new(kind, "").at("n1"))),
                nodes: vec![own],
                bridges: vec![bridge],
                ..Health::default()
            };
            match (lost_data(name, &health, "n1"), words) {
                (Some(line), Some(words)) => assert!(line.contains(words), "{line}"),
                (line, words) => assert_eq!(line.as_deref(), words, "{name}"),
            }
        }
    }
}
