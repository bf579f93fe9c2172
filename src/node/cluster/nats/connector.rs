//! Opens the connection to NATS. The library gives up at the first server that refuses the login, so the node asks each
//! server by itself, and then tells the library which one to take.

use std::future::ready;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_nats::{
    AuthError, Client, ConnectErrorKind, ConnectOptions, ReconnectToServer, Server, ServerAddr,
};
use chat_common::authorities;
use chat_common::dial::explain_certificate;
use chat_common::lock::lock;
use futures_util::future::join_all;
use tokio::time::timeout;

use super::connection_log::ConnectionLog;
use super::credentials::NatsCredentials;
use super::packet_probe::passes_large_packets;
use super::server::NatsServer;
use super::subjects;

/// The oldest server that the node accepts. It is the one in Debian 12, with which the tests run.
const SERVER_VERSION_MIN: (i64, i64, i64) = (2, 9, 0);

/// The least `max_payload` that a server must allow, which is the default of NATS.
const PAYLOAD_BYTES_MIN: usize = 1024 * 1024;

/// Time that a server has to accept a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// Time for a trial connection, with the search for the server's addresses.
const TRIAL_TIMEOUT: Duration = Duration::from_secs(3);

/// Interval at which the library pings the server. It changes to another server after two pings without an answer.
const PING_INTERVAL: Duration = Duration::from_secs(1);

/// Pause before each attempt to connect, from the second one on.
const RECONNECT_PAUSE: Duration = Duration::from_millis(200);

/// Maximum messages of a subscription that wait for the node. The library drops further ones.
const SUBSCRIPTION_MESSAGES_MAX: usize = 4096;

/// Maximum messages that wait for the socket. At this limit, publishing waits.
const PUBLISHED_MESSAGES_MAX: usize = 256;

/// The reason of a server that does not accept the login.
const WRONG_LOGIN: &str = "authorization violation";

pub struct Connector {
    addresses: Vec<ServerAddr>,
    node: String,
    credentials: Option<NatsCredentials>,
    /// The server for the library's next attempt. Otherwise it takes one of those that have failed least.
    next: Arc<Mutex<Option<ServerAddr>>>,
}

/// Why the node cannot use a server.
struct Failure {
    server: String,
    reason: String,
    /// False if only a change of settings helps.
    is_temporary: bool,
}

impl Connector {
    /// # Errors
    /// If the servers have different logins.
    pub fn new(servers: &[NatsServer], node: &str) -> Result<Connector, String> {
        let parse = |server: &NatsServer| server.to_string().parse::<ServerAddr>();
        let addresses: Result<Vec<_>, _> = servers.iter().map(parse).collect();
        let mut given = servers
            .iter()
            .filter_map(|server| server.credentials.as_ref());
        let credentials = given.next();
        if given.any(|other| Some(other) != credentials) {
            return Err("--nats: all servers must have the same user and password".into());
        }
        Ok(Connector {
            addresses: addresses.map_err(|error| format!("--nats: {error}"))?,
            node: node.to_owned(),
            credentials: credentials.cloned(),
            next: Arc::default(),
        })
    }

    /// Connects to a server that accepts this node. If there is none at the moment, keeps trying in the background,
    /// because a node must serve its clients while NATS is down.
    ///
    /// # Errors
    /// If every server refuses the login, is too old, or has no TLS or no certificate for its `tls://` URL.
    pub async fn connect(&self, log: &Arc<ConnectionLog>) -> Result<Client, String> {
        let failures = self.choose_server().await;
        let has_server = failures.len() < self.addresses.len();
        if !has_server && !failures.iter().any(|failure| failure.is_temporary) {
            let mut line = format!("--nats {}", describe(&failures));
            if failures.iter().any(|failure| failure.reason == WRONG_LOGIN) {
                line += &format!(". {}", self.refused_login());
            }
            return Err(line);
        }
        if has_server {
            if !failures.is_empty() {
                tracing::warn!(
                    "the node takes another NATS server than {}",
                    describe(&failures)
                );
            }
            if let Ok(client) = self
                .lasting_options(log)
                .connect(self.addresses.clone())
                .await
            {
                return Ok(client);
            }
        } else {
            tracing::warn!(
                "no connection to NATS; the node starts alone and keeps trying {}",
                describe(&failures)
            );
        }
        log.begin_outage();
        let options = self.lasting_options(log).retry_on_initial_connect();
        let client = options.connect(self.addresses.clone()).await;
        client.map_err(|error| format!("--nats: {error}"))
    }

    /// Chooses a server for the next connection, and returns whether one accepts this node.
    pub async fn has_good_server(&self) -> bool {
        self.choose_server().await.len() < self.addresses.len()
    }

    /// Returns whether only small packets pass to all servers that answer. If that holds for some of them, chooses
    /// another one for the next connection.
    pub async fn passes_only_small_packets(&self) -> bool {
        let trial = |address: &ServerAddr| {
            let options = self.options().custom_inbox_prefix(subjects::INBOX);
            let connecting = options.connect(address.clone());
            passes_large_packets(async { connecting.await.ok() })
        };
        let results = join_all(self.addresses.iter().map(trial)).await;
        if !results.contains(&Some(false)) {
            return false;
        }
        let good = results.iter().position(|result| *result == Some(true));
        *lock(&self.next) = good.map(|at| self.addresses[at].clone());
        good.is_none()
    }

