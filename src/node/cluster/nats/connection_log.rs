//! Writes to the log when the connection to NATS is lost and back, and why attempts to connect fail.

use std::sync::Mutex;

use async_nats::{ClientError, Event};

use crate::lock::lock;

/// Maximum different reasons that are logged during one outage.
const REASONS_MAX: usize = 8;

/// The library tries to connect five times a second, so each reason is logged only once in an outage.
#[derive(Default)]
pub struct ConnectionLog {
    /// The reasons that have been logged in this outage. `None` while there is no outage.
    reasons: Mutex<Option<Vec<String>>>,
}

impl ConnectionLog {
    pub fn failed_at_start(&self, servers: &str, reason: &str) {
        let hint = match reason.contains("UnknownIssuer") {
            true => "; name the file with the servers' authority in $SSL_CERT_FILE",
            false => "",
        };
        tracing::warn!(
            "no connection to NATS ({servers}): {reason}{hint}; the node starts alone and keeps trying"
        );
        self.is_new(reason);
    }

    pub fn record(&self, event: &Event) {
        match event {
            Event::Connected if lock(&self.reasons).take().is_some() => {
                tracing::info!("NATS is back");
            }
            Event::Disconnected => {
                *lock(&self.reasons) = Some(Vec::new());
                tracing::warn!("the connection to NATS is lost; connecting again");
            }
            Event::ClientError(ClientError::Other(reason)) if self.is_new(reason) => {
                tracing::warn!(reason, "an attempt to connect to NATS has failed");
            }
            Event::ServerError(error) => tracing::warn!(%error, "NATS reports an error"),
            event => tracing::debug!(%event, "an event of the connection to NATS"),
        }
    }

    /// Remembers `reason`, and returns whether it is to be logged.
    fn is_new(&self, reason: &str) -> bool {
        let mut reasons = lock(&self.reasons);
        let reasons = reasons.get_or_insert_default();
        // After the first attempt, the library gives only the beginning of a reason, such as "IO error".
        let is_new =
            reasons.len() < REASONS_MAX && !reasons.iter().any(|known| known.starts_with(reason));
        if is_new {
            reasons.push(reason.to_owned());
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
        log.failed_at_start("nats://10.0.0.5:4222", "IO error: connection refused");
        assert!(!log.is_new("IO error"));
        assert!(log.is_new("authorization violation"));
        assert!(!log.is_new("authorization violation"));
        log.record(&Event::Connected);
        log.record(&Event::Disconnected);
        assert!(log.is_new("authorization violation"));
    }
}
