//! Converts a body that is a message for some chat, or that a script has made up. A body may mix the fields of several
//! formats, so each part is shown, whichever others there are.

use chat_markup::compose::Document;
use chat_markup::slack_markup::{mattermost_attachments, mattermost_message, slack_message};
use serde_json::{Value, json};

use super::{Markup, cards, elements, first_text, short, shortened, text};
use crate::slack_api::ids::GroupNames;

const USERNAME_CHARS_MAX: usize = 80;

/// The fields beside `text` that hold a message, in the order in which they are shown.
const TEXT_FIELDS: [&str; 6] = [
    "content",
    "message",
    "msg",
    "body",
    "description",
    "details",
];

/// The fields that are shown in another way, or only say how a chat should present the message.
const KNOWN_FIELDS: [&str; 16] = [
    "title",
    "text",
    "username",
    "ruleUrl",
    "blocks",
    "attachments",
    "embeds",
    "mrkdwn",
    "channel",
    "icon_url",
    "icon_emoji",
    "avatar_url",
    "link_names",
    "tts",
    "version",
    "type",
];

/// Maximum number of other fields that are shown.
const OTHER_FIELDS_MAX: usize = 30;

/// Maximum length of the line for such a field, in characters.
const FIELD_CHARS_MAX: usize = 300;

/// Returns `None` if the body shows nothing.
pub(super) fn convert(json: &Value, markup: Markup) -> Option<String> {
    let mut document = Document::default();
    document.markdown(text(json, ""));
    let card = cards::teams(json);
    let title = if card.is_empty() {
        text(json, "/title")
    } else {
        ""
    };
    let has_slack_parts = ["/blocks", "/attachments"]
        .iter()
        .any(|list| !elements(json, list).is_empty());
    // Slack has no `title`, so a text beside one is Markdown, as in Teams.
    let is_slack = markup == Markup::Slack && (title.is_empty() || has_slack_parts);
    let is_card = !card.is_empty();
    let main = match (is_card, is_slack) {
        (true, _) => card,
        (false, true) => slack_message(json, &GroupNames),
        (false, false) => mattermost_message(json),
    };
    let mut texts = TEXT_FIELDS
        .map(|name| json[name].as_str().unwrap_or_default())
        .to_vec();
    texts.retain(|other| !other.is_empty() && json["text"] != *other);
    texts.dedup();
    let (title_colour, text_colour) = match title {
        "" => ("", colour(json)),
        _ => (colour(json), ""),
    };
    let heading = json!({"color": title_colour, "title": title, "title_link": json["ruleUrl"]});
    document.markdown(&mattermost_attachments(&[heading]));
    document.markdown(&main);
    let other_texts = json!({"color": text_colour, "text": texts.join("\n")});
    document.markdown(&mattermost_attachments(&[other_texts]));
    document.markdown(&cards::discord_embeds(json));
    if document.is_empty() {
        return None;
    }
    // The chats ignore the fields that they do not know, and their clients send many. A script's fields are content.
    if !is_card && (!title.is_empty() || texts.iter().any(|other| json["content"] != *other)) {
        document.code(&other_fields(json));
    }
    // The app is the author, but a script may name its machine only here.
    let mut sender = short(text(json, "/username"), USERNAME_CHARS_MAX).bold();
    if !sender.is_blank() {
        sender.push_str(": ");
    }
    Some(document.after(sender).into_markdown())
}

/// Returns the colour for Apprise's `type`, or for the `state` of Grafana's older alerts.
fn colour(json: &Value) -> &'static str {
    match first_text(json, &["/type", "/state"]) {
        "failure" | "alerting" => "danger",
        "warning" => "warning",
        "success" | "ok" => "good",
        _ => "",
    }
}

/// Returns a line such as `disk.free: 3` for each value that is not shown otherwise.
fn other_fields(json: &Value) -> String {
    let mut fields = FieldLines::default();
    for (name, value) in json.as_object().into_iter().flatten() {
        let is_text = value.is_string() && TEXT_FIELDS.contains(&name.as_str());
        if !is_text && !KNOWN_FIELDS.contains(&name.as_str()) {
            fields.push(name, value);
        }
    }
    if fields.left_out > 0 {
        fields.lines.push(format!("… and {} more", fields.left_out));
    }
    fields.lines.join("\n")
}

#[derive(Default)]
struct FieldLines {
    lines: Vec<String>,
    left_out: usize,
}

impl FieldLines {
    fn push(&mut self, name: &str, value: &Value) {
        let inner = |part: &str| shortened(&format!("{name}.{part}"), FIELD_CHARS_MAX);
        match value {
            Value::Null => {}
            Value::String(text) if text.is_empty() => {}
            Value::Object(fields) => {
                for (part, value) in fields {
                    self.push(&inner(part), value);
                }
            }
            Value::Array(values) => {
                for (at, value) in values.iter().enumerate() {
                    self.push(&inner(&at.to_string()), value);
                }
            }
            Value::String(text) => self.push_line(name, text),
            Value::Bool(_) | Value::Number(_) => self.push_line(name, &value.to_string()),
        }
    }

    fn push_line(&mut self, name: &str, value: &str) {
        if self.lines.len() < OTHER_FIELDS_MAX {
            self.lines
                .push(shortened(&format!("{name}: {value}"), FIELD_CHARS_MAX));
        } else {
            self.left_out += 1;
        }
    }
}
