//! The options of `chat-web`, and the https options that `chat up` shares.

#![allow(rustdoc::bare_urls, reason = "the comments are the help texts")]

pub(crate) mod acme;
mod irc;
pub(crate) mod signon;
mod ssh;

use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

use chat_protocol::public_url::PublicUrl;
use chat_web::acme::HostName;
use chat_web::{BasePath, Bridge};
use clap::{Args, Parser};
use ipnet::IpNet;

use self::acme::AcmeArgs;
use self::irc::IrcArgs;
use self::signon::SignOnArgs;
use self::ssh::SshArgs;
use crate::cli::process::exit_error::{ExitError, usage_error};
use crate::cli::settings::shared_options::{Common, Ready};
use crate::cli::settings::value_parsers::{address, listen_address, origin};

/// The bridge from browsers and HTTP to the nodes.
#[derive(Debug, Parser)]
#[command(name = "chat-web", version)]
#[command(
    after_help = "The cluster's secret is $CHAT_SECRET_KEY or --secret-file; it is generated if all addresses are loopback.\nExit codes: 0 done, 1 failed, 2 wrong usage."
)]
pub struct Web {
    /// Where browsers connect
    #[arg(long, value_name = "ADDR:PORT", value_parser = listen_address, default_value = "127.0.0.1:8080")]
    pub listen: SocketAddr,
    /// A node's address; repeatable [default: 127.0.0.1:9001 and 9002]
    #[arg(long, value_name = "ADDR:PORT", value_delimiter = ',', value_parser = address)]
    pub node: Vec<String>,
    #[command(flatten)]
    pub reached: Reached,
    #[command(flatten)]
    pub https: Https,
    /// File with the cluster's secret, 32 bytes or more
    #[arg(long, value_name = "FILE")]
    pub secret_file: Option<PathBuf>,
    /// Check the options, configuration file, secret and certificate, then exit
    #[arg(long)]
    pub check_config: bool,
    #[command(flatten)]
    pub ready: Ready,
    #[command(flatten)]
    pub common: Common,
    #[command(flatten)]
    pub bridge: BridgeArgs,
    /// Let everybody in who can reach the chat, without an invitation or a password. Otherwise a chat that other machines can reach is invite-only. This does not reopen an invite-only chat
    #[arg(long)]
    pub open: bool,
}

/// The bridge's other names, and its servers for certificates, single sign-on, SSH and IRC.
#[derive(Debug, Args)]
pub(crate) struct BridgeArgs {
    /// A host name that leads to this machine alone, such as b.chat.example.org; browsers fail over to it when another machine is down. Give a URL if its scheme or port differs from the public address
    #[arg(long, value_name = "HOST", value_parser = own_name)]
    pub own_name: Option<String>,
    /// A public address that the chat had before; browsers are redirected from there, and webhooks there keep working;
    /// repeatable
    #[arg(long, value_name = "URL", value_delimiter = ',')]
    pub former_url: Vec<PublicUrl>,
    /// A network that is already encrypted, such as a VPN's 100.64.0.0/10; its clients may send passwords and tokens over
    /// plain http. Never name a network from which a router or Docker forwards other clients (NAT); repeatable
    #[arg(long, value_name = "NETWORK", value_delimiter = ',', value_parser = encrypted_network)]
    pub encrypted_network: Vec<IpNet>,
    #[command(flatten)]
    pub acme: AcmeArgs,
    #[command(flatten)]
    pub signon: SignOnArgs,
    #[command(flatten)]
    pub ssh: SshArgs,
    #[command(flatten)]
    pub irc: IrcArgs,
}

/// The host names, proxies and path through which people reach the web app.
#[derive(Clone, Debug, Args)]
pub struct Reached {
    /// An origin, such as https://chat.example, of the web app or of another site that may use the bridge; repeatable
    #[arg(long, value_name = "URL", value_delimiter = ',', value_parser = origin)]
    pub origin: Vec<String>,
    /// A proxy whose X-Forwarded-For and Forwarded headers are trusted, or a network of them such as 10.0.0.0/8;
    /// repeatable
    #[arg(long, value_name = "ADDRESS", value_delimiter = ',', value_parser = network)]
    pub trusted_proxy: Vec<IpNet>,
    /// The path below which a proxy serves the web app, such as /chat/; needed if the proxy does not strip this prefix
    #[arg(long, value_name = "PATH")]
    pub base_path: Option<BasePath>,
    /// The URL at which people open the web app, such as https://chat.example/, so that terminal clients can show links to
    /// it; also counts as an --origin
    #[arg(long, value_name = "URL")]
    pub public_url: Option<PublicUrl>,
}

