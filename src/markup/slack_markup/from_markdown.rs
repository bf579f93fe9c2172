//! Converts a message for bots: to Slack's markup, or only as far as Slack changes what people type.
//!
//! Invariant: each `<` of the result begins a link, a mention or a room that the message has too. Slack's markup has no
//! other way to write these, so a bot cannot take a user's text for one.

#[cfg(test)]
mod tests;

use chat_protocol::text::{clean, clean_to_edit};

use crate::spans::{SpanKind, spans};
use crate::{
    Block, Inline, ListItem, Mark, Mentions, fold_name, mentions_in, parse_blocks, signed_names,
};

/// Finds Slack's ids of users and channels. Names have no `@` or `#`.
pub trait Ids {
    fn user(&self, name: &str) -> Option<String>;
    fn channel(&self, name: &str) -> Option<String>;

    /// A quote, such as a forwarded message, mentions no app.
    fn is_app(&self, _name: &str) -> bool {
        false
    }
}

/// Replaces only mentions, rooms, links, `&`, `<` and `>`, because any other character may belong to a command.
pub fn as_typed(text: &str, ids: &dyn Ids) -> String {
    let text = &clean_to_edit(text);
    let mut result = String::new();
    let mut copied = 0;
    for span in spans(text) {
        let piece = &text[span.range.clone()];
        result += &escaped(&text[copied..span.range.start]);
        let before = &text[..span.range.start];
        let after = &text[span.range.end..];
        let line = before.rsplit('\n').next().unwrap_or_default();
        result += &match span.kind {
            // Parts of paths, as in `@ann/package` and `feature/#ops`.
            SpanKind::Mention { .. }
                if after
                    .strip_prefix('/')
                    .is_some_and(|rest| rest.starts_with(char::is_alphanumeric)) =>
            {
                escaped(piece)
            }
            SpanKind::Room if before.ends_with('/') => escaped(piece),
            SpanKind::Mention { is_in_quote } => Converter {
                text,
                ids,
                // People also quote without a space, as in e-mails.
                is_in_quote: is_in_quote || line.trim_start().starts_with('>'),
            }
            .mention(piece),
            SpanKind::Room => room(piece, ids),
            SpanKind::Link { address, label } => link(&address, &escaped(&text[label])),
        };
        copied = span.range.end;
    }
    result + &escaped(&text[copied..])
}

pub fn from_markdown(text: &str, ids: &dyn Ids) -> String {
    let text = clean(text, true);
    Converter {
        text: &text,
        ids,
        is_in_quote: false,
    }
    .blocks(&parse_blocks(&text))
}

struct Converter<'a> {
    text: &'a str,
    ids: &'a dyn Ids,
    is_in_quote: bool,
}

impl Converter<'_> {
    fn blocks(&self, blocks: &[Block]) -> String {
        let lines = blocks.iter().map(|block| match block {
            Block::Paragraph(text) => self.inlines(text),
            Block::Heading { text, .. } => format!("*{}*", self.inlines(text)),
            Block::Code { text, .. } => format!("```{}```", escaped(text)),
            Block::Quote(blocks) => {
                let quoted = Converter {
                    is_in_quote: true,
                    ..*self
                }
                .blocks(blocks);
                format!("&gt; {}", quoted.replace('\n', "\n&gt; "))
            }
            Block::List(items) => {
                Vec::from_iter(items.iter().map(|item| self.item(item))).join("\n")
            }
            Block::Table(table) => {
                let row = |cells: &Vec<Vec<Inline>>| {
                    Vec::from_iter(cells.iter().map(|cell| self.inlines(cell))).join(" | ")
                };
                Vec::from_iter(table.rows.iter().map(row)).join("\n")
            }
        });
        Vec::from_iter(lines).join("\n")
    }

    fn item(&self, item: &ListItem) -> String {
        let marker = item
            .number
            .as_ref()
            .map_or("•".to_owned(), |number| format!("{number}."));
        let task = item
            .done
            .map_or("", |done| if done { "[x] " } else { "[ ] " });
        let text = self.blocks(&item.blocks);
        // An indent would change the lines of code.
        if item
            .blocks
            .iter()
            .any(|block| matches!(block, Block::Code { .. }))
        {
            format!("{marker} {task}{text}")
        } else {
            format!("{marker} {task}{}", text.replace('\n', "\n    "))
        }
    }

    fn inlines(&self, inlines: &[Inline]) -> String {
        let pieces = inlines.iter().map(|inline| match inline {
            Inline::Text(text) => escaped(text),
            Inline::Marked(mark, inner) => {
                let sign = match mark {
                    Mark::Strong => '*',
                    Mark::Emphasis => '_',
                    Mark::Strike => '~',
                };
                format!("{sign}{}{sign}", self.inlines(inner))
            }
            Inline::Code(code) if code.contains('`') => format!("```{}```", escaped(code)),
            Inline::Code(code) => format!("`{}`", escaped(code)),
            Inline::Link(target) => link(
                &target.address,
                &self.inlines(&target.label).replace('\n', " "),
            ),
            Inline::Mention(text) => self.mention(text),
            Inline::Room(text) => room(text, self.ids),
        });
        pieces.collect()
    }

    /// In a script without spaces, `text` may go on after the name. The longest name that mentions somebody counts.
    fn mention(&self, text: &str) -> String {
        let reference = |word: &str| {
            let names = [word.to_owned()];
            let folded = fold_name(word);
            let mentions = || Mentions::of(self.text, &names, &[]);
            match (folded.as_str(), self.ids.user(word)) {
                _ if mentions_in(text, word).is_empty() => None,
                _ if self.is_in_quote && self.ids.is_app(word) => None,
                (_, Some(id)) => mentions().signed_name.then(|| format!("@{id}")),
                ("here", None) => mentions().here.then(|| "!here".to_owned()),
                ("room" | "channel" | "all" | "everyone", None) => {
                    mentions().room.then(|| "!channel".to_owned())
                }
                _ => None,
            }
        };
        let references = signed_names(text).filter_map(|word| Some((reference(word)?, word)));
        match references.last() {
            Some((reference, word)) => format!("<{reference}>{}", escaped(&text[1 + word.len()..])),
            None => escaped(text),
        }
    }
}

fn room(text: &str, ids: &dyn Ids) -> String {
    match ids.channel(&text[1..]) {
        Some(id) => format!("<#{id}|{}>", escaped(&text[1..])),
        None => escaped(text),
    }
}

/// `label` is escaped already.
fn link(address: &str, label: &str) -> String {
    let address = escaped(address);
    let target = address.replace('|', "%7C");
    if label == address {
        format!("<{target}>")
    } else {
        format!("<{target}|{label}>")
    }
}

fn escaped(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
}
