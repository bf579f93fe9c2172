//! Converts the blocks of Slack's Block Kit. Controls that cannot become a link, such as menus, show only their labels.

use serde_json::Value;

use super::mattermost::{self, SlackLinks};
use super::references::decoded;
use super::rich_text::RichText;
use super::{Names, elements, mrkdwn, scalar, string};
use crate::compose::{Document, Styled};

/// The blocks whose words are all converted.
const WITH_WORDS: [&str; 6] = [
    "header",
    "section",
    "context",
    "rich_text",
    "markdown",
    "table",
];

const WITHOUT_WORDS: [&str; 3] = ["divider", "image", "actions"];

/// `text` is the same message in Slack's markup, if there is one.
pub(super) fn document(blocks: &[Value], names: &dyn Names, text: &str) -> Document {
    let rich_text = RichText::new(names, text);
    let mut document = Document::default();
    for block in blocks {
        match string(&block["type"]) {
            "header" => document.line(inline_text(&block["text"], names).bold()),
            "section" => {
                document.append(text_object(&block["text"], names));
                for field in elements(&block["fields"]) {
                    document.append(text_object(field, names));
                }
                document.line(button(&block["accessory"]));
            }
            "context" => document.append(context(elements(&block["elements"]), names)),
            "image" => {
                let address = block
                    .get("image_url")
                    .unwrap_or(&block["slack_file"]["url"]);
                document.line(Styled::plain(string(&block["alt_text"])).linked(string(address)));
            }
            "actions" => document.line(buttons(elements(&block["elements"]))),
            "rich_text" => document.append(rich_text.document(block)),
            "markdown" => document.markdown(&mattermost::markdown(
                string(&block["text"]),
                SlackLinks::Converted,
            )),
            "table" => {
                for row in elements(&block["rows"]) {
                    document.line(table_row(elements(row), &rich_text));
                }
            }
            _ => push_unknown(&mut document, block, names),
        }
    }
    document
}

/// Returns whether the blocks say all that the message's `text` could say.
pub(super) fn replace_text(blocks: &[Value]) -> bool {
    let mut kinds = blocks.iter().map(|block| string(&block["type"]));
    kinds.clone().any(|kind| WITH_WORDS.contains(&kind))
        && kinds.all(|kind| WITH_WORDS.contains(&kind) || WITHOUT_WORDS.contains(&kind))
}

pub(super) fn buttons(controls: &[Value]) -> Styled {
    Styled::joined(controls.iter().map(button), " · ")
}

/// Returns whether a block or an attachment has something that people are meant to press or fill in, other than a link.
pub fn has_controls(part: &Value) -> bool {
    let actions = if part["type"] == "actions" {
        &part["elements"]
    } else {
        &part["actions"]
    };
    elements(actions)
        .iter()
        .chain([&part["accessory"], &part["element"]])
        .any(is_control)
        || elements(&part["blocks"]).iter().any(has_controls)
}

fn is_control(element: &Value) -> bool {
    element.is_object() && element["type"] != "image" && string(&element["url"]).is_empty()
}

fn button(control: &Value) -> Styled {
    // In an attachment, a label is a string.
    let words = |label: &Value| string(label.get("text").unwrap_or(label)).to_owned();
    if !is_control(control) {
        return plain_text(&words(&control["text"])).linked(string(&control["url"]));
    }
    let options = Vec::from_iter(
        elements(&control["options"])
            .iter()
            .map(|option| words(&option["text"])),
    );
    let labels = [
        words(&control["text"]),
        words(&control["placeholder"]),
        options.join(" / "),
        words(&control["name"]),
        words(&control["type"]),
    ];
    let label = labels.iter().find(|label| !label.trim().is_empty());
    label
        .map(|label| plain_text(&format!("[{label}]")))
        .unwrap_or_default()
}

fn context(parts: &[Value], names: &dyn Names) -> Document {
    let texts = parts.iter().filter(|part| part["type"] != "image");
    let has_blocks = |part: &Value| string(&part["text"]).contains("```");
    if !texts.clone().any(has_blocks) {
        return Styled::joined(texts.map(|part| inline_text(part, names)), "  ").into();
    }
    let mut document = Document::default();
    texts.for_each(|part| document.append(text_object(part, names)));
    document
}

fn table_row(cells: &[Value], rich_text: &RichText<'_>) -> Styled {
    let mut row = Styled::default();
    for (at, cell) in cells.iter().enumerate() {
        row.push_str(if at == 0 { "" } else { " | " });
        row.push(if cell["type"] == "rich_text" {
            rich_text.inline(cell)
        } else {
            Styled::plain(&scalar(cell.get("text").unwrap_or(&cell["value"])))
        });
    }
    row
}

/// Adds the texts and links of a block of another kind, such as a video or a card.
fn push_unknown(document: &mut Document, json: &Value, names: &dyn Names) {
    let Value::Object(fields) = json else {
        return elements(json)
            .iter()
            .for_each(|item| push_unknown(document, item, names));
    };
    if json["text"].is_string() {
        return document.append(text_object(json, names));
    }
    let (title, others): (Vec<_>, Vec<_>) = fields.iter().partition(|(name, _)| *name == "title");
    for (name, value) in title.into_iter().chain(others) {
        match name.as_str() {
            "url" | "title_url" | "video_url" => {
                document.line(Styled::default().linked(string(value)))
            }
            _ => push_unknown(document, value, names),
        }
    }
}

/// Converts a text object, which is plain or in Slack's markup. Some tools send a bare string instead.
fn text_object(json: &Value, names: &dyn Names) -> Document {
    if json["type"] == "plain_text" {
        inline_text(json, names).into()
    } else {
        mrkdwn::document(string(json.get("text").unwrap_or(json)), names)
    }
}

fn inline_text(json: &Value, names: &dyn Names) -> Styled {
    let text = string(json.get("text").unwrap_or(json));
    match (json["type"] == "plain_text", json["emoji"] == false) {
        (true, true) => mrkdwn::literal(text),
        (true, false) => plain_text(text),
        (false, _) => mrkdwn::inline(text, names),
    }
}

/// Returns a text in which only entities and the names of emoji have a meaning.
fn plain_text(text: &str) -> Styled {
    Styled::plain(&mattermost::markdown(&decoded(text), SlackLinks::Kept))
}
