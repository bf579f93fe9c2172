//! `chat machine export`: prints what a new machine needs.

use std::io::IsTerminal;
use std::net::{IpAddr, SocketAddr};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chat_common::dial::is_loopback;
use chat_protocol::health::{Health, Presence};
use serde::{Deserialize, Serialize};

use crate::cli::connection::control_client::ControlClient;
use crate::cli::local_nodes;
use crate::cli::local_nodes::service::Service;
use crate::cli::output::private_output::keep_output_private;
use crate::cli::process::exit_error::{
    ExitError, failure, print_notice, print_output, usage_error,
};
use crate::cli::settings::bundle::{SettingsBundle, SettingsSource};
use crate::cli::settings::{dirs, secret};

#[derive(Serialize, Deserialize)]
pub(super) struct Export {
    /// In Base64.
    pub secret: String,
    pub settings: SettingsBundle,
    /// The names of the nodes that are up.
    pub nodes: Vec<String>,
    /// For each of them, the addresses at which it may take links, the likeliest first.
    pub peers: Vec<Vec<String>>,
    /// The own origin of each bridge that is up, with the host name of its machine.
    pub own_origins: Vec<(String, String)>,
}

pub(super) async fn run() -> Result<(), ExitError> {
    if std::io::stdout().is_terminal() {
        return Err(usage_error(
            "this prints the chat's secret. On the new machine, run: ssh THIS-MACHINE chat machine export | chat machine add -",
        ));
    }
    keep_output_private();
    let service = Service::read()?;
    let checkup = ControlClient::connect(Some(&service.data))
        .await?
        .checkup()
        .await?;
    let secret = secret::find(Some(&service.secret_file), None)?;
    if local_nodes::saved_cluster(&service.data).is_some_and(|saved| saved != secret.fingerprint())
    {
        return Err(failure(
            "the node runs with another secret than its file has now: systemctl restart chat-node chat-web",
        ));
    }
    if service
        .settings
        .get("node", "listen")
        .is_none_or(is_loopback)
    {
        let notice = "bridges cannot move to another machine's node: set listen = \"0.0.0.0:9001\" under [node], on all machines";
        print_notice("chat machine export", notice);
    }
    let source = SettingsSource {
        file: Some(dirs::SERVICE_CONFIG.into()),
        ..SettingsSource::default()
    };
    let settings = source.bundle(true).map_err(failure)?;
    if let Some(unread) = settings.unread.first() {
        return Err(failure(unread));
    }
    let Health {
        mut nodes, bridges, ..
    } = checkup.health;
    let bridges = bridges
        .into_iter()
        .filter(|bridge| bridge.state == Presence::Up);
    nodes.retain(|node| node.state == Presence::Up);
    let mut peers = Vec::new();
    if let Some(own) = checkup.peer.and_then(|address| address.parse().ok()) {
        peers.push(own_addresses(own)?);
        let others = nodes.iter().filter(|node| node.name != checkup.stats.node);
        peers.extend(others.map(|node| vec![node.peer_address.clone()]));
    }
    let export = Export {
        secret: STANDARD.encode(secret.as_bytes()),
        settings,
        nodes: nodes.into_iter().map(|node| node.name).collect(),
        peers,
        own_origins: Vec::from_iter(
            bridges.filter_map(|bridge| Some((bridge.own_origin?, bridge.host))),
        ),
    };
    print_output(&(serde_json::to_string(&export).map_err(failure)? + "\n")).map(drop)
}

/// Begins with the address at which ssh has reached this machine.
fn own_addresses(listen: SocketAddr) -> Result<Vec<String>, ExitError> {
    if listen.ip().is_loopback() {
        let config = dirs::SERVICE_CONFIG;
        return Err(failure(format!(
            "only this machine reaches its node: set peer = \"0.0.0.0:9999\" in {config}, and restart chat-node"
        )));
    }
    if !listen.ip().is_unspecified() {
        return Ok(vec![listen.to_string()]);
    }
    let ssh = std::env::var("SSH_CONNECTION").unwrap_or_default();
    let by_ssh = ssh
        .split(' ')
        .nth(2)
        .and_then(|address| address.parse().ok());
    let interfaces = nix::ifaddrs::getifaddrs()
        .map_err(failure)?
        .filter_map(|interface| {
            let address = interface.address?;
            let four = address
                .as_sockaddr_in()
                .map(|socket| IpAddr::V4(socket.ip()));
            let six = address.as_sockaddr_in6().map(|socket| socket.ip());
            four.or(six.filter(|ip| !ip.is_unicast_link_local()).map(IpAddr::V6))
        });
    let usable = by_ssh.into_iter().chain(interfaces);
    let usable =
        usable.filter(|ip: &IpAddr| !ip.is_loopback() && (ip.is_ipv4() || listen.is_ipv6()));
    Ok(usable
        .map(|ip| SocketAddr::new(ip, listen.port()).to_string())
        .collect())
}
