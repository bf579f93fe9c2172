//! The web bridge connects browsers to the nodes. It serves the web app, WebSockets and plain HTTP, and carries all
//! sessions over one link to a node.
//!
//! - `server` accepts connections, `tls` adds https, `router` has the routes, `origin_guard` checks origins.
//! - `acme` orders and renews the certificate of `--https`.
//! - `trusted_proxies` finds the client behind a proxy. `base_path` removes the proxy's path from requests.
//! - `ws`, `send` and `poll` are the three ways in which browsers and scripts exchange frames with the web
//!   bridge.
//! - `addresses` has the bridges' own names, and the former public addresses.
//! - `reporting` tells the nodes of this bridge and its alarms.
//! - `hooks` and `slack_api` serve apps, each request in an `app_session`.
//! - `files` passes uploads and downloads on to a node.
//! - `chat_gateway` has the sessions of all browsers, and the link to a node.
//!
//! The web bridge stores no messages and no users. It keeps only what it needs to reopen its sessions on another node.

mod ack;
pub mod acme;
mod addresses;
mod app;
mod app_session;
mod assets;
mod base_path;
mod body;
mod calendar;
pub mod config;
mod files;
mod health;
pub(crate) mod hooks;
mod http_error;
mod location_header;
mod metrics;
mod node_metrics;
mod one_shot_send;
mod origin_guard;
mod poll;
mod proxy_warnings;
mod reporting;
mod router;
mod seal;
mod send;
mod server;
pub mod signon;
mod slack_api;
mod tls;
mod trusted_proxies;
mod ws;

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use chat_common::dial;
use chat_common::spawn::SpawnBoxed;
use chat_gateway::entrance::Entrance;
use chat_gateway::link;
use chat_protocol::bridge::entrances::{EntranceFigures, EntranceKind};
use chat_protocol::public_url::PublicUrl;
use futures_util::future::BoxFuture;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use self::addresses::Addresses;
use self::app::App;
pub use self::base_path::{BadBasePath, BasePath};
pub use self::config::{BridgeOptions, Config, Tuning};
use self::origin_guard::OriginGuard;
pub use self::tls::{Tls, TlsError};

/// How long browsers have to receive the last frame when the web bridge stops.
const STOP_DEADLINE: Duration = Duration::from_secs(2);

/// How long the remaining connections may take to end after the web bridge has aborted them.
const ABORT_DEADLINE: Duration = Duration::from_secs(1);

/// A running bridge, which serves the web app and connects browsers to the nodes.
#[derive(Debug)]
pub struct Bridge {
    /// The address at which the web bridge listens.
    pub address: SocketAddr,
    app: Arc<App>,
    /// Ends the web bridge's connection to its node, and background tasks such as the search for other nodes. The token
    /// is cancelled only after the browsers have been told about the shutdown.
    stop_link: CancellationToken,
    /// The tasks that belong to no single browser, such as the one that keeps the link to a node.
    own_tasks: TaskTracker,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    Chat,
    /// A node's port for `/metrics` and `/health`.
    Metrics,
}

/// Why a web bridge did not start, as one line for the user.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// Another program listens at this address.
    #[error("port {} of {} is taken by another program; choose another with --listen", .0.port(), .0.ip())]
    PortTaken(SocketAddr),
    /// The system refuses the address for another reason.
    #[error("cannot listen on {address}: {error}; choose another address with --listen")]
    Listen {
        /// The configured address.
        address: SocketAddr,
        /// The system's error.
        error: io::Error,
    },
    /// This entry of `origins` is not a valid origin.
    #[error("{0:?} is not an origin; --origin takes a URL like https://chat.example:8443")]
    BadOrigin(String),
    /// The configuration names no node.
    #[error("there is no node to connect to; give one with --node HOST:PORT")]
    NoNode,
}

impl Bridge {
    /// Starts to listen and serve, even if no node can be reached.
    ///
    /// # Errors
    /// See [`StartError`]. After an error, no task keeps running.
    pub async fn start(config: Config) -> Result<Bridge, StartError> {
        Bridge::start_with(config, BridgeOptions::default()).await
    }

    /// Starts a web bridge with optional settings.
    ///
    /// # Errors
    /// See [`StartError`]. After an error, no task keeps running.
    pub async fn start_with(config: Config, options: BridgeOptions) -> Result<Bridge, StartError> {
        Bridge::launch(config, options, Purpose::Chat).await
    }

    /// Starts a server that serves only `/metrics` and `/health` for the configured nodes, without any access check.
    ///
    /// # Errors
    /// See [`StartError`]. After an error, no task keeps running.
    pub async fn start_figures(config: Config) -> Result<Bridge, StartError> {
        Bridge::launch(config, BridgeOptions::default(), Purpose::Metrics).await
    }

