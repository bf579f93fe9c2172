//! Sends a message in a single `POST /send`, for scripts without a session or a token.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Mutex;
use std::time::Duration;

use chat_common::lock::lock;
use chat_gateway::switchboard::{BrowserSession, add_field, without_token};
use chat_markup::without_bot_mentions;
use chat_protocol::outgoing_text::verbatim;
use chat_protocol::requests::decode_answer;
use chat_protocol::{
    Claim, ErrorCode, MessageId, NameKey, Nonce, Refusal, RoomRef, ServerFrame, Text, UserName,
    answer, request,
};
use serde::Deserialize;
use tokio::time::Instant;

use super::app::App;
use super::app_session::bot_names;
use super::http_error::HttpError;
use super::send::{
    ask, by_token, encode, error_to_result, joining, open_session, relay, sign_in_briefly,
};
use super::trusted_proxies::{AddressSource, Caller};

/// How long requests with the same sender name and IP address count as the same user. A script retries within minutes
/// after a lost response.
const USER_CACHE_TTL: Duration = Duration::from_secs(600);

/// Maximum number of users in the cache.
const CACHED_USERS_MAX: usize = 10_000;

/// The body of a `POST /send` that sends a single message without a session.
#[derive(Default, Deserialize)]
struct OneShotSend {
    /// The sender's name. It is not needed if the request has the token of an app, because an app already has a name.
    #[serde(default)]
    name: Option<String>,
    room: String,
    text: String,
    /// The token of an existing user. An empty string asks for a new token, which the response then contains.
    #[serde(default)]
    token: Option<String>,
    #[serde(default)]
    nonce: Option<String>,
    #[serde(default)]
    reply_to: Option<String>,
    /// Shows the text unchanged instead of as Markdown.
    #[serde(default)]
    plain: bool,
}

/// Caches the senders of recent one-shot messages, so that a script can retry with the same nonce without creating a
/// duplicate. For ten minutes, requests with the same sender name and IP address count as the same user. Dropping an
/// entry early is safe: the next request creates a new user. That user can have the same name, because nodes do not
/// reserve the names of one-shot senders.
#[derive(Debug, Default)]
pub struct OneShotUsers(Mutex<HashMap<UserKey, CachedUser>>);

/// Calls with the same key count as calls of the same user.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct UserKey {
    address: IpAddr,
    name: NameKey,
    /// The request's nonce, if the request asks for a token. It is part of the key so that only a retry gets the same
    /// token. Otherwise another script with the same name could get the token, and edit this script's messages.
    token_for: Option<Nonce>,
}

#[derive(Debug)]
struct CachedUser {
    token: String,
    expires_at: Instant,
}

/// Joins, sends the message and leaves. `app_token` is the token of an app or a session that sends.
pub async fn send_one_shot(
    app: &App,
    caller: &Caller,
    app_token: Option<&str>,
    text: &str,
) -> Result<Vec<String>, HttpError> {
    let call: OneShotSend = serde_json::from_str(text).map_err(|error| {
        let message = format!("neither a frame with a \"type\" nor {{name, room, text}}: {error}");
        HttpError::new(ErrorCode::BadFrame, message)
    })?;
    let session = open_session(app, caller)?;
    let joined = match app_token {
        Some(token) => error_to_result(sign_in_briefly(&session, token).await?)?,
        None => open_user(app, caller, &session, &call).await?,
    };
    // Responses end up in logs and in cron mails, so they contain the token only if the request had a `token` field.
    let joined = match call.token {
        Some(_) => joined,
        None => without_token(&joined),
    };
    // A direct conversation (`@name`) needs no `join`.
    let room = RoomRef::parse(&call.room)?;
    let made_the_room =
        !room.is_direct() && is_new_room(&relay(&session, joining(room.clone())).await?);
    let text = if call.plain {
        without_bot_mentions(&verbatim(&call.text), &bot_names(&session).await?)
    } else {
        call.text
    };
    let send = request::Send {
        room,
        nonce: call.nonce.as_deref().map(Nonce::parse).transpose()?,
        reply_to: call.reply_to.as_deref().map(MessageId::parse).transpose()?,
        text: Text::parse(&text)?,
        after: None,
    };
    let mut sent = relay(&session, send).await?;
    if made_the_room {
        sent = add_field(&sent, "created", "true");
    }
    // Ends the session on the node, without waiting for the answer.
    if session.send_unanswered(&encode(request::Quit {})).is_err() {
        tracing::debug!("a one-call send was sent and its session had ended by itself");
    }
    Ok(vec![joined, sent])
}

