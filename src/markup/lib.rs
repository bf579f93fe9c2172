//! The Markdown of messages, and the rule for mentions. The rules match the web client's, so that a message looks the
//! same in the terminal and in the browser. Text without markup stays as it was typed, line breaks included.
//!
//! Invariant: the parser reads each line once for each level of nesting, and the number of levels is bounded, so the
//! time is linear in the length of the text.
//!
//! No library parses it, because the chat has its own dialect, in which `snake_case` and `2*3*4` are not markup.

mod alert_labels;
mod blocks;
pub mod compose;
mod extract;
#[cfg(test)]
mod fence_tests;
mod forwarded;
pub mod full_names;
mod inline;
mod links;
mod mention_match;
mod mentions;
mod quoted_text;
pub mod slack_markup;
mod spans;
mod table;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod verbatim_tests;
mod word_index;

pub use blocks::{Block, ListItem, parse_blocks};
use chat_protocol::limits::TEXT_CHARS_MAX;
pub use extract::{alert_summary, excerpt, headline, link_addresses, plain_text, prose};
pub use inline::{Inline, Link, Mark};
pub use mention_match::{is_unspaced, mentions_in, name_prefix};
pub use mentions::{Mentions, fold_name, group_words, signed_mentions, signed_names};
pub use quoted_text::{convert_guarding_bots, without_bot_mentions};
pub use table::{Alignment, Table};
pub use word_index::WordIndex;

/// Maximum number of bytes of a text to parse. A longer text violates the protocol's limit, and is shown unparsed.
const BYTES_MAX: usize = TEXT_CHARS_MAX * 4;

/// Clients fold a block that has more lines than this.
pub const UNFOLDED_LINES_MAX: usize = 15;

/// Returns true if a text can be shown without parsing, as most texts can. This check is quick but not exact: it may
/// also return false for a text without markup.
pub fn is_plain(text: &str) -> bool {
    text.len() > BYTES_MAX
        || (!text.contains('\t')
            && inline::is_plain(text)
            && !blocks::may_have_blocks(text)
            && text.split('\n').nth(UNFOLDED_LINES_MAX).is_none())
}
