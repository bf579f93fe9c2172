//! The configuration of a web bridge.

use std::net::SocketAddr;
use std::time::Duration;

use chat_common::listen::VANISHED_AFTER;
use chat_common::timers::Timer;
use chat_protocol::bridge::handshake::Exposure;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::public_url::PublicUrl;
use ipnet::IpNet;

use super::acme::Acme;
use super::base_path::BasePath;
use super::signon;
use super::tls::Tls;

/// The required settings of a web bridge. The programs build them from command-line options, environment variables
/// and files such as the secret file.
#[derive(Clone, Debug)]
pub struct Config {
    /// The address on which the web bridge listens for browsers. Port 0 means any free port.
    pub listen: SocketAddr,
    /// The addresses (`host:port`) at which the cluster's nodes accept clients. The web bridge uses the first one that
    /// it can reach.
    pub nodes: Vec<String>,
    /// Origins of other pages (`https://chat.example`) that may use the web bridge. The web bridge also accepts their
    /// host names in `Host`.
    pub origins: Vec<String>,
    /// The cluster's secret. With it, the web bridge proves to the nodes that it belongs to their cluster.
    pub secret: Secret,
    /// The certificate. If it is set, the web bridge speaks only https.
    pub tls: Option<Tls>,
}

/// The optional settings of a web bridge, beside its [`Config`].
#[derive(Debug, Default)]
pub struct BridgeOptions {
    /// Proxies whose `X-Forwarded-For` and `Forwarded` headers are trusted.
    pub trusted_proxies: Vec<IpNet>,
    /// The path prefix under which a proxy serves the web app. Set only if the proxy does not strip the prefix from
    /// requests.
    pub base_path: Option<BasePath>,
    /// The node addresses that the web bridge discovered in earlier runs. `Some`, even if empty, turns on the discovery
    /// of the cluster's other nodes. With `None`, the web bridge uses only [`Config::nodes`].
    pub other_nodes: Option<Vec<String>>,
    pub tuning: Tuning,
    /// Orders the certificates of [`Config::tls`].
    pub acme: Option<Acme>,
    pub signon: Option<signon::Settings>,
    /// The public key of the SSH server, for `GET /ssh-key`.
    pub ssh_host_key: Option<String>,
    /// The origin under which only this bridge answers.
    pub own_origin: Option<String>,
    /// Where people opened the web app before its public address was changed.
    pub former_urls: Vec<PublicUrl>,
    /// Clients with these addresses count as secure over plain http.
    pub encrypted_networks: Vec<IpNet>,
    /// The same for the nodes that run in this process.
    pub process: Option<u64>,
    pub exposure: Exposure,
}

const POLL_SESSION_IDLE: Timer = Timer("web-poll-session-idle", Duration::from_secs(60));
const PING_EVERY: Timer = Timer("web-ping-every", Duration::from_secs(30));
const HELLO: Timer = Timer("web-hello", Duration::from_secs(30));
const BODY: Timer = Timer("web-body", Duration::from_secs(10));
const HANDSHAKE: Timer = Timer("web-handshake", Duration::from_secs(10));
const VANISHED: Timer = Timer("web-vanished", VANISHED_AFTER);
const FIRST_REQUEST: Timer = Timer("web-first-request", Duration::from_secs(10));
const IDLE: Timer = Timer("web-idle", Duration::from_secs(150));

/// Timeouts that the operator cannot configure. Tests shorten them.
#[derive(Clone, Copy, Debug)]
pub struct Tuning {
    /// How long a poll session lasts after its last `GET /poll`. Clients without a WebSocket use such sessions.
    pub poll_session_idle: Duration,
    /// How often a browser gets a ping, so that no proxy or router drops an idle connection.
    pub ping_every: Duration,
    /// How long a browser may take after connecting to send `user_join`, the frame that signs in.
    pub hello: Duration,
    /// How long the body of a request may take to arrive.
    pub body: Duration,
    /// How long the TLS handshake of a connection may take.
    pub handshake: Duration,
    /// How long a browser's machine may stay silent, even to TCP keepalives, before its connection is dropped.
    pub vanished_after: Duration,
    /// How long a client may take after connecting to send its first request.
    pub first_request: Duration,
    /// How long a connection may be idle between two requests. Proxies reuse idle connections, nginx for 60 s and Caddy
    /// for 120 s. If the web bridge closed a connection earlier, a request that the proxy sends on it could be lost.
    pub idle: Duration,
}

impl Default for Tuning {
    fn default() -> Tuning {
        Tuning {
            poll_session_idle: POLL_SESSION_IDLE.get(),
            ping_every: PING_EVERY.get(),
            hello: HELLO.get(),
            body: BODY.get(),
            handshake: HANDSHAKE.get(),
            vanished_after: VANISHED.get(),
            first_request: FIRST_REQUEST.get(),
            idle: IDLE.get(),
        }
    }
}

/// The addresses of the nodes that `chat up` starts by default.
pub const NODES_DEFAULT: [&str; 2] = ["127.0.0.1:9001", "127.0.0.1:9002"];
