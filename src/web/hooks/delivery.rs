//! Posts the notices from webhooks to a room. Each webhook belongs to an app, a bot user with its own token. The token
//! is part of the webhook's URL.
//!
//! A webhook's sender retries a request that got no response. This module then resends the message with the same nonce,
//! so the nodes store it only once.

use axum::http::HeaderMap;
use blake3::Hash;
use chat_gateway::Gateway;
use chat_protocol::{ErrorCode, MessageId, Nonce, RoomRef, Text, request};
use tokio::sync::OnceCell;
use tokio::time::Instant;

use super::memory::Memory;
use super::mistakes::Mistake;
use super::urgency::PagingOptions;
use super::{HookNotice, Post};
use crate::app::App;
use crate::app_session::{AppSession, Presence, bot_names};
use crate::http_error::HttpError;
use crate::send::joining;
use crate::trusted_proxies::Caller;

/// Headers with an id that a tool repeats in a retry. `X-Request-Id` is not among them: a proxy gives each retry a new
/// one, and a trace gives the same one to many requests.
const REQUEST_IDS: [&str; 5] = [
    "idempotency-key",
    "webhook-id",
    "x-github-delivery",
    "x-gitea-delivery",
    "x-gitlab-event-uuid",
];

/// The number of characters of a hash that the web bridge uses as a nonce.
const NONCE_CHARS: usize = 24;

/// The session of an app, for one request.
pub(super) struct Hook<'a> {
    pub(super) gateway: &'a Gateway,
    pub(super) memory: &'a Memory,
    pub(super) paged: PagingOptions,
    pub(super) session: AppSession,
    /// The names that quoted text must not mention.
    pub(super) bots: Vec<String>,
    token: &'a str,
    /// The first of the rooms that were assigned to the app at its creation.
    pub(super) room: RoomRef,
    joined: OnceCell<()>,
}

impl<'a> Hook<'a> {
    /// # Errors
    /// If the token is wrong, or if no node answers.
    pub(super) async fn sign_in(
        app: &'a App,
        caller: &Caller,
        token: &'a str,
        paged: PagingOptions,
    ) -> Result<Hook<'a>, HttpError> {
        let session = AppSession::sign_in(app, caller, token, Presence::Hidden).await?;
        let room = session.user.rooms.first().cloned();
        let room = room.ok_or_else(|| {
            HttpError::new(
                ErrorCode::BadToken,
                "no_service: that is not a webhook's URL",
            )
        })?;
        Ok(Hook {
            gateway: &app.gateway,
            memory: &app.hooks.memory,
            bots: bot_names(&session.session).await?,
            paged,
            session,
            token,
            room,
            joined: OnceCell::new(),
        })
    }

    /// # Errors
    /// If no node can store the notice now.
    pub(super) async fn deliver(
        &self,
        headers: &HeaderMap,
        mut post: Post,
    ) -> Result<(), HttpError> {
        if let HookNotice::Alerts { report, .. } = &mut post.notice {
            self.paged.apply_to(report);
            report.time = self.session.user.time;
        }
        let stored = match &post.notice {
            HookNotice::Text(parts) | HookNotice::Urgent(parts) => {
                self.send_text(headers, &post, parts).await?;
                None
            }
            HookNotice::Alerts { report, .. } => self.report(report).await?,
            HookNotice::OtherEvent(_) => None,
        };
        // The post is stored, so a failure here must not make its sender repeat it.
        let mistake = Mistake::of(&post, &self.paged);
        if let Err(error) = self.warn_of_mistakes(mistake, stored).await {
            tracing::debug!(error = %error.refusal(), "cannot check a webhook's URL");
        }
        Ok(())
    }

    async fn send_text(
        &self,
        headers: &HeaderMap,
        post: &Post,
        parts: &[Text],
    ) -> Result<(), HttpError> {
        let key = self.hash(&[]);
        let id = REQUEST_IDS.iter().find_map(|name| headers.get(*name));
        let id = id.map(|id| id.as_bytes());
        let request = self.hash(&[id.unwrap_or_default(), post.body.as_bytes()]);
        let attempt = self.memory.attempt(key, request, Instant::now());
        let number = attempt.number.to_le_bytes();
        let is_urgent = self.paged.pages_for_text(post);
        for (at, part) in (0_u32..).zip(parts) {
            let nonce = &self.nonce(&[
                id.unwrap_or(&number),
                post.body.as_bytes(),
                &at.to_le_bytes(),
            ]);
            if is_urgent && at == 0 {
                self.send(nonce, &self.paged.before(part.as_str())).await?;
                self.make_urgent(nonce).await?;
            } else {
                self.send(nonce, part.as_str()).await?;
            }
        }
        // A request with an id can be retried also after its success.
        if id.is_none() {
            self.memory.note_delivered(key, attempt);
        }
        Ok(())
    }

    /// Joins the room, unless the session is in it. A report needs no join.
    pub(super) async fn join(&self) -> Result<(), HttpError> {
        let join = || async { self.session.ask(joining(self.room.clone())).await.map(drop) };
        self.joined.get_or_try_init(join).await?;
        Ok(())
    }

    /// Sends a message, unless one with this nonce exists or has existed.
    pub(super) async fn send(&self, nonce: &Nonce, text: &str) -> Result<(), HttpError> {
        self.join().await?;
        let send = request::Send {
            room: self.room.clone(),
            text: Text::parse(text)?,
            nonce: Some(nonce.clone()),
            reply_to: None,
            after: None,
        };
        self.session.ask(send).await?;
        Ok(())
    }

    pub(super) fn id_of(&self, message: &Nonce) -> MessageId {
        MessageId::new(&self.session.user.uid, message)
    }

    pub(super) fn nonce(&self, parts: &[&[u8]]) -> Nonce {
        Nonce::parse(&self.hash(parts).to_hex()[..NONCE_CHARS])
            .expect("hexadecimal digits are a nonce")
    }

    /// Returns a hash of these parts and the hook's token. Thanks to the token, two hooks never use the same nonce.
    pub(super) fn hash(&self, parts: &[&[u8]]) -> Hash {
        let mut hasher = blake3::Hasher::new();
        for part in std::iter::once(self.token.as_bytes()).chain(parts.iter().copied()) {
            // The length before each part makes the input unambiguous: "ab" and "c" give other bytes than "a" and "bc".
            hasher.update(&(part.len() as u64).to_le_bytes());
            hasher.update(part);
        }
        hasher.finalize()
    }
}

/// Returns whether an app's message with this nonce has come from a webhook.
pub fn is_hook_nonce(nonce: &Nonce) -> bool {
    nonce.as_str().len() == NONCE_CHARS
        && nonce.as_str().bytes().all(|byte| byte.is_ascii_hexdigit())
}
