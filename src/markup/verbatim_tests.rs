//! Tests that a message shows the output of a program unchanged, after the function `verbatim` has prepared it as
//! Markdown.

use chat_protocol::outgoing_text::{code, verbatim};
use proptest::prelude::*;

use super::blocks::{Block, parse_blocks};
use super::inline::Inline;

/// Returns the displayed text, or `None` if any of it would look different from what was written.
fn displayed_text(text: &str) -> Option<String> {
    match parse_blocks(text).as_slice() {
        [Block::Code { language, text }] if language.is_empty() => Some(text.clone()),
        [Block::Paragraph(inlines)] => inlines.iter().map(displayed_inline).collect(),
        _ => None,
    }
}

fn displayed_inline(inline: &Inline) -> Option<String> {
    match inline {
        Inline::Text(text) | Inline::Mention(text) | Inline::Room(text) => Some(text.clone()),
        Inline::Link(link) => Some(link.address.clone()),
        Inline::Marked(..) | Inline::Code(_) => None,
    }
}

proptest! {
    #[test]
    fn program_output_is_displayed_exactly_as_it_was_written(
        text in "([a-cA1é日]|[*_~`>#|+.@/:$!-]|\\[|\\]|\\(|\\)|\\\\|  ?|\n|https://a\\.example/){1,30}"
    ) {
        let written = text.trim_start_matches('\n').trim_end();
        prop_assume!(!written.is_empty());
        let sent = verbatim(&text);
        let read = displayed_text(&sent);
        prop_assert_eq!(read.as_deref(), Some(written), "{:?}", &sent);
        if sent != written {
            prop_assert_eq!(code(&sent), Some(written));
        }
    }
}
