//! The user of this client, and the places where a text mentions this user.

use std::ops::Range;
use std::sync::Arc;

use chat_markup::mentions_in;
use chat_protocol::Uid;
use chat_protocol::server::Message;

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
}

#[cfg(test)]
mod tests {

    use super::*;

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
    fn keywords_count_as_mentions_and_overlapping_mentions_are_marked_once() {
        let me = user_with_keywords("ann", &["oncall", "ann-lee"]);
        assert_eq!(me.mentions_in("Oncall, please").len(), 1);
        assert!(me.mentions_in("on call").is_empty());
        assert_eq!(
            me.mentions_in("@ann, @ann-lee and oncall"),
            [0..4, 6..14, 19..25]
        );
    }
}
