//! Follows the events of the connection to NATS: writes them to the log, and keeps those that the node must act on.

use std::collections::BTreeMap;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use async_nats::{ClientError, ConnectErrorKind, Event, ServerError};
use chat_common::dial::explain_certificate;
use chat_common::lock::lock;
use tokio::sync::Notify;

use super::refusals::{self, Refusals};

/// Maximum different reasons that are logged during one outage.
const REASONS_MAX: usize = 16;

/// A change of the connection that the node has asked for counts as an outage if it takes longer than this.
const CHANGE_MAX: Duration = Duration::from_secs(1);

#[derive(Default)]
pub struct ConnectionLog {
    /// The reasons that have been logged in this outage, in which the library tries to connect five times a second.
    /// `None` while there is no outage.
    reasons: Mutex<Option<Vec<String>>>,
    /// For each server, the number of failed attempts when its last reason was read.
    attempts: Mutex<BTreeMap<String, usize>>,
    /// When the node last asked for a new connection.
    change_at: Mutex<Option<Instant>>,
    pub refusals: Mutex<Refusals>,
    pub lame_duck: Notify,
    pub connected: Notify,
    /// The connection or a link has failed, as they do if only small packets pass.
    pub stalled: Notify,
}

impl ConnectionLog {
    pub fn begin_outage(&self) {
        lock(&self.reasons).get_or_insert_default();
    }

    /// Call this before asking the library for a new connection.
    pub fn begin_change(&self) {
        *lock(&self.change_at) = Some(Instant::now());
    }

    pub fn is_changing(&self) -> bool {
        lock(&self.change_at).is_some_and(|at| at.elapsed() < CHANGE_MAX)
    }

    /// Takes the reason of a server's last failure. The library keeps it until that server accepts a connection.
    pub fn failed(&self, server: &str, attempts: usize, reason: &str) {
        let known = lock(&self.attempts).insert(server.to_owned(), attempts);
        if known != Some(attempts) && self.is_new(format!("{server} {reason}")) {
            let reason = explain_certificate(reason);
            tracing::warn!(server, reason, "an attempt to connect to NATS has failed");
        }
    }

    pub fn record(&self, event: &Event) {
        match event {
            Event::Connected => {
                lock(&self.refusals).connected(Instant::now());
                self.connected.notify_one();
                if lock(&self.reasons).take().is_some() {
                    tracing::info!("NATS is back");
                }
            }
            Event::Disconnected if !self.is_changing() => {
                self.begin_outage();
                self.stalled.notify_one();
                tracing::warn!("the connection to NATS is lost; connecting again");
            }
            Event::LameDuckMode => self.lame_duck.notify_one(),
            // The library keeps all other reasons with their servers.
            Event::ClientError(ClientError::Other(reason))
                if *reason == ConnectErrorKind::Dns.to_string() && self.is_new(reason.clone()) =>
            {
                tracing::warn!(reason, "an attempt to connect to NATS has failed");
            }
            Event::ServerError(error) => self.record_error(error),
            event => tracing::debug!(%event, "an event of the connection to NATS"),
        }
    }

    fn record_error(&self, error: &ServerError) {
        let refusal = match error {
            ServerError::Other(text) => refusals::parse(text),
            ServerError::AuthorizationViolation | ServerError::SlowConsumer(_) => None,
        };
        let Some((action, subject)) = refusal else {
            return tracing::warn!(%error, "NATS reports an error");
        };
        if lock(&self.refusals).record(action, subject, Instant::now()) {
            tracing::warn!(%error, "the node's NATS user must publish and subscribe to chat.main.>");
        } else {
            tracing::debug!(%error, "NATS rejects a subject");
        }
    }

    /// Remembers `reason`, and returns whether it is to be logged.
    fn is_new(&self, reason: String) -> bool {
        let mut reasons = lock(&self.reasons);
        let reasons = reasons.get_or_insert_default();
        let is_new = reasons.len() < REASONS_MAX && !reasons.contains(&reason);
        if is_new {
            reasons.push(reason);
        }
        is_new
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_reason_is_logged_once_in_an_outage() {
        let log = ConnectionLog::default();
        let is_new = || log.is_new("authorization violation".to_owned());
        assert!(is_new());
        assert!(!is_new());
        log.record(&Event::Connected);
        log.record(&Event::Disconnected);
        assert!(is_new());
    }
}
