//! The methods `chat.update` and `chat.delete`, which change all messages of a long post as one.

use chat_protocol::{ErrorCode, MessageId, Nonce, Text, request};
use serde_json::{Value, json};

use super::Call;
use super::bot::{Bot, Channel};
use super::error::ApiError;
use super::posting::{
    COUNT_MARK, NONCE_PREFIX, PARTS_MAX, broadcast_if_asked, own_message, part_nonces, send_parts,
    texts,
};

/// Deleted messages count too, because their ids cannot be used again.
const MESSAGES_MAX: usize = 3 * PARTS_MAX;

const HASH_CHARS: usize = 26;

/// If the text needs more messages than the post has, the rest follows as replies, which stay near the post.
pub(super) async fn update(call: &Call) -> Result<Value, ApiError> {
    let (channel, ids) = own_post(call, "cant_update_message").await?;
    let bot = &call.bot;
    let parts = texts(call).await?;
    edit(bot, &channel, &ids[0], &parts[0]).await?;
    let mut used = 1;
    let mut rest = &parts[1..];
    while let (Some(id), Some(text)) = (ids.get(used), rest.first()) {
        used += 1;
        if exists(edit(bot, &channel, id, text).await)? {
            rest = &rest[1..];
        }
    }
    if ids.len() + rest.len() > MESSAGES_MAX {
        return Err(ApiError::new(
            "msg_too_long",
            "this post has grown too often, and shows only the start of the text: post it again",
        ));
    }
    let mut shown = ids[..used].to_vec();
    for (at, text) in (ids.len()..).zip(rest) {
        let sent = send_parts(
            bot,
            &channel,
            &added_nonce(&ids[0], at),
            std::slice::from_ref(text),
            Some(&ids[0]),
        )
        .await?;
        shown.push(sent.id);
    }
    delete_all(bot, &channel, &ids[used..]).await?;
    let ts = call.arguments.required("ts")?;
    let mut message = own_message(call);
    for id in shown {
        broadcast_if_asked(call, id, &mut message).await?;
        // A post that is no reply cannot be broadcast, and the rest of its text stays in its thread.
        if message.get("subtype").is_none() {
            break;
        }
    }
    Ok(json!({"channel": channel.id, "ts": ts, "text": message["text"], "message": message}))
}

pub(super) async fn delete(call: &Call) -> Result<Value, ApiError> {
    let (channel, ids) = own_post(call, "cant_delete_message").await?;
    delete_all(&call.bot, &channel, &ids).await?;
    Ok(json!({"channel": channel.id, "ts": call.arguments.required("ts")?}))
}

/// Returns the ids of all messages of the post at `ts`. `refusal` names the error for another user's message.
async fn own_post(
    call: &Call,
    refusal: &'static str,
) -> Result<(Channel, Vec<MessageId>), ApiError> {
    let Call { bot, arguments, .. } = call;
    let channel = bot
        .writable_channel(&arguments.required("channel")?)
        .await?;
    let (first, _) = bot
        .message_at(&channel, arguments.required_ts("ts")?)
        .await?;
    if first.uid() != *bot.uid() {
        return Err(ApiError::new(
            refusal,
            "an app changes only its own messages",
        ));
    }
    let nonce = first.nonce();
    let marked = nonce.as_str().split_once(COUNT_MARK);
    let marked = marked.and_then(|(nonce, count)| Some((nonce, count.parse().ok()?)));
    let (nonce, count) = marked
        .filter(|(_, count)| (2..=PARTS_MAX).contains(count))
        .unwrap_or((nonce.as_str(), 1));
    let ids = part_nonces(nonce, count)
        .into_iter()
        .map(|nonce| Nonce::parse(&nonce).map(|nonce| MessageId::new(bot.uid(), &nonce)));
    let mut ids: Vec<MessageId> = ids.collect::<Result<_, _>>()?;
    while ids.len() < MESSAGES_MAX {
        let id = MessageId::new(bot.uid(), &Nonce::parse(&added_nonce(&first, ids.len()))?);
        if !bot.session.has_sent(id.clone()).await? {
            break;
        }
        ids.push(id);
    }
    Ok((channel, ids))
}

/// Returns the nonce of a message that an update has added to a post.
fn added_nonce(first: &MessageId, at: usize) -> String {
    format!(
        "{NONCE_PREFIX}{}~{at}",
        &blake3::hash(first.as_str().as_bytes()).to_hex()[..HASH_CHARS]
    )
}

async fn edit(bot: &Bot, channel: &Channel, id: &MessageId, text: &Text) -> Result<(), ApiError> {
    let edit = request::Edit {
        room: channel.room.clone(),
        id: id.clone(),
        text: text.clone(),
        nonce: None,
        after: None,
    };
    bot.ask(edit).await.map(drop)
}

/// The first message goes last, so that a retry still finds the post.
async fn delete_all(bot: &Bot, channel: &Channel, ids: &[MessageId]) -> Result<(), ApiError> {
    for id in ids.iter().rev() {
        let delete = request::Delete {
            room: channel.room.clone(),
            id: id.clone(),
            nonce: None,
            after: None,
        };
        exists(bot.ask(delete).await)?;
    }
    Ok(())
}

/// Returns whether a change has found its message.
fn exists<T>(answer: Result<T, ApiError>) -> Result<bool, ApiError> {
    match answer {
        Err(error) if error.refusal.code != ErrorCode::NoSuchMessage => Err(error),
        answer => Ok(answer.is_ok()),
    }
}
