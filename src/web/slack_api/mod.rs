//! `/api/METHOD`: the part of Slack's Web API that scripts use, so that Slack's libraries work with an app's token.
//!
//! A call reads its `arguments`, signs in as a `bot`, and runs a method of `posting`, `conversations`, `people` or
//! `uploads`. `socket` is Socket Mode. `ids` and `messages` give the chat's data Slack's forms. The node decides what
//! the app may do, as for any session.
//!
//! A socket does not translate live frames. They only make it read the node's log again (`src/node/dispatch/bots.rs`),
//! so a backlog and a failover take the same path. The nodes keep unfinished uploads and the app's confirmations, so
//! any bridge can continue.

mod arguments;
mod bot;
mod conversations;
mod error;
mod ids;
mod messages;
mod people;
mod posting;
mod socket;
mod tickets;
mod uploads;

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Path, Request, State};
use axum::http::{HeaderMap, Response, StatusCode};
use axum::response::IntoResponse;
use axum::routing::{get, post};
use axum::{Extension, Router};
use chat_protocol::cluster_secret::Secret;
use chat_protocol::request;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use serde_json::{Value, json};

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

const METHODS: &[(&str, Method)] = &[
    ("apps.connections.open", |call| {
        socket::address(call).boxed()
    }),
    ("auth.test", |call| auth_test(call).boxed()),
    ("chat.delete", |call| posting::delete(call).boxed()),
    ("chat.getPermalink", |call| posting::permalink(call).boxed()),
    ("chat.postMessage", |call| posting::post(call).boxed()),
    ("chat.update", |call| posting::update(call).boxed()),
    ("conversations.history", |call| {
        conversations::history(call).boxed()
    }),
    ("conversations.info", |call| {
        conversations::info(call).boxed()
    }),
    ("conversations.list", |call| {
        conversations::list(call).boxed()
    }),
    ("conversations.members", |call| {
        conversations::members(call).boxed()
    }),
    ("conversations.open", |call| {
        conversations::open(call).boxed()
    }),
    ("conversations.replies", |call| {
        conversations::replies(call).boxed()
    }),
    ("files.completeUploadExternal", |call| {
        uploads::complete(call).boxed()
    }),
    ("files.getUploadURLExternal", |call| {
        uploads::address(call).boxed()
    }),
    ("reactions.add", |call| posting::react(call, true).boxed()),
    ("reactions.remove", |call| {
        posting::react(call, false).boxed()
    }),
    ("users.info", |call| people::info(call).boxed()),
    ("users.list", |call| people::list(call).boxed()),
];

/// The state that all calls at one bridge share.
#[derive(Debug)]
pub struct SlackApi {
    tickets: tickets::Tickets,
    unconfirmed: posting::UnconfirmedPosts,
    turns: socket::Turns,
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
            turns: Default::default(),
        }
    }

    fn of(app: &App) -> &SlackApi {
        app.slack_api
            .as_ref()
            .expect("a bridge has it before it serves")
    }
}

impl Call {
    /// Returns the page's address as the caller has reached it.
    fn page(&self) -> Result<String, ApiError> {
        let page = self.bot.app.page_of(&self.bot.caller, &self.headers);
        page.ok_or_else(|| ApiError::invalid("this call needs the header `Host`"))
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
    match run(app, caller, &method, request).await {
        Ok(mut answer) => {
            answer["ok"] = true.into();
            json_response(StatusCode::OK, answer.to_string())
        }
        Err(error) => error.into_response(),
    }
}

async fn run(
    app: Arc<App>,
    caller: Caller,
    name: &str,
    request: Request,
) -> Result<Value, ApiError> {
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
    let bot = Bot::sign_in(app, caller, token.ok_or_else(no_token)?, Presence::Hidden).await?;
    method(&Call {
        bot,
        arguments,
        headers: head.headers,
    })
    .await
}

async fn auth_test(call: &Call) -> Result<Value, ApiError> {
    let bot = &call.bot;
    let name = bot.ask(request::Team {}).await?.name;
    Ok(json!({
        "url": call.page()?,
        "team": name.as_deref().unwrap_or("chat"),
        "team_id": ids::TEAM,
        "user": bot.name(),
        "user_id": ids::user(bot.uid()),
        "bot_id": ids::bot(bot.uid()),
        "is_enterprise_install": false,
    }))
}
