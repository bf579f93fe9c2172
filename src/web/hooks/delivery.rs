//! Posts the notices from webhooks to a room. Each webhook belongs to an app, a bot user with its own token. The token
//! is part of the webhook's URL.
//!
//! A webhook's sender retries a request that got no response. This module then resends the message with the same nonce,
//! so the nodes store it only once.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::Duration;

use axum::http::HeaderMap;
use serde_json::json;
use tokio::time::Instant;

use super::{HookNotice, Incident};
use crate::gateway::switchboard::BrowserSession;
use crate::lock::lock;
use crate::protocol::limits::TEXT_CHARS_MAX;
use crate::protocol::outgoing_text::messages;
use crate::protocol::server::Sent;
use crate::protocol::{ErrorCode, ServerFrame};
use crate::web::app::App;
use crate::web::http_error::HttpError;
use crate::web::send::{error_to_result, open_session, request, sign_in_briefly};
use crate::web::trusted_proxies::Caller;

/// Headers in which tools send a unique id for each request. A retry has the same id.
const REQUEST_IDS: [&str; 4] = [
    "x-github-delivery",
    "x-gitlab-event-uuid",
    "idempotency-key",
    "x-request-id",
];

/// Some tools send no request id. If such a tool sends the same body again within this time, the second request counts
/// as a retry.
const REPEATED_WITHIN: Duration = Duration::from_secs(60);

/// How long the web bridge remembers an incident and its text after the last report about it. Alertmanager repeats the
/// state of an incident every four hours.
const INCIDENT_KEPT: Duration = Duration::from_secs(7 * 24 * 3600);

/// Maximum number of remembered requests and incidents. At the limit, the entry that expires first is dropped.
const REMEMBERED_MAX: usize = 10_000;

/// An age in microseconds. If the node's acknowledgement shows that an incident's message is older than this, an
/// earlier request has created the message. Its text may then be outdated and need an edit.
const EARLIER_US: i64 = 5_000_000;

/// Recent requests and open incidents, each with the nonce of its message. The web bridge forgets them when it stops.
/// If a tool without request ids repeats a request after a restart of the web bridge, the room may get the message
/// twice.
#[derive(Debug, Default)]
pub struct HookMemory(Mutex<HashMap<blake3::Hash, Remembered>>);

#[derive(Clone, Debug)]
struct Remembered {
    /// For the key of a request or an incident: the nonce of its message. For the key of an incident's message: the
    /// message's current text.
    value: String,
    until: Instant,
}

impl HookMemory {
    /// Returns `(stored value, false)` if `key` has an entry. Otherwise stores `value` for the duration `kept`, and
    /// returns `(value, true)`. `key` is a hash that identifies a request or an incident.
    fn remember(&self, key: blake3::Hash, value: String, kept: Duration) -> (String, bool) {
        let now = Instant::now();
        let mut all = lock(&self.0);
        if all.len() >= REMEMBERED_MAX {
            all.retain(|_, known| known.until > now);
        }
        if all.len() >= REMEMBERED_MAX
            && let Some(oldest) = all.iter().min_by_key(|(_, known)| known.until)
        {
            let oldest = *oldest.0;
            all.remove(&oldest);
        }
        if let Some(known) = all.get(&key).filter(|known| known.until > now) {
            return (known.value.clone(), false);
        }
        let until = now + kept;
        let remembered = value.clone();
        all.insert(key, Remembered { value, until });
        (remembered, true)
    }

    /// Sets the entry for `key` to expire after the duration `kept`, counted from now.
    fn extend(&self, key: &blake3::Hash, kept: Duration) {
        if let Some(known) = lock(&self.0).get_mut(key) {
            known.until = Instant::now() + kept;
        }
    }

    /// Returns the remembered text of an incident's message. `key` is a hash that identifies the message.
    fn text(&self, key: &blake3::Hash) -> Option<String> {
        lock(&self.0).get(key).map(|known| known.value.clone())
    }

    fn forget(&self, key: &blake3::Hash) {
        lock(&self.0).remove(key);
    }
}

/// Sends the notice as a new message, or replaces the text of the message about the same incident.
///
/// # Errors
/// If the token is wrong, or if no node can store the message now.
pub(super) async fn deliver(
    app: &App,
    caller: &Caller,
    token: &str,
    headers: &HeaderMap,
    body: &str,
    notice: HookNotice,
) -> Result<(), HttpError> {
    let session = open_session(app, caller)?;
    let joined = error_to_result(sign_in_briefly(&session, token).await?)?;
    let hook = Hook {
        app,
        session: &session,
        token,
        room: room(&joined)?,
    };
    if !notice.text.is_empty() {
        request(
            &session,
            &json!({"type": "join", "room": hook.room, "limit": 1}),
        )
        .await?;
        match &notice.incident {
            Some(incident) => hook.report(incident, &notice.text).await?,
            None => hook.send(headers, body, &notice.text).await?,
        }
    }
    let _ = session.send_unanswered(r#"{"type":"quit"}"#);
    Ok(())
}

/// Returns the room to which the hook writes: the first of the rooms that were assigned to the app at its creation.
/// `joined` is the answer to the sign-in.
fn room(joined: &str) -> Result<String, HttpError> {
    let room = match ServerFrame::decode(joined) {
        Ok(ServerFrame::Session(user)) => user.rooms.first().map(ToString::to_string),
        _ => None,
    };
    room.ok_or_else(|| HttpError::new(ErrorCode::BadToken, "no_service: that is no hook"))
}

struct Hook<'a> {
    app: &'a App,
    session: &'a BrowserSession,
    token: &'a str,
    room: String,
}

