//! Converts a `rich_text` block, which Slack's editor writes. Each piece of text is an element with its style, so the
//! text itself has no markup.

use std::collections::HashMap;

use serde_json::Value;

use super::references::{decoded, utc_time};
use super::{Names, elements, emoji, scalar, string};
use crate::Mark;
use crate::compose::{Document, Styled};

/// Maximum indent of a list, in levels. Clients show no deeper lists.
const INDENT_MAX: usize = 3;

/// Greatest number before the first item of a list. The number's width is the indent of each further line.
const OFFSET_MAX: u64 = 999_999;

/// Maximum length of the label of a mention. A longer one is no name, and each mention would copy it.
const LABEL_BYTES_MAX: usize = 255;

const STYLES: [(&str, Mark); 3] = [
    ("bold", Mark::Strong),
    ("italic", Mark::Emphasis),
    ("strike", Mark::Strike),
];

pub(super) struct RichText<'a> {
    names: &'a dyn Names,
    /// The labels of mentions, such as the names of groups, by their ids. A block has only the ids.
    labels: HashMap<&'a str, &'a str>,
}

impl<'a> RichText<'a> {
    /// `text` is the same message in Slack's markup.
    pub(super) fn new(names: &'a dyn Names, text: &'a str) -> RichText<'a> {
        let labels = text.split_inclusive('>').filter_map(|piece| {
            let (_, reference) = piece.strip_suffix('>')?.rsplit_once('<')?;
            let (target, label) = reference.split_once('|')?;
            let (_, id) = target.split_once(['@', '#', '^'])?;
            (1..=LABEL_BYTES_MAX)
                .contains(&label.len())
                .then_some((id, label))
        });
        RichText {
            names,
            labels: labels.collect(),
        }
    }

    pub(super) fn document(&self, block: &Value) -> Document {
        let mut document = Document::default();
        // The width of the last marker at each level of the current list.
        let mut widths = Vec::new();
        for part in elements(&block["elements"]) {
            let kind = string(&part["type"]);
            if kind != "rich_text_list" {
                widths.clear();
            }
            let mut converted = Document::default();
            match kind {
                "rich_text_list" => self.push_list(&mut converted, part, &mut widths),
                "rich_text_preformatted" => {
                    converted.code(self.verbatim(part).trim_end_matches('\n'))
                }
                _ => converted.line(self.section(part, !document.is_empty())),
            }
            if kind == "rich_text_quote" || part["border"] == 1 {
                document.quote(converted);
            } else {
                document.append(converted);
            }
        }
        document
    }

    /// Returns the text of an element and of all elements in it, without blocks.
    pub(super) fn inline(&self, json: &Value) -> Styled {
        let Some(inner) = json["elements"].as_array() else {
            return self.piece(json);
        };
        let mut text = Styled::default();
        let mut is_blank = true;
        for element in inner {
            if element.get("elements").is_some() && !is_blank {
                text.push_str(" ");
            }
            let piece = self.inline(element);
            is_blank &= piece.is_blank();
            text.push(piece);
        }
        text
    }

    fn section(&self, part: &Value, follows_block: bool) -> Styled {
        let mut text = self.inline(part);
        // This space has only separated the text from a code block on the same line.
        let first = string(&part["elements"][0]["text"]);
        if follows_block && first.starts_with(' ') && !first.starts_with("  ") {
            text.split_off(text.length().min(1))
        } else {
            text
        }
    }

    /// Adds the items of a list. Slack sends a nested list as a further list with a greater `indent`.
    fn push_list(&self, document: &mut Document, list: &Value, widths: &mut Vec<usize>) {
        let number = |key: &str| list[key].as_u64().unwrap_or(0);
        widths.truncate(
            usize::try_from(number("indent"))
                .unwrap_or(INDENT_MAX)
                .min(INDENT_MAX),
        );
        let indent = " ".repeat(widths.iter().sum());
        let mut width = 0;
        for (at, item) in (1..).zip(elements(&list["elements"])) {
            let marker = if list["style"] == "ordered" {
                format!("{}. ", number("offset").min(OFFSET_MAX) + at)
            } else {
                "- ".to_owned()
            };
            width = marker.len();
            document.item(&format!("{indent}{marker}"), self.inline(item).into());
        }
        widths.push(width);
    }

    fn verbatim(&self, part: &Value) -> String {
        let pieces = elements(&part["elements"]).iter().map(|piece| {
            let label = self.words(piece);
            let address = string(&piece["url"]);
            if address.ends_with(&label) || address.is_empty() {
                label
            } else {
                format!("{label} ({address})")
            }
        });
        pieces.collect()
    }

    fn piece(&self, piece: &Value) -> Styled {
        let has = |style: &str| piece["style"][style] == true;
        let words = self.words(piece);
        let text = if has("code") {
            Styled::code(&words)
        } else {
            Styled::plain(&words)
        };
        let text = if piece["type"] == "emoji" {
            text
        } else {
            text.linked(string(&piece["url"]))
        };
        let marks = STYLES.iter().filter(|(style, _)| has(style));
        marks.fold(text, |text, (_, mark)| text.marked(*mark))
    }

    fn words(&self, piece: &Value) -> String {
        let field = |key: &str| string(&piece[key]);
        match field("type") {
            "user" => self.mention('@', field("user_id"), self.names.user(field("user_id"))),
            "channel" => self.mention(
                '#',
                field("channel_id"),
                self.names.channel(field("channel_id")),
            ),
            "usergroup" => self.mention(
                '@',
                field("usergroup_id"),
                self.names.group(field("usergroup_id")),
            ),
            "broadcast" => format!("@{}", field("range")),
            "emoji" => emoji_of(piece),
            "date" if field("fallback").is_empty() => piece["timestamp"]
                .as_i64()
                .and_then(utc_time)
                .unwrap_or_default(),
            _ => {
                let texts =
                    ["text", "fallback", "value", "label", "url"].map(|key| scalar(&piece[key]));
                texts
                    .into_iter()
                    .find(|text| !text.is_empty())
                    .unwrap_or_default()
            }
        }
    }

    fn mention(&self, sign: char, id: &str, name: Option<String>) -> String {
        let name = name.or_else(|| self.labels.get(id).map(|label| decoded(label)));
        format!(
            "{sign}{}",
            name.as_deref().unwrap_or(id).trim_start_matches(sign)
        )
    }
}

fn emoji_of(piece: &Value) -> String {
    let name = string(&piece["name"]);
    let with_tone = match scalar(&piece["skin_tone"]).as_str() {
        "" => name.to_owned(),
        tone => format!("{name}::skin-tone-{tone}"),
    };
    // An emoji that is newer than the table of names still has its code points.
    let from_code_points = || {
        let points = string(&piece["unicode"]).split('-');
        points
            .map(|point| char::from_u32(u32::from_str_radix(point, 16).ok()?))
            .collect()
    };
    emoji(&with_tone)
        .or_else(from_code_points)
        .unwrap_or_else(|| format!(":{name}:"))
}
