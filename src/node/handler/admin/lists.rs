//! The parts that several lists share. No list contains a token, a code or the path of a webhook's URL.

use chat_protocol::admin::{Cell, FieldKind, FormField};
use chat_protocol::counted;

pub(crate) const PRIVATE_ROOMS_NOTE: &str = "Private rooms are shown only to their members.";
/// The details of a row name this many people, devices or apps, and count the others.
const NAMES_MAX: usize = 100;

pub(crate) fn some_names(mut names: Vec<String>) -> Cell {
    names.sort_by_cached_key(|name| name.to_lowercase());
    if names.len() > NAMES_MAX {
        let others = names.split_off(NAMES_MAX).len();
        names.push(format!("and {others} more"));
    }
    Cell::Names(names)
}

pub(crate) fn retention_text(days: Option<u32>) -> String {
    days.map_or_else(|| "forever".to_owned(), |days| counted(days, "day"))
}

/// Returns the value for [`retention_field`].
pub(crate) fn retention_days(days: Option<u32>) -> String {
    days.map_or_else(|| "forever".to_owned(), |days| days.to_string())
}

pub(crate) fn retention_field() -> FormField {
    FieldKind::Text
        .field("days", "Days to keep messages")
        .hint("A number such as 90, or forever")
        .choices(["forever"])
}
