//! Proposes a valid name for a text that is none, such as `noor.haddad` for `Noor Haddad`. The web app does the same; both
//! read `tests/cases/name-proposals.json`.

use super::letters::{self, is_name_char};
use super::{UserName, name_error};
use crate::invisible::is_visible;
use crate::limits::NAME_CHARS_MAX;

impl UserName {
    /// Returns the name that comes closest to a full name, an e-mail address or the like.
    pub fn propose(text: &str) -> Option<UserName> {
        let end = text.char_indices().skip(1).find(|(_, c)| *c == '@');
        let before_host = end.map_or(text, |(at, _)| &text[..at]);
        joined(before_host, ".", NAME_CHARS_MAX).map(|name| UserName(name.into()))
    }

    /// Returns the full name to keep for somebody who has typed this text and accepts the proposal.
    pub fn full_name_in(text: &str) -> Option<String> {
        let words: Vec<&str> = text.split_whitespace().collect();
        let is_full_name = words.len() > 1 && !text.contains('@');
        (is_full_name && UserName::propose(text).is_some()).then(|| words.join(" "))
    }
}

/// Joins the words of a text with `separator`; `None` if that is no valid name.
pub(super) fn joined(text: &str, separator: &str, chars_max: usize) -> Option<String> {
    let text = letters::normalize(text).to_lowercase();
    let text = text.replace(['\'', '’'], "");
    let words = text.split(|c| !is_name_char(c));
    let words = words.map(|word| word.trim_matches('.'));
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    let name = letters::normalize(&words.join(separator));
    name_error(&name, &name, chars_max)
        .is_none()
        .then_some(name)
}

/// Says what a name cannot have, and asks whether to use the proposal. `names` is the subject of the sentence.
pub(super) fn question(names: &str, typed: &str, proposal: &str) -> Option<String> {
    let is_wrong = |c: &char| !letters::normalize(&c.to_string()).chars().all(is_name_char);
    let wrong = match typed.chars().find(is_wrong)? {
        c if c.is_whitespace() => "spaces".to_owned(),
        c if c.is_control() || !is_visible(c) => "invisible characters".to_owned(),
        c => format!("\"{c}\""),
    };
    Some(format!("{names} can't have {wrong}. Use {proposal}?"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(serde::Deserialize)]
    struct Cases {
        users: Vec<(String, Option<String>, Option<String>)>,
    }

    #[test]
    fn names_are_proposed_as_in_the_browser() {
        let cases = include_str!("../../../tests/cases/name-proposals.json");
        let Cases { users } = serde_json::from_str(cases).unwrap();
        for (typed, proposal, full_name) in users {
            let proposed = UserName::propose(&typed).map(String::from);
            assert_eq!(proposed, proposal, "{typed}");
            assert_eq!(UserName::full_name_in(&typed), full_name, "{typed}");
            let refusal = UserName::parse(&typed).unwrap_err().message;
            assert!(proposal.is_none_or(|name| refusal.ends_with(&format!(". Use {name}?"))));
        }
    }
}