impl Hook<'_> {
    /// Sends a text, in several messages if it is too long for one.
    async fn send(&self, headers: &HeaderMap, body: &str, text: &str) -> Result<(), HttpError> {
        let number = REQUEST_IDS.iter().find_map(|name| headers.get(*name));
        let nonce = match number {
            Some(number) => self
                .hash(&["number", &String::from_utf8_lossy(number.as_bytes())])
                .to_hex()
                .to_string(),
            None => {
                let key = self.hash(&["body", body]);
                let nonce = self.random_nonce();
                self.app.hooks.remember(key, nonce, REPEATED_WITHIN).0
            }
        };
        for (at, part) in messages(text).iter().enumerate() {
            let nonce = format!("{}-{at}", &nonce[..NONCE_CHARS]);
            let send =
                json!({"type": "send", "room": self.room, "text": part.as_str(), "nonce": nonce});
            request(self.session, &send).await?;
        }
        Ok(())
    }

    /// Sends the state of an incident as a new message. If the incident already has a message, replaces the text of
    /// that message.
    async fn report(&self, incident: &Incident, text: &str) -> Result<(), HttpError> {
        let text: String = text.chars().take(TEXT_CHARS_MAX).collect();
        let key = self.hash(&["incident", &incident.group]);
        let first = self
            .hash(&["message", &incident.group, &incident.since])
            .to_hex()
            .to_string();
        let (nonce, is_new) = self.app.hooks.remember(key, first, INCIDENT_KEPT);
        // Each report extends the time for which the incident is remembered, even if nothing has changed.
        self.app.hooks.extend(&key, INCIDENT_KEPT);
        let nonce = &nonce[..NONCE_CHARS];
        // Tools repeat the state of an incident. The message needs an edit only if its text has changed.
        let shown = self.hash(&["shown", nonce]);
        if self.app.hooks.text(&shown).as_ref() == Some(&text) {
            if incident.is_over {
                self.app.hooks.forget(&key);
            }
            return Ok(());
        }
        let send = json!({"type": "send", "room": self.room, "text": text, "nonce": nonce});
        let sent = request(self.session, &send).await;
        if sent.is_err() && is_new {
            self.app.hooks.forget(&key);
        }
        let sent = sent?;
        let Ok(ServerFrame::Sent(Sent { id, ts, .. })) = ServerFrame::decode(&sent) else {
            return Err(HttpError::new(
                ErrorCode::Internal,
                "the node gave no answer",
            ));
        };
        // If the node already had this message, `send` did not change its text, so the message needs an edit. `is_new`
        // alone cannot detect this case, because a restart of the web bridge forgets all incidents. So also check the
        // message's age.
        let now = jiff::Timestamp::now().as_microsecond();
        if !is_new || now - ts.0 > EARLIER_US {
            // Use a random nonce. With a nonce derived from the text, nodes would ignore an edit back to an earlier
            // text as a duplicate.
            let change = &self.random_nonce()[..NONCE_CHARS];
            let edit =
                json!({"type": "edit", "room": self.room, "id": id, "text": text, "nonce": change});
            request(self.session, &edit).await?;
        }
        self.app.hooks.forget(&shown);
        self.app.hooks.remember(shown, text, INCIDENT_KEPT);
        if incident.is_over {
            self.app.hooks.forget(&key);
        }
        Ok(())
    }

    fn random_nonce(&self) -> String {
        let random = getrandom::u64().unwrap_or_default().to_string();
        self.hash(&["random", &random]).to_hex().to_string()
    }

    /// Returns a hash of these parts and the hook's token. Thanks to the token, two hooks never use the same nonce.
    fn hash(&self, parts: &[&str]) -> blake3::Hash {
        let mut hasher = blake3::Hasher::new();
        for part in std::iter::once(&self.token).chain(parts) {
            // The length before each part makes the input unambiguous: "ab" and "c" give other bytes than "a" and "bc".
            hasher.update(&(part.len() as u64).to_le_bytes());
            hasher.update(part.as_bytes());
        }
        hasher.finalize()
    }
}

/// The number of characters of a hash that the web bridge uses as a nonce.
const NONCE_CHARS: usize = 24;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_incident_with_news_is_remembered_longer() {
        let (memory, key) = (HookMemory::default(), blake3::hash(b"an incident"));
        let remember = |text: &str, kept| memory.remember(key, text.to_owned(), kept);
        remember("first", Duration::ZERO);
        memory.extend(&key, Duration::from_secs(60));
        assert_eq!(
            remember("second", Duration::ZERO),
            ("first".to_owned(), false)
        );
    }
}
