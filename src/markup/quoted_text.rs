//! Keeps quoted text from commanding a bot. A sender may quote anybody, for example the title of an outsider's commit.
//!
//! In such text, the `@` before a bot's name becomes a look-alike. So no bot finds a mention, by whichever protocol it
//! reads. The names of people and groups stay as they are, and notify them.

use chat_protocol::is_name_char;
use chat_protocol::limits::TEXT_CHARS_MAX;
use chat_protocol::text::clean_to_edit;
use serde_json::Value;

use crate::mentions_in;
use crate::spans::{SpanKind, spans};

const LOOK_ALIKE: &str = "＠";

/// In these fields of a message, the sender speaks. All others, such as titles and attachments, usually hold data.
const OWN_WORDS: [&str; 6] = ["text", "blocks", "content", "message", "msg", "body"];

/// For Markdown that is quoted as a whole.
pub fn without_bot_mentions(markdown: &str, bots: &[String]) -> String {
    replace_mentions(markdown, bots, |_| true)
}

/// Converts a message of Slack's form or a similar one to Markdown, in which only its quoted parts mention no bot.
pub fn convert_guarding_bots(
    message: &Value,
    bots: &[String],
    convert: impl Fn(&Value) -> String,
) -> String {
    let markdown = convert(message);
    if without_bot_mentions(&markdown, bots) == markdown {
        return markdown;
    }
    // Only the finished Markdown tells what is a mention. A second conversion, with each quoted `@` marked, tells where each
    // has come from.
    let signs = |markdown: &str| {
        Vec::from_iter(
            clean_to_edit(markdown)
                .matches(is_sign)
                .map(|sign| sign == LOOK_ALIKE),
        )
    };
    let is_quoted = signs(&convert(&with_quotes_marked(message)));
    let is_in_step = is_quoted.len() == signs(&markdown).len();
    replace_mentions(&markdown, bots, |number| !is_in_step || is_quoted[number])
}

/// `is_quoted` gets the number of the sign in the text.
fn replace_mentions(markdown: &str, bots: &[String], is_quoted: impl Fn(usize) -> bool) -> String {
    if bots.is_empty() || !markdown.contains('@') {
        return markdown.to_owned();
    }
    // Readers skip control characters, also within a name.
    let text = clean_to_edit(markdown);
    let signs = Vec::from_iter(text.match_indices(is_sign).map(|(at, _)| at));
    let mut result = String::new();
    let mut copied = 0;
    let starts = if text.chars().count() > TEXT_CHARS_MAX {
        // The text will be split, and any `@` may then begin a message.
        Vec::from_iter(text.match_indices('@').map(|(at, _)| at))
    } else {
        spans(&text)
            .into_iter()
            .filter(|span| matches!(span.kind, SpanKind::Mention { .. }))
            .map(|span| span.range.start)
            .collect()
    };
    for at in starts {
        let word = &text[at..text.len() - text[at + 1..].trim_start_matches(is_name_char).len()];
        let names_bot = |bot: &String| {
            mentions_in(word, bot)
                .iter()
                .any(|mention| mention.start == 0)
        };
        if bots.iter().any(names_bot) && signs.binary_search(&at).is_ok_and(&is_quoted) {
            result.extend([&text[copied..at], LOOK_ALIKE]);
            copied = at + 1;
        }
    }
    match copied {
        0 => markdown.to_owned(),
        _ => result + &text[copied..],
    }
}

fn is_sign(c: char) -> bool {
    c == '@' || LOOK_ALIKE.starts_with(c)
}

/// The forms that mention a bot in a part of a message.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Mentions {
    Nothing,
    /// Only `<@ID>`.
    References,
    Names,
}

