//! A forwarded message mentions nobody: not its author, and nobody whom its text names. The web app follows the same rule
//! (`forwarded.ts`).

use chat_protocol::files::FORWARDED_PREFIX;
use chat_protocol::is_name_char;

use crate::{Block, Inline};

/// Removes each heading such as `Forwarded from ann:`, and the quote that follows it.
pub(crate) fn remove_forwarded(blocks: &mut Vec<Block>) {
    let mut follows_heading = false;
    blocks.retain_mut(|block| {
        let is_forwarded = follows_heading && matches!(block, Block::Quote(_));
        follows_heading = match block {
            Block::Paragraph(inlines) => remove_headings(inlines),
            _ => false,
        };
        !is_forwarded
    });
}

/// Returns whether the paragraph has ended with a heading.
fn remove_headings(inlines: &mut [Inline]) -> bool {
    let mut ends_with_heading = false;
    for inline in inlines {
        ends_with_heading = false;
        if let Inline::Text(text) = inline
            && text.contains(FORWARDED_PREFIX)
        {
            ends_with_heading = strip_heading(text).is_some();
            let lines = text.split('\n');
            let kept = lines.map(|line| strip_heading(line).unwrap_or(line));
            *text = Vec::from_iter(kept).join("\n");
        }
    }
    ends_with_heading
}

/// If the text ends with a heading, returns the text before it.
fn strip_heading(text: &str) -> Option<&str> {
    let before_author = text.strip_suffix(':')?.trim_end_matches(is_name_char);
    before_author.strip_suffix(FORWARDED_PREFIX)
}
