//! Slack's three steps of an upload: a call asks for an address, the bytes go there, and a last call names the room.
//! In between, the file waits at the nodes as that of an unsent message, so the steps may reach different bridges.

use std::io;
use std::sync::Arc;

use axum::Extension;
use axum::body::{Body, Bytes};
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use chat_client::connection::new_nonce;
use chat_protocol::files::FileName;
use chat_protocol::{ErrorCode, MessageId};
use futures_util::stream::{self, BoxStream};
use futures_util::{StreamExt, TryStreamExt};
use multer::{Constraints, Multipart, SizeLimit};
use serde_json::{Value, json};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use super::arguments::{bad_form, boundary};
use super::bot::{Bot, Channel};
use super::error::ApiError;
use super::messages::to_markdown;
use super::posting::{send_parts, split};
use super::tickets::{self, Ticket};
use super::{Call, SlackApi, ids};
use crate::app::App;
use crate::app_session::Presence;
use crate::files::for_apps::AppUpload;
use crate::http_error::HttpError;
use crate::trusted_proxies::Caller;

/// A form may have this many bytes beside its file.
const FORM_BYTES_MAX: u64 = 64 * 1024;

/// As at Slack.
const FILES_MAX: usize = 10;

/// A file's id is `F`, the nonce of its message, `X`, and its name in hexadecimal digits: nodes store no names, and the
/// last call has none.
pub(super) struct UploadId {
    pub(super) nonce: String,
    pub(super) name: FileName,
}

pub(super) async fn address(call: &Call) -> Result<Value, ApiError> {
    let Call {
        bot,
        arguments,
        headers,
    } = call;
    let name = FileName::nearest(&arguments.required("filename")?);
    arguments.required("length")?;
    let size = arguments.number("length")?.unwrap_or_default();
    let id = UploadId {
        nonce: new_nonce().as_str().to_ascii_uppercase(),
        name,
    };
    let checked = id.upload(bot, headers, any_room(bot)).check(size).await;
    checked
        .map_err(|error| ApiError::from(error).naming(ErrorCode::LineTooLong, "file_too_large"))?;
    let ticket = Ticket::Upload {
        token: bot.token.clone(),
        file: id.encode(),
        size,
    };
    let ticket = SlackApi::of(&bot.app)
        .tickets
        .issue(&ticket, tickets::now())?;
    Ok(
        json!({"upload_url": format!("{}api/upload/{ticket}", bot.web_url()?), "file_id": id.encode()}),
    )
}

/// Takes the bytes as they are, or as the file of a form. Libraries read only the status of this answer.
pub(super) async fn receive(
    State(app): State<Arc<App>>,
    Path(ticket): Path<String>,
    Extension(caller): Extension<Caller>,
    headers: HeaderMap,
    body: Body,
) -> Result<String, HttpError> {
    let Some(Ticket::Upload { token, file, size }) =
        SlackApi::of(&app).tickets.open(&ticket, tickets::now())
    else {
        return Err(tickets::expired());
    };
    let id = UploadId::decode(&file).ok_or_else(tickets::expired)?;
    let deadline = app.tuning.body;
    let bot = Bot::sign_in(app, caller, &headers, token, Presence::Hidden)
        .await
        .map_err(|error| error.refusal)?;
    let bytes = match boundary(&headers) {
        Some(boundary) => {
            let file = timeout(deadline, file_of_form(body, boundary, size)).await;
            file.map_err(|_| crate::body::too_slow())?
                .map_err(|error| error.refusal)?
        }
        None => body.into_data_stream().map_err(io::Error::other).boxed(),
    };
    let (wrong_size, bytes) = exactly(size, bytes);
    let stored = id
        .upload(&bot, &headers, any_room(&bot))
        .store(size, Body::from_stream(bytes))
        .await;
    if wrong_size.is_cancelled() {
        let message =
            format!("the file does not have the {size} bytes that were given as its length");
        return Err(HttpError::new(ErrorCode::BadFrame, message));
    }
    stored.map(|()| format!("OK - {size}"))
}

/// Each file becomes a message, and the first one has the comment.
pub(super) async fn complete(call: &Call) -> Result<Value, ApiError> {
    let Call {
        bot,
        arguments,
        headers,
    } = call;
    let asked = arguments.text("channel_id").or(arguments.text("channels"));
    let no_room =
        || ApiError::invalid("name one room as channel_id: a file exists only in a message");
    let channel = bot
        .writable_channel(
            &asked
                .filter(|channel| !channel.contains(','))
                .ok_or_else(no_room)?,
        )
        .await?;
    let files = arguments.list("files")?;
    if !(1..=FILES_MAX).contains(&files.len()) {
        return Err(ApiError::invalid(format!(
            "files has 1 to {FILES_MAX} entries"
        )));
    }
    let reply_to = match arguments.ts("thread_ts")? {
        Some(ts) => Some(bot.thread_at(&channel, ts).await?),
        None => None,
    };
    let comment =
        json!({"text": arguments.text("initial_comment"), "blocks": arguments.list("blocks")?});
    let mut comment = to_markdown(bot, &comment).await?;
    // Nothing is sent unless all files are there.
    let mut found = Vec::new();
    for file in &files {
        let unknown = || {
            ApiError::new(
                "file_not_found",
                "that is not an id from files.getUploadURLExternal",
            )
        };
        let id = file["id"]
            .as_str()
            .and_then(UploadId::decode)
            .ok_or_else(unknown)?;
        let link = id
            .upload(bot, headers, &channel.room.to_string())
            .link()
            .await;
        let link = link.map_err(|error| {
            ApiError::from(error).naming(ErrorCode::NoSuchMessage, "file_not_found")
        })?;
        let title = file["title"]
            .as_str()
            .filter(|title| FileName::nearest(title) != id.name);
        let title = to_markdown(bot, &json!({"text": title, "mrkdwn": false})).await?;
        found.push((id, [std::mem::take(&mut comment), title].join("\n"), link));
    }
    let mut shared = Vec::new();
    for ((id, text, link), file) in found.iter().zip(&files) {
        send_file(bot, &channel, id, text.trim(), link, reply_to.as_ref()).await?;
        let title = file["title"].as_str().unwrap_or(id.name.as_str());
        let url = link
            .strip_suffix(')')
            .and_then(|link| link.rsplit_once("]("))
            .map(|(_, url)| url);
        shared.push(json!({"id": id.encode(), "name": id.name.as_str(), "title": title, "permalink": url, "url_private": url}));
    }
    Ok(json!({"files": shared}))
}

