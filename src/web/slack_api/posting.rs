//! The methods `chat.postMessage`, `chat.getPermalink` and `reactions.…`. A long post becomes several messages.

use std::collections::HashMap;
use std::sync::Mutex;
use std::time::Duration;

use chat_client::connection::new_nonce;
use chat_common::lock::lock;
use chat_markup::convert_guarding_bots;
use chat_markup::slack_markup::emoji;
use chat_protocol::message_link::link_to;
use chat_protocol::outgoing_text::messages;
use chat_protocol::server::Sent;
use chat_protocol::{MessageId, Nonce, Text, request};
use serde_json::{Value, json};
use tokio::time::Instant;

use super::bot::{Bot, Channel};
use super::error::ApiError;
use super::messages::to_markdown;
use super::{Call, SlackApi, ids};
use crate::app_session::bot_names;
use crate::hooks::secrets;

/// Maximum number of messages for one post. At a node's default rate they take less than three seconds.
pub(super) const PARTS_MAX: usize = 32;

/// Tells the messages of this API from those that an app has sent as Markdown in another way.
pub(super) const NONCE_PREFIX: &str = "api";

/// In the nonce of a post's first message, the number of its messages follows this mark, if there are several.
pub(super) const COUNT_MARK: &str = "~parts";

pub(super) const BROADCAST_SUBTYPE: &str = "thread_broadcast";

/// How long after a failed post the same call counts as its retry.
const RETRY_WITHIN: Duration = Duration::from_secs(60);

const UNCONFIRMED_MAX: usize = 10_000;

/// The posts whose callers have got no `ok`, though a node may have stored them. Slack's calls have no nonce, so a retry
/// is known by its arguments, and takes the same nonces.
#[derive(Debug, Default)]
pub(super) struct UnconfirmedPosts(Mutex<HashMap<blake3::Hash, (Instant, String)>>);

/// Notes its post as unconfirmed if it is dropped early, as when the caller hangs up.
struct Attempt<'a> {
    posts: &'a UnconfirmedPosts,
    call: blake3::Hash,
    nonce: String,
    is_confirmed: bool,
}

pub(super) async fn post(call: &Call) -> Result<Value, ApiError> {
    let Call { bot, arguments, .. } = call;
    let channel = bot
        .writable_channel(&arguments.required("channel")?)
        .await?;
    let parts = texts(call).await?;
    let thread = arguments.ts("thread_ts")?;
    let reply_to = match thread {
        Some(ts) => Some(bot.thread_at(&channel, ts).await?),
        None => None,
    };
    let mut attempt = SlackApi::of(&bot.app)
        .unconfirmed
        .begin(arguments.hash(&bot.token));
    let sent = send_parts(bot, &channel, &attempt.nonce, &parts, reply_to.as_ref()).await?;
    let mut message = own_message(call);
    if reply_to.is_some() {
        for nonce in part_nonces(&attempt.nonce, parts.len()) {
            broadcast_if_asked(
                call,
                MessageId::new(bot.uid(), &Nonce::parse(&nonce)?),
                &mut message,
            )
            .await?;
        }
    }
    attempt.is_confirmed = true;
    message["ts"] = ids::ts(sent.ts).into();
    if let Some(thread) = thread {
        message["thread_ts"] = ids::ts(thread).into();
    }
    Ok(json!({"channel": channel.id, "ts": message["ts"], "message": message}))
}

/// Applies `reply_broadcast`, and marks the answer's `message` if that has worked. Otherwise the caller gets a warning.
pub(super) async fn broadcast_if_asked(
    call: &Call,
    id: MessageId,
    message: &mut Value,
) -> Result<(), ApiError> {
    if call.arguments.flag("reply_broadcast") == Some(true) {
        match call.bot.ask(request::BroadcastReply { id }).await {
            Ok(_) => message["subtype"] = BROADCAST_SUBTYPE.into(),
            Err(error) if error.refusal.code.is_passing() => return Err(error),
            Err(_) => {}
        }
    }
    Ok(())
}

/// Returns the acknowledgement of the first part.
pub(super) async fn send_parts(
    bot: &Bot,
    channel: &Channel,
    nonce: &str,
    parts: &[Text],
    reply_to: Option<&MessageId>,
) -> Result<Sent, ApiError> {
    let mut first = None;
    for (nonce, text) in part_nonces(nonce, parts.len()).into_iter().zip(parts) {
        let send = request::Send {
            room: channel.room.clone(),
            text: text.clone(),
            nonce: Some(Nonce::parse(&nonce)?),
            reply_to: reply_to.cloned(),
            after: None,
        };
        first.get_or_insert(bot.ask(send).await?);
    }
    first.ok_or_else(|| ApiError::new("no_text", "the message has no text"))
}