impl Reached {
    /// Returns the origins of the web pages that may use the bridge. The bridge's own web app is one of them.
    pub fn origins(&self) -> Vec<String> {
        let own = self.public_url.as_ref().map(PublicUrl::origin);
        self.origin.iter().cloned().chain(own).collect()
    }

    /// Sends the `--public-url` to the nodes, if that option is set.
    pub fn announce(&self, bridge: &Bridge) {
        if let Some(url) = &self.public_url {
            bridge.announce(url.clone());
        }
    }
}

impl BridgeArgs {
    /// Returns the origin of `--own-name`.
    pub(crate) fn own_origin(
        &self,
        public_url: Option<&PublicUrl>,
    ) -> Result<Option<String>, ExitError> {
        let Some(name) = &self.own_name else {
            return Ok(None);
        };
        let public_url = public_url.ok_or_else(|| {
            usage_error("--own-name needs the shared name too: give --https or --public-url")
        })?;
        let shared = public_url.origin();
        let host = public_url.host().to_string();
        let own = if name.contains("://") {
            name.clone()
        } else {
            shared.replacen(&format!("://{host}"), &format!("://{name}"), 1)
        };
        if own == shared {
            return Err(usage_error(format!(
                "--own-name {name} is the name that all machines share: give another"
            )));
        }
        if shared.starts_with("https:") && !own.starts_with("https:") {
            return Err(usage_error(format!(
                "--own-name {name}: a web app on https cannot use http"
            )));
        }
        Ok(Some(own))
    }

    /// Returns the addresses of `--former-url`. `own` is the origin of `--own-name`.
    pub(crate) fn former_urls(
        &self,
        public_url: Option<&PublicUrl>,
        own: Option<&str>,
    ) -> Result<Vec<PublicUrl>, ExitError> {
        let host_and_port = |origin: &str| origin.rsplit('/').next().map(str::to_owned);
        for former in &self.former_url {
            let message = "--former-url needs the new address too: give --https or --public-url";
            let public_url = public_url.ok_or_else(|| usage_error(message))?.origin();
            let mut used = own.into_iter().chain([public_url.as_str()]);
            if used.any(|origin| host_and_port(origin) == host_and_port(&former.origin())) {
                return Err(usage_error(format!(
                    "--former-url {former}: the chat still has this host name and port; leave the option out"
                )));
            }
        }
        Ok(self.former_url.clone())
    }
}

fn own_name(text: &str) -> Result<String, String> {
    if text.contains("://") {
        text.parse()
            .map(|url: PublicUrl| url.origin())
            .map_err(|error| error.to_string())
    } else {
        text.parse()
            .map(|name: HostName| name.to_string())
            .map_err(|error| error.to_string())
    }
}

/// Parses an IP address, or a network such as `10.0.0.0/8`.
fn network(text: &str) -> Result<IpNet, String> {
    let address = text.parse::<IpAddr>().map(|address| address.to_canonical());
    let network = address.map(IpNet::from).or_else(|_| text.parse::<IpNet>());
    network.map_err(|_| {
        "expected an IP address such as 127.0.0.1, or a network such as 10.0.0.0/8".to_owned()
    })
}

pub(crate) fn encrypted_network(text: &str) -> Result<IpNet, String> {
    let named = Some(network(text)?).filter(|network| network.prefix_len() > 0);
    named
        .ok_or_else(|| "that is the whole internet: name only the addresses of your VPN".to_owned())
}

/// The certificate and key for https.
#[derive(Debug, Args)]
pub struct Https {
    /// Certificate in PEM, with its chain: turns on https for browsers; reloaded on SIGHUP
    #[arg(long, value_name = "FILE")]
    pub tls_cert: Option<PathBuf>,
    /// The certificate's private key in PEM
    #[arg(long, value_name = "FILE")]
    pub tls_key: Option<PathBuf>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_proxy_is_an_address_or_a_network() {
        for (text, holds) in [
            ("127.0.0.1", "127.0.0.1"),
            ("::1", "::1"),
            ("::ffff:10.0.0.1", "10.0.0.1"),
            ("10.0.0.0/8", "10.255.0.1"),
            ("10.1.2.3/8", "10.255.0.1"),
            ("fd00::/8", "fd12::1"),
        ] {
            let address: IpAddr = holds.parse().unwrap();
            assert!(network(text).unwrap().contains(&address), "{text}");
        }
        for bad in ["", "localhost", "10.0.0.0/33", "10.0.0", "10.0.0.1:80"] {
            assert!(network(bad).is_err(), "{bad}");
        }
    }
}
