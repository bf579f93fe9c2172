//! The addresses of a socket and of an upload. Slack's libraries send no token there, so the address carries it, sealed.

use chat_protocol::cluster_secret::Secret;
use chat_protocol::{ErrorCode, Refusal};
use serde::{Deserialize, Serialize};

use super::error::ApiError;
use crate::http_error::HttpError;
use crate::seal::{Seal, SealId};

/// A library connects at once. The time allows for the clocks of two bridges.
const SOCKET_SECONDS: u64 = 60;

/// An upload has to begin within this time.
const UPLOAD_SECONDS: u64 = 600;

#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Ticket {
    Socket {
        token: String,
        /// Slack's Python client leaves the port out of the WebSocket's `Host`, so the address comes from the earlier call.
        #[serde(rename = "page")]
        web_url: Option<String>,
    },
    Upload {
        token: String,
        file: String,
        size: u64,
    },
}

#[derive(Debug)]
pub(super) struct Tickets(Seal);

impl Tickets {
    pub(super) fn new(secret: &Secret) -> Tickets {
        let key = blake3::derive_key("chat 2026 app ticket v1", &secret.bridge_key());
        Tickets(Seal::new(key, String::new()))
    }

    /// `now` is in seconds since 1970.
    pub(super) fn issue(&self, ticket: &Ticket, now: u64) -> Result<String, ApiError> {
        let seconds = match ticket {
            Ticket::Socket { .. } => SOCKET_SECONDS,
            Ticket::Upload { .. } => UPLOAD_SECONDS,
        };
        let mut id = SealId::default();
        getrandom::fill(&mut id)
            .map_err(|error| Refusal::new(ErrorCode::Internal, error.to_string()))?;
        Ok(self.0.close(ticket, id, now + seconds))
    }

    pub(super) fn open(&self, text: &str, now: u64) -> Option<Ticket> {
        Some(self.0.open(text.as_bytes(), now)?.1)
    }
}

pub(super) fn now() -> u64 {
    jiff::Timestamp::now().as_second().unsigned_abs()
}

pub(super) fn expired() -> HttpError {
    HttpError::new(
        ErrorCode::Forbidden,
        "this address has expired, or is incomplete: ask for a new one",
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_ticket_hides_the_token_and_works_for_a_minute_at_the_bridges_of_one_chat() {
        let bridge = |key| Tickets(Seal::new([key; 32], String::new()));
        let ticket = Ticket::Socket {
            token: "app-SECRET".to_owned(),
            web_url: None,
        };
        let text = bridge(1).issue(&ticket, 1_000).unwrap();
        assert!(!text.contains("SECRET"));
        assert_eq!(bridge(1).open(&text, 1_059), Some(ticket));
        assert_eq!(bridge(1).open(&text, 1_060), None);
        assert_eq!(bridge(1).open(&text[1..], 1_000), None);
        assert_eq!(bridge(2).open(&text, 1_000), None);
    }
}
