//! Fuzzy search: a query matches a name if its letters appear in the name in the same order. Letters that are adjacent
//! or start a word score higher.

use nucleo_matcher::chars::normalize;
use nucleo_matcher::pattern::{AtomKind, CaseMatching, Normalization, Pattern};
use nucleo_matcher::{Config, Matcher, Utf32Str};
use unicode_normalization::UnicodeNormalization;

/// Maximum number of characters of a text to compare with the query. Names are shorter, and the screen shows only the
/// beginning of a longer text.
const LETTERS_MAX: usize = 128;

/// A search query: words that must all match the name.
#[derive(Clone, Debug, Default)]
pub struct FuzzyQuery(Pattern);

/// How well a name matches.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Match {
    /// A name with a higher score is a better match.
    pub score: u32,
    /// The sorted indices of the matching characters in the name, counted in grapheme clusters.
    pub positions: Vec<usize>,
}

impl FuzzyQuery {
    pub fn new(text: &str) -> FuzzyQuery {
        let case = CaseMatching::Ignore;
        let accents = Normalization::Smart;
        let text: String = text.nfc().map(normalize).take(LETTERS_MAX).collect();
        FuzzyQuery(Pattern::new(&text, case, accents, AtomKind::Fuzzy))
    }

    pub fn is_empty(&self) -> bool {
        self.0.atoms.is_empty()
    }

    /// Matches the name against the query. An empty query matches every name.
    pub fn match_name(&self, name: &str) -> Option<Match> {
        let mut letters = Vec::new();
        let mut marks = Vec::new();
        let end = name.char_indices().nth(LETTERS_MAX);
        let name = &name[..end.map_or(name.len(), |(end, _)| end)];
        let name = Utf32Str::new(name, &mut letters);
        let mut matcher = Matcher::new(Config::DEFAULT);
        let score = self.0.indices(name, &mut matcher, &mut marks)?;
        marks.sort_unstable();
        marks.dedup();
        let marks = marks.into_iter().map(|at| at as usize).collect();
        Some(Match {
            score,
            positions: marks,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn marks(query: &str, name: &str) -> Option<Vec<usize>> {
        FuzzyQuery::new(query)
            .match_name(name)
            .map(|fit| fit.positions)
    }

    fn order<'a>(query: &str, names: &[&'a str]) -> Vec<&'a str> {
        let query = FuzzyQuery::new(query);
        let mut found: Vec<(u32, &str)> = names
            .iter()
            .filter_map(|name| Some((query.match_name(name)?.score, *name)))
            .collect();
        found.sort_by_key(|(score, _)| std::cmp::Reverse(*score));
        found.into_iter().map(|(_, name)| name).collect()
    }

    #[test]
    fn a_fuzzy_search_matches_letters_only_in_order() {
        assert_eq!(marks("dpl", "#deploy"), Some(vec![1, 3, 4]));
        assert_eq!(marks("lpd", "#deploy"), None);
        assert_eq!(marks("", "#deploy"), Some(vec![]));
        assert_eq!(marks("deployer", "#deploy"), None);
    }

    #[test]
    fn fuzzy_matches_at_word_starts_and_in_runs_rank_higher() {
        assert_eq!(
            order("op", &["#loop", "#shop", "#a-o-p", "#ops"])[..2],
            ["#ops", "#a-o-p"]
        );
        assert_eq!(order("gen", &["#degenerate", "#general"])[0], "#general");
        assert_eq!(order("dp", &["#deploy", "#dusk-party"])[0], "#dusk-party");
        assert_eq!(marks("ab", "xaxb-ab"), Some(vec![5, 6]));
        assert_eq!(marks("a", "banana"), Some(vec![1]));
    }

    #[test]
    fn a_fuzzy_search_ignores_case_and_accents() {
        assert_eq!(marks("eRIK", "@Érik"), Some(vec![1, 2, 3, 4]));
        assert_eq!(marks("josé", "@Jose"), Some(vec![1, 2, 3, 4]));
        assert_eq!(marks("本", "#日本語"), Some(vec![2]));
    }

    #[test]
    fn a_fuzzy_search_finds_its_words_in_any_order() {
        assert_eq!(
            marks("room next", "next room"),
            Some(vec![0, 1, 2, 3, 5, 6, 7, 8])
        );
        assert_eq!(marks("next rooms", "next room"), None);
    }

    #[test]
    fn a_fuzzy_search_handles_very_long_and_unusual_texts() {
        let long = "ab".repeat(10_000);
        assert!(marks(&long, &long).is_some());
        for text in ["\u{301}", "\u{1b}[31m", "👩\u{200d}👩", "ß", "İ"] {
            assert!(marks(text, text).is_some(), "{text:?}");
        }
    }
}
