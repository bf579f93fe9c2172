//! The connection to NATS. The library reconnects by itself, to any of the servers that the operator has named.

use std::net::IpAddr;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use async_nats::connection::State;
use async_nats::{
    Client, ConnectErrorKind, ConnectOptions, Request, RequestErrorKind, ServerAddr, Subscriber,
};

use super::cipher::Cipher;
use super::connection_log::ConnectionLog;
use super::server::{NatsCredentials, NatsServer};
use crate::lock::lock;
use crate::node::replicator::EngineError;
use crate::protocol::cluster_secret::Secret;

/// The oldest server that the node accepts. It is the one in Debian 12, with which the tests run.
const SERVER_VERSION_MIN: (i64, i64, i64) = (2, 9, 0);

/// The least `max_payload` that a server must allow, which is the default of NATS.
const PAYLOAD_BYTES_MIN: usize = 1024 * 1024;

/// Time that a server has to accept a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// Interval at which the library pings the server. It changes to another server after two pings without an answer.
const PING_INTERVAL: Duration = Duration::from_secs(1);

/// Pause before each attempt to connect, from the second one on.
const RECONNECT_PAUSE: Duration = Duration::from_millis(200);

/// Maximum messages of a subscription that wait for the node. The library drops further ones.
const SUBSCRIPTION_MESSAGES_MAX: usize = 4096;

/// Maximum messages that wait for the socket. At this limit, publishing waits.
const PUBLISHED_MESSAGES_MAX: usize = 256;

/// The alarm about a message that cannot be decrypted lasts this long.
const FOREIGN_ALARM_FOR: Duration = Duration::from_secs(60);

/// Time that the server has to say that a subject has no subscriber.
const NO_LISTENER_WAIT: Duration = Duration::from_millis(500);

/// Maximum characters of a foreign message's subject in the log.
const SUBJECT_SHOWN_MAX: usize = 100;

/// Clones share the connection.
#[derive(Clone)]
pub struct Broker {
    pub client: Client,
    cipher: Cipher,
    /// The servers' URLs without credentials, for messages to the operator.
    servers: Arc<str>,
    /// When the last message arrived that no node of this cluster has made.
    foreign_at: Arc<Mutex<Option<Instant>>>,
}

impl Broker {
    /// Connects to one of the servers. If none can be reached, keeps trying in the background, because a node must
    /// serve its clients while NATS is down.
    ///
    /// # Errors
    /// If a server refuses the credentials, offers no TLS for a `tls://` URL, or has a certificate for another name.
    pub async fn connect(
        servers: &[NatsServer],
        name: &str,
        secret: &Secret,
    ) -> Result<Broker, EngineError> {
        let urls: Vec<String> = servers.iter().map(NatsServer::to_string).collect();
        let shown = urls.join(", ");
        let failed = |reason: String| EngineError::new(format!("--nats {shown}: {reason}"));
        let addresses: Result<Vec<ServerAddr>, _> = urls.iter().map(|url| url.parse()).collect();
        let addresses = addresses.map_err(|error| failed(error.to_string()))?;
        let mut given = servers
            .iter()
            .filter_map(|server| server.credentials.as_ref());
        let credentials = given.next();
        if given.any(|other| Some(other) != credentials) {
            return Err(failed(
                "all servers must have the same user and password".into(),
            ));
        }
        let log = Arc::new(ConnectionLog::default());
        let options = || connect_options(name, credentials, Arc::clone(&log));
        let mut connected = options().connect(addresses.clone()).await;
        if let Err(error) = &connected
            && is_temporary(error.kind())
        {
            log.failed_at_start(&shown, &error.to_string());
            connected = options()
                .retry_on_initial_connect()
                .connect(addresses)
                .await;
        }
        let client = connected.map_err(|error| match error.kind() {
            ConnectErrorKind::Authentication | ConnectErrorKind::AuthorizationViolation => failed(
                "NATS refuses the user or the password; give them as nats://USER:PASSWORD@HOST"
                    .into(),
            ),
            _ => failed(error.to_string()),
        })?;
        Ok(Broker {
            client,
            cipher: Cipher::new(secret),
            servers: shown.into(),
            foreign_at: Arc::default(),
        })
    }

    pub fn servers(&self) -> &str {
        &self.servers
    }

    pub fn is_connected(&self) -> bool {
        self.client.connection_state() == State::Connected
    }

