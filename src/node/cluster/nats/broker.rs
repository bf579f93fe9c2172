//! The connection to NATS. The library reconnects by itself, to any of the servers that the operator has named.

use std::net::IpAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use async_nats::connection::State;
use async_nats::{Client, Request, RequestErrorKind, Subscriber};
use chat_common::lock::lock;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::health::{Alarm, AlarmKind};
use tokio::time::{sleep, timeout};

use super::cipher::Cipher;
use super::connection_log::ConnectionLog;
use super::connector::{self, Connector};
use super::server::NatsServer;
use super::subjects;
use crate::replicator::EngineError;

/// Pause between two searches for another server, while the node's own is shutting down.
const SEARCH_PAUSE: Duration = Duration::from_secs(1);

/// Interval at which the node asks again for the subscriptions that the server has refused.
const RESUBSCRIBE_INTERVAL: Duration = Duration::from_secs(5);

/// Shortest time between two tests of the packet size.
const PROBE_PAUSE: Duration = Duration::from_secs(2);

const SMALL_PACKETS: &str = "only small packets pass between this node and NATS";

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
    connector: Arc<Connector>,
    log: Arc<ConnectionLog>,
    pub(super) cipher: Cipher,
    /// The servers' URLs without credentials, for messages to the operator.
    servers: Arc<str>,
    /// When the last message arrived that no node of this cluster has made.
    foreign_at: Arc<Mutex<Option<Instant>>>,
    /// While this is set, the node counts as not connected.
    loses_large_packets: Arc<AtomicBool>,
}

impl Broker {
    /// Connects to one of the servers, or keeps trying in the background.
    ///
    /// # Errors
    /// If no server will accept this node before the operator has changed something.
    pub async fn connect(
        servers: &[NatsServer],
        name: &str,
        secret: &Secret,
    ) -> Result<Broker, EngineError> {
        let urls: Vec<String> = servers.iter().map(NatsServer::to_string).collect();
        let connector = Connector::new(servers, name).map_err(EngineError::new)?;
        let log = Arc::new(ConnectionLog::default());
        Ok(Broker {
            client: connector.connect(&log).await.map_err(EngineError::new)?,
            connector: Arc::new(connector),
            log,
            cipher: Cipher::new(secret),
            servers: urls.join(", ").into(),
            foreign_at: Arc::default(),
            loses_large_packets: Arc::default(),
        })
    }

    /// Leaves a server that has announced its shutdown. Also reconnects while subscriptions are refused, because a
    /// server does not grant them by itself when its permissions change.
    pub async fn tend_connection(self) {
        loop {
            let notice = timeout(RESUBSCRIBE_INTERVAL, self.log.lame_duck.notified()).await;
            if notice.is_ok() {
                self.leave_lame_duck().await;
            } else if self.is_connected()
                && lock(&self.log.refusals).has_subscription(Instant::now())
            {
                self.reconnect().await;
            }
        }
    }

    /// Tests the network after each stall, and then until large packets pass again.
    pub async fn watch_packet_size(self) {
        loop {
            if !self.loses_large_packets.load(Ordering::Relaxed) {
                self.log.stalled.notified().await;
            }
            let loses = self.connector.passes_only_small_packets().await;
            match (
                self.loses_large_packets.swap(loses, Ordering::Relaxed),
                loses,
            ) {
                (false, true) => tracing::warn!("{SMALL_PACKETS}; check the network's MTU"),
                // TCP may wait for minutes before it repeats a lost packet.
                (true, false) => self.reconnect().await,
                _ => {}
            }
            sleep(PROBE_PAUSE).await;
        }
    }

    /// Call this when another node has fallen silent. The library does not notice if only its own packets are lost.
    pub fn note_silence(&self) {
        self.log.stalled.notify_one();
    }

    /// Stays as long as no other server accepts the node, because the lame duck still passes messages on.
    async fn leave_lame_duck(&self) {
        let must_leave = || self.is_connected() && connector::is_lame_duck(&self.client);
        if must_leave() {
            tracing::info!("the NATS server is in lame duck mode; the node looks for another one");
        }
        while must_leave() {
            if self.connector.has_good_server().await && must_leave() {
                tracing::info!("the node changes to another NATS server");
                return self.reconnect().await;
            }
            sleep(SEARCH_PAUSE).await;
        }
    }

    async fn reconnect(&self) {
        self.log.begin_change();
        // This fails only if the connection has been closed for good.
        let _ = self.client.force_reconnect().await;
    }

    /// Waits until there is a connection that no earlier call has reported.
    pub async fn new_connection(&self) {
        self.log.connected.notified().await;
    }

    pub fn servers(&self) -> &str {
        &self.servers
    }

    /// A change of servers that the node has asked for is no interruption: the library keeps the messages meanwhile.
    pub fn is_connected(&self) -> bool {
        (self.client.connection_state() == State::Connected || self.log.is_changing())
            && !self.loses_large_packets.load(Ordering::Relaxed)
    }

    /// Returns the IP address from which the server sees this node connect.
    pub fn own_ip(&self) -> Option<IpAddr> {
        self.client.try_server_info()?.client_ip.parse().ok()
    }

    /// Returns the alarm about the subjects that the server does not permit.
    pub fn refused_subjects(&self) -> Option<String> {
        lock(&self.log.refusals).alarm(Instant::now())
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
        if !self.is_connected() {
            return;
        }
        lock(&self.log.refusals).published(&subject, Instant::now());
        if let Some(message) = self.cipher.seal(&subject, content)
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
        if content.is_none() && self.cipher.is_outdated(&message.subject, &message.payload) {
            let who = subjects::sender(&message.subject).map(|name| format!("the node {name}"));
            let refusal = who.and_then(|who| self.cipher.gate.note_refusal(&who, Instant::now()));
            if let Some(refusal) = refusal {
                tracing::warn!("{refusal}");
            }
        } else if content.is_none() {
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

    pub fn alarms(&self) -> Vec<Alarm> {
        let unfit = connector::check_server(&self.client).err();
        let mut alarms =
            Vec::from_iter(unfit.map(|reason| Alarm::new(AlarmKind::NatsUnreachable, reason)));
        let refused = self.refused_subjects();
        alarms.extend(refused.map(|text| Alarm::new(AlarmKind::NatsRefuses, text)));
        if self.loses_large_packets.load(Ordering::Relaxed) {
            let text = format!("{SMALL_PACKETS} ({})", self.servers);
            alarms.push(Alarm::new(AlarmKind::SmallPackets, text));
        } else if !self.is_connected() {
            let text = format!("there is no connection to NATS ({})", self.servers);
            alarms.push(Alarm::new(AlarmKind::NatsUnreachable, text));
        }
        if self.has_foreign_messages() {
            let text = "messages on NATS cannot be decrypted: they come from a node with a different secret, or from another program";
            alarms.push(Alarm::new(AlarmKind::OtherSecret, text));
        }
        alarms
    }
}
