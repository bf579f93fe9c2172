//! How the timeline shows messages.

use crate::text::markup::cache::MarkupCache;

#[derive(Clone, Debug, Default)]
pub(crate) struct Display {
    /// Whether texts appear as typed, without formatting.
    pub is_plain: bool,
    /// Whether the timeline hides who joins and leaves.
    pub hides_joins: bool,
    /// The parsed markup of message texts, so that the client does not parse a text for each draw.
    pub markup_cache: MarkupCache,
}
