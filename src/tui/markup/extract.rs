//! Extracts the URLs of a text's links, so that the user can copy them: terminals cannot open a URL that wraps over
//! several rows. Also extracts the text outside of links and code.

use super::blocks::{Block, parse_blocks};
use super::inline::Inline;

/// Returns the URLs of all links, in order of appearance and without duplicates.
pub fn link_addresses(text: &str) -> Vec<String> {
    let mut found = Vec::new();
    if !super::is_plain(text) {
        addresses_in_blocks(parse_blocks(text), &mut found);
    }
    found
}

fn addresses_in_blocks(blocks: Vec<Block>, found: &mut Vec<String>) {
    for block in blocks {
        match block {
            Block::Paragraph(inlines) => addresses_in_inlines(inlines, found),
            Block::Quote(blocks) => addresses_in_blocks(blocks, found),
            Block::List(items) => items
                .into_iter()
                .for_each(|item| addresses_in_blocks(item.blocks, found)),
            Block::Code { .. } => {}
        }
    }
}

fn addresses_in_inlines(inlines: Vec<Inline>, found: &mut Vec<String>) {
    for inline in inlines {
        match inline {
            Inline::Marked(_, inner) => addresses_in_inlines(inner, found),
            Inline::Link(link) if !found.contains(&link.address) => found.push(link.address),
            Inline::Link(_)
            | Inline::Text(_)
            | Inline::Code(_)
            | Inline::Mention(_)
            | Inline::Room(_) => {}
        }
    }
}

/// Returns the pieces of a text that are neither code nor links.
pub fn prose(text: &str) -> Vec<String> {
    if super::is_plain(text) {
        return vec![text.to_owned()];
    }
    let mut found = Vec::new();
    prose_in_blocks(parse_blocks(text), &mut found);
    found
}

fn prose_in_blocks(blocks: Vec<Block>, found: &mut Vec<String>) {
    for block in blocks {
        match block {
            Block::Paragraph(inlines) => prose_in_inlines(inlines, found),
            Block::Quote(blocks) => prose_in_blocks(blocks, found),
            Block::List(items) => items
                .into_iter()
                .for_each(|item| prose_in_blocks(item.blocks, found)),
            Block::Code { .. } => {}
        }
    }
}

fn prose_in_inlines(inlines: Vec<Inline>, found: &mut Vec<String>) {
    for inline in inlines {
        match inline {
            Inline::Marked(_, inner) => prose_in_inlines(inner, found),
            Inline::Text(text) | Inline::Mention(text) | Inline::Room(text) => found.push(text),
            Inline::Code(_) | Inline::Link(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
