//! A cache of parsed texts, so that the client does not parse them again each time it draws the screen. The size of the
//! cache is bounded, and it keeps the texts that are still shown.

use std::cell::RefCell;
use std::collections::HashMap;
use std::sync::Arc;

use chat_markup::is_plain;

use super::display_blocks::{DisplayBlock, parse_display_blocks, plain_text};

/// Maximum number of texts in each of the cache's two maps (recently used texts, and older ones). This is more than fit
/// on any screen.
const TEXTS_MAX: usize = 200;

/// Maximum total bytes of the texts in each of the cache's two maps (recently used texts, and older ones).
const BYTES_MAX: usize = 256 * 1024;

/// The cache of parsed texts. The views fill it while they draw, and they have only a shared reference to the state, so
/// the cache needs a `RefCell`. An entry depends only on its text, so it never becomes outdated.
#[derive(Clone, Debug, Default)]
pub struct MarkupCache(RefCell<Generations>);

#[derive(Clone, Debug, Default)]
struct Generations {
    young: HashMap<String, Arc<Vec<DisplayBlock>>>,
    /// Texts that were in use earlier. If a view requests one of them again, the text moves to `young`. Once `young` is
    /// full, it becomes the new `old`, and the texts that are still in this map are dropped.
    old: HashMap<String, Arc<Vec<DisplayBlock>>>,
    bytes: usize,
}

impl MarkupCache {
    /// Returns the parsed blocks of a text.
    pub(crate) fn blocks(&self, text: &str) -> Arc<Vec<DisplayBlock>> {
        let mut held = self.0.borrow_mut();
        if let Some(parts) = held.young.get(text) {
            return parts.clone();
        }
        let parts = match held.old.remove(text) {
            Some(parts) => parts,
            None => Arc::new(parse_display_blocks(text)),
        };
        if held.young.len() >= TEXTS_MAX || held.bytes + text.len() > BYTES_MAX {
            held.old = std::mem::take(&mut held.young);
            held.bytes = 0;
        }
        held.bytes += text.len();
        held.young.insert(text.to_owned(), parts.clone());
        parts
    }

    /// Returns the text without its markup.
    pub fn plain_text(&self, text: &str) -> String {
        if is_plain(text) {
            return text.to_owned();
        }
        plain_text(&self.blocks(text))
    }

    #[cfg(test)]
    pub fn len(&self) -> usize {
        let held = self.0.borrow();
        held.young.len() + held.old.len()
    }
}
