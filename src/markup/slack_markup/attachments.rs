//! Converts an attachment: the box with a coloured edge that apps put below a message.

use serde_json::Value;

use super::mattermost::{self, SlackLinks};
use super::{Names, NoNames, blocks, elements, mrkdwn, scalar, string};
use crate::compose::{Document, Styled};

/// A colour is grey if its strongest and its weakest part differ by less than this, of 255.
const GREY_BELOW: i32 = 48;

/// The markup in the texts of an attachment.
#[derive(Clone, Copy)]
pub(super) enum Dialect<'a> {
    Slack(&'a dyn Names),
    Mattermost,
}

impl Dialect<'_> {
    pub(super) fn names(&self) -> &dyn Names {
        match self {
            Dialect::Slack(names) => *names,
            Dialect::Mattermost => &NoNames,
        }
    }

    pub(super) fn document(&self, text: &Value) -> Document {
        let text = scalar(text);
        if let Dialect::Slack(names) = self {
            return mrkdwn::document(&text, *names);
        }
        let mut document = Document::default();
        document.markdown(&mattermost::markdown(&text, SlackLinks::Converted));
        document
    }

    /// Parses a title or a name. Mattermost shows no marks in these.
    fn inline(&self, text: &Value, address: &Value) -> Styled {
        let text = scalar(text);
        let shown = match self {
            Dialect::Mattermost if !text.contains("](") && !text.contains('|') => {
                Styled::plain(&mattermost::markdown(text.trim(), SlackLinks::Kept))
            }
            _ => mrkdwn::inline(&text, self.names()),
        };
        if shown.is_blank() {
            shown
        } else {
            shown.linked(string(address))
        }
    }
}

pub(super) fn document(json: &Value, dialect: Dialect<'_>) -> Document {
    let mut body = content(json, dialect);
    if body.is_empty() {
        body = dialect.document(&json["fallback"]);
    }
    body.line(Styled::default().linked(string(&json["image_url"])));
    body.line(blocks::buttons(elements(&json["actions"])));
    body.append(dialect.document(&json["footer"]));
    let mut document = dialect.document(&json["pretext"]);
    if document.is_empty() && body.is_empty() {
        return document;
    }
    let mark = Styled::plain(colour_mark(string(&json["color"])));
    if json["is_share"] == true {
        document.quote(body);
    } else if body.is_empty() {
        document = document.after(mark);
    } else {
        document.append(body.after(mark));
    }
    document
}

fn content(json: &Value, dialect: Dialect<'_>) -> Document {
    let mut content = Document::default();
    content.line(dialect.inline(&json["author_name"], &json["author_link"]));
    content.line(dialect.inline(&json["title"], &json["title_link"]).bold());
    content.append(dialect.document(&json["text"]));
    for field in elements(&json["fields"]) {
        let mut name = dialect.inline(&field["title"], &Value::Null).bold();
        let value = dialect.document(&field["value"]);
        if !name.is_blank() && !value.is_empty() {
            let has_colon = string(&field["title"]).trim_end().ends_with(':');
            name.push_str(if has_colon { " " } else { ": " });
        }
        content.append(value.after(name));
    }
    content.append(blocks::document(
        elements(&json["blocks"]),
        dialect.names(),
        "",
    ));
    content
}

/// Returns a circle and a space for a colour that tells a state: red, yellow or green. Other colours are decoration.
fn colour_mark(colour: &str) -> &'static str {
    let degrees = match colour.trim().to_ascii_lowercase().as_str() {
        "danger" | "attention" | "red" => Some(0),
        "warning" | "orange" | "yellow" => Some(45),
        "good" | "green" => Some(120),
        code => hue(code.trim_start_matches('#')),
    };
    match degrees {
        Some(..18 | 335..) => "🔴 ",
        Some(18..70) => "🟡 ",
        Some(70..170) => "🟢 ",
        _ => "",
    }
}

/// Returns the hue of a colour such as `d00000` or `f00`, in degrees. Grey has none.
fn hue(code: &str) -> Option<i32> {
    let number = i32::from_str_radix(code, 16).ok()?;
    let [red, green, blue] = match code.len() {
        3 => [8, 4, 0].map(|shift| ((number >> shift) & 0xf) * 0x11),
        6 => [16, 8, 0].map(|shift| (number >> shift) & 0xff),
        _ => return None,
    };
    let strongest = red.max(green).max(blue);
    let range = strongest - red.min(green).min(blue);
    let (base, difference) = match strongest {
        _ if range < GREY_BELOW => return None,
        part if part == red => (360, green - blue),
        part if part == green => (120, blue - red),
        _ => (240, red - green),
    };
    Some((base + 60 * difference / range) % 360)
}
