//! The token behind a notification's Acknowledge button: `UID.DEVICE.SENT.PAGES.MAC`.
//!
//! It lists the pages that the notification has announced, and is signed with a key from the cluster's secret. So any node
//! can check it without stored state, also after the sending node has died. A range of times would not do: it would include
//! an older page that arrives late.

use std::fmt;

use crate::fact::targets::TargetId;
use crate::time::DAY;
use crate::{MessageId, Ts, Uid};

/// Maximum pages in a token, which is the most that one app can have open. Further ones page again.
const PAGES_MAX: usize = 300;

/// A mark has 24 bits. With longer ones, the token of a storm would not fit into a push.
const MARK_CHARS: usize = 4;
const MARK_ALPHABET: &[u8; 64] =
    b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

#[derive(Clone, Debug, PartialEq)]
pub struct AckToken {
    pub uid: Uid,
    pub device: TargetId,
    pub sent_at: Ts,
    /// Empty for a test. The web app reads that from the token, to offer no snooze for one.
    pub pages: Vec<PageMark>,
}

/// A short hash of a page's id. It differs in each token, so a collision does not repeat in the next round.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PageMark([u8; MARK_CHARS]);

impl AckToken {
    /// No token is longer.
    pub const BYTES_MAX: usize = PAGES_MAX * MARK_CHARS + 200;

    /// Of too many pages, the token has the last ones.
    pub fn new(uid: Uid, device: TargetId, sent_at: Ts, pages: &[MessageId]) -> AckToken {
        let mut token = AckToken {
            uid,
            device,
            sent_at,
            pages: Vec::new(),
        };
        let listed = &pages[pages.len().saturating_sub(PAGES_MAX)..];
        token.pages = listed.iter().map(|page| token.mark_of(page)).collect();
        token
    }

    /// Returns `None` unless this key has signed the text.
    pub fn verify(text: &str, key: &[u8; 32]) -> Option<AckToken> {
        let (signed, mac) = text.rsplit_once('.')?;
        // `blake3::Hash` compares in constant time. Upper-case digits would be a second spelling of the same token.
        let is_lower_case = !mac.bytes().any(|byte| byte.is_ascii_uppercase());
        if blake3::Hash::from_hex(mac).ok()? != blake3::keyed_hash(key, signed.as_bytes())
            || !is_lower_case
        {
            return None;
        }
        let [uid, device, sent_at, pages] = Vec::from_iter(signed.split('.'))[..] else {
            return None;
        };
        let (marks, _) = pages.as_bytes().as_chunks();
        Some(AckToken {
            uid: Uid::parse(uid).ok()?,
            device: TargetId::parse(device).ok()?,
            sent_at: Ts(sent_at.parse().ok()?),
            pages: marks.iter().copied().map(PageMark).collect(),
        })
    }

    /// The text has no character that a URL would have to escape.
    pub fn sign(&self, key: &[u8; 32]) -> String {
        let pages = String::from_iter(self.pages.iter().map(PageMark::to_string));
        let signed = format!("{}.{}.{}.{pages}", self.uid, self.device, self.sent_at.0);
        let mac = blake3::keyed_hash(key, signed.as_bytes());
        format!("{signed}.{mac}")
    }

    /// Returns the mark that the token has if it lists this page.
    pub fn mark_of(&self, page: &MessageId) -> PageMark {
        let hash = blake3::hash(format!("{} {} {page}", self.device, self.sent_at.0).as_bytes());
        PageMark(std::array::from_fn(|at| {
            MARK_ALPHABET[usize::from(hash.as_bytes()[at]) % MARK_ALPHABET.len()]
        }))
    }

    /// A token lasts for a day. One from a clock that was more than a day ahead never counts.
    pub fn has_expired(&self, now: Ts) -> bool {
        now.abs_diff(self.sent_at) > DAY
    }
}

impl fmt::Display for PageMark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&String::from_utf8_lossy(&self.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: [u8; 32] = [7; 32];
    const NOON: Ts = Ts(1_799_000_000_000_000);

    fn page(number: usize) -> MessageId {
        MessageId::parse(&format!("p3x9q8hd72nb.{number}")).unwrap()
    }

    fn token(pages: usize) -> AckToken {
        let longest_id = Uid::parse(&"a".repeat(32)).unwrap();
        let pages = Vec::from_iter((0..pages).map(page));
        AckToken::new(longest_id.clone(), longest_id, NOON, &pages)
    }

    #[test]
    fn a_token_with_any_changed_character_or_another_key_is_rejected() {
        let text = token(2).sign(&KEY);
        assert_eq!(AckToken::verify(&text, &KEY), Some(token(2)));
        assert_eq!(AckToken::verify(&text, &[8; 32]), None);
        for (at, old) in text.char_indices() {
            for new in ['0', '1', '.', old.to_ascii_uppercase()] {
                let mut altered = text.clone();
                altered.replace_range(at..=at, &new.to_string());
                assert!(
                    new == old || AckToken::verify(&altered, &KEY).is_none(),
                    "{altered}"
                );
            }
        }
    }

    #[test]
    fn of_one_page_too_many_the_first_is_left_out() {
        let token = token(PAGES_MAX + 1);
        let lists = |number| token.pages.contains(&token.mark_of(&page(number)));
        assert!(!lists(0) && (1..=PAGES_MAX).all(lists));
        assert!(token.sign(&KEY).len() <= AckToken::BYTES_MAX);
    }

    #[test]
    fn a_token_lasts_for_a_day() {
        let has_expired = |now| token(1).has_expired(now);
        let first = NOON - DAY;
        let last = NOON + DAY;
        assert_eq!(
            [last, last.just_after(), first, first.just_before()].map(has_expired),
            [false, true, false, true]
        );
    }
}