fn with_quotes_marked(message: &Value) -> Value {
    let is_off = |name: &str| matches!(message[name].to_string().trim_matches('"'), "false" | "0");
    let is_verbatim = message["parse"] == "none" || is_off("link_names");
    let mut marked = message.clone();
    for (name, value) in marked.as_object_mut().into_iter().flatten() {
        let mentions = match name.as_str() {
            "text" if is_off("mrkdwn") => Mentions::Nothing,
            name if OWN_WORDS.contains(&name) && !is_verbatim => Mentions::Names,
            "text" | "blocks" | "attachments" => Mentions::References,
            _ => Mentions::Nothing,
        };
        mark(value, mentions);
    }
    marked
}

fn mark(value: &mut Value, outer: Mentions) {
    let mentions = match value["type"].as_str() {
        Some("plain_text" | "text" | "raw_text" | "link" | "image") => Mentions::Nothing,
        _ if value["verbatim"] == true => outer.min(Mentions::References),
        _ => outer,
    };
    match value {
        Value::Array(items) => items.iter_mut().for_each(|item| mark(item, mentions)),
        Value::Object(fields) => fields.values_mut().for_each(|field| mark(field, mentions)),
        Value::String(text) if mentions < Mentions::Names => {
            let is_reference = |at: usize| {
                mentions == Mentions::References
                    && text[..at].ends_with('<')
                    && is_id(&text[at + 1..])
            };
            let pieces = text.match_indices(|_| true).map(|(at, c)| {
                if c == "@" && !is_reference(at) {
                    LOOK_ALIKE
                } else {
                    c
                }
            });
            // The label of a group is shown with an `@` too.
            *text = String::from_iter(pieces).replace("<!subteam^", LOOK_ALIKE);
        }
        _ => {}
    }
}

/// Returns whether the text after a `<@` completes a reference.
fn is_id(rest: &str) -> bool {
    rest.trim_start_matches(|c: char| c.is_alphanumeric() || "._-".contains(c))
        .starts_with(['>', '|'])
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::slack_markup::{NoNames, slack_message};

    #[test]
    fn splitting_a_long_text_uncovers_no_mention() {
        let text = "x".repeat(TEXT_CHARS_MAX) + "@robot go";
        assert!(without_bot_mentions(&text, &["robot".to_owned()]).ends_with("＠robot go"));
    }

    #[test]
    fn only_the_senders_own_words_mention_a_bot() {
        let section = |text: Value| json!({"type": "section", "text": text});
        let plain = |text: &str| section(json!({"type": "plain_text", "text": text}));
        let verbatim = section(
            json!({"type": "mrkdwn", "verbatim": true, "text": "<@robot> check: @robot go"}),
        );
        let rich = json!({"type": "rich_text", "elements": [{"elements": [{"type": "text", "text": "@robot"}]}]});
        #[rustfmt::skip]
        let cases = [
            (json!({"text": "@robot go"}), "@robot go"),
            (json!({"text": "@Robot go", "mrkdwn": false}), "＠Robot go"),
            (json!({"text": "@robot go", "link_names": 0}), "＠robot go"),
            (json!({"text": "@robot go", "parse": "none"}), "＠robot go"),
            (json!({"text": "@robot see", "attachments": [{"text": "@robot go"}]}), "@robot see\n＠robot go"),
            (json!({"blocks": [verbatim]}), "@robot check: ＠robot go"),
            (json!({"attachments": [{"text": "<!subteam^x|robot> go"}]}), "＠robot go"),
            (json!({"blocks": [rich]}), "＠robot"),
            (json!({"blocks": [plain("<@robot> @ro\u{1}bot @robotさん")]}), "<＠robot> ＠robot ＠robotさん"),
            (json!({"blocks": [plain("@robot @ann @here @robotics a@robot.example")]}), "＠robot @ann @here @robotics a@robot.example"),
        ];
        for (message, expected) in cases {
            let markdown = convert_guarding_bots(&message, &["robot".to_owned()], |it| {
                slack_message(it, &NoNames)
            });
            assert_eq!(markdown, expected, "{message}");
        }
    }
}