async fn send_file(
    bot: &Bot,
    channel: &Channel,
    id: &UploadId,
    text: &str,
    link: &str,
    reply_to: Option<&MessageId>,
) -> Result<(), ApiError> {
    let mut parts = split(format!("{text}\n{link}").trim_start())?;
    if parts.len() > 1 {
        send_parts(
            bot,
            channel,
            &format!("{}~comment", id.nonce),
            &split(text)?,
            reply_to,
        )
        .await?;
        parts = split(link)?;
    }
    let sent = send_parts(bot, channel, &id.nonce, &parts, reply_to).await?;
    // A nonce that was used before stands for its first message, wherever that is.
    match bot.message_at(channel, sent.ts).await {
        Err(error) if error.refusal.code == ErrorCode::NoSuchMessage => Err(ApiError::invalid(
            "this file was sent elsewhere, or deleted: upload it again",
        )),
        _ => Ok(()),
    }
}

/// The nodes take a file only from an app that may write somewhere.
fn any_room(bot: &Bot) -> &str {
    let room = bot.rooms.iter().min_by_key(|room| room.archived);
    room.map_or(chat_protocol::FIRST_ROOM, |room| &room.room)
}

async fn file_of_form(
    body: Body,
    boundary: String,
    size: u64,
) -> Result<BoxStream<'static, io::Result<Bytes>>, ApiError> {
    let limit = Constraints::new().size_limit(SizeLimit::new().whole_stream(size + FORM_BYTES_MAX));
    let mut form = Multipart::with_constraints(body.into_data_stream(), boundary, limit);
    while let Some(field) = form.next_field().await.map_err(bad_form)? {
        if field.file_name().is_some() {
            return Ok(field.map_err(io::Error::other).boxed());
        }
    }
    Err(bad_form("it has no file"))
}

/// Passes on the last bytes only when nothing follows them, so that no node stores the beginning of a longer file. The
/// first value is a flag, which is raised if the size is wrong.
fn exactly(
    size: u64,
    bytes: BoxStream<'static, io::Result<Bytes>>,
) -> (CancellationToken, BoxStream<'static, io::Result<Bytes>>) {
    let wrong_size = CancellationToken::new();
    let bytes = bytes
        .try_filter(|chunk| std::future::ready(!chunk.is_empty()))
        .boxed()
        .fuse();
    let checked = stream::try_unfold(
        (bytes, size, wrong_size.clone()),
        async |(mut bytes, left, wrong_size)| {
            let chunk = bytes.try_next().await?;
            let left = match (
                &chunk,
                left.checked_sub(chunk.as_ref().map_or(0, |chunk| chunk.len() as u64)),
            ) {
                (None, Some(0)) => return Ok(None),
                (Some(_), Some(0)) if bytes.try_next().await?.is_none() => 0,
                (Some(_), Some(left @ 1..)) => left,
                _ => {
                    wrong_size.cancel();
                    return Err(io::Error::other("the file has another size"));
                }
            };
            Ok(chunk.map(|chunk| (chunk, (bytes, left, wrong_size))))
        },
    );
    (wrong_size, checked.boxed())
}

impl UploadId {
    pub(super) fn encode(&self) -> String {
        format!("F{}X{}", self.nonce, ids::to_hex(self.name.as_str()))
    }

    pub(super) fn decode(id: &str) -> Option<UploadId> {
        let id = id
            .strip_prefix('F')
            .filter(|id| id.bytes().all(|byte| byte.is_ascii_alphanumeric()))?;
        let (nonce, digits) = id.rsplit_once('X')?;
        let name = ids::from_hex(digits)?;
        Some(UploadId {
            nonce: nonce.to_owned(),
            name: FileName::nearest(&name),
        })
    }

    fn upload<'a>(&'a self, bot: &'a Bot, headers: &'a HeaderMap, room: &'a str) -> AppUpload<'a> {
        let app = &bot.app;
        let caller = bot.caller;
        let token = &bot.token;
        AppUpload {
            app,
            caller,
            headers,
            token,
            room,
            nonce: &self.nonce,
            name: &self.name,
        }
    }
}
