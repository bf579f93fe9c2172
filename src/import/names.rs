//! Turns the names of another chat into valid names, and keeps different people and rooms apart.

use std::collections::HashSet;

use chat_markup::slack_markup;
use chat_protocol::limits::{NAME_CHARS_MAX, ROOM_CHARS_MAX};
use chat_protocol::requests::PIN;
use chat_protocol::{NameKey, Refusal, RoomName, UserName};
use unicode_normalization::char::is_combining_mark;

/// Replaces a name that has no letter or digit.
const FALLBACK_NAME: &str = "unnamed";

/// The names that an import has given out.
#[derive(Default)]
pub(super) struct ImportedNames {
    people: HashSet<NameKey>,
    rooms: HashSet<RoomName>,
    /// Each name that had to change, with its replacement.
    pub(super) renamed: Vec<(String, String)>,
}

impl ImportedNames {
    pub(super) fn reserve(&mut self, name: &UserName) {
        self.people.insert(name.key());
    }

    pub(super) fn new_person(&mut self, original: &str) -> UserName {
        let valid = make_valid(original, NAME_CHARS_MAX, UserName::parse);
        let mut name = valid.clone();
        let mut number = 1;
        while !self.people.insert(name.key()) {
            number += 1;
            name = valid.numbered(number);
        }
        if name.as_str() != original {
            self.renamed.push((original.to_owned(), name.to_string()));
        }
        name
    }

    pub(super) fn new_room(&mut self, original: &str) -> RoomName {
        let valid = room_name(original);
        let mut name = valid.clone();
        let mut number = 1;
        while !self.rooms.insert(name.clone()) {
            number += 1;
            name = valid.numbered(number);
        }
        if name.as_str() != original.to_lowercase() {
            let renaming = (format!("#{original}"), format!("#{name}"));
            self.renamed.push(renaming);
        }
        name
    }
}

/// Returns a valid name, which may be taken.
pub(super) fn room_name(original: &str) -> RoomName {
    make_valid(original, ROOM_CHARS_MAX, RoomName::parse)
}

/// Turns a title such as `R&D / Berlin` into `R-D-Berlin`. The result is empty if the title has no letter or digit.
pub(super) fn from_title(title: &str) -> String {
    let is_gap = |c: char| !(c.is_alphanumeric() || is_combining_mark(c) || matches!(c, '_' | '.'));
    let words = title.split(is_gap);
    let words: Vec<&str> = words
        .filter(|word| word.contains(char::is_alphanumeric))
        .collect();
    words.join("-")
}

/// Returns the emoji that Slack or Mattermost calls so, or `:name:` for a custom one, and for the one that would
/// pin the message here.
pub(super) fn reaction(name: &str) -> String {
    let custom = || format!(":{}:", name.split_once("::").map_or(name, |(base, _)| base));
    slack_markup::emoji(name)
        .filter(|emoji| emoji != PIN)
        .unwrap_or_else(custom)
}

/// Shortens the name, and replaces spaces by `-` and other forbidden characters by `_`.
fn make_valid<N>(original: &str, chars_max: usize, parse: fn(&str) -> Result<N, Refusal>) -> N {
    if let Ok(name) = parse(original) {
        return name;
    }
    let mut kept = String::new();
    for c in original.trim().chars().take(chars_max) {
        // The test needs the preceding characters, because a combining mark is valid only after its letter.
        let is_allowed = matches!(c, '-' | '.') || parse(&format!("{kept}{c}")).is_ok();
        kept.push(match c {
            c if is_allowed => c,
            ' ' => '-',
            _ => '_',
        });
    }
    parse(&kept).unwrap_or_else(|_| parse(FALLBACK_NAME).expect("a plain word is a name"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_become_valid_and_stay_distinct() {
        let mut names = ImportedNames::default();
        for (original, expected) in [
            ("Zoë", "Zoë"),
            ("Build Bot", "Build-Bot"),
            ("kim|away", "kim_away"),
            ("Kim^away", "Kim_away-2"),
            ("[kim]", "_kim_"),
            ("^^", "unnamed"),
            (&"x".repeat(33), &"x".repeat(32)),
        ] {
            assert_eq!(names.new_person(original).as_str(), expected);
        }
        assert_eq!(names.renamed.len(), 6);
        assert_eq!(names.new_room("C++").as_str(), "c__");
        assert_eq!(names.new_room("c##").as_str(), "c__-2");
    }
}
