//! The `files` of a message, and the method `files.info`.

use chat_protocol::files::{FileKey, FileLink, FileMessage};
use chat_protocol::server::Message;
use chat_protocol::{ErrorCode, request};
use serde_json::{Value, json};

use super::bot::Bot;
use super::error::ApiError;
use super::uploads::UploadId;
use super::{Call, ids};

pub(super) async fn info(call: &Call) -> Result<Value, ApiError> {
    let bot = &call.bot;
    let asked = call.arguments.required("file")?;
    bot.check_reads()?;
    let unknown = || {
        ApiError::new(
            "file_not_found",
            "no message in this app's rooms has such a file",
        )
    };
    let key = asked
        .strip_prefix('F')
        .and_then(ids::from_hex)
        .and_then(|key| FileKey::parse(&key));
    let uploaded = || FileMessage::new(bot.uid(), &UploadId::decode(&asked)?.nonce).ok();
    let message = key
        .as_ref()
        .map(|key| key.message.clone())
        .or_else(uploaded)
        .ok_or_else(unknown)?;
    let found = bot
        .ask(request::LinkedMessage {
            id: message.id().clone(),
        })
        .await;
    let message = found
        .map_err(|error| error.naming(ErrorCode::NoSuchMessage, "file_not_found"))?
        .message;
    let link = links(&message)
        .into_iter()
        .find(|link| key.as_ref().is_none_or(|key| link.key == *key));
    Ok(json!({"file": describe(bot, &message, &link.ok_or_else(unknown)?, asked)}))
}

pub(super) fn of_message(bot: &Bot, message: &Message) -> Vec<Value> {
    let links = links(message);
    let id = |link: &FileLink| {
        if message.uid == *bot.uid() && links.len() == 1 {
            UploadId {
                nonce: message.nonce.to_string(),
                name: link.name.clone(),
            }
            .encode()
        } else {
            format!("F{}", ids::to_hex(&String::from(link.key.clone())))
        }
    };
    links
        .iter()
        .map(|link| describe(bot, message, link, id(link)))
        .collect()
}

fn links(message: &Message) -> Vec<FileLink> {
    let text = message.text.as_deref().unwrap_or_default();
    FileMessage::parse(message.id.as_str())
        .map(|file_message| file_message.attachments(text))
        .unwrap_or_default()
}

/// A bot sends its token to `url_private`. So that address is this bridge's, and never the one in the author's text.
fn describe(bot: &Bot, message: &Message, link: &FileLink, id: String) -> Value {
    let name = link.name.as_str();
    let seconds = message.ts.0 / 1_000_000;
    let url = bot
        .web_url()
        .ok()
        .map(|web_url| format!("{web_url}{}", link.path()));
    json!({
        "id": id,
        "name": name,
        "title": name,
        "mimetype": mime_guess::from_path(name).first_or_octet_stream().as_ref(),
        "filetype": name.rsplit_once('.').map_or("binary", |(_, ending)| ending).to_lowercase(),
        "size": link.key.file.size,
        "user": ids::user(&message.uid),
        "created": seconds,
        "timestamp": seconds,
        "mode": "hosted",
        "is_external": false,
        "url_private": url,
        "url_private_download": url,
        "permalink": url,
    })
}
