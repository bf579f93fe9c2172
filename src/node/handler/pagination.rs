//! Cuts a long list into pages that each fit into a line.

use std::ops::Bound;

use chat_protocol::Uid;
use chat_protocol::limits::SERVER_LINE_BYTES_MAX;
use serde::Serialize;

/// Maximum bytes of the items on one page. A bridge's other sessions wait while its link carries the line, so a page
/// stays well below the limit of a line.
pub(super) const PAGE_BYTES_MAX: usize = SERVER_LINE_BYTES_MAX / 4;

/// A list that is kept in order gives a page this many items at most, so that the page costs only its own rows.
pub(crate) const PAGE_ITEMS_MAX: usize = 2_000;

/// One page of a list.
pub(crate) struct Page<T> {
    pub items: Vec<T>,
    /// The key of the last item, if more items follow.
    pub next: Option<String>,
}

/// Returns the first items whose keys follow `after`, in the order of the keys. No two items may have the same key.
pub(crate) fn page<T: Serialize>(
    mut items: Vec<T>,
    after: Option<String>,
    key: impl Fn(&T) -> &str,
) -> Page<T> {
    items.retain(|item| Some(key(item)) > after.as_deref());
    items.sort_unstable_by(|one, other| key(one).cmp(key(other)));
    let count = fitting(&items, PAGE_BYTES_MAX);
    let next = (count < items.len()).then(|| key(&items[count - 1]).to_owned());
    items.truncate(count);
    Page { items, next }
}

impl<T> Page<T> {
    /// For items that are complete only up to the key `end`, lets the next page begin there.
    pub(crate) fn ending_at(mut self, end: Option<String>, key: impl Fn(&T) -> &str) -> Page<T> {
        if let Some(end) = end {
            self.items.retain(|item| key(item) <= end.as_str());
            self.next = self.next.into_iter().chain([end]).min();
        }
        self
    }
}

/// Returns where to look for the ids that follow `after`. Clients may send any text, so earlier ids can be there too.
pub(crate) fn start_after(after: Option<&str>) -> Bound<Uid> {
    after
        .and_then(|after| Uid::parse(after).ok())
        .map_or(Bound::Unbounded, Bound::Excluded)
}

/// Returns how many of the first items fit into a JSON array of `bytes_max` bytes. The first item always counts.
pub(crate) fn fitting<T: Serialize>(items: &[T], bytes_max: usize) -> usize {
    let mut bytes = 1;
    let fit = items.iter().take_while(|item| {
        bytes += serde_json::to_vec(item).map_or(0, |json| json.len()) + 1;
        bytes <= bytes_max
    });
    fit.count().max(1).min(items.len())
}
