//! Turns the options of `chat-web` and `chat up` into a running bridge.

use std::collections::BTreeMap;
use std::iter;
use std::net::SocketAddr;

use chat_protocol::bridge::entrances::EntranceKind;
use chat_protocol::bridge::handshake::Exposure;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::public_url::PublicUrl;
use chat_web::acme::{Acme, HostName};
use chat_web::{Bridge, BridgeOptions, Config, Tls};

use super::entrances::EntranceSetup;
use super::options::{BridgeArgs, Https, Reached};
use super::tls;
use crate::cli::process::exit_error::{ExitError, failure, usage_error};
use crate::cli::process::port_check::{PortRequest, Service};
use crate::cli::process::process_id;

/// The checked options of a bridge. Making it opens no port and contacts nobody.
pub(crate) struct BridgeSetup {
    /// Where browsers connect.
    listen: SocketAddr,
    /// With the public address that is in effect.
    pub reached: Reached,
    pub tls: Option<Tls>,
    options: BridgeOptions,
    entrances: Vec<EntranceSetup>,
}

impl BridgeSetup {
    pub fn check(
        listen: SocketAddr,
        reached: &Reached,
        https: &Https,
        args: &BridgeArgs,
        stays_open: bool,
        secret: &Secret,
    ) -> Result<BridgeSetup, ExitError> {
        let mut reached = reached.clone();
        let settings = args.acme.settings()?;
        if let Some(url) = settings.as_ref().map(|settings| settings.host.url()) {
            reached.origin.push(url.origin());
            reached.public_url.get_or_insert_with(|| url.clone());
        }
        let own_origin = args.own_origin(reached.public_url.as_ref())?;
        let former_urls = args.former_urls(reached.public_url.as_ref(), own_origin.as_deref())?;
        let (acme, tls) = match settings {
            None => (None, tls::load_certificate(https)?),
            Some(mut settings) => {
                let own = own_origin
                    .iter()
                    .map(|origin| host_of("--own-name", origin));
                let former = former_urls.iter().map(PublicUrl::origin);
                let former = former.filter(|origin| origin.starts_with("https:"));
                let former = former.map(|origin| host_of("--former-url", &origin));
                settings.other_hosts = own.chain(former).collect::<Result<_, _>>()?;
                let (acme, tls) = Acme::open(settings);
                (Some(acme), Some(tls))
            }
        };
        let entrances = EntranceSetup::check_all(args, &reached, tls.as_ref(), secret)?;
        let signon = args.signon.settings(&reached)?;
        let mut listeners = entrances
            .iter()
            .map(|entrance| entrance.address)
            .chain([listen]);
        let is_public = listeners.any(|address| !address.ip().is_loopback())
            || reached
                .public_url
                .as_ref()
                .is_some_and(|url| !url.is_local())
            || tls.is_some()
            || signon.is_some();
        let options = BridgeOptions {
            trusted_proxies: reached.trusted_proxy.clone(),
            base_path: reached.base_path.clone(),
            acme,
            own_origin,
            former_urls,
            encrypted_networks: args.encrypted_network.clone(),
            process: process_id(),
            signon,
            exposure: Exposure {
                is_public,
                stays_open,
            },
            ssh_host_key: entrances.iter().find_map(EntranceSetup::ssh_host_key),
            ..BridgeOptions::default()
        };
        Ok(BridgeSetup {
            listen,
            reached,
            tls,
            options,
            entrances,
        })
    }

    /// Returns all ports that the bridge needs. `option` sets the one for browsers.
    pub fn port_requests(&self, option: &'static str) -> Vec<PortRequest> {
        let browsers = PortRequest {
            address: self.listen,
            option,
            service: Service::Browsers,
        };
        let others = self.entrances.iter().map(EntranceSetup::port_request);
        iter::once(browsers).chain(others).collect()
    }

    /// Returns whether the bridge is meant for other machines.
    pub fn is_public(&self) -> bool {
        self.options.exposure.is_public
    }

    /// Starts the bridge. `other_nodes` is as in [`BridgeOptions`].
    pub async fn start(
        self,
        nodes: Vec<String>,
        other_nodes: Option<Vec<String>>,
        secret: Secret,
    ) -> Result<Bridge, ExitError> {
        let config = Config {
            listen: self.listen,
            nodes,
            origins: self.reached.origins(),
            secret,
            tls: self.tls,
        };
        let options = BridgeOptions {
            other_nodes,
            ..self.options
        };
        let bridge = Bridge::start_with(config, options).await;
        let bridge = bridge.map_err(failure)?;
        self.reached.announce(&bridge);
        for entrance in self.entrances {
            if let Err(error) = entrance.start(&bridge).await {
                bridge.stop().await;
                return Err(error);
            }
        }
        Ok(bridge)
    }
}

fn host_of(option: &str, origin: &str) -> Result<HostName, ExitError> {
    let wrong = |error: &dyn std::fmt::Display| usage_error(format!("{option} {origin}: {error}"));
    let url: PublicUrl = origin.parse().map_err(|error| wrong(&error))?;
    url.host()
        .to_string()
        .parse()
        .map_err(|error| wrong(&error))
}

/// Returns where a running bridge listens for SSH and IRC.
pub(crate) fn entrance_addresses(bridge: &Bridge) -> BTreeMap<EntranceKind, SocketAddr> {
    let ports = bridge.entrances().into_iter();
    ports.map(|port| (port.kind, port.address)).collect()
}
