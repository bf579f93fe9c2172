//! Finds the word that somebody probably meant to type.

use strsim::osa_distance;

/// Returns the nearest word within one or two typos: a missing, extra or wrong letter, or two swapped ones.
pub fn nearest<'a>(typed: &str, words: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let typed = typed.to_lowercase();
    let most = match typed.chars().count() {
        0..=2 => 0,
        3..=5 => 1,
        _ => 2,
    };
    let slips = words.into_iter();
    let slips = slips.map(|word| (osa_distance(&typed, word), word));
    let near = slips.filter(|(slips, _)| *slips <= most);
    near.min_by_key(|(slips, _)| *slips).map(|(_, word)| word)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_with_one_or_two_typing_errors_gets_a_suggestion() {
        let words = ["join", "leave", "switcher", "theme"];
        for (typed, meant) in [
            ("jion", Some("join")),
            ("joi", Some("join")),
            ("Joinn", Some("join")),
            ("swicher", Some("switcher")),
            ("swithcer", Some("switcher")),
            ("theem", Some("theme")),
            ("jo", None),
            ("", None),
            ("shout", None),
            ("coin", Some("join")),
            ("cobra", None),
        ] {
            assert_eq!(nearest(typed, words), meant, "{typed}");
        }
    }
}
