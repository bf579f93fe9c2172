//! The user of this client, and the places where a text mentions this user.

use std::ops::Range;
use std::sync::Arc;

use chat_markup::{mentions_in, prose};
use chat_protocol::Uid;
use chat_protocol::server::Message;

use crate::text::sanitize::sanitize_text;

/// The user who is signed in to this client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Me {
    pub name: String,
    pub uid: Uid,
    pub away: bool,
    /// Whether the user is a member, that is, has a password. If not, the user is a guest.
    pub member: bool,
    /// Whether the session may see the nodes' statistics.
    pub admin: bool,
    /// Words that count as mentions of this user, such as `oncall`.
    pub words: Arc<[String]>,
}

impl Me {
    pub fn is_author_of(&self, message: &Message) -> bool {
        self.uid == message.uid
    }

    /// Returns whether somebody else mentions this user in the message.
    pub fn is_mentioned_in(&self, message: &Message) -> bool {
        let text = message.text.as_deref();
        !self.is_author_of(message) && text.is_some_and(|text| self.is_mentioned_in_text(text))
    }

    /// Returns the byte ranges at which a text mentions this user. The text must not contain code or links, because
    /// names in them do not count as mentions.
    pub fn mentions_in(&self, text: &str) -> Vec<Range<usize>> {
        let names = std::iter::once(&self.name).chain(self.words.iter());
        let mut found: Vec<Range<usize>> = names.flat_map(|name| mentions_in(text, name)).collect();
        found.sort_by_key(|mention| (mention.start, mention.end));
        let mut end = 0;
        found.retain(|mention| {
            let is_apart = mention.start >= end;
            end = end.max(mention.end);
            is_apart
        });
        found
    }

    fn is_mentioned_in_text(&self, text: &str) -> bool {
        // Search the raw text first, because most texts have no match. Only a text with a match needs its Markdown
        // parsed, to exclude mentions inside code and links.
        !self.mentions_in(text).is_empty()
            && prose(&sanitize_text(text, true))
                .iter()
                .any(|piece| !self.mentions_in(piece).is_empty())
    }
}

#[cfg(test)]
mod tests {
    use serde::Deserialize;

    use super::*;

    /// Test cases, which the tests of the browser client use too. Each one is a name and a text. In `calls`, the text
    /// mentions the name; in `not`, it does not.
    #[derive(Deserialize)]
    struct Cases {
        calls: Vec<(String, String)>,
        not: Vec<(String, String)>,
    }

    fn user_with_keywords(name: &str, words: &[&str]) -> Me {
        Me {
            member: false,
            name: name.to_owned(),
            uid: Uid::parse("uidalice").unwrap(),
            away: false,
            admin: false,
            words: words.iter().map(|word| (*word).to_owned()).collect(),
        }
    }

    #[test]
    fn mentions_are_recognized_as_in_the_browser() {
        let cases = include_str!("../../../../tests/cases/mentions.json");
        let Cases { calls, not } = serde_json::from_str(cases).unwrap();
        for (name, text) in calls {
            assert!(
                user_with_keywords(&name, &[]).is_mentioned_in_text(&text),
                "{name}: {text}"
            );
        }
        for (name, text) in not {
            assert!(
                !user_with_keywords(&name, &[]).is_mentioned_in_text(&text),
                "{name}: {text}"
            );
        }
    }

    #[test]
    fn keywords_count_as_mentions_and_overlapping_mentions_are_marked_once() {
        let me = user_with_keywords("ann", &["oncall", "ann-lee"]);
        assert!(me.is_mentioned_in_text("Oncall, please"));
        assert!(!me.is_mentioned_in_text("on call"));
        assert_eq!(
            me.mentions_in("@ann, @ann-lee and oncall"),
            [0..4, 6..14, 19..25]
        );
    }
}