/// Returns the token of the guest as whom a one-shot message with this name would be sent.
pub async fn guest_token(app: &App, caller: &Caller, name: String) -> Result<String, HttpError> {
    let call = OneShotSend {
        name: Some(name),
        ..OneShotSend::default()
    };
    let joined = open_user(app, caller, &open_session(app, caller)?, &call).await?;
    Ok(decode_answer::<answer::Session>(&joined)?.token)
}

/// Returns whether the answer to a `join` says that the room was created.
fn is_new_room(room: &str) -> bool {
    #[derive(Default, Deserialize)]
    #[serde(default)]
    struct Made {
        created: bool,
    }
    serde_json::from_str::<Made>(room).is_ok_and(|made| made.created)
}

/// Opens the session of a one-shot send with the given token, the cached user, or a new guest.
async fn open_user(
    app: &App,
    caller: &Caller,
    session: &BrowserSession,
    call: &OneShotSend,
) -> Result<String, HttpError> {
    let said = call.name.as_deref();
    let said = said.ok_or_else(|| Refusal::field("name", "is missing"))?;
    let name = &UserName::parse(said)?;
    if let Some(token) = call.token.as_ref().filter(|token| !token.is_empty()) {
        let join = by_token(token, Some(name.clone()), true);
        return error_to_result(ask(session, &encode(join)).await?);
    }
    // If a proxy hides the client's address, many machines appear to share the proxy's address. So such requests bypass
    // the cache, and each gets a new user.
    let address = (caller.address_source != AddressSource::Unknown).then_some(caller.address);
    let nonce = call.nonce.as_deref().map(Nonce::parse);
    let token_for = nonce.and_then(Result::ok).filter(|_| call.token.is_some());
    let is_repeatable = call.token.is_none() || token_for.is_some();
    let key = address.filter(|_| is_repeatable).map(|address| UserKey {
        address,
        name: name.key(),
        token_for,
    });
    if let Some(token) = key.as_ref().and_then(|key| app.one_shot_users.token(key)) {
        let answer = sign_in_briefly(session, &token).await?;
        if HttpError::from_error_frame(&answer).is_none() {
            app.one_shot_users.remember(key, name, &answer);
            return Ok(answer);
        }
    }
    let claim = Claim::Name {
        name: name.clone(),
        password: None,
    };
    let join = request::UserJoin {
        claim,
        admin: None,
        brief: true,
        device: None,
        no_token: false,
    };
    let answer = ask(session, &encode(join)).await?;
    if let Ok(ServerFrame::Error(error)) = ServerFrame::decode(&answer)
        && (error.code == ErrorCode::BadPassword || error.member)
    {
        let message = format!(
            "{}; a script needs a token: `chat app create NAME --room ROOM` creates one for `Authorization: Bearer`",
            error.message
        );
        return Err(HttpError::new(error.code, message));
    }
    let answer = error_to_result(answer)?;
    app.one_shot_users.remember(key, name, &answer);
    Ok(answer)
}

impl OneShotUsers {
    fn token(&self, key: &UserKey) -> Option<String> {
        let known = lock(&self.0);
        let known = known.get(key)?;
        (known.expires_at > Instant::now()).then(|| known.token.clone())
    }

    /// Remembers the user for later calls, by the token in the `session` frame. Does nothing if the node has assigned a
    /// different name than the requested one.
    fn remember(&self, key: Option<UserKey>, name: &UserName, session: &str) {
        let (Some(key), Ok(ServerFrame::Session(session))) = (key, ServerFrame::decode(session))
        else {
            return;
        };
        let mut known = lock(&self.0);
        let has_space = known.len() < CACHED_USERS_MAX || known.contains_key(&key);
        if session.user == name.as_str() && has_space {
            let expires_at = Instant::now() + USER_CACHE_TTL;
            let token = session.token;
            known.insert(key, CachedUser { token, expires_at });
        }
    }

    /// Drops users that have not sent for ten minutes.
    pub fn sweep(&self, now: Instant) {
        lock(&self.0).retain(|_, known| known.expires_at > now);
    }
}