    // The caller's crate would compile an `async fn` again, with all the tasks that it starts.
    #[inline(never)]
    fn launch(
        config: Config,
        options: BridgeOptions,
        purpose: Purpose,
    ) -> BoxFuture<'static, Result<Bridge, StartError>> {
        Box::pin(Bridge::start_tasks(config, options, purpose))
    }

    async fn start_tasks(
        config: Config,
        options: BridgeOptions,
        purpose: Purpose,
    ) -> Result<Bridge, StartError> {
        if config.nodes.is_empty() {
            return Err(StartError::NoNode);
        }
        let listener = listen(config.listen).await?;
        let address = listener.local_addr().unwrap_or(config.listen);
        let https = config.tls.is_some();
        let mut origins = config.origins;
        origins.extend(options.own_origin.clone());
        let guard = OriginGuard::new(address, https, &origins);
        let guard = guard.map_err(StartError::BadOrigin)?;
        let learns = options.other_nodes.is_some();
        let addresses = Addresses::new(&config.secret, address, options.former_urls.clone());
        let mut app = App::new(&options, guard, addresses, &config.nodes, config.tls);
        app.file_keys = files::FileKeys::of(&config.secret);
        app.wrong_ack_tokens = Some(ack::WrongTokenLimit::new(&config.secret));
        app.slack_api = Some(slack_api::SlackApi::new(&config.secret));
        app.signon = options
            .signon
            .map(|settings| signon::SignOn::new(settings, &config.secret));
        if purpose == Purpose::Chat {
            app.cluster
                .introduce(address, options.own_origin, options.process);
        }
        let app = Arc::new(app);
        let stop_link = CancellationToken::new();
        let own_tasks = TaskTracker::new();
        let spawn = |task: BoxFuture<'static, ()>| {
            own_tasks.spawn_boxed(stop_link.clone().run_until_cancelled_owned(task));
        };
        let linked = Arc::clone(&app);
        spawn(Box::pin(async move {
            link::run(&linked.gateway, &config.secret).await;
        }));
        spawn(Box::pin(health::probe_all(Arc::clone(&app), learns)));
        spawn(Box::pin(reporting::run(Arc::clone(&app))));
        spawn(Box::pin(signon::watch_provider(Arc::clone(&app))));
        spawn(Box::pin(poll::sweep_expired(Arc::clone(&app))));
        if let Some(acme) = options.acme {
            spawn(Box::pin(acme.run(Arc::clone(&app), address)));
        }
        let router = match purpose {
            Purpose::Chat => router::router(Arc::clone(&app)),
            Purpose::Metrics => router::metrics_router(Arc::clone(&app)),
        };
        own_tasks.spawn_boxed(server::run(Arc::clone(&app), listener, router));
        tracing::info!(%address, https, "serving http");
        Ok(Bridge {
            address,
            app,
            stop_link,
            own_tasks,
        })
    }

    /// Returns the URL for a browser on this machine.
    pub fn url(&self) -> String {
        let is_https = self.app.tls.is_some();
        let scheme = if is_https { "https" } else { "http" };
        format!("{scheme}://{}", dial::dialable_address(self.address))
    }

    /// Tells the nodes the web app's public URL, so that terminals can show a link to the web app with each sign-in code and
    /// invitation.
    pub fn announce(&self, public_url: PublicUrl) {
        self.app.gateway.public_url.send_replace(Some(public_url));
        self.app.gateway.switchboard.output_ready.notify_one();
    }

    /// Subscribes to the list of node addresses that the web bridge discovers: see [`BridgeOptions::other_nodes`].
    pub fn cluster(&self) -> watch::Receiver<Vec<String>> {
        self.app.gateway.nodes.subscribe_cluster()
    }

    /// Tells the browsers that the web bridge is shutting down, waits until they have received the notice, and ends all
    /// tasks.
    pub async fn stop(self) {
        if let Some(api) = &self.app.slack_api {
            api.close_sockets().await;
        }
        reporting::say_goodbye(&self.app).await;
        self.app.stop.cancel();
        self.app.gateway.switchboard.end_all();
        self.app.tasks.close();
        if timeout(STOP_DEADLINE, self.app.tasks.wait()).await.is_err() {
            self.app.abort.cancel();
            if timeout(ABORT_DEADLINE, self.app.tasks.wait())
                .await
                .is_err()
            {
                tracing::warn!("some connections did not end in time");
            }
        }
        self.app.polls.clear();
        self.stop_link.cancel();
        self.own_tasks.close();
        if timeout(ABORT_DEADLINE, self.own_tasks.wait())
            .await
            .is_err()
        {
            tracing::warn!("the connection to the node did not close in time");
        }
    }

    /// Lets the server of another protocol use the bridge's link. It stops with the bridge.
    pub fn add_entrance(&self, kind: EntranceKind, address: SocketAddr) -> Arc<Entrance> {
        Arc::new(Entrance {
            gateway: Arc::clone(&self.app.gateway),
            stop: self.app.stop.clone(),
            abort: self.app.abort.clone(),
            tasks: self.app.tasks.clone(),
            open_per_address: self.app.open_per_address.clone(),
            port: self.app.gateway.ports.add(kind, address),
        })
    }

    /// Returns the ports for SSH and IRC, each with its number of sessions.
    pub fn entrances(&self) -> Vec<EntranceFigures> {
        self.app.gateway.ports.figures()
    }

    /// Adds an alarm to all later reports of the bridge.
    pub fn add_lasting_alarm(&self, alarm: chat_protocol::health::Alarm) {
        self.app.cluster.add_lasting_alarm(alarm);
    }
}

async fn listen(address: SocketAddr) -> Result<TcpListener, StartError> {
    TcpListener::bind(address)
        .await
        .map_err(|error| match error.kind() {
            io::ErrorKind::AddrInUse => StartError::PortTaken(address),
            _ => StartError::Listen { address, error },
        })
}
