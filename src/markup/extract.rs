//! Extracts the URLs of a text's links, so that the user can copy them: terminals cannot open a URL that wraps over
//! several rows. Also extracts the text outside of links and code, and the text without its markup.

use super::blocks::{Block, parse_blocks};
use super::inline::Inline;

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
    let line = Vec::from_iter(plain_text(text).split_whitespace()).join(" ");
    match line.chars().nth(CHARS_MAX) {
        Some(_) => line.chars().take(CHARS_MAX - 1).chain(['…']).collect(),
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
}
