//! A webhook begins a page with a line that only mentions the paged people. The timeline shows that line behind the
//! text, so that the first row says what has happened.

/// Returns the first line and the rest, if that line has nothing but mentions.
pub(super) fn split(text: &str) -> Option<(&str, &str)> {
    let (line, rest) = text.split_once('\n')?;
    let is_mention = |word: &str| word.len() > 1 && word.starts_with('@');
    (line.split(' ').all(is_mention) && !rest.trim().is_empty()).then_some((line, rest))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_line_of_mentions_above_a_text_is_split_off() {
        assert_eq!(split("@oncall @ann\nfull"), Some(("@oncall @ann", "full")));
        for text in [
            "@oncall",
            "@oncall\n",
            "@oncall look\nfull",
            "\nfull",
            "@\nfull",
        ] {
            assert_eq!(split(text), None, "{text:?}");
        }
    }
}
