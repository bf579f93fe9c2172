//! Widens a search that has found nothing to the beginnings of words. The web app has the same rule, and
//! `tests/cases/search-prefixes.json` has the cases.

use chat_markup::is_unspaced;
use chat_protocol::limits::{QUERY_CHARS_MAX, QUERY_PREFIX_CHARS_MIN};

const FILTERS: [&str; 5] = ["from:", "room:", "in:", "before:", "after:"];

const QUOTES: [char; 4] = ['"', '“', '”', '„'];

/// Returns the query with `*` behind each word that may have one, or `None` if there is no such word. Phrases and
/// filters stay as they are.
pub(crate) fn as_prefixes(query: &str) -> Option<String> {
    let mut is_quoted = false;
    let mut widened = String::new();
    for piece in query.split_inclusive(char::is_whitespace) {
        let word = piece.trim_end();
        is_quoted ^= word.matches(QUOTES).count() % 2 == 1;
        let lower = word.to_ascii_lowercase();
        let is_filter = FILTERS.iter().any(|name| lower.starts_with(name));
        let letters = word.chars().rev();
        let letters = letters.take_while(|c| c.is_alphanumeric() && !is_unspaced(*c));
        widened.push_str(word);
        if !is_quoted && !is_filter && letters.count() >= QUERY_PREFIX_CHARS_MIN {
            widened.push('*');
        }
        widened.push_str(&piece[word.len()..]);
    }
    (widened != query && widened.chars().count() <= QUERY_CHARS_MAX).then_some(widened)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_query_is_widened_as_in_the_browser() {
        let cases = include_str!("../../../tests/cases/search-prefixes.json");
        let cases: Vec<(String, Option<String>)> = serde_json::from_str(cases).unwrap();
        for (query, widened) in cases {
            assert_eq!(as_prefixes(&query), widened, "{query}");
        }
    }
}
