//! Finds which of many names and keywords a text mentions, without trying each in turn.

use std::collections::HashMap;

use chat_protocol::names::is_letter;
use chat_protocol::text::clean;

use super::extract::prose;
use super::mention_match::{fold_case, is_unspaced, mentions_in};

/// Words, each with the values of those who listen for it.
pub struct WordIndex<T> {
    /// The key is the word's longest run of spaced letters. A text that mentions the word has that whole run.
    by_run: HashMap<String, HashMap<String, Vec<T>>>,
    /// For words without such letters, such as Japanese ones and emoji, the key is the first character.
    by_first: HashMap<char, HashMap<String, Vec<T>>>,
}

impl<T> Default for WordIndex<T> {
    fn default() -> WordIndex<T> {
        WordIndex {
            by_run: HashMap::new(),
            by_first: HashMap::new(),
        }
    }
}

impl<T> WordIndex<T> {
    pub fn insert(&mut self, word: &str, value: T) {
        let words = match (runs(word).max_by_key(|run| run.len()), word.chars().next()) {
            (Some(run), _) => {
                let run = run.chars().flat_map(fold_case).collect();
                self.by_run.entry(run).or_default()
            }
            (None, Some(first)) => self.by_first.entry(first).or_default(),
            (None, None) => return,
        };
        words.entry(word.to_owned()).or_default().push(value);
    }

    /// Returns the values of each word that the text mentions outside its code and links, and whether an `@` stands
    /// before it.
    pub fn find(&self, text: &str) -> Vec<(&[T], bool)> {
        let mut candidates: HashMap<&String, &Vec<T>> = HashMap::new();
        let mut folded = String::new();
        for run in runs(text) {
            folded.clear();
            if run.is_ascii() {
                folded.extend(run.bytes().map(|b| char::from(b.to_ascii_lowercase())));
            } else {
                folded.extend(run.chars().flat_map(fold_case));
            }
            candidates.extend(self.by_run.get(&folded).into_iter().flatten());
        }
        if !self.by_first.is_empty() {
            let firsts = text.chars().filter(|c| !is_spaced_letter(*c));
            candidates.extend(firsts.filter_map(|c| self.by_first.get(&c)).flatten());
        }
        candidates.retain(|word, _| !mentions_in(text, word).is_empty());
        // Most texts mention nobody, and so need no parsing.
        if candidates.is_empty() {
            return Vec::new();
        }
        let prose = prose(&clean(text, true)).join("\n");
        let mut found = Vec::new();
        for (word, values) in candidates {
            let places = mentions_in(&prose, word);
            let is_signed = places.iter().any(|at| prose[at.start..].starts_with('@'));
            if !places.is_empty() {
                found.push((values.as_slice(), is_signed));
            }
        }
        found
    }
}

fn runs(text: &str) -> impl Iterator<Item = &str> {
    let runs = text.split(|c| !is_spaced_letter(c));
    runs.filter(|run| !run.is_empty())
}

fn is_spaced_letter(c: char) -> bool {
    is_letter(c) && !is_unspaced(c)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::Mentions;

    fn assert_same_as_the_rule(word: &str, text: &str) {
        let mut index = WordIndex::default();
        index.insert(word, ());
        let found = index.find(text).first().map(|(_, is_signed)| *is_signed);
        let mentions = Mentions::of(text, &[word.to_owned()], &[]);
        assert_eq!(
            found,
            mentions.word.then_some(mentions.signed_name),
            "{word} in {text}"
        );
    }

    #[test]
    fn the_index_finds_what_the_table_of_mentions_says() {
        let cases = include_str!("../../tests/cases/mentions.json");
        let cases: serde_json::Value = serde_json::from_str(cases).unwrap();
        let rows = ["calls", "not"].map(|table| cases[table].as_array().unwrap());
        for row in rows.into_iter().flatten() {
            assert_same_as_the_rule(row[0].as_str().unwrap(), row[1].as_str().unwrap());
        }
    }

    proptest! {
        #[test]
        fn the_index_finds_any_keyword_as_the_rule_does(
            before in "[aÄ東 @.+🔥]{0,3}",
            word in "[aäA東+🔥]([aäA東 +.🔥]?[aäA東+🔥])?",
            after in "[aÄ東 @.+🔥]{0,3}",
        ) {
            let text = format!("see {before}{}{after}", word.to_uppercase());
            assert_same_as_the_rule(&word, &text);
        }
    }
}
