//! Text on its way to the screen: sanitizing, wrapping, colours and highlighting.

pub(super) mod dragged_paths;
pub(super) mod emoji;
pub(super) mod file_lines;
pub(super) mod fuzzy;
pub(crate) mod hyperlinks;
pub(crate) mod markup;
pub(crate) mod message_links;
pub mod sanitize;
pub(super) mod search_highlight;
pub mod theme;
pub(crate) mod unread_label;
pub(crate) mod viewable;
pub(crate) mod web_address;
pub(super) mod wrap;