    /// Returns the IP address from which the server sees this node connect.
    pub fn own_ip(&self) -> Option<IpAddr> {
        self.client.try_server_info()?.client_ip.parse().ok()
    }

    /// Checks the version and the limits of the connected server.
    ///
    /// # Errors
    /// One line that tells the operator what to change.
    pub fn check_server(&self) -> Result<(), String> {
        let Some(info) = self.client.try_server_info() else {
            return Ok(());
        };
        let (name, version) = (&info.server_name, &info.version);
        let (major, minor, patch) = SERVER_VERSION_MIN;
        if !self.client.is_server_compatible(major, minor, patch) {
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

    /// # Errors
    /// If the connection has been closed.
    pub async fn subscribe(&self, subjects: String) -> Result<Subscriber, EngineError> {
        self.client
            .subscribe(subjects)
            .await
            .map_err(EngineError::new)
    }

    /// Encrypts and publishes a message. Drops it if there is no connection: the library would send it after the
    /// reconnect, when it is outdated.
    pub async fn publish(&self, subject: String, content: &[u8]) {
        if self.is_connected()
            && let Some(message) = self.cipher.seal(&subject, content)
            && let Err(error) = self.client.publish(subject, message).await
        {
            tracing::debug!(%error, "a message for NATS was dropped");
        }
    }

    /// Publishes a message as a request. Returns false only if the server says that no other client has received it.
    pub async fn has_listener(&self, subject: String, content: &[u8]) -> bool {
        let Some(message) = self.cipher.seal(&subject, content) else {
            return true;
        };
        let request = Request::new()
            .payload(message)
            .timeout(Some(NO_LISTENER_WAIT));
        let answer = self.client.send_request(subject, request).await;
        !answer.is_err_and(|error| error.kind() == RequestErrorKind::NoResponders)
    }

    /// Decrypts a message that has just been published. Raises an alarm if no node of this cluster has made it.
    pub fn open(&self, message: &async_nats::Message) -> Option<Vec<u8>> {
        let content = self.cipher.open(&message.subject, &message.payload);
        if content.is_none() {
            // Anybody on NATS can choose the subject, so it is shortened and escaped.
            let subject: String = message.subject.chars().take(SUBJECT_SHOWN_MAX).collect();
            if !self.has_foreign_messages() {
                tracing::warn!(?subject, "a message on NATS cannot be decrypted");
            }
            *lock(&self.foreign_at) = Some(Instant::now());
        }
        content
    }

    pub fn has_foreign_messages(&self) -> bool {
        lock(&self.foreign_at).is_some_and(|at| at.elapsed() < FOREIGN_ALARM_FOR)
    }

    pub fn alarms(&self) -> Vec<String> {
        let mut alarms = Vec::from_iter(self.check_server().err());
        if !self.is_connected() {
            alarms.push(format!("there is no connection to NATS ({})", self.servers));
        }
        if self.has_foreign_messages() {
            alarms.push(
                "messages on NATS cannot be decrypted: a node with another secret, or somebody who is no node".to_owned(),
            );
        }
        alarms
    }
}

fn connect_options(
    name: &str,
    credentials: Option<&NatsCredentials>,
    log: Arc<ConnectionLog>,
) -> ConnectOptions {
    let options = ConnectOptions::new()
        .name(format!("chat-node {name}"))
        .no_echo()
        .event_callback(move |event| {
            log.record(&event);
            std::future::ready(())
        })
        // Servers advertise addresses that may not be reachable from here, and each wrong one delays a reconnect.
        .ignore_discovered_servers()
        .connection_timeout(CONNECT_TIMEOUT)
        .ping_interval(PING_INTERVAL)
        .reconnect_delay_callback(|attempt| RECONNECT_PAUSE * u32::from(attempt > 1))
        .subscription_capacity(SUBSCRIPTION_MESSAGES_MAX)
        .client_capacity(PUBLISHED_MESSAGES_MAX);
    match credentials.cloned() {
        None => options,
        Some(NatsCredentials::Token(token)) => options.token(token),
        Some(NatsCredentials::Password { user, password }) => {
            options.user_and_password(user, password)
        }
    }
}

/// Returns whether a failure to connect may end without a change of the node's settings.
fn is_temporary(kind: ConnectErrorKind) -> bool {
    matches!(
        kind,
        ConnectErrorKind::Dns | ConnectErrorKind::TimedOut | ConnectErrorKind::Io
    )
}
