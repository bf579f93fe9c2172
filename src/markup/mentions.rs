//! Decides whom a text mentions. Node and terminal client use this rule, and the web app has the same; `tests/cases/mentions.json`
//! has the cases.

use chat_protocol::is_name_char;
use chat_protocol::limits::NAME_CHARS_MAX;
use chat_protocol::names::is_letter;
use chat_protocol::text::clean;

use super::extract::prose;
use super::mention_match::{fold_case, is_signed_mention_at, is_unspaced, mentions_in};

/// With an `@`, these words mention all members of the room.
const ROOM_WORDS: [&str; 4] = ["room", "channel", "all", "everyone"];

/// With an `@`, this word mentions the people who are online in the room.
const HERE_WORD: &str = "here";

/// After a name at the start of a line, these signs address the person: the colons and commas of Latin, Chinese, Japanese
/// and Arabic keyboards.
const ADDRESS_SIGNS: [char; 6] = [':', ',', '：', '，', '、', '،'];

/// The ways in which a text mentions one person.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Mentions {
    /// One of the person's names with an `@`.
    pub signed_name: bool,
    /// One of the person's names or keywords, with or without an `@`.
    pub word: bool,
    pub room: bool,
    pub here: bool,
}

impl Mentions {
    /// Searches a text outside its code and links, for a person with these names and keywords.
    pub fn of(text: &str, names: &[String], keywords: &[String]) -> Mentions {
        // Most texts mention nobody, and so need no parsing.
        if Mentions::in_prose(text, names, keywords) == Mentions::default() {
            return Mentions::default();
        }
        Mentions::in_prose(&prose(&clean(text, true)).join("\n"), names, keywords)
    }

    /// Like [`Mentions::of`], for a person who may have chosen that a name without `@` mentions them only if it addresses
    /// them: at the start of a line, before a colon or a comma.
    pub fn of_person(
        text: &str,
        names: &[String],
        keywords: &[String],
        bare_names: bool,
    ) -> Mentions {
        let mut mentions = Mentions::of(text, names, keywords);
        if mentions.word && !mentions.signed_name && !bare_names {
            let prose = prose(&clean(text, true)).join("\n");
            let is_addressed = |name: &String| {
                mentions_in(&prose, name).into_iter().any(|at| {
                    let begins_line = at.start == 0 || prose[..at.start].ends_with('\n');
                    begins_line && prose[at.end..].starts_with(ADDRESS_SIGNS)
                })
            };
            mentions.word =
                names.iter().any(is_addressed) || Mentions::in_prose(&prose, &[], keywords).word;
        }
        mentions
    }

    fn in_prose(text: &str, names: &[String], keywords: &[String]) -> Mentions {
        let has_sign = text.contains('@');
        let is_ascii = text.is_ascii();
        let may_have = |word: &str| !is_ascii || may_contain(text, word);
        let is_named = |word: &str| may_have(word) && !mentions_in(text, word).is_empty();
        let is_signed = |word: &str| {
            let found = || mentions_in(text, word).into_iter();
            has_sign && may_have(word) && found().any(|at| text[at].starts_with('@'))
        };
        Mentions {
            signed_name: names.iter().any(|name| is_signed(name)),
            word: names.iter().chain(keywords).any(|word| is_named(word)),
            room: ROOM_WORDS.into_iter().any(is_signed),
            here: is_signed(HERE_WORD),
        }
    }
}

/// Returns the words after each `@` that can be names, so that the caller need not try each user in turn.
pub fn signed_names(text: &str) -> impl Iterator<Item = &str> {
    text.split('@').skip(1).flat_map(|run| {
        let chars = run.char_indices().take(NAME_CHARS_MAX);
        let chars = chars.take_while(|(_, c)| is_name_char(*c));
        let ends = chars.map(|(at, c)| at + c.len_utf8());
        let may_end = |end: &usize| {
            let next = run[*end..].chars().next();
            next.is_none_or(|next| !is_letter(next) || is_unspaced(next))
        };
        ends.filter(may_end).map(|end| &run[..end])
    })
}

