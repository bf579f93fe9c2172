//! The text that `chat up` prints at its start: how to connect, and who gets in.

use std::fmt::Write as _;
use std::net::SocketAddr;

use chat_common::dial::dialable_address;
use chat_node::features::team::is_invite_only;
use chat_node::{Node, TrialControl};
use chat_protocol::bridge::entrances::EntranceKind;
use chat_protocol::public_url::PublicUrl;
use chat_web::Bridge;
use chat_web::acme::certified_hosts;

use crate::cli::process::how_to_run;
use crate::cli::programs::access_notice;
use crate::cli::programs::node::options::team::TeamArgs;
use crate::cli::programs::web::bridge_setup::entrance_addresses;
use crate::cli::programs::web::options::acme::AcmeArgs;

pub(super) struct Started<'a> {
    pub nodes: &'a [Node],
    pub bridge: Option<&'a Bridge>,
    pub public_url: Option<PublicUrl>,
    pub has_https: bool,
}

impl Started<'_> {
    pub fn connection_guide(&self) -> String {
        let nodes = self.nodes;
        let mut text = String::from("The chat is up.\n\n");
        if let Some(bridge) = self.bridge {
            text += &self.bridge_rows(bridge);
        }
        let usual = nodes
            .iter()
            .all(|node| node.listen.port() == 9001 || node.listen.port() == 9002);
        let mut options = String::new();
        let mut first = String::new();
        for node in nodes {
            if !usual {
                let _ = write!(options, " --node {}", node.listen);
            }
            if first.is_empty() {
                first = format!(" --node {}", node.listen);
            }
            let host = node.listen.ip();
            let port = node.listen.port();
            text += &row(&node.name, &format!("telnet {host} {port}"));
        }
        let option = if usual { "" } else { first.as_str() };
        let chat = how_to_run::chat_command();
        let tui = if chat == "chat" {
            "chat-tui".to_owned()
        } else {
            format!("{chat} tui")
        };
        text += &row("terminal", &format!("{tui}{options}"));
        let is_open = |node: &Node| !is_invite_only(node.shared());
        let script = if nodes.iter().all(is_open) {
            format!("df -h | {chat} send{option} --room ops -")
        } else {
            format!("{chat} app create NAME --room ops     # prints a token for {chat} send")
        };
        text += &row("scripts", &script);
        let peers = nodes.iter().filter_map(|node| Some(node.peer?.to_string()));
        let peers = Vec::from_iter(peers).join(", ");
        text += &row(
            "peer ports",
            &format!("{peers}, for connections between nodes"),
        );
        text += "\nCtrl-C stops it; all messages are kept.\n";
        text
    }

    /// Says who gets in, and how to become the owner.
    pub async fn access(&self, options: &TeamArgs) -> String {
        let Some(node) = self.nodes.first().map(Node::shared) else {
            return String::new();
        };
        if let Err(refusal) = node.wait_until_current().await {
            return format!("\nNot ready yet: {}\n", refusal.message);
        }
        let mut text = String::new();
        if let Some(warning) = access_notice::warning(node, options) {
            let _ = writeln!(text, "\n{warning}");
        }
        let public_url = self
            .public_url
            .clone()
            .or_else(|| self.bridge?.url().parse().ok());
        if TrialControl::is_running(node) {
            text += &access_notice::of_trial(node, public_url.as_ref()).await;
        }
        if options.team.is_some() || is_invite_only(node) {
            let of_team = access_notice::of_team(node, options, public_url.as_ref()).await;
            let _ = write!(text, "\n{of_team}");
        }
        text
    }

    /// Reminds an operator who has restarted the chat without its `--https`.
    pub fn forgotten_https(&self) -> String {
        if self.bridge.is_none() || self.has_https || self.public_url.is_some() {
            return String::new();
        }
        let hosts = AcmeArgs::folder().map(|folder| certified_hosts(&folder));
        let line = |host| {
            format!(
                "\nhttps://{host}/ has a certificate, but is served only with --https {host}.\n"
            )
        };
        hosts.into_iter().flatten().map(line).collect()
    }

    fn bridge_rows(&self, bridge: &Bridge) -> String {
        let public_url = self.public_url.as_ref();
        let mut text = row(
            "browser",
            &public_url.map_or_else(|| bridge.url(), ToString::to_string),
        );
        if public_url.is_some() || bridge.address.ip().is_unspecified() {
            text += &row("bridge", &format!("listens on {}", bridge.address));
        }
        for (kind, address) in entrance_addresses(bridge) {
            text += &row(kind.name(), &entrance_guide(kind, address, public_url));
        }
        text
    }
}

fn row(what: &str, how: &str) -> String {
    format!("  {what:<10} {how}\n")
}

/// Says how to reach a port for SSH or IRC: by the web app's host name, unless the port is for this machine only.
fn entrance_guide(
    kind: EntranceKind,
    address: SocketAddr,
    public_url: Option<&PublicUrl>,
) -> String {
    let public_url = public_url.filter(|_| !address.ip().is_loopback());
    let host = public_url.map(PublicUrl::host);
    let host = host.map_or_else(|| dialable_address(address).ip().to_string(), str::to_owned);
    match (kind, address.port()) {
        (EntranceKind::Ssh, 22) => format!("ssh {host}"),
        (EntranceKind::Ssh, port) => format!("ssh -p {port} {host}"),
        (EntranceKind::Irc | EntranceKind::IrcTls, port) => format!("{host}, port {port}"),
    }
}
