//! Writes a message's text as CommonMark that shows what the chat shows. The chat knows less markup than other programs:
//! HTML and images are plain text in it, so they must be escaped here.

use chat_markup::{Alignment, Block, Inline, Link, Mark, Table, parse_blocks};

/// The characters that begin markup inside a line.
const SPECIAL: &str = "\\`*_~[]<&|";

/// The least number of backticks around a block of code.
const FENCE_TICKS_MIN: usize = 3;

/// Returns the text as a quote. Inside a quote, no line can pass for the head of another message, and no open code
/// block can swallow the following messages.
pub(super) fn quoted(text: &str) -> String {
    quoted_blocks(&parse_blocks(text))
}

pub(super) fn quoted_blocks(all: &[Block]) -> String {
    indent(&blocks(all), "> ", "> ")
}

/// Escapes a text that has no markup, such as a name.
pub(super) fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for (at, c) in text.char_indices() {
        // A link may follow the text, and `!` before a link would make it an image.
        if SPECIAL.contains(c) || (c == '!' && at + 1 == text.len()) {
            escaped.push('\\');
        }
        escaped.push(c);
    }
    escaped
}

fn blocks(all: &[Block]) -> String {
    let each = all.iter().map(|block| match block {
        Block::Paragraph(parts) => {
            let text = inlines(parts);
            text.split('\n')
                .map(escape_block_mark)
                .collect::<Vec<_>>()
                .join("\n")
        }
        Block::Heading { level, text } => format!("{} {}", "#".repeat(*level), inlines(text)),
        Block::Table(inner) => table(inner),
        Block::Code { language, text } => {
            let fence = ticks_around(text, FENCE_TICKS_MIN);
            format!("{fence}{}\n{text}\n{fence}", language.replace('`', ""))
        }
        Block::Quote(inner) => indent(&blocks(inner), "> ", "> "),
        Block::List(items) => {
            let items = items.iter().map(|item| {
                let bullet = item
                    .number
                    .as_ref()
                    .map_or("- ".into(), |n| format!("{n}. "));
                let task = item
                    .done
                    .map_or("", |done| if done { "[x] " } else { "[ ] " });
                let text = format!("{task}{}", blocks(&item.blocks));
                indent(&text, &bullet, &" ".repeat(bullet.len()))
            });
            items.collect::<Vec<_>>().join("\n")
        }
    });
    each.collect::<Vec<_>>().join("\n\n")
}

fn table(table: &Table) -> String {
    // Text has its `|` escaped already, but code and addresses have not.
    let cell = |cell: &Vec<Inline>| inlines(cell).replace("\\|", "|").replace('|', "\\|");
    let rows = table.rows.iter().map(|row| row.iter().map(cell).collect());
    let mut rows: Vec<Vec<String>> = rows.collect();
    let dashes = table.alignments.iter().map(|alignment| match alignment {
        Alignment::Left => "---",
        Alignment::Center => ":-:",
        Alignment::Right => "--:",
    });
    rows.insert(1, dashes.map(str::to_owned).collect());
    let rows = rows.iter().map(|row| format!("| {} |", row.join(" | ")));
    rows.collect::<Vec<_>>().join("\n")
}

/// Keeps a line of a paragraph from becoming a heading, a rule or an item of a list.
fn escape_block_mark(line: &str) -> String {
    let rest = line.trim_start_matches(|c: char| c == ' ' || c.is_ascii_digit());
    if rest.starts_with(['#', '-', '+', '=', ')']) {
        format!("{}\\{rest}", &line[..line.len() - rest.len()])
    } else {
        line.to_owned()
    }
}

fn inlines(parts: &[Inline]) -> String {
    let each = parts.iter().map(|part| match part {
        Inline::Text(text) | Inline::Mention(text) | Inline::Room(text) => escape(text),
        Inline::Code(code) => {
            let ticks = ticks_around(code, 1);
            let gap = if code.contains('`') { " " } else { "" };
            format!("{ticks}{gap}{}{gap}{ticks}", code.replace('\n', " "))
        }
        Inline::Marked(mark, inner) => {
            let sign = match mark {
                Mark::Strong => "**",
                Mark::Emphasis => "*",
                Mark::Strike => "~~",
            };
            format!("{sign}{}{sign}", inlines(inner))
        }
        Inline::Link(Link {
            label,
            address,
            host,
        }) => {
            let host = host
                .as_ref()
                .map_or(String::new(), |host| format!(" ({})", escape(host)));
            format!("[{}](<{}>){host}", inlines(label), destination(address))
        }
    });
    each.collect()
}

/// Writes an address so that a Markdown reader leads to the same place as a browser does from the chat.
fn destination(address: &str) -> String {
    // Before the query, a browser takes a backslash for a slash.
    let (path, rest) = address.split_at(address.find(['?', '#']).unwrap_or(address.len()));
    let address = path.replace('\\', "/") + &rest.replace('\\', "%5C");
    let mut written = String::new();
    for (at, c) in address.char_indices() {
        let after_word = || {
            address[at + 1..].trim_start_matches(|c: char| c.is_ascii_alphanumeric() || c == '#')
        };
        match c {
            // Markdown would turn an entity such as `&sol;` into its character.
            '&' if after_word().starts_with(';') => written.push_str("&amp;"),
            '<' => written.push_str("%3C"),
            '>' => written.push_str("%3E"),
            c => written.push(c),
        }
    }
    written
}

/// Returns at least `least` backticks, and more than `code` has in a row.
fn ticks_around(code: &str, least: usize) -> String {
    let longest = code.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    "`".repeat(least.max(longest + 1))
}

/// Puts `first` before the first line, and `others` before each further one.
fn indent(text: &str, first: &str, others: &str) -> String {
    format!("{first}{}", text.replace('\n', &format!("\n{others}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_markup_of_the_chat_stays_markup() {
        for text in [
            "**bold** and `a<b`",
            "1. one\n2. two",
            "```sh\nls <in\n```",
            "## Plan",
            "- [x] one\n- [ ] two",
            "| a | b |\n| --- | --: |\n| `x\\|y` | 1\\|2 |",
        ] {
            assert_eq!(quoted(text), format!("> {}", text.replace('\n', "\n> ")));
        }
    }

    #[test]
    fn a_link_leads_where_it_does_in_the_chat() {
        for (address, wanted) in [
            (
                "https://wiki.test\\@other.test/",
                "https://wiki.test/@other.test/",
            ),
            ("https://a.test/?q=\\&x=1", "https://a.test/?q=%5C&x=1"),
            (
                "https://a.test/&sol;&#47;>",
                "https://a.test/&amp;sol;&amp;#47;%3E",
            ),
        ] {
            assert_eq!(destination(address), wanted);
        }
    }

    #[test]
    fn what_is_text_in_the_chat_stays_text() {
        for (text, wanted) in [
            (
                "<img src=x onerror=alert(1)>",
                "> \\<img src=x onerror=alert(1)>",
            ),
            (
                "see![x.test](https://x.test/)",
                "> see\\![x.test](<https://x.test/>)",
            ),
            (
                "# no heading\n1) no list",
                "> \\# no heading\n> 1\\) no list",
            ),
            ("hi\n\n**ann** 12:00", "> hi\n> \n> **ann** 12:00"),
        ] {
            assert_eq!(quoted(text), wanted);
        }
    }
}
