//! `/api/METHOD`: the part of Slack's Web API that scripts use, so that Slack's libraries work with an app's token.
//!
//! A call reads its `arguments`, signs in as a `bot`, and runs one of the `METHODS`.
//! `socket` is Socket Mode. `ids` and `messages` give the chat's data Slack's forms. The node decides what
//! the app may do, as for any session.
//!
//! A socket does not translate live frames. They only make it read the node's log again (`src/node/features/apps/`),
//! so a backlog and a failover take the same path. The nodes keep unfinished uploads and the app's confirmations, so
//! any bridge can continue.
//!
//! The bridge stores no events or files, and encrypts a token before it puts it into an address.

mod arguments;
mod bot;
mod channels;
mod conversations;
mod editing;
mod error;
mod files;
pub(crate) mod ids;
mod messages;
mod people;
mod posting;
mod socket;
mod team;
mod tickets;
mod uploads;
mod warnings;

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Path, Request, State};
use axum::http::{HeaderMap, Response, StatusCode};
use axum::response::IntoResponse;
use axum::routing::{get, post};
use axum::{Extension, Router};
use chat_protocol::cluster_secret::Secret;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use serde_json::Value;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use self::arguments::Arguments;
use self::bot::Bot;
use self::error::ApiError;
use super::app::App;
use super::app_session::Presence;
use super::http_error::json_response;
use super::poll::authorization_bearer;
use super::trusted_proxies::Caller;

/// Returns the fields of the answer beside `ok`.
type Method = for<'a> fn(&'a Call) -> BoxFuture<'a, Result<Value, ApiError>>;

#[rustfmt::skip]
const METHODS: &[(&str, Method)] = &[
    ("apps.connections.open", |call| socket::address(call).boxed()),
    ("auth.test", |call| team::auth_test(call).boxed()),
    ("bots.info", |call| people::bot_info(call).boxed()),
    ("chat.delete", |call| editing::delete(call).boxed()),
    ("chat.getPermalink", |call| posting::permalink(call).boxed()),
    ("chat.postMessage", |call| posting::post(call).boxed()),
    ("chat.update", |call| editing::update(call).boxed()),
    ("conversations.history", |call| conversations::history(call).boxed()),
    ("conversations.info", |call| channels::info(call).boxed()),
    ("conversations.join", |call| channels::info(call).boxed()),
    ("conversations.list", |call| channels::list(call).boxed()),
    ("conversations.members", |call| channels::members(call).boxed()),
    ("conversations.open", |call| channels::open(call).boxed()),
    ("conversations.replies", |call| conversations::replies(call).boxed()),
    ("files.completeUploadExternal", |call| uploads::complete(call).boxed()),
    ("files.getUploadURLExternal", |call| uploads::address(call).boxed()),
    ("files.info", |call| files::info(call).boxed()),
    ("reactions.add", |call| posting::react(call, true).boxed()),
    ("reactions.get", |call| conversations::reactions(call).boxed()),
    ("reactions.remove", |call| posting::react(call, false).boxed()),
    ("team.info", |call| team::info(call).boxed()),
    ("usergroups.list", |call| team::groups(call).boxed()),
    ("usergroups.users.list", |call| team::group_members(call).boxed()),
    ("users.conversations", |call| channels::of_user(call).boxed()),
    ("users.info", |call| people::info(call).boxed()),
    ("users.list", |call| people::list(call).boxed()),
    ("users.profile.get", |call| people::profile(call).boxed()),
];

/// Slack's names for what every app may do, and for what one with `--read` may do too. Libraries tell the kind of a token by them.
const SENDING_SCOPES: &str = "channels:read,chat:write,files:write,groups:read,team:read";
const READING_SCOPES: &str = "app_mentions:read,channels:history,connections:write,files:read,groups:history,im:history,im:read,\
                              im:write,reactions:read,reactions:write,usergroups:read,users.profile:read,users:read";

/// The state that all calls at one bridge share.
#[derive(Debug)]
pub struct SlackApi {
    tickets: tickets::Tickets,
    unconfirmed: posting::UnconfirmedPosts,
    /// The connections of Socket Mode that have not passed their turn on.
    sockets: TaskTracker,
    closing: CancellationToken,
}

struct Call {
    bot: Bot,
    arguments: Arguments,
    headers: HeaderMap,
}

impl SlackApi {
    pub fn new(secret: &Secret) -> SlackApi {
        SlackApi {
            tickets: tickets::Tickets::new(secret),
            unconfirmed: Default::default(),
            sockets: TaskTracker::new(),
            closing: CancellationToken::new(),
        }
    }

    /// Lets the bots' connections report their progress and end. Call it while their sessions are still open.
    pub async fn close_sockets(&self) {
        self.closing.cancel();
        self.sockets.close();
        self.sockets.wait().await;
    }

    fn of(app: &App) -> &SlackApi {
        app.slack_api
            .as_ref()
            .expect("a bridge has it before it serves")
    }
}

pub fn routes() -> Router<Arc<App>> {
    Router::new()
        .route("/api/{method}", get(handle).post(handle))
        .route("/api/socket/{ticket}", get(socket::connect))
        .route(
            "/api/upload/{ticket}",
            post(uploads::receive).put(uploads::receive),
        )
}

async fn handle(
    State(app): State<Arc<App>>,
    Path(method): Path<String>,
    Extension(caller): Extension<Caller>,
    request: Request,
) -> Response<Body> {
    run(app, caller, &method, request).await.into_response()
}

async fn run(
    app: Arc<App>,
    caller: Caller,
    name: &str,
    request: Request,
) -> Result<Response<Body>, ApiError> {
    let Some((_, method)) = METHODS.iter().find(|(known, _)| *known == name) else {
        let known = Vec::from_iter(METHODS.iter().map(|(name, _)| *name)).join(", ");
        return Err(ApiError::new(
            "unknown_method",
            format!("this chat has only these methods: {known}"),
        ));
    };
    let (head, body) = request.into_parts();
    let arguments = Arguments::read(&head, body, app.tuning.body).await?;
    let token = authorization_bearer(&head.headers)
        .map(str::to_owned)
        .or(arguments.text("token"));
    let no_token = || {
        ApiError::new(
            "not_authed",
            "send an app's token in `Authorization: Bearer`",
        )
    };
    let bot = Bot::sign_in(
        app,
        caller,
        &head.headers,
        token.ok_or_else(no_token)?,
        Presence::Hidden,
    )
    .await?;
    let scopes = if bot.may_read {
        format!("{SENDING_SCOPES},{READING_SCOPES}")
    } else {
        SENDING_SCOPES.to_owned()
    };
    let call = Call {
        bot,
        arguments,
        headers: head.headers,
    };
    let mut answer = method(&call).await?;
    answer["ok"] = true.into();
    warnings::add(&call.arguments, &mut answer);
    Ok((
        [("x-oauth-scopes", scopes)],
        json_response(StatusCode::OK, answer.to_string()),
    )
        .into_response())
}
