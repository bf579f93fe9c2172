//! Numbers of things, as people read them.

use std::fmt::Display;

/// Returns a text such as `1 day` or `30 days`. The noun must have a plural in `s`.
pub fn counted(count: impl Display, noun: &str) -> String {
    match count.to_string().as_str() {
        "1" => format!("1 {noun}"),
        count => format!("{count} {noun}s"),
    }
}
