//! Converts messages of Slack and Mattermost to our Markdown, for incoming webhooks, bots and imports. `from_markdown`
//! goes the other way.
//!
//! Invariant: addresses, code and all text that is not markup are shown unchanged. The modules here parse their format
//! into a [`Document`], which takes care of escaping.

mod attachments;
mod blocks;
mod emoji;
mod from_markdown;
mod mattermost;
mod mrkdwn;
#[cfg(test)]
mod property_tests;
mod references;
mod rich_text;
#[cfg(test)]
mod tests;

use serde_json::Value;

use crate::compose::Document;
use attachments::Dialect;

pub use blocks::has_controls;
pub use emoji::{EMOJI_NAMES, emoji, emoji_name};
pub use from_markdown::{Ids, as_typed, from_markdown};

/// Finds the names of users and channels by Slack's ids. Names have no `@` or `#`.
pub trait Names {
    fn user(&self, id: &str) -> Option<String>;
    fn channel(&self, id: &str) -> Option<String>;

    fn group(&self, _id: &str) -> Option<String> {
        None
    }
}

/// For webhooks, which come without a list of users and channels.
pub struct NoNames;

impl Names for NoNames {
    fn user(&self, _: &str) -> Option<String> {
        None
    }

    fn channel(&self, _: &str) -> Option<String> {
        None
    }
}

/// Converts a text in Slack's markup.
pub fn mrkdwn(text: &str, names: &dyn Names) -> String {
    mrkdwn::document(text, names).into_markdown()
}

/// Converts a message or the body of a webhook: its blocks or else its text, followed by its attachments.
pub fn slack_message(message: &Value, names: &dyn Names) -> String {
    let has_only_text = elements(&message["blocks"]).is_empty()
        && elements(&message["attachments"]).is_empty()
        && message["mrkdwn"] != false;
    if has_only_text {
        mrkdwn(&scalar(&message["text"]), names)
    } else {
        whole_message(message, Dialect::Slack(names))
    }
}

/// Converts the body of a webhook for Mattermost, which has Slack's fields with Markdown in them.
pub fn mattermost_message(message: &Value) -> String {
    whole_message(message, Dialect::Mattermost)
}

fn whole_message(message: &Value, dialect: Dialect<'_>) -> String {
    let text = scalar(&message["text"]);
    let blocks = elements(&message["blocks"]);
    let mut document = Document::default();
    // Beside blocks, `text` is only the short form for notifications.
    let shown = blocks::document(blocks, dialect.names(), &text);
    if shown.is_empty() || !blocks::replace_text(blocks) {
        document.append(if message["mrkdwn"] == false {
            mrkdwn::literal(&text).into()
        } else {
            dialect.document(&message["text"])
        });
    }
    document.append(shown);
    for attachment in elements(&message["attachments"]) {
        document.append(attachments::document(attachment, dialect));
    }
    document.into_markdown()
}

/// Replaces names such as `:tada:` by their emoji, outside code and URLs. The text is Markdown: a message that somebody
/// has typed, or a post of Mattermost.
pub fn with_emoji(text: &str) -> String {
    mattermost::markdown(text, mattermost::SlackLinks::Kept)
}

/// Converts the attachments of a Mattermost post, which have Slack's fields with Markdown in them.
pub fn mattermost_attachments(attachments: &[Value]) -> String {
    let mut document = Document::default();
    for attachment in attachments {
        document.append(attachments::document(attachment, Dialect::Mattermost));
    }
    document.into_markdown()
}

/// Returns a string, or an empty one for any other value.
fn string(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Returns a value as text. Some tools send a number where a string belongs.
fn scalar(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Null => String::new(),
        other => other.to_string(),
    }
}

fn elements(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}
