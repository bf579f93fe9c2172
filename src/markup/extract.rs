//! Extracts the URLs of a text's links, so that the user can copy them: terminals cannot open a URL that wraps over
//! several rows. Also extracts the text outside of links and code, and the text without its markup.

use super::blocks::{Block, parse_blocks};
use super::inline::{Inline, Mark};

/// Returns the URLs of all links, in order of appearance and without duplicates.
pub fn link_addresses(text: &str) -> Vec<String> {
    let mut found = Vec::new();
    for inline in leaves(text) {
        if let Inline::Link(link) = inline
            && !found.contains(&link.address)
        {
            found.push(link.address);
        }
    }
    found
}

/// Returns the pieces of a text that are neither code nor links.
pub fn prose(text: &str) -> Vec<String> {
    let pieces = leaves(text).into_iter().filter_map(|inline| match inline {
        Inline::Text(text) | Inline::Mention(text) | Inline::Room(text) => Some(text),
        Inline::Code(_) | Inline::Link(_) | Inline::Marked(..) => None,
    });
    pieces.collect()
}

/// Returns a text as people read it, without its markup and with the labels of its links.
pub fn plain_text(text: &str) -> String {
    if super::is_plain(text) {
        text.to_owned()
    } else {
        plain_blocks(parse_blocks(text))
    }
}

/// Returns the beginning of a text as one plain line, for a list.
pub fn excerpt(text: &str) -> String {
    const CHARS_MAX: usize = 200;
    one_line(&plain_text(text), CHARS_MAX)
}

/// Returns a short line that tells a page from others, also when a narrow screen cuts it off. It leaves out the leading
/// mentions, and moves a label behind the bold name that follows it: `@oncall firing: **DiskFull**` becomes
/// `DiskFull · firing`.
pub fn headline(text: &str) -> String {
    const CHARS_MAX: usize = 100;
    let mut blocks = parse_blocks(text);
    if let Some(Block::Paragraph(inlines)) = blocks.first_mut() {
        remove_leading_mentions(inlines);
        move_label_behind_name(inlines);
    }
    match one_line(&plain_blocks(blocks), CHARS_MAX) {
        line if line.is_empty() => one_line(&plain_text(text), CHARS_MAX),
        line => line,
    }
}

fn remove_leading_mentions(inlines: &mut Vec<Inline>) {
    let is_separator = |c: char| c.is_whitespace() || matches!(c, ',' | ':');
    let is_address = |inline: &&Inline| match inline {
        // In a language without spaces, a mention may include the words that follow the name.
        Inline::Mention(mention) => mention.is_ascii(),
        Inline::Text(text) => text.chars().all(is_separator),
        _ => false,
    };
    let count = inlines.iter().take_while(is_address).count();
    inlines.drain(..count);
    if let Some(Inline::Text(text)) = inlines.first_mut() {
        *text = text.trim_start_matches(is_separator).to_owned();
    }
}

fn move_label_behind_name(inlines: &mut Vec<Inline>) {
    let [Inline::Text(label), Inline::Marked(Mark::Strong, _), ..] = inlines.as_slice() else {
        return;
    };
    if let Some(label) = label.strip_suffix(": ") {
        let moved = Inline::Text(format!(" · {label}"));
        inlines.remove(0);
        inlines.insert(1, moved);
    }
}

fn one_line(plain: &str, chars_max: usize) -> String {
    let line = Vec::from_iter(plain.split_whitespace()).join(" ");
    match line.chars().nth(chars_max) {
        Some(_) => line.chars().take(chars_max - 1).chain(['…']).collect(),
        None => line,
    }
}

fn plain_blocks(blocks: Vec<Block>) -> String {
    let row =
        |cells: Vec<Vec<Inline>>| Vec::from_iter(cells.into_iter().map(plain_inlines)).join(" | ");
    let lines = blocks.into_iter().flat_map(|block| match block {
        Block::Paragraph(text) | Block::Heading { text, .. } => vec![plain_inlines(text)],
        Block::Table(table) => table.rows.into_iter().map(row).collect(),
        Block::Quote(blocks) => vec![plain_blocks(blocks)],
        Block::List(items) => items
            .into_iter()
            .map(|item| plain_blocks(item.blocks))
            .collect(),
        Block::Code { text, .. } => vec![text],
    });
    Vec::from_iter(lines).join("\n")
}

fn plain_inlines(inlines: Vec<Inline>) -> String {
    let texts = inlines.into_iter().map(|inline| match inline {
        Inline::Text(text) | Inline::Code(text) | Inline::Mention(text) | Inline::Room(text) => {
            text
        }
        Inline::Marked(_, inner) => plain_inlines(inner),
        Inline::Link(link) => plain_inlines(link.label),
    });
    texts.collect()
}

/// Returns the parts of all texts in order, with their emphasis removed.
fn leaves(text: &str) -> Vec<Inline> {
    if super::is_plain(text) {
        return vec![Inline::Text(text.to_owned())];
    }
    leaves_of_blocks(parse_blocks(text))
}

fn leaves_of_blocks(blocks: Vec<Block>) -> Vec<Inline> {
    let leaves = blocks.into_iter().flat_map(|block| match block {
        Block::Paragraph(text) | Block::Heading { text, .. } => without_emphasis(text),
        Block::Table(table) => {
            without_emphasis(table.rows.into_iter().flatten().flatten().collect())
        }
        Block::Quote(blocks) => leaves_of_blocks(blocks),
        Block::List(items) => {
            leaves_of_blocks(items.into_iter().flat_map(|item| item.blocks).collect())
        }
        Block::Code { .. } => Vec::new(),
    });
    leaves.collect()
}

fn without_emphasis(inlines: Vec<Inline>) -> Vec<Inline> {
    let leaves = inlines.into_iter().flat_map(|inline| match inline {
        Inline::Marked(_, inner) => without_emphasis(inner),
        leaf => vec![leaf],
    });
    leaves.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn headings_tasks_and_the_cells_of_tables_are_prose() {
        let text = "## Ann\n- [x] bo\n\ncy | `dan`\n-|-\n@eve | https://a.example";
        assert_eq!(prose(text), ["Ann", "bo", "cy", "@eve"]);
        assert_eq!(link_addresses(text), ["https://a.example"]);
    }

    #[test]
    fn link_addresses_are_found_in_all_markup_except_code() {
        let text = "see **https://a.example/x**, [the notes](https://b.example).\n\
                    > https://c.example\n- https://a.example/x\n```\nhttps://code.example\n```";
        let wanted = [
            "https://a.example/x",
            "https://b.example",
            "https://c.example",
        ];
        assert_eq!(link_addresses(text), wanted);
        assert!(link_addresses("none here").is_empty());
    }

    #[test]
    fn a_headline_begins_with_what_tells_a_page_from_others_and_loses_no_word() {
        for (text, expected) in [
            (
                "@oncall 🔥 firing (2): **[DiskFull](https://a.example/)** (critical)\nhost=db1",
                "DiskFull · 🔥 firing (2) (critical) host=db1",
            ),
            ("@ann, @bo: the shop is down", "the shop is down"),
            ("@ann do **not** restart db2", "do not restart db2"),
            ("the shop is down, @ann", "the shop is down, @ann"),
            ("@oncall", "@oncall"),
            ("@oncall\n```\nexit 1\n```", "exit 1"),
            ("", ""),
        ] {
            assert_eq!(headline(text), expected);
        }
    }
}
