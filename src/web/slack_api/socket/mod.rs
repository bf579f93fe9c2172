//! Socket Mode: sends an app its events over a WebSocket. A connection waits for its `turn`. Then `feed` reads the events
//! from the node, `envelopes` gives them Slack's form, and `deliveries` tracks confirmations and retries.
//!
//! Invariant: a connection passes its turn on only after it has stopped sending, and has reported all confirmations.

mod deliveries;
mod envelopes;
mod feed;
mod turn;

use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use axum::body::Body;
use axum::extract::{Path, Request, State};
use axum::http::Response;
use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use futures_util::{SinkExt, StreamExt};
use hyper_util::rt::TokioIo;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep_until, timeout, timeout_at};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::{Role, WebSocketConfig};

use self::deliveries::Batch;
use self::feed::Feed;
use self::turn::Turn;
use super::bot::Bot;
use super::error::ApiError;
use super::tickets::{self, Ticket};
use super::{Call, SlackApi, ids};
use crate::app::App;
use crate::app_session::Presence;
use crate::http_error::HttpError;
use crate::trusted_proxies::Caller;
use crate::ws::{self, WebSocket};

const PING_EVERY: Duration = Duration::from_secs(5);

/// An app that is silent for this long, or reads nothing, is gone. Its next connection waits for that.
const SILENCE_MAX: Duration = Duration::from_secs(20);

/// After this many bytes, the bridge waits until the app has answered a ping. Slack's Python client parses bytes that
/// come without a pause by recursion, and drops them all if they are too many.
const WINDOW_BYTES: usize = 64 * 1024;
const WINDOW_PING: &str = "window";

/// An app sends only confirmations, which may carry a message's blocks.
const MESSAGE_BYTES_MAX: usize = 256 * 1024;

/// Slack gives an app this long to confirm an event.
const CONFIRMATION_WAIT: Duration = Duration::from_secs(3);

/// Allows for a change of nodes.
const HANDOVER_DEADLINE: Duration = Duration::from_secs(3);

const CLOSE_DEADLINE: Duration = Duration::from_secs(1);

/// `apps.connections.open`
pub(super) async fn address(call: &Call) -> Result<Value, ApiError> {
    call.bot.check_reads()?;
    let ticket = Ticket::Socket {
        token: call.bot.token.clone(),
        web_url: call.bot.web_url.clone(),
    };
    let ticket = SlackApi::of(&call.bot.app)
        .tickets
        .issue(&ticket, tickets::now())?;
    // Slack's address has a query, and its libraries append to that.
    Ok(
        json!({"url": format!("{}api/socket/{ticket}?v=1", call.bot.web_url()?.replacen("http", "ws", 1))}),
    )
}

pub(super) async fn connect(
    State(app): State<Arc<App>>,
    Path(ticket): Path<String>,
    Extension(caller): Extension<Caller>,
    mut request: Request,
) -> Result<Response<Body>, HttpError> {
    let Some(Ticket::Socket { token, web_url }) =
        SlackApi::of(&app).tickets.open(&ticket, tickets::now())
    else {
        return Err(tickets::expired());
    };
    let (upgraded, response) = ws::accept(&app, &caller, &mut request)?;
    let mut bot = Bot::sign_in(
        Arc::clone(&app),
        caller,
        request.headers(),
        token,
        Presence::Online,
    )
    .await
    .map_err(|error| error.refusal)?;
    bot.web_url = web_url.or(bot.web_url);
    app.tasks.spawn_boxed(async move {
        if let Ok(upgraded) = upgraded.await {
            let size = Some(MESSAGE_BYTES_MAX);
            let config = WebSocketConfig::default()
                .max_frame_size(size)
                .max_message_size(size);
            serve(
                bot,
                WebSocket::from_raw_socket(TokioIo::new(upgraded), Role::Server, Some(config))
                    .await,
            )
            .await;
        }
    });
    Ok(response)
}