/// Returns, for each `@` outside code and links that looks like a mention, the words that it can mean, the longest last.
pub fn signed_mentions(text: &str) -> Vec<Vec<String>> {
    if !text.contains('@') {
        return Vec::new();
    }
    let prose = prose(&clean(text, true)).join("\n");
    let readings = |(at, _): (usize, &str)| {
        let run = prose[at + 1..].split('@').next().unwrap_or_default();
        let signed = &prose[at..at + 1 + run.len()];
        let words = signed_names(signed).filter(|word| is_signed_mention_at(&prose, at, word));
        Vec::from_iter(words.map(str::to_owned))
    };
    let all = prose.match_indices('@').map(readings);
    all.filter(|words| !words.is_empty()).collect()
}

/// Returns the form in which all spellings of a name that mention the same person are equal.
pub fn fold_name(name: &str) -> String {
    name.chars().flat_map(fold_case).collect()
}

/// Returns the words that mention many people at once, if an `@` stands before them.
pub fn group_words() -> impl Iterator<Item = &'static str> {
    ROOM_WORDS.into_iter().chain([HERE_WORD])
}

/// Rules out most ASCII texts, much faster than the full rule.
fn may_contain(text: &str, word: &str) -> bool {
    let Some(first) = word.chars().next() else {
        return false;
    };
    let is_word = |(at, _): (usize, &str)| {
        let part = text.get(at..at + word.len());
        part.is_some_and(|part| part.eq_ignore_ascii_case(word))
    };
    let begins_with = |first: char| text.match_indices(first).any(is_word);
    !word.is_ascii()
        || begins_with(first.to_ascii_lowercase())
        || begins_with(first.to_ascii_uppercase())
}

#[cfg(test)]
mod tests {
    use serde::Deserialize;

    use super::*;

    #[derive(Deserialize)]
    struct Cases {
        calls: Vec<(String, String)>,
        not: Vec<(String, String)>,
        /// These mention a person even if their name alone does not.
        addresses: Vec<(String, String)>,
        not_addresses: Vec<(String, String)>,
        /// A text, and whom it mentions: `room`, `here`, `both` or `nobody`.
        groups: Vec<(String, String)>,
    }

    fn cases() -> Cases {
        serde_json::from_str(include_str!("../../tests/cases/mentions.json")).unwrap()
    }

    #[test]
    fn names_are_mentioned_as_the_table_says() {
        let Cases { calls, not, .. } = cases();
        for (table, expected) in [(calls, true), (not, false)] {
            for (name, text) in table {
                let mentions = Mentions::of(&text, std::slice::from_ref(&name), &[]);
                assert_eq!(mentions.word, expected, "{name} in {text}");
                assert_eq!(
                    mentions.signed_name,
                    expected && text.contains('@'),
                    "{text}"
                );
            }
        }
    }

    #[test]
    fn people_are_addressed_as_the_table_says() {
        let cases = cases();
        for (table, expected) in [(cases.addresses, true), (cases.not_addresses, false)] {
            for (name, text) in table {
                let mentions = Mentions::of_person(&text, &[name], &[], false);
                assert_eq!(mentions.word, expected, "{text}");
            }
        }
    }

    #[test]
    fn groups_are_mentioned_as_the_table_says() {
        for (text, whom) in cases().groups {
            let Mentions { room, here, .. } = Mentions::of(&text, &[], &[]);
            let mentioned =
                [["nobody", "here"], ["room", "both"]][usize::from(room)][usize::from(here)];
            assert_eq!(mentioned, whom, "{text}");
        }
    }

    #[test]
    fn the_list_of_mentions_agrees_with_the_search_for_one_name() {
        let Cases { calls, not, .. } = cases();
        for (name, text) in calls.into_iter().chain(not) {
            let is_listed = signed_mentions(&text)
                .concat()
                .iter()
                .any(|word| fold_name(word) == fold_name(&name));
            assert_eq!(
                is_listed,
                Mentions::of(&text, &[name], &[]).signed_name,
                "{text}"
            );
        }
    }

    #[test]
    fn every_signed_name_is_among_the_candidates() {
        for (name, text) in cases().calls {
            let is_name = |word: &str| fold_name(word) == fold_name(&name);
            let is_found = signed_names(&text).any(is_name);
            assert_eq!(is_found, text.contains('@'), "{name} in {text}");
        }
    }
}
