//! Waits for the services of a new machine, and says what the operator has yet to do.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use chat_common::host::host_name;
use chat_protocol::checkup::Checkup;
use chat_protocol::health::{AlarmKind, Presence};
use chat_protocol::public_url::PublicUrl;
use chat_protocol::text::clean;
use tokio::net::lookup_host;
use tokio::time::sleep;

use super::add::PROGRAM;
use crate::cli::connection::catch_up::{checkup, wait_for_local_node};
use crate::cli::process::exit_error::{ExitError, failure, print_notice, print_output};
use crate::cli::settings::bundle::Settings;

const POLL: Duration = Duration::from_millis(500);

/// The command gives up after this long without progress. The services go on trying.
const STALL_MAX: Duration = Duration::from_secs(180);

/// The node's service may restart this often while it catches up.
const RESTARTS_MAX: u32 = 3;

const REPORT_EVERY: Duration = Duration::from_secs(10);

/// Waits until the node has all that the others had when it met them. Unlike `chat status --wait`, it does not wait for
/// a dead machine, which this one may replace.
pub(super) async fn wait_for_node(data: &PathBuf) -> Result<(), ExitError> {
    let mut restarts = 0;
    let (name, stuck) = loop {
        let name = wait_for_link(data).await?;
        match wait_for_local_node(PROGRAM, data).await {
            Err(_) if restarts < RESTARTS_MAX => restarts += 1,
            waited => break (name, waited?),
        }
    };
    let alone = "the node has lost its connection to the others: `chat doctor` says why";
    let has_link = has_joined(&checkup(data).await?);
    match stuck.or((!has_link).then(|| alone.to_owned())) {
        None => print_output(&format!("the node {name} has caught up\n")).map(drop),
        Some(why) => Err(failure(format!("{why}. Then run this command again"))),
    }
}

/// Returns the node's name.
async fn wait_for_link(data: &PathBuf) -> Result<String, ExitError> {
    let began = Instant::now();
    let mut told_at = Instant::now();
    while began.elapsed() < STALL_MAX {
        if let Some(checkup) = checkup(data).await.ok().filter(has_joined) {
            return Ok(checkup.stats.node);
        }
        if told_at.elapsed() >= REPORT_EVERY {
            print_notice(PROGRAM, "the node is looking for the others");
            told_at = Instant::now();
        }
        sleep(POLL).await;
    }
    Err(failure(
        "the node does not catch up: `chat doctor` says why. Then run this command again",
    ))
}

/// Returns whether the node reaches another one, and lets people in.
fn has_joined(checkup: &Checkup) -> bool {
    let name = &checkup.stats.node;
    let mut nodes = checkup.health.nodes.iter();
    let mut alarms = checkup.health.alarms.iter();
    nodes.any(|node| node.name != *name && node.state == Presence::Up)
        && !alarms.any(|alarm| alarm.node == *name && alarm.kind.is_waiting())
}

/// Waits until the bridge is linked, and has its certificate if it orders one.
pub(super) async fn wait_for_bridge(
    data: &PathBuf,
    orders_certificate: bool,
) -> Result<(), ExitError> {
    let began = Instant::now();
    let host = host_name();
    while began.elapsed() < STALL_MAX {
        let health = checkup(data).await?.health;
        let mut bridges = health.bridges.iter();
        if let Some(bridge) =
            bridges.find(|bridge| bridge.host == host && bridge.state == Presence::Up)
        {
            let mut alarms = health
                .alarms
                .iter()
                .filter(|alarm| alarm.node == bridge.name);
            if let Some(alarm) = alarms.find(|alarm| alarm.kind == AlarmKind::CertificateNotRenewed)
            {
                return Err(failure(clean(
                    &format!("{}. The bridge tries again by itself", alarm.text),
                    false,
                )));
            }
            if !orders_certificate || bridge.certificate_expires.is_some() {
                return print_output(&clean(
                    &format!("the bridge {} is ready\n", bridge.name),
                    true,
                ))
                .map(drop);
            }
        }
        sleep(POLL).await;
    }
    Err(failure(
        "the bridge is not ready: journalctl -u chat-web says why",
    ))
}

pub(super) async fn print_what_is_left(settings: &Settings) -> Result<(), ExitError> {
    let web = |key| settings.get("web", key);
    let public_url = web("public-url").and_then(|url| url.parse::<PublicUrl>().ok());
    let shared = web("https")
        .map(str::to_owned)
        .or(public_url.map(|url| url.host().to_string()));
    let mut addresses = BTreeSet::new();
    if let Some(own) = web("own-name") {
        addresses.extend(
            lookup_host((own, 443))
                .await
                .into_iter()
                .flatten()
                .map(|address| address.ip().to_string()),
        );
    }
    let lacks_own_record = web("own-name").filter(|_| addresses.is_empty());
    let target = if addresses.is_empty() {
        "this machine's public address".to_owned()
    } else {
        Vec::from_iter(addresses).join(" and ")
    };
    let ports = |all: &[(Option<&str>, Option<&str>)]| {
        let used = all.iter().filter_map(|(set, usual)| set.or(*usual));
        let open = used.filter(|address| !chat_common::dial::is_loopback(address));
        Vec::from_iter(open.filter_map(|address| address.rsplit(':').next())).join(", ")
    };
    let https = web("https").map(|_| "0.0.0.0:443");
    let redirect = https
        .filter(|_| web("listen").is_none())
        .map(|_| "0.0.0.0:80");
    let public = ports(&[
        (web("listen"), https),
        (redirect, None),
        (web("ssh"), None),
        (web("irc-tls"), None),
    ]);
    let private = ports(&[
        (settings.get("node", "listen"), None),
        (settings.get("node", "peer"), None),
    ]);
    let mut text = "what is left to do:\n".to_owned();
    for (ports, to) in [
        (public, "everybody"),
        (private, "the chat's other machines only"),
    ] {
        if !ports.is_empty() {
            text += &format!("  in this machine's firewall, open TCP {ports} to {to}\n");
        }
    }
    for name in lacks_own_record.into_iter().chain(shared.as_deref()) {
        text += &format!("  add a DNS record: {name} → {target}\n");
    }
    print_output(&(text + "  type: chat doctor\n")).map(drop)
}