    /// Tries all servers, and chooses a good one for the next connection. Returns the failures of the others.
    async fn choose_server(&self) -> Vec<Failure> {
        let trial = |address| self.try_server(address);
        let mut good = Vec::new();
        let mut failures = Vec::new();
        for result in join_all(self.addresses.iter().map(trial)).await {
            match result {
                Ok(address) => good.push(address),
                Err(failure) => failures.push(failure),
            }
        }
        // Chance spreads the nodes over the servers.
        let chance = getrandom::u32().unwrap_or_default() as usize;
        *lock(&self.next) = good.get(chance % good.len().max(1)).cloned();
        failures
    }

    async fn try_server(&self, address: &ServerAddr) -> Result<ServerAddr, Failure> {
        let connecting = timeout(TRIAL_TIMEOUT, self.options().connect(address.clone()));
        let (reason, is_temporary) = match connecting.await {
            Ok(Ok(client)) if is_lame_duck(&client) => ("it is shutting down".to_owned(), true),
            Ok(Ok(client)) => match check_server(&client) {
                Ok(()) => return Ok(address.clone()),
                Err(reason) => (reason, false),
            },
            Ok(Err(error)) if error.kind() == ConnectErrorKind::AuthorizationViolation => {
                (WRONG_LOGIN.to_owned(), false)
            }
            Ok(Err(error)) => (
                explain_certificate(&error.to_string()),
                is_temporary(error.kind()),
            ),
            Err(_) => ("no answer in time".to_owned(), true),
        };
        Err(Failure {
            server: address.as_url_str().to_owned(),
            reason,
            is_temporary,
        })
    }

    fn refused_login(&self) -> String {
        match &self.credentials {
            Some(NatsCredentials::File(path)) => format!(
                "NATS rejects the login in {}: it is wrong, has expired or was revoked",
                path.display()
            ),
            Some(_) => "NATS rejects the user or the password".to_owned(),
            None => "NATS rejects a node without a login: give one with --nats-credentials FILE"
                .to_owned(),
        }
    }

    fn options(&self) -> ConnectOptions {
        let options = match self.credentials.clone() {
            None => ConnectOptions::new(),
            Some(credentials) => ConnectOptions::with_auth_callback(move |nonce| {
                ready(credentials.answer(&nonce).map_err(AuthError::new))
            }),
        };
        // All servers get the same login, so one `tls://` URL asks for TLS at all of them.
        let options = if self.addresses.iter().any(ServerAddr::tls_required) {
            options.require_tls(true)
        } else {
            options.tls_optional()
        };
        options
            .name(format!("chat-node {}", self.node))
            .tls_client_config(authorities::client_config())
            // Servers advertise addresses that may not be reachable from here, and each wrong one delays a reconnect.
            .ignore_discovered_servers()
            .connection_timeout(CONNECT_TIMEOUT)
    }

    /// Returns the options of the connection that the node keeps.
    fn lasting_options(&self, log: &Arc<ConnectionLog>) -> ConnectOptions {
        let events = Arc::clone(log);
        let attempts = Arc::clone(log);
        let next = Arc::clone(&self.next);
        let before_attempt = move |servers: Vec<Server>, _| {
            for server in servers {
                if let Some(reason) = &server.last_error {
                    attempts.failed(server.addr.as_url_str(), server.failed_attempts, reason);
                }
            }
            let chosen = lock(&next).take();
            ready(chosen.map(|addr| ReconnectToServer { addr, delay: None }))
        };
        self.options()
            .no_echo()
            .custom_inbox_prefix(subjects::INBOX)
            .event_callback(move |event| {
                events.record(&event);
                ready(())
            })
            .reconnect_to_server_callback(before_attempt)
            .ping_interval(PING_INTERVAL)
            .reconnect_delay_callback(|attempt| RECONNECT_PAUSE * u32::from(attempt > 1))
            .subscription_capacity(SUBSCRIPTION_MESSAGES_MAX)
            .client_capacity(PUBLISHED_MESSAGES_MAX)
    }
}

/// Checks the version and the limits of the connected server.
///
/// # Errors
/// One line that tells the operator what to change.
pub fn check_server(client: &Client) -> Result<(), String> {
    let Some(info) = client.try_server_info() else {
        return Ok(());
    };
    let name = &info.server_name;
    let version = &info.version;
    let (major, minor, patch) = SERVER_VERSION_MIN;
    if !client.is_server_compatible(major, minor, patch) {
        return Err(format!(
            "the NATS server {name} has version {version}: upgrade it to {major}.{minor}.{patch} or later"
        ));
    }
    if info.max_payload < PAYLOAD_BYTES_MIN {
        let bytes = info.max_payload;
        return Err(format!(
            "the NATS server {name} has a max_payload of {bytes} bytes: raise it to 1MB"
        ));
    }
    Ok(())
}

/// Returns whether the connected server has announced that it will shut down.
pub fn is_lame_duck(client: &Client) -> bool {
    client
        .try_server_info()
        .is_some_and(|info| info.lame_duck_mode)
}

/// Names each reason once, behind the servers that have it.
fn describe(failures: &[Failure]) -> String {
    let groups = failures.chunk_by(|one, next| one.reason == next.reason);
    let line = |group: &[Failure]| {
        let servers: Vec<&str> = group
            .iter()
            .map(|failure| failure.server.as_str())
            .collect();
        format!("{}: {}", servers.join(", "), group[0].reason)
    };
    groups.map(line).collect::<Vec<_>>().join("; ")
}

/// Returns whether a failure to connect may end without a change of the node's settings.
fn is_temporary(kind: ConnectErrorKind) -> bool {
    matches!(
        kind,
        ConnectErrorKind::Dns | ConnectErrorKind::TimedOut | ConnectErrorKind::Io
    )
}
