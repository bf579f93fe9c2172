//! Prepares exported messages for the converter of Slack's webhooks. Unlike a webhook, an export names people and
//! channels by their ids, and has previews of links.

use std::collections::HashMap;

use serde_json::{Value, json};

use crate::web::hooks::slack;

/// Each of these follows the shortcode of an emoji, as the modifier follows the emoji.
const SKIN_TONES: [(&str, &str); 5] = [
    (":skin-tone-2:", "\u{1f3fb}"),
    (":skin-tone-3:", "\u{1f3fc}"),
    (":skin-tone-4:", "\u{1f3fd}"),
    (":skin-tone-5:", "\u{1f3fe}"),
    (":skin-tone-6:", "\u{1f3ff}"),
];

/// The names of users and of open channels, by Slack's ids.
pub(super) type Mentions = HashMap<String, String>;

pub(super) fn message_markdown(
    text: &str,
    mut blocks: Vec<Value>,
    mut attachments: Vec<Value>,
    mentions: &Mentions,
) -> String {
    // A typed message has its whole content in `text`, and again in a `rich_text` block.
    if !text.is_empty() && blocks.iter().all(|block| block["type"] == "rich_text") {
        blocks.clear();
    }
    attachments.retain(|attachment| !is_link_preview(attachment));
    let mut message = json!({"text": text, "blocks": blocks, "attachments": attachments});
    resolve_ids(&mut message, mentions);
    slack::message_markdown(&message)
}

fn is_link_preview(attachment: &Value) -> bool {
    attachment.get("original_url").is_some() && attachment["is_share"] != true
}

fn resolve_ids(json: &mut Value, mentions: &Mentions) {
    match json {
        Value::String(text) => *text = resolve_text(text, mentions),
        Value::Array(items) => items
            .iter_mut()
            .for_each(|item| resolve_ids(item, mentions)),
        Value::Object(fields) => {
            for (key, value) in fields {
                let is_id = key == "user_id" || key == "channel_id";
                match value
                    .as_str()
                    .filter(|_| is_id)
                    .and_then(|id| mentions.get(id))
                {
                    Some(name) => *value = json!(name),
                    None => resolve_ids(value, mentions),
                }
            }
        }
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

/// Replaces references such as `<@U1>` by names. In code, which the converter leaves alone, it also unwraps links.
fn resolve_text(text: &str, mentions: &Mentions) -> String {
    let mut result = String::with_capacity(text.len());
    let (mut rest, mut is_code) = (text, false);
    while let Some((before, after)) = rest.split_once('<')
        && let Some((reference, behind)) = after.split_once('>')
    {
        is_code ^= before.matches('`').count() % 2 == 1;
        result.push_str(before);
        let (target, label) = reference.split_once('|').unwrap_or((reference, reference));
        result.push_str(&match mention(target, mentions) {
            Some(mention) => mention,
            None if is_code => label.to_owned(),
            None => format!("<{reference}>"),
        });
        rest = behind;
    }
    result.push_str(rest);
    if result.contains(":skin-tone-") {
        for (shortcode, modifier) in SKIN_TONES {
            result = result.replace(shortcode, modifier);
        }
    }
    result
}

fn mention(target: &str, mentions: &Mentions) -> Option<String> {
    let (sigil, id) = target.split_at_checked(1)?;
    let name = mentions.get(id).filter(|_| matches!(sigil, "@" | "#"))?;
    Some(format!("{sigil}{name}"))
}