async fn serve(bot: Bot, mut socket: WebSocket) {
    let app = Arc::clone(&bot.app);
    let api = SlackApi::of(&app);
    let _open = app.counts.websocket();
    let handing_over = api.sockets.token();
    let hello = json!({"type": "hello", "num_connections": 1, "connection_info": {"app_id": ids::app(bot.uid())}});
    let (batches, to_write) = mpsc::channel(1);
    let turn = Turn::new(Arc::clone(&bot.session));
    let feed = async {
        turn.begun().await;
        Feed::new(bot).run(batches).await;
    };
    tokio::select! {
        _ = exchange(&mut socket, hello, to_write, &turn) => {}
        () = feed => {}
        () = turn.keep() => {}
        () = api.closing.cancelled() => {}
    }
    read_last_confirmations(&mut socket, &turn).await;
    if timeout(HANDOVER_DEADLINE, turn.pass_on()).await.is_err() {
        tracing::warn!("no node has taken a bot's progress, so it may get its last events again");
    }
    drop((turn, handing_over));
    let _ = timeout(CLOSE_DEADLINE, socket.close(None)).await;
}

/// Returns when the app is gone.
async fn exchange(
    socket: &mut WebSocket,
    hello: Value,
    mut batches: mpsc::Receiver<Batch>,
    turn: &Turn,
) -> Option<()> {
    write(socket, Message::text(hello.to_string())).await?;
    let mut heard_at = Instant::now();
    let mut pings = interval(PING_EVERY);
    let mut window = 0;
    pings.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let next_text = || lock(&turn.deliveries).next_text(Instant::now());
    loop {
        while window < WINDOW_BYTES
            && let Some(text) = next_text()
        {
            window += text.len();
            turn.progressed.notify_one();
            write(socket, Message::text(text)).await?;
            if window >= WINDOW_BYTES {
                write(socket, Message::Ping(WINDOW_PING.into())).await?;
            }
        }
        let wants_batch = lock(&turn.deliveries).wants_batch();
        let retry_at = lock(&turn.deliveries)
            .next_retry_at()
            .filter(|_| window < WINDOW_BYTES);
        tokio::select! {
            () = sleep_until(retry_at.unwrap_or(heard_at)), if retry_at.is_some() => {}
            batch = batches.recv(), if wants_batch => lock(&turn.deliveries).add(batch?),
            message = read(socket, turn) => {
                heard_at = Instant::now();
                if matches!(message?, Message::Pong(text) if text == WINDOW_PING) {
                    window = 0;
                }
            }
            _ = pings.tick() => {
                (heard_at.elapsed() < SILENCE_MAX).then_some(())?;
                write(socket, Message::Ping("alive".into())).await?;
            }
        }
    }
}

/// The app may just have begun to handle the events that it has not confirmed yet.
async fn read_last_confirmations(socket: &mut WebSocket, turn: &Turn) -> Option<()> {
    loop {
        let deadline = lock(&turn.deliveries).last_unconfirmed_at()? + CONFIRMATION_WAIT;
        (Instant::now() < deadline).then_some(())?;
        timeout_at(deadline, read(socket, turn)).await.ok()??;
    }
}

/// Reads the app's next message, and records it if it is a confirmation. Returns `None` if the app is gone.
async fn read(socket: &mut WebSocket, turn: &Turn) -> Option<Message> {
    #[derive(Deserialize)]
    struct Confirmation {
        envelope_id: String,
    }
    let message = socket
        .next()
        .await?
        .ok()
        .filter(|message| !message.is_close())?;
    if let Message::Text(text) = &message
        && let Ok(Confirmation { envelope_id }) = serde_json::from_str(text)
    {
        lock(&turn.deliveries).confirm(&envelope_id);
        turn.progressed.notify_one();
    }
    Some(message)
}

async fn write(socket: &mut WebSocket, message: Message) -> Option<()> {
    timeout(SILENCE_MAX, socket.send(message)).await.ok()?.ok()
}
