//! Highlights the query's words in search results.

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;
use unicode_script::{Script, UnicodeScript};
use unicode_segmentation::UnicodeSegmentation;

use super::sanitize::sanitize_text;

/// Words with these prefixes are filters, not words to search for.
const FILTER_PREFIXES: [&str; 7] = ["has:", "on:", "from:", "room:", "in:", "before:", "after:"];

/// The number of characters of context to keep before the first match, when the start of a long text is cut off.
const LEADING_CHARS: usize = 12;

/// This stroke lengthens an Arabic letter, and searches ignore it.
const TATWEEL: char = '\u{640}';

/// Returns the words of a query in lower case and without accents. A quoted phrase counts as one word, and a trailing
/// `*` is dropped. Filters, and what a minus excludes, are left out.
pub fn query_words(query: &str) -> Vec<String> {
    let query = query.replace(['“', '”', '„'], "\"");
    let mut words = Vec::new();
    let mut skips_phrase = false;
    // The text is split at the quotation marks, so the pieces at odd indices are quoted phrases.
    for (at, piece) in query.split('"').enumerate() {
        if at % 2 == 1 {
            words.extend((!skips_phrase).then(|| folded(piece.trim())));
            continue;
        }
        let is_skipped = |word: &str| {
            let lower = word.to_lowercase();
            FILTER_PREFIXES.iter().any(|begin| lower.starts_with(begin))
                || (word.starts_with('-') && !word.starts_with("--"))
        };
        skips_phrase = piece.ends_with(['-', ':'])
            && piece.split_whitespace().next_back().is_some_and(is_skipped);
        let plain = piece.split_whitespace().filter(|word| !is_skipped(word));
        words.extend(plain.map(|word| folded(word.trim_start_matches('-').trim_end_matches('*'))));
    }
    words.retain(|word| !word.is_empty());
    words
}

/// Joins the text into one line and splits it into pieces, each with a flag that is true for a match. If the first
/// match would lie beyond `chars_max`, drops the start of the text up to shortly before that match.
pub fn highlight(text: &str, words: &[String], chars_max: usize) -> Vec<(String, bool)> {
    let line = text.split_whitespace().collect::<Vec<_>>().join(" ");
    let line = sanitize_text(&line, false);
    let graphemes: Vec<&str> = line.graphemes(true).collect();
    let folds: Vec<String> = graphemes.iter().map(|grapheme| folded(grapheme)).collect();
    let mut hits = vec![false; graphemes.len()];
    let mut first = None;
    for at in 0..graphemes.len() {
        let length = words
            .iter()
            .filter_map(|word| match_length(&folds[at..], word))
            .max();
        let Some(length) =
            length.filter(|_| at == 0 || begins_word(graphemes[at - 1], graphemes[at]))
        else {
            continue;
        };
        first.get_or_insert(at);
        hits[at..at + length].fill(true);
    }
    let from = first.map_or(0, |first| {
        if first + LEADING_CHARS > chars_max {
            first.saturating_sub(LEADING_CHARS)
        } else {
            0
        }
    });
    let mut pieces: Vec<(String, bool)> = Vec::new();
    if from > 0 {
        pieces.push(("…".to_owned(), false));
    }
    for at in from..graphemes.len() {
        match pieces.last_mut() {
            Some((text, hit)) if *hit == hits[at] => text.push_str(graphemes[at]),
            Some(_) | None => pieces.push((graphemes[at].to_owned(), hits[at])),
        }
    }
    pieces
}

/// Returns how many characters at the start of `folds` match the word, or `None` if they do not match. `folds` and
/// `word` are in lower case and without accents.
fn match_length(folds: &[String], word: &str) -> Option<usize> {
    let mut rest = word;
    for (count, fold) in folds.iter().enumerate() {
        if rest.is_empty() {
            return Some(count);
        }
        rest = match rest.strip_prefix(fold.as_str()) {
            Some(rest) => rest,
            None if fold.starts_with(rest) => "",
            None => return None,
        };
    }
    rest.is_empty().then_some(folds.len())
}

/// Returns whether a word may start between these two characters. In scripts without spaces, such as Chinese or Thai, a
/// word may start at any character.
fn begins_word(before: &str, after: &str) -> bool {
    let last = before.chars().next_back();
    let unspaced = after.chars().next().is_some_and(|c| {
        matches!(
            c.script(),
            Script::Han
                | Script::Hiragana
                | Script::Katakana
                | Script::Thai
                | Script::Lao
                | Script::Khmer
                | Script::Myanmar
        )
    });
    unspaced || !last.is_some_and(|c| c.is_alphanumeric() || is_combining_mark(c))
}

/// Returns the text in lower case and without accents.
fn folded(text: &str) -> String {
    let letters = text
        .nfd()
        .filter(|c| !is_combining_mark(*c) && *c != TATWEEL);
    letters.collect::<String>().to_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hits(text: &str, query: &str) -> Vec<String> {
        let pieces = highlight(text, &query_words(query), 200);
        let hits = pieces.into_iter().filter(|(_, hit)| *hit);
        hits.map(|(text, _)| text).collect()
    }

    #[test]
    fn the_words_to_highlight_exclude_the_filters_of_a_query() {
        assert_eq!(
            query_words("disk \"full up\" from:alice in:ops dep* -not"),
            ["disk", "full up", "dep"]
        );
        assert_eq!(
            query_words(r#"-"dry run" from:"Anna Berg" "-rf" --force"#),
            ["-rf", "force"]
        );
        assert_eq!(query_words("“disk full” before:2026-01-01"), ["disk full"]);
    }

    #[test]
    fn highlighting_marks_words_at_their_beginning_ignoring_case_and_accents() {
        assert_eq!(
            hits("The disk, DISKS and asterisk", "disk"),
            ["disk", "DISK"]
        );
        assert_eq!(hits("Café, 負荷分散", "cafe 分散"), ["Café", "分散"]);
        assert_eq!(hits("שָׁלוֹם كتـاب", "שלום كتاب"), ["שָׁלוֹם", "كتـاب"]);
        assert_eq!(hits("the disk\n is  full", "\"disk is\""), ["disk is"]);
        assert_eq!(
            hits("서버가 9fceb02d0ae5", "서버 9fceb02"),
            ["서버", "9fceb02"]
        );
        assert!(hits("anything", "from:x").is_empty());
        for odd in ["(", "[a-", "\\", "*", "\"", "a{2", "$^|", "\u{301}"] {
            hits("a text (", odd);
        }
    }

    #[test]
    fn a_long_text_is_shown_from_shortly_before_the_first_hit() {
        let text = format!("{}needle {}", "x ".repeat(400), "y ".repeat(400));
        let pieces = highlight(&text, &query_words("needle"), 60);
        assert_eq!(pieces[0].0, "…x x x x x x ");
        assert_eq!(pieces[1], ("needle".to_owned(), true));
    }
}
