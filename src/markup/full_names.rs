//! Finds full names after an `@`, as in `@Anna Berg`. Only a user name mentions somebody, so clients replace a full
//! name before they send it. The web app has the same rule; `tests/cases/full-names.json` has the cases.

use std::ops::Range;

use chat_protocol::is_name_char;

use super::mention_match::{is_signed_mention_at, name_end};
use super::mentions::{fold_name, group_words, signed_mentions};

/// Maximum full names in one text, because each one parses the text again.
const FOUND_MAX: usize = 50;

pub struct FullName {
    pub user: String,
    pub full_name: String,
}

/// A full name of several words after an `@`.
pub struct FullNameMention<'a> {
    /// The bytes of the `@` and the name.
    pub range: Range<usize>,
    /// The name as it was typed.
    pub name: &'a str,
    /// The user names of the people who have this full name.
    pub owners: Vec<String>,
}

/// A full name that can mean several people.
pub struct AmbiguousName {
    pub range: Range<usize>,
    /// The unambiguous texts that can take its place.
    pub replacements: Vec<String>,
}

/// Replaces each full name by its owner's user name. Anybody can choose any full name, so a name is also ambiguous if
/// its first word `is_taken` by another user or a group.
pub fn with_user_names(
    text: &str,
    people: impl Fn(&str) -> Vec<FullName>,
    is_taken: impl Fn(&str) -> bool,
) -> Result<String, AmbiguousName> {
    let mut replaced = text.to_owned();
    for mention in full_name_mentions(text, people).into_iter().rev() {
        let mut replacements =
            Vec::from_iter(mention.owners.iter().map(|owner| format!("@{owner}")));
        let word = mention.first_word();
        let mentions_others =
            is_taken(word) || group_words().any(|group_word| group_word == fold_name(word));
        if mentions_others && !mention.begins_with_owner() {
            // Right after a command such as `/msg`, a comma would begin a list of people.
            let before = text[..mention.range.start].trim();
            let gap = if before.starts_with('/') && !before.contains(' ') {
                "  "
            } else {
                ", "
            };
            replacements.push(format!("@{}", mention.name.replacen(' ', gap, 1)));
        }
        let range = mention.range;
        match &replacements[..] {
            [only] => replaced.replace_range(range, only),
            _ => {
                return Err(AmbiguousName {
                    range,
                    replacements,
                });
            }
        }
    }
    Ok(replaced)
}

/// Returns the full names outside code and links. `people` lists at least those whose full name begins with a text.
pub fn full_name_mentions(
    text: &str,
    people: impl Fn(&str) -> Vec<FullName>,
) -> Vec<FullNameMention<'_>> {
    let longest_at = |(at, _): (usize, &str)| {
        let rest = text[at + 1..].split('@').next()?;
        let second_word = rest.find(' ')? + 1;
        let start = &rest[..second_word + rest[second_word..].chars().next()?.len_utf8()];
        let mut found = Vec::from_iter(people(start).into_iter().filter_map(|person| {
            let end = name_end(rest, &person.full_name).filter(|end| *end > second_word)?;
            is_signed_mention_at(text, at, &rest[..end]).then_some((end, person.user))
        }));
        found.sort();
        found.dedup();
        let end = found.last()?.0;
        found.retain(|candidate| candidate.0 == end);
        Some(FullNameMention {
            range: at..at + 1 + end,
            name: &rest[..end],
            owners: found.into_iter().map(|(_, user)| user).collect(),
        })
    };
    let is_in_prose = |mention: &FullNameMention<'_>| {
        let at = mention.range.start;
        let without_sign = format!("{}x{}", &text[..at], &text[at + 1..]);
        signed_mentions(&without_sign).len() < signed_mentions(text).len()
    };
    let found = text.match_indices('@').filter_map(longest_at);
    found.take(FOUND_MAX).filter(is_in_prose).collect()
}

impl FullNameMention<'_> {
    /// Returns the part that a node reads as a user name.
    pub fn first_word(&self) -> &str {
        let word = self.name.split(|c| !is_name_char(c)).next();
        word.unwrap_or_default().trim_end_matches('.')
    }

    pub fn begins_with_owner(&self) -> bool {
        let word = fold_name(self.first_word());
        self.owners.iter().any(|owner| fold_name(owner) == word)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn full_names_are_replaced_or_asked_about_as_in_the_web_app() {
        let file: Value =
            serde_json::from_str(include_str!("../../tests/cases/full-names.json")).unwrap();
        let names = file["people"].as_object().unwrap();
        let people = |_: &str| {
            Vec::from_iter(names.iter().map(|(user, full_name)| FullName {
                user: user.clone(),
                full_name: full_name.as_str().unwrap().to_owned(),
            }))
        };
        for case in file["cases"].as_array().unwrap() {
            let is_taken = |word: &str| {
                case["partial"] == true
                    || names.contains_key(&fold_name(word))
                    || file["groups"][0] == word
            };
            match with_user_names(case["typed"].as_str().unwrap(), people, is_taken) {
                Ok(text) => assert_eq!(case["sent"], text, "{case}"),
                Err(name) => assert_eq!(case["asks"], json!(name.replacements), "{case}"),
            }
        }
    }
}
