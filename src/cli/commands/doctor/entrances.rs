//! Checks the bridges' ports for SSH and IRC at each address of the public name.

use std::net::SocketAddr;

use chat_client::query::QUERY_TIMEOUT;
use chat_common::dial;
use chat_protocol::bridge::entrances::{EntranceFigures, EntranceKind};
use chat_protocol::checkup::Checkup;
use chat_protocol::counted;
use chat_protocol::public_url::PublicUrl;
use futures_util::future::join_all;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, BufReader};
use tokio::time::timeout;

use super::names;
use super::report::{Finding, Topic};

/// The longest first line of an SSH server (RFC 4253, section 4.2).
const SSH_BANNER_BYTES_MAX: u64 = 255;

pub(super) async fn check(checkup: &Checkup, url: Option<&PublicUrl>) -> Vec<Finding> {
    let ports = checkup
        .extra_figures
        .iter()
        .flat_map(|node| &node.entrances);
    join_all(ports.map(|port| check_port(port, url))).await
}

async fn check_port(port: &EntranceFigures, url: Option<&PublicUrl>) -> Finding {
    let topic = match port.kind {
        EntranceKind::Ssh => Topic::Ssh,
        EntranceKind::Irc | EntranceKind::IrcTls => Topic::Irc,
    };
    let option = port.kind.option();
    let number = port.address.port();
    let state = format!(
        "{option} {}, {}",
        port.address,
        counted(port.sessions, "session")
    );
    let is_local = port.address.ip().is_loopback();
    if port.kind == EntranceKind::Irc && !is_local {
        let text =
            format!("{state}: it is not encrypted, so members on other machines cannot sign in");
        return Finding::warning(topic, text, "start the bridge with --irc-tls 0.0.0.0:6697");
    }
    let Some(url) = url.filter(|url| !url.is_local()) else {
        return Finding::ok(topic, state);
    };
    if is_local {
        // Bots usually connect by plain IRC on loopback.
        if port.kind == EntranceKind::Irc {
            return Finding::ok(topic, state);
        }
        let fix = format!("start the bridge with {option} 0.0.0.0:{number}");
        return Finding::warning(
            topic,
            format!("{state}: only that machine can connect"),
            fix,
        );
    }
    let address = format!("{}:{number}", url.host());
    let Err(reason) = probe_each(port.kind, &address).await else {
        return Finding::ok(topic, format!("{state}; {address} answers"));
    };
    let fix = format!(
        "pass TCP port {number} on to the bridge, and open it in the firewall: ufw allow {number}/tcp"
    );
    Finding::problem(topic, format!("{address}: {reason}"), fix)
}

async fn probe_each(kind: EntranceKind, address: &str) -> Result<(), String> {
    let (machines, _) = names::machines(address).await?;
    let probes = machines.iter().map(async |machine| {
        let probed = timeout(QUERY_TIMEOUT, probe(kind, machine.peer)).await;
        let reason = probed.unwrap_or(Err("no answer".to_owned())).err()?;
        Some(format!("{reason} (at {})", machine.peer.ip()))
    });
    let reasons = Vec::from_iter(join_all(probes).await.into_iter().flatten());
    reasons
        .is_empty()
        .then_some(())
        .ok_or_else(|| reasons.join("; "))
}

/// Connects, and for SSH makes sure that it is not the system's server that answers.
async fn probe(kind: EntranceKind, address: SocketAddr) -> Result<(), String> {
    let stream = dial::connect(address)
        .await
        .map_err(|error| error.to_string())?;
    if kind != EntranceKind::Ssh {
        return Ok(());
    }
    let mut banner = String::new();
    let mut reader = BufReader::new(stream.take(SSH_BANNER_BYTES_MAX));
    reader
        .read_line(&mut banner)
        .await
        .map_err(|error| error.to_string())?;
    if banner.starts_with("SSH-2.0-chat") {
        Ok(())
    } else {
        Err(format!("another server answers: {}", banner.trim_end()))
    }
}
