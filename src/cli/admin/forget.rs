//! Finds the DNS records that lead to a forgotten machine, which `chat machine forget` then prints.

use std::collections::BTreeSet;
use std::time::Duration;

use chat_protocol::PublicUrlExt;
use chat_protocol::checkup::Checkup;
use chat_protocol::health::{BridgeStatus, Health};
use chat_protocol::public_url::PublicUrl;
use chat_protocol::text::clean;
use tokio::net::lookup_host;
use tokio::time::timeout;

const LOOKUP_MAX: Duration = Duration::from_secs(3);

/// Returns a line for each DNS record of the bridges that counted `before`, and no longer do.
pub(crate) async fn dns_advice(before: &Checkup, after: &Checkup) -> String {
    let bridges = |checkup: &Checkup| {
        checkup
            .health
            .clone()
            .map(|health: Health| health.bridges)
            .unwrap_or_default()
    };
    let mut gone = bridges(before);
    let left = bridges(after);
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
