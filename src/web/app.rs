//! The state of the web bridge that all HTTP requests share.

use std::net::IpAddr;
use std::sync::Arc;

use axum::http::{HeaderMap, header};
use chat_common::listen::Counts;
use chat_gateway::Gateway;
use chat_gateway::nodes::Nodes;
use chat_protocol::ErrorCode;
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::ack::WrongTokenLimit;
use super::addresses::Addresses;
use super::assets::Assets;
use super::base_path::BasePath;
use super::config::{BridgeOptions, Tuning};
use super::files::FileKeys;
use super::health::Health;
use super::hooks::HookState;
use super::http_error::HttpError;
use super::metrics::HttpCounters;
use super::one_shot_send::OneShotUsers;
use super::origin_guard::OriginGuard;
use super::poll::PollSessions;
use super::proxy_warnings::ProxyWarnings;
use super::reporting::ClusterWatch;
use super::signon::SignOn;
use super::slack_api::SlackApi;
use super::tls::Tls;
use super::trusted_proxies::{AddressSource, Caller, TrustedProxies};

/// The shared state of the web bridge.
#[derive(Debug)]
pub struct App {
    pub tuning: Tuning,
    pub gateway: Arc<Gateway>,
    pub guard: OriginGuard,
    pub addresses: Addresses,
    /// The certificate, if the web bridge speaks https.
    pub tls: Option<Tls>,
    pub file_keys: Option<FileKeys>,
    pub wrong_ack_tokens: Option<WrongTokenLimit>,
    pub calendar_turns: Arc<Semaphore>,
    pub signon: Option<SignOn>,
    pub slack_api: Option<SlackApi>,
    pub ssh_host_key: Option<String>,
    pub proxies: TrustedProxies,
    pub encrypted_networks: Vec<ipnet::IpNet>,
    pub base_path: Option<BasePath>,
    /// The number of open connections per client IP address, for the per-address limit. For a client behind a trusted
    /// proxy, it counts open requests instead.
    pub open_per_address: Counts,
    pub proxy_warnings: ProxyWarnings,
    pub assets: Assets,
    pub polls: PollSessions,
    pub one_shot_users: OneShotUsers,
    pub hooks: HookState,
    pub health: Health,
    pub cluster: ClusterWatch,
    pub counts: HttpCounters,
    /// Cancelled when the web bridge begins to stop. It then accepts no more connections, and answers waiting polls at
    /// once.
    pub stop: CancellationToken,
    /// Cancelled when the time for an orderly stop is over. The remaining connections then end at once.
    pub abort: CancellationToken,
    /// Connections and WebSockets that are still open.
    pub tasks: TaskTracker,
}

impl App {
    /// Creates the state at the start of the web bridge, when it has no sessions and has not reached any node yet.
    pub fn new(
        options: &BridgeOptions,
        guard: OriginGuard,
        addresses: Addresses,
        nodes: &[String],
        tls: Option<Tls>,
    ) -> App {
        let tuning = options.tuning;
        let other_nodes = options.other_nodes.clone().unwrap_or_default();
        let mut gateway = Gateway::new(Nodes::new(nodes, other_nodes));
        gateway.exposure = options.exposure;
        gateway.certificate = tls.clone().map(|tls| Arc::new(tls) as _);
        App {
            tuning,
            gateway: Arc::new(gateway),
            guard,
            addresses,
            tls,
            file_keys: None,
            wrong_ack_tokens: None,
            calendar_turns: Arc::new(Semaphore::new(super::calendar::ASKS_MAX)),
            signon: None,
            slack_api: None,
            ssh_host_key: options.ssh_host_key.clone(),
            proxies: TrustedProxies::new(options.trusted_proxies.clone()),
            encrypted_networks: options.encrypted_networks.clone(),
            base_path: options.base_path.clone(),
            open_per_address: Counts::default(),
            proxy_warnings: ProxyWarnings::default(),
            assets: Assets::load(),
            polls: PollSessions::new(tuning.poll_session_idle),
            one_shot_users: Default::default(),
            hooks: Default::default(),
            health: Health::new(nodes),
            cluster: ClusterWatch::default(),
            counts: Default::default(),
            stop: CancellationToken::new(),
            abort: CancellationToken::new(),
            tasks: TaskTracker::new(),
        }
    }

    /// Returns whether the caller may send passwords and tokens. A proxy's address says nothing about its clients' network.
    pub fn is_secure(&self, caller: &Caller) -> bool {
        caller.is_secure(self.tls.is_some())
            || (caller.is_first_hop
                && self
                    .encrypted_networks
                    .iter()
                    .any(|network| network.contains(&caller.address)))
    }

    /// Returns the address of the proxy through which the caller seems to come, if the operator has not named it.
    pub fn untrusted_proxy(&self, caller: &Caller) -> Option<IpAddr> {
        Some(caller.address).filter(|address| {
            caller.address_source == AddressSource::Unknown && !self.proxies.trusts(*address)
        })
    }

    /// Call it before an app's token goes to a node. The node would reject it too, but cannot name the proxy.
    pub fn check_proxy(&self, caller: &Caller) -> Result<(), HttpError> {
        let Some(proxy) = self
            .untrusted_proxy(caller)
            .filter(|_| !self.is_secure(caller))
        else {
            return Ok(());
        };
        self.proxy_warnings.rejected_token(proxy);
        let message = format!(
            "this request has come through a proxy at {proxy}, so it counts as not encrypted: use https, and if that proxy is \
             the chat's, start the bridge with --trusted-proxy {proxy}"
        );
        Err(HttpError::new(ErrorCode::Forbidden, message))
    }

    /// Returns the address of the web app, as far as a request shows it. It ends with a slash.
    pub fn web_url_of(&self, caller: &Caller, headers: &HeaderMap) -> Option<String> {
        let host = headers.get(header::HOST)?.to_str().ok()?;
        let is_https = caller.from_https_page || caller.is_https.unwrap_or(self.tls.is_some());
        let scheme = if is_https { "https" } else { "http" };
        let path = self
            .base_path
            .as_ref()
            .map(ToString::to_string)
            .unwrap_or_default();
        Some(format!("{scheme}://{host}{}/", path.trim_end_matches('/')))
    }
}