pub(super) async fn permalink(call: &Call) -> Result<Value, ApiError> {
    let channel = call
        .bot
        .channel(&call.arguments.required("channel")?)
        .await?;
    let (id, url) = call
        .bot
        .message_at(&channel, call.arguments.required_ts("message_ts")?)
        .await?;
    let url = match url {
        Some(url) => url,
        None => call.bot.web_url()?.to_owned() + &link_to(None, &id),
    };
    Ok(json!({"channel": channel.id, "permalink": url}))
}

/// Repeating it is no error, because an event can reach a bot twice.
pub(super) async fn react(call: &Call, on: bool) -> Result<Value, ApiError> {
    let Call { bot, arguments, .. } = call;
    bot.check_reads()?;
    let channel = bot
        .writable_channel(&arguments.required("channel")?)
        .await?;
    let name = arguments.required("name")?;
    let unknown = || ApiError::new("invalid_name", "that is not the name of a standard emoji");
    let emoji = emoji(name.trim_matches(':')).ok_or_else(unknown)?;
    let (id, _) = bot
        .message_at(&channel, arguments.required_ts("timestamp")?)
        .await?;
    let react = request::React {
        room: channel.room,
        id,
        emoji: emoji.to_owned(),
        on,
        nonce: None,
        after: None,
    };
    bot.ask(react).await?;
    Ok(json!({}))
}

pub(super) async fn texts(call: &Call) -> Result<Vec<Text>, ApiError> {
    let arguments = &call.arguments;
    let mut message = json!({
        "text": arguments.text("text"),
        "blocks": arguments.list("blocks")?,
        "attachments": arguments.list("attachments")?,
        "mrkdwn": arguments.flag("mrkdwn"),
        "link_names": arguments.flag("link_names"),
        "parse": arguments.text("parse"),
    });
    let markdown_text = arguments.text("markdown_text");
    let is_markdown = markdown_text.is_some();
    if let Some(markdown) = markdown_text {
        message["text"] = markdown.into();
    }
    // An app that only sends is a monitor or a tool like it. A bot may post a login on purpose.
    if !call.bot.may_read {
        message = secrets::hide_in_json(&message);
    }
    let markdown = if is_markdown {
        let bots = bot_names(&call.bot.session.session).await?;
        convert_guarding_bots(&message, &bots, |message| {
            message["text"].as_str().unwrap_or_default().to_owned()
        })
    } else {
        to_markdown(&call.bot, &message).await?
    };
    match split(&markdown)? {
        parts if parts.is_empty() => Err(ApiError::new(
            "no_text",
            "send text, or blocks or attachments with text",
        )),
        parts => Ok(parts),
    }
}

pub(super) fn split(markdown: &str) -> Result<Vec<Text>, ApiError> {
    let too_long = || {
        ApiError::new(
            "msg_too_long",
            format!("a post becomes {PARTS_MAX} messages at most: upload it as a file"),
        )
    };
    Some(messages(markdown))
        .filter(|parts| parts.len() <= PARTS_MAX)
        .ok_or_else(too_long)
}

pub(super) fn own_message(call: &Call) -> Value {
    let uid = call.bot.uid();
    let text = call.arguments.text("text").unwrap_or_default();
    json!({"type": "message", "user": ids::user(uid), "bot_id": ids::bot(uid), "text": text})
}

pub(super) fn part_nonces(nonce: &str, count: usize) -> Vec<String> {
    let first = match count {
        1 => nonce.to_owned(),
        _ => format!("{nonce}{COUNT_MARK}{count}"),
    };
    std::iter::once(first)
        .chain((2..=count).map(|part| format!("{nonce}~{part}")))
        .collect()
}

impl UnconfirmedPosts {
    fn begin(&self, call: blake3::Hash) -> Attempt<'_> {
        let earlier = lock(&self.0)
            .remove(&call)
            .filter(|(at, _)| at.elapsed() < RETRY_WITHIN);
        let nonce = earlier.map_or_else(
            || format!("{NONCE_PREFIX}{}", new_nonce()),
            |(_, nonce)| nonce,
        );
        Attempt {
            posts: self,
            call,
            nonce,
            is_confirmed: false,
        }
    }
}

impl Drop for Attempt<'_> {
    fn drop(&mut self) {
        if self.is_confirmed {
            return;
        }
        let mut posts = lock(&self.posts.0);
        posts.retain(|_, (at, _)| at.elapsed() < RETRY_WITHIN);
        if posts.len() < UNCONFIRMED_MAX {
            posts.insert(self.call, (Instant::now(), std::mem::take(&mut self.nonce)));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_retry_of_a_failed_post_has_its_nonce() {
        let posts = UnconfirmedPosts::default();
        let call = blake3::hash(b"pong");
        let failed = posts.begin(call);
        let mut beside = posts.begin(call);
        let nonce = failed.nonce.clone();
        assert_ne!(beside.nonce, nonce);
        beside.is_confirmed = true;
        drop((failed, beside));
        let mut retry = posts.begin(call);
        assert_eq!(retry.nonce, nonce);
        retry.is_confirmed = true;
        drop(retry);
        assert_ne!(posts.begin(call).nonce, nonce);
    }
}
