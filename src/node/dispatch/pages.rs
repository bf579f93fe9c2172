//! Cuts a long list into pages that each fit into a line.

use chat_protocol::limits::SERVER_LINE_BYTES_MAX;
use serde::Serialize;

/// Maximum bytes of the items on one page. A bridge's other sessions wait while its link carries the line, so a page
/// stays well below the limit of a line.
const PAGE_BYTES_MAX: usize = SERVER_LINE_BYTES_MAX / 4;

/// One page of a list.
pub(super) struct Page<T> {
    pub items: Vec<T>,
    /// The key of the last item, if more items follow.
    pub next: Option<String>,
}

/// Returns the first items whose keys follow `after`, in the order of the keys. No two items may have the same key.
pub(super) fn page<T: Serialize>(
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

/// Returns how many of the first items fit into a JSON array of `bytes_max` bytes. The first item always counts.
pub(super) fn fitting<T: Serialize>(items: &[T], bytes_max: usize) -> usize {
    let mut bytes = 1;
    let fit = items.iter().take_while(|item| {
        bytes += serde_json::to_vec(item).map_or(0, |json| json.len()) + 1;
        bytes <= bytes_max
    });
    fit.count().max(1).min(items.len())
}
